package io.vaultdr.rehearsal.cluster;

import static io.vaultdr.model.Side.HOME;
import static io.vaultdr.model.Side.SECOND;
import static io.vaultdr.model.Side.THIRD;
import static io.vaultdr.rehearsal.Expectation.lostAtMost;
import static io.vaultdr.rehearsal.Expectation.nothingLost;
import static io.vaultdr.rehearsal.Expectation.paged;
import static io.vaultdr.rehearsal.Expectation.pausesAtMost;

import io.vaultdr.healing.RegionIncident.Phase;
import io.vaultdr.model.Side;
import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Expectation;
import io.vaultdr.rehearsal.Scenario;
import io.vaultdr.rehearsal.VaultConfig;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.testing.ServerProgram;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What happens to one cluster over three regions. At the beginning it has 2 + 2 + 1 voters, and home leads. */
public final class ActiveActiveScenarios {
    /** Enough for an election that needs several rounds. bench/regions measures the usual pause. */
    private static final Duration ELECTION = Duration.ofSeconds(15);

    /** One attempt of a client may hang. */
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    private static final int KILLS = 12;

    private ActiveActiveScenarios() {}

    public static final List<Scenario<?>> ALL = List.of(scenario("active-active", "automatic",
            "One cluster has voters in three regions. The leader's region dies.",
            "Clients elsewhere go on reading, and write again within seconds. Nothing is lost. After the window the"
                    + " dead peers are removed, and two new voters start.",
            vault -> {
                vault.check("home leads", vault.leadingSide().equals(Optional.of(HOME)));
                vault.lose(HOME);
                vault.waitSlots(Slots.WINDOW);
                vault.check("no peer is removed within the window", vault.layout().equals(List.of(2, 2, 1)));
                vault.awaitPhase(Phase.HEALED);
                vault.awaitLayout(0, 3, 2);
                vault.awaitPage("healed without " + VaultConfig.HOME);
            }),
            scenario("region-cut-off", "approval",
                    "The leader's region is cut off from the others, and later connected again.",
                    "Its clients read old data until staleReads is over, and then nothing. A person is"
                            + " asked, and the question is withdrawn. Nothing is lost, and no node is replaced.",
                    vault -> {
                        Set<String> before = vault.ids();
                        vault.outage(VaultConfig.HOME + " is cut off", HOME);
                        vault.aws().regions().cut(VaultConfig.HOME);
                        vault.changeSentinel();
                        if (isOpenBao()) {
                            vault.awaitThat("home still answers, with old data",
                                    () -> vault.readsNewest(HOME).equals(Optional.of(false)));
                        }
                        vault.awaitPhase(Phase.ASKED);
                        vault.check("home answers no more, although its load balancer now sends clients to every node",
                                IntStream.range(0, 10).allMatch(_ -> vault.readsNewest(HOME).isEmpty()));
                        vault.type(1, "nothing to recover", "recover", "--yes");
                        vault.bringBack(HOME);
                        vault.awaitPhase(Phase.WITHDRAWN);
                        vault.awaitLayout(2, 2, 1);
                        vault.check("the nodes are the same", vault.ids().equals(before));
                    }),
            scenario("region-replaced", "approval",
                    "Home is lost, and a person approves the healing, whose function is killed. Later home"
                            + " comes back with its old disks.",
                    "Snapshots go on without home. Its old nodes never answer with old data: they are wiped"
                            + " and join again. The other regions shrink, and leadership goes home.",
                    vault -> {
                        vault.lose(HOME);
                        vault.changeSentinel();
                        vault.check("a snapshot is taken without home, and proven", vault.proveNewSnapshot().proven());
                        vault.awaitPhase(Phase.ASKED);
                        vault.type(0, "NEEDS_APPROVAL", "status");
                        vault.type(0, "is approved", "approve");
                        vault.awaitThat("the healing has begun",
                                () -> vault.peers().isPresent() && vault.layout().getFirst() < 2);
                        List.of(SECOND, THIRD)
                                .forEach(side -> vault.aws().kill(VaultConfig.region(side), VaultConfig.name("heal")));
                        vault.awaitPhase(Phase.HEALED);
                        vault.awaitLayout(0, 3, 2);
                        vault.bringBack(HOME);
                        vault.checkKept("was wiped", vault.ids(HOME), "removed");
                        vault.awaitLayout(2, 2, 1);
                        if (isOpenBao()) {
                            vault.awaitThat("home leads again", () -> vault.leadingSide().equals(Optional.of(HOME)));
                        }
                        vault.awaitLayout(2, 2, 1);
                    }),
            new Scenario<>("last-region",
                    "Two regions are lost, and one node is left. Later both come back with their old disks.",
                    "Nothing happens until a person runs recover. Then the survivor serves, and the cluster"
                            + " grows to five voters. The four old nodes never form a second cluster.",
                    context -> new ActiveActiveVault(context, "automatic", false), vault -> {
                        Set<String> survivor = vault.ids(THIRD);
                        vault.lose(HOME, SECOND);
                        vault.waitSlots(Slots.WINDOW);
                        vault.check("no rule has brought the cluster back", vault.leadingSide().isEmpty());
                        vault.type(0, "Later writes may be missing", "recover", "--yes");
                        vault.checkKept("saved its data first", survivor, "before-recovery");
                        vault.changeSentinel();
                        vault.awaitPhase(Phase.HEALED);
                        vault.awaitLayout(0, 0, 5);
                        vault.bringBack(HOME, SECOND);
                        vault.checkKept("was wiped", vault.ids(HOME), "removed");
                        vault.checkKept("was wiped", vault.ids(SECOND), "removed");
                        vault.awaitPage("all three regions vote again");
                    }, lostAtMost(Duration.ofSeconds(1)).and(paged("healed without"))),
            new Scenario<>("spread", "A cluster has five voters at home. The groups of two more regions start.",
                    "Their nodes join, and then home shrinks to two, one node at a time. Clients go on, and"
                            + " nothing is lost.",
                    context -> new ActiveActiveVault(context, "approval", true), vault -> {
                        vault.awaitLayout(5, 0, 0);
                        vault.outage("two more regions are deployed", SECOND, THIRD);
                        vault.bringBack(SECOND, THIRD);
                        vault.awaitLayout(2, 2, 1);
                        vault.checkNeverFewer(5);
                    }, clientsGoOn()),
            new Scenario<>("adopt", "You run three servers of your own. New nodes in three regions join them.",
                    "Clients move to the new addresses, and the old nodes are removed. Clients go on, and"
                            + " nothing is lost.",
                    AdoptedVault::new, vault -> {
                        vault.outage("three regions are deployed");
                        vault.bringBack(HOME, SECOND, THIRD);
                        vault.moveClients();
                        vault.removeOldNodes();
                        vault.awaitLayout(2, 2, 1);
                        vault.check("a snapshot of the new nodes is proven", vault.proveNewSnapshot().proven());

                        vault.type(0, "RPO", "drill");
                    }, clientsGoOn()),
            scenario("region-kills", "backup",
                    "The leader's region dies and comes back, " + KILLS
                            + " times. No schedules run. bench/regions plays this.",
                    "Each time the clients elsewhere go on reading, and write again within seconds. Nothing is lost.",
                    vault -> {
                        for (int kill = 0; kill < KILLS; kill++) {
                            vault.leader();
                            Side side = vault.leadingSide().orElseThrow();
                            vault.lose(side);
                            vault.changeSentinel();
                            vault.awaitThat("the load balancer has no healthy target",
                                    () -> vault.aws().healthyTargets(VaultConfig.region(side)) == 0);
                            vault.bringBack(side);
                            vault.awaitSteady();
                        }
                    }));

    private static Scenario<ActiveActiveVault> scenario(String name, String stage, String what, String expected,
            Scenario.Play<ActiveActiveVault> play) {
        return new Scenario<>(name, what, expected, context -> new ActiveActiveVault(context, stage, false), play,
                clientsGoOn());
    }

    private static Expectation clientsGoOn() {
        return nothingLost().and(pausesAtMost(() -> isOpenBao() ? ATTEMPT : ELECTION, ELECTION));
    }

    private static boolean isOpenBao() {
        return ServerProgram.used().edition() == Edition.OPENBAO;
    }
}
