package io.vaultdr.rehearsal;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.ConfigFile;
import io.vaultdr.infra.config.ConfigFile.Loaded;
import io.vaultdr.model.Side;
import io.vaultdr.testing.ServerProgram;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The {@code vault-dr.yaml} of a rehearsal: a vault {@code payments} with two clusters in two regions. */
public final class VaultConfig {
    public static final String ACCOUNT = "123456789012";
    public static final String HOME = "eu-west-1";
    public static final String DR = "eu-central-1";
    public static final String WITNESS = "eu-north-1";

    /**
     * The regions that watch home. The DR region comes last: its view of the DR side is the first to be out of date.
     */
    static final List<String> VANTAGES = List.of(HOME, WITNESS, DR);

    public static final String VAULT = "payments";
    public static final String LOGIN = "payments-vault-dr";

    /** The systemd unit of the servers. */
    public static final String UNIT = "openbao";

    /** How often the schedule takes a snapshot, in minutes that are multiples of it. */
    static final Duration SNAPSHOT_EVERY = Duration.ofMinutes(5);

    /** The secret with the key of a static seal. */
    static final String SEAL_KEY = LOGIN + "/static-seal";

    /** The key of the server's binary in the bucket of proofs. */
    static final String SERVER = "servers/bao";

    /** The DNS name that clients use. */
    public static final String RECORD = "vault.example.com";

    private static final String PREFIX = "vault-dr";

    private VaultConfig() {}

    /** The full name of a function, table or alarm of the vault. */
    public static String name(String purpose) {
        return PREFIX + "-" + VAULT + "-" + purpose;
    }

    public static String region(Side side) {
        return switch (side) {
            case HOME -> HOME;
            case DR, SECOND -> DR;
            case THIRD -> WITNESS;
        };
    }

    /**
     * Writes the file into {@code scratch} and reads it as the CDK app does.
     *
     * @param caPem the certificate authority of the servers
     * @param zone the id of the hosted zone
     * @param hosts the name of each side's address
     * @param proving settings of proofs in addition to server and seal
     * @param vault the other settings of the vault, as YAML
     */
    public static Config write(Path scratch, ServerSeals seals, String caPem, String zone, Function<Side, String> hosts,
            String proving, String vault) throws IOException {
        return write(scratch, seals, caPem, proving, """
                traffic: { zone: %s, name: %s, ttl: 5, home: %s, dr: %s }
                timings: { acceptedLoss: 20m, snapshotMaxAge: 30m }
                """.formatted(zone, RECORD, hosts.apply(Side.HOME), hosts.apply(Side.DR)) + vault);
    }

    /** The same for a vault without a failover. */
    public static Config write(Path scratch, ServerSeals seals, String caPem, String proving, String vault)
            throws IOException {
        ServerProgram server = ServerProgram.used();
        Path folder = Files.createDirectories(scratch.resolve("config"));
        Files.writeString(folder.resolve("ca.pem"), caPem);
        Path file = Files.writeString(folder.resolve("vault-dr.yaml"), """
                account: "%s"
                vantages:
                  %s: { vpc: vpc-0aa11223344556677, subnets: [subnet-0aa11223344556677] }
                  %s: { vpc: vpc-0cc11223344556677, subnets: [subnet-0cc11223344556677] }
                  %s: { vpc: vpc-0dd11223344556677, subnets: [subnet-0dd11223344556677] }
                vaults:
                  %s:
                    edition: %s
                    prove: { server: { key: %s, sha256: "%s" }, seal: %s%s }
                    pages: [oncall@example.com]
                """.formatted(ACCOUNT, HOME, DR, WITNESS, VAULT, server.edition().name().toLowerCase(Locale.ROOT),
                SERVER, CustomerSetup.hash(server.file()), seals.ofProofs(), proving) + vault.indent(4));
        return switch (ConfigFile.load(file)) {
            case Loaded.Good(Config config) -> config;
            case Loaded.Bad(var mistakes) ->
                throw new IllegalStateException("the rehearsal's own configuration is wrong: " + mistakes);
        };
    }

    /** The settings of a cluster that both kinds have, as YAML. */
    public static String cluster(Side side, URI address) {
        String net = side == Side.HOME ? "aa" : "cc";
        return """
                region: %s
                address: %s
                ca: ca.pem
                login: { approle: %s }
                vpc: vpc-0%s11223344556677
                subnets: [subnet-0%s11223344556677]
                """.formatted(region(side), address, LOGIN, net, net);
    }
}
