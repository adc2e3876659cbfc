package io.vaultdr.failover;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Probes one vault from one vantage in every slot, until its time is up or the next invocation takes over. Invocations
 * overlap, so that a late start loses no slot. Each slot gets one observation.
 *
 * <ul>
 * <li>The side that serves is probed. While the ledger can't be read, its last answer counts, and home before the first
 * one.
 * <li>A vault on a stage without failover isn't probed. Each invocation reads once whether that is still so.
 * <li>The probe, its metric, its evidence and the reading of the ledger run in parallel. One that hangs delays neither
 * the others nor the next slot.
 * <li>A probe may take four fifths of its slot, so that its evidence is stored when the slot is evaluated.
 * <li>An invocation still probes the slot in which it ends, if two fifths of it are left, because the next invocation
 * may start too late for it.
 * </ul>
 */
public final class Probing {
    private static final Logger LOG = LoggerFactory.getLogger(Probing.class);

    private final String vantage;
    private final Slots slots;
    private final Clock clock;
    private final Consumer<Instant> sleepUntil;
    private final Ports ports;

    /** What the ledger said last. It is kept between invocations. */
    private final AtomicReference<Optional<VaultState>> known = new AtomicReference<>(Optional.empty());

    private final AtomicBoolean asking = new AtomicBoolean();

    /**
     * What probing uses.
     *
     * @param ledger reads the vault's state
     * @param readiness checks the DR side; empty if another vantage does
     */
    public record Ports(Probe probe, EvidenceLog log, Supplier<VaultState> ledger, Publisher publisher,
            Optional<ReadinessCheck> readiness) {}

    /** Looks for the active node of a side. */
    public interface Probe {
        /** What was found within {@code limit}. */
        Finding look(Side side, Duration limit);
    }

    public record Finding(Observation.Evidence evidence, OptionalLong committedIndex) {}

    /** Publishes what the alarms count. */
    public interface Publisher {
        /** Publishes 1 or 0 for {@code slot}, which began at {@code start}. */
        void publish(Instant start, boolean reached);
    }

    public Probing(String vantage, Slots slots, Clock clock, Consumer<Instant> sleepUntil, Ports ports) {
        this.vantage = vantage;
        this.slots = slots;
        this.clock = clock;
        this.sleepUntil = sleepUntil;
        this.ports = ports;
    }

    /**
     * Probes slot after slot.
     *
     * @param claimant this invocation; a later one sorts after it
     * @param until when it has to end
     */
    public void run(String claimant, Instant until) {
        AtomicBoolean superseded = new AtomicBoolean();
        List<Thread> running = new ArrayList<>();
        Duration fifth = slots.length().dividedBy(5);
        running.add(Thread.startVirtualThread(() -> logged("readiness", this::checkReadiness)));
        long slot = slots.at(clock.instant());
        if (slots.end(slot).minus(fifth).isBefore(clock.instant())) {
            slot++;
        }
        while (!superseded.get() && !slots.start(slot).plus(fifth.multipliedBy(2)).isAfter(until)
                && !Thread.currentThread().isInterrupted()) {
            sleepUntil.accept(slots.start(slot));
            if (superseded.get()) {
                break;
            }
            long current = slot;
            running.removeIf(thread -> !thread.isAlive());
            running.add(Thread
                    .startVirtualThread(() -> logged("probe", () -> probe(current, until, claimant, superseded))));
            slot = Math.max(slot + 1, slots.at(clock.instant()));
        }
        finish(running, until);
    }

    private void probe(long slot, Instant until, String claimant, AtomicBoolean superseded) {
        if (steppedDown()) {
            readState();
            if (steppedDown()) {
                superseded.set(true);
                return;
            }
        }
        Thread.startVirtualThread(() -> logged("state", this::readState));
        Side side = known.get().map(VaultState::serving).orElse(Side.HOME);
        Duration fifth = slots.length().dividedBy(5);
        Instant end = slots.end(slot).isBefore(until) ? slots.end(slot) : until;
        Duration left = Duration.between(clock.instant(), end.minus(fifth));
        // After a start in the middle of a slot less is left, but at least a fifth.
        Finding found = ports.probe().look(side, left.compareTo(fifth) < 0 ? fifth : left);
        boolean reached = found.evidence() == Observation.Evidence.REACHED;
        Thread publishing = Thread.startVirtualThread(
                () -> logged("metric", () -> ports.publisher().publish(slots.start(slot), reached)));
        Observation observation = new Observation(vantage, slot, side, found.evidence(), found.committedIndex(),
                clock.instant());
        Optional<String> holder = ports.log().put(observation, claimant);
        if (holder.filter(other -> other.compareTo(claimant) > 0).isPresent()) {
            superseded.set(true);
        }
        join(publishing);
    }

    private boolean steppedDown() {
        return known.get().filter(VaultState::steppedDown).isPresent();
    }

    private void readState() {
        if (asking.compareAndSet(false, true)) {
            try {
                known.set(Optional.of(ports.ledger().get()));
            } finally {
                asking.set(false);
            }
        }
    }

    private void checkReadiness() {
        if (ports.readiness().isEmpty()) {
            return;
        }
        VaultState state = ports.ledger().get();
        known.set(Optional.of(state));
        if (state.serving() == Side.HOME && !state.steppedDown()) {
            ports.log().put(ports.readiness().get().check(state));
        }
    }

    /** A failure in one slot is logged and doesn't end the others. */
    private void logged(String what, Runnable work) {
        try {
            work.run();
        } catch (Failure e) {
            LOG.warn("{} failed: {}", what, e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("{} failed", what, e);
        }
    }

    private void finish(List<Thread> running, Instant until) {
        for (Thread thread : running) {
            try {
                Duration left = Duration.between(clock.instant(), until);
                if (left.isNegative() || !thread.join(left)) {
                    thread.interrupt();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
