package io.vaultdr.rehearsal;

import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.testing.ServerProgram;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Plays a scenario against real servers, functions and templates. The command line calls it. */
public final class Rehearse {
    /**
     * What to play.
     *
     * @param root the project's folder
     * @param scenario one of {@link #scenarios}
     * @param fast whether a slot lasts two seconds instead of ten
     * @param report where to write the report; empty for a folder below {@code root}
     * @param colour whether the output is a terminal
     * @param commands the main class of the command line, which operators use in a scenario
     * @param server the binary of another server than the project's own OpenBao
     * @param delay the delay between any two regions, one way; empty for the scenario's own
     */
    public record Options(Path root, String scenario, boolean fast, Optional<Path> report, boolean colour,
            Class<?> commands, Optional<Path> server, Optional<Duration> delay) {}

    private Rehearse() {}

    /** The names of all scenarios, the default one first. */
    public static List<String> scenarios() {
        return Scenario.ALL.stream().map(Scenario::name).toList();
    }

    /** Prints what all scenarios do. */
    public static void list(PrintStream out) {
        for (Scenario<?> scenario : Scenario.ALL) {
            out.println(scenario.name() + (scenario.equals(Scenario.ALL.getFirst()) ? "  (default)" : ""));
            out.println("    " + scenario.what());
            out.println("    Expected: " + scenario.expected());
        }
    }

    /**
     * Plays a scenario. At the end no process is left.
     *
     * @return 0 if it went as expected, 1 if it didn't or couldn't be played, 2 for an unknown scenario or a server
     * that can't play it
     */
    public static int run(Options options, PrintStream out) {
        Optional<Scenario<?>> scenario = Scenario.ALL.stream()
                .filter(it -> it.name().equals(options.scenario()))
                .findFirst();
        if (scenario.isEmpty()) {
            out.println("scenario '" + options.scenario() + "': not known, expected one of "
                    + String.join(", ", scenarios()));
            return 2;
        }
        // The test fixtures read these properties.
        System.setProperty("vaultdr.root", options.root().toAbsolutePath().toString());
        options.server().ifPresent(file -> System.setProperty(ServerProgram.PROPERTY, file.toString()));
        try {
            if (ServerProgram.used().sealsByKms() && options.scenario().equals(BackupScenarios.WRONG_KEY)) {
                out.println(options.scenario() + ": needs a server with a static seal, but " + ServerProgram.used()
                        + " seals by KMS; play it without --server");
                return 2;
            }
        } catch (IllegalArgumentException e) {
            out.println("--server " + e.getMessage());
            return 2;
        }
        Console console = new Console(out, options.colour(), Clock.systemUTC());
        Path scratch;
        try {
            scratch = Files.createTempDirectory("vault-dr-rehearsal");
        } catch (IOException e) {
            out.println("temporary files: " + e + "; expected a temporary folder to write to");
            return 1;
        }
        try (var processes = new ChildProcesses(scratch)) {
            Thread atCtrlC = atCtrlC(console, processes);
            Runtime.getRuntime().addShutdownHook(atCtrlC);
            try {
                return new Rehearsal<>(options, scenario.get(), console, scratch, processes).play() ? 0 : 1;
            } catch (Exception | AssertionError e) {
                PlayFailure.lines(e, scratch).forEach(line -> console.print(Tone.BAD, line));
                return 1;
            } finally {
                remove(atCtrlC);
            }
        }
    }

    /** Ends every process after Ctrl-C, and prints one line. */
    static Thread atCtrlC(Console console, ChildProcesses processes) {
        return new Thread(() -> {
            console.end("ended early; every process is stopped");
            // Other threads go on until the JVM has ended, and fail because of the stopped processes.
            System.setErr(new PrintStream(OutputStream.nullOutputStream()));
            processes.close();
        });
    }

    /** Ends everything as Ctrl-C does, with exit code 1. */
    static void giveUp() {
        Runtime.getRuntime().exit(1);
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // It is running.
        }
    }
}
