package io.vaultdr.rehearsal;

import static io.vaultdr.rehearsal.Expectation.finding;
import static io.vaultdr.rehearsal.Expectation.movedOver;
import static io.vaultdr.rehearsal.Expectation.notMoved;
import static io.vaultdr.rehearsal.Expectation.nothingLost;
import static io.vaultdr.rehearsal.Expectation.nothingMoved;
import static io.vaultdr.rehearsal.Expectation.outcome;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Outcome;
import io.vaultdr.model.StepName;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proof.Reason;
import io.vaultdr.vault.Login;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Backups, proofs, drills and logins. */
final class BackupScenarios {
    /** This scenario needs a server with a static seal. */
    static final String WRONG_KEY = "wrong-key";

    private static final String VAULT = VaultConfig.VAULT;

    /** The alarm of a snapshot that can't be restored. */
    private static final String REFUTED = VaultConfig.name("proof-refuted");

    /** The alarm of a retention that has stopped deleting. */
    private static final String FROZEN = VaultConfig.name("retention-frozen");

    private BackupScenarios() {}

    static final List<Scenario<ExistingVault>> ALL = List.of(
            quiet("prove", "A snapshot is taken. A function restores it into a server of its own and reads it back.",
                    "The snapshot is proven.", BackupScenarios::prove),
            quiet("damaged-in-bucket", "A proven snapshot is damaged in its bucket, and proven again.",
                    "The new proof names the damage, and people are paged.", BackupScenarios::damagedInBucket),
            quiet(WRONG_KEY, "The key of the seal isn't the one with which the snapshot was sealed. Later it is.",
                    "The proof names the key, and people are paged. With the right key the same snapshot is proven.",
                    BackupScenarios::wrongKey),
            quiet("poisoned-backup",
                    "Three snapshots are proven. Then somebody unmounts the secret engines of four teams, and the next"
                            + " snapshot is proven without them.",
                    "Retention notices the loss, pages people and deletes nothing. It goes on when a person has accepted"
                            + " the loss.",
                    BackupScenarios::poisonedBackup),
            Scenario.existing("rotated-login",
                    "The secret ids of all logins are destroyed, except the one by which new ones are issued."
                            + " RotateLogins issues new ones. Then the newer snapshots are damaged, and the home region"
                            + " fails.",
                    "The DR region takes over with the oldest snapshot and the logins that belong to it. RotateLogins"
                            + " issues the logins that the restored server doesn't know, and snapshots go on.",
                    BackupScenarios::rotatedLogin, movedOver("DOWN").and(finding("damaged|corrupt|hash|not whole"))),
            quiet("archive",
                    "A snapshot that is a hundred days old is moved to DEEP_ARCHIVE, and an operator brings it back. (S3"
                            + " would need up to twelve hours for that.)",
                    "It can't be proven in the archive, and the proof says so. It is proven as soon as it is back.",
                    BackupScenarios::archive),
            Scenario.existing("drill",
                    "An operator runs a drill and checks its report. Later nobody can reach home, a person is asked, and"
                            + " an operator runs another drill.",
                    "The drill meets its goals. Its report is genuine, and a changed report isn't. The second drill is"
                            + " refused.",
                    BackupScenarios::drill, notMoved().and(outcome(Outcome.RECOVERED)).and(nothingLost())),
            quiet("secret-lost", "Somebody deletes a secret with all its versions.",
                    "An operator recovers only this secret from a proven snapshot: into a file, and to its path. Other"
                            + " secrets stay as they are.",
                    BackupScenarios::secretLost));

    /** A scenario in which nothing moves, and clients lose nothing. */
    private static Scenario<ExistingVault> quiet(String name, String what, String expected,
            Scenario.Play<ExistingVault> play) {
        return Scenario.existing(name, what, expected, play, nothingMoved().and(nothingLost()));
    }

    private static void prove(ExistingVault vault) throws Exception {
        Manifest taken = vault.takeSnapshot();
        Proof proof = vault.awaitProof(taken.id());
        vault.check("the snapshot is proven", proof.proven());
        vault.check("the proof is of the same archive", proof.sha256().equals(Optional.of(taken.sha256()))
                && proof.clusterId().equals(Optional.of(taken.clusterId())));
        vault.check("administrators could log in", proof.wayIn().equals(Optional.of(Proof.WayIn.LOGIN)));
    }

