package io.vaultdr.rehearsal.aws;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.vaultdr.rehearsal.aws.Gateway.Message;
import io.vaultdr.runtime.Json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;

/**
 * The instance metadata service of one machine, version 2 only: id, address, zone, tags and credentials. The gateway
 * knows the machine by these credentials.
 *
 * @see <a href="https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-data-categories.html">Instance
 * metadata categories</a>
 */
public final class InstanceMetadata implements AutoCloseable {
    private static final String TAGS = "tags/instance/";
    private static final String ROLE = "node";
    private static final int PORT = 1_338;

    private final Instance instance;
    private final Map<String, String> tags;
    private final String token = UUID.randomUUID().toString();
    private final HttpServer server;

    /**
     * Answers on the machine's own address.
     *
     * @param tags the tags in the metadata, which may differ from those of the instance
     */
    public InstanceMetadata(Instance instance, Map<String, String> tags) {
        this.instance = instance;
        this.tags = tags;
        try {
            server = HttpServer.create(new InetSocketAddress(instance.address(), PORT), 16, "/latest/", this::answer);
        } catch (IOException e) {
            throw new UncheckedIOException("the metadata service of " + instance.id(), e);
        }
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    public URI endpoint() {
        return URI.create("http://" + instance.address().getHostAddress() + ":" + PORT);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().replaceFirst("^/latest/", "");
            if (path.equals("api/token") && exchange.getRequestMethod().equals("PUT")) {
                String ttl = "X-aws-ec2-metadata-token-ttl-seconds";
                exchange.getResponseHeaders().set(ttl, exchange.getRequestHeaders().getFirst(ttl));
                Gateway.send(exchange, new Message(200, Map.of(), token));
            } else if (!token.equals(exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token"))) {
                Gateway.send(exchange, new Message(401, Map.of(), ""));
            } else {
                Optional<String> value = value(path.replaceFirst("^meta-data/", ""));
                Gateway.send(exchange, new Message(value.isPresent() ? 200 : 404, Map.of(), value.orElse("")));
            }
        }
    }

    private Optional<String> value(String path) {
        if (path.startsWith(TAGS)) {
            return Optional.ofNullable(tags.get(path.substring(TAGS.length())));
        }
        return switch (path) {
            case "instance-id" -> Optional.of(instance.id());
            case "local-ipv4" -> Optional.of(instance.address().getHostAddress());
            case "placement/region" -> Optional.of(instance.region());
            case "placement/availability-zone" -> Optional.of(instance.zone());
            case "iam/security-credentials/" -> Optional.of(ROLE);
            case "iam/security-credentials/" + ROLE -> Optional.of(credentials());
            default -> Optional.empty();
        };
    }

    private String credentials() {
        Instant now = Instant.now();
        return Json.MAPPER.createObjectNode()
                .put("Code", "Success")
                .put("Type", "AWS-HMAC")
                .put("LastUpdated", now.toString())
                .put("AccessKeyId", caller(instance))
                .put("SecretAccessKey", "unchecked")
                .put("Token", "unchecked")
                .put("Expiration", now.plusSeconds(6 * 3600).toString())
                .toString();
    }

    /** The access key id by which the gateway knows an instance's calls. */
    public static String caller(Instance instance) {
        return instance.group() + "@" + instance.region() + "#" + instance.id();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
