package io.vaultdr.infra.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.testing.Moto;
import io.vaultdr.vault.HttpVaultClients;
import io.vaultdr.vault.HttpVaultClients.Limits;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;

import org.junit.jupiter.api.Test;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** For a cluster that was brought, in one account and in two. */
class SetupScriptIT extends SetupScriptCases {
    /** Variables that would change the server's answers, if the script kept them. */
    private static final Map<String, String> SHELL = Map.of("BAO_FORMAT", "json", "VAULT_FORMAT", "yaml",
            "BAO_NAMESPACE", "team", "BAO_WRAP_TTL", "60s");

    @Test
    void makesLoginsForOneIntentEachThenRepairsAndRotatesThem() throws Exception {
        Run first = run(vault(), SHELL);
        assertEquals(0, first.status(), first.output());
        String secret = stored(HOME, "payments-vault-dr", Intent.SNAPSHOT);
        assertEquals(secret, stored(DR, "payments-dr/it's", Intent.SNAPSHOT));
        Login login = Login.by(moto.clients().secretsManager(HOME));
        assertEquals(login.versions("payments-vault-dr", Intent.of(false)),
                Login.by(moto.clients().secretsManager(DR)).versions("payments-dr/it's", Intent.of(false)));
        assertEquals(Set.of("snapshot", "verify", "grow", "prove", "recover", "rotate", "break-glass"),
                login.versions("payments-vault-dr", Intent.of(false)).keySet());

        loginsDoTheirIntentAndNoMore();

        // A secret that only one region lost is given to both anew, and the old login stays.
        moto.clients()
                .secretsManager(DR)
                .deleteSecret(it -> it.secretId("payments-dr/it's/snapshot").forceDeleteWithoutRecovery(true));
        breakTwoLogins();
        Run second = run(vault(), SHELL);
        assertEquals(0, second.status(), second.output());
        String renewed = stored(DR, "payments-dr/it's", Intent.SNAPSHOT);
        assertEquals(renewed, stored(HOME, "payments-vault-dr", Intent.SNAPSHOT));
        assertFalse(renewed.equals(secret));
        assertTrue(second.output().contains("credentials of vault-dr-recover: unchanged"), second.output());
        bothLoginsWorkAgain(second);

        // One region alone, as on the lowest stage, and new logins although the old ones work.
        Run rotated = run(alone(), Map.of("ROTATE", "1"));
        assertEquals(0, rotated.status(), rotated.output());
        assertEquals(renewed, stored(DR, "payments-dr/it's", Intent.SNAPSHOT));
        assertFalse(stored(HOME, "payments-vault-dr", Intent.SNAPSHOT).equals(renewed));

        String arguments = Files.readString(directory.resolve("arguments"));
        assertTrue(arguments.contains("secretsmanager create-secret"));
        for (String value : List.of(secret, renewed)) {
            String id = value.replaceAll(".*\"secret_id\": \"([^\"]*)\".*", "$1");
            assertEquals(36, id.length());
            for (String shown : List.of(arguments, first.output(), second.output(), rotated.output())) {
                assertFalse(shown.contains(id));
            }
        }
    }

    /** One gets a wrong secret id, which is tried often enough to lock it. The other is deleted in one region. */
    private static void breakTwoLogins() {
        SecretsManagerClient home = moto.clients().secretsManager(HOME);
        SecretsManagerClient dr = moto.clients().secretsManager(DR);
        String wrong = stored(HOME, "payments-vault-dr", Intent.GROW).replaceFirst("\"secret_id\": \"....",
                "\"secret_id\": \"0000");
        home.putSecretValue(it -> it.secretId("payments-vault-dr/grow").secretString(wrong));
        dr.putSecretValue(it -> it.secretId("payments-dr/it's/grow").secretString(wrong));
        dr.deleteSecret(it -> it.secretId("payments-dr/it's/verify").recoveryWindowInDays(7L));

        for (int attempt = 0; attempt < 6; attempt++) {
            assertThrows(Failure.class, () -> logIn(Intent.GROW));
        }
    }

    private static void bothLoginsWorkAgain(Run second) {
        assertTrue(second.output().contains("was scheduled for deletion, restored"), second.output());
        for (Intent intent : List.of(Intent.GROW, Intent.VERIFY)) {
            assertEquals(stored(HOME, "payments-vault-dr", intent), stored(DR, "payments-dr/it's", intent));
            logIn(intent);
        }
    }

    private static void logIn(Intent intent) {
        VaultSettings.Cluster home = vault().home();
        VaultClient node = new HttpVaultClients(any -> Optional.empty(), Limits.DEFAULT).at(home, home.address());
        Login.by(moto.clients().secretsManager(HOME)).to(home, node, intent).close();
    }

    @Test
    void theCopysAccountGetsTheProversLoginsAndNoOther() throws Exception {
        String copy = "444455556666";
        VaultSettings apart = settings(VaultSettings.Stage.PROVEN, Optional.empty(), List
                .of(new VaultSettings.Bucket(HOME, "home", Moto.ACCOUNT), new VaultSettings.Bucket(DR, "copy", copy)));
        Map<String, String> profiles = new TreeMap<>(profiles(copy));

        Run unnamed = run(apart, profiles);
        assertEquals(1, unnamed.status());
        assertTrue(unnamed.output().contains("profile of account " + copy), unnamed.output());
        profiles.put("COPY_PROFILE", "base");
        Run wrong = run(apart, profiles);
        assertEquals(1, wrong.status());
        assertTrue(wrong.output().contains("to account " + Moto.ACCOUNT), wrong.output());

        profiles.put("COPY_PROFILE", "copy");
        Run first = run(apart, profiles);
        assertEquals(0, first.status(), first.output());
        try (SecretsManagerClient there = secretsOf(copy)) {
            for (Intent intent : VaultSetup.COPIED) {
                String name = "payments-vault-dr/" + intent;
                var stored = there.getSecretValue(it -> it.secretId(name));
                assertEquals(stored(HOME, "payments-vault-dr", intent), stored.secretString(), name);
                assertTrue(stored.secretString().contains(stored.versionId()), "by its accessor");
            }
            assertEquals(3, there.listSecrets().secretList().size());
        }
        Run second = run(apart, profiles);
        assertEquals(0, second.status(), second.output());
        assertTrue(second.output().contains("vault-dr-prove: unchanged"), second.output());
        assertTrue(second.output().contains("vault-dr-grow: unchanged"), second.output());
    }

