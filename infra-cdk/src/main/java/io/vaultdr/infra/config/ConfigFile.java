package io.vaultdr.infra.config;

import io.vaultdr.infra.config.Config.Egress;
import io.vaultdr.infra.config.Config.Network;
import io.vaultdr.infra.config.Config.Vault;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.reader.UnicodeReader;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads a configuration file. It is YAML, and all its mistakes are reported at once. */
public final class ConfigFile {
    public sealed interface Loaded {
        record Good(Config config) implements Loaded {}

        /** The mistakes of the file, by line; there is at least one. */
        record Bad(List<ConfigMistake> mistakes) implements Loaded {}
    }

    private static final String VAULTS = "the name of each vault, without '- ', and its keys below it";

    private ConfigFile() {}

    /**
     * Reads {@code file}.
     *
     * @throws IOException when it can't be read at all; the message names the file and says what to do
     */
    public static Loaded load(Path file) throws IOException {
        String text = text(file);
        List<ConfigMistake> mistakes = new ArrayList<>();
        Optional<Config> config = Optional.empty();
        try {
            Node root = new Yaml(new LoaderOptions()).compose(new StringReader(text));
            if (root instanceof MappingNode mapping) {
                config = Optional.of(new Section("", mapping, 1, mistakes).read(section -> config(file, section)));
            } else {
                mistakes.add(new ConfigMistake(1, "file", root == null ? "an empty file" : "no keys with values",
                        "the key 'vaults' at least, as in infra-cdk/examples/backup.yaml"));
            }
        } catch (YAMLException e) {
            mistakes.add(YamlSyntax.mistake(text, e));
        }
        return mistakes.isEmpty()
                ? new Loaded.Good(config.orElseThrow())
                : new Loaded.Bad(mistakes.stream().sorted(Comparator.comparingInt(ConfigMistake::line)).toList());
    }

    private static String text(Path file) throws IOException {
        Path whole = file.toAbsolutePath().normalize();
        if (Files.isDirectory(file)) {
            throw new IOException(
                    whole + ": a folder, expected a file in it, such as " + whole.resolve("vault-dr.yaml"));
        }
        if (!Files.exists(file)) {
            throw new IOException(whole + ": no such file, expected a configuration; infra-cdk/examples holds one for"
                    + " each stage");
        }
        try (Reader reader = new UnicodeReader(Files.newInputStream(file))) {
            // Text from web pages and chats may be indented with no-break spaces, which YAML takes for letters.
            return reader.readAllAsString().replace('\u00a0', ' ');
        } catch (CharacterCodingException e) {
            throw new IOException(whole + ": not in UTF-8, expected a text that your editor saves as UTF-8", e);
        } catch (IOException e) {
            throw new IOException(whole + ": can't be read: " + e, e);
        }
    }

    private static Config config(Path file, Section root) {
        String prefix = root.optional("prefix", ValueFormat.PREFIX).orElse("vault-dr");
        Optional<String> account = root.optional("account", ValueFormat.ACCOUNT);
        Map<String, String> tags = root.orDefaults("tags", TagsReader::read);
        Optional<String> boundary = root.optional("permissionsBoundary", ValueFormat.POLICY);
        Egress egress = root.optional("egress", ValueFormat.oneOf(Egress.class)).orElse(Egress.NAT);
        Map<String, Network> vantages = root.orDefaults("vantages",
                section -> new TreeMap<>(section.each(ValueFormat.REGION, (_, network) -> network(network))));
        List<Vault> vaults = root.required("vaults", VAULTS, section -> {
            if (section.keys().isEmpty()) {
                section.missing("", VAULTS);
            }
            List<Vault> all = List.copyOf(section
                    .each(ValueFormat.VAULT,
                            (id, vault) -> new VaultReader(file, prefix, account, vantages, id, vault).read())
                    .values());
            if (section.good()) {
                VaultConflicts.check(all, section);
            }
            return all;
        });
        if (root.good()) {
            VaultConflicts.vpcs(vantages, vaults, root);
        }
        root.mistakeIf(prefix.equals("internal") && vaults.stream().anyMatch(Vault::made), "prefix",
                "'internal' and a cluster to make",
                "another prefix: the name of a load balancer can't begin with internal-");
        return new Config(file, prefix, account, tags, boundary, egress, vantages,
                vaults.stream().sorted(Comparator.comparing(vault -> vault.id().value())).toList());
    }

    /** Reads the keys {@code vpc} and {@code subnets}. */
    static Network network(Section section) {
        Network network = new Network(section.required("vpc", ValueFormat.VPC),
                section.list("subnets", ValueFormat.SUBNET));
        int subnets = network.subnets().size();
        section.mistakeIf(subnets > 16 || Set.copyOf(network.subnets()).size() < subnets, "subnets",
                subnets + " subnets", "16 at the most and each once, which is what Lambda takes");
        return network;
    }
}
