package io.vaultdr.cli;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.ConfigFile;
import io.vaultdr.infra.config.ConfigFile.Loaded;
import io.vaultdr.infra.config.ConfigMistake;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What all commands share: the options for help, the configuration, printing, and asking a person. */
@Command(
    mixinStandardHelpOptions = true,
    descriptionHeading = "%n",
    parameterListHeading = "%n",
    optionListHeading = "%n",
    commandListHeading = "%nCommands:%n",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
            "0:it worked",
            "1:it was refused; the answer says why",
            "2:the command can't run as it was typed; nothing was done",
            "3:AWS or a function failed, or didn't answer"})
abstract class BaseCommand implements Callable<Integer> {
    /** The checkout that {@code ./vault-dr} runs from. */
    static final Path ROOT = Path.of(System.getProperty("vaultdr.root", "."));

    static final Path FUNCTIONS_ZIP = ROOT.resolve("functions/target/vault-dr-functions.zip");

    /** A longer cell pushes the rest of its row to the right. */
    private static final int WIDEST = 48;

    @Spec
    private @Nullable CommandSpec spec;

    final CommandSpec spec() {
        return Objects.requireNonNull(spec);
    }

    final PrintWriter out() {
        return spec().commandLine().getOut();
    }

    final void say(String line) {
        out().println(line);
    }

    /** Reads a configuration, with or without mistakes. A file that can't be read is a {@link UsageError}. */
    static Loaded load(Path file) {
        try {
            return ConfigFile.load(file);
        } catch (IOException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    /** Reads a configuration that has to be good. The {@link UsageError} lists all its mistakes. */
    static Config read(Path file) {
        return switch (load(file)) {
            case Loaded.Good(Config config) -> config;
            case Loaded.Bad(List<ConfigMistake> mistakes) -> throw new UsageError(
                    mistakes.stream().map(mistake -> "\n  " + mistake).collect(Collectors.joining("", file + ":", "")));
        };
    }

    static Vault find(Config config, String name) {
        return config.vault(name)
                .orElseThrow(() -> new UsageError(config.file() + " has no vault '" + name + "', expected "
                        + config.vaults().stream().map(vault -> vault.id().value()).collect(Collectors.joining(", "))));
    }

    /**
     * Asks a person to type a name, so that nothing happens to the wrong cluster.
     *
     * @param option what a script uses instead
     * @return whether it was typed
     * @throws UsageError when there is no terminal
     */
    static boolean confirmed(String warning, String name, String option) {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new UsageError("this command asks for confirmation, and there is no terminal; use " + option);
        }
        return name.equals(console.readLine("%s%nType %s to continue: ", warning, name));
    }

    /** The lines of a table whose rows are equally long. */
    static List<String> table(List<List<String>> rows) {
        String format = IntStream.range(0, rows.isEmpty() ? 0 : rows.getFirst().size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .filter(length -> length <= WIDEST)
                        .max()
                        .orElse(0))
                .mapToObj(width -> "%-" + Math.max(1, width) + "s")
                .collect(Collectors.joining("  "));
        return rows.stream().map(row -> format.formatted(row.toArray()).stripTrailing()).toList();
    }
}
