package io.vaultdr.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.construct.ServerDocument;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Secret;
import io.vaultdr.model.Side;
import io.vaultdr.model.VaultId;
import io.vaultdr.promotion.Journal;
import io.vaultdr.promotion.NodeCommands.Result;
import io.vaultdr.promotion.NodeCommands.Run;
import io.vaultdr.promotion.SnapshotPromotion;
import io.vaultdr.rehearsal.aws.Machines.CommandResult;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.VaultSettings.Cluster;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.testing.BaoServer;
import io.vaultdr.testing.TestSeal;
import io.vaultdr.vault.HttpVaultClients;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.AuditDevice;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awscdk.App;
import software.amazon.awscdk.Stack;
import software.amazon.awscdk.assertions.Template;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** A home and a DR node whose configurations declare other audit devices, and the documents as they are deployed. */
class AuditAtRestoreIT {
    private static final String DATA = "/opt/openbao/data";
    private static final Clock CLOCK = Clock.systemUTC();
    private static final Map<String, List<String>> DOCUMENTS = new HashMap<>();

    @BeforeAll
    static void synthesise() {
        Stack stack = new Stack(new App(), "documents");
        ServerDocument.restart(stack, "restart", "openbao", DATA);
        ServerDocument.wipe(stack, "wipe", "openbao", DATA);
        ServerDocument.withoutAudit(stack, "without-audit", "openbao", DATA);
        ServerDocument.configuration(stack, "configuration", "openbao");
        JsonNode documents = Json.MAPPER.valueToTree(Template.fromStack(stack).findResources("AWS::SSM::Document"));
        documents.forEach(it -> DOCUMENTS.put(it.at("/Properties/Name").asText(),
                StreamSupport.stream(it.at("/Properties/Content/mainSteps/0/inputs/runCommand").spliterator(), false)
                        .map(JsonNode::asText)
                        .toList()));
    }

    @Test
    void servesWithItsOwnDevicesWhereHomeDeclaresThemOtherwise(@TempDir Path directory) throws Exception {
        try (var vault = new Vault(directory, audit("home's", directory.resolve("home.log")),
                audit("DR's", directory.resolve("dr.log")))) {
            String before = Files.readString(vault.dr.configuration());
            NodeConfiguration reported = Json.MAPPER.readValue(vault.run("configuration").stdout(),
                    NodeConfiguration.class);
            assertEquals(Map.of("file/", new AuditDevice("file", "DR's",
                    Map.of("file_path", directory.resolve("dr.log").toString()), false)), reported.audit());

            vault.promote();

            assertEquals(List.of("configuration", "without-audit", "restart"), vault.ran);
            assertEquals(reported.audit(), vault.devices(vault.dr));
            assertEquals(before, Files.readString(vault.dr.configuration()));
            assertTrue(Files.size(directory.resolve("dr.log")) > 0);
            assertTrue(vault.found.getFirst().contains("audit \"file\" \"file\""), vault.found::toString);
        }
    }

    @Test
    void servesWithoutThemWhereHomeMadeADeviceOfThatNameByApi(@TempDir Path directory) throws Exception {
        try (var vault = new Vault(directory, "unsafe_allow_api_audit_creation = true\n",
                audit("", directory.resolve("audit.log")))) {
            vault.home.call("POST", "sys/audit/file", vault.fleet.rootToken(),
                    Map.of("type", "file", "options", Map.of("file_path", directory.resolve("audit.log").toString())))
                    .expect();
            String before = Files.readString(vault.dr.configuration());

            vault.promote();

            assertEquals(List.of("without-audit", "restart", "without-audit"), vault.ran);
            assertEquals(List.of("file/"), List.copyOf(vault.devices(vault.dr).keySet()),
                    "home's own, which records on");
            assertEquals(before, Files.readString(Path.of(vault.dr.configuration() + ".vault-dr")));
            assertTrue(vault.found.getLast().contains("by API"), vault.found::toString);

            vault.run("wipe");

            assertEquals(before, Files.readString(vault.dr.configuration()));
        }
    }

    private static String audit(String description, Path file) {
        return """
                audit "file" "file" {
                  description = "%s"
                  options { file_path = "%s" }
                }
                """.formatted(description, file);
    }

