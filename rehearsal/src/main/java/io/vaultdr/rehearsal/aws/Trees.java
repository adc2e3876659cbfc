package io.vaultdr.rehearsal.aws;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.runtime.Json;

import java.util.List;

/** Reads JSON trees: templates, calls and answers. */
public final class Trees {
    private Trees() {}

    /** Throws {@link IllegalArgumentException} if {@code json} is something else. */
    public static JsonNode parse(String json) {
        try {
            return Json.MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("expected JSON, got " + json, e);
        }
    }

    /** Empty if the field is missing. */
    static String text(JsonNode node, String field) {
        return node.path(field).asText("");
    }

    /** The items of an array. A single value counts as an array of one, as in IAM's policies. */
    static List<String> texts(JsonNode node) {
        return node.isValueNode() ? List.of(node.asText()) : node.valueStream().map(JsonNode::asText).toList();
    }
}
