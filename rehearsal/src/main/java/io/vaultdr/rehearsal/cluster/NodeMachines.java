package io.vaultdr.rehearsal.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.rehearsal.RehearsalContext;
import io.vaultdr.rehearsal.Systemctl;
import io.vaultdr.rehearsal.aws.Instance;
import io.vaultdr.rehearsal.aws.InstanceMetadata;
import io.vaultdr.rehearsal.aws.Machines;
import io.vaultdr.rehearsal.aws.Machines.CommandResult;
import io.vaultdr.rehearsal.aws.ProcessStarter;
import io.vaultdr.rehearsal.aws.Trees;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.testing.Environment;
import io.vaultdr.testing.ServerProgram;
import io.vaultdr.testing.TestSeal;
import io.vaultdr.testing.TestTls;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterType;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The machines of a made cluster. Each has an address, a metadata service and a folder of its own. The image's boot
 * script runs on it and starts a real server with the configuration that it wrote.
 *
 * <p>
 * Two settings of a node differ from AWS: its paths are in the machine's folder, because all machines share one file
 * system, and a static key may replace the KMS key.
 */
public final class NodeMachines implements Machines, AutoCloseable {
    /** The tag that names a node's parameter. */
    private static final String NODE_TAG = "vault-dr:node";

    private static final String SCRIPTS = "/io/vaultdr/infra/node/";

    /** systemd waits so long before it starts the boot script again. */
    private static final Duration RESTART = Duration.ofSeconds(2);

    private static final Duration STOPPING = Duration.ofSeconds(20);

    /** The exit code of a boot script that found a quarantine mark. systemd doesn't start it again. */
    private static final int QUARANTINED = 11;

    /** The API, Raft, and Raft after a recovery. */
    private static final int[] PORTS = {8_200, 8_201, 8_211};

    private final RehearsalContext context;
    private final Path script;
    private final Map<String, Machine> machines = new ConcurrentHashMap<>();

    /** Puts the boot script into the scratch folder. */
    NodeMachines(RehearsalContext context) throws IOException {
        this.context = context;
        this.script = context.scratch().resolve("vault_dr_node.py");
        for (String file : List.of("vault_dr_node.py", "vault_dr_member.py")) {
            try (InputStream in = Objects.requireNonNull(NodeMachines.class.getResourceAsStream(SCRIPTS + file),
                    file)) {
                Files.copy(in, script.resolveSibling(file));
            }
        }
    }

    /**
     * Moves the audit file of all nodes into the folder of the machine, in the templates and settings of a synthesised
     * app. Its path has to be the same on all nodes.
     */
    static void moveAuditFile(Path assembly, String file) throws IOException {
        String settings = Settings.file(VaultSettings.class);
        try (Stream<Path> all = Files.walk(assembly)) {
            for (Path it : all.filter(it -> it.toString().endsWith(".template.json") || it.endsWith(settings))
                    .toList()) {
                Files.writeString(it, Files.readString(it).replace(file, "/proc/self/cwd" + file));
            }
        }
    }

    /** The secret with the servers' certificate, which users bring. */
    static String certificate(TestTls tls) throws IOException {
        return Json.MAPPER.createObjectNode()
                .put("certificate", Files.readString(tls.certificate()))
                .put("private_key", Files.readString(tls.key()))
                .put("ca", tls.caPem())
                .toString();
    }

    @Override
    public void launch(Instance instance) {
        Machine machine = new Machine(instance);
        machines.put(instance.id(), machine);
        Thread.ofVirtual().name("boot-" + instance.id()).start(machine::boot);
    }

    @Override
    public void end(String instanceId) {
        Machine machine = machines.remove(instanceId);
        if (machine != null) {
            machine.end();
        }
    }

    @Override
    public boolean runs(String instanceId) {
        return machines.containsKey(instanceId);
    }

    /** Whether a machine keeps old Raft data in a folder whose name begins with {@code name}. */
    boolean keeps(String instanceId, String name) throws IOException {
        try (Stream<Path> files = Files
                .walk(Objects.requireNonNull(machines.get(instanceId), instanceId).folder.resolve("opt"))) {
            return files.anyMatch(it -> it.toString().matches(".*/" + name + "-[^/]+/vault\\.db"));
        }
    }

    /** Whether the server of a machine runs. */
    boolean serves(String instanceId) {
        Machine machine = machines.get(instanceId);
        return machine != null && machine.pid() != 0;
    }

    @Override
    public CommandResult run(String instanceId, List<String> commands, Duration limit) {
        Machine machine = Objects.requireNonNull(machines.get(instanceId), instanceId);
        String text = String.join("\n", commands)
                .replaceAll("(?<![\\w/.])/(opt|var/log|etc)/", machine.folder + "/$1/");
        return machine.systemctl().run(text, machine.environment(), limit);
    }

    @Override
    public void close() {
        machines.keySet().forEach(this::end);
    }

