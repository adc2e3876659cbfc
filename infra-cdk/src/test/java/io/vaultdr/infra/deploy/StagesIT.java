package io.vaultdr.infra.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.Synthesised;
import io.vaultdr.infra.Synthesised.Assembled;
import io.vaultdr.testing.Eventually;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All stacks, deployed by CDK's own command line to an engine that isn't ours: each stage, the way down, and the end.
 * Each stack's first creation breaks at its last resource, and so does a later change of each; the next deployment goes
 * through.
 *
 * <p>
 * What this doesn't show stands in docs/adr/0031.
 */
class StagesIT {
    private static final String ACCOUNT = "111122223333";
    private static final List<String> UP = List.of("backup", "proven", "observe", "approval", "automatic");
    private static final List<String> REGIONS = List.of("eu-west-1", "eu-central-1", "eu-north-1");

    /** The types that the engine doesn't know: of these it makes nothing. */
    private static final Set<String> UNKNOWN = Set.of("AWS::EC2::FlowLog", "AWS::Route53::HealthCheck",
            "AWS::SSM::Document");

    /** What a person stored on the first stage. */
    private static final String OBJECT = "/vault-dr-payments-snapshots-" + ACCOUNT + "-eu-west-1/stored";

    @TempDir
    private Path directory;

    @Test
    void whatHoldsDataStaysFromTheFirstStageToTheEnd() {
        try (Engine engine = Engine.start(directory, ACCOUNT)) {
            assertEquals(UNKNOWN, unknown(engine));
            System.out.println("Not deployed, since the engine doesn't know them: " + new TreeSet<>(UNKNOWN));
            String zone = zone(engine);
            succeeds(engine.cdk(Stream
                    .concat(Stream.of("bootstrap"), REGIONS.stream().map(region -> "aws://" + ACCOUNT + "/" + region))
                    .toArray(String[]::new)));

            Synthesised highest = Synthesised.example(UP.getLast());
            Path broken = Assembly.write(highest, UNKNOWN, zone, true, directory.resolve("broken"));
            Path whole = directory.resolve(UP.getLast());
            Map<String, String> held = new TreeMap<>();
            breaks(engine, broken);
            for (String stage : UP) {
                Synthesised stacks = Synthesised.example(stage);
                if (stage.equals(UP.getLast())) {
                    breaks(engine, broken);
                }
                succeeds(deploy(engine, Assembly.write(stacks, UNKNOWN, zone, false, directory.resolve(stage))));
                stays(stage, held, held(engine, stacks));
                if (stage.equals(UP.getFirst())) {
                    assertEquals(200, engine.send("PUT", "s3", "eu-west-1", OBJECT, "a snapshot").statusCode());
                }
            }
            Synthesised down = Synthesised.steppedDown();
            succeeds(deploy(engine, Assembly.write(down, UNKNOWN, zone, false, directory.resolve("down"))));
            stays("down", held, held(engine, down));
            stays("left over", held, held(engine, highest));

            succeeds(engine.cdk("destroy", "--all", "--force", "--concurrency", "20", "--app", whole.toString()));
            assertEquals(Set.of("CDKToolkit"), statuses(engine).keySet());
            assertEquals("a snapshot", engine.send("GET", "s3", "eu-west-1", OBJECT, "").body());
            isTakenBackIn(engine, whole, highest, held);
        }
    }

    private static Engine.Run deploy(Engine engine, Path app, String... more) {
        return engine
                .cdk(Stream
                        .concat(Stream.of("deploy", "--all", "--require-approval", "never", "--concurrency", "20",
                                "--progress", "events", "--app", app.toString()), Stream.of(more))
                        .toArray(String[]::new));
    }

    private static void succeeds(Engine.Run run) {
        assertEquals(0, run.exit(), run::output);
    }

    /** Deploys what can't be, and waits until all that was changed is as it was before. */
    private static void breaks(Engine engine, Path app) {
        Engine.Run run = deploy(engine, app);
        assertNotEquals(0, run.exit());
        assertTrue(run.output().contains("/" + Assembly.BROKEN), run::output);
        Eventually.await("every stack is at rest", Duration.ofMinutes(1),
                () -> statuses(engine).values().stream().noneMatch(it -> it.endsWith("_IN_PROGRESS")));
        Map<String, String> statuses = statuses(engine);
        assertTrue(statuses.values().stream().anyMatch(it -> it.endsWith("ROLLBACK_COMPLETE")), statuses::toString);
        assertFalse(statuses.values().stream().anyMatch(it -> it.endsWith("_FAILED")), statuses::toString);
    }

