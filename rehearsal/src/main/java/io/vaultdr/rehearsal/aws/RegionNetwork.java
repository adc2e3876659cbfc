package io.vaultdr.rehearsal.aws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The network between regions: a delay for each pair, and regions that are cut off. A cut drops packets: connections
 * neither fail nor make progress.
 *
 * <p>
 * Servers have no setting for the address that they connect from. So the region of a connection is that of the process
 * that owns its socket, as Linux shows it in {@code /proc}. The rehearsal's own clients are wherever their server is.
 */
public final class RegionNetwork implements AutoCloseable {
    private final Set<String> cut = new HashSet<>();
    private final Map<InetSocketAddress, Relay> listeners = new ConcurrentHashMap<>();

    /** Reading files would hold up the virtual threads that carry connections. */
    private final ExecutorService lookups = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    private volatile Optional<BiFunction<String, String, Duration>> delays = Optional.empty();
    private boolean closed;

    /** Turns it on; {@code oneWay} is the delay between two different regions. */
    public void delay(BiFunction<String, String, Duration> oneWay) {
        delays = Optional.of(oneWay);
    }

    boolean isOn() {
        return delays.isPresent();
    }

    /** From now on nothing passes between the region and others. */
    public synchronized void cut(String region) {
        cut.add(region);
    }

    /** Everything passes again. */
    public synchronized void mend(String region) {
        cut.remove(region);
        notifyAll();
    }

    synchronized boolean separates(String one, String other) {
        return !one.equals(other) && (cut.contains(one) || cut.contains(other));
    }

    /** Stands in front of some ports of a machine. Returns the address at which its server has to listen. */
    public InetAddress front(Instance instance, int... ports) {
        if (!isOn()) {
            return instance.address();
        }
        InetAddress inner = LoopbackNetwork.behind(instance.address());
        for (int port : ports) {
            listeners.computeIfAbsent(new InetSocketAddress(instance.address(), port),
                    _ -> Relay.listen(instance.address(), port,
                            client -> carry(client, instance.region(), new InetSocketAddress(inner, port))));
        }
        return inner;
    }

    /** Carries a connection to an address in {@code region}. */
    void carry(Socket client, String region, InetSocketAddress to) {
        boolean direct = isOn() && client.getInetAddress().equals(InetAddress.getLoopbackAddress());
        String from = direct
                ? CompletableFuture.supplyAsync(() -> regionOf(client).orElse(region), lookups).join()
                : region;
        Relay.carry(client, to, from.equals(region) ? Duration.ZERO : delays.orElseThrow().apply(from, region),
                (_, _) -> passes(from, region));
    }

    private synchronized boolean passes(String from, String to) throws InterruptedException {
        while (separates(from, to) && !closed) {
            wait();
        }
        return !closed;
    }

    private static Optional<String> regionOf(Socket client) {
        // A table that changes while it is read may skip a line. Missing it would let a connection through a cut.
        return Stream.of("tcp", "tcp6", "tcp", "tcp6", "tcp", "tcp6")
                .flatMap(table -> inode(table, client).stream())
                .findFirst()
                .flatMap(inode -> ProcessHandle.current()
                        .children()
                        .flatMap(child -> regionIfOwner(Path.of("/proc/" + child.pid()), "socket:[" + inode + "]")
                                .stream())
                        .findFirst());
    }

    private static Optional<String> inode(String table, Socket client) {
        byte[] to = client.getLocalAddress().getAddress();
        String source = "0100007F:%04X ".formatted(client.getPort());
        String target = "%02X%02X%02X%02X:%04X ".formatted(to[3], to[2], to[1], to[0], client.getLocalPort());
        try (Stream<String> lines = Files.lines(Path.of("/proc/net", table))) {
            return lines.filter(line -> line.contains(source) && line.indexOf(target) > line.indexOf(source))
                    .map(line -> line.strip().split(" +", -1)[9])
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // A kernel without IPv6.
        }
    }

    private static Optional<String> regionIfOwner(Path process, String socket) {
        try (Stream<Path> open = Files.list(process.resolve("fd"))) {
            return open.noneMatch(file -> leadsTo(file, socket))
                    ? Optional.empty()
                    : Stream.of(Files.readString(process.resolve("environ"), StandardCharsets.ISO_8859_1).split("\0"))
                            .filter(it -> it.startsWith("AWS_REGION="))
                            .map(it -> it.substring(it.indexOf('=') + 1))
                            .findFirst();
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // The process has ended.
        }
    }

    private static boolean leadsTo(Path link, String target) {
        try {
            return Files.readSymbolicLink(link).toString().equals(target);
        } catch (IOException e) {
            return false; // It was closed.
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
        listeners.values().forEach(Relay::close);
    }
}
