package io.vaultdr.workflow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.aws.S3Bucket;
import io.vaultdr.model.Failure;
import io.vaultdr.model.VaultId;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings.Bucket;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.testing.BaoServer;
import io.vaultdr.testing.Environment;
import io.vaultdr.testing.Moto;
import io.vaultdr.vault.Login;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Promote, Verify and Grow on real servers. */
class PromotionIT extends PromotionCases {
    @Test
    void restoresTheNewestVerifiesItAndGrowsToVoters() {
        Map<String, String> promoted = run(promote(clients, this::command));

        assertEquals("DONE", promoted.get(Promote.DECISION));
        assertEquals(newer.manifest().id(), promoted.get(Promote.SNAPSHOT));
        assertEquals(List.of("restart"), commands);
        String findings = String.join("\n", incident().findings());
        assertTrue(findings.contains("Lost: writes after 2026-03-01T02:45:00Z"), findings);
        assertTrue(findings.contains("Valid again"), findings);

        Map<String, String> verified = run(new Verify(dr, leaders, login(), CLOCK));
        assertEquals("1", verified.get("written"));

        Group group = new Group();
        Map<String, String> grown = run(new Grow(dr, group, leaders, login()));
        assertEquals("3", grown.get("voters"));
        assertEquals(List.of("suspend", "want 3", "resume"), group.calls);
        assertEquals(promoted, run(promote(clients, this::command)));
    }

    /** Makes a namespace with a seal of its own, which one key share opens; the share. */
    private String sealable(String path) {
        return source.call("POST", path, Map.of("seal", "seal \"shamir\" {\n  shares = 1\n  threshold = 1\n}"))
                .expect()
                .data()
                .path("key_shares")
                .path(0)
                .asText();
    }

