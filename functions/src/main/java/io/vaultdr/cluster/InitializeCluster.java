package io.vaultdr.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.cluster.Initialisation.Next;
import io.vaultdr.cluster.Initialisation.Nodes;
import io.vaultdr.cluster.Initialisation.Phase;
import io.vaultdr.cluster.ServerSetup.Drift;
import io.vaultdr.failover.Pager;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.Side;
import io.vaultdr.promotion.NodeCommands;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.LoginSecrets;
import io.vaultdr.setup.SecretIds;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.Initialized;
import io.vaultdr.vault.VaultClients;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Initialises and sets up home's cluster once, if the CDK app made it. After that it reports what differs from the
 * setup. The DR cluster is never initialised here, because it has to be blank for a failover.
 *
 * <ol>
 * <li>It remembers that it begins, and writes a test value into the secret for the recovery keys in every region. So it
 * finds out early if one can't be written.
 * <li>It initialises a blank node, and stores the recovery keys in each region and then the root token.
 * <li>When a node is active, it writes what {@link VaultSetup} describes, and stores the logins' secret ids in each
 * region.
 * <li>It reads everything back with one of the new logins. Then it revokes the root token.
 * </ol>
 *
 * If a run is killed, the next one continues ({@link Initialisation#next}). If it is killed before the keys are stored,
 * they are lost. The nodes hold no data then, so they are wiped and initialised again. A cluster that somebody else
 * initialised is never touched.
 */
public record InitializeCluster(VaultSettings settings, VaultSetup setup, Ports ports, VaultMetrics metrics,
        Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(InitializeCluster.class);

    private static final int SHARES = 5;
    private static final int THRESHOLD = 3;

    private static final Duration FINDING = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Usually a node needs some seconds to become active, or to be blank again after it was wiped. */
    private static final Duration SERVICE = Duration.ofSeconds(90);

    /** Delivery takes up to 30 s; the rest is for stopping and starting the server. */
    private static final Duration WIPING = Duration.ofSeconds(90);

    /**
     * What it uses.
     *
     * @param initialisation the secret that remembers the state of the initialisation
     * @param recoveryKeys the secrets for the recovery keys, one in each region
     * @param logins the secrets of the logins in each region
     */
    public record Ports(LeaderFinder finder, VaultClients clients, Login login, NodeCommands commands,
            StoredSecret initialisation, List<? extends StoredSecret> recoveryKeys, List<? extends LoginSecrets> logins,
            Pager pager) {}

    /**
     * The result of a run.
     *
     * @param found what there was to do
     * @param phase the phase at the end
     * @param done what was done, a sentence each
     * @param drift what differs from the setup: its name, what was read, what was expected
     * @param problems what the next run or a person has to do, a sentence each
     */
    public record Report(Next found, Phase phase, List<String> done, List<Map<String, String>> drift,
            List<String> problems) {}

    /**
     * Does what comes next.
     *
     * @param dryRun whether it only checks and changes nothing
     * @throws Failure if a call failed; the next run continues there
     */
    public Report run(boolean dryRun, Deadline deadline) {
        Work work = new Work(deadline, dryRun);
        try {
            Report report = work.run();
            LOG.info("Initialisation: found {}, phase {}, done {}, drift {}, problems {}", report.found(),
                    report.phase(), report.done(), report.drift(), report.problems());
            return report;
        } finally {
            if (!dryRun) {
                metrics.publish(work.measures());
            }
        }
    }

    /** One run. */
    private final class Work {
        private final VaultSettings.Cluster cluster = settings.home();
        private final Deadline deadline;
        private final boolean dryRun;
        private final List<String> done = new ArrayList<>();
        private final List<String> problems = new ArrayList<>();
        private Optional<List<Drift>> drift = Optional.empty();
        private boolean failed = true;
        private Initialisation state = Initialisation.NOTHING;

        Work(Deadline deadline, boolean dryRun) {
            this.deadline = deadline;
            this.dryRun = dryRun;
        }

        List<Measure> measures() {
            List<Measure> measures = new ArrayList<>();
            measures.add(Measure.count("InitializeProblems", problems.size() + (failed ? 1 : 0)));
            drift.ifPresent(it -> measures.add(Measure.count("ClusterDrift", it.size())));
            return measures;
        }

        Report run() {
            state = Initialisation.of(ports.initialisation().value());
            Finding found = ports.finder().find(cluster, FINDING);
            // Only home is initialised. If it doesn't answer, it may be so already, and another region would become a
            // second cluster.
            boolean homeSilent = settings.activeActive().isPresent() && found instanceof Finding.NoneActive none
                    && none.blank() && none.answers().getFirst().status().isEmpty();
            Next next = state.next(homeSilent ? Nodes.SILENT : nodes(found), clock.instant());
            if (dryRun) {
                ports.pager().receivers();
                if (next == Next.COMPARE) {
                    drift = found.active().map(this::compare);
                }
            } else {
                act(next, found);
                solved(next);
            }
            failed = false;
            return new Report(next, state.phase(), List.copyOf(done),
                    drift.orElse(List.of())
                            .stream()
                            .map(it -> Map.of("name", it.name(), "read", it.read(), "expected", it.expected()))
                            .toList(),
                    List.copyOf(problems));
        }

        private void act(Next next, Finding found) {
            switch (next) {
                case INITIALISE -> {
                    initialise(blank(found));
                    setUp(await(Nodes.ACTIVE));
                }
                case KEYS_LOST -> {
                    wipe();
                    initialise(awaitBlank());
                    setUp(await(Nodes.ACTIVE));
                }
                case SET_UP -> setUp(Optional.of(found));
                case COMPARE -> drift = found.active().map(this::compare);
                case UNSEEN -> LOG.info("No node is active, so nothing was compared: {}", found);
                case NOT_THERE_YET -> problems.add("no node is active or blank yet (" + found + ")");
                case PERHAPS_UNDER_WAY -> problems.add("another run may be storing the keys now");
                case NOT_OURS -> stuck(next, "Somebody else initialised the cluster, and it may hold data, so "
                        + "vault-dr doesn't change it. To keep it, set it up with ./vault-dr setup. If you don't "
                        + "need its data, wipe its nodes.");
                case EMPTIED -> stuck(next, "The cluster was set up, but now its nodes are blank: they have lost "
                        + "all data. vault-dr doesn't change them. Restore a snapshot, or fail over to DR.");
                case KEYS_LONG_LOST -> stuck(next,
                        "The cluster was initialised more than an hour ago, but its recovery "
                                + "keys and root token were never stored. vault-dr doesn't change it any more. If you "
                                + "don't need its data, wipe its nodes.");
            }
        }

        /** Pages once. */
        private void stuck(Next next, String text) {
            problems.add(next + ": " + text);
            if (state.paged().equals(Optional.of(next))) {
                return;
            }
            ports.pager().page(new Pager.Page(settings.vault() + ": initialisation: " + next, text, "not-initialised"));
            remember(state.paged(Optional.of(next)));
        }

        private void solved(Next next) {
            if (!next.stuck() && state.paged().isPresent()) {
                remember(state.paged(Optional.empty()));
            }
        }

        private void remember(Initialisation next) {
            ports.initialisation().put(next.stored());
            state = next;
        }

        private void enter(Phase phase, Optional<Secret> rootToken) {
            remember(new Initialisation(phase, clock.instant(), rootToken, Optional.empty()));
        }

        private VaultClient blank(Finding found) {
            return ports.clients().at(cluster, found.blankNodes().getFirst());
        }

        /** Wipes all sides except DR at the same time, so that no wiped node joins one that still has the data. */
        private void wipe() {
            String document = cluster.made().orElseThrow().wipeDocument();
            List<Side> sides = settings.sides().stream().filter(side -> side != Side.DR).toList();
            String said = Parallel.each(sides, side -> ports.commands().run(settings.cluster(side), document, WIPING))
                    .stream()
                    .flatMap(List::stream)
                    .map(run -> run.instance() + " " + run.detail())
                    .collect(Collectors.joining(", "));
            done.add("the nodes were wiped, because their keys were lost: " + said);
            LOG.warn("The nodes were wiped, because their keys were lost: {}", said);
        }

        private VaultClient awaitBlank() {
            return await(Nodes.BLANK).map(this::blank)
                    .orElseThrow(() -> new Failure.Retryable("wipe the nodes",
                            "they aren't all blank (501) after " + SERVICE.toSeconds() + " s",
                            "The next run tries again. Look at the output of the wipe document on the nodes"));
        }

        private void initialise(VaultClient node) {
            enter(Phase.INITIALISING, Optional.empty());
            keys("initialising", List.of());
            Initialized made = node.initialize(SHARES, THRESHOLD);
            keys("initialised", made.recoveryKeys());
            enter(Phase.SETTING_UP, Optional.of(made.rootToken()));
            done.add(node.address() + " is initialised, and its recovery keys are stored in "
                    + ports.recoveryKeys().stream().map(StoredSecret::region).toList());
        }

        private void keys(String what, List<Secret> keys) {
            ObjectNode json = Json.MAPPER.createObjectNode();
            json.put("vault", settings.vault().value());
            json.put("state", what);
            json.put("at", clock.instant().toString());
            json.put("threshold", THRESHOLD);
            var array = json.putArray("recovery_keys");
            keys.forEach(it -> array.add(it.reveal()));
            Secret value = Secret.of(json.toString());
            ports.recoveryKeys().forEach(it -> it.put(value));
        }

        private Optional<Finding> await(Nodes wanted) {
            return deadline.within(SERVICE)
                    .poll(POLL,
                            () -> Optional.of(ports.finder().find(cluster, FINDING)).filter(it -> nodes(it) == wanted));
        }

        private void setUp(Optional<Finding> found) {
            if (!(found.orElse(null) instanceof Finding.Active(VaultClient node, _))) {
                problems.add("no node was active within " + SERVICE.toSeconds()
                        + " s after the initialisation. The next run continues");
                return;
            }
            Optional<Secret> root = state.rootToken().filter(node::knows);
            if (root.isPresent()) {
                List<String> written = new ServerSetup(setup, settings, node, root.get()).apply();
                if (!written.isEmpty()) {
                    done.add("written: " + String.join(", ", written));
                }
                List<Map<Intent, String>> stored = ports.logins().stream().map(LoginSecrets::versions).toList();
                setup.intents().forEach(intent -> credentials(node, root.get(), intent, stored));
            }
            // Without a root token, an earlier run finished the setup and was then killed.
            drift = Optional.of(compare(node));
            root.ifPresent(node::revokeSelf);
            enter(Phase.DONE, Optional.empty());
            done.add("the setup is done, and the root token is revoked");
        }

        /** Issues a secret id, unless every region has the same one and the server knows it. */
        private void credentials(VaultClient node, Secret token, Intent intent, List<Map<Intent, String>> stored) {
            String role = VaultSetup.role(intent).path();
            List<Optional<String>> versions = stored.stream()
                    .map(it -> Optional.ofNullable(it.get(intent)))
                    .distinct()
                    .toList();
            if (versions.size() == 1
                    && versions.getFirst().filter(it -> SecretIds.known(node, token, role, it)).isPresent()) {
                return;
            }
            SecretIds.Issued issued = SecretIds.issue(node, token, role);
            ports.logins().forEach(it -> it.put(intent, issued.accessor(), issued.value()));
            done.add("login " + intent + " issued");
        }

        private List<Drift> compare(VaultClient node) {
            try (Login.Session session = ports.login().to(cluster, node, Intent.CONFIGURE)) {
                List<Drift> drifts = new ServerSetup(setup, settings, node, session.token()).compare();
                drifts.forEach(it -> LOG.warn("{} differs from the setup: read {}, expected {}", it.name(), it.read(),
                        it.expected()));
                return drifts;
            }
        }
    }

    private static Nodes nodes(Finding found) {
        return switch (found) {
            case Finding.Active _ -> Nodes.ACTIVE;
            case Finding.NoneActive none when none.silent() -> Nodes.SILENT;
            case Finding.NoneActive none when none.blank() -> Nodes.BLANK;
            case Finding.NoneActive _ -> Nodes.UNLED;
        };
    }
}
