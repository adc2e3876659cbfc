package io.vaultdr.rehearsal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

class SystemctlIT {
    private final List<List<String>> signals = new CopyOnWriteArrayList<>();

    @Test
    void reloadsAServerThatRuns(@TempDir Path directory) throws IOException {
        assertEquals(0, reload(directory, 4711));
        assertEquals(List.of(List.of("kill", "-HUP", "4711")), signals);
    }

    @Test
    void signalsNoProcessWhenTheServerIsStopped(@TempDir Path directory) throws IOException {
        assertEquals(1, reload(directory, 0));
        assertTrue(signals.isEmpty(), signals::toString);
    }

    private int reload(Path machine, long pid) throws IOException {
        var unit = new Systemctl.Unit(() -> {}, () -> {}, () -> pid);
        try (var systemctl = new Systemctl(machine, unit, this::startWithoutSignals)) {
            return systemctl.run("systemctl reload " + VaultConfig.UNIT, Map.of(), Duration.ofSeconds(30)).exitCode();
        }
    }

    private Process startWithoutSignals(ProcessBuilder builder) throws IOException {
        if (!builder.command().getFirst().equals("kill")) {
            return builder.start();
        }
        signals.add(builder.command());
        return new ProcessBuilder("true").start();
    }
}