    private static void damagedInBucket(ExistingVault vault) throws Exception {
        Manifest taken = vault.takeSnapshot();
        vault.check("it was proven before", vault.awaitProof(taken.id()).proven());
        vault.damage(taken);
        vault.check("refuted as damaged", refuted(vault.proveAgain(taken.id()), Reason.ARCHIVE_DAMAGED));
        vault.awaitPage(REFUTED);
    }

    private static void wrongKey(ExistingVault vault) throws Exception {
        vault.replaceSealKey();
        Manifest taken = vault.takeSnapshot();
        vault.check("the wrong key is named", refuted(vault.awaitProof(taken.id()), Reason.SEAL_KEY_WRONG));
        vault.awaitPage(REFUTED);
        vault.restoreSealKey();
        vault.check("the right key opens it", vault.proveAgain(taken.id()).proven());
    }

    /** The snapshot without the engines is proven like the others. Only its counts show the loss. */
    private static void poisonedBackup(ExistingVault vault) throws Exception {
        List<String> teams = List.of("team-1", "team-2", "team-3", "team-4");
        for (String team : teams) {
            vault.mountSecrets(team);
            for (int key = 1; key <= 6; key++) {
                vault.writeSecret(team, "key-" + key, Map.of("value", team + " " + key));
            }
        }
        boolean proven = true;
        for (int i = 0; i < 3; i++) {
            proven &= vault.proveNewSnapshot().proven();
        }
        vault.check("three snapshots are proven", proven);
        vault.note(Tone.BAD, "somebody unmounts " + teams);
        for (String team : teams) {
            vault.home("DELETE", "sys/mounts/" + team).expect();
        }
        Proof emptied = vault.proveNewSnapshot();
        vault.check("the snapshot without the engines is proven", emptied.proven());

        Set<String> before = listed(vault);
        Operator operator = vault.operator();
        Set<String> going = ids(operator.run("retention", VAULT, "--dry-run", "--json"), "deleted");
        vault.check("some snapshots are due to be deleted", !going.isEmpty());
        Operator.Ran frozen = operator.run("retention", VAULT, "--now");
        vault.check("Retention stopped deleting", frozen.exit() == 1 && frozen.says("SECRET_ENGINES"));
        vault.awaitPage(FROZEN);
        vault.check("nothing was deleted", listed(vault).containsAll(before));

        Operator.Ran accepted = operator.run("retention", "accept", VAULT, "--reason", "the teams have left");
        vault.check("a person could accept the loss", accepted.exit() == 0);
        vault.note(Tone.GOOD, "a person accepts the loss");
        Operator.Ran goesOn = operator.run("retention", VAULT, "--now", "--json");
        Set<String> gone = ids(goesOn, "deleted");
        vault.check("the snapshots that are due are deleted",
                goesOn.exit() == 0 && gone.containsAll(going) && gone.stream().noneMatch(vault.buckets()::anyLeft));
        before.removeIf(one -> gone.contains(one.substring(one.indexOf('/') + 1)));
        vault.check("the other snapshots are there",
                before.contains(VaultConfig.DR + "/" + emptied.id()) && listed(vault).containsAll(before));
    }

    /** The ids in a list of Retention's answer. */
    private static Set<String> ids(Operator.Ran retention, String list) {
        return new TreeSet<>(retention.json().path(list).findValuesAsText("id"));
    }

    /** All listed snapshots, as {@code region/id}. */
    private static Set<String> listed(ExistingVault vault) {
        return Buckets.REGIONS.stream()
                .flatMap(
                        region -> vault.buckets().listed(region).stream().map(manifest -> region + "/" + manifest.id()))
                .collect(Collectors.toSet());
    }

