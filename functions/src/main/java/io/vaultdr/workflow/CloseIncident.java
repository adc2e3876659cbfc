package io.vaultdr.workflow;

import io.vaultdr.failover.Incident;
import io.vaultdr.failover.Incident.StepRecord;
import io.vaultdr.failover.Ledger;
import io.vaultdr.failover.Pager;
import io.vaultdr.failover.VaultState;
import io.vaultdr.failover.VaultState.Phase;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.StepName;
import io.vaultdr.promotion.Capacity;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Ends an incident: reads from the ledger what its steps did, decides how it ended, pages people, and closes it so that
 * the next one can open. It is no {@link Step}, because a closed incident can't be changed. A repetition gets the same
 * answer.
 *
 * @param capacity the DR group, whose terminations Promote and Grow suspend
 * @param home home's group, whose terminations Fence suspends
 */
public record CloseIncident(Ledger ledger, Pager pager, Optional<Capacity> capacity, Optional<Capacity> home,
        Clock clock) {
    public Map<String, String> close(StepInput input) {
        Optional<String> failure = input.error();
        if (input.dryRun()) {
            if (failure.isPresent()) {
                throw new Failure.Terminal("rehearse the steps", failure.get(), "Fix what the step's log says");
            }
            return Map.of("outcome", Outcome.COMPLETED.name(), "receivers", Integer.toString(pager.receivers()));
        }
        Incident incident = ledger.incident(input.epoch())
                .orElseThrow(
                        () -> new Ledger.StaleEpochException("close incident " + input.epoch() + ": there is none"));
        if (incident.outcome() != Outcome.OPEN) {
            return answer(incident.outcome());
        }
        Outcome outcome = outcome(incident, ledger.state());
        Incident resumed = resumeHome(resumeGroup(withFindings(incident, outcome, failure)), outcome);
        List<String> findings = page(resumed, outcome).findings();
        Instant now = clock.instant();
        ledger.updateBoth(input.epoch(), state -> state.withPhase(new Phase.Settled()),
                seen -> seen.withFindings(findings).closed(outcome, now));
        ledger.note(now, input.epoch(), "closed", outcome.name());
        return answer(outcome);
    }

    private static Map<String, String> answer(Outcome outcome) {
        return Map.of("outcome", outcome.name());
    }

    private static Outcome outcome(Incident incident, VaultState state) {
        // RedirectTraffic may have been killed after the clients were redirected.
        if (state.failedOverBy(incident.epoch()) || incident.finished(StepName.REDIRECT_TRAFFIC).isPresent()) {
            return Outcome.COMPLETED;
        }
        StepRecord judge = incident.steps().get(StepName.JUDGE);
        String decision = judge == null ? "" : judge.result().getOrDefault(Judge.DECISION, "");
        return switch (decision) {
            case "RECOVERED" -> Outcome.RECOVERED;
            case "REJECTED" -> Outcome.REJECTED;
            case "TIMED_OUT" -> Outcome.TIMED_OUT;
            default -> Outcome.FAILED;
        };
    }

    private static Incident withFindings(Incident incident, Outcome outcome, Optional<String> failure) {
        Incident ended = incident;
        boolean broken = outcome == Outcome.FAILED || outcome == Outcome.COMPLETED;
        for (Map.Entry<StepName, StepRecord> step : incident.steps().entrySet()) {
            if (broken && step.getValue().finishedAt().isEmpty()) {
                ended = ended.withFinding(
                        step.getKey() + " did not finish: " + step.getValue().failure().orElse("it was killed") + " ("
                                + step.getValue().attempts() + " attempts)");
            }
        }
        if (outcome == Outcome.FAILED && failure.isPresent()) {
            ended = ended.withFinding("The execution ended with the error " + failure.get());
        }
        return outcome != Outcome.COMPLETED && incident.finished(StepName.FENCE).isPresent()
                ? ended.withFinding(afterFence(incident))
                : ended;
    }

    /** Home's servers and a restored copy of them would revoke each other's leases. */
    private static String afterFence(Incident incident) {
        if (incident.finished(StepName.PROMOTE).isPresent()) {
            return "DR has home's data, but clients were not redirected to it. Don't "
                    + "start home's servers now. Continue with the step that did not finish.";
        }
        String stopped = "Fence stopped home's servers, as far as it could reach them";
        return incident.steps().containsKey(StepName.PROMOTE)
                ? stopped + ". If home should serve, first check that no DR node has the snapshot "
                        + "(a blank node answers 501). Then start home's servers again."
                : stopped + ", and DR was not promoted. If home should serve, start home's servers again.";
    }

    private Incident resumeGroup(Incident incident) {
        if (capacity.isEmpty()
                || !(incident.steps().containsKey(StepName.GROW) || incident.steps().containsKey(StepName.PROMOTE))
                || incident.finished(StepName.GROW).isPresent()) {
            return incident;
        }
        return resume(capacity.get(), "The DR group", incident);
    }

    /** While DR serves, home's stopped instances are kept, because people may need their data. */
    private Incident resumeHome(Incident incident, Outcome outcome) {
        if (home.isEmpty() || !incident.steps().containsKey(StepName.FENCE)) {
            return incident;
        }
        if (outcome == Outcome.COMPLETED) {
            return incident.withFinding("Home's group doesn't terminate or replace instances, so that their "
                    + "data is kept. Resume its processes when you bring home back.");
        }
        return resume(home.get(), "Home's group", incident);
    }

    private static Incident resume(Capacity group, String name, Incident incident) {
        try {
            group.resumeTermination();
            return incident;
        } catch (Failure e) {
            return incident.withFinding(name + " still can't terminate instances: " + e.getMessage());
        }
    }

    /** Pages before it closes the incident: two pages are better than none. */
    private Incident page(Incident incident, Outcome outcome) {
        try {
            pager.page(new Pager.Page(incident.vault() + ": failover " + incident.id() + " " + outcome
                    + (outcome == Outcome.COMPLETED && sealed(incident).isPresent()
                            ? ", but some namespaces are sealed"
                            : ""),
                    summary(incident, outcome), switch (outcome) {
                        case COMPLETED -> "after-failover";
                        case RECOVERED, REJECTED, TIMED_OUT -> "failover-not-done";
                        case FAILED, OPEN -> "failover-failed";
                    }));
            return incident;
        } catch (Failure e) {
            return incident.withFinding("The page about its end could not be sent: " + e.getMessage());
        }
    }

    private String summary(Incident incident, Outcome outcome) {
        StringBuilder details = new StringBuilder();
        incident.steps()
                .forEach((step, record) -> details.append("  ")
                        .append(step)
                        .append(record.finishedAt().isPresent() ? ": done\n" : ": not finished\n"));
        incident.findings().forEach(finding -> details.append("- ").append(finding).append('\n'));
        return """
                %s
                Opened %s (%s), ended after %d s.
                %sDetails: ./vault-dr status %s""".formatted(result(incident, outcome), incident.openedAt(),
                incident.diagnosis(), Duration.between(incident.openedAt(), clock.instant()).toSeconds(), details,
                incident.vault());
    }

    private static String result(Incident incident, Outcome outcome) {
        return switch (outcome) {
            case COMPLETED -> sealed(incident)
                    .map(namespaces -> "DR serves now, except for these namespaces, which stay sealed until people"
                            + " unseal them: " + namespaces + ".")
                    .orElse("DR serves now.");
            case RECOVERED -> "Home serves again. Nothing was changed.";
            case REJECTED -> "It was rejected. " + changed(incident);
            case TIMED_OUT -> "Nobody answered in time. " + changed(incident);
            case FAILED, OPEN -> "The failover failed. A person has to continue from here.";
        };
    }

    /** Promote may ask a person after Fence has stopped home. */
    private static String changed(Incident incident) {
        return incident.steps().containsKey(StepName.FENCE)
                ? "Home's servers may be stopped already: see below."
                : "Nothing was changed.";
    }

    private static Optional<String> sealed(Incident incident) {
        return Optional.ofNullable(incident.steps().get(StepName.VERIFY))
                .map(verified -> verified.result().getOrDefault(Verify.SEALED, ""))
                .filter(namespaces -> !namespaces.isEmpty());
    }
}