    /** Stack → its status, of those that are there. */
    private static Map<String, String> statuses(Engine engine) {
        Map<String, String> statuses = new TreeMap<>();
        for (String region : REGIONS) {
            for (Element stack : engine.cloudFormation(region, Map.of("Action", "DescribeStacks"), "member")) {
                String name = Engine.text(stack, "StackName");
                if (!name.isEmpty()) {
                    statuses.put(name, Engine.text(stack, "StackStatus"));
                }
            }
        }
        return statuses;
    }

    /** Stack and logical id → physical id, of what holds data. */
    private static Map<String, String> held(Engine engine, Synthesised stage) {
        Map<String, String> held = new TreeMap<>();
        for (Assembled stack : stage.stacks()) {
            for (Element resource : engine.cloudFormation(stack.region(),
                    Map.of("Action", "DescribeStackResources", "StackName", stack.name()), "member")) {
                if (Synthesised.STATEFUL.contains(Engine.text(resource, "ResourceType"))) {
                    held.put(stack.name() + " " + Engine.text(resource, "LogicalResourceId"),
                            Engine.text(resource, "PhysicalResourceId"));
                }
            }
        }
        return held;
    }

    private static void stays(String stage, Map<String, String> before, Map<String, String> now) {
        assertFalse(now.isEmpty());
        now.forEach((resource, id) -> assertEquals(before.getOrDefault(resource, id), id, stage + ": " + resource));
        before.putAll(now);
    }

    /** Which types of all stages the engine refuses. */
    private static Set<String> unknown(Engine engine) {
        Set<String> types = UP.stream()
                .flatMap(stage -> Synthesised.example(stage).templates().values().stream())
                .flatMap(template -> template.findValuesAsText("Type").stream())
                .filter(type -> type.startsWith("AWS::"))
                .collect(Collectors.toCollection(TreeSet::new));
        String resources = types.stream()
                .map(type -> "\"%s\":{\"Type\":\"%s\"}".formatted(type.replace(":", ""), type))
                .collect(Collectors.joining(","));
        String refused = engine.cloudFormation("eu-west-1",
                Map.of("Action", "ValidateTemplate", "TemplateBody", "{\"Resources\":{" + resources + "}}"), "Message")
                .getFirst()
                .getTextContent();
        return types.stream().filter(type -> refused.contains(type)).collect(Collectors.toSet());
    }

    /** Makes the zone of the clients' record. */
    private static String zone(Engine engine) {
        String answer = engine.send("POST", "route53", "us-east-1", "/2013-04-01/hostedzone", """
                <CreateHostedZoneRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">
                <Name>example.com</Name><CallerReference>stages</CallerReference></CreateHostedZoneRequest>""").body();
        return Engine.elements(answer, "Id").getFirst().getTextContent().replace("/hostedzone/", "");
    }

    /**
     * What was kept is taken into the new stacks by its name. Only prepared: the engine refuses a bucket's name before
     * it looks whether the bucket is to be taken in.
     */
    private static void isTakenBackIn(Engine engine, Path app, Synthesised stacks, Map<String, String> held) {
        succeeds(deploy(engine, app, "--import-existing-resources", "--method", "prepare-change-set",
                "--change-set-name", "again"));
        List<String> imported = new ArrayList<>();
        for (Assembled stack : stacks.stacks()) {
            for (Element change : engine.cloudFormation(stack.region(),
                    Map.of("Action", "DescribeChangeSet", "StackName", stack.name(), "ChangeSetName", "again"),
                    "ResourceChange")) {
                if (Engine.text(change, "Action").equals("Import")) {
                    imported.add(stack.name() + " " + Engine.text(change, "LogicalResourceId"));
                }
            }
        }
        List<String> named = new ArrayList<>();
        for (Map.Entry<String, JsonNode> template : stacks.templates().entrySet()) {
            template.getValue().get("Resources").properties().forEach(resource -> {
                if (Set.of("AWS::S3::Bucket", "AWS::DynamoDB::Table", "AWS::KMS::Alias")
                        .contains(resource.getValue().get("Type").asText())
                        && resource.getValue().path("DeletionPolicy").asText().equals("RetainExceptOnCreate")) {
                    named.add(template.getKey() + " " + resource.getKey());
                }
            });
        }
        assertTrue(held.keySet().containsAll(named));
        assertEquals(new TreeSet<>(named), new TreeSet<>(imported));
    }
}
