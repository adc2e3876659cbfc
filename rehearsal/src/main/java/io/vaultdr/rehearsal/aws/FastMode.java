package io.vaultdr.rehearsal.aws;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.vaultdr.model.Slots;
import io.vaultdr.runtime.Settings;
import io.vaultdr.runtime.VaultSettings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Changes the templates for a shorter slot: the slot in the functions' settings, alarms with a period of one slot,
 * schedules of every minute, and waits of state machines that are counted in slots. Each change is listed. With the
 * usual slot of ten seconds nothing changes.
 */
final class FastMode {
    private final Duration slot;
    private final List<String> changes = new ArrayList<>();

    FastMode(Duration slot) {
        this.slot = slot;
    }

    /** How much shorter than on AWS: 1 or less. */
    double pace() {
        return (double) slot.toMillis() / Slots.DEFAULT_LENGTH.toMillis();
    }

    /** What was changed, a sentence each. */
    List<String> changes() {
        return List.copyOf(changes);
    }

    /** Changes the resolved properties of a resource. */
    void apply(String name, String type, ObjectNode properties) {
        if (slot.equals(Slots.DEFAULT_LENGTH)) {
            return;
        }
        switch (type) {
            case "AWS::CloudWatch::Alarm" -> {
                long period = properties.path("Period").asLong();
                if (period == Slots.DEFAULT_LENGTH.toSeconds()) {
                    properties.put("Period", slot.toMillis() / 1000.0);
                    changes.add(name + ": period " + period + " s → " + seconds(slot));
                }
            }
            case "AWS::Events::Rule" -> {
                if (properties.has("ScheduleExpression")
                        && Schedule.of(properties.path("ScheduleExpression").asText()).isEveryMinute()) {
                    changes.add(name + ": every minute → every " + seconds(slot.multipliedBy(6)));
                }
            }
            case "AWS::StepFunctions::StateMachine" -> {
                JsonNode machine = Trees.parse(properties.path("DefinitionString").asText());
                states(name, machine);
                properties.put("DefinitionString", machine.toString());
            }
            default -> {}
        }
    }

    /** Changes the settings in a layer, in the copy that belongs to the assembly. */
    void apply(String name, Path layer) {
        if (slot.equals(Slots.DEFAULT_LENGTH)) {
            return;
        }
        try (Stream<Path> files = Files.walk(layer)) {
            for (Path file : files.filter(it -> it.endsWith(Settings.file(VaultSettings.class))).toList()) {
                ObjectNode settings = (ObjectNode) Trees.parse(Files.readString(file));
                // Several stacks may share a layer.
                if (!settings.path("slot").asText().equals(slot.toString())) {
                    changes.add(name + ": the vault's slot " + settings.path("slot").asText() + " → " + slot);
                    Files.writeString(file, settings.put("slot", slot.toString()).toString());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void states(String name, JsonNode machine) {
        for (Map.Entry<String, JsonNode> state : machine.path("States").properties()) {
            JsonNode value = state.getValue();
            value.path("Branches").forEach(branch -> states(name, branch));
            if (value.path("Type").asText().equals("Wait") && state.getKey().endsWith("Slots")
                    && value instanceof ObjectNode wait) {
                long seconds = wait.path("Seconds").asLong();
                // Step Functions waits for whole seconds.
                long shorter = Math.max(1, Math.round(seconds * pace()));
                wait.put("Seconds", shorter);
                changes.add(name + ": " + state.getKey() + " " + seconds + " s → " + shorter + " s");
            }
        }
    }

    private static String seconds(Duration duration) {
        return duration.toMillis() / 1000.0 + " s";
    }
}