    /** By the very calls that the incident names. */
    @Test
    void tenantsWithASealOfTheirOwnAreNamedUntilPeopleOpenThem() throws Exception {
        source.call("POST", "sys/namespaces/teams", Map.of()).expect();
        Map<String, String> shares = Map.of("tenant/", sealable("sys/namespaces/tenant"), "a/",
                sealable("teams/sys/namespaces/a"));
        Stored taken = take("nonce-3", Instant.parse("2026-03-01T02:50:00Z"));
        ObjectNode manifest = Json.MAPPER.valueToTree(taken.manifest());
        ((ObjectNode) manifest.path("needs")).putArray("sealedNamespaces").add("tenant/").add("teams/a/");
        put(new Stored(taken.archive(), Json.MAPPER.treeToValue(manifest, Manifest.class)));

        run(promote(clients, this::command));
        Map<String, String> verified = run(new Verify(dr, leaders, login(), CLOCK));

        assertEquals("tenant/, teams/a/", verified.get(Verify.SEALED));
        BaoServer node = standby.nodes().getFirst();
        assertEquals(200, node.health());
        assertEquals(503, node.call("GET", "tenant/sys/mounts", source.rootToken(), null).status());
        List<String> calls = Pattern.compile("bao (namespace unseal [^;]+?)[;.]")
                .matcher(String.join("\n", incident().findings()))
                .results()
                .map(call -> call.group(1))
                .toList();
        assertEquals(2, calls.size(), incident().findings()::toString);
        for (String call : calls) {
            List<String> command = new ArrayList<>(List.of(Environment.bao().toString()));
            command.addAll(List.of(call.split(" ", -1)));
            command.add(Objects.requireNonNull(shares.get(command.getLast())));
            ProcessBuilder bao = new ProcessBuilder(command).redirectErrorStream(true);
            bao.environment().putAll(Map.of("BAO_ADDR", node.address().toString(), "BAO_TOKEN", source.rootToken()));
            Process process = bao.start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, process.waitFor(), said);
        }
        for (String namespace : List.of("tenant/", "teams/a/")) {
            assertEquals(200, node.call("GET", namespace + "sys/mounts", source.rootToken(), null).status());
        }
        aws.s3(REGION).deleteObject(it -> it.bucket(BUCKET).key(Manifest.key(taken.manifest().id())));
    }

    @Test
    void prefersTheNewestProvenOneAndSaysWhy() {
        proofs().write(proof(older.manifest().id()));
        Map<String, String> asked = run(promote(clients, this::command));

        // It would lose more than was accepted, so a person says.
        assertEquals("ASK", asked.get(Promote.DECISION));
        assertEquals(older.manifest().id(), asked.get(Promote.SNAPSHOT));
        String why = String.join("\n", incident().findings());
        assertTrue(why.contains(older.manifest().id() + " is chosen: it is the newest proven"), why);
        assertTrue(why.contains("newer and not proven: " + newer.manifest().id()), why);
        aws.s3(REGION).deleteObject(it -> it.bucket(BUCKET).key(Proof.key(older.manifest().id())));
    }

    /** Home was upgraded and the DR node wasn't: it would take the newest snapshot and never serve. */
    @Test
    void passesOverWhatTheNodeWouldNeverServe() throws Exception {
        ObjectNode upgraded = Json.MAPPER.valueToTree(newer.manifest());
        ((ObjectNode) upgraded.get("needs")).put("version", "99.1.0");
        put(Manifest.key(newer.manifest().id()), Json.MAPPER.writeValueAsBytes(upgraded));

        Map<String, String> asked = run(promote(clients, this::command));

        assertEquals("ASK", asked.get(Promote.DECISION));
        assertEquals(older.manifest().id(), asked.get(Promote.SNAPSHOT));
        String why = incident().approval().toString();
        assertTrue(why.contains("To lose less, do this before you approve") && why.contains("install 99.1.0"), why);
        assertEquals(501, standby.nodes().getFirst().health());
        Failure rehearsed = assertThrows(Failure.Terminal.class,
                () -> new StepRunner(ledger, CLOCK).run(promote(clients, this::command), Fixture.dryRun(), deadline()));
        assertTrue(rehearsed.seen().contains("install 99.1.0"), rehearsed::toString);
    }

    @Test
    void leavesANodeAloneThatSomebodyElseInitialised() {
        standby.nodes().getFirst().initialize();

        Failure failure = assertThrows(Failure.Terminal.class, () -> run(promote(clients, this::command)));

        assertTrue(failure.toString().contains("not by this incident"), failure::toString);
        assertEquals(List.of(), commands);
    }

    @Test
    void aDryRunFetchesAndChecksAndLeavesTheNodeBlank() {
        Map<String, String> answer = new StepRunner(ledger, CLOCK).run(promote(clients, this::command),
                Fixture.dryRun(), deadline());

        assertEquals("DONE", answer.get(Promote.DECISION));
        assertEquals(501, standby.nodes().getFirst().health());
        assertTrue(scratch.resolve(newer.manifest().id() + ".snap").toFile().exists());
    }

    @Test
    void aDryRunBeforeTheFirstSnapshotIsDue() {
        S3Bucket none = new S3Bucket(aws, new Bucket(REGION, BUCKET, Moto.ACCOUNT), new VaultId("new"), CLOCK);
        Promote promote = new Promote(ledger, none, proofs(), Optional.empty(),
                new SnapshotPromotion(dr, SnapshotPromotion.Documents.of(Fixture.failover()), clients, this::command),
                Fixture.failover(), () -> NodeConfiguration.UNKNOWN, scratch);

        assertEquals("none yet",
                new StepRunner(ledger, CLOCK).run(promote, Fixture.dryRun(), deadline()).get(Promote.SNAPSHOT));
    }

    /** Nobody can log in to a blank node, but nobody would after the promotion either. */
    @Test
    void aDryRunFindsThatALoginIsMissing() {
        StepRunner runner = new StepRunner(ledger, CLOCK);
        assertEquals(Set.of("nodes"),
                runner.run(new Verify(dr, leaders, login(), CLOCK), Fixture.dryRun(), deadline()).keySet());

        Login elsewhere = Login.by(aws.secretsManager("eu-north-1"));
        Group group = new Group();
        for (Step step : List.of(new Verify(dr, leaders, elsewhere, CLOCK), new Grow(dr, group, leaders, elsewhere))) {
            Failure missing = assertThrows(Failure.Terminal.class,
                    () -> runner.run(step, Fixture.dryRun(), deadline()));
            assertTrue(missing.toString().contains("no such secret"), missing::toString);
        }
    }

    @Test
    void aDryRunOfAPilotLightStartsNothing() {
        standby.nodes().forEach(BaoServer::kill);
        Unlit group = new Unlit();

        Map<String, String> answer = new StepRunner(ledger, CLOCK)
                .run(promote(Optional.of(group), clients, this::command), Fixture.dryRun(), deadline());

        assertEquals("0", answer.get("desired"));
        assertEquals(List.of(), group.calls);
    }
}
