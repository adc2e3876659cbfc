package io.vaultdr.rehearsal;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.rehearsal.Console.Tone;
import io.vaultdr.rehearsal.aws.Background;
import io.vaultdr.rehearsal.aws.Trees;
import io.vaultdr.testing.OwnJvm;
import io.vaultdr.testing.ServerProgram;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The person who runs the vault: types {@code vault-dr} commands in the folder of {@code vault-dr.yaml}, signed in to
 * the rehearsal's AWS account and to home.
 *
 * @param hosts the hosts file with the servers' addresses
 */
public record Operator(RehearsalContext context, Path hosts, Supplier<String> token) {
    /** Longer than any command takes. The longest is a drill. */
    private static final Duration LONGEST = Duration.ofMinutes(5);

    /** Longer lines are cut on the console. */
    private static final int SHOWN = 150;

    /** How a command ended, and what it printed. */
    public record Ran(int exit, List<String> lines) {
        /** Whether a line contains {@code text}. */
        public boolean says(String text) {
            return lines.stream().anyMatch(line -> line.contains(text));
        }

        /** The JSON of a command with {@code --json}. */
        JsonNode json() {
            return Trees.parse(lines.getLast());
        }
    }

    /** Where commands run. */
    Path folder() {
        return context.scratch().resolve("config");
    }

    /** Types {@code vault-dr} with these arguments and waits for the end of the command. */
    public Ran run(String... arguments) throws Exception {
        String typed = "vault-dr " + String.join(" ", arguments);
        context.console().say(Tone.ACT, "operator: $ " + typed);
        List<String> command = new ArrayList<>(OwnJvm.command(context.commands(), arguments));
        command.addAll(1, List.of("--enable-native-access=ALL-UNNAMED", "-Djdk.net.hosts.file=" + hosts));
        ProcessBuilder shell = signedIn(new ProcessBuilder(command), context.aws().endpoint())
                .directory(folder().toFile())
                .redirectErrorStream(true);
        shell.environment().put(ServerProgram.used().variable("TOKEN"), token.get());
        Process process = context.processes().start(shell);
        var said = Background.begin(() -> lines(process));
        if (!process.waitFor(LONGEST)) {
            process.destroyForcibly();
            throw new TimeoutException(typed + " did not end within " + LONGEST);
        }
        return new Ran(process.exitValue(), said.get());
    }

    private List<String> lines(Process process) throws IOException {
        List<String> lines = new ArrayList<>();
        try (BufferedReader reader = process.inputReader()) {
            reader.lines().forEach(line -> {
                lines.add(line);
                context.console()
                        .say(Tone.PLAIN, "    " + (line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line));
            });
        }
        return lines;
    }

    /** Signs a process in to the rehearsal's AWS account, and out of all other accounts and servers. */
    static ProcessBuilder signedIn(ProcessBuilder shell, URI aws) {
        Map<String, String> environment = shell.environment();
        environment.keySet().removeIf(name -> name.matches("(AWS|BAO|VAULT)_.*"));
        environment.putAll(Map.of("AWS_ENDPOINT_URL", aws.toString(), "AWS_ACCESS_KEY_ID", "operator",
                "AWS_SECRET_ACCESS_KEY", "unchecked", "AWS_DEFAULT_REGION", VaultConfig.HOME));
        return shell;
    }
}
