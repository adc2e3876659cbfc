package io.vaultdr.rehearsal;

import io.vaultdr.model.Side;
import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.testing.ServerProgram;
import io.vaultdr.testing.TestSeal;

import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.KeyMetadata;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What unseals the servers of both sides: a multi-Region key of the simulated KMS, or a static key where the server
 * needs a plugin for KMS.
 */
public record ServerSeals(Map<Side, TestSeal> seals) {
    /** The access key id of servers that no template makes. */
    private static final String SERVERS = "servers";

    /** Makes the keys. A static key is also put where proofs find it. */
    static ServerSeals create(SimulatedAws aws, Path scratch) throws IOException {
        if (ServerProgram.used().sealsByKms()) {
            KmsClient kms = aws.clients().kms(VaultConfig.HOME);
            KeyMetadata key = kms.createKey(it -> it.multiRegion(true)).keyMetadata();
            Map<Side, TestSeal> seals = new EnumMap<>(Side.class);
            for (Side side : List.of(Side.HOME, Side.DR, Side.THIRD)) {
                String region = VaultConfig.region(side);
                KeyMetadata own = side == Side.HOME
                        ? key
                        : kms.replicateKey(it -> it.keyId(key.keyId()).replicaRegion(region)).replicaKeyMetadata();
                seals.put(side, TestSeal.byKms(own.arn(), region, aws.endpoint(), SERVERS));
            }
            return new ServerSeals(seals);
        }
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        aws.clients()
                .secrets(VaultConfig.DR)
                .createSecret(
                        it -> it.name(VaultConfig.SEAL_KEY).secretString(Base64.getEncoder().encodeToString(key)));
        TestSeal seal = TestSeal.byFile(Files.write(scratch.resolve("seal.key"), key));
        return new ServerSeals(Map.of(Side.HOME, seal, Side.DR, seal, Side.THIRD, seal));
    }

    public TestSeal of(Side side) {
        return Objects.requireNonNull(seals.get(side));
    }

    public TestSeal in(String region) {
        return of(seals.keySet()
                .stream()
                .filter(side -> VaultConfig.region(side).equals(region))
                .findFirst()
                .orElseThrow());
    }

    /** The seal of proofs, as the configuration names it. */
    String ofProofs() {
        TestSeal seal = of(Side.DR);
        return seal.type().equals("static")
                ? "{ static: { key: " + VaultConfig.SEAL_KEY + ", id: k1 } }"
                : "{ kms: \"" + seal.key() + "\" }";
    }

    /** What stands for the KMS key of both regions, in words. */
    static String described() {
        return ServerProgram.used().sealsByKms() ? "a key of moto" : "a static key, without calls to KMS";
    }
}
