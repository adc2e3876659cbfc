package io.vaultdr.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Secret;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.Login.Intent;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.AuditDevice;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes what {@link VaultSetup} describes to a server, or compares it with what is there. Writing it twice changes
 * nothing.
 */
record ServerSetup(VaultSetup setup, VaultSettings vault, VaultClient node, Secret token) {
    /**
     * One part of the setup, such as a policy.
     *
     * @param name its name, for people
     * @param expected what it should be, for people
     * @param read reads what it is, in the same words; empty if it doesn't exist
     * @param write writes it; empty if only the server's configuration file can change it
     */
    private record Part(String name, String expected, Supplier<Optional<String>> read, Optional<Runnable> write) {}

    /**
     * A part that differs from the setup.
     *
     * @param read what it is; {@code missing} if it doesn't exist
     */
    record Drift(String name, String read, String expected) {}

    private List<Part> parts() {
        VaultSettings.Made made = vault.home().made().orElseThrow();
        List<Part> parts = new ArrayList<>(List.of(audit("vault-dr-file", made.auditFile()),
                audit("vault-dr-stdout", "stdout"), mount(), authMethod(), lockout()));
        for (Intent intent : setup.intents()) {
            VaultSetup.Role role = VaultSetup.role(intent);
            parts.add(policy(setup.policy(intent)));
            parts.add(values("role " + role.path(), role.path(), role.values()));
        }
        Map<String, Object> autopilot = VaultSetup.autopilot(made.nodes());
        // Autopilot would also remove a region that is only cut off.
        autopilot.put(VaultSetup.CLEAN_UP, vault.activeActive().isEmpty());
        parts.add(values("autopilot", VaultSetup.AUTOPILOT, autopilot));
        return parts;
    }

    /** The parts that differ from the setup. */
    List<Drift> compare() {
        List<Drift> drifts = new ArrayList<>();
        for (Part part : parts()) {
            String read = part.read().get().orElse("missing");
            if (!read.equals(part.expected())) {
                drifts.add(new Drift(part.name(), read, part.expected()));
            }
        }
        return List.copyOf(drifts);
    }

    /** Writes the parts that differ. Returns their names. */
    List<String> apply() {
        List<String> written = new ArrayList<>();
        for (Part part : parts()) {
            if (part.write().isPresent() && !part.read().get().equals(Optional.of(part.expected()))) {
                part.write().get().run();
                written.add(part.name());
            }
        }
        return List.copyOf(written);
    }

    /**
     * OpenBao only takes audit devices from its configuration file, which the node writes. A server that can't open any
     * of its devices doesn't start, so one of them writes to stdout, which works on every machine.
     */
    private Part audit(String name, String file) {
        return new Part("audit device " + name, "file " + file, () -> audited(node.auditDevices(token), file),
                vault.edition() == Edition.OPENBAO
                        ? Optional.empty()
                        : writes("sys/audit/" + name, Map.of("type", "file", "options", Map.of("file_path", file))));
    }

    private static Optional<String> audited(Map<String, AuditDevice> devices, String file) {
        List<String> files = devices.values()
                .stream()
                .filter(it -> it.type().equals("file"))
                .flatMap(it -> it.filePath().stream())
                .sorted()
                .toList();
        return files.contains(file) ? Optional.of("file " + file)
                : files.isEmpty() ? Optional.empty()
                : Optional.of("file " + String.join(", ", files));
    }

    private Part mount() {
        return new Part("mount " + VaultSetup.MOUNT, "kv version 2",
                () -> mounted("sys/mounts", VaultSetup.MOUNT)
                        .map(it -> it.path("type").asText() + " version " + it.at("/options/version").asText()),
                writes("sys/mounts/" + VaultSetup.MOUNT, Map.of("type", "kv", "options", Map.of("version", "2"))));
    }

    private Part authMethod() {
        return new Part("auth method " + Login.MOUNT, "approle",
                () -> mounted("sys/auth", Login.MOUNT).map(it -> it.path("type").asText()),
                writes("sys/auth/" + Login.MOUNT, Map.of("type", "approle")));
    }

    private Part lockout() {
        return new Part("lockout of " + Login.MOUNT, "disabled", () -> mounted("sys/auth", Login.MOUNT).map(
                it -> it.at("/config/user_lockout_config/user_lockout_disable").asBoolean() ? "disabled" : "enabled"),
                writes("sys/auth/" + Login.MOUNT + "/tune", VaultSetup.UNLOCKED));
    }

    private Optional<JsonNode> mounted(String table, String mount) {
        return Optional.of(node.read(token, table).path(mount + "/")).filter(JsonNode::isObject);
    }

    private Part policy(VaultSetup.Policy policy) {
        String path = "sys/policies/acl/" + policy.name();
        String same = "the rules that ./vault-dr setup prints";
        return new Part("policy " + policy.name(), same,
                () -> node.find(token, path)
                        .map(it -> it.path("policy").asText().equals(policy.rules()) ? same : "other rules"),
                writes(path, Map.of("policy", policy.rules())));
    }

    /** Only the values in {@code values} are compared. */
    private Part values(String name, String path, Map<String, Object> values) {
        return new Part(name, words(values, key -> String.valueOf(values.get(key))),
                () -> node.find(token, path).map(it -> words(values, key -> word(it.path(key)))), writes(path, values));
    }

    private Optional<Runnable> writes(String path, Map<String, ?> body) {
        return Optional.of(() -> node.write(token, path, body));
    }

    private static String words(Map<String, Object> keys, Function<String, ?> value) {
        return keys.keySet().stream().map(key -> key + "=" + value.apply(key)).collect(Collectors.joining(", "));
    }

    /** The server returns some texts as a list with one element. */
    private static String word(JsonNode value) {
        return value.isArray()
                ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","))
                : value.asText();
    }
}
