package io.vaultdr.drill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;

import io.vaultdr.runtime.Json;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes reports in the form that is signed, and checks signatures. The signature is over the bytes in the bucket, so
 * {@code openssl} can check it too.
 */
public final class ReportCheck {
    private static final String SECTIONS = "sections";

    private static final ObjectWriter SORTED = Json.MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);

    private ReportCheck() {}

    /** The result of a check. */
    public sealed interface Finding {
        /** The signature is valid. */
        record Genuine() implements Finding {}

        /**
         * The signature isn't valid.
         *
         * @param what what was changed, a sentence each
         */
        record Altered(List<String> what) implements Finding {}
    }

    /**
     * Checks a stored document.
     *
     * @param document the stored bytes, of the JSON report or of the page
     * @param signature in DER
     * @param key an EC key on P-256
     */
    public static Finding check(byte[] document, byte[] signature, PublicKey key) {
        return verifies(document, signature, key) ? new Finding.Genuine() : new Finding.Altered(altered(document));
    }

    private static boolean verifies(byte[] document, byte[] signature, PublicKey key) {
        try {
            Signature verifier = Signature.getInstance("SHA256withECDSA");
            verifier.initVerify(key);
            verifier.update(document);
            return verifier.verify(signature);
        } catch (SignatureException e) {
            // It doesn't have the form of a signature.
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("expected an EC public key on P-256", e);
        }
    }

    private static List<String> altered(byte[] document) {
        JsonNode report;
        try {
            report = Json.MAPPER.readTree(document);
        } catch (IOException e) {
            return List.of("it isn't the JSON report, so it can't say what was changed. Check the JSON report too");
        }
        if (!report.path(SECTIONS).isObject()) {
            return List.of("the list of its hashes is missing");
        }
        List<String> what = new ArrayList<>();
        Map<String, String> actual = sections(report);
        report.path(SECTIONS).properties().forEach(stated -> {
            String now = actual.remove(stated.getKey());
            if (now == null) {
                what.add("'" + stated.getKey() + "' was removed");
            } else if (!now.equals(stated.getValue().asText())) {
                what.add("'" + stated.getKey() + "' was changed");
            }
        });
        actual.keySet().forEach(added -> what.add("'" + added + "' was added"));
        if (what.isEmpty()) {
            what.add("every part fits its hash. Either a part was changed together with its "
                    + "hash, or only white space was changed, or the signature or the key belongs to another "
                    + "report");
        }
        return List.copyOf(what);
    }

    /** The bytes in which a report is stored: sorted keys, indented, a line feed at the end. */
    static byte[] bytes(Object report) {
        try {
            String json = SORTED.withDefaultPrettyPrinter().writeValueAsString(Json.MAPPER.valueToTree(report));
            return (json.replace("\r\n", "\n") + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree always becomes JSON", e);
        }
    }

    /**
     * The hash of each field except {@code sections}, as compact JSON with sorted keys.
     */
    static Map<String, String> sections(JsonNode report) {
        Map<String, String> hashes = new TreeMap<>();
        report.properties()
                .stream()
                .filter(field -> !field.getKey().equals(SECTIONS))
                .forEach(field -> hashes.put(field.getKey(),
                        HexFormat.of().formatHex(sha256(compact(field.getValue())))));
        return hashes;
    }

    /** With Java's own hash: the drill's function isn't set up to load the native library that archives use. */
    static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private static byte[] compact(JsonNode value) {
        try {
            return SORTED.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree always becomes JSON", e);
        }
    }
}
