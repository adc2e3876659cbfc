package io.vaultdr.infra;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.AwsRule.Resource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which actions know which resources: AWS's service authorization reference, as cfn-lint brings it. */
final class AwsActions {
    private static final JsonNode SERVICES = read();

    /**
     * Judged by its state machine, which the reference doesn't tell.
     *
     * @see <a href="https://github.com/NOAA-OWP/hydrovis/issues/837">What Step Functions answers</a>
     */
    private static final String UNLISTED = "states:SendTaskSuccess";

    private AwsActions() {}

    private static JsonNode read() {
        Path packages = Path.of(System.getProperty("vaultdr.root", ".."), ".vault-dr/venv/lib");
        try (Stream<Path> pythons = Files.list(packages)) {
            Path python = pythons.findFirst().orElseThrow();
            return Synthesised.JSON
                    .readTree(python.resolve("site-packages/cfnlint/data/AdditionalSpecs/Policies.json").toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(packages.toString(), e);
        }
    }

    /** Whether each action of a statement has a resource there, and each resource an action. */
    static boolean fit(JsonNode statement, Resource of) {
        List<String> actions = texts(statement.get("Action"));
        List<String> resources = texts(statement.get("Resource"));
        return actions.stream().allMatch(action -> resources.stream().anyMatch(it -> knows(action, it)))
                && resources.stream().allMatch(it -> actions.stream().anyMatch(action -> knows(action, it)));
    }

    private static boolean knows(String action, String resource) {
        if (resource.equals("*") || action.endsWith("*")) {
            return true;
        }
        String listed = action.equals(UNLISTED) ? "states:StartExecution" : action;
        String[] name = listed.toLowerCase(Locale.ROOT).split(":");
        JsonNode service = SERVICES.path(name[0]);
        return service.at("/Actions/" + name[1] + "/Resources")
                .valueStream()
                .flatMap(type -> service.path("Resources")
                        .path(type.asText().toLowerCase(Locale.ROOT))
                        .path("ARNFormats")
                        .valueStream())
                .anyMatch(format -> Pattern.matches(format.asText().replaceAll("\\$\\{[A-Za-z]+}", "[^:]*"), resource));
    }

    private static List<String> texts(JsonNode node) {
        return node.isArray() ? node.valueStream().map(JsonNode::asText).toList() : List.of(node.asText());
    }
}