    private final class Machine {
        private final Instance instance;
        private final Path folder;
        private final TestSeal seal;
        private final List<Process> processes = new ArrayList<>();
        private @Nullable Systemctl systemctl;
        private @Nullable InstanceMetadata metadata;
        private @Nullable Process server;
        private boolean ended;

        private Machine(Instance instance) {
            this.instance = instance;
            folder = context.scratch().resolve("machines").resolve(instance.id());
            seal = context.seals().in(instance.region());
        }

        private void boot() {
            try {
                Map<String, String> tags = new HashMap<>(instance.tags());
                tags.computeIfPresent(NODE_TAG, (_, name) -> ownParameter(name));
                synchronized (this) {
                    if (ended) {
                        return;
                    }
                    systemctl = new Systemctl(folder,
                            new Systemctl.Unit(this::startServer, this::stopServer, this::pid),
                            context.processes()::start);
                    metadata = new InstanceMetadata(instance, tags);
                }
                int code = script("boot").waitFor();
                while (code != 0 && code != QUARANTINED) {
                    Thread.sleep(RESTART);
                    code = script("boot").waitFor();
                }
                var _ = script("watch");
            } catch (IOException e) {
                synchronized (this) {
                    if (!ended) {
                        throw new UncheckedIOException("boot " + instance.id(), e);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Copies the node's parameter with the paths and the seal of this machine; returns the name of the copy. */
        private String ownParameter(String name) {
            SsmClient ssm = context.aws().clients().ssm(instance.region());
            ObjectNode node = (ObjectNode) Trees.parse(ssm.getParameter(it -> it.name(name)).parameter().value());
            node.put("dataDirectory", folder + node.path("dataDirectory").asText());
            if (seal.type().equals("static")) {
                node.putObject("seal").put("type", "static").put("file", seal.key());
            }
            // Machines have no DNS.
            for (JsonNode region : node.at("/activeActive/regions")) {
                URI address = URI.create(region.path("address").asText());
                ((ObjectNode) region).put("address",
                        "https://"
                                + Objects.requireNonNull(context.aws().names().get(address.getHost())).getHostAddress()
                                + ":" + address.getPort());
            }
            String own = name + "/" + instance.id();
            ssm.putParameter(it -> it.name(own).type(ParameterType.STRING).overwrite(true).value(node.toString()));
            return own;
        }

        private Process script(String command) throws IOException {
            return start(
                    Map.of("VAULT_DR_DIRECTORY", folder.resolve("etc/vault-dr").toString(), "VAULT_DR_METRICS_ADDRESS",
                            instance.address().getHostAddress() + ":8202", "VAULT_DR_LISTEN_ADDRESS",
                            context.aws().regions().front(instance, PORTS).getHostAddress(), "VAULT_DR_SYSTEMCTL",
                            systemctl().program().toString(), "VAULT_DR_SLOT_SECONDS",
                            String.valueOf(context.slots().length().toMillis() / 1000.0)),
                    "node-" + command + ".log", Environment.program("python").toString(), script.toString(), command);
        }

        private synchronized Process start(Map<String, String> more, String log, String... command) throws IOException {
            if (ended) {
                throw new IOException(instance.id() + " has ended");
            }
            var builder = new ProcessBuilder(command).directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve(log).toFile()));
            builder.environment().keySet().removeIf(name -> name.matches("(AWS|BAO|VAULT)_.*"));
            builder.environment().putAll(environment());
            builder.environment().putAll(more);
            Process process = context.processes().start(builder);
            processes.add(process);
            return process;
        }

        /** Signed in by the metadata service, as the instance is. */
        private Map<String, String> environment() {
            return Map.of("AWS_ENDPOINT_URL", context.aws().endpoint().toString(), "MACHINE", folder.toString(),
                    "AWS_REGION", instance.region(), "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                    Objects.requireNonNull(metadata).endpoint().toString());
        }

        private Systemctl systemctl() {
            return Objects.requireNonNull(systemctl, "the machine hasn't booted");
        }

        private synchronized void startServer() {
            if (ended || pid() != 0) {
                return;
            }
            Map<String, String> more = new HashMap<>(seal.environment());
            // Not every server finds the metadata service by the environment.
            more.computeIfPresent("AWS_ACCESS_KEY_ID", (_, _) -> InstanceMetadata.caller(instance));
            try {
                server = start(more, "server.log", ServerProgram.used().file().toString(), "server",
                        "-config=" + folder.resolve("etc/vault-dr/server.json"));
            } catch (IOException e) {
                throw new UncheckedIOException("start the server of " + instance.id(), e);
            }
        }

        private void stopServer() {
            Process running = server;
            if (running != null) {
                running.destroy();
                try {
                    if (!running.waitFor(STOPPING)) {
                        running.destroyForcibly();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private long pid() {
            Process running = server;
            return running != null && running.isAlive() ? running.pid() : 0;
        }

        private synchronized void end() {
            ended = true;
            processes.forEach(ProcessStarter::kill);
            if (systemctl != null) {
                systemctl.close();
            }
            if (metadata != null) {
                metadata.close();
            }
        }
    }
}
