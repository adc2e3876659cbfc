package io.vaultdr.rehearsal;

import static io.vaultdr.rehearsal.ExistingVault.CLIENTS;
import static io.vaultdr.rehearsal.Expectation.asked;
import static io.vaultdr.rehearsal.Expectation.diagnosis;
import static io.vaultdr.rehearsal.Expectation.failedOver;
import static io.vaultdr.rehearsal.Expectation.finding;
import static io.vaultdr.rehearsal.Expectation.gate;
import static io.vaultdr.rehearsal.Expectation.movedOver;
import static io.vaultdr.rehearsal.Expectation.notMoved;
import static io.vaultdr.rehearsal.Expectation.nothingLost;
import static io.vaultdr.rehearsal.Expectation.nothingMoved;
import static io.vaultdr.rehearsal.Expectation.oneExecution;
import static io.vaultdr.rehearsal.Expectation.outcome;
import static io.vaultdr.rehearsal.Expectation.paged;
import static io.vaultdr.rehearsal.Expectation.takenUpAgain;
import static io.vaultdr.rehearsal.Expectation.turnedByFlagAlone;
import static io.vaultdr.rehearsal.Scenario.existing;
import static io.vaultdr.rehearsal.VaultConfig.DR;
import static io.vaultdr.rehearsal.VaultConfig.HOME;
import static io.vaultdr.rehearsal.VaultConfig.WITNESS;

import io.vaultdr.model.Outcome;
import io.vaultdr.model.Slots;
import io.vaultdr.snapshot.Manifest;

import java.util.List;

/** Home fails, or seems to fail. */
final class FailoverScenarios {
    private FailoverScenarios() {}

