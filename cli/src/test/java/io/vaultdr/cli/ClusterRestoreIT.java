package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.StringWriter;
import java.util.List;

/** All the way at once, and what is refused. */
class ClusterRestoreIT extends ClusterRestoreCases {
    @Test
    void restoresReadsTheCanaryAndLetsTheOthersJoinAndIsRefusedWhereThatServes() {
        int exit = restore(this::byHand, true);

        String text = printed.toString();
        assertAll(() -> assertEquals(ExitCode.OK, exit, text), () -> assertEquals(List.of("restart"), asked),
                () -> assertTrue(text.contains("at most 90 s of writes (about 50 Raft"), text),
                () -> assertTrue(text.contains("The canary that was written just before"), text),
                () -> assertTrue(text.contains("3 of 3 nodes vote"), text),
                () -> assertTrue(!text.contains(source.rootToken()), text), () -> assertEquals(List.of(), left()));
        assertEquals("n-1", canary());

        // Its cluster id is the snapshot's, and it is no restore that was begun.
        asked.clear();
        printed = new StringWriter();
        assertEquals(ExitCode.NO, restore(this::byHand, true));
        assertTrue(printed.toString().contains("is active, so the cluster serves"), printed.toString());
        assertEquals(List.of(), asked);
    }

    @Test
    void withoutTheClustersNameNothingIsDone() {
        assertEquals(ExitCode.NO, restore(this::byHand, false));
        assertEquals(501, target.nodes().getFirst().health());
        assertEquals(List.of(), left());
    }

    @Test
    void aVaultThatMayFailOverMeanwhileIsRefused() {
        beside = List.of("The vault may fail over by itself meanwhile.");
        assertEquals(ExitCode.NO, restore(this::byHand, true));
        assertTrue(printed.toString().contains("may fail over by itself"), printed.toString());
        beside = List.of();
    }

    @Test
    void twoBlankNodesAreRefused() {
        target.nodes().get(1).start();
        assertEquals(ExitCode.NO, restore(this::byHand, true));
        assertTrue(printed.toString().contains("2 nodes are blank"), printed.toString());
        assertEquals(501, target.nodes().getFirst().health());
    }

    @Test
    void anUnknownSnapshotIsSaidWithThoseThatAre() {
        UsageError unusable = assertThrows(UsageError.class,
                () -> into(this::byHand).restore("payments-1", _ -> true, PATIENCE));
        assertTrue(String.valueOf(unusable.getMessage()).contains(id), unusable::getMessage);
    }
}
