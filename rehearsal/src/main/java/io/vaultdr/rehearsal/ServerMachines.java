package io.vaultdr.rehearsal;

import io.vaultdr.model.Side;
import io.vaultdr.rehearsal.VaultServers.Node;
import io.vaultdr.rehearsal.aws.Instance;
import io.vaultdr.rehearsal.aws.Machines;
import io.vaultdr.rehearsal.aws.Machines.CommandResult;
import io.vaultdr.rehearsal.aws.ProcessStarter;
import io.vaultdr.testing.BaoServer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The machines of {@link VaultServers}. A document runs on this machine, with the data directory of the server in the
 * place of the directory that all real machines have.
 */
final class ServerMachines implements Machines, AutoCloseable {
    /** The data directory that the configuration names. */
    static final String DATA = "/opt/openbao/data";

    private final Path directory;
    private final VaultServers servers;
    private final ProcessStarter processes;
    private final Console console;
    private final Map<String, Node> launched = new ConcurrentHashMap<>();
    private final Map<Node, Systemctl> shells = new ConcurrentHashMap<>();

    /** Runs documents in {@code directory}. */
    ServerMachines(Path directory, VaultServers servers, ProcessStarter processes, Console console) {
        this.directory = directory;
        this.servers = servers;
        this.processes = processes;
        this.console = console;
    }

    @Override
    public synchronized void launch(Instance instance) {
        Side side = instance.region().equals(VaultConfig.HOME) ? Side.HOME : Side.DR;
        Node node = servers.nodes(side)
                .stream()
                .filter(it -> !launched.containsValue(it))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no server is left for " + instance));
        launched.put(instance.id(), node);
        Thread.ofPlatform().daemon().start(() -> {
            try {
                node.server().start();
            } catch (RuntimeException | AssertionError e) {
                console.say(Console.Tone.BAD, node.name() + " doesn't start: " + e.getMessage());
            }
        });
    }

    @Override
    public void end(String instanceId) {
        Node node = launched.remove(instanceId);
        if (node != null) {
            node.server().kill();
        }
    }

    @Override
    public boolean runs(String instanceId) {
        return launched.containsKey(instanceId);
    }

    @Override
    public CommandResult run(String instanceId, List<String> commands, Duration limit) {
        return run(Objects.requireNonNull(launched.get(instanceId), instanceId), commands, limit);
    }

    /** Runs commands on the machine of a server. */
    CommandResult run(Node node, List<String> commands, Duration limit) {
        String script = String.join("\n", commands).replace(DATA, node.server().data().toString());
        return shells.computeIfAbsent(node, this::shell).run(script, Map.of(), limit);
    }

    private Systemctl shell(Node node) {
        try {
            BaoServer server = node.server();
            return new Systemctl(directory.resolve(node.name()),
                    new Systemctl.Unit(server::start, server::stop, server::pid), processes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        shells.values().forEach(Systemctl::close);
    }
}
