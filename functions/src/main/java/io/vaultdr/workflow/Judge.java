package io.vaultdr.workflow;

import io.vaultdr.failover.Diagnosis;
import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.failover.Judgement;
import io.vaultdr.failover.Situation;
import io.vaultdr.failover.VaultState;
import io.vaultdr.failover.Verdict;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.StepName;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Decides how the failover continues, from the newest evidence and a person's answer. The first rule that fits counts:
 *
 * <ol>
 * <li>the vault was deployed with a stage without failover, and Fence isn't done: {@code REJECTED};
 * <li>a person rejected: {@code REJECTED}; nobody answered: {@code TIMED_OUT}; home served again before an answer:
 * {@code RECOVERED};
 * <li>Fence is done, or a person started the failover: {@code PROCEED}, or {@code ASK} if a question is open;
 * <li>home serves: {@code RECOVERED};
 * <li>the diagnosis is unclear or fading: {@code WAIT} once for three slots, then {@code ASK} unless a person has
 * approved;
 * <li>a person approved: {@code PROCEED};
 * <li>otherwise the verdict: {@code PROCEED} or {@code ASK}. Gates that hold or page at other times ask here, because
 * an incident is already open.
 * </ol>
 *
 * A dry run goes through AskApproval once, so that every function runs, and then proceeds.
 */
public record Judge(VaultSettings vault, Supplier<Situation> situations, Clock clock) implements Step {
    static final String DECISION = "decision";
    private static final String WAITED = "waited";

    /** Where the execution goes next. */
    enum Decision {
        PROCEED, ASK, WAIT, RECOVERED, REJECTED, TIMED_OUT
    }

    @Override
    public StepName name() {
        return StepName.JUDGE;
    }

    /** It runs again after each wait and each answer. */
    @Override
    public boolean settled(StepRecord finished) {
        return false;
    }

    @Override
    public Map<String, String> perform(Work work) {
        Epoch epoch = work.incident().epoch();
        Situation situation = situations.get().judging(epoch);
        Judgement judgement = Judgement.of(situation, vault);
        Decision decision = steppedDown(situation.state(), work) ? Decision.REJECTED
                : work.dryRun() ? dryRun(work)
                : decide(judgement, work);
        return Map.of(DECISION, decision.name(), "diagnosis", judgement.diagnosis().rule().name(), "verdict",
                judgement.verdict().line());
    }

    /** After Fence home's servers are stopped. Clients then get a server only if the failover goes on. */
    private boolean steppedDown(VaultState state, Work work) {
        Stage stage = state.stage(vault.stage());
        boolean acts = stage.compareTo(work.dryRun() ? Stage.OBSERVE : Stage.APPROVAL) >= 0;
        if (acts || fenced(work)) {
            return false;
        }
        work.change(seen -> seen
                .withFinding("The vault was deployed with the stage " + stage + ", which has no failover."));
        return true;
    }

    private static Decision dryRun(Work work) {
        return work.incident().approval() instanceof Approval.NotNeeded ? Decision.ASK : Decision.PROCEED;
    }

    private Decision decide(Judgement judgement, Work work) {
        Incident incident = work.incident();
        if (incident.approval() instanceof Approval.Waiting) {
            // The execution continued without an answer: the time for it is over.
            work.change(seen -> seen.approval() instanceof Approval.Waiting
                    ? seen.withApproval(new Approval.Unanswered(clock.instant()))
                    : seen);
        }
        return switch (work.incident().approval()) {
            case Approval.Rejected _ -> Decision.REJECTED;
            case Approval.Unanswered _ -> Decision.TIMED_OUT;
            case Approval.Withdrawn _ -> Decision.RECOVERED;
            case Approval.Waiting _,Approval.Needed _ when fenced(work) -> Decision.ASK;
            case Approval _ when fenced(work) -> Decision.PROCEED;
            case Approval.Approved _ when !incident.requestedBy().equals("evidence") -> Decision.PROCEED;
            case Approval approval -> byEvidence(judgement, approval, work);
        };
    }

    private Decision byEvidence(Judgement judgement, Approval approval, Work work) {
        Diagnosis.Rule rule = judgement.diagnosis().rule();
        boolean approved = approval instanceof Approval.Approved;
        if (rule == Diagnosis.Rule.SERVING) {
            return Decision.RECOVERED;
        }
        if (!rule.mayFailOver()) {
            if (!work.remembered().containsKey(WAITED)) {
                work.remember(WAITED, rule.name());
                return Decision.WAIT;
            }
            return approved ? Decision.PROCEED : ask(work, List.of(rule.name()));
        }
        if (approved) {
            return Decision.PROCEED;
        }
        return switch (judgement.verdict()) {
            case Verdict.FailOver _ -> {
                if (approval instanceof Approval.Needed) {
                    work.change(i -> i.withApproval(new Approval.Released(clock.instant())));
                }
                yield Decision.PROCEED;
            }
            case Verdict.Ask(List<String> reasons) -> ask(work, reasons);
            case Verdict.Hold(String gate) -> ask(work, List.of(gate));
            case Verdict.Page(String gate) -> ask(work, List.of(gate));
        };
    }

    private static Decision ask(Work work, List<String> reasons) {
        work.change(incident -> incident.withApproval(new Approval.Needed(reasons)));
        return Decision.ASK;
    }

    private static boolean fenced(Work work) {
        return work.incident().finished(StepName.FENCE).isPresent();
    }
}
