package io.vaultdr.rehearsal.aws;

import static io.vaultdr.rehearsal.aws.Trees.texts;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Cidr;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of IAM that our policies use: Allow and Deny, actions and resources with wildcards, and the conditions
 * below. A policy with anything else is refused when it is read, so that no permission is granted by mistake.
 */
record Policy(List<Policy.Statement> statements) {
    private record Condition(String operator, boolean all, String key, List<String> values) {}

    private record Statement(boolean allow, boolean everyone, List<String> actions, List<String> resources,
            List<Condition> conditions) {}

    private static final Set<String> OPERATORS = Set.of("StringEquals", "StringLike", "ArnLike", "ArnEquals", "Bool",
            "Null", "NumericLessThan", "IpAddress");
    private static final Set<String> ELEMENTS = Set.of("Sid", "Effect", "Action", "Resource", "Condition", "Principal");

    /** Reads resolved policy documents; an error begins with {@code where}. */
    static Policy of(List<JsonNode> documents, String where) {
        return new Policy(documents.stream()
                .map(document -> document.path("Statement"))
                .flatMap(all -> all.isObject() ? Stream.of(all) : all.valueStream())
                .map(statement -> statement(statement, where))
                .toList());
    }

    private static Statement statement(JsonNode json, String where) {
        json.fieldNames().forEachRemaining(name -> {
            if (!ELEMENTS.contains(name)) {
                throw new IllegalArgumentException(where + ": policy element " + name + " isn't simulated");
            }
        });
        List<Condition> conditions = new ArrayList<>();
        json.path("Condition")
                .properties()
                .forEach(operator -> operator.getValue()
                        .properties()
                        .forEach(key -> conditions
                                .add(condition(operator.getKey(), key.getKey(), texts(key.getValue()), where))));
        JsonNode principal = json.path("Principal");
        return new Statement(json.path("Effect").asText().equals("Allow"),
                principal.asText().equals("*") || principal.path("AWS").asText().equals("*"),
                texts(json.path("Action")), texts(json.path("Resource")), conditions);
    }

    private static Condition condition(String operator, String key, List<String> values, String where) {
        boolean all = operator.startsWith("ForAllValues:");
        String plain = operator.replaceFirst("^For(All|Any)Values?:", "");
        if (!OPERATORS.contains(plain)) {
            throw new IllegalArgumentException(where + ": condition operator " + operator + " isn't simulated");
        }
        return new Condition(plain, all, key, values);
    }

    /** Whether an identity with this policy may do it: an Allow matches and no Deny does. */
    boolean grants(String action, String resource, Map<String, List<String>> context) {
        return decide(action, resource, context, false);
    }

    /** Whether the policy of a resource allows it to everybody. */
    boolean grantsEveryone(String action, String resource, Map<String, List<String>> context) {
        return decide(action, resource, context, true);
    }

    private boolean decide(String action, String resource, Map<String, List<String>> context, boolean everyone) {
        boolean allowed = false;
        for (Statement statement : statements) {
            if ((everyone && !statement.everyone)
                    || statement.actions.stream().noneMatch(a -> like(lower(a), lower(action)))
                    || !covers(statement, resource)
                    || !statement.conditions.stream().allMatch(c -> holds(c, context))) {
                continue;
            }
            if (!statement.allow) {
                return false;
            }
            allowed = true;
        }
        return allowed;
    }

    private static boolean covers(Statement statement, String resource) {
        return resource.equals("unnamed") || statement.resources.stream().anyMatch(r -> like(r, resource));
    }

    private static boolean holds(Condition condition, Map<String, List<String>> context) {
        List<String> actual = context.entrySet()
                .stream()
                .filter(e -> e.getKey().equalsIgnoreCase(condition.key))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(List.of());
        if (condition.operator.equals("Null")) {
            return condition.values.contains(Boolean.toString(actual.isEmpty()));
        }
        // As in IAM, ForAllValues is true for an absent key.
        return condition.all
                ? actual.stream().allMatch(value -> matches(condition, value))
                : actual.stream().anyMatch(value -> matches(condition, value));
    }

    private static boolean matches(Condition condition, String value) {
        return switch (condition.operator) {
            case "StringLike", "ArnLike", "ArnEquals" -> condition.values.stream().anyMatch(v -> like(v, value));
            case "Bool" -> condition.values.stream().anyMatch(v -> v.equalsIgnoreCase(value));
            case "NumericLessThan" ->
                condition.values.stream().anyMatch(v -> Double.parseDouble(value) < Double.parseDouble(v));
            case "IpAddress" ->
                condition.values.stream().flatMap(v -> Cidr.parse(v).stream()).anyMatch(range -> range.contains(value));
            default -> condition.values.contains(value);
        };
    }

    private static boolean like(String pattern, String value) {
        // A wildcard ends the quotation, and begins the next one.
        String regex = Pattern.quote(pattern).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q");
        return Pattern.compile(regex, Pattern.DOTALL).matcher(value).matches();
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
