package io.vaultdr.infra;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.vaultdr.infra.Synthesised.Assembled;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One thing that AWS refuses when it is made.
 *
 * @param type the resources that it is about; {@code *}: all
 * @param path the property, {@code []} for each element of a list; empty: all of them
 * @param source where AWS, or who ran into it, says so
 */
record AwsRule(String type, String path, Check check, String source) {
    /**
     * What has to be so.
     *
     * @param expected as part of a sentence
     */
    record Check(String expected, BiPredicate<JsonNode, Resource> holds) {}

    /**
     * A resource, its references resolved to texts.
     *
     * @param all what is made beside it
     */
    record Resource(List<Resource> all, Assembled stack, String id, String type, JsonNode properties) {}

    /** Every resource of {@code synthesised}, and each stack as one. */
    static List<Resource> resources(Synthesised synthesised) {
        List<Resource> all = new ArrayList<>();
        for (Assembled stack : synthesised.stacks()) {
            ObjectNode template = synthesised.template(stack.name()).deepCopy();
            template.get("Resources")
                    .properties()
                    .forEach(it -> all.add(new Resource(all, stack, it.getKey(), it.getValue().get("Type").asText(),
                            resolved(it.getValue().path("Properties"), template.get("Resources"), stack))));
            all.add(new Resource(all, stack, "", AwsRules.STACK, template.put("Name", stack.name())));
        }
        return all;
    }

    /** The values in {@code resource} that this is about. */
    Stream<JsonNode> values(Resource resource) {
        if (!type.equals("*") && !type.equals(resource.type())) {
            return Stream.of();
        }
        Stream<JsonNode> found = Stream.of(resource.properties());
        for (String step : path.isEmpty() ? new String[0] : path.split("\\.")) {
            String name = step.replace("[]", "");
            found = found.map(it -> it.path(name)).filter(it -> !it.isMissingNode());
            if (step.endsWith("[]")) {
                found = found.flatMap(it -> elements(it).stream());
            }
        }
        return found;
    }

    /** What is wrong with {@code resource}. */
    Stream<String> broken(Resource resource) {
        return values(resource).filter(it -> !check.holds().test(it, resource)).map(it -> {
            String read = it.isValueNode() ? it.asText() : it.toString();
            return "%s %s %s: read %s (%d characters), expected %s; see %s".formatted(resource.stack().name(),
                    resource.id(), this, read.substring(0, Math.min(read.length(), 200)), read.length(),
                    check.expected(), source);
        });
    }

    /** The elements of a list; of a map, as some resources have their tags, its entries as key and value. */
    static List<JsonNode> elements(JsonNode value) {
        if (value.isObject()) {
            return value.propertyStream()
                    .<JsonNode>map(it -> Synthesised.JSON.createObjectNode()
                            .put("Key", it.getKey())
                            .set("Value", it.getValue()))
                    .toList();
        }
        return value.valueStream().toList();
    }

    @Override
    public String toString() {
        return (type + " " + path).strip();
    }

    /** How many bytes it is sent as, JSON without white space. */
    static int size(JsonNode value) {
        return (value.isTextual() ? value.asText() : value.toString()).getBytes(StandardCharsets.UTF_8).length;
    }

    static Check like(String pattern) {
        Pattern form = Pattern.compile(pattern);
        return new Check("what matches " + pattern, (value, _) -> form.matcher(value.asText()).matches());
    }

    static Check from(long low, long high) {
        return new Check("a number from " + low + " to " + high,
                (value, _) -> value.asLong() >= low && value.asLong() <= high);
    }

    static Check bytes(int most) {
        return new Check(most + " bytes at the most", (value, _) -> size(value) <= most);
    }

    static Check items(int most) {
        return new Check(most + " at the most", (value, _) -> value.size() <= most);
    }

    /** No more resources than that which have {@code properties} in common. */
    static Check among(int most, String... properties) {
        return new Check(most + " with the same " + String.join(" and ", properties) + " at the most", (value, of) -> of
                .all()
                .stream()
                .filter(it -> it.type().equals(of.type()) && it.stack().equals(of.stack()))
                .filter(it -> Stream.of(properties).allMatch(p -> it.properties().path(p).equals(value.path(p))))
                .count() <= most);
    }

    /** No other resource that has its name where names must be unique: in its region, its account or everywhere. */
    static Check once(Place place, String property) {
        return new Check("a name that nothing else has in its " + place,
                (value, of) -> of.all()
                        .stream()
                        .filter(it -> it.type().equals(of.type()) && it.properties().path(property).equals(value))
                        .filter(it -> place == Place.WORLD || it.stack().account().equals(of.stack().account()))
                        .filter(it -> place != Place.REGION || it.stack().region().equals(of.stack().region()))
                        .count() == 1);
    }

    enum Place {
        REGION, ACCOUNT, WORLD
    }

    /** What CloudFormation makes of {@code value}, as far as a template tells; what is made later gets a likely ARN. */
    private static JsonNode resolved(JsonNode value, JsonNode resources, Assembled stack) {
        if (value.isArray()) {
            ArrayNode all = Synthesised.JSON.createArrayNode();
            value.forEach(it -> all.add(resolved(it, resources, stack)));
            return all;
        }
        if (!value.isObject()) {
            return value;
        }
        Map<String, String> pseudo = Map.of("AWS::Partition", "aws", "AWS::Region", stack.region(), "AWS::AccountId",
                stack.account(), "AWS::URLSuffix", "amazonaws.com");
        String ref = value.path("Ref").asText();
        if (value.has("Ref")) {
            return TextNode.valueOf(pseudo.getOrDefault(ref, name(ref, resources)));
        }
        if (value.has("Fn::GetAtt")) {
            String id = value.at("/Fn::GetAtt/0").asText();
            String service = resources.path(id).path("Type").asText().split("::")[1].toLowerCase(Locale.ROOT);
            String place = service.equals("s3") ? ":" : stack.region() + ":" + stack.account();
            return TextNode.valueOf(value.at("/Fn::GetAtt/1").asText().equals("Arn")
                    ? String.join(":", "arn:aws", service, place, name(id, resources))
                    : name(id, resources));
        }
        if (value.has("Fn::Join")) {
            List<String> parts = resolved(value.at("/Fn::Join/1"), resources, stack).valueStream()
                    .map(JsonNode::asText)
                    .toList();
            return TextNode.valueOf(String.join(value.at("/Fn::Join/0").asText(), parts));
        }
        ObjectNode all = Synthesised.JSON.createObjectNode();
        value.properties().forEach(it -> all.set(it.getKey(), resolved(it.getValue(), resources, stack)));
        return all;
    }

    /** A resource's own name, such as the TopicName of a Topic; its logical id where it has none. */
    private static String name(String id, JsonNode resources) {
        JsonNode resource = resources.path(id);
        JsonNode properties = resource.path("Properties");
        String type = resource.path("Type").asText().replaceAll(".*::", "");
        return properties.path(type + "Name").asText(properties.path("Name").asText(id));
    }
}
