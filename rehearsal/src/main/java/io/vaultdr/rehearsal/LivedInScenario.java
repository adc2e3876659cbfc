package io.vaultdr.rehearsal;

import static io.vaultdr.rehearsal.Expectation.failedOver;
import static io.vaultdr.rehearsal.Expectation.finding;
import static io.vaultdr.rehearsal.Expectation.paged;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Outcome;
import io.vaultdr.model.Side;
import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.snapshot.Manifest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;

/** The cluster is used by several applications, and each says what it experienced. */
record LivedInScenario(ExistingVault vault, Postgres database) {
    private static final String AUDITOR = "auditor";
    private static final String TENANT = "tenant";
    private static final String DATABASE_USER = "database user";
    private static final String ENCRYPTION = "encryption";
    private static final String BATCH_JOB = "batch job";
    private static final String BALANCER = "load balancer";

    /** The name of home's load balancer, which each server announces as its own address. */
    private static final String BALANCERS_NAME = "https://home." + VaultServers.DOMAIN + ":8200";

    private static final String UNSEAL = "sys/namespaces/tenant/unseal";
    private static final String SECRET = "tenant/own/api";
    private static final String LIMITED = "batch/after-the-failover";
    private static final int LIMIT = 5;

    /**
     * Longer than the proof takes. The server of a proof can reach the database here, unlike on AWS, and would delete
     * the user when the lease ends.
     */
    private static final Duration LEASE = Duration.ofSeconds(60);

    static final Scenario<ExistingVault> LIVED_IN = new Scenario<>("lived-in",
            "The home region fails, and its cluster is one as people have it: an audit log, a tenant with a seal of its"
                    + " own, users in a database, a rotated encryption key, a quota, and servers that announce the name"
                    + " of a load balancer. (There is no external plugin.)",
            "The DR region takes over, and the report says what each application experienced. The tenant is sealed until"
                    + " its owner unseals it. A database user is deleted whose lease was renewed after the snapshot. Data"
                    + " can't be read that was encrypted with a newer key.",
            ExistingVault.on("automatic", LivedInScenario::configuration), LivedInScenario::play,
            failedOver("DOWN").and(finding("deleted in the live databases: database/ 1"))
                    .and(finding("Versions of Transit keys .*transit/ 1"))
                    .and(finding("bao namespace unseal tenant/"))
                    .and(paged("some namespaces are sealed")));

    private static String configuration(Side side, Path shared) {
        // The same device with another description on each side. OpenBao wouldn't start with that after a restore.
        String audit = """
                audit "file" "file" {
                  description = "requests of %s"
                  options { file_path = "%s" }
                }
                """.formatted(side, shared.resolve(auditLog(side)));
        return side == Side.HOME ? "api_addr = \"" + BALANCERS_NAME + "\"\n" + audit : audit;
    }

    private static String auditLog(Side side) {
        return side + "-audit.log";
    }

    private static void play(ExistingVault vault) throws Exception {
        try (var database = Postgres.start(vault.shared("postgres"))) {
            new LivedInScenario(vault, database).play();
        }
    }