    /** Profiles of both accounts; the second by a role, as people sign in. */
    private static Map<String, String> profiles(String account) throws IOException {
        Path credentials = Files.writeString(directory.resolve("credentials"),
                "[base]\naws_access_key_id = test\naws_secret_access_key = test\n");
        Path config = Files.writeString(directory.resolve("config"),
                "[profile copy]\nsource_profile = base\nrole_arn = arn:aws:iam::" + account + ":role/operator\n");
        return Map.of("AWS_SHARED_CREDENTIALS_FILE", credentials.toString(), "AWS_CONFIG_FILE", config.toString());
    }

    private static SecretsManagerClient secretsOf(String account) {
        return SecretsManagerClient.builder()
                .region(Region.of(DR))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .overrideConfiguration(it -> it.putHeader("x-moto-account-id", account))
                .build();
    }

    private static void loginsDoTheirIntentAndNoMore() throws IOException {
        VaultSettings.Cluster home = vault().home();
        VaultClient node = new HttpVaultClients(any -> Optional.empty(), Limits.DEFAULT).at(home, home.address());
        Login login = Login.by(moto.clients().secretsManager(HOME));
        try (Login.Session session = login.to(home, node, Intent.SNAPSHOT)) {
            Secret token = session.token();
            assertTrue(session.version().isPresent());
            node.writeKv(token, "vault-dr", "canary", Map.of("nonce", "n"));
            assertTrue(node.readKv(token, "vault-dr", "canary").isPresent());
            assertEquals(Map.of(), node.auditDevices(token));
            try (InputStream in = node.snapshot(token, Duration.ofSeconds(5), Duration.ofSeconds(5))) {
                assertEquals(0x1f, in.read());
            }
            denied(() -> node.raftConfiguration(token));
            denied(() -> node.writeKv(token, "vault-dr", "verify", Map.of("a", "b")));
        }
        try (Login.Session session = login.to(home, node, Intent.VERIFY)) {
            Secret token = session.token();
            assertTrue(node.readKv(token, "vault-dr", "canary").isPresent());
            node.writeKv(token, "vault-dr", "verify", Map.of("a", "b"));
            denied(() -> node.writeKv(token, "vault-dr", "canary", Map.of("a", "b")));
            denied(() -> node.snapshot(token, Duration.ofSeconds(5), Duration.ofSeconds(5)));
        }
        try (Login.Session session = login.to(home, node, Intent.GROW)) {
            Secret token = session.token();
            assertEquals(1, node.raftConfiguration(token).size());
            assertTrue(node.autopilotState(token).healthy());
            denied(() -> node.readKv(token, "vault-dr", "canary"));
        }
        try (Login.Session session = login.to(home, node, Intent.BREAK_GLASS)) {
            Secret token = session.token();
            for (String path : List.of("sys/mounts", "sys/auth", "sys/policies/acl", "vault-dr/data/canary")) {
                denied(() -> node.read(token, path));
            }
            denied(() -> node.write(token, "auth/token/create", Map.of()));
            assertTrue(node.write(token, "sys/generate-root-token/attempt", Map.of()).path("started").asBoolean());
            node.delete(token, "sys/generate-root-token/attempt");
        }
        login.to(home, node, Intent.PROVE).close();
        assertEquals(200, loginFrom("127.0.0.1", Intent.PROVE));
        assertTrue(loginFrom("127.0.0.2", Intent.PROVE) >= 400, "works on the prover's own machine only");
        assertEquals(200, loginFrom("127.0.0.2", Intent.GROW));
        cluster.call("POST", "sys/mounts/kv", Map.of("type", "kv-v2")).expect();
        try (Login.Session session = login.to(home, node, Intent.RECOVER)) {
            Secret token = session.token();
            // Not there, and not refused.
            assertEquals(Optional.empty(), node.readKv(token, "kv", "team/db"));
            denied(() -> node.readKv(token, "kv", "other"));
            denied(() -> node.writeKv(token, "kv", "team/db", Map.of("a", "b")));
        }
    }

    /** The status of a login from another address of this machine. */
    private static int loginFrom(String address, Intent intent) throws IOException {
        try (HttpClient client = HttpClient.newBuilder().localAddress(InetAddress.getByName(address)).build()) {
            return client.send(HttpRequest.newBuilder(cluster.leader().address().resolve("/v1/auth/vault-dr/login"))
                    .POST(BodyPublishers.ofString(stored(HOME, "payments-vault-dr", intent)))
                    .build(), BodyHandlers.discarding()).statusCode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private static void denied(org.junit.jupiter.api.function.Executable call) {
        assertTrue(assertThrows(Failure.Terminal.class, call).toString().contains("403"));
    }

    @Test
    void withoutATokenItSaysWhatToDo() throws Exception {
        Run run = run(vault(), Map.of("BAO_TOKEN", "nonsense"));
        assertEquals(1, run.status());
        assertTrue(run.output().contains("log in with bao login"), run.output());
    }
}
