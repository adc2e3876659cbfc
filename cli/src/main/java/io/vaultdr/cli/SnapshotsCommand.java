package io.vaultdr.cli;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.AwsClients;
import io.vaultdr.aws.S3ObjectVersions;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.retention.Inventory.Snapshot;
import io.vaultdr.retention.ObjectVersions;
import io.vaultdr.retention.Retention.Decision;
import io.vaultdr.retention.RetentionRun;
import io.vaultdr.retention.ShrinkGuard;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.services.s3.model.NoSuchBucketException;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

@Command(
    name = "snapshots",
    header = "Lists a vault's snapshots, and whether they were proven.",
    description = {
            "Reads the buckets of all regions with your own credentials. It needs no function, so it works while a region"
                    + " is down: it then says which bucket doesn't answer.",
            "",
            "PROOF  proven: a real server restored the snapshot and read it back. checked: the file is complete."
                    + " refuted: it can't be restored.",
            "NEXT   what Retention does with the snapshot at its next run, and the rule that decides."},
    exitCodeList = {
            "0:listed",
            "1:there are no snapshots",
            "2:there is no such configuration or vault",
            "3:no bucket answered"},
    subcommands = SnapshotsThawCommand.class)
final class SnapshotsCommand extends BucketCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    @Parameters(paramLabel = "VAULT", arity = "0..1", description = VAULT)
    private String vault = "";

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "How many of the newest snapshots; 0 for all. Default: ${DEFAULT-VALUE}")
    private int limit = 20;

    @Option(names = "--json", description = "Print the list as JSON, on one line.")
    private boolean json;

    /** One line of the table, and an element of the JSON. */
    private record Row(String id, Instant takenAt, long bytes, long index, Optional<Epoch> lineage,
            Optional<Proof.Verdict> verdict, Optional<Proof.Reason> reason, Optional<Instant> provedAt,
            Map<String, String> copies, String next, String rule) {
        static Row of(Snapshot snapshot, Decision decision) {
            Manifest manifest = snapshot.manifest();
            return new Row(manifest.id(), manifest.takenAt(), manifest.bytes(), manifest.index(), manifest.lineage(),
                    snapshot.proof().map(Proof::verdict), snapshot.proof().flatMap(Proof::reason),
                    snapshot.proof().map(Proof::madeAt),
                    snapshot.copies()
                            .stream()
                            .filter(copy -> copy.complete(manifest))
                            .collect(Collectors.toMap(copy -> copy.bucket().region(),
                                    copy -> copy.archive(manifest).map(ObjectVersions.Version::storageClass).orElse(""),
                                    (a, b) -> a, TreeMap::new)),
                    decision.action().name().toLowerCase(Locale.ROOT), decision.rule().name());
        }

        /** Adds the copy in another account, whose Retention decides for itself. */
        Row and(Row other) {
            Map<String, String> everywhere = new TreeMap<>(copies);
            everywhere.putAll(other.copies);
            boolean later = other.provedAt.isPresent()
                    && (provedAt.isEmpty() || other.provedAt.get().isAfter(provedAt.get()));
            Row proof = later ? other : this;
            boolean agreed = next.equals(other.next) && rule.equals(other.rule);
            return new Row(id, takenAt, bytes, index, lineage, proof.verdict, proof.reason, proof.provedAt, everywhere,
                    agreed ? next : nextHere() + ", " + other.nextHere(), agreed ? rule : rule + ", " + other.rule);
        }

        private String nextHere() {
            return next + " in " + String.join(" ", copies.keySet());
        }

        List<String> cells() {
            String proof = verdict.map(it -> switch (it) {
                case PROVEN -> "proven";
                case REFUTED -> "refuted";
                case UNDECIDED, NOT_PROVABLE_HERE -> "checked";
            }).orElse("checked") + reason.map(it -> ": " + it).orElse("");
            String where = copies.entrySet()
                    .stream()
                    .map(it -> it.getKey() + (it.getValue().equals(ObjectVersions.STANDARD) ? "" : "=" + it.getValue()))
                    .collect(Collectors.joining(" "));
            return List.of(id, takenAt.truncatedTo(ChronoUnit.SECONDS).toString(), size(bytes), Long.toString(index),
                    lineage.map(Object::toString).orElse("unknown"), proof, where, next + " (" + rule + ")");
        }
    }

    /**
     * The JSON.
     *
     * @param silent regions whose bucket doesn't answer
     * @param ledgerAnswers whether {@code next} is based on the ledger
     */
    private record Listing(String vault, int count, Optional<ShrinkGuard.Freeze> freeze, List<String> silent,
            boolean ledgerAnswers, List<String> hidden, List<Row> snapshots) {}

    @Override
    public Integer call() {
        if (limit < 0) {
            throw new UsageError("--limit " + limit + ": expected 0 (all) or more");
        }
        Vault found = AwsAccount.of(find(vault));
        VaultSettings settings = VaultSettingsMaker.settings(found, "");
        AwsClients own = AwsAccount.clients();
        Clock clock = Clock.systemUTC();
        Adapters adapters = new Adapters(found.home().region(), settings, own);
        List<String> silent = new ArrayList<>();
        List<RetentionRun.Plan> plans = buckets(settings, own, silent).stream()
                .map(buckets -> new RetentionRun(_ -> false, adapters::serving, adapters.proven(),
                        found.snapshots().keep(), buckets, measures -> {})
                        .plan(new Deadline(clock, clock.instant().plus(TIMEOUT))))
                .toList();
        TreeMap<String, Row> all = new TreeMap<>(Comparator.reverseOrder());
        plans.forEach(plan -> rows(plan).forEach(row -> all.merge(row.id(), row, Row::and)));
        Listing listing = new Listing(vault, all.size(),
                plans.stream().flatMap(plan -> plan.freeze().stream()).findFirst(), silent,
                plans.stream().allMatch(plan -> plan.ledger().isEmpty()),
                plans.stream().flatMap(plan -> plan.inventory().hidden().stream()).distinct().toList(),
                all.values().stream().limit(limit == 0 ? Long.MAX_VALUE : limit).toList());
        if (json) {
            say(Json.text(listing));
        } else {
            print(listing, plans.getFirst(), settings.apart());
        }
        return listing.snapshots().isEmpty() ? ExitCode.NO : ExitCode.OK;
    }

    private static Stream<Row> rows(RetentionRun.Plan plan) {
        Map<String, Decision> decisions = plan.decisions()
                .stream()
                .collect(Collectors.toMap(d -> d.snapshot().id(), Function.identity()));
        return plan.inventory()
                .snapshots()
                .stream()
                .map(snapshot -> Row.of(snapshot, Objects.requireNonNull(decisions.get(snapshot.manifest().id()))));
    }

    /** The buckets that answer, by account: each account has its own Retention. */
    private List<List<ObjectVersions>> buckets(VaultSettings settings, AwsClients own, List<String> silent) {
        Map<String, List<ObjectVersions>> answering = new LinkedHashMap<>();
        Optional<Failure> last = Optional.empty();
        for (VaultSettings.Bucket bucket : settings.buckets()) {
            ObjectVersions one = new S3ObjectVersions(clients(bucket, settings, own), bucket, settings.vault());
            try {
                one.frozen();
                answering.computeIfAbsent(bucket.account(), _ -> new ArrayList<>()).add(one);
            } catch (Failure e) {
                silent.add(bucket.region());
                last = Optional.of(e);
            }
        }
        if (answering.isEmpty() && last.isPresent()) {
            throw last.get().getCause() instanceof NoSuchBucketException missing
                    ? new Failure.Terminal("look for snapshots of " + settings.vault(),
                            "account " + settings.account() + " has no bucket for them",
                            "Deploy the vault first ('Deploy' in README.md), or sign in to its account.", missing)
                    : last.get();
        }
        return List.copyOf(answering.values());
    }

    /** {@code apart}: whether the second bucket is in another account. */
    private void print(Listing listing, RetentionRun.Plan plan, boolean apart) {
        listing.silent()
                .forEach(region -> say("The bucket in " + region + " doesn't answer, so its snapshots are missing here."
                        + (apart
                                ? " If it is in another account, use --copy-profile."
                                : " Retention deletes nothing until it answers.")));
        plan.ledger()
                .ifPresent(why -> say("The ledger doesn't answer (" + why.getMessage() + "). NEXT is calculated as if"
                        + " lineage " + plan.lineage() + " served, which the newest snapshot belongs to. Retention"
                        + (apart ? " of the home account" : "") + " deletes nothing until the ledger answers."));
        listing.freeze()
                .ifPresent(freeze -> say("Retention is frozen and deletes nothing: in " + freeze.sample().id() + " "
                        + freeze.falls().stream().map(Object::toString).collect(Collectors.joining(", "))
                        + ". See 'retention accept'."));
        listing.hidden().forEach(id -> say(id + " is hidden behind a delete marker."));
        if (listing.snapshots().isEmpty()) {
            say("There are no snapshots yet. 'doctor " + listing.vault()
                    + "' says why; 'invoke take-snapshot --aws' takes one now.");
            return;
        }
        table(Stream
                .concat(Stream.of(List.of("ID", "TAKEN", "SIZE", "INDEX", "LINEAGE", "PROOF", "WHERE", "NEXT")),
                        listing.snapshots().stream().map(Row::cells))
                .toList()).forEach(this::say);
        int more = listing.count() - listing.snapshots().size();
        if (more > 0) {
            say(more + " older ones; --limit 0 shows all.");
        }
    }

    /** {@code 1.5 GiB}. */
    static String size(long bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
        int unit = Math.min(units.length - 1, (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
        return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", bytes / Math.pow(1024, unit), units[unit]);
    }
}
