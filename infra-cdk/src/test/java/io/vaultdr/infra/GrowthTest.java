package io.vaultdr.infra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.construct.VaultDrStack.Synthesis;
import io.vaultdr.infra.stack.VantageStack;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awscdk.App;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What grows with names, nodes and vaults stays within what AWS takes. */
class GrowthTest {
    private static final String DOMAIN = ("d".repeat(59) + ".").repeat(3) + "example.com";

    @TempDir
    private Path directory;

    /** The example of the highest stage with the longest names, seven nodes on each side, and more vaults like it. */
    private Config vaults(int count) throws IOException {
        String yaml = Files.readString(Examples.DIRECTORY.resolve("automatic.yaml"))
                .replace("eu-west-1", "ap-southeast-1")
                .replace("eu-central-1", "ap-southeast-2")
                .replace("eu-north-1", "ap-northeast-1")
                .replace("ca: ", "ca: " + Examples.DIRECTORY.toAbsolutePath() + "/")
                .replaceAll("nodes:(\n +- .*)+", nodes("home"))
                .replaceAll("nodes: .*dr-1.*", nodes("dr"))
                .replace(".example.com", "." + DOMAIN);
        int first = yaml.indexOf("  payments:");
        String all = IntStream.rangeClosed(1, count)
                .mapToObj("longest-name-%03d"::formatted)
                .map(name -> yaml.substring(first)
                        .replace("payments", name)
                        .replace("name: vault.", "name: " + name + ".")
                        .replace("oncall@", name + "@"))
                .collect(Collectors.joining());
        return Examples.load(Files.writeString(directory.resolve("growth.yaml"), yaml.substring(0, first) + all));
    }

    private static String nodes(String side) {
        return IntStream.rangeClosed(1, 7)
                .mapToObj(node -> "https://" + side + "-" + node + ".example.com:8200")
                .collect(Collectors.joining(", ", "nodes: [", "]"));
    }

    @Test
    void namesAndNodes() throws IOException {
        Synthesised all = Synthesised.of(vaults(1));
        assertTrue(all.templates().containsKey("vault-dr-longest-name-001-failover"), all.templates()::toString);
        all.templates().values().forEach(GrowthTest::fits);
    }

    /** They share their vantages; everything else is each vault's own. */
    @Test
    void fiftyVaults() throws IOException {
        Config config = vaults(50);
        App app = VaultDrApp.app(directory.resolve("cdk.out"), false);
        List<VantageStack> vantages = config.vantages()
                .keySet()
                .stream()
                .map(region -> new VantageStack(new Synthesis(app, config, Examples.zip(directory)), region))
                .toList();
        app.synth();

        assertEquals(3, vantages.size());
        for (VantageStack vantage : vantages) {
            fits(Synthesised.JSON.readTree(directory.resolve("cdk.out").resolve(vantage.getTemplateFile()).toFile()));
        }
    }

    private static void fits(JsonNode template) {
        JsonNode resources = template.get("Resources");
        assertTrue(resources.size() <= 500, () -> resources.size() + " resources: " + resources);
        assertTrue(size(template) <= 1_000_000, "a template's size");
        for (JsonNode resource : resources) {
            JsonNode properties = resource.path("Properties");
            // Lambda takes 4,096 bytes, counted as JSON, with what it adds itself.
            assertTrue(size(properties.at("/Environment/Variables")) <= 1_024, resource::toString);
            assertTrue(properties.path("Policies")
                    .valueStream()
                    .mapToInt(it -> size(it.get("PolicyDocument")))
                    .sum() <= 10_240, resource::toString);
            assertTrue(properties.path("SecurityGroupEgress").size() <= 60, resource::toString);
        }
    }

    private static int size(JsonNode json) {
        return json.toString().getBytes(StandardCharsets.UTF_8).length;
    }
}
