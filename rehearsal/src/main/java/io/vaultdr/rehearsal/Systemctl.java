package io.vaultdr.rehearsal;

import static io.vaultdr.rehearsal.aws.Background.untilInterrupted;

import io.vaultdr.rehearsal.aws.Machines.CommandResult;
import io.vaultdr.rehearsal.aws.ProcessStarter;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The shell and the {@code systemctl} of a machine without systemd. The program {@code systemctl} writes each request
 * into a file, and this class answers it. It finds its machine by the variable {@code MACHINE}.
 */
public final class Systemctl implements AutoCloseable {
    private static final String PROGRAM = """
            #!/bin/sh
            ask=$(mktemp "$MACHINE/ask.XXXXXX") || exit 1
            echo "$*" > "$ask" && mv "$ask" "$ask.asked"
            until [ -e "$ask.answer" ]; do sleep 0.02; done
            { read -r code; cat; } < "$ask.answer"
            exit "$code"
            """;

    private static final Duration POLL = Duration.ofMillis(20);

    /**
     * The server of a machine, which is its only unit.
     *
     * @param pid the id of the server's process; 0 while it doesn't run
     */
    public record Unit(Runnable start, Runnable stop, LongSupplier pid) {}

    private final Path machine;
    private final Path program;
    private final Unit unit;
    private final ProcessStarter processes;
    private final Thread answers;

    /** Answers the requests of the machine whose folder is {@code machine}, until it is closed. */
    public Systemctl(Path machine, Unit unit, ProcessStarter processes) throws IOException {
        this.machine = Files.createDirectories(machine);
        this.program = Files.writeString(machine.resolve("systemctl"), PROGRAM);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        this.unit = unit;
        this.processes = processes;
        this.answers = Thread.ofVirtual()
                .name("systemctl-" + machine.getFileName())
                .start(untilInterrupted(this::answer));
    }

    public Path program() {
        return program;
    }

    /**
     * Runs a shell script on the machine.
     *
     * @param environment added to this JVM's own, without its AWS account and servers
     */
    public CommandResult run(String script, Map<String, String> environment, Duration limit) {
        try {
            Path place = Files.createTempDirectory(machine, "document");
            Path file = Files.writeString(place.resolve("document.sh"), script + "\n");
            var shell = new ProcessBuilder("/bin/sh", file.toString()).directory(place.toFile())
                    .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                    .redirectOutput(place.resolve("stdout").toFile())
                    .redirectError(place.resolve("stderr").toFile());
            shell.environment().keySet().removeIf(name -> name.matches("(AWS|BAO|VAULT)_.*"));
            shell.environment().putAll(environment);
            shell.environment().put("MACHINE", machine.toString());
            shell.environment().put("PATH", machine + ":" + System.getenv("PATH"));
            Process process = processes.start(shell);
            if (!process.waitFor(limit)) {
                process.destroyForcibly();
                return new CommandResult(124, "", "not within " + limit);
            }
            return new CommandResult(process.exitValue(), Files.readString(place.resolve("stdout")),
                    Files.readString(place.resolve("stderr")));
        } catch (IOException e) {
            throw new UncheckedIOException("run a document on " + machine.getFileName(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new CommandResult(130, "", "interrupted");
        }
    }

    private void answer() throws InterruptedException {
        try {
            while (true) {
                try (Stream<Path> files = Files.list(machine)) {
                    for (Path asked : files.filter(it -> it.toString().endsWith(".asked")).toList()) {
                        String request = Files.readString(asked).strip();
                        Files.delete(asked);
                        String ask = asked.toString().replaceAll("\\.asked$", "");
                        Path fresh = Files.writeString(Path.of(ask + ".new"), answer(request));
                        Files.move(fresh, Path.of(ask + ".answer"), StandardCopyOption.ATOMIC_MOVE);
                    }
                }
                Thread.sleep(POLL);
            }
        } catch (IOException e) {
            // The rehearsal has ended, and its files are gone.
            return;
        }
    }

    /** Does what {@code systemctl} does: its exit code in the first line, then its output. */
    private String answer(String request) throws InterruptedException {
        List<String> words = Stream.of(request.split(" ")).filter(word -> !word.startsWith("--")).toList();
        if (words.size() != 2 || !words.getLast().equals(VaultConfig.UNIT)) {
            return "5\nUnit " + words.getLast() + " not found: " + request + "\n";
        }
        long pid = unit.pid.getAsLong();
        boolean active = pid != 0;
        try {
            switch (words.getFirst()) {
                case "start" -> unit.start.run();
                case "stop" -> unit.stop.run();
                case "reload" -> {
                    if (!active) {
                        // kill would take the id 0 for all processes of the rehearsal.
                        return "1\n" + VaultConfig.UNIT + " is not active, cannot reload.\n";
                    }
                    processes.start(new ProcessBuilder("kill", "-HUP", String.valueOf(pid))).waitFor();
                }
                case "restart" -> {
                    unit.stop.run();
                    unit.start.run();
                }
                case "reset-failed" -> {}
                case "is-active" -> {
                    String word = request.contains("--quiet") ? "" : active ? "active\n" : "inactive\n";
                    return (active ? "0\n" : "3\n") + word;
                }
                case "show" -> {
                    return request.contains("MainPID") ? "0\nMainPID=" + pid + "\n" : "0\nUser=\nGroup=\n";
                }
                default -> {
                    return "1\nUnknown command: " + request + "\n";
                }
            }
            return "0\n";
        } catch (IOException | RuntimeException | AssertionError e) {
            return "1\nJob for " + VaultConfig.UNIT + " failed: " + e.getMessage() + "\n";
        }
    }

    @Override
    public void close() {
        answers.interrupt();
    }
}
