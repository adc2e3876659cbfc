package io.vaultdr.rehearsal.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.rehearsal.ChildProcesses;
import io.vaultdr.rehearsal.aws.AwsEvent.FunctionEnded;
import io.vaultdr.rehearsal.aws.AwsEvent.FunctionStarted;
import io.vaultdr.rehearsal.aws.SimulatedAws.Result;
import io.vaultdr.runtime.Json;
import io.vaultdr.testing.Moto;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Real JVMs under the runtime interface client, calling real moto through the gateway. */
class LambdaHostIT {
    private static final List<AwsEvent> EVENTS = new CopyOnWriteArrayList<>();
    private static final List<Call.Need> DENIED = new CopyOnWriteArrayList<>();
    private static final BlockingQueue<FunctionSpec> FAILED = new LinkedBlockingQueue<>();
    private static final Set<String> LOST = ConcurrentHashMap.newKeySet();
    private static ChildProcesses children;
    private static Gateway gateway;
    private static Moto.Server moto;
    private static LambdaHost host;
    private static Path zip;
    private static SdkClients outside;

    @BeforeAll
    static void start() throws IOException {
        Path scratch = Files.createTempDirectory("lambda-host");
        Path hosts = Files.writeString(scratch.resolve("hosts"), "127.0.0.1 localhost\n");
        zip = FunctionZip.in(scratch);
        children = new ChildProcesses(scratch);
        gateway = new Gateway(new Gateway.Account() {
            @Override
            public boolean grants(Call call, Call.Need need) {
                boolean granted = !need.action().equals("dynamodb:PutItem");
                if (!granted) {
                    DENIED.add(need);
                }
                return granted;
            }

            @Override
            public boolean isCutOff(Call call) {
                return LOST.contains(call.region());
            }
        });
        moto = Moto.server(scratch, gateway.port());
        gateway.moto(moto.endpoint());
        outside = new SdkClients(gateway.endpoint(), "outside");
        host = new LambdaHost(new LambdaHost.Setup(scratch, new FunctionCode(scratch, children::start),
                gateway.endpoint(), region -> hosts, children::start, (function, line) -> {}, EVENTS::add, FAILED::add,
                LOST::contains, 0.001));
        for (String region : List.of("eu-west-1", "eu-central-1")) {
            try (S3Client s3 = outside.at(S3Client.builder(), region).build()) {
                s3.createBucket(
                        r -> r.bucket("in-" + region).createBucketConfiguration(c -> c.locationConstraint(region)));
            }
            gateway.bucket("in-" + region, region);
        }
    }

    @AfterAll
    static void stop() {
        host.close();
        gateway.close();
        outside.close();
        moto.close();
        children.close();
    }

    @Test
    void runsAFunctionWithItsEnvironmentMemoryAndArn() throws Exception {
        FunctionSpec function = function("tells", Duration.ofSeconds(20), 0);

        JsonNode first = json(invoke(function, Map.of()));
        JsonNode second = json(invoke(function, Map.of()));

        assertEquals(function.arn() + ":live", first.path("arn").asText());
        assertEquals("eu-west-1", first.path("region").asText());
        assertEquals("{\"vault\":1}", first.path("vault").asText());
        assertEquals(217, first.path("heap").asInt(), 10);
        assertEquals(20_000, first.path("left").asInt(), 2_000);
        assertEquals("Copy", first.path("collector").asText());
        assertEquals("2", second.path("calls").asText(), "the second call finds a warm JVM");
        assertEquals(first.path("pid"), second.path("pid"));
        assertTrue(ended("tells").coldStart().isPresent());
        assertThrows(Refused.class, () -> host.invoke(function, "none", "{}"));
    }

