package io.vaultdr.aws;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Json;

import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table of the ledger and the evidence. Its keys are {@code pk} and {@code sk}. An item has the record as JSON in
 * {@code body}, and may have a {@code version} and a time when it {@code expires}.
 */
record LedgerTable(DynamoDbClient client, String name) {

    static AttributeValue text(String value) {
        return AttributeValue.fromS(value);
    }

    static AttributeValue number(long value) {
        return AttributeValue.fromN(Long.toString(value));
    }

    static Map<String, AttributeValue> key(String partition, long sort) {
        return Map.of("pk", text(partition), "sk", number(sort));
    }

    /** An item that holds {@code record}. */
    static Map<String, AttributeValue> item(String partition, long sort, Object record) {
        Map<String, AttributeValue> item = new HashMap<>(key(partition, sort));
        item.put("body", text(Json.text(record)));
        return item;
    }

    /** An item that holds version {@code version} of {@code record}. */
    static Map<String, AttributeValue> item(String partition, long sort, Object record, long version) {
        ObjectNode body = Json.MAPPER.valueToTree(record);
        Map<String, AttributeValue> item = item(partition, sort, body.put("version", version));
        item.put("version", number(version));
        return item;
    }

    /** An attribute that every item of its kind has. */
    static AttributeValue required(Map<String, AttributeValue> item, String attribute) {
        AttributeValue value = item.get(attribute);
        if (value == null) {
            throw new Failure.Terminal("read an item of the ledger's table",
                    "attribute '" + attribute + "' is missing among " + item.keySet(),
                    "Another program wrote into the table. Delete that item");
        }
        return value;
    }

    /** The record in {@code item}. */
    private <T> T body(Class<T> type, Map<String, AttributeValue> item) {
        try {
            return Json.MAPPER.readValue(required(item, "body").s(), type);
        } catch (JsonProcessingException e) {
            throw new Failure.Terminal(
                    "read " + required(item, "pk").s() + "/" + required(item, "sk").n() + " of table " + name,
                    "its body is no " + type.getSimpleName() + ": " + e.getOriginalMessage(),
                    "A newer version of vault-dr may have written it. Deploy that version", e);
        }
    }

    /** Writes {@code item}, whatever is there. */
    void put(String tried, Map<String, AttributeValue> item) {
        AwsCalls.write(tried, () -> client.putItem(request -> request.tableName(name).item(item)));
    }

    /** The record at that key, read consistently. */
    <T> Optional<T> get(String partition, long sort, Class<T> type) {
        return get(partition, sort).map(item -> body(type, item));
    }

    /** The item at that key, read consistently. */
    Optional<Map<String, AttributeValue>> get(String partition, long sort) {
        Map<String, AttributeValue> item = AwsCalls.read("read " + partition + "/" + sort + " of table " + name,
                () -> client.getItem(request -> request.tableName(name).key(key(partition, sort)).consistentRead(true))
                        .item());
        return item.isEmpty() ? Optional.empty() : Optional.of(item);
    }

    /** The newest records of a partition, newest first. */
    <T> List<T> newest(String partition, int limit, Class<T> type) {
        return AwsCalls.read("read the newest of " + partition + " of table " + name,
                () -> client.query(query().keyConditionExpression("pk = :pk")
                        .expressionAttributeValues(Map.of(":pk", text(partition)))
                        .scanIndexForward(false)
                        .limit(limit)
                        .build()).items().stream().map(item -> body(type, item)).toList());
    }

    /** The records of a partition with sort keys in {@code [first, last]}, in their order. */
    <T> List<T> between(String partition, long first, long last, Class<T> type) {
        QueryRequest query = query().keyConditionExpression("pk = :pk AND sk BETWEEN :first AND :last")
                .expressionAttributeValues(
                        Map.of(":pk", text(partition), ":first", number(first), ":last", number(last)))
                .build();
        return AwsCalls.read("read " + partition + " from " + first + " to " + last + " of table " + name,
                () -> client.queryPaginator(query).items().stream().map(item -> body(type, item)).toList());
    }

    private QueryRequest.Builder query() {
        return QueryRequest.builder().tableName(name).consistentRead(true);
    }
}
