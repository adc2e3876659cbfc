package io.vaultdr.failover;

import io.vaultdr.failover.Evidence.Says;
import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * What can stop a failover or make it wait for a person. Every gate that applies is recorded, and the first one
 * decides: first those that hold, then those that page, then those that ask.
 */
public enum Gate {
    /** The vault was deployed with a lower stage, which has no failover. */
    STEPPED_DOWN(Effect.HOLD),
    /** Somebody paused the vault. */
    PAUSED(Effect.HOLD),
    /** An incident is open already, or both sides may have written. */
    INCIDENT_OPEN(Effect.HOLD),
    /** DR serves already. */
    NOT_AT_HOME(Effect.HOLD),
    /** The serving side changed a short time ago. */
    COOLING_DOWN(Effect.HOLD),
    /** A person rejected or didn't answer. This ends when home has served again, or when it is time to ask again. */
    REJECTED(Effect.HOLD),
    /** The stage only observes. */
    OBSERVE_ONLY(Effect.HOLD),
    /** DR could not take over. */
    DR_NOT_READY(Effect.PAGE),
    /** A failover would lose more than the configuration accepts without asking. */
    LOSS_TOO_GREAT(Effect.ASK),
    /** Fewer than two vantages outside home's region say no. One alone may only have a broken link. */
    LONE_EVIDENCE(Effect.ASK),
    /** The stage needs a person's approval. */
    NEEDS_APPROVAL(Effect.ASK);

    /** What a gate does to a failover. */
    public enum Effect {
        /** Nothing happens. */
        HOLD,
        /** It doesn't start, and people are paged. */
        PAGE,
        /** A person decides. */
        ASK
    }

    private final Effect effect;

    Gate(Effect effect) {
        this.effect = effect;
    }

    public Effect effect() {
        return effect;
    }

    /**
     * Every gate that applies, the deciding one first.
     *
     * @param stage the vault's own, or another one to see what would happen there
     */
    public static List<Gate> applying(Situation situation, Stage stage, VaultSettings.Failover limits) {
        return Arrays.stream(values()).filter(gate -> gate.applies(situation, stage, limits)).toList();
    }

    private boolean applies(Situation situation, Stage stage, VaultSettings.Failover limits) {
        VaultState state = situation.state();
        Instant now = situation.now();
        return switch (this) {
            case STEPPED_DOWN -> stage.compareTo(Stage.OBSERVE) < 0;
            case PAUSED -> state.pause().isPresent();
            case INCIDENT_OPEN -> switch (state.phase()) {
                case VaultState.Phase.Settled _ -> false;
                case VaultState.Phase.Changing(var incident, _) ->
                    situation.judged().stream().noneMatch(incident::equals);
            };
            case NOT_AT_HOME -> state.serving() != Side.HOME;
            case COOLING_DOWN -> state.since().plus(limits.coolDown()).isAfter(now);
            case REJECTED ->
                situation.newestIncident().filter(i -> rejects(i, state, limits.askAgainAfter(), now)).isPresent();
            case OBSERVE_ONLY -> stage == Stage.OBSERVE;
            case DR_NOT_READY -> !situation.missing().isEmpty();
            case LOSS_TOO_GREAT ->
                situation.predictedLoss().filter(loss -> loss.time().compareTo(limits.acceptedLoss()) > 0).isPresent();
            case LONE_EVIDENCE ->
                situation.evidence().stream().filter(e -> !e.inside() && e.says() == Says.NO).count() < 2;
            case NEEDS_APPROVAL -> stage == Stage.APPROVAL;
        };
    }

    private static boolean rejects(Incident incident, VaultState state, Duration askAgainAfter, Instant now) {
        if (incident.outcome() != Outcome.REJECTED && incident.outcome() != Outcome.TIMED_OUT) {
            return false;
        }
        Instant closed = incident.closedAt().orElse(incident.openedAt());
        boolean servedSince = state.homeServedSince().filter(closed::isBefore).isPresent();
        return !servedSince && closed.plus(askAgainAfter).isAfter(now);
    }
}
