package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.AwsClients;
import io.vaultdr.aws.S3Bucket;
import io.vaultdr.aws.S3Proofs;
import io.vaultdr.failover.VaultState;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.Side;
import io.vaultdr.promotion.LastSeen;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.vault.HttpVaultClients;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClients;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.core.exception.SdkException;

import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

@Command(
    name = "restore",
    header = "Restores a snapshot into a cluster, or one secret from a snapshot.",
    description = {
            "vault-dr restore payments-20261123T170000Z --into dr payments",
            "",
            "This restores a whole snapshot into a cluster that doesn't serve and has one blank node. First it shows what"
                    + " will be lost and asks for confirmation. If it is interrupted, run the same command again: it"
                    + " continues.",
            "",
            "vault-dr restore --only secret/team/db --from payments-20261123T170000Z --to db.json payments",
            "",
            "This restores one KV secret with all its versions. The snapshot is restored in isolation, and your cluster"
                    + " isn't touched. The configuration's prove.recover lists the paths that you can restore.",
            "",
            "Both use your own AWS credentials and network. To do it by hand, step by step, see"
                    + " docs/runbooks/restore-by-hand.md"},
    exitCodeList = {
            "0:restored",
            "1:refused or not confirmed; the answer says why, and nothing was done",
            "2:the command can't run as it was typed; nothing was done",
            "3:AWS or a server failed; run the same command again to continue"})
final class RestoreCommand extends BucketCommand {
    private static final Duration LOOK = Duration.ofSeconds(5);

    @Parameters(
        arity = "1..2",
        paramLabel = "[SNAPSHOT] VAULT",
        description = "With --into the snapshot's id, then the vault's name. With --only the vault's name.")
    private List<String> names = List.of();

    @ArgGroup(validate = false, heading = "%nFor a whole snapshot:%n")
    private WholeSnapshot whole = new WholeSnapshot();

    @ArgGroup(validate = false, heading = "%nFor one secret:%n")
    private OneSecret one = new OneSecret();

    static final class WholeSnapshot {
        @Option(
            names = "--into",
            paramLabel = "SIDE",
            description = "The cluster: home or dr; for active-active home, second or third.")
        private @Nullable Side into;

        @Option(
            names = "--yes-restore-into",
            paramLabel = "NAME",
            description = "The cluster's name, VAULT-SIDE, instead of a confirmation.")
        private @Nullable String confirmed;

        @Option(
            names = "--by-hand",
            description = "Restart and wipe nodes yourself when you are asked to. Always so for home.")
        private boolean byHand;

        @Option(
            names = "--minutes",
            paramLabel = "NUMBER",
            description = "How long the restore may take. Default: ${DEFAULT-VALUE}")
        private int minutes = 60;
    }

    static final class OneSecret {
        @Option(names = "--only", paramLabel = "PATH", description = "The secret's path, with its KV engine.")
        private @Nullable String path;

        @Option(names = "--from", paramLabel = "SNAPSHOT", description = "The snapshot's id.")
        private String snapshot = "";

        @Option(
            names = "--to",
            paramLabel = "FILE|-",
            description = "A new file for the secret, which only you can read; - is standard output.")
        private @Nullable String file;

        @Option(
            names = "--write-back",
            description = "Write the newest version back to its path in the live cluster, with your token in BAO_TOKEN or"
                    + " VAULT_TOKEN. Shows first which keys differ.")
        private boolean writeBack;

        @Option(names = "--show-values", description = "Show the values too, not only the keys.")
        private boolean showValues;

        @Option(
            names = "--yes-write-back",
            paramLabel = "PATH",
            description = "The secret's path, instead of a confirmation.")
        private @Nullable String confirmed;

        @Option(
            names = "--by",
            paramLabel = "NAME",
            description = "Your name, for the function's log. Default: your user name")
        private String by = System.getProperty("user.name", "");
    }

