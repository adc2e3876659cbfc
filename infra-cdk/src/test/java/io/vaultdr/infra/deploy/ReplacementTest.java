package io.vaultdr.infra.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.Synthesised;
import io.vaultdr.testing.Environment;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What CloudFormation makes anew, and what it leaves in the way of the next deployment. */
class ReplacementTest {
    /** AWS's own schemas, which cfn-lint brings. */
    private static final Path SCHEMAS = Environment.installed("cfnlint/data/schemas");

    private static final JsonNode TYPES = read(SCHEMAS.resolve("providers/eu-west-1.json"));
    private static final Map<String, JsonNode> READ = new HashMap<>();

    /**
     * A vault goes through all stages and steps down: the functions' network is named anew on the way, and nothing
     * else.
     */
    @Test
    void nothingStatefulIsReplacedBetweenStages() {
        Set<String> replaced = new TreeSet<>();
        Map<String, JsonNode> before = new HashMap<>();
        for (Synthesised stage : Stream
                .concat(Stream.of("backup", "proven", "observe", "approval", "automatic").map(Synthesised::example),
                        Stream.of(Synthesised.steppedDown()))
                .toList()) {
            stage.templates().forEach((stack, template) -> template.get("Resources").properties().forEach(resource -> {
                JsonNode now = resource.getValue();
                JsonNode then = before.put(stack + " " + resource.getKey(), now);
                String type = now.get("Type").asText();
                if (then != null) {
                    fixed(type).filter(property -> !then.at(property).equals(now.at(property)))
                            .forEach(property -> replaced.add(type + property));
                }
            }));
        }
        assertEquals(Set.of("AWS::EC2::SecurityGroup/Properties/VpcId", "AWS::Lambda::LayerVersion/Properties/Content"),
                replaced);
    }

    /**
     * A deployment that is rolled back deletes what it made, even what is kept otherwise: the next one makes it under
     * the same name. No protection may keep it from that.
     */
    @ParameterizedTest
    @MethodSource("io.vaultdr.infra.Examples#names")
    void nothingIsLeftInTheWayOfTheNextTry(String example) {
        Synthesised all = Synthesised.example(example);
        all.templates().forEach((stack, template) -> template.get("Resources").properties().forEach(resource -> {
            String what = stack + " " + resource;
            // The seal's key alone stays: its policy lets nobody but the break-glass role delete it. Its alias goes.
            assertFalse(!resource.getKey().startsWith("Seal")
                    && List.of("Retain", "Snapshot").contains(resource.getValue().path("DeletionPolicy").asText()),
                    what);
            assertFalse(resource.getValue().findValuesAsText("DeletionProtectionEnabled").contains("true"), what);
            assertFalse(resource.getValue().findValuesAsText("Key").contains("deletion_protection.enabled"), what);
        }));
        JsonNode manifest = read(all.outdir().resolve("manifest.json"));
        assertFalse(manifest.findValuesAsText("terminationProtection").contains("true"), "a stack can't be removed");
    }

    /** Pointers to the properties of a type that can't be changed. */
    private static Stream<String> fixed(String type) {
        if (!TYPES.has(type)) {
            return Stream.of();
        }
        return READ
                .computeIfAbsent(type, key -> read(SCHEMAS.resolve("resources/" + TYPES.get(key).asText() + ".json")))
                .path("createOnlyProperties")
                .valueStream()
                .map(property -> property.asText().replace("/properties/", "/Properties/"));
    }

    private static JsonNode read(Path file) {
        try {
            return Synthesised.json(Files.readString(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
