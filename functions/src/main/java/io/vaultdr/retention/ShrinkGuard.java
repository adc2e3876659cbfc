package io.vaultdr.retention;

import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proof.Counts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Notices if snapshots shrink as if the server had lost data. Then the old snapshots are the good ones, so nothing is
 * deleted until a person accepts the change.
 *
 * <p>
 * The newest snapshot is compared with the highest level of the thirty days before it, so that a slow loss is noticed
 * too. A level is the median of three successive snapshots, so that one outlier doesn't count. A drop must exceed both
 * the percentage and the number of its {@link Measure}: a small cluster may lose one of three mounts.
 *
 * <p>
 * A drop from three or more to none is always suspicious. If contents are counted, bytes matter less: expired leases
 * and deleted old versions make a snapshot smaller without a loss.
 */
public final class ShrinkGuard {
    private static final Duration COMPARED = Duration.ofDays(30);
    private static final int LEVEL = 3;

    /** A drop from this many to none is always suspicious. */
    private static final int SOME = 3;

    private ShrinkGuard() {}

    /**
     * A snapshot's size and contents.
     *
     * @param counts empty if it isn't proven
     */
    public record Sample(String id, Instant takenAt, long bytes, Optional<Counts> counts) {
        public static Sample of(Manifest manifest, Optional<Proof> proof) {
            return new Sample(manifest.id(), manifest.takenAt(), manifest.bytes(), proof.flatMap(Proof::counts));
        }
    }

    /**
     * What is compared. A drop is suspicious if it is more than {@code percent} and at least {@code atLeast}. Freezes,
     * logs and tests use the same words.
     */
    public enum Measure {
        BYTES(50, 1 << 20), SECRET_ENGINES(30, 2), AUTH_METHODS(30, 2), POLICIES(30, 3), ENTITIES(50, 10), KEYS(30, 20);

        /** The percentage for bytes if contents are counted. */
        private static final int BYTES_BESIDE_COUNTS = 90;

        private final int percent;
        private final long atLeast;

        Measure(int percent, long atLeast) {
            this.percent = percent;
            this.atLeast = atLeast;
        }

        private Optional<Long> of(Sample sample) {
            return switch (this) {
                case BYTES -> Optional.of(sample.bytes());
                case SECRET_ENGINES -> sample.counts().map(Counts::secretEngines);
                case AUTH_METHODS -> sample.counts().map(Counts::authMethods);
                case POLICIES -> sample.counts().map(Counts::policies);
                case ENTITIES -> sample.counts().map(Counts::entities);
                case KEYS -> sample.counts().map(Counts::keys);
            };
        }

        private boolean suspicious(long before, long now, boolean counted) {
            long lost = before - now;
            int limit = this == BYTES && counted ? BYTES_BESIDE_COUNTS : percent;
            return (lost >= atLeast && lost * 100 > before * limit) || (now == 0 && before >= SOME);
        }
    }

    /**
     * A suspicious drop.
     *
     * @param before the level before
     * @param now the value now
     */
    public record Drop(Measure measure, long before, long now) {
        @Override
        public String toString() {
            return "%s fell from %,d to %,d".formatted(measure.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    before, now);
        }
    }

    /**
     * Why nothing is deleted; stored as {@code retention/frozen.json} in every bucket.
     *
     * @param at when it was noticed
     * @param sample the snapshot that is smaller
     * @param falls the drops
     */
    public record Freeze(Instant at, Sample sample, List<Drop> falls) {}

    /**
     * A person's confirmation that a drop was intended; stored as {@code retention/accepted.json} in every bucket.
     *
     * @param at when
     * @param by the name that the person gave; CloudTrail has the caller
     * @param reason why it was intended
     * @param baseline the accepted snapshot; older ones aren't compared any more
     */
    public record Acceptance(Instant at, String by, String reason, Sample baseline) {
        /** Whether this acceptance covers {@code freeze}. */
        public boolean covers(Freeze freeze) {
            return !freeze.sample().takenAt().isAfter(baseline.takenAt());
        }
    }

    /**
     * Compares the newest snapshot, and the newest one whose contents were counted.
     *
     * @param samples a vault's snapshots of all lineages, since a promotion keeps the contents
     * @param accepted the newest acceptance
     * @return a freeze if something dropped
     */
    public static Optional<Freeze> look(Collection<Sample> samples, Optional<Acceptance> accepted, Instant now) {
        List<Sample> compared = new ArrayList<>(samples);
        compared.removeIf(sample -> sample.takenAt().isAfter(now.plus(Retention.SKEW)));
        accepted.map(Acceptance::baseline).ifPresent(baseline -> {
            compared.removeIf(
                    sample -> sample.takenAt().isBefore(baseline.takenAt()) || sample.id().equals(baseline.id()));
            compared.add(baseline);
        });
        compared.sort(Comparator.comparing(Sample::takenAt).thenComparing(Sample::id).reversed());
        boolean counted = compared.stream().anyMatch(sample -> sample.counts().isPresent());
        int newestCounted = IntStream.range(0, compared.size())
                .filter(i -> compared.get(i).counts().isPresent())
                .findFirst()
                .orElse(0);
        return IntStream.of(newestCounted, 0)
                .distinct()
                .filter(i -> i < compared.size())
                .mapToObj(i -> freeze(compared.get(i), compared.subList(i + 1, compared.size()), counted, now))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<Freeze> freeze(Sample sample, List<Sample> before, boolean counted, Instant now) {
        Instant from = sample.takenAt().minus(COMPARED);
        List<Sample> compared = before.stream().filter(one -> !one.takenAt().isBefore(from)).toList();
        List<Drop> falls = new ArrayList<>();
        for (Measure measure : Measure.values()) {
            Optional<Long> value = measure.of(sample);
            OptionalLong level = level(measure, compared);
            // If not all keys were counted, the number is too small and means nothing.
            boolean partial = measure == Measure.KEYS && sample.counts().filter(Counts::keysComplete).isEmpty();
            if (value.isPresent() && level.isPresent() && !partial
                    && measure.suspicious(level.getAsLong(), value.get(), counted)) {
                falls.add(new Drop(measure, level.getAsLong(), value.get()));
            }
        }
        return falls.isEmpty() ? Optional.empty() : Optional.of(new Freeze(now, sample, List.copyOf(falls)));
    }

    /** The highest median of three successive snapshots. */
    private static OptionalLong level(Measure measure, List<Sample> samples) {
        List<Long> values = samples.stream().map(measure::of).flatMap(Optional::stream).toList();
        if (values.isEmpty()) {
            return OptionalLong.empty();
        }
        int width = Math.min(LEVEL, values.size());
        return IntStream.rangeClosed(0, values.size() - width)
                .mapToLong(start -> values.subList(start, start + width).stream().sorted().toList().get(width / 2))
                .max();
    }
}
