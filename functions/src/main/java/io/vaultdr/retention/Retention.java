package io.vaultdr.retention;

import io.vaultdr.model.Epoch;
import io.vaultdr.runtime.RetentionSettings;
import io.vaultdr.snapshot.Proof.Verdict;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which snapshots are kept, which move to a colder storage class, and which are deleted. Deletion is final, so
 * a snapshot is kept if anything about it is uncertain.
 *
 * <p>
 * The snapshots of the lineage that serves now are counted by themselves, so that others never take their places. Then
 * all snapshots are counted together, so that old lineages disappear over time. For each period the newest proven
 * snapshot is kept, or the newest one if none is proven. A refuted snapshot is never kept for a period.
 *
 * <p>
 * Ages are compared with each other and hardly with the clock: see {@link RetentionSettings}.
 */
public final class Retention {
    /** A snapshot that is newer than now by more than this has a wrong time. */
    static final Duration SKEW = Duration.ofMinutes(5);

    /** The newest snapshot first; the id decides between equal times. */
    private static final Comparator<Stored> NEWEST_FIRST = Comparator.comparing(Stored::takenAt)
            .thenComparing(Stored::id)
            .reversed();

    private Retention() {}

    /** Why S3 doesn't delete an object. */
    public enum Hold {
        /** Object lock: its retention hasn't ended. */
        LOCKED,
        /** A legal hold, which a person must remove. */
        LEGAL_HOLD
    }

    /**
     * A committed snapshot.
     *
     * @param lineage empty: taken without the ledger
     * @param verdict the newest proof's; empty: none yet
     * @param hold the strictest hold on any of its objects in any bucket, if that was read
     * @param cold whether every copy is in a colder class already
     */
    public record Stored(String id, Instant takenAt, Optional<Epoch> lineage, Optional<Verdict> verdict,
            Optional<Hold> hold, boolean cold) {
        boolean is(Verdict other) {
            return verdict.equals(Optional.of(other));
        }

        public Stored held(Hold by) {
            return new Stored(id, takenAt, lineage, verdict, Optional.of(by), cold);
        }
    }

    /** The rules, in the order in which they are applied. Plans, logs and tests use the same words. */
    public enum Rule {
        /** Kept: its time is in the future. It isn't counted for other rules. */
        IN_THE_FUTURE,
        /** Kept: the newest proven one of its lineage. */
        NEWEST_PROVEN,
        /** Kept: newer than the newest proven one while fewer than two are proven. */
        TOO_FEW_PROVEN,
        /** Kept: among the newest. */
        LAST,
        /** Kept: refuted lately, so that people can look into it. */
        REFUTED_LATELY,
        /** Kept for its hour. */
        HOURLY,
        /** Kept for its day. */
        DAILY,
        /** Kept for its ISO week. */
        WEEKLY,
        /** Kept for its month. */
        MONTHLY,
        /** Kept: {@link Hold#LOCKED}. */
        LOCKED,
        /** Kept: {@link Hold#LEGAL_HOLD}. */
        LEGAL_HOLD,
        /** Deleted: refuted, and not new. */
        REFUTED,
        /** Deleted: no rule keeps it. */
        NOT_WANTED
    }

    /** What happens to a snapshot. */
    public enum Action {
        KEEP,
        /** Kept, and moved to the colder class. */
        ARCHIVE, DELETE
    }

    /**
     * A decision.
     *
     * @param rule the rule that decided; an archived snapshot is also older than
     * {@link RetentionSettings.Archive#after}
     */
    public record Decision(Stored snapshot, Action action, Rule rule) {}

    /**
     * Decides over all snapshots of a vault.
     *
     * @param serving the lineage that serves now
     * @param proofs whether this vault's snapshots are proven
     * @param now used for snapshots with a time in the future, and for the age of archived ones
     * @return a decision for each, newest first
     */
    public static List<Decision> plan(Collection<Stored> snapshots, Epoch serving, boolean proofs, Instant now,
            RetentionSettings settings) {
        List<Stored> counted = snapshots.stream().filter(stored -> !future(stored, now)).sorted(NEWEST_FIRST).toList();
        Map<Stored, Rule> kept = kept(counted, serving, proofs, settings);
        return snapshots.stream().sorted(NEWEST_FIRST).map(stored -> {
            Rule rule = future(stored, now) ? Rule.IN_THE_FUTURE : kept.getOrDefault(stored, unwanted(stored));
            return new Decision(stored, action(stored, rule, now, settings), rule);
        }).toList();
    }