    private static void rotatedLogin(ExistingVault vault) throws Exception {
        Manifest oldest = vault.buckets().listed(VaultConfig.DR).getLast();
        vault.awaitProof(oldest.id());
        // Now, because a dry run keeps the newest snapshot that it has fetched.
        vault.warmSteps();
        Map<String, String> old = oldest.needs().login();
        Map<String, String> others = new TreeMap<>(old);
        boolean destroyed = others.remove(Login.Intent.ROTATE.toString()) != null;
        for (Map.Entry<String, String> login : others.entrySet()) {
            String accessors = "auth/vault-dr/role/vault-dr-" + login.getKey();
            Map<String, String> accessor = Map.of("secret_id_accessor", login.getValue());
            vault.home("POST", accessors + "/secret-id-accessor/destroy", accessor).expect();
            destroyed &= vault.home("POST", accessors + "/secret-id-accessor/lookup", accessor).status() == 404;
        }
        vault.check("home doesn't know the old secret ids", destroyed);
        vault.note(Tone.BAD, "the secret ids of " + others.keySet() + " are destroyed at home");
        JsonNode rotated = vault.scheduled(VaultConfig.HOME, "rotate-logins");
        vault.check("RotateLogins issued new secret ids",
                rotated.path("result").asText().equals("DONE") && replaced(rotated).equals(others.keySet()));

        Manifest newer = vault.takeSnapshot();
        vault.check("the newer snapshot has the new logins", newer.needs().login().keySet().equals(old.keySet())
                && Collections.disjoint(newer.needs().login().values(), others.values()));
        vault.check("the newer snapshot is proven with its logins", vault.awaitProof(newer.id()).proven());
        vault.check("the oldest snapshot is proven with its logins", vault.proveAgain(oldest.id()).proven());

        vault.damageNewerThan(oldest);
        vault.loseHome();
        vault.awaitEnd(Outcome.COMPLETED);
        vault.check("the oldest snapshot was restored", vault.ledger()
                .incidents(1)
                .stream()
                .map(incident -> incident.steps().get(StepName.PROMOTE))
                .anyMatch(promoted -> promoted != null && oldest.id().equals(promoted.result().get("snapshot"))));

        JsonNode repaired = vault.scheduled(VaultConfig.DR, "rotate-logins");
        vault.check("RotateLogins issued secret ids in the DR region", replaced(repaired).equals(others.keySet()));
        vault.check("snapshots go on in the DR region",
                vault.scheduled(VaultConfig.DR, "take-snapshot").path("outcome").asText().equals("COMMITTED"));
    }

