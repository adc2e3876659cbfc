package io.vaultdr.rehearsal.aws;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.vaultdr.rehearsal.aws.Call.Need;
import io.vaultdr.rehearsal.aws.EventRules.ObjectEvent;
import io.vaultdr.rehearsal.aws.function.PermissionInterceptor;
import io.vaultdr.runtime.Json;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stands in front of moto and decides what becomes of each call. The signature tells region, service and caller. In
 * this order: a call to a lost region gets no answer; a service that refuses answers 503; the caller's role must grant
 * the call; functions and machines are answered here; moto answers the rest, and bodies of S3 pass as a stream.
 */
final class Gateway implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Gateway.class.getName());
    private static final Pattern SCOPE = Pattern.compile("Credential=([^/,\\s]+)/\\d+/([^/]+)/([^/]+)/aws4_request");
    private static final Pattern INVOCATION = Pattern.compile("/2015-03-31/functions/([^/]+)/invocations/?");

    /** The HTTP client sets these itself, or they concern one connection only. */
    private static final Set<String> NOT_PASSED_ON = Set.of("connection", "content-length", "expect", "host",
            "keep-alive", "transfer-encoding", "upgrade", "http2-settings", PermissionInterceptor.CALL,
            PermissionInterceptor.NEEDS);

    /** In the place of an operation: all operations of the service. */
    static final String ANY = "*";

    /** An answer that isn't streamed. */
    record Message(int status, Map<String, String> headers, String body) {
        Message with(String header, String value) {
            Map<String, String> more = new HashMap<>(headers);
            more.put(header, value);
            return new Message(status, more, body);
        }
    }

    /** Answers calls in moto's place, or throws {@link Refused}. */
    @FunctionalInterface
    interface Service {
        Message answer(Call call, String body);
    }

    /** What the account behind this gateway knows and moto doesn't. */
    interface Account {
        /** Whether the caller's role grants what a call needs. */
        default boolean grants(Call call, Need need) {
            return true;
        }

        /** Whether the region that is called is lost, or can't be reached from the caller's region. */
        default boolean isCutOff(Call call) {
            return false;
        }

        /** Answers Lambda's Invoke. */
        default Message invoke(Call call, String function, String qualifier, boolean event, String payload) {
            return failure(call, 404, "ResourceNotFoundException", "no function " + function);
        }

        /** Hears of each successful call that moto has answered, S3's aside. */
        default void answered(Call call, String request, String answer) {}

        /** Hears of each object that was written or restored; {@code path} is {@code /bucket/key}. */
        default void changed(String path, ObjectEvent what) {}
    }

    private final Account account;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5))
            .executor(threads)
            .build();
    private final Set<String> refusing = ConcurrentHashMap.newKeySet();
    private final Map<String, String> bucketRegions = new ConcurrentHashMap<>();
    private final Map<String, Service> services = new ConcurrentHashMap<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ReadWriteLock transactions = new ReentrantReadWriteLock(true);
    private volatile URI moto = URI.create("http://127.0.0.1:9");

    Gateway(Account account) {
        this.account = account;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 256, "/",
                    this::handle);
        } catch (IOException e) {
            throw new IllegalStateException("can't listen on 127.0.0.1", e);
        }
        server.setExecutor(threads);
        server.start();
    }

    /** Where functions send their AWS calls. It is an address, so that S3's clients put the bucket into the path. */
    URI endpoint() {
        return URI.create("http://127.0.0.1:" + port());
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Sends what isn't answered here to {@code endpoint}. */
    void moto(URI endpoint) {
        moto = endpoint;
    }

    /** Says where a bucket is: calls that are signed for another region are redirected, as S3 does. */
    void bucket(String name, String region) {
        bucketRegions.put(name, region);
    }

    /** Lets {@code by} answer an operation of a service, or {@link #ANY}. */
    void answer(String service, String operation, Service by) {
        services.put(service + ":" + operation, by);
    }

    /** From now on the service answers functions with 503. */
    void refuse(String service) {
        refusing.add(service);
    }

    private void handle(HttpExchange exchange) {
        try (exchange) {
            answer(exchange);
        } catch (IOException e) {
            // The caller has ended, or its time-out is over.
            exchange.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // A mistake of the rehearsal. It must not look like one of a function or of AWS.
            LOG.log(System.Logger.Level.ERROR, "the gateway failed at " + exchange.getRequestURI(), e);
        }
    }

    private void answer(HttpExchange exchange) throws IOException, InterruptedException {
        Headers headers = exchange.getRequestHeaders();
        String path = exchange.getRequestURI().getRawPath();
        Matcher invocation = INVOCATION.matcher(path);
        boolean isInvocation = invocation.matches();
        Matcher scope = SCOPE.matcher(Optional.ofNullable(headers.getFirst("Authorization")).orElse(""));
        boolean signed = scope.find();
        String caller = signed ? scope.group(1) : "";
        String service = signed ? scope.group(3) : "s3";
        boolean streamed = service.equals("s3");
        String body = streamed ? "" : new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        Optional<String> bucketRegion = streamed ? bucketRegion(path) : Optional.empty();
        Call call = new Call(signed ? scope.group(2) : bucketRegion.orElse(""), service, operation(headers, body),
                function(caller), caller);
        if (hangs(call)) {
            return;
        }
        if (!call.function().isEmpty() && refusing.contains(service)) {
            send(exchange, failure(call, 503, "ServiceUnavailable", "the scenario lets " + service + " refuse"));
            return;
        }
        List<Need> needs = isInvocation
                ? List.of(new Need("lambda:InvokeFunction", decoded(invocation.group(1)), Map.of()))
                : headers.containsKey(PermissionInterceptor.CALL) ? needs(headers)
                : MachinePermissions.of(call, exchange.getRequestURI(), body);
        for (Need need : needs) {
            if (!call.function().isEmpty() && !account.grants(call, need)) {
                send(exchange, denied(call, need));
                return;
            }
        }
        if (isInvocation) {
            send(exchange, invoke(exchange, call, decoded(invocation.group(1)), body));
            return;
        }
        if (signed && bucketRegion.isPresent() && !bucketRegion.get().equals(call.region())) {
            send(exchange,
                    failure(call, 301, "PermanentRedirect",
                            "The bucket you are attempting to access is in " + bucketRegion.get())
                            .with("x-amz-bucket-region", bucketRegion.get()));
            return;
        }
        Service own = services.getOrDefault(service + ":" + call.operation(), services.get(service + ":" + ANY));
        if (own == null) {
            forward(exchange, call, streamed, body);
            return;
        }
        Message answer;
        try {
            answer = own.answer(call, body);
        } catch (Refused e) {
            answer = e.answer(call);
        }
        if (!hangs(call)) {
            send(exchange, answer);
        }
    }

    /** Keeps a call to a lost region waiting until the rehearsal ends; whether it did. */
    private boolean hangs(Call call) throws InterruptedException {
        if (account.isCutOff(call)) {
            closing.await();
            return true;
        }
        return false;
    }

    private Message invoke(HttpExchange exchange, Call call, String function, String payload) {
        String type = exchange.getRequestHeaders().getFirst("X-Amz-Invocation-Type");
        if ("DryRun".equals(type)) {
            // The permission was checked before; nothing runs.
            return new Message(204, Map.of(), "");
        }
        String qualifier = query(exchange.getRequestURI().getRawQuery()).getOrDefault("Qualifier", "");
        return account.invoke(call, function, qualifier, "Event".equals(type), payload);
    }

    private void forward(HttpExchange exchange, Call call, boolean streamed, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create(moto + exchange.getRequestURI().toASCIIString()))
                .timeout(Duration.ofMinutes(5))
                .method(exchange.getRequestMethod(),
                        streamed ? stream(exchange) : HttpRequest.BodyPublishers.ofString(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!NOT_PASSED_ON.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> request.header(name, value));
            }
        });
        HttpResponse<InputStream> response = send(call, request.build());
        try (InputStream answer = response.body()) {
            if (streamed) {
                if (!hangs(call)) {
                    relay(exchange, response, answer);
                }
                if (response.statusCode() < 300) {
                    event(exchange).ifPresent(what -> account.changed(exchange.getRequestURI().getPath(), what));
                }
                return;
            }
            Map<String, String> headers = new HashMap<>();
            response.headers().map().forEach((name, values) -> headers.put(name, values.getFirst()));
            String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            if (response.statusCode() < 300) {
                account.answered(call, body, text);
            }
            if (!hangs(call)) {
                send(exchange, new Message(response.statusCode(), headers, text));
            }
        }
    }

    /** The event that S3 would send for this call. */
    private static Optional<ObjectEvent> event(HttpExchange exchange) {
        String query = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
        return switch (exchange.getRequestMethod()) {
            case "PUT" -> query.isEmpty() ? Optional.of(ObjectEvent.PUT) : Optional.empty();
            case "POST" -> query.startsWith("uploadId=") ? Optional.of(ObjectEvent.UPLOADED)
                    // moto restores an object before it answers; S3 takes hours.
                    : query.startsWith("restore") ? Optional.of(ObjectEvent.RESTORED)
                    : Optional.empty();
            default -> Optional.empty();
        };
    }

    /**
     * Asks moto. DynamoDB's transactions run alone: when one fails, moto puts the whole table back, and what others
     * wrote in the meantime would be lost.
     */
    private HttpResponse<InputStream> send(Call call, HttpRequest request) throws IOException, InterruptedException {
        if (!call.service().equals("dynamodb")) {
            return client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        }
        Lock lock = call.operation().equals("TransactWriteItems") ? transactions.writeLock() : transactions.readLock();
        lock.lockInterruptibly();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        } finally {
            lock.unlock();
        }
    }

    private static HttpRequest.BodyPublisher stream(HttpExchange exchange) {
        String length = exchange.getRequestHeaders().getFirst("Content-Length");
        boolean chunked = exchange.getRequestHeaders().containsKey("Transfer-Encoding");
        if ("0".equals(length) || (length == null && !chunked)) {
            return HttpRequest.BodyPublishers.noBody();
        }
        HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofInputStream(exchange::getRequestBody);
        return length == null ? body : HttpRequest.BodyPublishers.fromPublisher(body, Long.parseLong(length));
    }

    private static void relay(HttpExchange exchange, HttpResponse<InputStream> response, InputStream answer)
            throws IOException {
        response.headers().map().forEach((name, values) -> {
            if (!NOT_PASSED_ON.contains(name.toLowerCase(Locale.ROOT))) {
                exchange.getResponseHeaders().put(name, List.copyOf(values));
            }
        });
        OptionalLong length = response.headers().firstValueAsLong("content-length");
        boolean head = exchange.getRequestMethod().equals("HEAD");
        if (head) {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(length.orElse(0)));
        }
        boolean empty = head || response.statusCode() == 204 || length.equals(OptionalLong.of(0));
        exchange.sendResponseHeaders(response.statusCode(), empty ? -1 : length.orElse(0));
        if (!head) {
            answer.transferTo(exchange.getResponseBody());
        }
    }

    static void send(HttpExchange exchange, Message message) throws IOException {
        exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
        message.headers.forEach((name, value) -> {
            if (!NOT_PASSED_ON.contains(name.toLowerCase(Locale.ROOT))) {
                exchange.getResponseHeaders().set(name, value);
            }
        });
        byte[] body = message.body.getBytes(StandardCharsets.UTF_8);
        boolean empty = body.length == 0 || exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(message.status, empty ? -1 : body.length);
        if (!empty) {
            exchange.getResponseBody().write(body);
        }
    }

    /** A function's JVM signs as {@code <function>@<region>#<number>}; other callers have no such name. */
    private static String function(String caller) {
        return caller.contains("#") ? caller.replaceFirst("@.*", "") : "";
    }

    private static String operation(Headers headers, String body) {
        String said = headers.getFirst(PermissionInterceptor.CALL);
        if (said != null) {
            return said.substring(said.indexOf('.') + 1);
        }
        String target = headers.getFirst("X-Amz-Target");
        if (target != null) {
            return target.substring(target.lastIndexOf('.') + 1);
        }
        String type = headers.getFirst("Content-Type");
        return type != null && type.startsWith("application/x-www-form-urlencoded")
                ? query(body).getOrDefault("Action", "")
                : "";
    }

    private static List<Need> needs(Headers headers) {
        String said = Optional.ofNullable(headers.getFirst(PermissionInterceptor.NEEDS)).orElse("");
        return Stream.of(said.split(",", -1)).filter(need -> !need.isEmpty()).map(need -> {
            String[] parts = need.split("\\|", -1);
            Map<String, List<String>> context = new HashMap<>();
            for (String pair : decoded(parts[2]).split("&", -1)) {
                String[] entry = pair.split("=", 2);
                if (entry.length == 2) {
                    context.computeIfAbsent(entry[0], _ -> new ArrayList<>()).add(entry[1]);
                }
            }
            return new Need(decoded(parts[0]), decoded(parts[1]), context);
        }).toList();
    }

    /** Decodes a form or a query string. */
    static Map<String, String> query(@Nullable String text) {
        Map<String, String> query = new HashMap<>();
        for (String pair : text == null || text.isEmpty() ? new String[0] : text.split("&", -1)) {
            String[] entry = pair.split("=", 2);
            query.put(decoded(entry[0]), entry.length == 2 ? decoded(entry[1]) : "");
        }
        return query;
    }

    /** The list {@code name.1}, {@code name.2} and so on of a form. */
    static List<String> members(Map<String, String> form, String name) {
        List<String> members = new ArrayList<>();
        for (int i = 1; form.containsKey(name + "." + i); i++) {
            members.add(form.getOrDefault(name + "." + i, ""));
        }
        return members;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private Optional<String> bucketRegion(String path) {
        return Optional.ofNullable(bucketRegions.get(path.substring(1).replaceFirst("/.*", "")));
    }

    private static Message denied(Call call, Need need) {
        String code = switch (call.service()) {
            case "s3", "route53", "autoscaling", "monitoring" -> "AccessDenied";
            case "sns" -> "AuthorizationError";
            default -> "AccessDeniedException";
        };
        return failure(call, isJson(call.service()) ? 400 : 403, code, "User: " + call.function()
                + " is not authorized to perform: " + need.action() + " on resource: " + need.resource());
    }

    private static boolean isJson(String service) {
        return !Set.of("s3", "route53", "autoscaling", "sns", "monitoring", "sts").contains(service);
    }

    /** An error in the form of the service's own protocol. */
    static Message failure(Call call, int status, String code, String text) {
        if (isJson(call.service())) {
            Message message = json(Json.MAPPER.createObjectNode().put("__type", code).put("message", text));
            return new Message(status, message.headers, message.body).with("x-amzn-ErrorType", code);
        }
        String error = "<Code>" + code + "</Code><Message>" + escape(text) + "</Message>";
        return xml(status,
                call.service().equals("s3")
                        ? "<Error>" + error + "</Error>"
                        : "<ErrorResponse><Error>" + error + "</Error></ErrorResponse>");
    }

    /** A successful answer in JSON. */
    static Message json(JsonNode body) {
        return new Message(200,
                Map.of("Content-Type", "application/x-amz-json-1.1", "x-amzn-RequestId", UUID.randomUUID().toString()),
                body.toString());
    }

    static Message xml(int status, String body) {
        return new Message(status, Map.of("Content-Type", "text/xml", "x-amzn-RequestId", UUID.randomUUID().toString()),
                body);
    }

    /** An XML element; {@code content} is escaped. */
    static String element(String name, Object content) {
        return "<" + name + ">" + escape(content.toString()) + "</" + name + ">";
    }

    static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @Override
    public void close() {
        closing.countDown();
        server.stop(0);
        client.shutdownNow();
        threads.shutdownNow();
    }
}
