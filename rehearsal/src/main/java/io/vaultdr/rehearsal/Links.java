package io.vaultdr.rehearsal;

import io.vaultdr.rehearsal.aws.Relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network between places and servers. There is a link from each place to each server, which a scenario can cut,
 * slow down and mend. Each place (a region, the clients) has a loopback address and a hosts file of its own, so that
 * the same URL takes another link from another place. Servers listen on 127.0.0.1, links on the same port of the
 * place's address.
 *
 * <p>
 * A cut link behaves like a network that drops packets: connections neither fail nor make progress, and go on when the
 * link is mended.
 */
public final class Links implements AutoCloseable {
    private static final int FIRST_NETWORK = 71;

    private final Path directory;
    private final Map<String, InetAddress> addresses = new LinkedHashMap<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();

    /**
     * Gives each place its address.
     *
     * @param places the regions that probe, and {@code clients}
     * @param directory where hosts files are written
     */
    public Links(List<String> places, Path directory) {
        this.directory = directory;
        for (String place : places) {
            addresses.put(place, InetAddress.ofLiteral("127.0." + (FIRST_NETWORK + addresses.size()) + ".1"));
        }
    }

    /** Opens a link from each place to the server that listens on {@code port}. */
    public void connect(String host, int port) throws IOException {
        for (var place : addresses.entrySet()) {
            links.add(new Link(place.getKey(), host, place.getValue(), port));
            String lines = links.stream()
                    .filter(link -> link.place.equals(place.getKey()))
                    .map(link -> place.getValue().getHostAddress() + " " + link.host + "\n")
                    .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
            Files.writeString(hostsFile(place.getKey()), lines);
        }
    }

    /** Whether {@code port} is free on 127.0.0.1 and on every place's address. */
    boolean isFree(int port) {
        return Stream.concat(addresses.values().stream(), Stream.of(InetAddress.getLoopbackAddress()))
                .allMatch(address -> {
                    try (var probe = new ServerSocket()) {
                        probe.bind(new InetSocketAddress(address, port));
                        return true;
                    } catch (IOException taken) {
                        return false;
                    }
                });
    }

    /** The hosts file for {@code -Djdk.net.hosts.file} of the JVMs at {@code place}. */
    public Path hostsFile(String place) {
        return directory.resolve("hosts-" + place);
    }

    /** The address under which {@code place} reaches every server, each on its own port. */
    public InetAddress address(String place) {
        return Objects.requireNonNull(addresses.get(place), place);
    }

    public List<String> places() {
        return List.copyOf(addresses.keySet());
    }

    /** The links from {@code place} to the servers whose names begin with {@code hosts}. */
    public List<Link> from(String place, String hosts) {
        return links.stream().filter(link -> link.place.equals(place) && link.host.startsWith(hosts)).toList();
    }

    @Override
    public void close() {
        links.forEach(Link::close);
    }

    /** The way from one place to one server. */
    public static final class Link {
        private final String place;
        private final String host;
        private final Relay listener;
        private final Map<Socket, Long> slowed = new ConcurrentHashMap<>();
        private volatile Duration delay = Duration.ZERO;
        private boolean cut;
        private long bytesPerSecond = Long.MAX_VALUE;

        private Link(String place, String host, InetAddress address, int port) {
            this.place = place;
            this.host = host;
            var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            listener = Relay.listen(address, port, client -> Relay.carry(client, server, delay, this::passes));
        }

        /** From now on nothing passes, in neither direction. */
        public synchronized void cut() {
            cut = true;
        }

        /** Everything passes again, at full speed. */
        public synchronized void mend() {
            cut = false;
            bytesPerSecond = Long.MAX_VALUE;
            notifyAll();
        }

        /** Delays each direction of new connections. */
        public void delay(Duration oneWay) {
            delay = oneWay;
        }

        /** Limits each direction of each connection. */
        public synchronized void slow(long limit) {
            bytesPerSecond = limit;
        }

        /** The most bytes that one direction of a connection has carried slowly. */
        public long slowed() {
            return slowed.values().stream().mapToLong(Long::longValue).max().orElse(0);
        }

        /** Waits while the link is cut or slow; false when it was closed. */
        private boolean passes(Socket from, int count) throws InterruptedException {
            long limit;
            synchronized (this) {
                while (cut && !listener.isClosed()) {
                    wait();
                }
                limit = bytesPerSecond;
            }
            if (limit != Long.MAX_VALUE && count > 0) {
                Thread.sleep(Math.max(1, count * 1000L / limit));
                slowed.merge(from, (long) count, Long::sum);
            }
            return !listener.isClosed();
        }

        private synchronized void close() {
            listener.close();
            notifyAll();
        }
    }
}
