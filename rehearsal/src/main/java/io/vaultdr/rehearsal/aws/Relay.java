package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Passes TCP connections on, byte for byte, for the links and load balancers of a rehearsal. */
public final class Relay implements AutoCloseable {
    private static final int CHUNK = 16 * 1024;
    private static final int CONNECT_MILLIS = 2_000;

    private final ServerSocket listener;
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

    private Relay(ServerSocket listener) {
        this.listener = listener;
    }

    /** Decides about bytes that came from a socket. */
    @FunctionalInterface
    public interface Gate {
        /** May wait; false ends the connection. {@code count} is 0 at its start and its end. */
        boolean passes(Socket from, int count) throws InterruptedException;
    }

    /** Listens, and hands each connection to {@code taker} on a thread of its own until the relay is closed. */
    public static Relay listen(InetAddress address, int port, Consumer<Socket> taker) {
        try {
            var listener = new ServerSocket();
            listener.setReuseAddress(true);
            listener.bind(new InetSocketAddress(address, port), 256);
            var relay = new Relay(listener);
            Thread.ofVirtual().name("relay-" + address.getHostAddress() + ":" + port).start(() -> relay.accept(taker));
            return relay;
        } catch (IOException e) {
            throw new UncheckedIOException("can't listen on " + address.getHostAddress() + ":" + port
                    + " (a rehearsal needs the whole of 127.0.0.0/8 on the loopback interface, as Linux has it)", e);
        }
    }

    private void accept(Consumer<Socket> taker) {
        try {
            while (true) {
                Socket client = listener.accept();
                clients.add(client);
                Thread.ofVirtual().start(() -> {
                    taker.accept(client);
                    clients.remove(client);
                });
            }
        } catch (IOException e) {
            return; // closed
        }
    }

    public boolean isClosed() {
        return listener.isClosed();
    }

    /** Stops listening, and resets all connections. */
    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        clients.forEach(Relay::reset);
    }

    /**
     * Carries a connection until one end closes. Where the server refuses, the client is refused too. Everything takes
     * {@code delay} longer in each direction.
     */
    public static void carry(Socket client, InetSocketAddress to, Duration delay, Gate gate) {
        try (client; var server = new Socket()) {
            if (!gate.passes(client, 0)) {
                return;
            }
            // By this address the next relay knows that the connection has been delayed already.
            server.bind(new InetSocketAddress(to.getAddress(), 0));
            Thread.sleep(delay.multipliedBy(2));
            server.connect(to, CONNECT_MILLIS);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            Thread back = Thread.ofVirtual().start(() -> pump(server, client, delay, gate));
            pump(client, server, delay, gate);
            back.join();
        } catch (IOException e) {
            reset(client);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Bytes on their way. None: the sender has ended, or is gone. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Chunk(byte[] bytes, long sentNanos, boolean gone) {}

    private static void pump(Socket from, Socket to, Duration delay, Gate gate) {
        // Reading goes on while earlier bytes wait, so that delays don't add up.
        BlockingQueue<Chunk> line = new ArrayBlockingQueue<>(delay.isZero() ? 1 : 256);
        Thread reader = Thread.ofVirtual().start(untilInterrupted(() -> read(from, line)));
        try {
            for (Chunk chunk = line.take(); gate.passes(from, chunk.bytes.length); chunk = line.take()) {
                Thread.sleep(delay.minusNanos(System.nanoTime() - chunk.sentNanos));
                if (chunk.gone) {
                    throw new IOException("reset");
                }
                if (chunk.bytes.length == 0) {
                    to.shutdownOutput();
                    return;
                }
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException e) {
            // One end is gone. The other end sees a reset, as it would without a relay.
            reset(from);
            reset(to);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            reader.interrupt();
        }
    }

    private static void read(Socket from, BlockingQueue<Chunk> line) throws InterruptedException {
        byte[] buffer = new byte[CHUNK];
        boolean gone = false;
        try {
            InputStream in = from.getInputStream();
            for (int read = in.read(buffer); read > 0; read = in.read(buffer)) {
                line.put(new Chunk(Arrays.copyOf(buffer, read), System.nanoTime(), false));
            }
        } catch (IOException e) {
            gone = true;
        }
        line.put(new Chunk(new byte[0], System.nanoTime(), gone));
    }

    /** Closes a connection with a reset. */
    public static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            return; // It was closed before.
        }
    }
}
