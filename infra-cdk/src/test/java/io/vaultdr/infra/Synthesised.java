package io.vaultdr.infra;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.vaultdr.infra.config.Config;
import io.vaultdr.runtime.Settings;

import software.amazon.awscdk.App;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A configuration's stacks. Each example is synthesised only once for all tests of a run, and with the checks of
 * cdk-nag.
 *
 * @param templates stack name → template
 */
public record Synthesised(List<Assembled> stacks, Map<String, JsonNode> templates, Path outdir) {
    /**
     * A stack, as the assembly's manifest describes it.
     *
     * @param template the name of its file
     * @param dependencies the names of stacks that are deployed before it
     */
    public record Assembled(String name, String account, String region, String template, List<String> dependencies) {}

    /** The types of what holds data, or is known by its name or id outside of its stack. */
    public static final Set<String> STATEFUL = Set.of("AWS::DynamoDB::Table", "AWS::KMS::Alias", "AWS::KMS::Key",
            "AWS::Route53::HealthCheck", "AWS::Route53::RecordSet", "AWS::S3::Bucket", "AWS::SecretsManager::Secret",
            "AWS::SNS::Topic", "AWS::SQS::Queue", "AWS::StepFunctions::StateMachine");

    static final ObjectMapper JSON = new ObjectMapper();
    private static final String LAYER = "AWS::Lambda::LayerVersion";
    private static final Map<String, Synthesised> EXAMPLES = new ConcurrentHashMap<>();

    /** The VPC of the smallest examples, which name no subnets, as the CLI looks it up. */
    private static final String LOOKUP = "vpc-provider:account=111122223333:filter.vpc-id=vpc-0a1b2c3d4e5f60718"
            + ":region=%s:returnAsymmetricSubnets=true";

    private static final Map<String, Object> LOOKED_UP = Map.of("vpcId", "vpc-0a1b2c3d4e5f60718", "vpcCidrBlock",
            "10.0.0.0/16", "ownerAccountId", "111122223333", "availabilityZones", List.of(), "subnetGroups",
            List.of(Map.of("name", "Private", "type", "Private", "subnets", List.of(subnet("a", 1), subnet("b", 2)))));

    private static Map<String, String> subnet(String zone, int number) {
        return Map.of("subnetId", "subnet-0a1b2c3d4e5f6071" + number, "cidr", "10.0." + number + ".0/24",
                "availabilityZone", "eu-west-1" + zone, "routeTableId", "rtb-0a1b2c3d4e5f6071" + number);
    }

    /** The example of that name. */
    public static Synthesised example(String name) {
        return EXAMPLES.computeIfAbsent(name, key -> of(Examples.load(key), true));
    }

    /** {@link Examples#longest}. */
    static Synthesised longest(String name) {
        String key = "longest-" + name;
        return EXAMPLES.computeIfAbsent(key, _ -> of(Examples.longest(name)));
    }

    /** {@link Examples#apart}. */
    static Synthesised apart() {
        return EXAMPLES.computeIfAbsent("apart", _ -> of(Examples.apart(), true));
    }

    /** The last stage's example after a step down to {@code proven}. */
    public static Synthesised steppedDown() {
        return EXAMPLES.computeIfAbsent("stepped-down", _ -> of(Examples.steppedDown()));
    }

    /** Any configuration. */
    static Synthesised of(Config config) {
        return of(config, false);
    }

    private static Synthesised of(Config config, boolean checked) {
        try {
            Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "synth");
            synthesise(config, directory, checked);
            return read(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("synthesis", e);
        }
    }

    private static void synthesise(Config config, Path directory, boolean checked) {
        App app = VaultDrApp.app(directory.resolve("cdk.out"), checked);
        for (String region : List.of("eu-west-1", "ap-southeast-1")) {
            app.getNode().setContext(LOOKUP.formatted(region), LOOKED_UP);
        }
        VaultDrApp.stacks(app, config, Examples.zip(directory));
        app.synth();
    }

    private static Synthesised read(Path directory) throws IOException {
        Path outdir = directory.resolve("cdk.out");
        List<Assembled> stacks = new ArrayList<>();
        Map<String, JsonNode> templates = new LinkedHashMap<>();
        for (var artifact : JSON.readTree(outdir.resolve("manifest.json").toFile()).get("artifacts").properties()) {
            JsonNode it = artifact.getValue();
            if (!it.get("type").asText().equals("aws:cloudformation:stack")) {
                continue;
            }
            // Such as aws://111122223333/eu-west-1.
            URI environment = URI.create(it.get("environment").asText());
            List<String> dependencies = new ArrayList<>();
            for (JsonNode other : it.path("dependencies")) {
                if (!other.asText().endsWith(".assets")) {
                    dependencies.add(other.asText());
                }
            }
            Assembled stack = new Assembled(artifact.getKey(), environment.getAuthority(),
                    environment.getPath().substring(1), it.at("/properties/templateFile").asText(), dependencies);
            stacks.add(stack);
            JsonNode template = JSON.readTree(outdir.resolve(stack.template()).toFile());
            for (JsonNode resource : template.get("Resources")) {
                if (resource.get("Type").asText().equals(LAYER)) {
                    resource.withObject("/Metadata").set("Files", files(content(outdir, resource)));
                }
            }
            templates.put(stack.name(), template);
        }
        return new Synthesised(stacks, templates, outdir);
    }

    private static Path content(Path outdir, JsonNode layer) {
        return outdir.resolve("asset." + layer.at("/Properties/Content/S3Key").asText().replace(".zip", ""));
    }

    /** What lies in a directory, JSON as a tree: a layer's files are read with its template. */
    private static ObjectNode files(Path directory) throws IOException {
        ObjectNode files = JSON.createObjectNode();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                String text = Files.readString(file);
                files.set(directory.relativize(file).toString(),
                        file.toString().endsWith(".json") ? json(text) : TextNode.valueOf(text));
            }
        }
        return files;
    }

    /** The settings of a stack's functions, as they read them. */
    Settings settings(String stack) {
        JsonNode layer = resources(stack, LAYER).values().iterator().next();
        return new Settings("anywhere", content(outdir, layer).resolve("vault-dr"));
    }

    /** The template of a stack. */
    JsonNode template(String stack) {
        JsonNode template = templates.get(stack);
        if (template == null) {
            throw new AssertionError(stack + ": expected one of " + templates.keySet());
        }
        return template;
    }

    /** The resources of one type, by logical id. */
    Map<String, JsonNode> resources(String stack, String type) {
        Map<String, JsonNode> found = new LinkedHashMap<>();
        template(stack).get("Resources").properties().forEach(entry -> {
            if (entry.getValue().get("Type").asText().equals(type)) {
                found.put(entry.getKey(), entry.getValue());
            }
        });
        return found;
    }

    /** The properties of the resource of that type whose {@code property} is {@code value}. */
    JsonNode properties(String stack, String type, String property, String value) {
        return resources(stack, type).values()
                .stream()
                .map(resource -> resource.get("Properties"))
                .filter(it -> it.path(property).asText().equals(value))
                .findFirst()
                .orElseThrow(() -> new AssertionError(stack + ": no " + type + " with " + property + " " + value));
    }

    /** A tree of JSON text. */
    public static JsonNode json(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new AssertionError(text, e);
        }
    }
}
