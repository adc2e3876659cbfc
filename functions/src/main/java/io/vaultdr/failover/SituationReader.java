package io.vaultdr.failover;

import io.vaultdr.model.Loss;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultSettings;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads what the verdict depends on, from the ledger's table in the DR region. Home may be down.
 *
 * @param vault its stage is {@code observe} or higher
 */
public record SituationReader(VaultSettings vault, Ledger ledger, EvidenceLog log, Clock clock) {
    private static final Duration EVIDENCE_LIVES = Duration.ofDays(1);

    /** The situation at the end of the last complete slot. */
    public Situation now() {
        return now(Parallel.begin(ledger::assessment));
    }

    /**
     * The same.
     *
     * @param before the previous evaluation, which knows when the serving side last served even if the evidence doesn't
     * go back that far
     */
    public Situation now(Optional<Assessment> before) {
        return now(() -> before);
    }

    private Situation now(Supplier<Optional<Assessment>> before) {
        Supplier<List<Readiness>> checked = Parallel.begin(log::readiness);
        Slots slots = vault.slots();
        Instant now = clock.instant();
        long last = slots.lastComplete(now);
        VaultState state = ledger.state();
        // Read after the state. Otherwise an incident that is closed in between would still look open, and a rejection
        // would be missed.
        Supplier<List<Incident>> incidents = Parallel.begin(() -> ledger.incidents(1));
        Optional<Assessment> same = before.get().filter(a -> a.side() == state.serving());
        Map<String, List<Observation>> seen = log.between(first(last, same, slots), last);
        List<Evidence> evidence = new ArrayList<>();
        for (VaultSettings.Vantage vantage : vault.vantages()) {
            List<Observation> own = seen.getOrDefault(vantage.region(), List.of());
            evidence.add(Evidence.of(vantage.region(), vantage.region().equals(vault.cluster(state.serving()).region()),
                    state.serving(), own, last));
        }
        List<Observation> reached = seen.values()
                .stream()
                .flatMap(List::stream)
                .filter(o -> o.side() == state.serving())
                .filter(o -> o.evidence() == Observation.Evidence.REACHED)
                .toList();
        Optional<Instant> lastServed = Stream
                .concat(same.flatMap(Assessment::lastServed).stream(), reached.stream().map(o -> slots.end(o.slot())))
                .max(Comparator.naturalOrder());
        OptionalLong lastIndex = Stream
                .concat(same.map(Assessment::lastIndex).stream(), reached.stream().map(Observation::committedIndex))
                .flatMapToLong(OptionalLong::stream)
                .max();
        Optional<Readiness> readiness = checked.get().stream().max(Comparator.comparing(Readiness::at));
        Optional<Readiness.Newest> newest = readiness.flatMap(Readiness::newest)
                .filter(it -> it.lineage().equals(state.lineage()));
        Optional<Loss> loss = newest.map(it -> Loss.since(it.takenAt(), it.index(), lastServed.orElse(now), lastIndex));
        return new Situation(now, last, state, incidents.get().stream().findFirst(), evidence,
                state.serving() == Side.HOME ? missing(readiness, loss, now) : List.of(),
                readiness.filter(_ -> state.serving() == Side.HOME).map(Readiness::warnings).orElse(List.of()), loss,
                newest.map(Readiness.Newest::effects).orElse(List.of()), lastServed, lastIndex, Optional.empty());
    }

    /**
     * The first slot to read: five minutes ago, or earlier if the previous evaluation is older. Otherwise, after a gap
     * between evaluations, home would seem to have stopped earlier than it did.
     */
    private static long first(long last, Optional<Assessment> before, Slots slots) {
        long fiveMinutes = last - Evidence.LONG_RUN + 1;
        long oldest = last - EVIDENCE_LIVES.dividedBy(slots.length());
        return before.map(a -> Math.max(oldest, Math.min(fiveMinutes, a.slot() - Slots.WINDOW))).orElse(fiveMinutes);
    }

    /** Why DR could not take over. */
    private List<String> missing(Optional<Readiness> readiness, Optional<Loss> loss, Instant now) {
        Duration stale = vault.slots().span(Evidence.LONG_RUN);
        if (readiness.isEmpty()) {
            return List.of("No region has checked the DR side yet.");
        }
        if (readiness.get().at().plus(stale).isBefore(now)) {
            return List.of("No region has checked the DR side since " + readiness.get().at() + ".");
        }
        List<String> missing = new ArrayList<>(readiness.get().missing());
        if (loss.isEmpty()) {
            missing.add("The DR region has no snapshot of the cluster that serves.");
        }
        Duration maxAge = vault.failover().orElseThrow().snapshotMaxAge();
        // Compared with when home last served, not with now: while home is down there are no new snapshots, and nothing
        // more is lost.
        loss.filter(l -> l.time().compareTo(maxAge) > 0)
                .ifPresent(l -> missing.add("The newest snapshot is " + l.time()
                        + " older than the last moment when home served, but at most " + maxAge + " is allowed."));
        return missing;
    }
}