    /** One server at home that serves, and a blank one at DR. */
    private static final class Vault implements AutoCloseable, Journal {
        private final List<String> ran = new ArrayList<>();
        private final List<String> found = new ArrayList<>();
        private final Map<String, String> remembered = new HashMap<>();
        private final Path directory;
        private final Links links;
        private final VaultServers fleet;
        private final ServerMachines machines;
        private final HttpVaultClients clients;
        private final BaoServer home;
        private final BaoServer dr;

        Vault(Path directory, String atHome, String atDr) throws IOException {
            this.directory = directory;
            links = new Links(List.of(), directory);
            TestSeal seal = TestSeal.create(directory);
            fleet = VaultServers.prepare(directory, links, 1, _ -> seal, (_, _) -> "");
            machines = new ServerMachines(directory.resolve("machines"), fleet, ProcessBuilder::start,
                    new Console(System.out, false, CLOCK));
            clients = new HttpVaultClients(_ -> Optional.of(fleet.tls().caPem()), HttpVaultClients.Limits.DEFAULT);
            home = started(Side.HOME, atHome);
            dr = started(Side.DR, atDr);
            fleet.initialiseHome();
        }

        private BaoServer started(Side side, String more) throws IOException {
            BaoServer server = fleet.nodes(side).getFirst().server().start();
            Files.writeString(server.configuration(), more, StandardOpenOption.APPEND);
            server.restart();
            return server;
        }

        private Cluster cluster(BaoServer server) {
            URI node = URI.create("https://127.0.0.1:" + server.spec().port());
            return new Cluster("eu-central-1", node, List.of(node), Optional.empty(), "login", Optional.empty(),
                    Optional.empty(), 1, Optional.empty(), Optional.empty());
        }

        private VaultClient client(BaoServer server) {
            return clients.at(cluster(server), cluster(server).address());
        }

        /** The root token of home opens what was restored from it. */
        private Map<String, AuditDevice> devices(BaoServer server) {
            return client(server).auditDevices(Secret.of(fleet.rootToken()));
        }

        private void promote() throws IOException {
            Path archive = directory.resolve("taken.snap");
            try (InputStream in = client(home).snapshot(Secret.of(fleet.rootToken()), Duration.ofSeconds(10),
                    Duration.ofSeconds(10))) {
                Files.copy(in, archive);
            }
            Archive.Sound sound;
            try (InputStream in = Files.newInputStream(archive)) {
                sound = assertInstanceOf(Archive.Sound.class, Archive.check(in));
            }
            Manifest manifest = new Manifest("payments-20260301T023000Z", new VaultId("payments"), Side.HOME,
                    Instant.EPOCH, Optional.of(Epoch.ZERO), Files.size(archive), sound.sha256(), sound.index(), 1,
                    client(home).health().clusterId().orElseThrow(), "nonce", new Manifest.RestoreNeeds("openbao",
                            "2.7.2", "static", Optional.empty(), Map.of(), devices(home), List.of(), List.of()),
                    Optional.empty(), Optional.empty());
            new SnapshotPromotion(cluster(dr), new SnapshotPromotion.Documents("restart", "wipe", "without-audit"),
                    clients,
                    (_, document, _) -> List.of(
                            new Run("i-1", run(document).exitCode() == 0 ? Result.SUCCEEDED : Result.FAILED, "done")))
                    .promote(manifest, archive, () -> {}, this,
                            new Deadline(CLOCK, CLOCK.instant().plus(Duration.ofMinutes(3))));
        }

        private CommandResult run(String document) {
            ran.add(document);
            CommandResult result = machines.run(fleet.nodes(Side.DR).getFirst(),
                    Optional.ofNullable(DOCUMENTS.get(document)).orElseThrow(), Duration.ofMinutes(1));
            assertEquals(0, result.exitCode(), result::stderr);
            return result;
        }

        @Override
        public Map<String, String> remembered() {
            return remembered;
        }

        @Override
        public void remember(Map<String, String> facts) {
            remembered.putAll(facts);
        }

        @Override
        public void addFinding(String sentence) {
            found.add(sentence);
        }

        @Override
        public void close() {
            machines.close();
            fleet.close();
            links.close();
        }
    }
}
