package io.vaultdr.rehearsal;

import io.vaultdr.rehearsal.aws.ProcessStarter;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The processes of a rehearsal. They and what they start end with this JVM at the latest. A small shell, the guard,
 * reads from a pipe which processes there are. When the pipe ends, even by a {@code kill -9} of this JVM, the guard
 * kills the processes and deletes the scratch directory. It ignores the signals of a Ctrl-C.
 */
public final class ChildProcesses implements AutoCloseable {
    /** {@code + pid} adds a process. {@code - pid} removes one that has ended, because its id may be used again. */
    private static final String GUARD = """
            trap '' INT TERM HUP
            scratch=$1; all=' '
            while read -r sign pid; do
              case $sign in
                +) all="$all$pid " ;;
                -) all="${all%% $pid *} ${all#* $pid }" ;;
              esac
            done
            for pid in $all; do all="$all $(pgrep -P "$pid")"; done
            for pid in $all; do kill -9 "$pid" 2>/dev/null; done
            n=0
            until rm -rf -- "$scratch" 2>/dev/null || [ $n -ge 20 ]; do n=$((n + 1)); sleep 0.1; done
            """;

    private final Process guard;
    private final OutputStream pipe;
    private final Set<Process> running = ConcurrentHashMap.newKeySet();
    private boolean closed;

    /** Starts the guard, which deletes {@code scratch} at the end. */
    public ChildProcesses(Path scratch) {
        try {
            guard = new ProcessBuilder("/bin/sh", "-c", GUARD, "guard", scratch.toString())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("can't start /bin/sh, which ends the rehearsal's processes", e);
        }
        pipe = guard.getOutputStream();
    }

    /**
     * Starts a process that ends with this JVM at the latest.
     *
     * @throws IOException as {@link ProcessBuilder#start}, or when the rehearsal is ending already
     */
    public synchronized Process start(ProcessBuilder builder) throws IOException {
        if (closed) {
            throw new IOException("the rehearsal is ending: " + builder.command().getFirst());
        }
        Process process = builder.start();
        running.add(process);
        send("+ " + process.pid());
        var _ = process.onExit().thenAccept(this::ended);
        return process;
    }

    public List<Process> running() {
        return running.stream().filter(Process::isAlive).toList();
    }

    private synchronized void ended(Process process) {
        running.remove(process);
        if (!closed) {
            try {
                send("- " + process.pid());
            } catch (IOException e) {
                // The guard has ended. close() kills what is left.
                guard.destroy();
            }
        }
    }

    private void send(String line) throws IOException {
        pipe.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        pipe.flush();
    }

    /** Kills all processes, and waits until they have ended and the scratch directory is deleted. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        running.forEach(ProcessStarter::kill);
        try {
            for (Process process : running) {
                process.waitFor(5, TimeUnit.SECONDS);
            }
            pipe.close();
            guard.waitFor(10, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
