package io.vaultdr.rehearsal;

import io.vaultdr.model.Side;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The side that DNS sends clients to. It follows from the weights of the two records and from home's health check,
 * which only looks at the flags. {@link Model} has the times that one machine can't have.
 *
 * <p>
 * Call {@link #tick} often. Other threads may only call {@link #side} and {@link #turns}.
 */
public final class Resolver {
    /**
     * An endpoint is healthy when more than this part of the checkers says so: Amazon Route 53 Developer Guide, "How
     * Amazon Route 53 determines whether a health check is healthy".
     */
    static final double HEALTHY_ABOVE = 0.18;

    /**
     * How long Route 53 and a client's resolver take.
     *
     * @param interval how often each checker asks: the health check's RequestInterval
     * @param failureThreshold after how many equal answers a checker changes its result: FailureThreshold
     * @param checkers how many places ask, each at another moment of the interval. Route 53 promises no number; its
     * guide says that a request comes every two or three seconds at an interval of 30 s
     * @param timeToLive how long a client keeps an answer: the record's TTL
     * @param propagation how long changed weights take to reach every name server
     */
    public record Model(Duration interval, int failureThreshold, int checkers, Duration timeToLive,
            Duration propagation) {
        /** The same with all times multiplied, for a compressed rehearsal. */
        Model times(double factor) {
            return new Model(scaled(interval, factor), failureThreshold, checkers, scaled(timeToLive, factor),
                    scaled(propagation, factor));
        }

        private static Duration scaled(Duration duration, double factor) {
            return Duration.ofMillis(Math.round(duration.toMillis() * factor));
        }
    }

    public record Weights(int home, int dr) {}

    /** The state of Route 53. */
    public interface Zone {
        /** The newest weights. */
        Weights weights();

        int flags();

        /** Whether a health checker finds this flag. */
        boolean isSet(int flag);
    }

    /** DNS began to send clients to another side. */
    public record Turn(Instant at, Side side, String why) {}

    private final Model model;
    private final Zone zone;
    private final Checker[][] checkers;
    private final ArrayDeque<Map.Entry<Instant, Weights>> written = new ArrayDeque<>();
    private final List<Turn> turns = new ArrayList<>();
    private Weights weights;
    private Instant nextCheck = Instant.MIN;
    private Instant nextWeights = Instant.MIN;
    private Instant answerUntil = Instant.MIN;
    private int turn;
    private volatile Side side = Side.HOME;

    /** Begins with the present weights, and without flags. */
    public Resolver(Model model, Zone zone) {
        this.model = model;
        this.zone = zone;
        this.weights = zone.weights();
        this.checkers = new Checker[zone.flags()][model.checkers()];
        for (Checker[] flag : checkers) {
            for (int i = 0; i < flag.length; i++) {
                flag[i] = new Checker();
            }
        }
    }

    /** The side that DNS sends clients to now. */
    public Side side() {
        return side;
    }

    /** The changes of {@link #side} so far. */
    public synchronized List<Turn> turns() {
        return List.copyOf(turns);
    }

    /** Whether the health check on the home record is healthy now. */
    private boolean homeHealthy() {
        for (Checker[] flag : checkers) {
            int present = 0;
            for (Checker checker : flag) {
                present += checker.believesPresent ? 1 : 0;
            }
            // The check is inverted: a flag that is there makes home unhealthy.
            if (present > HEALTHY_ABOVE * flag.length) {
                return false;
            }
        }
        return true;
    }

    /** Does what is due at {@code now}. */
    public void tick(Instant now) {
        if (!now.isBefore(nextCheck)) {
            for (int flag = 0; flag < checkers.length; flag++) {
                checkers[flag][turn].saw(zone.isSet(flag), model.failureThreshold());
            }
            turn = (turn + 1) % model.checkers();
            nextCheck = now.plus(model.interval().dividedBy(model.checkers()));
        }
        if (!now.isBefore(nextWeights)) {
            Weights last = written.isEmpty() ? weights : written.getLast().getValue();
            Weights current = zone.weights();
            if (!current.equals(last)) {
                written.add(Map.entry(now.plus(model.propagation()), current));
            }
            nextWeights = now.plus(model.interval().dividedBy(2));
        }
        while (!written.isEmpty() && !now.isBefore(written.getFirst().getKey())) {
            weights = written.removeFirst().getValue();
        }
        if (!now.isBefore(answerUntil)) {
            boolean healthy = homeHealthy();
            Side answer = answer(weights, healthy);
            answerUntil = now.plus(model.timeToLive());
            if (answer != side) {
                side = answer;
                String why = (healthy ? "" : "a flag is set, ") + "weights " + weights.home() + "/" + weights.dr();
                synchronized (this) {
                    turns.add(new Turn(now, answer, why));
                }
            }
        }
    }

    /**
     * The record that DNS answers with. Records with a weight come first; the DR record has no health check. Between
     * two weights Route 53 spreads clients; here the greater one wins.
     */
    static Side answer(Weights weights, boolean homeHealthy) {
        if (homeHealthy && weights.home() > 0 && weights.home() >= weights.dr()) {
            return Side.HOME;
        }
        if (weights.dr() > 0 || !homeHealthy) {
            return Side.DR;
        }
        return Side.HOME;
    }

    /** One place that checks one flag. */
    private static final class Checker {
        private boolean believesPresent;
        private int against;

        void saw(boolean present, int threshold) {
            against = present == believesPresent ? 0 : against + 1;
            if (against >= threshold) {
                believesPresent = present;
                against = 0;
            }
        }
    }
}
