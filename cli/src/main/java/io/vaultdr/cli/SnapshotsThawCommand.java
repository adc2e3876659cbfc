package io.vaultdr.cli;

import io.vaultdr.aws.AwsClients;
import io.vaultdr.aws.S3Archives;
import io.vaultdr.aws.S3Archives.State;
import io.vaultdr.aws.S3ObjectVersions;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Manifest;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

@Command(
    name = "thaw",
    header = "Brings a snapshot back from S3 Glacier.",
    description = {
            "Asks S3 for a readable copy, and returns at once. When the copy is there, it is proven automatically, and"
                    + " 'snapshots' shows the result. Then you can restore it.",
            "",
            "                 GLACIER             DEEP_ARCHIVE",
            "  expedited      1 to 5 minutes      -",
            "  standard       3 to 5 hours        within 12 hours",
            "  bulk           5 to 12 hours       within 48 hours",
            "",
            "Run it again to see the progress."},
    exitCodeList = {
            "0:requested, in progress, or readable",
            "1:there is no such snapshot in that bucket, or it isn't back in time (--wait)",
            "2:there is no such configuration, vault or tier",
            "3:S3 failed"})
final class SnapshotsThawCommand extends BucketCommand {
    /** Longer than S3's slowest tier. */
    private static final Duration LONGEST = Duration.ofHours(50);

    @Parameters(paramLabel = "ID", description = "The snapshot's id, as 'snapshots' shows it.")
    private String id = "";

    /**
     * How fast S3 brings an archive back.
     *
     * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/restoring-objects-retrieval-options.html">
     * Retrieval options</a>
     */
    enum Tier {
        STANDARD("3 to 5 hours", 0.01, "up to 12 hours", 0.02), BULK("5 to 12 hours", 0, "up to 48 hours", 0.0025),
        EXPEDITED("1 to 5 minutes", 0.03, "never", 0);

        private final String takes;
        private final double perGb;
        private final String takesDeep;
        private final double perGbDeep;

        /** Prices are US dollars per GB, list price of us-east-1; other regions differ a little. */
        Tier(String takes, double perGb, String takesDeep, double perGbDeep) {
            this.takes = takes;
            this.perGb = perGb;
            this.takesDeep = takesDeep;
            this.perGbDeep = perGbDeep;
        }
    }

    @Option(names = "--tier", paramLabel = "TIER", description = "standard, bulk or expedited. Default: standard")
    private Tier tier = Tier.STANDARD;

    @Option(names = "--days", paramLabel = "N", description = "How long the copy stays. Default: ${DEFAULT-VALUE}")
    private int days = 7;

    @Option(
        names = "--region",
        paramLabel = "REGION",
        description = "The bucket's region. Default: the region where snapshots are proven")
    private @Nullable String region;

    @Option(names = "--wait", description = "Wait until the copy is there, at most 50 hours.")
    private boolean wait;

    @Option(names = "--look-every", paramLabel = "DURATION", hidden = true, description = "How often --wait looks.")
    private Duration every = Duration.ofMinutes(5);

    @Override
    public Integer call() {
        if (days < 1) {
            throw new UsageError("--days " + days + ": expected 1 or more");
        }
        if (!id.matches("[a-z][a-z0-9-]*-\\d{8}T\\d{6}Z")) {
            throw new UsageError("'" + id + "': expected a snapshot's id such as payments-20261123T170000Z");
        }
        // An id begins with its vault's name.
        VaultSettings settings = VaultSettingsMaker.settings(AwsAccount.of(find(id.substring(0, id.lastIndexOf('-')))),
                "");
        VaultSettings.Bucket bucket = bucket(settings);
        AwsClients clients = clients(bucket, settings, AwsAccount.clients());
        Optional<Manifest> manifest = new S3ObjectVersions(clients, bucket, settings.vault()).manifest(id);
        if (manifest.isEmpty()) {
            say(id + ": there is no such snapshot in " + bucket.region() + "; see 'snapshots'");
            return ExitCode.NO;
        }
        String archive = manifest.get().archiveKey();
        S3Archives archives = new S3Archives(clients, bucket);
        State state = state(archives, archive);
        if (state instanceof State.Frozen frozen) {
            thaw(archives, archive, frozen);
        } else {
            say(words(state));
        }
        return !wait || readable(state) || waited(archives, archive) ? ExitCode.OK : ExitCode.NO;
    }

    private VaultSettings.Bucket bucket(VaultSettings settings) {
        String wanted = region == null ? settings.buckets().getLast().region() : region;
        return settings.buckets()
                .stream()
                .filter(one -> one.region().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new UsageError("--region " + wanted + ": expected one of "
                        + settings.buckets().stream().map(VaultSettings.Bucket::region).toList()));
    }

    private static State state(S3Archives archives, String key) {
        return archives.state(key)
                .orElseThrow(() -> new Failure.Terminal("look at " + key, "the manifest is there, but not the archive",
                        "Try the other region's bucket with --region"));
    }

    private void thaw(S3Archives archives, String key, State.Frozen frozen) {
        boolean deep = frozen.storageClass().equals("DEEP_ARCHIVE");
        if (deep && tier == Tier.EXPEDITED) {
            throw new UsageError("--tier expedited: " + id + " is in DEEP_ARCHIVE, expected standard or bulk");
        }
        archives.thaw(key, tier.name().charAt(0) + tier.name().substring(1).toLowerCase(Locale.ROOT), days);
        double gb = frozen.bytes() / 1e9;
        // The copy costs as much as S3 Standard, in addition to the archived object.
        double dollars = gb * (deep ? tier.perGbDeep : tier.perGb) + gb * 0.023 * days / 30;
        out().printf(Locale.ROOT,
                "%s is being brought back from %s: %s, for %d days, about $%.2f (%s; list price of us-east-1).%n"
                        + "It is then proven; 'snapshots' shows the result.%n",
                id, frozen.storageClass(), deep ? tier.takesDeep : tier.takes, days, dollars,
                SnapshotsCommand.size(frozen.bytes()));
    }

    private String words(State state) {
        return id + switch (state) {
            case State.AtOnce(String storageClass) -> " can be read at once (" + storageClass + ")";
            case State.Thawing(String storageClass) -> " is already being brought back from " + storageClass;
            case State.Thawed(String storageClass, String until) ->
                " was brought back from " + storageClass + " and stays until " + until;
            case State.Frozen(String storageClass, long _) -> " is in " + storageClass;
        };
    }

    private static boolean readable(State state) {
        return state instanceof State.AtOnce || state instanceof State.Thawed;
    }

    private boolean waited(S3Archives archives, String key) {
        Clock clock = Clock.systemUTC();
        Optional<State> back = new Deadline(clock, clock.instant().plus(LONGEST)).poll(every,
                () -> Optional.of(state(archives, key)).filter(SnapshotsThawCommand::readable));
        back.ifPresent(state -> say(words(state)));
        return back.isPresent();
    }
}
