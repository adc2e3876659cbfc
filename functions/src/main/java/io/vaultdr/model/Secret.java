package io.vaultdr.model;

import com.fasterxml.jackson.annotation.JsonCreator;

import java.util.Objects;

/** A value that must not be printed: a token, a secret id, a recovery key, a task token. */
public final class Secret {
    private final String value;

    private Secret(String value) {
        this.value = value;
    }

    @JsonCreator
    public static Secret of(String value) {
        return new Secret(value);
    }

    /** The value itself, for the one call that needs it. */
    public String reveal() {
        return value;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret secret && secret.value.equals(value);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(value);
    }

    @Override
    public String toString() {
        return "[secret]";
    }
}
