package io.vaultdr.failover;

import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What one vantage says about the serving side at the end of a slot.
 *
 * @param vantage its region
 * @param inside whether it is in the region of the serving side; only a vantage outside can tell a region that is down
 * from a broken link
 * @param says whether that side serves
 * @param newestReached the newest slot of the window in which it reached the active node
 * @param lastAnswer the last answer of any node in the window
 * @param present in how many slots of the window it probed
 * @param age how many slots ago it last probed; empty if not in the window
 * @param probes its probes of the last five minutes (thirty slots)
 * @param reached how many of those reached the active node
 */
public record Evidence(String vantage, boolean inside, Says says, OptionalLong newestReached,
        Optional<Observation.Evidence> lastAnswer, int present, OptionalLong age, int probes, int reached) {

    /** Evidence up to so many slots old is fresh. */
    static final int FRESH = 3;

    /** In so many slots of the window a vantage must have probed to say no. */
    static final int ENOUGH = 9;

    /** The slots over which flapping is measured: five minutes. */
    static final int LONG_RUN = 30;

    /** What a vantage says. */
    public enum Says {
        /** It reached the active node within the window. */
        YES,
        /** It has fresh evidence, and didn't reach the active node in the whole window. */
        NO,
        /** It has too little evidence. */
        NOTHING
    }

    /**
     * What {@code vantage} says at the end of the slot {@code last}.
     *
     * <p>
     * A yes need not be fresh. Otherwise a home that serves could be failed over because its vantages lose some of
     * their writes.
     *
     * @param observations its observations of the last five minutes, in any order; those of the other side and those
     * after {@code last} are ignored
     */
    public static Evidence of(String vantage, boolean inside, Side serving, List<Observation> observations, long last) {
        List<Observation> longRun = observations.stream()
                .filter(it -> it.side() == serving && it.slot() <= last && it.slot() > last - LONG_RUN)
                .toList();
        List<Observation> window = longRun.stream().filter(it -> it.slot() > last - Slots.WINDOW).toList();
        OptionalLong newestReached = window.stream().filter(Evidence::hit).mapToLong(Observation::slot).max();
        Optional<Observation.Evidence> lastAnswer = window.stream()
                .filter(it -> it.evidence() != Observation.Evidence.SILENT)
                .max(Comparator.comparingLong(Observation::slot))
                .map(Observation::evidence);
        OptionalLong age = window.stream().mapToLong(it -> last - it.slot()).min();
        boolean fresh = age.isPresent() && age.getAsLong() <= FRESH && window.size() >= ENOUGH;
        return new Evidence(vantage, inside, newestReached.isPresent() ? Says.YES : fresh ? Says.NO : Says.NOTHING,
                newestReached, lastAnswer, window.size(), age, longRun.size(),
                (int) longRun.stream().filter(Evidence::hit).count());
    }

    private static boolean hit(Observation observation) {
        return observation.evidence() == Observation.Evidence.REACHED;
    }

    /** The same as a line for people. */
    public String line() {
        String newest = age.isPresent() ? "newest " + age.getAsLong() + " slots old" : "none";
        String answer = lastAnswer.map(seen -> ", last answer " + seen).orElse("");
        return says + ": " + present + " of " + Slots.WINDOW + " slots, " + newest + answer;
    }
}
