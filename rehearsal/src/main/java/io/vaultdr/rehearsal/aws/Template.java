package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.texts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.vaultdr.runtime.Json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A synthesised stack.
 *
 * @param resources logical id → resource
 */
record Template(String stack, String account, String region, Path assembly, Map<String, ObjectNode> resources) {
    private static final Pattern ENVIRONMENT = Pattern.compile("aws://(\\d{12})/([a-z0-9-]+)");

    /** Knows the Ref and the attributes of each resource. */
    interface References {
        String ref(String logicalId);

        String attribute(String logicalId, String attribute);
    }

    /** Reads every stack of a cloud assembly, sorted by name. */
    static List<Template> read(Path assembly) {
        try {
            JsonNode manifest = Json.MAPPER.readTree(assembly.resolve("manifest.json").toFile());
            List<Template> templates = new ArrayList<>();
            for (var artifact : manifest.path("artifacts").properties()) {
                JsonNode value = artifact.getValue();
                switch (value.path("type").asText()) {
                    case "aws:cloudformation:stack" -> templates.add(stack(assembly, artifact.getKey(), value));
                    case "cdk:cloud-assembly" -> throw new IllegalArgumentException(
                            artifact.getKey() + ": a nested assembly, expected stacks without stages");
                    default -> {}
                }
            }
            templates.sort(Comparator.comparing(Template::stack));
            return templates;
        } catch (IOException e) {
            throw new UncheckedIOException(assembly + ": expected the folder of a synthesised CDK app", e);
        }
    }

    private static Template stack(Path assembly, String id, JsonNode artifact) throws IOException {
        Matcher environment = ENVIRONMENT.matcher(artifact.path("environment").asText());
        if (!environment.matches()) {
            throw new IllegalArgumentException(id + ": its environment is " + artifact.path("environment")
                    + ", expected a stack with account and region");
        }
        Path file = assembly.resolve(artifact.path("properties").path("templateFile").asText());
        JsonNode template = Json.MAPPER.readTree(file.toFile());
        if (!template.path("Conditions").isEmpty()) {
            throw new IllegalArgumentException(file + ": Conditions aren't simulated");
        }
        Map<String, ObjectNode> resources = new LinkedHashMap<>();
        template.path("Resources").properties().forEach(r -> resources.put(r.getKey(), (ObjectNode) r.getValue()));
        return new Template(artifact.path("properties").path("stackName").asText(id), environment.group(1),
                environment.group(2), assembly, resources);
    }

    /**
     * Resolves all intrinsic functions in a value.
     *
     * @throws IllegalArgumentException for one that isn't known here
     */
    JsonNode resolve(JsonNode value, References references) {
        if (value instanceof ArrayNode array) {
            return Json.MAPPER.createArrayNode()
                    .addAll(array.valueStream().map(it -> resolve(it, references)).toList());
        }
        if (!(value instanceof ObjectNode object)) {
            return value;
        }
        if (object.size() == 1) {
            String name = object.fieldNames().next();
            if (name.equals("Ref") || name.startsWith("Fn::")) {
                return intrinsic(name, object.get(name), references);
            }
        }
        ObjectNode resolved = Json.MAPPER.createObjectNode();
        object.properties().forEach(p -> resolved.set(p.getKey(), resolve(p.getValue(), references)));
        return resolved;
    }

    private JsonNode intrinsic(String name, JsonNode argument, References references) {
        return switch (name) {
            case "Ref" -> TextNode.valueOf(ref(argument.asText(), references));
            case "Fn::GetAtt" ->
                TextNode.valueOf(references.attribute(argument.get(0).asText(), argument.get(1).asText()));
            case "Fn::Join" ->
                TextNode.valueOf(String.join(argument.get(0).asText(), texts(resolve(argument.get(1), references))));
            case "Fn::Split" -> {
                ArrayNode parts = Json.MAPPER.createArrayNode();
                Arrays.stream(resolve(argument.get(1), references).asText()
                        .split(Pattern.quote(argument.get(0).asText()), -1)).forEach(parts::add);
                yield parts;
            }
            case "Fn::Select" -> resolve(argument.get(1), references).get(argument.get(0).asInt());
            default -> throw new IllegalArgumentException(stack + ": " + name + " isn't simulated: " + argument);
        };
    }

    private String ref(String name, References references) {
        return switch (name) {
            case "AWS::AccountId" -> account;
            case "AWS::Region" -> region;
            case "AWS::Partition" -> "aws";
            case "AWS::URLSuffix" -> "amazonaws.com";
            case "AWS::StackName" -> stack;
            default -> references.ref(name);
        };
    }
}