    private static boolean future(Stored stored, Instant now) {
        return stored.takenAt().isAfter(now.plus(SKEW));
    }

    private static Action action(Stored stored, Rule rule, Instant now, RetentionSettings settings) {
        return switch (rule) {
            case REFUTED, NOT_WANTED -> Action.DELETE;
            case HOURLY, DAILY, WEEKLY, MONTHLY, LOCKED,
                    LEGAL_HOLD ->
                settings.archive()
                        .filter(archive -> !stored.cold() && !stored.takenAt().isAfter(now.minus(archive.after())))
                        .isPresent() ? Action.ARCHIVE : Action.KEEP;
            // A failover may need these, so they stay in a class that can be read at once.
            case IN_THE_FUTURE, NEWEST_PROVEN, TOO_FEW_PROVEN, LAST, REFUTED_LATELY -> Action.KEEP;
        };
    }

    /** The first rule that keeps each snapshot. {@code all} are newest first. */
    private static Map<Stored, Rule> kept(List<Stored> all, Epoch serving, boolean proofs, RetentionSettings settings) {
        Map<Stored, Rule> kept = new HashMap<>();
        BiConsumer<Rule, Stream<Stored>> keep = (rule, some) -> some.forEach(it -> kept.putIfAbsent(it, rule));
        List<Stored> notRefuted = all.stream().filter(it -> !it.is(Verdict.REFUTED)).toList();
        List<Stored> own = notRefuted.stream().filter(it -> it.lineage().equals(Optional.of(serving))).toList();

        Set<Optional<Epoch>> lineages = new HashSet<>();
        keep.accept(Rule.NEWEST_PROVEN, all.stream().filter(it -> it.is(Verdict.PROVEN) && lineages.add(it.lineage())));
        List<Stored> proven = own.stream().filter(it -> it.is(Verdict.PROVEN)).toList();
        if (proofs && proven.size() < 2) {
            Instant since = proven.isEmpty() ? Instant.MIN : proven.getFirst().takenAt();
            keep.accept(Rule.TOO_FEW_PROVEN, all.stream().filter(it -> !it.takenAt().isBefore(since)));
        }
        List<Stored> last = notRefuted.stream().limit(settings.last()).toList();
        keep.accept(Rule.LAST, Stream.concat(own.stream().limit(settings.last()), last.stream()));
        Instant lately = last.isEmpty() ? Instant.MIN : last.getLast().takenAt();
        keep.accept(Rule.REFUTED_LATELY,
                all.stream().filter(it -> it.is(Verdict.REFUTED) && it.takenAt().isAfter(lately)));

        List<List<Stored>> counted = List.of(own, notRefuted);
        keep.accept(Rule.HOURLY, best(counted, settings.hourly(), time -> time.truncatedTo(ChronoUnit.HOURS)));
        keep.accept(Rule.DAILY, best(counted, settings.daily(), Retention::day));
        keep.accept(Rule.WEEKLY, best(counted, settings.weekly(), time -> day(time).with(DayOfWeek.MONDAY)));
        keep.accept(Rule.MONTHLY, best(counted, settings.monthly(), time -> YearMonth.from(day(time))));
        return kept;
    }

    /** Of each list, the best snapshot of each lineage in each of the newest {@code count} periods. */
    private static Stream<Stored> best(List<List<Stored>> lists, int count, Function<Instant, Object> period) {
        return lists.stream().flatMap(list -> {
            Set<Object> newest = Set
                    .copyOf(list.stream().map(Stored::takenAt).map(period).distinct().limit(count).toList());
            Map<List<Object>, Stored> chosen = new HashMap<>();
            list.stream()
                    .filter(it -> newest.contains(period.apply(it.takenAt())))
                    .forEach(it -> chosen.merge(List.of(it.lineage(), period.apply(it.takenAt())), it,
                            Retention::better));
            return chosen.values().stream();
        });
    }

    private static Stored better(Stored newer, Stored older) {
        return older.is(Verdict.PROVEN) && !newer.is(Verdict.PROVEN) ? older : newer;
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    /** The rule for a snapshot that only a hold can keep. */
    private static Rule unwanted(Stored stored) {
        return stored.hold().map(hold -> switch (hold) {
            case LOCKED -> Rule.LOCKED;
            case LEGAL_HOLD -> Rule.LEGAL_HOLD;
        }).orElse(stored.is(Verdict.REFUTED) ? Rule.REFUTED : Rule.NOT_WANTED);
    }
}
