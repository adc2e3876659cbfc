package io.vaultdr.infra.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.infra.check.Warnings;
import io.vaultdr.infra.config.ConfigFile.Loaded;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;

/** What people get wrong in their first file, and the messages that they get. */
class MistakesTest {
    private static final String RIGHT = """
            account: "111122223333"
            vantages:
              eu-central-1: { vpc: vpc-0c100000000000000, subnets: [subnet-0c100000000000000] }
              eu-north-1: { vpc: vpc-0d100000000000000 }
            vaults:
              payments:
                edition: openbao
                stage: automatic
                home:
                  region: eu-west-1
                  address: https://vault-home.example.com:8200
                  vpc: vpc-0a100000000000000
                  login: { approle: payments-vault-dr }
                  instances: { vault-dr: payments-home }
                dr:
                  region: eu-central-1
                  address: https://vault-dr.example.com:8200
                  vpc: vpc-0c100000000000000
                  login: { approle: payments-vault-dr }
                  instances: { vault-dr: payments-dr }
                  autoScalingGroup: payments-dr
                  voters: 5
                snapshots:
                  every: 15m
                  keep: { last: 24, daily: 30 }
                prove:
                  server: { key: servers/openbao, sha256: 0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c4b5a69788796a5b4c3d2e1f0 }
                  seal: { kms: "arn:aws:kms:eu-central-1:111122223333:key/mrk-1234abcd12ab34cd56ef1234567890ab" }
                traffic:
                  zone: Z0123456789ABC
                  name: vault.example.com
                  home: vault-home.example.com
                  dr: vault-dr.example.com
                timings: { acceptedLoss: 20m }
                pages: [oncall@example.com]
            """;

    @TempDir
    private Path directory;

    @BeforeEach
    void bringTheAuthority() throws IOException {
        Files.createDirectory(directory.resolve("ca"));
        Files.writeString(directory.resolve("ca/home.pem"), "-----BEGIN CERTIFICATE-----");
    }

    private List<ConfigMistake> mistakes(String yaml) throws IOException {
        return switch (ConfigFile.load(Files.writeString(directory.resolve("vault-dr.yaml"), yaml))) {
            case Loaded.Good _ -> List.of();
            case Loaded.Bad(List<ConfigMistake> mistakes) -> mistakes;
        };
    }

    /** The example that a message ends with is put where the mistake was, and has to be right there. */
    @ParameterizedTest
    @CsvFileSource(resources = "/mistakes.csv", delimiter = '|', quoteCharacter = '`')
    void tellsOneMistakeAndAnExampleThatIsRight(String right, String wrong, String message) throws IOException {
        assertTrue(RIGHT.contains(right.translateEscapes()), right);
        String yaml = RIGHT.replaceFirst("\\Q" + right.translateEscapes() + "\\E",
                Matcher.quoteReplacement(wrong.translateEscapes()));
        List<ConfigMistake> mistakes = mistakes(yaml);
        assertEquals(List.of(message), mistakes.stream().map(ConfigMistake::toString).toList());
        String[] example = mistakes.getFirst().expected().split(", for example ");
        if (example.length == 2) {
            assertEquals(List.of(), mistakes(repaired(yaml, mistakes.getFirst(), example[1])));
        }
    }

    /** The file with {@code example} in the place of what was wrong: a value, or a key. */
    @SuppressWarnings("unchecked")
    private static String repaired(String yaml, ConfigMistake mistake, String example) {
        Map<String, Object> file = new Yaml().load(yaml);
        List<String> path = List.of(mistake.path().split("\\."));
        Map<String, Object> place = file;
        for (String key : path.subList(0, path.size() - 1)) {
            place = (Map<String, Object>) Objects.requireNonNull(place.get(key));
        }
        if (mistake.read().startsWith("the key ")) {
            place.put(example, place.remove(path.getLast()));
        } else {
            place.put(path.getLast(), new Yaml().load(example));
        }
        return new Yaml().dump(file);
    }