    @Test
    void answersErrorsExitsAndTimeOutsAsLambdaDoes() throws Exception {
        FunctionSpec function = function("errs", Duration.ofSeconds(2), 0);

        Result failed = invoke(function, Map.of("do", "fail"));
        Result exited = invoke(function, Map.of("do", "exit"));
        Result late = invoke(function, Map.of("do", "sleep", "millis", "60000"));

        assertEquals(Optional.of("java.lang.IllegalStateException"), failed.error());
        assertEquals("as the event asked", json(failed).path("errorMessage").asText());
        assertEquals(Optional.of("Runtime.ExitError"), exited.error());
        assertEquals(Optional.of("Sandbox.Timedout"), late.error());
        assertEquals("1", json(invoke(function, Map.of())).path("calls").asText());
    }

    @Test
    void givesEachConcurrentInvocationAJvmOfItsOwnUpToTheReservedNumber() throws Exception {
        FunctionSpec function = function("twice", Duration.ofSeconds(60), 0);
        var first = later(function, Map.of("do", "sleep", "millis", "6000"));
        var second = later(function, Map.of("do", "sleep", "millis", "6000"));
        while (EVENTS.stream()
                .filter(e -> e instanceof FunctionStarted f && f.function().equals("twice"))
                .count() < 2) {
            Thread.sleep(50);
        }

        assertThrows(Refused.class, () -> host.invoke(function, "live", "{}"));

        assertEquals("{\"calls\":\"1\"}", second.get(60, TimeUnit.SECONDS).payload());
        assertEquals("{\"calls\":\"1\"}", first.get(60, TimeUnit.SECONDS).payload());
    }

    @Test
    void repeatsAFailedEventTwiceAndThenGivesItUp() throws Exception {
        FunctionSpec function = function("repeats", Duration.ofSeconds(20), 2);

        host.invokeLater(function, "live", "{\"do\":\"fail\"}");

        assertEquals(function, FAILED.poll(60, TimeUnit.SECONDS));
        assertEquals(3,
                EVENTS.stream().filter(e -> e instanceof FunctionEnded f && f.function().equals("repeats")).count());
    }

    @Test
    void writesToBucketsOfItsRegionAndIsSentAwayFromOthers() throws Exception {
        FunctionSpec function = function("writes", Duration.ofSeconds(60), 0);

        Result here = invoke(function, Map.of("do", "write", "bucket", "in-eu-west-1"));
        Result elsewhere = invoke(function, Map.of("do", "write", "bucket", "in-eu-central-1"));

        assertEquals(Optional.empty(), here.error(), here.payload());
        assertEquals("hello", json(here).path("read").asText());
        assertTrue(elsewhere.payload().contains("301"), elsewhere.payload());
    }

    @Test
    void deniesWhatTheRoleDoesNotGrant() throws Exception {
        FunctionSpec function = function("denied", Duration.ofSeconds(60), 0);

        Result answer = invoke(function, Map.of("do", "put", "table", "some"));

        assertEquals(Optional.of("software.amazon.awssdk.services.dynamodb.model.DynamoDbException"), answer.error(),
                answer.payload());
        assertTrue(answer.payload().contains("is not authorized to perform: dynamodb:PutItem"));
        assertEquals("arn:aws:dynamodb:eu-west-1:123456789012:table/some", DENIED.getFirst().resource());
    }

    @Test
    void refusesTheCallsOfFunctionsToAService() throws Exception {
        gateway.refuse("kms");
        FunctionSpec function = function("refused", Duration.ofSeconds(60), 0);
        Result answer = invoke(function, Map.of("do", "key"));

        assertTrue(answer.payload().contains("503"), answer.payload());
    }

