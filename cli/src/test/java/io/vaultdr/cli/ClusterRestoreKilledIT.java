package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Ended in the middle, and begun again. */
class ClusterRestoreKilledIT extends ClusterRestoreCases {
    /** Ended after the restore and before the restart, as by Ctrl-C. */
    @Test
    void theSameCommandGoesOnWhereItStopped() {
        assertThrows(Killed.class, () -> restore((node, out) -> (cluster, document, limit) -> {
            throw new Killed();
        }, true));
        assertTrue(left().stream().anyMatch(file -> file.endsWith(".journal.json")));

        int exit = restore(this::byHand, true);

        assertEquals(ExitCode.OK, exit, printed.toString());
        assertTrue(printed.toString().contains("It continues where it stopped"), printed.toString());
        assertEquals(List.of("restart"), asked);
        assertEquals("n-1", canary());
    }

    private static final class Killed extends Error {}
}