    private void play() throws Exception {
        vault.warmSteps();
        String share = tenant();
        vault.home("POST", "sys/mounts/batch", Map.of("type", "kv")).expect();
        vault.home("POST", "sys/quotas/rate-limit/batch", Map.of("path", "batch/", "rate", LIMIT, "interval", "10s"))
                .expect();
        vault.home("POST", "sys/mounts/transit", Map.of("type", "transit")).expect();
        vault.home("POST", "transit/keys/orders", Map.of()).expect();
        String old = encrypted();
        connectDatabase();
        JsonNode user = vault.home("GET", "database/creds/orders").expect().body();
        boolean letIn = letsIn(user);
        Manifest taken = vault.takeSnapshot();

        vault.home("POST", "sys/leases/renew", Map.of("lease_id", user.path("lease_id").asText(), "increment", 3_600))
                .expect();
        vault.home("POST", "transit/keys/orders/rotate", Map.of()).expect();
        String newer = encrypted();
        vault.note(Tone.PLAIN, "since the snapshot a lease was renewed and a key rotated");
        vault.check("the snapshot is proven", vault.awaitProof(taken.id()).proven());
        boolean announced = vault.home("GET", "sys/leader")
                .body()
                .path("leader_address")
                .asText()
                .equals(BALANCERS_NAME);
        // The schedule may have taken a snapshot with the new key.
        vault.damageNewerThan(taken);
        vault.loseHome();
        vault.awaitEnd(Outcome.COMPLETED);

        vault.application(BALANCER, announced,
                "its name was the only address that home's servers announced; their leader was found");
        boolean limited = IntStream.rangeClosed(0, LIMIT).anyMatch(_ -> dr("GET", LIMITED, Map.of()) == 429);
        vault.application(BATCH_JOB, limited,
                limited ? "is limited to " + LIMIT + " requests in 10 s, as before" : "has no quota any more");
        boolean audited = Files.readString(vault.shared(auditLog(Side.DR))).contains(LIMITED);
        vault.application(AUDITOR, audited,
                audited ? "finds the requests of the DR side in its own log" : "finds no requests of the DR side");
        boolean reads = dr("POST", "transit/decrypt/orders", Map.of("ciphertext", old)) == 200;
        boolean lost = dr("POST", "transit/decrypt/orders", Map.of("ciphertext", newer)) == 400;
        vault.application(ENCRYPTION, reads && lost,
                (reads ? "reads" : "can't read") + " what it encrypted before the snapshot, "
                        + (lost ? "but not" : "and") + " what it encrypted with the key's newer version");
        reopen(share);
        awaitDeletion(user, letIn);
    }

    /** Makes a tenant with a secret; returns the share that unseals it. */
    private String tenant() throws Exception {
        String share = vault
                .home("POST", "sys/namespaces/tenant",
                        Map.of("seal", "seal \"shamir\" {\n shares = 1\n threshold = 1\n}"))
                .expect()
                .data()
                .at("/key_shares/0")
                .asText();
        // It is sealed at first.
        vault.home("POST", UNSEAL, Map.of("key", share)).expect();
        vault.awaitThat("home has a tenant with a seal of its own",
                () -> vault.home("POST", "tenant/sys/mounts/own", Map.of("type", "kv")).status() == 204);
        vault.home("POST", SECRET, Map.of("key", "the tenant's")).expect();
        return share;
    }

    private void reopen(String share) throws Exception {
        int shut = dr("GET", SECRET, Map.of());
        vault.call(Side.DR, "POST", UNSEAL, Map.of("key", share)).expect();
        vault.awaitThat("the tenant's owner unsealed it", Duration.ofSeconds(30),
                () -> dr("GET", SECRET, Map.of()) == 200);
        vault.application(TENANT, shut == 503,
                "got " + shut + " for its secret until its owner unsealed it with the old share");
    }

    private String encrypted() {
        return vault.home("POST", "transit/encrypt/orders", Map.of("plaintext", "b3JkZXI="))
                .expect()
                .data()
                .path("ciphertext")
                .asText();
    }

    private void connectDatabase() {
        vault.home("POST", "sys/mounts/database", Map.of("type", "database")).expect();
        vault.home("POST", "database/config/orders",
                Map.of("plugin_name", "postgresql-database-plugin", "allowed_roles", "orders", "connection_url",
                        "postgresql://{{username}}:{{password}}@127.0.0.1:" + database.port()
                                + "/postgres?sslmode=disable",
                        "username", Postgres.ADMIN, "password", database.password()))
                .expect();
        vault.home("POST", "database/roles/orders",
                Map.of("db_name", "orders", "default_ttl", LEASE.toSeconds(), "max_ttl", "24h", "creation_statements",
                        "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'"))
                .expect();
    }

    private boolean letsIn(JsonNode credentials) {
        return database.lets(credentials.at("/data/username").asText(), credentials.at("/data/password").asText());
    }

    /** The restored server knows the lease as it was in the snapshot, and ends it. */
    private void awaitDeletion(JsonNode user, boolean letIn) throws Exception {
        vault.awaitThat("the database doesn't let its user in any more", LEASE.plusSeconds(30), () -> !letsIn(user));
        boolean again = letsIn(vault.call(Side.DR, "GET", "database/creds/orders", Map.of()).expect().body());
        vault.application(DATABASE_USER, letIn && again,
                "was deleted in the live database, although its lease had been renewed for an hour; a new user "
                        + (again ? "is let in" : "isn't let in either"));
    }

    private int dr(String method, String path, Map<String, ?> body) {
        return vault.call(Side.DR, method, path, body).status();
    }
}
