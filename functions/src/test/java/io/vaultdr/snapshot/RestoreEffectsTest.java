package io.vaultdr.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.snapshot.RestoreEffects.Effect;
import io.vaultdr.snapshot.RestoreEffects.Mount;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

class RestoreEffectsTest {
    static final RestoreEffects EFFECTS = new RestoreEffects(Map.of(Effect.LEASES,
            List.of(mount("ssh/", 12),
                    new Mount("database/", OptionalLong.of(312), Optional.of(Instant.parse("2026-11-23T18:10:00Z")))),
            Effect.CERTIFICATES, List.of(new Mount("pki/", OptionalLong.empty(), Optional.empty()))), true);
    private static final Manifest SNAPSHOT = Snapshots.taken(Instant.parse("2026-11-23T17:00:00.123Z"),
            Optional.empty(), 1000);

    private static Mount mount(String path, long count) {
        return new Mount(path, OptionalLong.of(count), Optional.empty());
    }

    @Test
    void saysHowManyWhereAndSinceWhenTheLargestFirst() {
        assertEquals(List.of(
                "Leases that were renewed since 2026-11-23T17:00:00Z may end within seconds, and their users are"
                        + " deleted in the live databases: database/ 312 (half run out by 2026-11-23T18:10:00Z), ssh/ 12.",
                "Certificates issued since 2026-11-23T17:00:00Z can be revoked by their PEM only: pki/."),
                RestoreEffects.sentences(SNAPSHOT, Optional.of(EFFECTS)));
    }

    @Test
    void aPageStaysReadable() {
        List<Mount> many = IntStream.rangeClosed(1, 40).mapToObj(i -> mount("db-" + i + "/", i)).toList();
        RestoreEffects effects = new RestoreEffects(Map.of(Effect.DATABASES, many), false);

        List<String> sentences = RestoreEffects.sentences(SNAPSHOT, Optional.of(effects));

        assertTrue(sentences.getFirst()
                .endsWith(": db-40/ 40, db-39/ 39, db-38/ 38, db-37/ 37, db-36/ 36, db-35/ 35 and 34"
                        + " smaller mounts."),
                sentences::toString);
        assertTrue(sentences.getLast().contains("couldn't count everywhere"), sentences::toString);
    }

    @Test
    void aNamespaceIsOpenedInItsParent() {
        assertTrue(RestoreEffects.shut(List.of("tenant/", "teams/a/"))
                .orElseThrow()
                .endsWith(": bao namespace unseal tenant/; bao namespace unseal -namespace=teams/ a/."));
        assertEquals(Optional.empty(), RestoreEffects.shut(List.of()));
    }

    @Test
    void whatNobodyCountedIsSaidAndNothingIsSaidOfNothing() {
        assertTrue(RestoreEffects.sentences(SNAPSHOT, Optional.empty()).getFirst().contains("how many isn't known"));
        assertEquals(List.of(), RestoreEffects.sentences(SNAPSHOT, Optional.of(new RestoreEffects(Map.of(), true))));
    }
}