    @Test
    void losesARegionWithAllThatRunsThereAndEveryCallSignedForIt() throws Exception {
        FunctionSpec function = in("us-east-2", "inside", Duration.ofSeconds(60), 0);
        var running = later(function, Map.of("do", "sleep", "millis", "50000"));
        Thread.sleep(3000);

        LOST.add("us-east-2");
        host.killAll("us-east-2");

        assertEquals(Optional.of("Runtime.ExitError"), running.get(10, TimeUnit.SECONDS).error());
        assertThrows(Refused.class, () -> host.invoke(function, "live", "{}"));
        try (DynamoDbClient lost = outside.at(DynamoDbClient.builder(), "us-east-2")
                .overrideConfiguration(o -> o.apiCallTimeout(Duration.ofSeconds(3)))
                .build(); DynamoDbClient other = outside.at(DynamoDbClient.builder(), "us-east-1").build()) {
            Instant start = Instant.now();
            assertThrows(RuntimeException.class, lost::listTables);
            assertTrue(Duration.between(start, Instant.now()).toMillis() >= 2900, "it hung");
            other.createTable(t -> t.tableName("t")
                    .billingMode(BillingMode.PAY_PER_REQUEST)
                    .keySchema(KeySchemaElement.builder().attributeName("pk").keyType(KeyType.HASH).build())
                    .attributeDefinitions(AttributeDefinition.builder()
                            .attributeName("pk")
                            .attributeType(ScalarAttributeType.S)
                            .build()));
            assertEquals(List.of("t"), other.listTables().tableNames());
        }
    }

    @Test
    void passesMultipartUploadsOnWithoutChangingAByte() {
        byte[] part = new byte[6 << 20];
        Arrays.fill(part, (byte) 'x');
        try (S3Client s3 = outside.at(S3Client.builder(), "eu-west-1").build()) {
            String id = s3.createMultipartUpload(u -> u.bucket("in-eu-west-1").key("big")).uploadId();
            List<CompletedPart> parts = List.of(1, 2)
                    .stream()
                    .map(n -> CompletedPart.builder()
                            .partNumber(n)
                            .eTag(s3.uploadPart(u -> u.bucket("in-eu-west-1").key("big").uploadId(id).partNumber(n),
                                    RequestBody.fromBytes(part)).eTag())
                            .build())
                    .toList();
            s3.completeMultipartUpload(
                    u -> u.bucket("in-eu-west-1").key("big").uploadId(id).multipartUpload(m -> m.parts(parts)));

            assertEquals(2L * part.length, s3.headObject(h -> h.bucket("in-eu-west-1").key("big")).contentLength());
            byte[] read = s3.getObjectAsBytes(g -> g.bucket("in-eu-west-1").key("big")).asByteArray();
            assertEquals(2 * part.length, read.length);
            assertEquals('x', read[read.length - 1]);
        }
    }

    private static FunctionSpec function(String name, Duration timeout, int retries) {
        return in("eu-west-1", name, timeout, retries);
    }

    private static FunctionSpec in(String region, String name, Duration timeout, int retries) {
        return new FunctionSpec(name, region, "arn:aws:lambda:" + region + ":123456789012:function:" + name, zip,
                TinyHandler.class.getName(), 256, timeout, Map.of("VAULT", "{\"vault\":1}"), "1", Map.of("live", "1"),
                name.equals("twice") ? OptionalInt.of(2) : OptionalInt.empty(), retries, Optional.empty());
    }

    private static Result invoke(FunctionSpec function, Map<String, String> event) throws Exception {
        return host.invoke(function, "live", Json.MAPPER.writeValueAsString(event));
    }

    private static CompletableFuture<Result> later(FunctionSpec function, Map<String, String> event) {
        CompletableFuture<Result> answer = new CompletableFuture<>();
        Thread.ofVirtual().start(() -> {
            try {
                answer.complete(invoke(function, event));
            } catch (Exception e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    private static JsonNode json(Result answer) throws IOException {
        return Json.MAPPER.readTree(answer.payload());
    }

    private static FunctionEnded ended(String function) {
        return EVENTS.stream()
                .filter(FunctionEnded.class::isInstance)
                .map(FunctionEnded.class::cast)
                .filter(e -> e.function().equals(function))
                .findFirst()
                .orElseThrow();
    }
}
