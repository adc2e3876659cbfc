package io.vaultdr.failover;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Side;
import io.vaultdr.model.StepName;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a vault.
 *
 * @param epoch the newest incident's number
 * @param serving the side that clients use
 * @param since since when it serves
 * @param lineage the epoch of the failover that made it serve
 * @param phase whether an incident is open
 * @param pause who paused the vault, if somebody did
 * @param homeServedSince when home served again after a rejection, which ends that rejection
 * @param deployed the newest deployment, kept here because its region may be down later; empty before the first one was
 * read
 * @param version raised by each write, for optimistic locking
 */
public record VaultState(VaultId vault, Epoch epoch, Side serving, Instant since, Epoch lineage, Phase phase,
        Optional<Pause> pause, Optional<Instant> homeServedSince, Optional<DeployedStage> deployed, long version) {

    public VaultState withPhase(Phase next) {
        return new VaultState(vault, epoch, serving, since, lineage, next, pause, homeServedSince, deployed, version);
    }

    public VaultState withPause(Optional<Pause> next) {
        return new VaultState(vault, epoch, serving, since, lineage, phase, next, homeServedSince, deployed, version);
    }

    /** The same state after an evaluation found home serving. */
    public VaultState withHomeServedSince(Instant at) {
        return new VaultState(vault, epoch, serving, since, lineage, phase, pause, Optional.of(at), deployed, version);
    }

    /** The same state with the deployment {@code next}, unless a newer one is known. */
    public VaultState withDeployed(DeployedStage next) {
        return deployed.filter(known -> !known.at().isBefore(next.at())).isPresent()
                ? this
                : new VaultState(vault, epoch, serving, since, lineage, phase, pause, homeServedSince,
                        Optional.of(next), version);
    }

    /**
     * The stage that counts for functions that were deployed with {@code own}: that one, or a lower one that was
     * deployed later.
     */
    public Stage stage(Stage own) {
        return deployed.map(DeployedStage::stage).filter(newest -> newest.compareTo(own) < 0).orElse(own);
    }

    /** Whether the vault was deployed with a lower stage, which has no failover. */
    public boolean steppedDown() {
        return stage(Stage.OBSERVE) != Stage.OBSERVE;
    }

    /** The state after {@code side} began to serve by the promotion of {@code promoted}. */
    public VaultState served(Side side, Instant at, Epoch promoted) {
        return new VaultState(vault, epoch, side, at, promoted, phase, pause, homeServedSince, deployed, version);
    }

    /** Whether clients use DR since the failover {@code incident}. */
    public boolean failedOverBy(Epoch incident) {
        return serving == Side.DR && lineage.equals(incident);
    }

    /** The state of a new vault: home serves. */
    public static VaultState initial(VaultId vault) {
        return new VaultState(vault, Epoch.ZERO, Side.HOME, Instant.EPOCH, Epoch.ZERO, new Phase.Settled(),
                Optional.empty(), Optional.empty(), Optional.empty(), 0);
    }

    /** The same state after the incident {@code next}, the vault's newest, was opened. */
    public VaultState opened(Epoch next) {
        return new VaultState(vault, next, serving, since, lineage, new Phase.Changing(next, StepName.JUDGE), pause,
                homeServedSince, deployed, version);
    }

    public VaultState withVersion(long next) {
        return new VaultState(vault, epoch, serving, since, lineage, phase, pause, homeServedSince, deployed, next);
    }

    /** Whether an incident is open. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    @JsonSubTypes({@JsonSubTypes.Type(Phase.Settled.class), @JsonSubTypes.Type(Phase.Changing.class)})
    public sealed interface Phase {
        /** No incident is open. */
        record Settled() implements Phase {}

        /** An incident is open. */
        record Changing(Epoch incident, StepName step) implements Phase {}
    }

    /**
     * Who paused the vault, why and when. The name is what the person gave; CloudTrail knows who really sent the
     * request.
     */
    public record Pause(String by, String reason, Instant at, String requestId) {}
}
