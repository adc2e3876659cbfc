package io.vaultdr.healing;

import io.vaultdr.cluster.ClusterRecords;
import io.vaultdr.cluster.ClusterRecords.Stored;
import io.vaultdr.cluster.RetirePeer;
import io.vaultdr.failover.Observation;
import io.vaultdr.failover.Pager;
import io.vaultdr.healing.Healing.Step;
import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.promotion.Capacity;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.runtime.Sleep;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultMetrics.Measure;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.CachedSession;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.LeaderFinder.Finding;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClients;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Watches an active-active cluster from one region. {@link Healing} decides, and this class acts.
 *
 * <p>
 * It runs every minute in all three regions. While all is well it looks once. While a side is absent it stays for the
 * whole minute, and probes that side in every slot. Only the region of the leader changes anything.
 *
 * @param side the side whose region this is
 */
public record Heal(VaultSettings vault, Side side, Ports ports, VaultMetrics metrics, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(Heal.class);
    private static final Duration FINDING = Duration.ofSeconds(5);
    private static final int SLOTS_PER_RUN = 6;

    /** More than the steps of one healing. */
    private static final int STEPS_PER_SLOT = 12;

    /** What it uses. The session is kept between runs, because there is one every minute. */
    public record Ports(VaultClients clients, CachedSession session, Function<Side, Capacity> groups, Marks marks,
            RetirePeer peers, Pager pager) {}

    /**
     * Runs for up to a minute.
     *
     * @return the steps that were done
     * @throws Failure if the last look failed; the next run continues
     */
    public List<String> run(Deadline deadline) {
        Slots slots = vault.slots();
        long last = slots.at(clock.instant()) + SLOTS_PER_RUN - 1;
        List<String> done = new ArrayList<>();
        Supplier<List<Mark>> copied = Parallel.begin(ports.marks()::synchronise);
        Supplier<Boolean> split = Parallel.begin(this::twoClusters);
        while (true) {
            long slot = slots.at(clock.instant());
            try {
                if (!look(slot, split, done, deadline) || slot >= last) {
                    break;
                }
            } catch (Failure e) {
                if (slot >= last) {
                    throw e;
                }
                // Calls fail during an election, and when a person answers at the same moment.
                LOG.warn("The next slot looks again: {}", e.getMessage());
            }
            Sleep.on(clock).accept(slots.end(slot));
        }
        LOG.info("Done: {}, marks: {}", done, copied.get().size());
        metrics.publish(List.of(Measure.count("TwoClusters", split.get() ? 1 : 0)));
        return done;
    }

    /** Reads all that a healing needs in each region, and changes nothing. */
    public Map<Side, String> dryRun() {
        ports.pager().receivers();
        Peers peers = Peers.read(ports.session().at(new LeaderFinder(ports.clients()).await(vault.home(), FINDING)),
                vault);
        return vault.sides()
                .stream()
                .collect(Collectors.toMap(it -> it, it -> peers.live(it) + " healthy voters of "
                        + ports.groups().apply(it).size().desired() + ", " + ports.marks().read(it).size() + " marks"));
    }

    /** One slot; returns whether the next one needs a look too. */
    private boolean look(long slot, Supplier<Boolean> split, List<String> done, Deadline deadline) {
        Finding found = new LeaderFinder(ports.clients()).find(vault.home(), FINDING);
        boolean lost = found instanceof Finding.NoneActive none && !none.blank();
        metrics.publish(List.of(Measure.count("NoQuorum", lost ? 1 : 0)));
        if (!(found instanceof Finding.Active(VaultClient leader, _))) {
            LOG.warn("No node leads: {}", found);
            return false;
        }
        ClusterRecords records = new ClusterRecords(ports.session().at(leader));
        Peers peers = Peers.read(records.session(), vault);
        metrics.publish(List.of(Measure.count("CriticalRegions", peers.critical().size())));
        List<Side> others = peers.absent().stream().filter(it -> it != side).toList();
        if (!others.isEmpty()) {
            RegionEvidence.add(records, side, slot, probe(others, slot));
        }
        if (peers.ledFrom(side) && !split.get()) {
            keepDeadServers(records.session());
            for (int steps = 0; steps < STEPS_PER_SLOT && step(records, done, deadline); steps++) {
                LOG.info("Step: {}", done.getLast());
            }
        }
        return !peers.absent().isEmpty();
    }

    private List<Observation> probe(List<Side> sides, long slot) {
        Map<Side, VaultClient.Health> answers = Parallel.answering(sides, vault.slots().length().dividedBy(2),
                "the health check", it -> ports.clients().at(vault.cluster(it), vault.cluster(it).address()).health());

        return sides.stream()
                .map(it -> new Observation(vault.cluster(side).region(), slot, it,
                        Optional.ofNullable(answers.get(it)).map(Heal::evidence).orElse(Observation.Evidence.SILENT),
                        OptionalLong.empty(), clock.instant()))
                .toList();
    }

    /**
     * Whether the regions follow different leaders. Cluster ids wouldn't show it: a restore and a recovery keep the id.
     */
    private boolean twoClusters() {
        return Parallel.answering(vault.sides(), vault.slot().dividedBy(2), "ask for the leader", it -> {
            VaultSettings.Cluster region = vault.cluster(it);
            return ports.clients()
                    .at(region, region.address())
                    .leader()
                    .address()
                    .filter(leader -> ports.clients().at(region, leader).leader().self());
        }).values().stream().flatMap(Optional::stream).distinct().count() > 1;
    }

    private static Observation.Evidence evidence(VaultClient.Health health) {
        return switch (health.meaning()) {
            case ACTIVE, STANDBY, PERFORMANCE_STANDBY, UNHEALTHY_STANDBY -> Observation.Evidence.REACHED;
            case SEALED -> Observation.Evidence.SEALED;
            case DR_SECONDARY, NOT_INITIALISED, REMOVED, UNKNOWN -> Observation.Evidence.NO_ACTIVE;
        };
    }

    /** A cluster that began in one region lets autopilot remove dead servers, which would bypass every gate. */
    private static void keepDeadServers(Login.Session session) {
        if (session.node().read(session.token(), VaultSetup.AUTOPILOT).path(VaultSetup.CLEAN_UP).asBoolean()) {
            session.node().write(session.token(), VaultSetup.AUTOPILOT, Map.of(VaultSetup.CLEAN_UP, false));
        }
    }

    /** Reads everything, and does one step. Returns whether another may follow. */
    private boolean step(ClusterRecords records, List<String> done, Deadline deadline) {
        Login.Session session = records.session();
        Stored<RegionIncident> incident = records.read(RegionIncident.NAME, RegionIncident.class);
        Stored<Watch> stored = records.read(Watch.NAME, Watch.class);

        Peers peers = Peers.read(session, vault);
        Instant now = clock.instant();
        Watch watch = stored.value().orElse(Watch.first(now)).seeing(peers, now, vault.slots());
        long version = stored.value().equals(Optional.of(watch))
                ? stored.version()
                : records.write(Watch.NAME, watch, stored.version());
        Healing healing = new Healing(vault, now, peers, HealControl.pause(records).isPresent(),
                incident.value().orElse(RegionIncident.NONE), watch,
                RegionEvidence.about(peers.absent(), records, vault, now), Map.of(), List.of());
        // Before the step, so that a step that fails again and again doesn't keep people from being paged.
        Watch paged = page(healing);
        version = paged.equals(watch) ? version : records.write(Watch.NAME, paged, version);
        Optional<Step> step = healing.with(desired(peers), ports.marks().read(side)).next();
        if (step.isEmpty()) {
            return false;
        }
        switch (step.get()) {
            case Step.Store(RegionIncident next) -> records.write(RegionIncident.NAME, next, incident.version());
            case Step.Remove(String node) -> session.node().removePeer(session.token(), node);
            case Step.Publish(Mark mark) -> ports.marks().add(side, List.of(mark));
            case Step.Resize(Side where, int instances) -> ports.groups().apply(where).want(instances);
            case Step.LeadHome(String leader, List<String> aside) -> {
                if (quiet(session.node())) {
                    records.write(Watch.NAME, paged.handedOver(now), version);
                    ports.peers().handOver(leader, aside, deadline);
                    done.add(step.get().toString());
                }
                return false;
            }
        }
        done.add(step.get().toString());
        return true;
    }

    /** Only of sides that are there: the API of a lost region would delay every step. */
    private Map<Side, Integer> desired(Peers peers) {
        return Parallel.answering(vault.sides().stream().filter(it -> peers.live(it) > 0).toList(), Marks.PATIENCE,
                "read the group", it -> ports.groups().apply(it).size().desired());
    }

    /** Counts Raft entries for one slot. */
    private boolean quiet(VaultClient leader) {
        long before = leader.leader().committedIndex().orElse(0);
        Sleep.on(clock).accept(clock.instant().plus(vault.slot()));
        return (leader.leader().committedIndex().orElse(0) - before)
                * 1000 < vault.activeActive().orElseThrow().quietWrites() * vault.slot().toMillis();
    }

    /** Sends the new pages. One that fails doesn't stop the healing, and is sent at the next look. */
    private Watch page(Healing healing) {
        Set<String> sent = new TreeSet<>();
        for (Pager.Page page : HealingPages.of(healing)) {
            try {
                if (!healing.watch().paged().contains(page.subject())) {
                    ports.pager().page(page);
                }
                sent.add(page.subject());
            } catch (Failure e) {
                LOG.error("A page wasn't sent: {}", e.getMessage());
            }
        }
        return healing.watch().withPaged(sent);
    }
}
