package io.vaultdr.failover;

import io.vaultdr.failover.Assessment.SentPage;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.model.StepName;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Decides whether a vault has to fail over, and starts that. It runs at every alarm and every minute: alarms only fire
 * when they change, but a failover may become possible later, such as when a pause ends.
 *
 * <ul>
 * <li>The diagnosis is always made and stored.
 * <li>If the verdict is to ask or to fail over, an incident opens with the next epoch, and its execution starts. Two
 * evaluations at once open one incident.
 * <li>If an open incident has no execution, it is started.
 * <li>While an incident waits for a person, the evidence may answer instead: home serves again, or the stage is
 * automatic and there is no reason to ask any more.
 * <li>If an execution ended without closing its incident, the incident is closed as failed.
 * <li>The ledger remembers the stage that was deployed last, so that a lower stage still counts when home's region is
 * down.
 * <li>People are paged when an alert begins and when it is over, not every minute.
 * </ul>
 *
 * <p>
 * The failover starts before people are paged, and a failed page doesn't stop it.
 *
 * @param vault its stage is {@code observe} or higher
 * @param deployed reads the stage that was deployed in a region; empty where it isn't known
 * @param sleepUntil waits until that time
 */
public record Evaluation(VaultSettings vault, Ledger ledger, EvidenceLog log, Executions executions, Pager pager,
        Function<String, Optional<DeployedStage>> deployed, Clock clock, Consumer<Instant> sleepUntil) {
    private static final Logger LOG = LoggerFactory.getLogger(Evaluation.class);
    private static final int LOOKS_AGAIN = 3;

    /** A failover that ends within so many slots gets one page, at its end. */
    private static final int SOON = 3;

    /** A region that is down must not delay the verdict. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Kept for opening an incident after the last evaluation. */
    private static final Duration RESERVE = Duration.ofSeconds(5);

    /**
     * Evaluates once. While the diagnosis may still change with time, it is repeated at the end of up to three more
     * slots.
     *
     * @return what was stored
     * @throws Failure when the ledger can't be reached or a page can't be sent
     */
    public Assessment evaluate(Deadline deadline) {
        Slots slots = vault.slots();
        SituationReader situations = new SituationReader(vault, ledger, log, clock);
        CompletableFuture<Optional<DeployedStage>> inDr = readDeployed(Side.DR);
        CompletableFuture<Optional<DeployedStage>> atHome = readDeployed(Side.HOME);
        Optional<Assessment> before = ledger.assessment();
        Situation situation = situations.now(before);
        if (remember(inDr.join(), situation.state())) {
            situation = situations.now(before);
        }
        Judgement judgement = Judgement.of(situation, vault);
        Optional<Instant> warmed = warm(situation, judgement, before);
        for (int again = 0; again < LOOKS_AGAIN && judgement.diagnosis().fading(); again++) {
            Instant end = slots.end(slots.at(clock.instant()));
            if (end.plus(RESERVE).isAfter(deadline.at())) {
                break;
            }
            sleepUntil.accept(end);
            situation = situations.now(before);
            judgement = Judgement.of(situation, vault);
        }
        boolean opened = false;
        Optional<Failure> failed = Optional.empty();
        try {
            opened = act(situation, judgement);
        } catch (Failure e) {
            // The evaluation is stored and people are paged anyway. The next one tries again in a minute.
            LOG.warn("The verdict {} could not be carried out", judgement.verdict().line());
            failed = Optional.of(e);
        }
        // Read last, because home may not answer when it matters most.
        remember(atHome.join(), situation.state());
        Assessment made = store(situation, judgement, before, warmed, opened);
        if (failed.isPresent()) {
            throw failed.get();
        }
        return made;
    }

    private CompletableFuture<Optional<DeployedStage>> readDeployed(Side side) {
        String region = vault.cluster(side).region();
        return Parallel.within(PATIENCE, "the deployed stage in " + region, () -> deployed.apply(region))
                .thenApply(read -> read.flatMap(Function.identity()));
    }

    /** Whether {@code read} is newer than what the ledger knew. */
    private boolean remember(Optional<DeployedStage> read, VaultState known) {
        boolean newer = read.filter(it -> !known.withDeployed(it).equals(known)).isPresent();
        read.filter(_ -> newer).ifPresent(it -> ledger.change(seen -> seen.withDeployed(it)));
        return newer;
    }

    /** Carries out the verdict. Returns whether an incident was opened, by this evaluation or another one. */
    private boolean act(Situation situation, Judgement judgement) {
        switch (situation.state().phase()) {
            case Phase.Changing(Epoch epoch, _) -> carryOn(situation, epoch);
            case Phase.Settled _ -> {
                rememberThatHomeServes(situation, judgement);
                Optional<Approval> approval = switch (judgement.verdict()) {
                    case Verdict.Ask(List<String> reasons) -> Optional.of(new Approval.Needed(reasons));
                    case Verdict.FailOver _ -> Optional.of(new Approval.NotNeeded());
                    case Verdict.Hold _,Verdict.Page _ -> Optional.empty();
                };
                approval.ifPresent(it -> open(situation, judgement, it));
                return approval.isPresent();
            }
        }
        return false;
    }

    private void open(Situation situation, Judgement judgement, Approval approval) {
        VaultState state = situation.state();
        // There is always a predicted loss here: without a snapshot the gate DR_NOT_READY pages instead.
        Loss loss = situation.predictedLoss().orElseThrow();
        Incident incident = new Incident(vault.vault(), state.epoch().next(), clock.instant(), "evidence",
                judgement.diagnosis().rule().name(), situation.evidenceLines(), judgement.gateNames(), List.of(),
                judgement.verdict().line(), judgement.wouldHave().line(), loss, situation.lastServed(), approval,
                Map.of(), Optional.empty(), situation.effects(), Outcome.OPEN, Optional.empty(), 0);
        Optional<Incident> opened = ledger.open(state, incident);
        if (opened.isEmpty()) {
            LOG.info("Another evaluation opened an incident first");
            return;
        }
        ledger.note(incident.openedAt(), incident.epoch(), "opened", incident.diagnosis() + ", " + incident.verdict());
        start(opened.get());
    }

    private void start(Incident incident) {
        String arn = executions.start(incident.epoch());
        if (ledger.updateIfOpen(incident.epoch(), seen -> seen.withExecution(arn)).isEmpty()) {
            LOG.info("Incident {} was closed before its execution was stored", incident.id());
        }
    }

    /** Continues an open incident. */
    private void carryOn(Situation situation, Epoch epoch) {
        Optional<Incident> found = situation.newestIncident().filter(i -> i.epoch().equals(epoch));
        if (found.isEmpty() || found.get().outcome() != Outcome.OPEN) {
            return;
        }
        Incident incident = found.get();
        if (incident.execution().isEmpty()) {
            start(incident);
        } else if (!executions.running(incident.execution().get())) {
            closeAbandoned(epoch);
        } else if (incident.approval() instanceof Approval.Waiting) {
            judgeWaiting(situation.judging(epoch), incident);
        } else {
            new Approvals(ledger, executions, clock).resumeAnswered(incident);
        }
    }

    /** Evidence never answers for a failover that a person started, nor after Fence. */
    private void judgeWaiting(Situation situation, Incident incident) {
        if (!incident.requestedBy().equals("evidence") || incident.steps().containsKey(StepName.FENCE)) {
            return;
        }
        Approvals approvals = new Approvals(ledger, executions, clock);
        Judgement judgement = Judgement.of(situation, vault);
        Stage stage = situation.state().stage(vault.stage());
        if (stage.compareTo(Stage.APPROVAL) < 0) {
            LOG.info("The vault was deployed with the lower stage {}: incident {} is rejected", stage, incident.id());
            approvals.reject(incident.epoch(), "the deployment of stage " + stage, "none");
        } else if (judgement.diagnosis().rule() == Diagnosis.Rule.SERVING) {
            LOG.info("Home serves again: incident {} is withdrawn", incident.id());
            approvals.withdraw(incident.epoch());
        } else if (judgement.verdict() instanceof Verdict.FailOver && stage == Stage.AUTOMATIC) {
            LOG.info("There is no reason to ask any more: incident {} continues without a person", incident.id());
            approvals.release(incident.epoch());
        } else if (situation.lastServed().isPresent() && !situation.lastServed().equals(incident.lastServed())) {
            raisePredictedLoss(situation, incident.epoch());
        }
    }

    /** Home still serves some clients, so a failover would lose more. A later approval accepts that. */
    private void raisePredictedLoss(Situation situation, Epoch epoch) {
        Optional<Loss> loss = situation.predictedLoss();
        if (loss.isEmpty()) {
            return;
        }
        try {
            ledger.update(epoch,
                    seen -> seen.approval() instanceof Approval.Waiting
                            ? seen.withPredictedLoss(loss.get(), situation.lastServed())
                            : seen);
        } catch (Ledger.StaleEpochException e) {
            LOG.info("Incident {} was closed meanwhile", epoch);
        }
    }

    /** Closes an incident whose execution has ended, so that the next one can open. */
    private void closeAbandoned(Epoch epoch) {
        Instant now = clock.instant();
        try {
            ledger.updateBoth(epoch, state -> state.withPhase(new Phase.Settled()),
                    seen -> seen
                            .withFinding("The execution ended without closing the incident: see its history in "
                                    + "Step Functions.")
                            .closed(Outcome.FAILED, now));
        } catch (Ledger.StaleEpochException e) {
            LOG.info("Incident {} was closed meanwhile", epoch);
            return;
        }
        ledger.note(now, epoch, "closed", "FAILED: its execution ended without closing it");
        pager.page(new Pager.Page(vault.vault() + ": incident " + vault.vault() + "-" + epoch + " FAILED",
                "Its execution ended without closing it, so the failover may be half "
                        + "done. Before anything else, look at the incident (./vault-dr status " + vault.vault()
                        + ") and at the execution's history.",
                "failover-failed"));
    }

    /** Ends the effect of a rejection, once home has served again. */
    private void rememberThatHomeServes(Situation situation, Judgement judgement) {
        boolean serves = situation.state().serving() == Side.HOME
                && judgement.diagnosis().rule() == Diagnosis.Rule.SERVING;
        if (serves && judgement.gates().contains(Gate.REJECTED)) {
            ledger.change(state -> state.withHomeServedSince(situation.now()));
        }
    }

    /**
     * Starts a dry run of all steps when probes have failed for a quarter of a window, at most every five minutes. It
     * warms up the functions, and is over before the verdict: later it would compete with the failover.
     */
    private Optional<Instant> warm(Situation situation, Judgement judgement, Optional<Assessment> before) {
        Optional<Instant> warmed = before.flatMap(Assessment::warmedAt);
        Instant now = situation.now();
        boolean due = situation.state().stage(vault.stage()).compareTo(Stage.APPROVAL) >= 0
                && situation.state().phase() instanceof Phase.Settled && judgement.verdict() instanceof Verdict.Hold
                && situation.state().pause().isEmpty() && situation.state().serving() == Side.HOME
                && aQuarterFailed(situation)
                && warmed.map(at -> at.plus(vault.slots().span(Evidence.LONG_RUN))).filter(now::isBefore).isEmpty();
        if (!due) {
            return warmed;
        }
        try {
            executions.startDryRun(now);
            return Optional.of(now);
        } catch (Failure e) {
            // It only saves seconds, so the evaluation goes on without it.
            LOG.warn("The dry run that warms up the steps could not start: {}", e.getMessage());
            return warmed;
        }
    }

    /** Whether no vantage with fresh evidence has reached the active node for a quarter of a window. */
    private static boolean aQuarterFailed(Situation situation) {
        List<Evidence> fresh = situation.evidence()
                .stream()
                .filter(e -> e.age().orElse(Slots.WINDOW) <= Evidence.FRESH)
                .toList();
        return !fresh.isEmpty() && fresh.stream()
                .flatMapToLong(e -> e.newestReached().stream())
                .allMatch(slot -> situation.slot() - slot >= Slots.WINDOW / 4);
    }

    /**
     * Stores the evaluation and pages people about what changed. Of two evaluations at once, the one that is stored
     * pages. A vault's first evaluation pages nobody.
     */
    private Assessment store(Situation situation, Judgement judgement, Optional<Assessment> before,
            Optional<Instant> warmed, boolean opened) {
        Map<String, SentPage> pages = new TreeMap<>(before.map(Assessment::pages).orElse(Map.of()));
        boolean settled = situation.state().phase() instanceof Phase.Settled && !opened;
        if (settled) {
            // The page about the incident's end has said so.
            pages.remove(Alerts.FAILING_OVER);
            if (situation.state().steppedDown()) {
                // The other alerts are no longer evaluated.
                pages.keySet().retainAll(Set.of(Gate.STEPPED_DOWN.name()));
            }
        }
        Map<String, SentPage> known = new TreeMap<>(pages);
        // A vault's first evaluation may come before the first probes.
        Map<String, String> alerts = settled
                ? before.map(earlier -> Alerts.of(situation, judgement, earlier)).orElse(Map.of())
                : Alerts.underWay(situation, vault.slots().span(SOON));
        Map<String, String> begun = new TreeMap<>(alerts);
        begun.keySet().removeAll(pages.keySet());
        Instant over = situation.now().minus(vault.slots().window());
        Map<String, SentPage> ended = new TreeMap<>(settled ? pages : Map.of());
        ended.keySet().removeAll(alerts.keySet());
        ended.values().removeIf(page -> !page.lastSeen().isBefore(over));
        pages.keySet().removeAll(ended.keySet());
        for (String alert : alerts.keySet()) {
            Instant since = Optional.ofNullable(pages.get(alert)).map(SentPage::since).orElse(situation.now());
            pages.put(alert, new SentPage(since, situation.now()));
        }
        // A page is stored as sent only after it was sent. If this function dies in between, the next evaluation sends
        // it again.
        known.replaceAll((alert, page) -> pages.getOrDefault(alert, page));
        Assessment assessment = assessment(situation, judgement, before, warmed, known);
        if (!ledger.assess(assessment)) {
            LOG.info("Another evaluation was stored first");
            return assessment;
        }
        if (begun.isEmpty() && ended.isEmpty()) {
            return assessment;
        }
        begun.forEach((alert, text) -> page(alert, alert, text));
        ended.forEach((alert, page) -> page(alert, alert + " is over", "It began at " + page.since() + "."));
        Assessment last = assessment.withPages(pages, assessment.version() + 1);
        if (!ledger.assess(last)) {
            LOG.info("Another evaluation was stored while pages were sent");
        }
        return last;
    }

    private void page(String alert, String what, String text) {
        pager.page(new Pager.Page(vault.vault() + ": " + what, text, Alerts.runbook(alert)));
    }

    private static Assessment assessment(Situation situation, Judgement judgement, Optional<Assessment> before,
            Optional<Instant> warmed, Map<String, SentPage> pages) {
        return new Assessment(situation.now(), situation.slot(), situation.state().serving(),
                judgement.diagnosis().rule().name(), situation.evidenceLines(), judgement.gateNames(),
                judgement.verdict().line(), judgement.wouldHave().line(), situation.missing(),
                situation.predictedLoss(), situation.lastServed(), situation.lastIndex(), pages, warmed,
                before.map(Assessment::version).orElse(0L));
    }
}
