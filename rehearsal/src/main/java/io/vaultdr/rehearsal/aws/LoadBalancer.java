package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A Network Load Balancer as our templates make it: one TCP listener passes connections on to the targets of one target
 * group and carries out the group's health check. A new connection goes to a healthy target, or to any target when none
 * is healthy. A target that becomes unhealthy loses its connections, as is the default for TCP.
 *
 * <p>
 * A machine that is gone doesn't refuse: the client waits until the target is taken out.
 */
final class LoadBalancer implements AutoCloseable {
    /**
     * What the templates say.
     *
     * @param port where it listens
     * @param targetGroup the ARN of the target group
     * @param targetPort the targets' port
     */
    record Spec(String region, String name, String dnsName, int port, String targetGroup, int targetPort,
            Check check) {}

    /**
     * The health check of a target group. Certificates aren't verified.
     *
     * @param path with its query
     * @param matcher the status codes that are healthy, such as {@code 200} or {@code 200-299}
     * @param healthy how many good answers in a row make a target healthy
     * @param unhealthy how many bad answers in a row make it unhealthy
     */
    record Check(String scheme, String path, int port, String matcher, Duration interval, Duration timeout, int healthy,
            int unhealthy) {
        boolean matches(int status) {
            return Stream.of(matcher.split(",", -1)).map(part -> part.split("-", -1)).anyMatch(range -> {
                int last = Integer.parseInt(range[range.length - 1]);
                return status >= Integer.parseInt(range[0]) && status <= last;
            });
        }
    }

    /** A registered instance. */
    private static final class Target {
        private final Instance instance;
        private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
        private volatile boolean healthy;
        private int answersInARow;
        private boolean first = true;

        private Target(Instance instance) {
            this.instance = instance;
        }
    }

    private final Spec spec;
    private final InetAddress address;
    private final Predicate<Instance> alive;
    private final Consumer<AwsEvent> events;
    private final Relay listener;
    private final Map<String, Target> targets = new ConcurrentHashMap<>();
    private final HttpClient http;
    private final RegionNetwork regions;

    /**
     * Listens.
     *
     * @param alive whether the machine of an instance is there to answer or refuse
     */
    LoadBalancer(Spec spec, InetAddress address, Predicate<Instance> alive, Consumer<AwsEvent> events,
            RegionNetwork regions) {
        this.regions = regions;
        this.spec = spec;
        this.address = address;
        this.alive = alive;
        this.events = events;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(spec.check.timeout)
                .sslContext(unverified())
                .build();
        listener = Relay.listen(address, spec.port, this::carry);
    }

    Spec spec() {
        return spec;
    }

    InetAddress address() {
        return address;
    }

    /** Takes a target in. It gets connections once it is healthy. */
    void register(Instance instance) {
        Target target = new Target(instance);
        targets.put(instance.id(), target);
        Thread.ofVirtual().name("check-" + instance.id()).start(untilInterrupted(() -> watch(target)));
    }

    /** Takes a target out. Its connections go on. */
    void deregister(Instance instance) {
        targets.remove(instance.id());
    }

    List<String> healthy() {
        return targets.values().stream().filter(it -> it.healthy).map(it -> it.instance.id()).sorted().toList();
    }

    private void watch(Target target) throws InterruptedException {
        while (!listener.isClosed() && targets.containsValue(target)) {
            judge(target, spec.check.matches(status(target)));
            Thread.sleep(spec.check.interval);
        }
    }

    /** The first answer of a target decides alone, as in Elastic Load Balancing. */
    private void judge(Target target, boolean good) {
        if (good == target.healthy && !target.first) {
            target.answersInARow = 0;
            return;
        }
        target.answersInARow++;
        if (target.answersInARow < (target.first ? 1 : good ? spec.check.healthy : spec.check.unhealthy)) {
            return;
        }
        boolean changed = target.healthy != good;
        target.first = false;
        target.answersInARow = 0;
        target.healthy = good;
        if (changed) {
            events.accept(new AwsEvent.TargetChanged(spec.name, target.instance.id(), good));
        }
        if (changed && !good) {
            target.connections.forEach(Relay::reset);
        }
    }

    /** The status of a health check's answer, 0 without one. */
    private int status(Target target) throws InterruptedException {
        URI check = URI.create(spec.check.scheme + "://" + target.instance.address().getHostAddress() + ":"
                + spec.check.port + spec.check.path);
        try {
            return http
                    .send(HttpRequest.newBuilder(check).timeout(spec.check.timeout).build(), BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException e) {
            return 0;
        }
    }

    private Optional<Target> choose() {
        List<Target> all = new ArrayList<>(targets.values());
        if (all.stream().anyMatch(it -> it.healthy)) {
            all.removeIf(it -> !it.healthy);
        }
        Collections.shuffle(all);
        return all.stream().findFirst();
    }

    private void carry(Socket client) {
        Optional<Target> chosen = choose();
        if (chosen.isEmpty()) {
            Relay.reset(client);
            return;
        }
        Target target = chosen.get();
        target.connections.add(client);
        try {
            if (alive.test(target.instance)) {
                regions.carry(client, spec.region, new InetSocketAddress(target.instance.address(), spec.targetPort));
            } else {
                client.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException e) {
            Relay.reset(client);
        } finally {
            target.connections.remove(client);
        }
    }

    /** Accepts every certificate, as load balancers do with their targets'. */
    private static SSLContext unverified() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new Unverified()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has TLS", e);
        }
    }

    private static final class Unverified extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
        listener.close();
    }
}
