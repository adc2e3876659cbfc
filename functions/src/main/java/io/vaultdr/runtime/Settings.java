package io.vaultdr.runtime;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Side;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that a function is deployed with: a directory of files from a Lambda layer. Each settings record is a
 * JSON file with the name of its class. {@code home.pem} and {@code dr.pem} are the certificate authorities of the
 * clusters. A vantage has one such directory for each vault.
 *
 * @param region the region that the function runs in
 */
public record Settings(String region, Path directory) {
    /** The settings in the directory that the variable {@code SETTINGS} names. */
    public static Settings ofEnvironment() {
        return new Settings(variable("AWS_REGION"), Path.of(variable("SETTINGS")));
    }

    private static String variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .orElseThrow(() -> new Failure.Terminal("read the function's environment", name + " is missing",
                        "Deploy the function with the CDK app, which sets it"));
    }

    /** The name of the file that holds a record of {@code type}. */
    public static String file(Class<?> type) {
        return type.getSimpleName() + ".json";
    }

    /** The name of the file that holds the certificate authorities of {@code side}, as PEM. */
    public static String authorities(Side side) {
        return side + ".pem";
    }

    /**
     * The record of {@code type}.
     *
     * @throws Failure.Terminal if it doesn't exist or can't be read
     */
    public <T> T read(Class<T> type) {
        return find(type).orElseThrow(() -> new Failure.Terminal("read " + directory.resolve(file(type)),
                "it doesn't exist", "Deploy it again"));
    }

    /** The record of {@code type}, if there is one. */
    public <T> Optional<T> find(Class<T> type) {
        return text(file(type)).map(json -> {
            try {
                return Json.MAPPER.readValue(json, type);
            } catch (JsonProcessingException e) {
                throw new Failure.Terminal("read " + directory.resolve(file(type)), e.getOriginalMessage(),
                        "Deploy it again", e);
            }
        });
    }

    /** The certificate authorities of {@code side}; empty: those that Java trusts. */
    public Optional<String> authoritiesOf(Side side) {
        return text(authorities(side));
    }

    private Optional<String> text(String name) {
        Path file = directory.resolve(name);
        try {
            return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The settings of each vault that a vantage probes. */
    public List<Settings> vaults() {
        try (Stream<Path> vaults = Files.list(directory)) {
            return vaults.sorted().map(vault -> new Settings(region, vault)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
