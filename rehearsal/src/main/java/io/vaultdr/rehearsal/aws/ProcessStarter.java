package io.vaultdr.rehearsal.aws;

import java.io.IOException;
import java.util.List;

/** Starts a process that ends with this JVM at the latest, however that ends. */
@FunctionalInterface
public interface ProcessStarter {
    Process start(ProcessBuilder builder) throws IOException;

    /** Kills {@code process} and what it has started, such as a function's server. */
    static void kill(Process process) {
        List<ProcessHandle> started = process.descendants().toList();
        process.destroyForcibly();
        started.forEach(ProcessHandle::destroyForcibly);
    }
}
