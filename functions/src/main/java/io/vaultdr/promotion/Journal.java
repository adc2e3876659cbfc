package io.vaultdr.promotion;

import java.util.Map;

/** Where a promotion writes what it has done, so that it can continue after it was killed. */
public interface Journal {
    /** What this attempt and killed ones have remembered. */
    Map<String, String> remembered();

    /** Remembers what a later attempt must know. People can read it, so it must hold no secret. */
    void remember(Map<String, String> facts);

    default void remember(String key, String value) {
        remember(Map.of(key, value));
    }

    /** Adds a sentence that people have to know. */
    void addFinding(String sentence);
}