    static final List<Scenario<ExistingVault>> ALL = List.of(existing("region-loss",
            "The home region fails: its servers, its functions and schedules, its network and all AWS calls in it.",
            "The DR region takes over after the window, and nobody is asked. Home's servers can't be stopped, because"
                    + " they can't be reached; the incident says so.",
            vault -> {
                vault.loseHome();
                vault.awaitEnd(Outcome.COMPLETED);
            }, failedOver("DOWN").and(finding("Couldn't fence home"))),
            existing("quorum-loss",
                    "Three of home's five servers are killed. The other two answer, but there is no leader, and nothing"
                            + " can be written.",
                    "The DR region takes over after the window. Home's servers answer, so they are stopped.", vault -> {
                        vault.warmSteps();
                        vault.event("kill -9 for three of home's five servers");
                        vault.killMajority();
                        vault.awaitEnd(Outcome.COMPLETED);
                        vault.checkHomeStopped();
                    }, failedOver("DOWN")),
            existing("sealed", "Somebody seals home, server by server. That may be on purpose.",
                    "A person is asked. The operator rejects the failover, and nothing changes.", vault -> {
                        vault.event("home is sealed, server by server");
                        vault.sealHome();
                        vault.awaitQuestion();
                        vault.request("reject", "sealed on purpose");
                        vault.awaitEnd(Outcome.REJECTED);
                        vault.unsealHome();
                    }, notMoved().and(outcome(Outcome.REJECTED)).and(diagnosis("ALL_SEALED")).and(nothingLost())),
            existing("flap-90s", "No region can reach home for nine slots, which is 90 seconds. Then all can again.",
                    "Nothing changes, because the window isn't over.", vault -> {
                        vault.event("all regions lose their links to home");
                        vault.cut(HOME, DR, WITNESS);
                        vault.waitSlots(9);
                        vault.mendAll();
                        vault.waitSlots(Slots.WINDOW + 1);
                    }, nothingMoved().and(nothingLost())),
            existing("probe-partition", "The DR region can't reach home. The witness region and home itself can.",
                    "Nothing changes, and people are paged.", vault -> {
                        vault.event("the DR region loses its links to home");
                        vault.cut(DR);
                        vault.waitSlots(Slots.WINDOW + 9);
                    }, nothingMoved().and(nothingLost()).and(paged(""))),
            existing("home-island", "The DR region and the witness region can't reach home. Only home itself can.",
                    "A person is asked, because clients near home may still be served. Nothing changes.", vault -> {
                        vault.event("the DR region and the witness region lose their links to home");
                        vault.cut(DR, WITNESS);
                        vault.awaitQuestion();
                        vault.waitSlots(2);
                    }, asked("PARTITIONED").and(nothingLost())),
            existing("lone-evidence", "The home region and the witness region fail. Only the DR region is left.",
                    "A person is asked: one region alone can't tell whether home or its own network has failed. Nothing"
                            + " changes.",
                    vault -> {
                        vault.loseHome();
                        vault.loseRegion(WITNESS);
                        vault.awaitQuestion();
                        vault.waitSlots(2);
                    }, asked("DOWN").and(gate("LONE_EVIDENCE"))),
            existing("held-then-released", "Failover is paused when the home region fails, and resumed later.",
                    "Nothing changes while it is paused. The DR region takes over at the first evaluation after it is"
                            + " resumed.",
                    vault -> {
                        vault.request("pause", "maintenance");
                        vault.loseHome();
                        vault.awaitVerdict("HOLD: PAUSED", "DOWN");
                        vault.waitSlots(2);
                        vault.check("nothing was done while it was paused", vault.newestIncident().isEmpty());
                        vault.request("resume", "maintenance is over");
                        vault.awaitEnd(Outcome.COMPLETED);
                    }, movedOver("DOWN")),
            existing("stepped-down",
                    "The vault is deployed at the lower stage proven, and the stacks of failover are left behind. Then"
                            + " the home region fails.",
                    "Nothing changes, and people were paged that failover is off.", vault -> {
                        vault.deployAt("proven");
                        vault.loseHome();
                        vault.waitSlots(2 * Slots.WINDOW);
                    }, nothingMoved().and(paged("STEPPED_DOWN"))),
            new Scenario<>("recovers-during-approval",
                    "Nobody can reach home. While a person is asked, home comes back.",
                    "The incident ends, because home serves again, and nothing changes.",
                    ExistingVault.on("approval", (_, _) -> ""), vault -> {
                        vault.event("everybody loses the links to home");
                        vault.cut(HOME, DR, WITNESS, CLIENTS);
                        vault.awaitQuestion();
                        vault.mendAll();
                        vault.awaitEnd(Outcome.RECOVERED);
                    }, notMoved().and(outcome(Outcome.RECOVERED)).and(nothingLost())),
            existing("duplicate-alarms", "The home region fails, and every alarm is delivered three times.",
                    "There is one incident with one execution, and the DR region takes over.", vault -> {
                        vault.aws().duplicateAlarms(3);
                        vault.loseHome();
                        vault.awaitEnd(Outcome.COMPLETED);
                    }, failedOver("DOWN").and(oneExecution())),
            existing("corrupt-snapshot", "The newest snapshot in the DR region is damaged. Then the home region fails.",
                    "The DR region restores the snapshot before it, and the incident says that more is lost.",
                    vault -> {
                        vault.warmSteps();
                        Manifest before = vault.buckets().listed(DR).getFirst();
                        vault.awaitProof(before.id());
                        vault.proveNewSnapshot();
                        vault.damageNewerThan(before);
                        vault.loseHome();
                        vault.awaitEnd(Outcome.COMPLETED);
                    }, movedOver("DOWN").and(finding("damaged|corrupt|hash|not whole"))),
            existing("route53-down", "The home region fails while Route 53's control plane refuses all calls.",
                    "The DR region takes over. The flag alone turns the clients, and the incident says that the weights"
                            + " are unchanged.",
                    vault -> {
                        vault.aws().refuse("route53");
                        vault.loseHome();
                        vault.awaitEnd(Outcome.COMPLETED);
                    }, turnedByFlagAlone()),
            existing("killed-mid-promotion",
                    "The home region fails, and the function that promotes is killed in the middle of the restore.",
                    "The step is begun again and completes.", vault -> {
                        vault.warmSteps();
                        vault.killInPromotion();
                        vault.loseHome();
                        vault.awaitEnd(Outcome.COMPLETED);
                    }, failedOver("DOWN").and(takenUpAgain())),
            existing("leader-change-mid-snapshot",
                    "The leader is killed while a snapshot is read from it over a slow link.",
                    "The snapshot is taken again from the new leader, and no damaged one is listed.", vault -> {
                        String snapshot = vault.beginSlowSnapshot();
                        vault.event("kill -9 for the leader that is being read, " + vault.killLeader());
                        vault.mendAll();
                        vault.awaitTakenAgain(snapshot);
                    }, nothingMoved().and(nothingLost())),
            LivedInScenario.LIVED_IN);
}