    @Override
    public Integer call() {
        if (one.path != null) {
            return secret(one.path);
        }
        if (names.size() != 2 || whole.into == null) {
            throw new UsageError("expected SNAPSHOT --into home|dr VAULT, or --only PATH --from SNAPSHOT VAULT");
        }
        Side side = whole.into;
        String name = names.getLast() + "-" + side;
        if (whole.confirmed != null && !whole.confirmed.equals(name)) {
            throw new UsageError("--yes-restore-into " + whole.confirmed + ": expected " + name);
        }
        Vault found = find(names.getLast());
        if (!found.sides().contains(side)) {
            throw new UsageError(
                    names.getLast() + " has no " + (side == Side.DR ? "DR" : side) + " cluster, expected --into home");
        }
        return new ClusterRestore(name, tools(AwsAccount.of(found), side), ROOT.resolve(".vault-dr/restores"), out())
                .restore(names.getFirst(),
                        asked -> whole.confirmed != null || confirmed(
                                "The snapshot replaces everything in " + asked + ". Later writes are lost.", asked,
                                "--yes-restore-into"),
                        Duration.ofMinutes(whole.minutes));
    }

    private int secret(String path) {
        if (names.size() != 1 || one.snapshot.isEmpty() || (one.file != null) == one.writeBack) {
            throw new UsageError("--only: expected --from SNAPSHOT, either --to FILE or --write-back, and VAULT");
        }
        if (one.confirmed != null && !one.confirmed.equals(path)) {
            throw new UsageError("--yes-write-back " + one.confirmed + ": expected " + path);
        }
        Optional<Secret> token = Stream.of("BAO_TOKEN", "VAULT_TOKEN")
                .flatMap(variable -> Optional.ofNullable(System.getenv(variable)).stream())
                .filter(value -> !value.isBlank())
                .map(Secret::of)
                .findFirst();
        if (one.writeBack && token.isEmpty()) {
            throw new UsageError("--write-back: expected a token that may write there, in BAO_TOKEN or VAULT_TOKEN");
        }
        Vault found = find(names.getFirst());
        Optional<SecretRestore.Recovered> recovered = recover(found, path);
        if (recovered.isEmpty()) {
            return ExitCode.NO;
        }
        SecretRestore restore = new SecretRestore(out());
        return one.file != null
                ? restore.toFile(recovered.get(), one.file)
                : restore.writeBack(recovered.get(), servingNode(found), token.orElseThrow(), one.showValues,
                        asked -> one.confirmed != null
                                || confirmed("This is written as a new version.", asked, "--yes-write-back"));
    }

    /** Lets the function RestoreSecret restore the secret, and reads it; empty if the snapshot doesn't have it. */
    private Optional<SecretRestore.Recovered> recover(Vault vault, String path) {
        String region = vault.proofRegion();
        JsonNode answer = LambdaFunction.of(vault, "restore-secret", region)
                .invoke("live", Event.json(Map.of("snapshot", one.snapshot, "path", path, "requestedBy", one.by)),
                        false);
        String outcome = answer.path("outcome").asText("no outcome");
        if (outcome.equals("NOTHING_THERE")) {
            say(answer.path("detail").asText());
            return Optional.empty();
        }
        if (!outcome.equals("RECOVERED")) {
            throw new Failure.Terminal("restore " + path + " from " + one.snapshot,
                    outcome + " " + answer.path("reason").asText() + ": " + answer.path("detail").asText(),
                    "See the log of the function restore-secret");
        }
        String bucket = answer.path("bucket").asText();
        String key = answer.path("key").asText();
        try {
            return Optional.of(SecretRestore.parse(
                    AwsAccount.clients().s3(region).getObjectAsBytes(r -> r.bucket(bucket).key(key)).asByteArray()));
        } catch (SdkException e) {
            throw new Failure.Terminal("read s3://" + bucket + "/" + key, String.valueOf(e.getMessage()),
                    "You need s3:GetObject on it and kms:Decrypt on its key. It stays there for a day", e);
        }
    }

    private static VaultClient servingNode(Vault vault) {
        for (Side side : vault.sides()) {
            if (nodes(vault, side) instanceof Finding.Active(var node, _)) {
                return node;
            }
        }
        throw new Failure.Retryable("find the active node of " + vault.id(),
                "no node of its clusters is active, or you can't reach it from here",
                "Check the network, or use --to FILE");
    }

    private static Finding nodes(Vault vault, Side side) {
        return new LeaderFinder(clients(vault)).find(VaultSettingsMaker.cluster(vault.cluster(side)), LOOK);
    }

    private static VaultClients clients(Vault vault) {
        VaultSettings.Cluster home = VaultSettingsMaker.cluster(vault.home());
        return new HttpVaultClients(cluster -> cluster.equals(home) || vault.activeActive().isPresent()
                ? vault.home().ca()
                : vault.dr().flatMap(Config.Cluster::ca), HttpVaultClients.Limits.DEFAULT);
    }

