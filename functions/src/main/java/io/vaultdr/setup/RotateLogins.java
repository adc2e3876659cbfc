package io.vaultdr.setup;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.Rotation.Rule;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Serving;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replaces the secret ids of the logins before they are too old, if this region's side serves. Secret ids that the
 * server doesn't know are replaced at once: that happens after restoring a snapshot from before a rotation.
 *
 * <p>
 * For each login it issues a secret id, and stores it in this region and then in the others. The version of the secret
 * is the accessor of the secret id. If a run is killed, the next one continues: it copies the newest version to regions
 * that lack it, and destroys unused secret ids.
 *
 * <p>
 * A secret id stays valid while a snapshot's manifest names it, while any region uses it, and for a day after it was
 * replaced. If a bucket or a region doesn't answer, none is destroyed. Secrets Manager keeps the old versions, because
 * a restored snapshot still knows its old secret ids.
 *
 * @param intents the logins that this account can replace in every region
 * @param side the side whose cluster is in this region
 * @param serving asks the ledger; throws {@link Failure} if it can't be read
 * @param own the secrets of this region
 * @param others the secrets of the other regions
 * @param stores every bucket; this region's first
 */
public record RotateLogins(Set<Intent> intents, VaultSettings.Cluster cluster, Side side, Supplier<Serving> serving,
        LeaderFinder finder, Login login, LoginSecrets own, List<? extends LoginSecrets> others,
        List<? extends SnapshotStore> stores, Clock clock, VaultMetrics metrics) {
    private static final Logger LOG = LoggerFactory.getLogger(RotateLogins.class);

    private static final Duration FINDING = Duration.ofSeconds(10);

    /** How many manifests are read at once. */
    private static final int WIDTH = 32;

    /** How many manifests are searched for a version that a restored snapshot knows. */
    private static final int NEWEST = 50;

    /** Few enough that the server doesn't lock the role. */
    private static final int TRIES = 3;

    /** How a run ended. */
    public enum Result {
        /** Every login is recent, and the same in every region. */
        DONE,
        /** Nothing was changed, as asked. */
        DRY_RUN,
        /** Something isn't done yet. The next run continues. */
        UNFINISHED,
        /** The other side serves, and rotates. */
        NOT_SERVING
    }

    /**
     * The result of a run.
     *
     * @param logins the rule that decided about each login, by its name
     * @param brought what was copied to other regions, a sentence each
     * @param destroyed how many secret ids of each login were destroyed, or would be in a dry run
     * @param problems what isn't done yet, a sentence each
     */
    public record Report(Result result, Map<String, Rule> logins, List<String> brought, Map<String, Integer> destroyed,
            List<String> problems) {}

    /**
     * Rotates the logins that need it.
     *
     * @param dryRun whether nothing is issued, written or destroyed
     * @throws Failure if no node leads, the login fails, or this region's secrets can't be read; in a dry run also for
     * every other problem
     */
    public Report run(boolean dryRun) {
        Work work = new Work(dryRun);
        Optional<Side> serves = work.serves();
        if (serves.isPresent() && serves.get() != side) {
            LOG.info("No login is rotated in this region, because {} serves", serves.get());
            if (dryRun) {
                login.check(cluster, Intent.ROTATE);
                Stream.concat(Stream.of(own), others.stream()).forEach(LoginSecrets::versions);
            }
            return work.report(Result.NOT_SERVING);
        }
        if (serves.isPresent()) {
            VaultClient node = finder.require(cluster, FINDING);
            try (Login.Session session = logIn(node)) {
                work.rotate(session);
            }
        }
        if (dryRun) {
            return work.report(Result.DRY_RUN);
        }
        Report report = work.report(work.problems.isEmpty() ? Result.DONE : Result.UNFINISHED);
        report.problems().forEach(what -> LOG.warn("Not all logins are rotated: {}", what));
        LOG.info("Logins: {}, destroyed: {}", report.logins(), report.destroyed());
        metrics.publish(List.of(Measure.count("LoginProblems", report.problems().size())));
        return report;
    }

    /**
     * Logs in with the current version. If that fails, the cluster may be a restored snapshot, so it tries the versions
     * that the newest snapshots know.
     */
    private Login.Session logIn(VaultClient node) {
        try {
            return login.to(cluster, node, Intent.ROTATE);
        } catch (Failure.Terminal e) {
            LOG.warn("The current login fails, so those of the newest snapshots are tried: {}", e.getMessage());
            List<String> versions = stores.getFirst()
                    .newest(NEWEST)
                    .stream()
                    .flatMap(it -> it.login(Intent.ROTATE).stream())
                    .distinct()
                    .limit(TRIES)
                    .toList();
            for (String version : versions) {
                try {
                    return login.with(version, cluster, node, Intent.ROTATE);
                } catch (Failure.Terminal other) {
                    e.addSuppressed(other);
                }
            }
            throw e;
        }
    }

    /** One run. */
    private final class Work {
        private final boolean dryRun;
        private final Instant now = clock.instant();
        private final Map<String, Rule> logins = new TreeMap<>();
        private final List<String> brought = new ArrayList<>();
        private final Map<String, Integer> destroyed = new TreeMap<>();
        private final List<String> problems = new ArrayList<>();

        Work(boolean dryRun) {
            this.dryRun = dryRun;
        }

        Report report(Result result) {
            return new Report(result, Map.copyOf(logins), List.copyOf(brought), Map.copyOf(destroyed),
                    List.copyOf(problems));
        }

        /** The side that serves; empty if the ledger doesn't answer. Then nothing is done. */
        Optional<Side> serves() {
            List<Side> answer = new ArrayList<>();
            attempt("ask which side serves", () -> answer.add(serving.get().side()));
            return answer.stream().findFirst();
        }

        void rotate(Login.Session session) {
            Map<Intent, String> here = own.versions();
            Map<LoginSecrets, Map<Intent, String>> there = new LinkedHashMap<>();
            for (LoginSecrets other : others) {
                attempt("read the logins in " + other.region(), () -> there.put(other, other.versions()));
            }
            Map<Intent, Rotation> rotations = new EnumMap<>(Intent.class);
            for (Intent intent : intents) {
                String version = here.get(intent);
                if (version != null) {
                    attempt("rotate the login " + intent, () -> {
                        Rotation rotation = look(session, intent, version);
                        rotations.put(intent, rotation);
                        renew(session, intent, rotation, there);
                    });
                } else if (!VaultSetup.OPTIONAL.contains(intent)) {
                    missing(intent, own.region());
                }
            }
            if (there.size() == others.size()) {
                attempt("destroy unused secret ids", () -> destroy(session, rotations, there.values()));
            }
        }

        private Rotation look(Login.Session session, Intent intent, String version) {
            String role = VaultSetup.role(intent).path();
            Map<String, Instant> known = new TreeMap<>();
            for (String accessor : session.node().list(session.token(), role + "/secret-id")) {
                known.put(accessor, issued(session, role, accessor));
            }
            return new Rotation(version, known);
        }

        private Instant issued(Login.Session session, String role, String accessor) {
            String time = session.node()
                    .write(session.token(), role + "/secret-id-accessor/lookup", Map.of("secret_id_accessor", accessor))
                    .path("creation_time")
                    .asText();
            try {
                return OffsetDateTime.parse(time).toInstant();
            } catch (DateTimeException e) {
                throw new Failure.Terminal("look up a secret id of " + role, "its creation_time is " + time,
                        "Check the server's edition and version", e);
            }
        }

        /** Issues a new secret id if one is needed, and copies it to the other regions. */
        private void renew(Login.Session session, Intent intent, Rotation rotation,
                Map<LoginSecrets, Map<Intent, String>> there) {
            Rule rule = rotation.rule(now);
            logins.put(intent.toString(), rule);
            String current = rotation.current();
            Optional<Secret> value = Optional.empty();
            if (rule != Rule.YOUNG && !dryRun) {
                SecretIds.Issued issued = SecretIds.issue(session.node(), session.token(),
                        VaultSetup.role(intent).path());
                current = issued.accessor();
                value = Optional.of(issued.value());
                own.put(intent, current, value.get());
                LOG.info("The login {} has a new secret id, because the previous one is {}", intent, rule);
            }
            for (Map.Entry<LoginSecrets, Map<Intent, String>> other : there.entrySet()) {
                String region = other.getKey().region();
                String version = other.getValue().get(intent);
                if (version == null) {
                    missing(intent, region);
                } else if (!version.equals(current)) {
                    bring(intent, current, value, other.getKey());
                }
            }
        }

        private void bring(Intent intent, String current, Optional<Secret> value, LoginSecrets other) {
            String what = "the login " + intent + " to " + other.region();
            attempt("copy " + what, () -> {
                if (!dryRun) {
                    other.put(intent, current, value.orElseGet(() -> own.value(intent)));
                }
                brought.add(what);
            });
        }

        private void destroy(Login.Session session, Map<Intent, Rotation> rotations,
                Collection<Map<Intent, String>> there) {
            List<Manifest> manifests = manifests();
            rotations.forEach((intent, rotation) -> {
                Set<String> elsewhere = new HashSet<>();
                there.forEach(it -> Optional.ofNullable(it.get(intent)).ifPresent(elsewhere::add));
                Set<String> named = new HashSet<>();
                manifests.forEach(it -> it.login(intent).ifPresent(named::add));
                List<String> outdated = rotation.outdated(elsewhere, named, now);
                if (!dryRun) {
                    String path = VaultSetup.role(intent).path() + "/secret-id-accessor/destroy";
                    outdated.forEach(
                            it -> session.node().write(session.token(), path, Map.of("secret_id_accessor", it)));
                }
                if (!outdated.isEmpty()) {
                    destroyed.put(intent.toString(), outdated.size());
                }
            });
        }

        /** All manifests in all buckets. */
        private List<Manifest> manifests() {
            return Parallel
                    .each(stores, store -> Parallel.each(store.newestIds(Integer.MAX_VALUE), WIDTH, store::committed))
                    .stream()
                    .flatMap(List::stream)
                    .flatMap(Optional::stream)
                    .toList();
        }

        private void missing(Intent intent, String region) {
            String what = "the login " + intent + " has no secret in " + region;
            if (dryRun) {
                throw new Failure.Terminal("read the logins", what,
                        "Run ./vault-dr setup for this vault and apply what it prints");
            }
            problems.add(what + ": run ./vault-dr setup and apply what it prints");
        }

        /** Continues with the rest if something fails, except in a dry run. */
        private void attempt(String what, Runnable call) {
            try {
                call.run();
            } catch (Failure e) {
                if (dryRun) {
                    throw e;
                }
                problems.add(what + ": " + e.getMessage());
            }
        }
    }
}
