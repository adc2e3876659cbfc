package io.vaultdr.rehearsal.cluster;

import static io.vaultdr.rehearsal.Expectation.noGapLongerThan;
import static io.vaultdr.rehearsal.Expectation.nothingLost;
import static io.vaultdr.rehearsal.Expectation.nothingMoved;
import static io.vaultdr.rehearsal.Expectation.pagedOnly;
import static io.vaultdr.rehearsal.VaultConfig.DR;
import static io.vaultdr.rehearsal.VaultConfig.HOME;

import io.vaultdr.model.Slots;
import io.vaultdr.rehearsal.Scenario;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What happens to clusters that the CDK app made. At the beginning the boot script has started five machines at home,
 * InitializeCluster has initialised them, and clients work.
 */
public final class ClusterScenarios {
    /** How long an election takes, for a client that asks the dead node first. */
    private static final Duration ELECTION = Duration.ofSeconds(15);

    /** The same, and two health checks of the load balancer. */
    private static final Duration MACHINE = Duration.ofSeconds(40);

    private ClusterScenarios() {}

    public static final List<Scenario<MadeVault>> ALL = List.of(scenario("initialize",
            "Both clusters are made: their groups launch blank machines, which run the boot script. Then"
                    + " InitializeCluster runs, twice.",
            "There are five voters at home, the recovery keys are in both regions, and no root token is left. The"
                    + " second run changes nothing and finds no drift.",
            ELECTION, vault -> {
                vault.check("the recovery keys are in both regions",
                        vault.secret(HOME, "recovery-keys")
                                .filter(vault.secret(DR, "recovery-keys").orElse("none")::equals)
                                .isPresent());
                var before = vault.peers();
                var again = vault.run("initialize-cluster");
                vault.check("the second run changes nothing", again.path("found").asText().equals("COMPARE")
                        && again.path("done").isEmpty() && before.equals(vault.peers()));
                vault.check("the second run finds no drift",
                        again.path("drift").isEmpty() && again.path("problems").isEmpty());
            }),
            scenario("node-loss", "The machine of home's leader loses its power.",
                    "The DR region doesn't take over. Raft elects another leader within seconds. The group replaces the"
                            + " machine, and the dead peer is removed when the new node votes.",
                    MACHINE, vault -> {
                        String leader = vault.leader();
                        vault.event("the leader " + leader + " loses its power");
                        vault.cutPower(leader);
                        vault.waitSlots(Slots.WINDOW + 2);
                        vault.awaitFiveVoters(Set.of(leader));
                        vault.checkNeverFewer(5);
                    }),
            scenario("zone-loss", "One zone of home fails, and with it two of the five nodes.",
                    "Clients go on, and the DR region doesn't take over. Two new nodes start in the other zones. Only then"
                            + " the dead peers are removed.",
                    MACHINE, vault -> {
                        String zone = vault.fullestZone();
                        Set<String> lost = vault.in(zone);
                        vault.event("zone " + zone + " fails, with " + lost);
                        vault.check("two of five nodes are lost", lost.size() == 2);
                        vault.aws().groups().lose(zone);
                        vault.waitSlots(Slots.WINDOW + 2);
                        vault.awaitFiveVoters(lost);
                        vault.checkNeverFewer(5);
                        vault.check("nothing runs in the lost zone", vault.in(zone).isEmpty());
                    }),
            scenario("rolling-image", "There is a new image, and an instance refresh brings it to home's nodes.",
                    "The nodes are replaced one after the other. Each new node votes before an old one goes. Clients go"
                            + " on.",
                    ELECTION, vault -> {
                        Set<String> before = vault.ids();
                        vault.event("an instance refresh begins");
                        vault.refresh("ami-0new");
                        vault.awaitFiveVoters(before);
                        vault.checkNeverFewer(5);
                    }),
            scenario("terminate-leader", "Somebody terminates the instance of home's leader by its Auto Scaling group.",
                    "The termination hook holds the instance until the node has stepped down and its peer is removed. The"
                            + " group replaces the instance.",
                    ELECTION, vault -> {
                        String leader = vault.leader();
                        vault.event("the instance of the leader " + leader + " is terminated");
                        vault.terminate(leader);
                        vault.follow(leader);
                        vault.awaitFiveVoters(Set.of(leader));
                    }),
            new Scenario<>("terminate-too-many", "Somebody terminates four of home's five instances at once.",
                    "As many instances end as leave a fault tolerance of one. The hook holds the others, people are"
                            + " paged, and the instances end one by one when new nodes vote.",
                    MadeVault::new, vault -> {
                        Set<String> going = vault.allButOneFollower();
                        vault.event("four instances are terminated: " + going);
                        going.forEach(vault::terminate);
                        vault.awaitHeld(going);
                        vault.awaitPage("intolerable");
                        vault.awaitFiveVoters(going);
                        vault.checkNeverFewer(3);
                    }, nothingMoved().and(nothingLost()).and(noGapLongerThan(MACHINE)).and(pagedOnly("intolerable"))),
            scenario("rotate-logins",
                    "The secret id with which snapshots are taken is destroyed at the server, as if it had leaked.",
                    "RotateLogins issues another one and stores it in both regions. The next snapshot is taken with it and"
                            + " proven. Nobody has to deploy anything.",
                    ELECTION, vault -> {
                        String before = vault.login(HOME);
                        vault.event("the secret id of the login snapshot is destroyed");
                        vault.destroyLogin(before);
                        vault.run("rotate-logins");
                        String after = vault.login(HOME);
                        vault.check("there is another secret id, the same in both regions",
                                !before.equals(after) && after.equals(vault.login(DR)));
                        vault.check("a snapshot is taken with it, and proven", vault.proveNewSnapshot().proven());
                        vault.check("no secret id is in a log", vault.isInNoLog(before, after));
                    }));

    /** A scenario in which nothing moves, nothing is lost and nobody is paged. */
    private static Scenario<MadeVault> scenario(String name, String what, String expected, Duration longestGap,
            Scenario.Play<MadeVault> play) {
        return new Scenario<>(name, what, expected, MadeVault::new, play,
                nothingMoved().and(nothingLost()).and(noGapLongerThan(longestGap)).and(pagedOnly()));
    }
}
