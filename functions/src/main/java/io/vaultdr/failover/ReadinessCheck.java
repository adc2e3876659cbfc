package io.vaultdr.failover;

import io.vaultdr.failover.Readiness.Newest;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.recovery.RestoreFit;
import io.vaultdr.recovery.RestoreFit.Consequence;
import io.vaultdr.recovery.SnapshotChoice;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proofs;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.VaultClient.SealStatus;
import io.vaultdr.vault.VaultClients;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks whether DR could take over: a blank node answers (not needed for a pilot light), its group may grow to all
 * voters, the logins of the steps exist, there is a snapshot of the serving cluster, and the node can restore it
 * ({@link RestoreFit}). What can't be checked counts as missing.
 *
 * @param largestGroup how many instances the DR group may have
 * @param hasLogin whether the secret of a login exists
 * @param configuration how the DR server is configured, as it was read last
 * @param catalog the snapshots in the DR region's bucket
 * @param proofs of the same bucket
 */
public record ReadinessCheck(String vantage, VaultSettings vault, VaultClients clients, IntSupplier largestGroup,
        Predicate<String> hasLogin, Supplier<Optional<NodeConfiguration>> configuration, Catalog catalog, Proofs proofs,
        Clock clock) {
    private static final Duration NODES_ANSWER = Duration.ofSeconds(5);

    /** How many snapshots are searched for a proven one. */
    private static final int NEWEST = 20;

    private static final List<String> INTENTS = List.of("snapshot", "verify", "grow");

    /** What a failover of a vault in {@code state} would lack. */
    public Readiness check(VaultState state) {
        VaultSettings.Cluster dr = vault.dr().orElseThrow();
        List<String> missing = new ArrayList<>();
        List<Manifest> newest = new ArrayList<>();
        List<SealStatus> blank = new ArrayList<>();
        examine(missing, "The DR nodes", found -> blank.addAll(blankNodes(dr, found)));
        examine(missing, "The DR side's Auto Scaling group", found -> group(dr, found));
        examine(missing, "The DR side's logins", found -> logins(dr, found));
        Proofs seen = proofs.remembering();
        examine(missing, "The snapshots in " + catalog.region(),
                found -> snapshots(state.lineage(), seen, found).ifPresent(newest::add));
        List<String> warnings = new ArrayList<>();
        examine(warnings, "What the DR server is configured with", _ -> {
            List<NodeConfiguration> nodes = configurations(blank);
            for (Manifest snapshot : newest) {
                missing.addAll(misfits(snapshot, nodes, Consequence.NEVER_SERVES));
                warnings.addAll(misfits(snapshot, nodes, Consequence.LOCKS_OUT));
            }
        });
        return new Readiness(vantage, clock.instant(), missing, warnings,
                newest.stream()
                        .findFirst()
                        .map(it -> new Newest(it.id(), state.lineage(), it.takenAt(), it.index(),
                                RestoreEffects.sentences(it, List.of(seen)))));
    }

    private static void examine(List<String> missing, String what, Consumer<List<String>> look) {
        try {
            look.accept(missing);
        } catch (Failure e) {
            missing.add(what + " can't be checked: " + e.getMessage());
        }
    }

    /** What the blank nodes say about themselves. */
    private List<SealStatus> blankNodes(VaultSettings.Cluster dr, List<String> missing) {
        Finding found = new LeaderFinder(clients).find(dr, NODES_ANSWER);
        unready(vault.failover().orElseThrow().strategy(), found).ifPresent(missing::add);
        // A node may have just stopped answering.
        return found.blankNodes()
                .stream()
                .flatMap(node -> Failure.emptyOn(Failure.Retryable.class, clients.at(dr, node)::sealStatus).stream())
                .toList();
    }

    /** The configuration of each node: what was read on its machine, and what it says itself. */
    private List<NodeConfiguration> configurations(List<SealStatus> blank) {
        NodeConfiguration read = configuration.get().orElse(NodeConfiguration.UNKNOWN);
        return blank.isEmpty() ? List.of(read) : blank.stream().map(read::saying).toList();
    }

    /** Where the DR nodes don't fit {@code snapshot}, with {@code consequence}. */
    private static List<String> misfits(Manifest snapshot, List<NodeConfiguration> nodes, Consequence consequence) {
        return nodes.stream()
                .flatMap(node -> RestoreFit.sentences(snapshot.needs(), node, consequence).stream())
                .map(sentence -> "DR: " + sentence)
                .distinct()
                .toList();
    }

    /** What is wrong with the DR nodes: a warm standby needs a blank node, a pilot light must not have another one. */
    static Optional<String> unready(VaultSettings.Failover.Strategy strategy, Finding found) {
        return switch (found) {
            case Finding.Active(var node, _) ->
                Optional.of("DR node " + node.address() + " is active, but it must be blank.");
            case Finding.NoneActive none -> {
                boolean blank = !none.blankNodes().isEmpty();
                yield switch (strategy) {
                    case WARM_STANDBY ->
                        blank ? Optional.empty() : Optional.of("No DR node is blank (answers 501): " + none + ".");
                    case ACTIVE_ACTIVE -> throw new IllegalArgumentException("an active-active vault has no DR nodes");
                    case PILOT_LIGHT -> blank || none.silent()
                            ? Optional.empty()
                            : Optional.of("A DR node is initialised, but none should run there: " + none + ".");
                };
            }
        };
    }

    private void group(VaultSettings.Cluster dr, List<String> missing) {
        int largest = largestGroup.getAsInt();
        if (largest < dr.voters()) {
            missing.add("The DR side's Auto Scaling group may have only " + largest
                    + " instances, but the cluster needs " + dr.voters() + " voters.");
        }
    }

    private void logins(VaultSettings.Cluster dr, List<String> missing) {
        INTENTS.stream()
                // The login by an AWS role has no secret.
                .filter(intent -> dr.awsLogin().isEmpty() || !intent.equals("snapshot"))
                .filter(intent -> !hasLogin.test(intent))
                .forEach(intent -> missing
                        .add("The secret " + dr.login() + "/" + intent + " doesn't exist in " + dr.region() + "."));
    }

    /** The snapshot that a failover would restore. Adds to {@code missing} if none is proven, or only an old one. */
    private Optional<Manifest> snapshots(Epoch lineage, Proofs seen, List<String> missing) {
        VaultSettings.Failover failover = vault.failover().orElseThrow();
        List<Manifest> snapshots = SnapshotChoice.candidates(catalog, lineage, seen, NEWEST);
        failover.provenMaxAge().flatMap(limit -> unproven(snapshots, seen, limit)).ifPresent(missing::add);
        return SnapshotChoice.first(snapshots, seen, failover.prefer()).map(SnapshotChoice::snapshot);
    }

    private Optional<String> unproven(List<Manifest> snapshots, Proofs seen, Duration limit) {
        Optional<Manifest> newest = snapshots.stream()
                .filter(it -> seen.of(it.id()).filter(Proof::proven).isPresent())
                .findFirst();
        if (newest.isEmpty()) {
            return Optional
                    .of("None of the newest " + snapshots.size() + " snapshots in " + catalog.region() + " is proven.");
        }
        Duration age = Duration.between(newest.get().takenAt(), clock.instant());
        return age.compareTo(limit) <= 0
                ? Optional.empty()
                : Optional.of("The newest proven snapshot in " + catalog.region() + " is " + age.toMinutes()
                        + " min old, but at most " + limit.toMinutes() + " min are allowed.");
    }
}
