package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import com.amazonaws.services.lambda.runtime.api.client.AWSLambda;

import io.vaultdr.rehearsal.aws.SimulatedAws.Result;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Runs functions as Lambda does: each in JVMs of its own under the runtime interface client, one invocation at a time
 * in each, a warm one used again, heap and time-out from the template. Heap is 85 % of the memory, one core's collector
 * and only the first compiler, as in Lambda's Java runtime.
 */
final class LambdaHost implements AutoCloseable {
    /**
     * What the host needs.
     *
     * @param hostsFile the hosts file of a region
     * @param output hears each line that a function writes
     * @param failed hears of each asynchronous invocation that failed for good
     * @param lost whether a region is lost; no function starts there
     * @param pace how much shorter than on AWS the pauses between attempts are, 1 or less
     */
    record Setup(Path scratch, FunctionCode code, URI gateway, Function<String, Path> hostsFile,
            ProcessStarter processes, BiConsumer<FunctionSpec, String> output, Consumer<AwsEvent> events,
            Consumer<FunctionSpec> failed, Predicate<String> lost, double pace) {}

    /** Names the unpacked library. Otherwise each JVM unpacks it to the same file, and crashes the others. */
    private static final String NATIVE_CLIENT = "com.amazonaws.services.lambda.runtime.api.client.runtimeapi.NativeClient.JNI";

    private static final List<Duration> RETRY_AFTER = List.of(Duration.ofMinutes(1), Duration.ofMinutes(2));

    private final Setup setup;
    private final Map<String, ConcurrentLinkedDeque<Sandbox>> idle = new ConcurrentHashMap<>();
    private final Map<String, Sandbox> running = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> concurrent = new ConcurrentHashMap<>();
    private final AtomicInteger number = new AtomicInteger();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore starts = new Semaphore(Math.max(2, Runtime.getRuntime().availableProcessors()), true);
    private final Path nativeClient;
    private volatile boolean closed;