    @Test
    void theExampleOfEveryKindIsOfThatKind() {
        List<ValueFormat<?>> kinds = Arrays.stream(ValueFormat.class.getDeclaredFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == ValueFormat.class)
                .<ValueFormat<?>>map(field -> {
                    try {
                        return (ValueFormat<?>) field.get(null);
                    } catch (IllegalAccessException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
        assertTrue(kinds.size() > 20);
        kinds.forEach(kind -> assertTrue(kind.parse().apply(kind.example()).isPresent(), kind.example()));
    }

    @Test
    void takesWhatYamlWouldChangeAsItIsWritten() throws IOException {
        assertEquals(List.of(), mistakes(RIGHT.replace("\"111122223333\"", "011122223333")), "no octal number");
        assertEquals(List.of(), mistakes(RIGHT.replace("    home:", "\u00a0\u00a0\u00a0\u00a0home:")));
        assertEquals(List.of(), mistakes("\ufeff" + RIGHT), "as Windows' editors save it");
    }

    @Test
    void mergesWhatVaultsHaveInCommon() throws IOException {
        String yaml = """
                x-common: &common
                  edition: vault
                  stage: backup
                  snapshots: { every: 6h }
                vaults:
                  orders:
                    <<: *common
                    home: &home { region: eu-west-1, address: "https://orders.internal:8200", vpc: vpc-0a1b2c3d, login: { approle: orders } }
                  billing:
                    <<: [*common]
                    stage: backups
                    home: { <<: *home, address: "https://billing.internal:8200" }
                """;
        assertEquals(List
                .of("line 11: vaults.billing.stage: read 'backups', expected backup or proven or observe or approval"
                        + " or automatic"),
                mistakes(yaml).stream().map(ConfigMistake::toString).toList(),
                "its own key counts, not the merged one");
        assertEquals(List.of(), mistakes(yaml.replace("backups", "backup")));
        assertTrue(mistakes(yaml.replace("every: 6h", "evry: 6h")).getFirst().toString().startsWith("line 4: "));
    }

    @Test
    void pointsOutALossThatAsksAPersonAndARegionThatIsOff() throws IOException {
        String yaml = RIGHT.replace("acceptedLoss: 20m", "acceptedLoss: 10m").replace("eu-west-1", "eu-south-1");
        if (!(ConfigFile.load(
                Files.writeString(directory.resolve("vault-dr.yaml"), yaml)) instanceof Loaded.Good(Config config))) {
            throw new AssertionError(mistakes(yaml).toString());
        }
        List<String> warnings = Warnings.of(config.vaults().getFirst());
        assertEquals(2, warnings.size(), warnings.toString());
        assertTrue(warnings.getFirst().contains("--region-name eu-south-1"), warnings.toString());
        assertTrue(warnings.getLast().contains("acceptedLoss: 10m is less than snapshots.every, 15m"),
                warnings.toString());
    }

    @Test
    void saysWhyAFileCannotBeRead() throws IOException {
        assertTrue(refusal(directory).contains(": a folder, expected a file in it, such as "));
        assertTrue(refusal(directory.resolve("vault.yml")).contains("vault.yml: no such file, expected"));
        Path latin = Files.write(directory.resolve("latin.yaml"),
                ("# Schlüssel\n" + RIGHT).getBytes(StandardCharsets.ISO_8859_1));
        assertTrue(refusal(latin).contains("latin.yaml: not in UTF-8, expected"));
    }

    private static String refusal(Path file) {
        return String.valueOf(assertThrows(IOException.class, () -> ConfigFile.load(file)).getMessage());
    }

    @ParameterizedTest
    @CsvSource({
            "'', an empty file",
            "# to do, an empty file",
            "vaults, no keys with values",
            "- vaults, no keys with values",
            "a\u0001b, a control character"})
    void saysWhatIsNoConfiguration(String yaml, String read) throws IOException {
        assertTrue(mistakes(yaml).getFirst().read().startsWith(read), mistakes(yaml).toString());
    }
}
