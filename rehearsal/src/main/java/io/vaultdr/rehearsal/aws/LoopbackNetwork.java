package io.vaultdr.rehearsal.aws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives each machine and load balancer a loopback address of its own, from a /16 network of 127.0.0.0/8. An open socket
 * marks the network as taken, so that two rehearsals on this machine never share one.
 */
public final class LoopbackNetwork {
    /** The networks below are for {@code Links} and for people. */
    private static final int FIRST = 128;

    private static final int LAST = 254;
    private static final int TRIES = 500;

    private final int network;
    private final ServerSocket held;
    private final Map<String, Integer> machines = new LinkedHashMap<>();
    private final AtomicInteger nextBalancer = new AtomicInteger(1);

    private LoopbackNetwork(int network, ServerSocket held) {
        this.network = network;
        this.held = held;
    }

    /** Takes a network that is free now. */
    static LoopbackNetwork take() {
        IOException last = new IOException("none was tried");
        for (int i = 0; i < TRIES; i++) {
            int network = ThreadLocalRandom.current().nextInt(FIRST, LAST + 1);
            try {
                var socket = new ServerSocket();
                socket.setReuseAddress(false);
                socket.bind(new InetSocketAddress(address(network, 1), 1_024));
                return new LoopbackNetwork(network, socket);
            } catch (IOException e) {
                last = e;
            }
        }
        throw new UncheckedIOException("no network of 127.128.0.0 to 127.254.255.255 can be listened on (a rehearsal"
                + " wants the whole of 127.0.0.0/8 on the loopback interface, as Linux has it)", last);
    }

    /** A machine's address, not given out before. */
    synchronized InetAddress next(String region) {
        return InetAddress.ofLiteral(prefix(region) + "." + machines.merge(region, 1, Integer::sum));
    }

    /** The first three numbers of the addresses in a region. */
    public synchronized String prefix(String region) {
        machines.putIfAbsent(region, 0);
        return "127." + network + "." + (List.copyOf(machines.keySet()).indexOf(region) + 1);
    }

    /** A second address of a machine, for a server behind a relay. */
    static InetAddress behind(InetAddress machine) {
        byte[] parts = machine.getAddress();
        return address(parts[1] & 255, (parts[2] + 128) * 256 + (parts[3] & 255));
    }

    /** A load balancer's address, not given out before. */
    InetAddress nextBalancer() {
        return balancer(nextBalancer.getAndIncrement());
    }

    /** The address that the load balancer of this number gets, from 1 on. */
    public InetAddress balancer(int number) {
        return address(network, number + 1);
    }

    private static InetAddress address(int network, int host) {
        return InetAddress.ofLiteral("127." + network + "." + host / 256 + "." + host % 256);
    }

    /** Lets others take it. */
    void release() {
        try {
            held.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
