package io.vaultdr.workflow;

import io.vaultdr.failover.Approvals;
import io.vaultdr.failover.Executions;
import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.failover.Judgement;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.Situation;
import io.vaultdr.failover.VaultState;
import io.vaultdr.failover.VaultState.Pause;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.failover.Verdict;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Loss;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What people can do with a vault: status, pause, resume, approve, reject, fail over, return home. The ledger records
 * the name that a person gives and the request id, by which CloudTrail knows who it really was. If something isn't
 * possible now, the answer says why.
 */
public record Control(VaultSettings vault, Ledger ledger, Supplier<Situation> situations, Executions executions,
        Clock clock) {
    private static final int HISTORY = 20;

    /** What people can ask for. */
    public enum Action {
        STATUS, PAUSE, RESUME, APPROVE, REJECT, FAILOVER, RETURNED
    }

    /**
     * What a person asks for.
     *
     * @param mayOperate whether the function was called by the alias {@code operate}, which may change something
     * @param requestId the request id, by which CloudTrail knows this call
     */
    public record Request(Action action, String by, String reason, Optional<Epoch> epoch, boolean mayOperate,
            String requestId) {
        /** What is wrong with it. */
        public Optional<String> mistake() {
            if (action == Action.STATUS) {
                return Optional.empty();
            }
            if (!mayOperate) {
                return Optional.of("this alias only answers status; call the function as <name>:operate");
            }
            List<String> missing = new ArrayList<>();
            if (by.isBlank()) {
                missing.add("by: expected your name");
            }
            if (Set.of(Action.PAUSE, Action.FAILOVER, Action.RETURNED).contains(action) && reason.isBlank()) {
                missing.add("reason: expected a reason for people who read it later");
            }
            return missing.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", missing));
        }
    }

    /** What came of a request. */
    public enum Result {
        /** Done, or it was so already. */
        DONE,
        /** Not possible now; the message says why. */
        REFUSED,
        /** The request can't be understood; the message says what was expected. */
        INVALID
    }

    /**
     * The answer to everything except {@code status}.
     *
     * @param overridden the gates that a failover by a person overrides
     */
    public record Answer(Action action, String vault, Result result, String message, Optional<String> incident,
            List<String> overridden) {}

    /**
     * The answer to {@code status}.
     *
     * @param gates every gate that applies now; the first one decides
     * @param missing why DR could not take over
     * @param history the newest transitions, newest first
     */
    public record Status(Action action, Result result, String vault, Stage stage, Side serving, Instant since,
            Epoch epoch, Epoch lineage, Phase phase, Optional<Pause> pause, String diagnosis,
            Map<String, String> evidence, List<String> gates, String verdict, String wouldHave, List<String> missing,
            Optional<Loss> predictedLoss, Optional<Instant> lastServed, Optional<Incident> incident,
            List<Ledger.HistoryLine> history) {}

    public Record act(Request request) {
        Optional<String> mistake = request.mistake();
        if (mistake.isPresent()) {
            return answer(request, Result.INVALID, mistake.get());
        }
        return switch (request.action()) {
            case STATUS -> status();
            case PAUSE -> pause(request);
            case RESUME -> resume(request);
            case APPROVE, REJECT -> approveOrReject(request);
            case FAILOVER -> failOver(request);
            case RETURNED -> returned(request);
        };
    }

    private Status status() {
        Situation situation = situations.get();
        Judgement judgement = Judgement.of(situation, vault);
        VaultState state = situation.state();
        return new Status(Action.STATUS, Result.DONE, vault.vault().value(), state.stage(vault.stage()),
                state.serving(), state.since(), state.epoch(), state.lineage(), state.phase(), state.pause(),
                judgement.diagnosis().rule().name(), situation.evidenceLines(), judgement.gateNames(),
                judgement.verdict().line(), judgement.wouldHave().line(), situation.missing(),
                situation.predictedLoss(), situation.lastServed(), situation.newestIncident(), ledger.history(HISTORY));
    }

    private Answer pause(Request request) {
        Pause pause = new Pause(request.by(), request.reason(), clock.instant(), request.requestId());
        VaultState state = ledger.change(s -> s.pause().isPresent() ? s : s.withPause(Optional.of(pause)));
        if (!state.pause().equals(Optional.of(pause))) {
            String by = state.pause().map(Pause::by).orElse("somebody");
            return answer(request, Result.DONE, "It was already paused by " + by + ".");
        }
        note(request, state.epoch(), "paused");
        return answer(request, Result.DONE, "Paused. It is still probed, but it won't fail over."
                + (state.phase() instanceof Phase.Changing ? " This doesn't stop the open incident." : ""));
    }

    private Answer resume(Request request) {
        boolean paused = ledger.state().pause().isPresent();
        VaultState state = ledger.change(s -> s.withPause(Optional.empty()));
        if (paused) {
            note(request, state.epoch(), "resumed");
        }
        return answer(request, Result.DONE, paused ? "Resumed." : "It was not paused.");
    }

    private Answer approveOrReject(Request request) {
        Epoch newest = ledger.state().epoch();
        Epoch epoch = request.epoch().orElse(newest);
        if (!epoch.equals(newest)) {
            return answer(request, Result.REFUSED, "Incident " + vault.vault() + "-" + epoch
                    + " is not the newest one, which is " + vault.vault() + "-" + newest + ".");
        }
        boolean approve = request.action() == Action.APPROVE;
        Approvals approvals = new Approvals(ledger, executions, clock);
        Approvals.Answer taken = approve
                ? approvals.approve(epoch, request.by(), request.requestId())
                : approvals.reject(epoch, request.by(), request.requestId());
        return switch (taken) {
            case Approvals.Answer.Taken(Incident incident) -> {
                note(request, epoch, approve ? "approved" : "rejected");
                yield new Answer(request.action(), vault.vault().value(), Result.DONE,
                        approve
                                ? "Approved, with a loss of up to " + incident.predictedLoss().time().toSeconds()
                                        + " s. The failover continues if the evidence still supports it."
                                : "Rejected. The vault doesn't fail over.",
                        Optional.of(incident.id()), List.of());
            }
            case Approvals.Answer.NotWaiting(String seen) ->
                answer(request, Result.REFUSED, "No question is open: " + seen + ".");
        };
    }

    private Answer failOver(Request request) {
        Situation situation = situations.get();
        VaultState state = situation.state();
        Stage stage = state.stage(vault.stage());
        if (stage.compareTo(Stage.APPROVAL) < 0) {
            return answer(request, Result.REFUSED,
                    "Stage " + stage + " has no failover. Raise it to APPROVAL and deploy.");
        }
        if (!(state.phase() instanceof Phase.Settled)) {
            return answer(request, Result.REFUSED,
                    "An incident is open, or clients may have written to both sides: "
                            + situation.newestIncident().map(Incident::id).orElse("see status")
                            + ". Approve it, reject it or wait.");
        }
        if (state.serving() != Side.HOME) {
            return answer(request, Result.REFUSED, "DR already serves.");
        }
        Judgement judgement = Judgement.of(situation, vault);
        List<String> overridden = new ArrayList<>(judgement.gateNames());
        if (!judgement.diagnosis().rule().mayFailOver()) {
            overridden.addFirst(judgement.diagnosis().rule().name());
        }
        Instant now = clock.instant();
        Loss loss = situation.predictedLoss().orElse(new Loss(Duration.ZERO, OptionalLong.empty()));
        List<String> findings = new ArrayList<>(situation.effects());
        findings.addFirst("Requested by " + request.by() + ": " + request.reason());
        Incident incident = new Incident(vault.vault(), state.epoch().next(), now, request.by(),
                judgement.diagnosis().rule().name(), situation.evidenceLines(), judgement.gateNames(), overridden,
                new Verdict.FailOver().line(), judgement.wouldHave().line(), loss, situation.lastServed(),
                new Approval.Approved(request.by(), now, request.requestId(), loss), Map.of(), Optional.empty(),
                findings, Outcome.OPEN, Optional.empty(), 0);
        if (ledger.open(state, incident).isEmpty()) {
            return answer(request, Result.REFUSED,
                    "The vault changed at the same moment. Check its status and try again.");
        }
        note(request, incident.epoch(), "opened by a person");
        String message = start(incident);
        return new Answer(request.action(), vault.vault().value(), Result.DONE,
                message + (overridden.isEmpty() ? "" : " It overrides: " + String.join(", ", overridden) + "."),
                Optional.of(incident.id()), overridden);
    }

    /**
     * Records that home serves again, after people restored DR's newest snapshot there. The snapshots keep their
     * lineage: home goes on from DR's data.
     */
    private Answer returned(Request request) {
        VaultState before = ledger.state();
        if (before.serving() == Side.HOME) {
            return answer(request, Result.DONE, "Home already serves.");
        }
        Instant now = clock.instant();
        VaultState after = ledger.change(s -> s.phase() instanceof Phase.Settled && s.serving() == Side.DR
                ? s.served(Side.HOME, now, s.lineage())
                : s);
        if (after.serving() != Side.HOME) {
            return answer(request, Result.REFUSED, "An incident is open. Wait until it ends; status shows it.");
        }
        note(request, after.epoch(), "home serves again");
        return answer(request, Result.DONE,
                "Home serves, and is watched from now on. Take a snapshot of home now: until there is one, a failover"
                        + " restores DR's newest, which lacks what was written at home. A failover also needs a blank"
                        + " node in the DR region: status shows what is missing.");
    }

    /** Starts the execution. If that fails, the next evaluation starts it. */
    private String start(Incident incident) {
        try {
            String arn = executions.start(incident.epoch());
            // A quick execution may have closed the incident already.
            ledger.updateIfOpen(incident.epoch(), seen -> seen.withExecution(arn));
            return "Failover " + incident.id() + " began.";
        } catch (Failure e) {
            return "Failover " + incident.id() + " is open, and will start within a minute (" + e.getMessage() + ").";
        }
    }

    private void note(Request request, Epoch epoch, String event) {
        ledger.note(clock.instant(), epoch, event, "by " + request.by() + " (request " + request.requestId() + ")"
                + (request.reason().isBlank() ? "" : ": " + request.reason()));
    }

    private Answer answer(Request request, Result result, String message) {
        return new Answer(request.action(), vault.vault().value(), result, message, Optional.empty(), List.of());
    }
}