    private ClusterRestore.Tools tools(Vault vault, Side side) {
        VaultSettings settings = VaultSettingsMaker.settings(vault, "");
        VaultSettings.Cluster target = VaultSettingsMaker.cluster(vault.cluster(side));
        AwsClients aws = AwsAccount.clients();
        Clock clock = Clock.systemUTC();
        Adapters adapters = new Adapters(target.region(), settings, aws);
        VaultClients clients = clients(vault);
        // The nearest bucket first.
        List<VaultSettings.Bucket> buckets = settings.buckets()
                .stream()
                .sorted(Comparator.comparing(bucket -> !bucket.region().equals(target.region())))
                .toList();
        List<S3Bucket> stores = buckets.stream()
                .map(bucket -> new S3Bucket(clients(bucket, settings, aws), bucket, settings.vault(), clock))
                .toList();
        boolean documents = side == Side.DR && settings.failover().isPresent() && !whole.byHand;
        return new ClusterRestore.Tools(target, settings.edition(), clients,
                Login.by(aws.secretsManager(target.region())), stores,
                buckets.stream().map(it -> new S3Proofs(clients(it, settings, aws), it, clock)).toList(),
                () -> settings.activeActive().isPresent() ? otherRegions(vault, side) : obstacles(settings, adapters),
                () -> lastSeen(settings, adapters, stores.getFirst(), new LeaderFinder(clients)),
                (node, out) -> documents
                        ? adapters.nodeCommands()
                        : new ManualSteps(node, clients, Duration.ofMinutes(whole.minutes), clock, out),
                documents ? SnapshotPromotion.Documents.of(settings.failover().orElseThrow()) : ManualSteps.DOCUMENTS,
                documents && target.autoScalingGroup().isPresent()
                        ? Optional.of(adapters.capacity())
                        : Optional.empty(),
                clock);
    }

    /** Nodes with data in other regions would be a second cluster beside the restored one. */
    private static List<String> otherRegions(Vault vault, Side into) {
        return vault.sides()
                .stream()
                .filter(side -> side != into
                        && !(nodes(vault, side) instanceof Finding.NoneActive none && none.silent()))
                .map(side -> "Nodes in " + vault.cluster(side).region()
                        + " still run. See docs/runbooks/regions.md#restore-a-snapshot.")
                .toList();
    }

    /** What could act beside the restore. A ledger that doesn't answer stops nothing: its region may be lost. */
    private static List<String> obstacles(VaultSettings settings, Adapters adapters) {
        if (settings.stage().compareTo(VaultSettings.Stage.APPROVAL) < 0) {
            return List.of();
        }
        try {
            VaultState state = adapters.ledger().state();
            return !(state.phase() instanceof VaultState.Phase.Settled)
                    ? List.of("An incident is open: see './vault-dr status', and end it first.")
                    : state.pause().isEmpty()
                            ? List.of("The vault could fail over at the same time. First run './vault-dr pause "
                                    + settings.vault() + " --reason …'.")
                    : List.of();
        } catch (Failure e) {
            return List.of();
        }
    }

    /** The newest data that ledger, buckets or servers have seen; what doesn't answer is left out. */
    private static Optional<LastSeen> lastSeen(VaultSettings settings, Adapters adapters, S3Bucket store,
            LeaderFinder leaders) {
        return Stream
                .<Supplier<Optional<LastSeen>>>of(
                        () -> settings.failover()
                                .flatMap(_ -> adapters.ledger().assessment())
                                .flatMap(seen -> seen.lastServed().map(at -> new LastSeen(at, seen.lastIndex()))),
                        () -> store.newest(1)
                                .stream()
                                .findFirst()
                                .map(newest -> new LastSeen(newest.takenAt(), OptionalLong.of(newest.index()))),
                        () -> serving(settings.home(), leaders),
                        () -> settings.dr().flatMap(dr -> serving(dr, leaders)))
                .flatMap(look -> {
                    try {
                        return look.get().stream();
                    } catch (Failure e) {
                        return Stream.empty();
                    }
                })
                .reduce(LastSeen::or);
    }

    private static Optional<LastSeen> serving(VaultSettings.Cluster cluster, LeaderFinder leaders) {
        return leaders.find(cluster, LOOK) instanceof Finding.Active(var node, _)
                ? Optional.of(new LastSeen(Clock.systemUTC().instant(), node.leader().committedIndex()))
                : Optional.empty();
    }
}