    LambdaHost(Setup setup) {
        this.setup = setup;
        try {
            Files.createDirectories(setup.scratch.resolve("logs"));
            nativeClient = nativeClient(setup.scratch.resolve("runtime-client.so"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Invokes and waits.
     *
     * @throws Refused as Lambda's API refuses: region lost, no such version or alias, throttled
     */
    Result invoke(FunctionSpec function, String qualifier, String payload) throws InterruptedException {
        if (function.resolve(qualifier).isEmpty()) {
            throw new Refused(404, "ResourceNotFoundException",
                    "Function not found: " + function.arn() + ":" + qualifier);
        }
        AtomicInteger count = concurrent.computeIfAbsent(function.arn(), arn -> new AtomicInteger());
        try {
            if (count.incrementAndGet() > function.reserved().orElse(100)) {
                throw new Refused(429, "TooManyRequestsException", "Rate Exceeded.");
            }
            return run(function, qualifier, payload);
        } finally {
            count.decrementAndGet();
        }
    }

    private Result run(FunctionSpec function, String qualifier, String payload) throws InterruptedException {
        Sandbox sandbox = take(function);
        if (setup.lost.test(function.region()) || closed) {
            sandbox.close();
            throw new Refused(503, "ServiceUnavailable", function.region() + " is lost");
        }
        setup.events.accept(new AwsEvent.FunctionStarted(function.region(), function.name()));
        String arn = function.arn() + (qualifier.isEmpty() ? "" : ":" + qualifier);
        Optional<Duration> cold = sandbox.coldStart();
        Result answer = sandbox.invoke(UUID.randomUUID().toString(), arn, payload);
        if (sandbox.isAlive() && !setup.lost.test(function.region())) {
            idle.computeIfAbsent(function.arn(), key -> new ConcurrentLinkedDeque<>()).push(sandbox);
        } else {
            sandbox.close();
        }
        setup.events.accept(
                new AwsEvent.FunctionEnded(Instant.now(), function.region(), function.name(), cold, answer.error()));
        return answer;
    }

    /** Invokes as events do: returns at once, and repeats a failure. */
    void invokeLater(FunctionSpec function, String qualifier, String payload) {
        threads.execute(untilInterrupted(() -> attempts(function, qualifier, payload)));
    }

    private void attempts(FunctionSpec function, String qualifier, String payload) throws InterruptedException {
        for (int attempt = 0; !closed;) {
            try {
                Result answer = invoke(function, qualifier, payload);
                if (answer.error().isEmpty()) {
                    return;
                }
                if (attempt >= function.retries()) {
                    setup.failed.accept(function);
                    return;
                }
                pause(RETRY_AFTER.get(attempt));
                attempt++;
            } catch (Refused e) {
                if (e.status != 429) {
                    return;
                }
                // Lambda keeps a throttled event in its queue and doesn't count an attempt.
                pause(Duration.ofSeconds(1));
            }
        }
    }

    private void pause(Duration duration) throws InterruptedException {
        Thread.sleep((long) (duration.toMillis() * setup.pace));
    }

    private Optional<Sandbox> warm(FunctionSpec function) {
        ConcurrentLinkedDeque<Sandbox> waiting = idle.get(function.arn());
        Sandbox sandbox;
        while (waiting != null && (sandbox = waiting.poll()) != null) {
            if (sandbox.isAlive()) {
                return Optional.of(sandbox);
            }
            sandbox.close();
        }
        return Optional.empty();
    }

    /**
     * Takes a JVM for one invocation. Starts take turns, because a dozen JVMs that start at once on two cores are all
     * late. A JVM that became free in the meantime is taken instead: otherwise events that come faster than JVMs start
     * would make all starts slower.
     */
    private Sandbox take(FunctionSpec function) throws InterruptedException {
        Optional<Sandbox> warm = warm(function);
        if (warm.isPresent()) {
            return warm.get();
        }
        starts.acquire();
        try {
            Optional<Sandbox> free = warm(function);
            if (free.isPresent()) {
                return free.get();
            }
            Sandbox sandbox = start(function);
            sandbox.awaitStart();
            return sandbox;
        } finally {
            starts.release();
        }
    }

    private Sandbox start(FunctionSpec function) {
        int n = number.incrementAndGet();
        String caller = function.caller() + "#" + n;
        Path directory = setup.scratch.resolve("functions").resolve(n + "-" + function.name());
        Path log = setup.scratch.resolve("logs").resolve(function.name() + "-" + function.region() + "-" + n + ".log");
        try {
            Files.createDirectories(directory.resolve("tmp"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ProcessBuilder builder = new ProcessBuilder(command(function, directory.resolve("tmp")));
        builder.directory(directory.toFile());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.putAll(function.environment());
        environment.putAll(Sandbox.lambdaEnvironment(function, caller, setup.gateway));
        Sandbox sandbox = new Sandbox(function, builder, log, setup.processes,
                line -> setup.output.accept(function, line));
        running.values().removeIf(other -> !other.isAlive());
        running.put(caller, sandbox);
        return sandbox;
    }

    private List<String> command(FunctionSpec function, Path temporary) {
        List<String> command = new ArrayList<>();
        command.add(FunctionCode.java());
        command.add("-XX:MaxHeapSize=" + function.memoryMegabytes() * 1024L * 85 / 100 + "k");
        command.addAll(FunctionCode.ARGUMENTS);
        if (!function.environment().containsKey("JAVA_TOOL_OPTIONS")) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        command.add("-D" + NATIVE_CLIENT + "=" + nativeClient);
        command.add("-Djdk.net.hosts.file=" + setup.hostsFile.apply(function.region()));
        command.add("-Djava.io.tmpdir=" + temporary);
        command.add("-Duser.timezone=UTC");
        command.addAll(setup.code.arguments(function.code()));
        command.add(AWSLambda.class.getName());
        command.add(function.handler());
        return command;
    }

    /** Unpacks the runtime interface client's native part for this machine. */
    private static Path nativeClient(Path file) throws IOException {
        boolean arm = System.getProperty("os.arch").equals("aarch64");
        boolean musl = Files.exists(Path.of("/lib/ld-musl-" + (arm ? "aarch64" : "x86_64") + ".so.1"));
        String name = "/jni/libaws-lambda-jni.linux" + (musl ? "_musl" : "") + (arm ? "-aarch_64.so" : "-x86_64.so");
        try (InputStream library = AWSLambda.class.getResourceAsStream(name)) {
            if (library == null) {
                throw new IOException("no " + name + " in the runtime interface client");
            }
            Files.copy(library, file);
        }
        return file;
    }

    /** Kills every JVM of a function; returns how many there were. */
    int kill(FunctionSpec function) {
        return kill(function.caller() + "#");
    }

    /** Kills all functions of a region. */
    void killAll(String region) {
        kill("@" + region + "#");
    }

    /** Kills the JVMs whose access key id holds {@code part}. */
    private int kill(String part) {
        List<Sandbox> found = running.entrySet()
                .stream()
                .filter(it -> it.getKey().contains(part) && it.getValue().isAlive())
                .map(Map.Entry::getValue)
                .toList();
        found.forEach(Sandbox::kill);
        return found.size();
    }

    @Override
    public void close() {
        closed = true;
        threads.shutdownNow();
        running.values().forEach(Sandbox::close);
    }
}