    /** The logins whose secret ids the server didn't know. */
    private static Set<String> replaced(JsonNode rotation) {
        return rotation.path("logins")
                .properties()
                .stream()
                .filter(login -> login.getValue().asText().equals("UNKNOWN"))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static void archive(ExistingVault vault) throws Exception {
        Manifest first = vault.buckets().listed(VaultConfig.DR).getLast();
        Manifest old = vault.buckets().copyDatedBack(first, Duration.ofDays(100));
        vault.note(Tone.SOFT, old.id() + " is a copy of " + first.id() + ", dated back by a hundred days");
        vault.awaitProof(old.id());
        // The newest three stay out of the archive.
        vault.takeSnapshot();
        vault.proveNewSnapshot();

        Set<String> archived = ids(vault.operator().run("retention", VAULT, "--now", "--json"), "archived");
        vault.check("Retention marked the snapshot for the archive", archived.equals(Set.of(old.id())));
        vault.check("S3 archived it in every bucket",
                Buckets.REGIONS.stream()
                        .allMatch(region -> vault.aws()
                                .moveTagged(region, Buckets.name(region))
                                .equals(List.of(old.archiveKey()))));
        vault.note(Tone.BAD, old.id() + " is in DEEP_ARCHIVE");
        Proof frozen = vault.proveAgain(old.id());
        vault.check("the proof says that it is archived", frozen.reason().equals(Optional.of(Reason.ARCHIVE_FROZEN)));

        Operator.Ran thaw = vault.operator().run("snapshots", "thaw", old.id());
        vault.check("the command asked S3 to bring it back", thaw.exit() == 0 && thaw.says("DEEP_ARCHIVE"));
        vault.note(Tone.SOFT, "it is back at once; S3 needs hours");
        vault.check("it is proven when it is back", vault.awaitProof(old.id(), Optional.of(frozen)).proven());
    }

    private static void drill(ExistingVault vault) throws Exception {
        Operator operator = vault.operator();
        Operator.Ran drill = operator.run("drill", VAULT);
        vault.check("the drill met its goals", drill.exit() == 0 && drill.says("MET"));
        String place = drill.lines()
                .stream()
                .filter(line -> line.matches("report +s3://.*"))
                .map(line -> line.replaceFirst("report +s3://", ""))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the drill has no report"));
        vault.check("the report is locked for a year",
                vault.buckets()
                        .lockedUntil(place)
                        .filter(until -> until.isAfter(Instant.now().plus(Duration.ofDays(364))))
                        .isPresent());
        Path report = vault.buckets().fetch(place, operator.folder().resolve("report.json"));
        Path signature = vault.buckets().fetch(place + ".sig", operator.folder().resolve("report.json.sig"));
        String key = vault.drillKey();
        vault.check("the report is genuine", operator.run("drill", "verify", "report.json", "--key", key).exit() == 0);
        Path changed = report.resolveSibling("changed.json");
        Files.writeString(changed, Files.readString(report).replace("\"met\" : true", "\"met\" : false"));
        Files.copy(signature, report.resolveSibling("changed.json.sig"));
        Operator.Ran altered = operator.run("drill", "verify", "changed.json", "--key", key);
        vault.check("a changed report isn't genuine", altered.exit() == 1 && altered.says("goals"));

        vault.event("the DR region and the witness region lose their links to home");
        vault.cut(VaultConfig.DR, VaultConfig.WITNESS);
        vault.awaitQuestion();
        Operator.Ran beside = operator.run("drill", VAULT);
        vault.check("the second drill is refused", beside.exit() == 1 && beside.says("REFUSED"));
        vault.mendAll();
        vault.awaitEnd(Outcome.RECOVERED);
    }

    private static void secretLost(ExistingVault vault) throws Exception {
        String path = "secret/team/db";
        Map<String, String> newest = Map.of("user", "app", "password", "the-second-one");
        vault.mountSecrets("secret");
        vault.writeSecret("secret", "team/db", Map.of("user", "app", "password", "the-first-one"));
        vault.writeSecret("secret", "team/db", newest);
        vault.writeSecret("secret", "team/api", Map.of("key", "another"));
        Proof proof = vault.proveNewSnapshot();
        vault.check("a snapshot with the secret is proven", proof.proven());
        JsonNode otherSecret = otherSecret(vault);
        vault.note(Tone.BAD, "somebody deletes " + path + " with all its versions");
        vault.home("DELETE", "secret/metadata/team/db").expect();
        vault.check("the secret is gone from the cluster",
                vault.home("GET", "secret/metadata/team/db").status() == 404);

        Operator operator = vault.operator();
        Operator.Ran file = operator.run("restore", "--only", path, "--from", proof.id(), "--to", "db.json", VAULT);
        Path recovered = operator.folder().resolve("db.json");
        vault.check("a private file has both versions",
                file.exit() == 0
                        && PosixFilePermissions.toString(Files.getPosixFilePermissions(recovered)).equals("rw-------")
                        && Json.MAPPER.readTree(recovered.toFile()).path("versions").size() == 2);
        Operator.Ran back = operator.run("restore", "--only", path, "--from", proof.id(), "--write-back",
                "--yes-write-back", path, VAULT);
        vault.check("its newest version is back at its path",
                back.exit() == 0 && vault.home("GET", "secret/data/team/db")
                        .data()
                        .path("data")
                        .equals(Json.MAPPER.valueToTree(newest)));
        vault.check("another secret is unchanged", otherSecret.equals(otherSecret(vault)));
        vault.check("no value was printed", !file.says("the-second-one") && !back.says("the-second-one"));
    }

    /** Another secret: its value, its versions and their times. */
    private static JsonNode otherSecret(ExistingVault vault) {
        return vault.home("GET", "secret/data/team/api").expect().data();
    }

    private static boolean refuted(Proof proof, Reason reason) {
        return proof.verdict() == Proof.Verdict.REFUTED && proof.reason().equals(Optional.of(reason));
    }
}
