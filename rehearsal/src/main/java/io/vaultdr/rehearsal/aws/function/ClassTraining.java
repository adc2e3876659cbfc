package io.vaultdr.rehearsal.aws.function;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;
import com.amazonaws.services.lambda.runtime.serialization.events.LambdaEventSerializers;

import io.vaultdr.aws.AwsClients;
import io.vaultdr.handler.CloseIncidentHandler;
import io.vaultdr.handler.ControlHandler;
import io.vaultdr.handler.EvaluateFailoverHandler;
import io.vaultdr.handler.FenceHandler;
import io.vaultdr.handler.FreshnessCheckHandler;
import io.vaultdr.handler.GrowHandler;
import io.vaultdr.handler.JudgeHandler;
import io.vaultdr.handler.PromoteHandler;
import io.vaultdr.handler.RedirectTrafficHandler;
import io.vaultdr.handler.FunctionHandler;
import io.vaultdr.handler.VerifyHandler;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.Event;
import io.vaultdr.runtime.Json;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultMetrics;
import io.vaultdr.runtime.VaultSettings;

import org.slf4j.LoggerFactory;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * Loads the classes that functions load, so that its JVM can archive them: all classes of this project and of the
 * runtime interface client, and the libraries' classes that a failover needs. For these it runs the steps of a
 * failover, with empty buckets and without servers.
 *
 * <p>
 * It runs in the environment of a function, with an AWS of its own that was made from the templates.
 */
public final class ClassTraining {
    /** The remaining time of an invocation. It is short, so that steps soon give up. */
    private static final int MILLIS_LEFT = 6_000;

    private final AwsClients aws = new AwsClients(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("a", "b")));
    private final VaultSettings vault;
    private final String region;

    private ClassTraining(Settings settings) {
        vault = settings.read(VaultSettings.class);
        region = settings.region();
    }

    /** Takes no arguments; ends with an error if a class can't be read. */
    public static void main(String[] arguments) throws Exception {
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            load(new File(jar));
        }
        ClassTraining training = new ClassTraining(Settings.ofEnvironment());
        training.call();
        training.run();
        connect();
        write();
    }

    private static void load(File jar) throws IOException {
        try (JarFile file = new JarFile(jar)) {
            List<String> names = file.stream()
                    .map(entry -> entry.getName())
                    .filter(it -> it.matches("(io/vaultdr|com/amazonaws)/[^-]*\\.class"))
                    .map(it -> it.replace('/', '.').replaceFirst("\\.class$", ""))
                    .toList();
            ClassLoader loader = ClassTraining.class.getClassLoader();
            for (String name : names) {
                try {
                    Class.forName(name, false, loader);
                } catch (ClassNotFoundException | LinkageError e) {
                    // An optional part of the client needs a library that functions don't have.
                    System.out.println(name + ": " + e);
                }
            }
        }
    }

    /** Makes the calls that the steps below only make when there are snapshots and servers. */
    private void call() {
        VaultSettings.Bucket bucket = vault.buckets().getFirst();
        attempt("object", () -> {
            var s3 = aws.s3(bucket);
            s3.putObject(it -> it.bucket(bucket.name()).key("k"), RequestBody.fromString("v"));
            s3.getObjectAsBytes(it -> it.bucket(bucket.name()).key("k"));
        });
        attempt("secret", () -> aws.secretsManager(region).getSecretValue(it -> it.secretId("s")));
        attempt("key", () -> aws.kms(region).describeKey(it -> it.keyId("k")));
        attempt("metric", () -> aws.cloudWatch(region).putMetricData(it -> it.namespace("n")));
        attempt("group", () -> aws.autoScaling(region).describeAutoScalingGroups());
    }

    /** Opens an incident as a person, and runs each of its steps as far as possible. */
    private void run() {
        Map<String, Object> step = Map.of("vault", vault.vault().value(), "epoch", 1);
        invoke(new EvaluateFailoverHandler(), Map.of());
        invoke(new ControlHandler(), Map.of("action", "failover", "by", "training", "reason", "training"));
        List<FunctionHandler> steps = List.of(new JudgeHandler(), new FenceHandler(), new PromoteHandler(),
                new VerifyHandler(), new RedirectTrafficHandler(), new GrowHandler());
        steps.forEach(handler -> invoke(handler, step));
        invoke(new EvaluateFailoverHandler(), Map.of());
        invoke(new CloseIncidentHandler(), step);
        invoke(new FreshnessCheckHandler(), Map.of());
    }

    private static void invoke(RequestHandler<ScheduledEvent, ?> handler, Map<String, Object> detail) {
        ScheduledEvent event = read(Event.json(detail).toString());
        Context context = (Context) Proxy.newProxyInstance(ClassTraining.class.getClassLoader(),
                new Class<?>[] {Context.class}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getRemainingTimeInMillis" -> MILLIS_LEFT;
                    case "getMemoryLimitInMB" -> 512;
                    default -> method.getReturnType() == String.class ? "training:operate" : null;
                });
        attempt(handler.getClass().getSimpleName(), () -> System.out.println(handler.handleRequest(event, context)));
    }

    /** Reads an event as Lambda does. */
    private static ScheduledEvent read(String event) {
        return LambdaEventSerializers.serializerFor(ScheduledEvent.class, ClassTraining.class.getClassLoader())
                .fromJson(event);
    }

    private static void attempt(String what, Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            // The step failed, but its classes are loaded.
            System.out.println(what + ": " + e);
        }
    }

    /** Loads what a TLS connection needs before the server answers. */
    private static void connect() throws IOException, NoSuchAlgorithmException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            SSLEngine hello = SSLContext.getDefault().createSSLEngine();
            hello.setUseClientMode(true);
            hello.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(hello.getSession().getPacketBufferSize()));
            http.send(HttpRequest.newBuilder(URI.create(System.getenv("AWS_ENDPOINT_URL"))).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    /** Writes a log line, a metric and JSON. */
    private static void write() throws IOException {
        var measure = VaultMetrics.Measure.count("Trained", 1);
        LoggerFactory.getLogger(ClassTraining.class).info("{}", measure);
        VaultMetrics.embedded(new VaultId("training")).publish(List.of(measure));
        Json.MAPPER.treeToValue(Json.MAPPER.readTree(Json.text(Map.of("measure", measure))), Map.class);
    }
}
