package io.vaultdr.cli;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import io.vaultdr.infra.check.CopyAccount;
import io.vaultdr.infra.check.Cost;
import io.vaultdr.infra.check.Latency;
import io.vaultdr.infra.check.NetworkPaths;
import io.vaultdr.infra.check.NetworkPaths.NetworkPath;
import io.vaultdr.infra.check.NextStage;
import io.vaultdr.infra.check.Quotas;
import io.vaultdr.infra.check.Warnings;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.ConfigFile.Loaded;
import io.vaultdr.infra.config.ConfigMistake;
import io.vaultdr.infra.config.ValueFormat;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

@Command(
    name = "check",
    header = "Checks the configuration, and says what it needs and costs.",
    description = "Lists every mistake with its line and what to write instead. For a good file it prints the quotas that"
            + " a new AWS account has to raise, the network paths that must be open, the cost per month, and what the"
            + " next stage needs. It calls nothing, and works without credentials.",
    exitCodeList = {"0:the configuration is good", "1:it has mistakes", "2:the file can't be read"})
final class ConfigCheckCommand extends BaseCommand {
    @Parameters(
        paramLabel = "FILE",
        arity = "0..1",
        defaultValue = "vault-dr.yaml",
        description = "The configuration. Default: ${DEFAULT-VALUE}")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        return switch (load(file)) {
            case Loaded.Bad(List<ConfigMistake> mistakes) -> {
                list(file + " has " + mistakes.size() + (mistakes.size() == 1 ? " mistake" : " mistakes"), "",
                        mistakes);
                yield ExitCode.NO;
            }
            case Loaded.Good(Config config) -> {
                print(config);
                yield ExitCode.OK;
            }
        };
    }

    private void print(Config config) {
        say(file + " is good");
        config.vaults()
                .forEach(vault -> say("  " + vault.id() + ": stage " + ValueFormat.written(vault.stage()) + ", home "
                        + vault.home().region() + vault.dr().map(dr -> ", DR " + dr.region()).orElse("")));
        config.vaults().forEach(vault -> Warnings.of(vault).forEach(warning -> say("  Warning: " + warning)));
        config.vaults()
                .forEach(vault -> list(
                        "\nThe regions of " + vault.id() + " while home leads; times are estimated from distances", "",
                        Latency.of(vault)));
        list("\nRaise these quotas first, if the AWS account is new", "", Quotas.of(config));
        paths("\nNetwork paths that must be open, by network", "", NetworkPaths.of(config));
        CopyAccount.of(config)
                .forEach(copy -> list("\nAccount " + copy.account() + " needs, for the copy of " + copy.vault(), "",
                        copy.needs()));
        Cost cost = Cost.of(config);
        list("\nAbout " + dollars(cost.total()) + " a month, without your own servers, storage and data transfer", "",
                cost.items());
        for (NextStage stage : NextStage.of(config)) {
            say("\nThe next stage of " + stage.vault() + ": " + ValueFormat.written(stage.next()));
            list("  In the configuration:", "  ", stage.keys());
            list("  More permissions, which the stacks give to their roles:", "  ", stage.permissions());
            paths("  More network paths:", "  ", stage.paths());
            list("  " + dollars(stage.monthly().stream().mapToDouble(Cost.Item::usd).sum()) + " more a month:", "  ",
                    stage.monthly());
        }
    }

    private static String dollars(double amount) {
        return String.format(Locale.ROOT, "%.0f USD", amount);
    }

    /** Prints a title and the lines below it, or nothing if there are none. */
    private void list(String title, String indent, List<?> lines) {
        if (!lines.isEmpty()) {
            say(title);
            lines.forEach(line -> say(indent + "  " + line));
        }
    }

    /** Routes are opened for a network, so each destination is printed once for it, whoever needs it. */
    private void paths(String title, String indent, List<NetworkPath> paths) {
        List<String> lines = new ArrayList<>();
        grouped(paths, path -> path.region() + " (" + path.vpc() + ")").forEach((network, from) -> {
            lines.add(network + ", for " + distinct(from, NetworkPath::function));
            grouped(from, NetworkPath::way).forEach(
                    (way, to) -> lines.add("  " + distinct(to, path -> path.to() + ":" + path.port()) + "  " + way));
        });
        list(title, indent, lines);
    }

    private static Map<String, List<NetworkPath>> grouped(List<NetworkPath> paths, Function<NetworkPath, String> key) {
        return paths.stream().collect(groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    private static String distinct(List<NetworkPath> paths, Function<NetworkPath, String> part) {
        return paths.stream().map(part).distinct().collect(joining(", "));
    }
}
