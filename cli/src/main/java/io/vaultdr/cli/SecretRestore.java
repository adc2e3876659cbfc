package io.vaultdr.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Json;
import io.vaultdr.vault.VaultClient;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Writes a secret from a snapshot to a file that only its owner can read, or back into the live cluster. */
record SecretRestore(PrintWriter out) {
    /**
     * A secret from a snapshot, as the function RestoreSecret leaves it.
     *
     * @param mount the KV engine
     * @param path the path below it
     * @param versions oldest first, each with {@code data} and {@code metadata} as the engine gave them
     */
    record Recovered(String mount, String path, String takenAt, List<JsonNode> versions, JsonNode all) {
        String name() {
            return mount + "/" + path;
        }

        @Override
        public String toString() {
            return "Recovered[" + name() + ", [secret]]";
        }
    }

    static Recovered parse(byte[] object) {
        JsonNode all;
        try {
            all = Json.MAPPER.readTree(object);
        } catch (IOException e) {
            // Not kept as the cause: the parser quotes what it read.
            throw unreadable();
        }
        String mount = all.path("mount").asText();
        String name = all.path("path").asText();
        if (mount.isEmpty() || !name.startsWith(mount + "/") || !all.path("versions").isArray()) {
            throw unreadable();
        }
        return new Recovered(mount, name.substring(mount.length() + 1), all.path("takenAt").asText(),
                all.path("versions").valueStream().toList(), all);
    }

    private static Failure unreadable() {
        return new Failure.Terminal("read the recovered secret", "it has another format than this command expects",
                "Use the command line of the version that is deployed");
    }

    /** Writes all versions to a new file with mode 600; {@code -} is standard output. */
    int toFile(Recovered secret, String file) {
        try {
            String json = secret.all().toPrettyString();
            if (file.equals("-")) {
                out.print(json);
                return ExitCode.OK;
            }
            Path path = Files.createFile(Path.of(file),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(path, json, StandardCharsets.UTF_8);
        } catch (FileAlreadyExistsException e) {
            throw new UsageError(file + " already exists, expected a new file with --to");
        } catch (IOException e) {
            throw new UsageError(file + " can't be written: " + e.getClass().getSimpleName());
        }
        out.println(secret.versions().size() + " versions of " + secret.name() + " as of " + secret.takenAt()
                + " are in " + file + ", which only you can read");
        return ExitCode.OK;
    }

    /**
     * Writes the newest version back, unless somebody changed the secret in between.
     *
     * @param showValues whether to show values, or only which keys differ
     * @param confirmed asks a person, and is given the path
     */
    int writeBack(Recovered secret, VaultClient node, Secret token, boolean showValues, Predicate<String> confirmed) {
        JsonNode newest = secret.versions()
                .stream()
                .filter(version -> version.path("data").isObject())
                .max(Comparator.comparingLong(SecretRestore::number))
                .orElseThrow(
                        () -> new UsageError(secret.name() + ": in this snapshot all versions are deleted, destroyed"
                                + " or expired. Choose an older snapshot"));
        JsonNode live = node.newestKv(token, secret.mount(), secret.path()).orElseGet(Json.MAPPER::createObjectNode);
        long current = live.path("metadata").path("version").asLong();
        JsonNode now = live.path("data").isObject() ? live.path("data") : Json.MAPPER.createObjectNode();
        JsonNode old = newest.path("data");
        out.println(secret.name() + " on " + node.address() + ": replaces "
                + (current == 0 ? "nothing" : "version " + current + (live.path("data").isObject() ? "" : " (deleted)"))
                + " with version " + number(newest) + " of the snapshot, written "
                + newest.path("metadata").path("created_time").asText());
        if (old.equals(now)) {
            out.println("  both are the same; nothing to write");
            return ExitCode.OK;
        }
        difference(old, now, showValues);
        if (!confirmed.test(secret.name())) {
            out.println("Not confirmed; nothing was written.");
            return ExitCode.NO;
        }
        long written = node.writeKv(token, secret.mount(), secret.path(), old, current);
        out.println("Written as version " + written + ". Earlier versions stay.");
        return ExitCode.OK;
    }

    private void difference(JsonNode old, JsonNode now, boolean showValues) {
        Set<String> keys = new TreeSet<>();
        old.fieldNames().forEachRemaining(keys::add);
        now.fieldNames().forEachRemaining(keys::add);
        for (String key : keys) {
            if (!Objects.equals(old.get(key), now.get(key))) {
                out.println((now.has(key) ? old.has(key) ? "  ~ " : "  - " : "  + ") + key
                        + (showValues ? ": " + shown(now, key) + " → " + shown(old, key) : ""));
            }
        }
        out.println(
                "  (+ is added, - is removed, ~ is changed" + (showValues ? ")" : "; --show-values shows the values)"));
    }

    private static String shown(JsonNode data, String key) {
        return data.has(key) ? data.path(key).toString() : "nothing";
    }

    private static long number(JsonNode version) {
        return version.path("metadata").path("version").asLong();
    }
}
