package io.vaultdr.rehearsal.aws;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.runtime.Json;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Keeps datapoints as CloudWatch does. They come by PutMetricData and as log lines in the embedded format. */
final class Metrics {
    /** A metric of a region. */
    record Id(String region, String namespace, String name, Map<String, String> dimensions) {}

    record Datapoint(Id id, Instant at, double value) {}

    /** The namespaces that have metrics here: those of functions, executions and queues, and the project's own. */
    static final Set<String> KNOWN = Set.of("AWS/Lambda", "AWS/SQS", "AWS/States", "VaultDr");

    private final Map<Id, Queue<Datapoint>> series = new ConcurrentHashMap<>();

    void add(Datapoint point) {
        series.computeIfAbsent(point.id, _ -> new ConcurrentLinkedQueue<>()).add(point);
    }

    /** Keeps a datapoint of now. */
    void add(String region, String namespace, String name, Map<String, String> dimensions, double value) {
        add(new Datapoint(new Id(region, namespace, name, dimensions), Instant.now(), value));
    }

    /** Whether the metric ever had a datapoint. */
    boolean has(Id id) {
        return series.containsKey(id);
    }

    /** The values of {@code from ≤ time < until}. */
    List<Double> between(Id id, Instant from, Instant until) {
        return series.getOrDefault(id, new ConcurrentLinkedQueue<>())
                .stream()
                .filter(point -> !point.at.isBefore(from) && point.at.isBefore(until))
                .map(Datapoint::value)
                .toList();
    }

    /** The datapoints in the form of a PutMetricData. */
    static List<Datapoint> ofForm(String region, Map<String, String> form, Instant now) {
        String namespace = form.get("Namespace");
        if (namespace == null) {
            throw new IllegalArgumentException("PutMetricData: expected a form with a Namespace, got " + form.keySet());
        }
        List<Datapoint> points = new ArrayList<>();
        for (int i = 1; form.containsKey("MetricData.member." + i + ".MetricName"); i++) {
            String prefix = "MetricData.member." + i + ".";
            Map<String, String> dimensions = new TreeMap<>();
            for (int d = 1; form.containsKey(prefix + "Dimensions.member." + d + ".Name"); d++) {
                String dimension = prefix + "Dimensions.member." + d;
                dimensions.put(form.getOrDefault(dimension + ".Name", ""), form.getOrDefault(dimension + ".Value", ""));
            }
            Instant at = Optional.ofNullable(form.get(prefix + "Timestamp")).map(Instant::parse).orElse(now);
            Id id = new Id(region, namespace, form.getOrDefault(prefix + "MetricName", ""), Map.copyOf(dimensions));
            List<String> values = new ArrayList<>(Gateway.members(form, prefix + "Values.member"));
            Optional.ofNullable(form.get(prefix + "Value")).ifPresent(values::add);
            values.forEach(value -> points.add(new Datapoint(id, at, Double.parseDouble(value))));
        }
        return points;
    }

    /** The datapoints in a log line of the embedded metric format; none in any other line. */
    static List<Datapoint> ofLine(String region, String line) {
        if (!line.contains("\"_aws\"")) {
            return List.of();
        }
        JsonNode json;
        try {
            json = Json.MAPPER.readTree(line);
        } catch (JsonProcessingException e) {
            return List.of();
        }
        Instant at = Instant.ofEpochMilli(json.path("_aws").path("Timestamp").asLong());
        List<Datapoint> points = new ArrayList<>();
        for (JsonNode directive : json.path("_aws").path("CloudWatchMetrics")) {
            for (JsonNode names : directive.path("Dimensions")) {
                Map<String, String> dimensions = new TreeMap<>();
                names.forEach(name -> dimensions.put(name.asText(), json.path(name.asText()).asText()));
                for (JsonNode metric : directive.path("Metrics")) {
                    String name = metric.path("Name").asText();
                    Id id = new Id(region, directive.path("Namespace").asText(), name, Map.copyOf(dimensions));
                    JsonNode value = json.path(name);
                    for (JsonNode one : value.isArray() ? value : List.of(value)) {
                        points.add(new Datapoint(id, at, one.asDouble()));
                    }
                }
            }
        }
        return points;
    }
}
