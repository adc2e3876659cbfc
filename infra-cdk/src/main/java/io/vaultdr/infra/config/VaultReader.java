package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.BreakGlass;
import io.vaultdr.infra.config.Config.Cluster;
import io.vaultdr.infra.config.Config.Goals;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Prove;
import io.vaultdr.infra.config.Config.Service;
import io.vaultdr.infra.config.Config.Snapshots;
import io.vaultdr.infra.config.Config.Timings;
import io.vaultdr.infra.config.Config.Traffic;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Side;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.runtime.VaultSettings.Failover.Strategy;
import io.vaultdr.runtime.VaultSettings.Stage;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads one vault. {@code file} is the configuration, beside which certificates are. */
record VaultReader(Path file, String prefix, Optional<String> account, Map<String, Network> vantages, VaultId id,
        Section section) {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    Vault read() {
        Edition edition = section.required("edition", ValueFormat.oneOf(Edition.class));
        Stage stage = section.required("stage", ValueFormat.oneOf(Stage.class));
        Strategy strategy = section.optional("strategy", ValueFormat.oneOf(Strategy.class))
                .orElse(Strategy.WARM_STANDBY);
        ClusterReader clusters = new ClusterReader(this, stage, section.optional("cluster", MadeClusterReader::shared));
        Cluster home = section.required("home", "the cluster that serves", it -> clusters.read(it, Side.HOME));
        Optional<Cluster> dr = section.optional("dr", it -> clusters.read(it, Side.DR));
        Optional<Config.ActiveActive> spread = new ActiveActiveReader(this, home).read(strategy);
        Optional<String> copyTo = section.optional("copyTo", ValueFormat.REGION)
                .or(() -> dr.or(() -> spread.map(Config.ActiveActive::second)).map(Cluster::region));
        Optional<String> copyAccount = section.optional("copyAccount", ValueFormat.ACCOUNT);
        copyAccount.ifPresent(copy -> copyAccount(copy, copyTo));
        String name = ValueFormat.written(edition);
        Service service = section.orDefaults("service",
                it -> new Service(it.optional("unit", ValueFormat.UNIT).orElse(name),
                        it.optional("dataDirectory", ValueFormat.DIRECTORY).orElse("/opt/" + name + "/data")));
        Snapshots snapshots = section.orDefaults("snapshots", SnapshotsReader::read);
        Optional<Prove> prove = section.optional("prove", it -> ProveReader.read(it, snapshots));
        Goals goals = section.orDefaults("goals",
                it -> new Goals(
                        it.duration("rpo", MINUTE, Duration.ofDays(7),
                                prove.map(Prove::maxAge).orElse(snapshots.every().multipliedBy(4))),
                        it.duration("rto", MINUTE, DAY, Duration.ofMinutes(10))));
        Optional<Traffic> traffic = section.optional("traffic", VaultReader::traffic);
        Timings timings = section.orDefaults("timings",
                it -> timings(it, stage == Stage.AUTOMATIC && spread.isEmpty(), snapshots));
        BreakGlass breakGlass = section.orDefaults("breakGlass", this::breakGlass);
        List<String> pages = section.list("pages", ValueFormat.PAGE);
        String since = ", since the stage is " + ValueFormat.written(stage);
        if (stage.compareTo(Stage.PROVEN) >= 0) {
            section.needs("prove", Prove.EXPECTED + since);
        }
        if (stage.compareTo(Stage.OBSERVE) >= 0 && spread.isEmpty()) {
            section.needs("dr", "the DR cluster" + since);
        }
        if (stage.compareTo(Stage.APPROVAL) >= 0 && spread.isEmpty()) {
            section.needs("traffic", "the clients' record" + since);
        }
        Vault vault = new Vault(new Config.Deployment(prefix, account, vantages), id, edition, stage, strategy,
                clusters.servers(), home, dr, copyTo, copyAccount, false, service, snapshots, prove, goals, traffic,
                timings, breakGlass, pages, spread);
        if (section.good()) {
            spread.ifPresentOrElse(it -> ActiveActiveReader.check(vault, it, section), () -> regions(vault));
            if (section.good()) {
                vault.prove().ifPresent(it -> ProveReader.check(vault, it, section));
                MadeClusterReader.check(vault, section);
                if (vault.probed()) {
                    probes(vault);
                }
            }
            clusters.logins(vault);
            SnapshotsReader.check(vault, section);
        }
        return vault;
    }

    private void copyAccount(String copy, Optional<String> copyTo) {
        section.mistakeIf(copyTo.isEmpty(), "copyAccount", "'" + copy + "' without copyTo",
                "copyTo as well: the region of the copy there");
        section.mistakeIf(account.isEmpty(), "copyAccount", "'" + copy + "' without account",
                "'account' at the top as well: home's account must not depend on who is signed in");
        account.filter(copy::equals)
                .ifPresent(same -> section.mistake("copyAccount", "'" + same + "'",
                        "another account than 'account', or no copyAccount"));
    }

    private BreakGlass breakGlass(Section its) {
        BreakGlass breakGlass = new BreakGlass(its.optional("role", ValueFormat.ROLE),
                its.optional("login", ValueFormat.YES_OR_NO).orElse(true));
        breakGlass.role()
                .filter(role -> !account.equals(Optional.of(role.split(":", -1)[4])))
                .ifPresent(role -> its.mistake("role", role,
                        account.map(
                                own -> "a role of account " + own + ": one of another account can't read secrets here")
                                .orElse("'account' at the top as well: the policies of secrets name roles of it")));
        return breakGlass;
    }

    /** Checks the regions and addresses of both sides and of the copy. */
    private void regions(Vault vault) {
        String home = vault.home().region();
        vault.dr().ifPresent(dr -> {
            section.mistakeIf(dr.region().equals(home), "dr", home, "another region than home's");
            section.mistakeIf(!Collections.disjoint(addresses(dr), addresses(vault.home())), "dr",
                    "an address that home has too", "others in address and nodes");
            vault.copyTo()
                    .filter(copy -> !copy.equals(dr.region()))
                    .ifPresent(copy -> section.mistake("copyTo", copy,
                            "the DR side's region " + dr.region() + ", or no copyTo"));
        });
        vault.copyTo()
                .filter(copy -> copy.equals(home) && vault.dr().isEmpty())
                .ifPresent(same -> section.mistake("copyTo", same, "another region than home's"));
    }

    private static List<URI> addresses(Cluster cluster) {
        return Stream.concat(Stream.of(cluster.address()), cluster.nodes().stream()).toList();
    }

    /** Checks what a vault needs that is probed. */
    private void probes(Vault vault) {
        String dr = vault.drCluster().region();
        String stage = ValueFormat.written(vault.stage());
        section.mistakeIf(!vantages.containsKey(dr), "stage", stage + " without a region that watches from " + dr,
                "'vantages." + dr + ": { vpc, subnets }' at the top: only health checks from there show whether"
                        + " the DR side is ready, and without it every failover is held");
        int outside = vault.vantagesOutsideHome().size();
        section.mistakeIf(vault.stage() == Stage.AUTOMATIC && outside < 2, "stage",
                stage + " with " + outside + " regions that watch from outside " + vault.home().region(),
                "2 at least under 'vantages': one can't tell a lost region from a lost link");
        section.mistakeIf(vault.timings().snapshotMaxAge().compareTo(vault.snapshots().every()) <= 0, "timings",
                "snapshotMaxAge " + ValueFormat.written(vault.timings().snapshotMaxAge()),
                "more than snapshots.every, " + ValueFormat.written(vault.snapshots().every()));
    }

    private static Traffic traffic(Section section) {
        Traffic traffic = new Traffic(section.required("zone", ValueFormat.ZONE),
                section.required("name", ValueFormat.HOST),
                section.optional("ttl", ValueFormat.number(5, 60)).orElse(30),
                section.required("home", ValueFormat.HOST), section.required("dr", ValueFormat.HOST),
                section.optional("flag", ValueFormat.oneOf(Traffic.Flag.class)).orElse(Traffic.Flag.OBJECT));
        if (section.good()) {
            section.mistakeIf(traffic.home().equalsIgnoreCase(traffic.dr()), "dr", traffic.dr(),
                    "another name than home's");
            Map.of("home", traffic.home(), "dr", traffic.dr()).forEach((side, target) -> {
                section.mistakeIf(target.equalsIgnoreCase(traffic.name()), side, target,
                        "another name than traffic.name, which would point to itself");
            });
        }
        return traffic;
    }

    private static Timings timings(Section section, boolean losesWithoutAsking, Snapshots snapshots) {
        if (losesWithoutAsking) {
            section.needs("acceptedLoss", "how much may be lost without asking anybody; more than snapshots.every, "
                    + ValueFormat.written(snapshots.every()) + ", since that much is lost at the worst");
        }
        return new Timings(section.duration("coolDown", MINUTE, DAY, Duration.ofMinutes(30)),
                section.duration("askAgainAfter", MINUTE, DAY, Duration.ofHours(1)),
                section.duration("approvalTimeout", MINUTE, DAY, Duration.ofHours(1)),
                section.duration("acceptedLoss", Duration.ZERO, DAY, snapshots.every()),
                section.duration("snapshotMaxAge", MINUTE, Duration.ofDays(7), snapshots.every().multipliedBy(3)));
    }
}
