package io.vaultdr.drill;

import static java.nio.charset.StandardCharsets.UTF_8;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Archive;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;
import java.util.Map;

/** Old reports stay checkable only while the form of what is signed and hashed doesn't change. */
class ReportCheckTest {
    @Test
    void keysAreSortedAtEveryLevel() throws JsonProcessingException {
        JsonNode report = Json.MAPPER.readTree("""
                {"sections":{},"a":[{"z":1,"b":[]}]}""");

        assertEquals("""
                {
                  "a" : [ {
                    "b" : [ ],
                    "z" : 1
                  } ],
                  "sections" : { }
                }
                """, new String(ReportCheck.bytes(report), UTF_8));
        byte[] compact = "[{\"b\":[],\"z\":1}]".getBytes(UTF_8);
        assertEquals(Map.of("a", HexFormat.of().formatHex(Archive.sha256().digest(compact))),
                ReportCheck.sections(report));
    }
}
