package io.vaultdr.failover;

import io.vaultdr.failover.Incident.Approval;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What people are paged about besides incidents. Each alert has a stable name, and a runbook section of the same name
 * in lower case with hyphens.
 */
final class Alerts {
    /** An automatic failover is running. */
    static final String FAILING_OVER = "FAILING_OVER";

    /** DR could take over, but something that some people use would not work there. */
    static final String DR_INCOMPLETE = "DR_INCOMPLETE";

    /** For so many evaluations, one a minute, the vantages of a new vault may still be deployed. */
    private static final int DEPLOYING = 30;

    private Alerts() {}

    /**
     * The text of each alert, by its name. A DR side that isn't ready pages only when two evaluations in a row find it
     * so: one lost packet or a server that restarts wakes nobody. A new vault pages nobody for half an hour while its
     * vantages are deployed.
     */
    static Map<String, String> of(Situation situation, Judgement judgement, Assessment before) {
        VaultState state = situation.state();
        if (state.steppedDown()) {
            return Map.of(Gate.STEPPED_DOWN.name(), steppedDown(state));
        }
        if (before.pages().containsKey(Gate.STEPPED_DOWN.name()) || before.side() != state.serving()) {
            // The stage was just raised again, or the other side serves now: the probes don't fill a window yet.
            return Map.of();
        }
        Map<String, String> alerts = new TreeMap<>();
        if (before.version() < DEPLOYING && situation.lastServed().isEmpty()
                && situation.evidence().stream().allMatch(it -> it.says() == Evidence.Says.NOTHING)) {
            return alerts;
        }
        Diagnosis diagnosis = judgement.diagnosis();
        String found = found(situation, judgement);
        switch (diagnosis.rule()) {
            case UNCLEAR, PARTITIONED, ALL_SEALED, DOWN -> alerts.put(diagnosis.rule().name(), found);
            case SERVING -> diagnosis.doubts().forEach(doubt -> alerts.put(doubt.name(), found));
            case FADING -> {}
        }
        if (state.serving() == Side.HOME && !situation.missing().isEmpty() && !before.missing().isEmpty()) {
            alerts.put(Gate.DR_NOT_READY.name(),
                    "The DR side could not take over: " + String.join(" ", situation.missing()));
        }
        if (!situation.warnings().isEmpty()) {
            alerts.put(DR_INCOMPLETE,
                    "DR could take over, but this would not work there: " + String.join(" ", situation.warnings()));
        }
        return alerts;
    }

    private static String steppedDown(VaultState state) {
        return "The vault was deployed with the stage " + state.stage(Stage.OBSERVE)
                + ". It is no longer probed and can't fail over. Clients still use " + state.serving() + "."
                + (state.serving() == Side.DR
                        ? " No snapshots are taken of DR: raise the stage again, or move clients back to home."
                        : "");
    }

    /**
     * An automatic failover that has been running for longer than {@code soon}. The page about its end may come an hour
     * later, when DR has all its nodes.
     */
    static Map<String, String> underWay(Situation situation, Duration soon) {
        return situation.newestIncident()
                .filter(it -> it.outcome() == Outcome.OPEN
                        && (it.approval() instanceof Approval.NotNeeded || it.approval() instanceof Approval.Released)
                        && it.openedAt().plus(soon).isBefore(situation.now()))
                .map(it -> Map.of(FAILING_OVER, begun(it)))
                .orElse(Map.of());
    }

    private static String begun(Incident incident) {
        StringBuilder details = new StringBuilder();
        incident.evidence().forEach((vantage, line) -> details.append(vantage).append(' ').append(line).append('\n'));
        incident.steps()
                .forEach((step, record) -> details.append(step)
                        .append(record.finishedAt().isPresent() ? ": done\n" : ": running\n"));
        return """
                An automatic failover to DR is running (%s), since %s. The diagnosis of home was %s:
                %sYou will get a page when it has ended. Details: ./vault-dr status %s""".formatted(incident.id(),
                incident.openedAt(), incident.diagnosis(), details, incident.vault());
    }

    /** The runbook section of an alert. */
    static String runbook(String alert) {
        return alert.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String found(Situation situation, Judgement judgement) {
        StringBuilder evidence = new StringBuilder();
        situation.evidence().forEach(it -> evidence.append(it.vantage()).append(' ').append(it.line()).append('\n'));
        return """
                The diagnosis of the serving side (%s) is %s.
                %sVerdict: %s. With the stage automatic it would be: %s.
                %s""".formatted(situation.state().serving(), judgement.diagnosis().rule(), evidence,
                judgement.verdict().line(), judgement.wouldHave().line(),
                situation.lastServed().map(at -> "A health check last reached it at " + at + ".\n").orElse(""));
    }
}
