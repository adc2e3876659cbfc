package io.vaultdr.handler;

import io.vaultdr.aws.Adapters;
import io.vaultdr.aws.KmsSealKeys;
import io.vaultdr.aws.S3Artifacts;
import io.vaultdr.model.Check;
import io.vaultdr.model.Failure;
import io.vaultdr.proof.ProofRun;
import io.vaultdr.proof.Prover;
import io.vaultdr.recovery.IsolatedRestore;
import io.vaultdr.runtime.ProofSettings;
import io.vaultdr.runtime.Settings;
import io.vaultdr.snapshot.SnapshotStore;
import io.vaultdr.vault.Login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The machine on which {@code prove-snapshot} and {@code restore-secret} restore snapshots: the function's own memory,
 * scratch space and credentials.
 */
public final class RestoreHost {
    /** The Java process without its heap. */
    private static final long BESIDE_HEAP = 192L << 20;

    /** The most heap that a restore needs: archives go through it in blocks. */
    private static final long HEAP = 256L << 20;

    /** Scratch space that stays free. */
    private static final long SPARE = 64L << 20;

    /** What the server needs to unseal itself by KMS with the function's role. It gets no other variable. */
    private static final List<String> AWS = List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN",
            "AWS_REGION", "AWS_ENDPOINT_URL_KMS", "AWS_KMS_ENDPOINT");

    private final Adapters adapters;
    private final ProofSettings settings;
    private final Map<String, String> environment;
    private final Path scratch;
    private final S3Artifacts artifacts;
    private Duration patience = Duration.ofSeconds(30);
    private long mostScratch = Long.MAX_VALUE;

    /**
     * A machine with the memory that {@code AWS_LAMBDA_FUNCTION_MEMORY_SIZE} in {@code environment} says.
     *
     * @param scratch a directory that nothing else uses
     */
    public RestoreHost(Adapters adapters, ProofSettings settings, Map<String, String> environment, Path scratch) {
        this.adapters = adapters;
        this.settings = settings;
        this.environment = environment;
        this.scratch = scratch;
        this.artifacts = new S3Artifacts(adapters.aws().s3(settings.bucket().region()), scratch.resolve("artifacts"));
    }

    /** This Lambda function. */
    static RestoreHost ofEnvironment() {
        Adapters adapters = Adapters.ofEnvironment();
        return new RestoreHost(adapters, Settings.ofEnvironment().read(ProofSettings.class), System.getenv(),
                adapters.scratch());
    }

    /** Sets how long the server may be silent before it counts as hung. */
    RestoreHost patience(Duration other) {
        patience = other;
        return this;
    }

    /** Limits the server's files to less than the free space. */
    RestoreHost scratchBytes(long most) {
        mostScratch = most;
        return this;
    }

    Adapters adapters() {
        return adapters;
    }

    ProofSettings settings() {
        return settings;
    }

    /** The snapshots that are restored here. */
    public SnapshotStore store() {
        return adapters.snapshots(settings.bucket());
    }

    /** A restore, which calls {@code entered} with the name of each stage when that begins. */
    IsolatedRestore restore(Consumer<String> entered) {
        ProofRun.Sizes sizes = sizes();
        String region = settings.bucket().region();
        return new IsolatedRestore(settings,
                new IsolatedRestore.Ports(store(), artifacts, name -> adapters.secret(region, name).value(),
                        new KmsSealKeys(adapters.aws().kms(region)), entered),
                new IsolatedRestore.Limits(scratch.resolve("isolated"), sizes.memoryBytes() - sizes.ownBytes(),
                        sizes.scratchBytes(), settings.seal().keyId().isEmpty() ? credentials() : Map.of(), patience));
    }

    private Map<String, String> credentials() {
        return environment.entrySet()
                .stream()
                .filter(it -> AWS.contains(it.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** What {@code doctor} checks beside the dry run, which fetches the programs. */
    DiagnosticChecks checks(Login.Intent intent) {
        return new DiagnosticChecks(adapters).key(Optional.of(settings.seal()))
                .bucket(store())
                .check(Check.LOGIN, settings.login() + "/" + intent, () -> {
                    adapters.login().check(settings.login(), intent);
                    return "the secret exists; only a restored copy can say whether it is right";
                });
    }

    /** How much memory and scratch space there is. */
    ProofRun.Sizes sizes() {
        String mib = environment.getOrDefault("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", "");
        if (!mib.matches("\\d{1,6}")) {
            throw new Failure.Terminal("read AWS_LAMBDA_FUNCTION_MEMORY_SIZE",
                    mib.isEmpty() ? "it is missing" : "'" + mib + "'",
                    "Run the function in AWS Lambda, or set it to its memory in MiB");
        }
        try {
            Files.createDirectories(scratch);
            return new ProofRun.Sizes(Long.parseLong(mib) << 20,
                    Math.min(HEAP, Runtime.getRuntime().maxMemory()) + BESIDE_HEAP,
                    Math.min(mostScratch, Files.getFileStore(scratch).getUsableSpace() - SPARE));
        } catch (IOException e) {
            throw new Failure.Retryable("measure the scratch space in " + scratch, e.toString(), "Make it writable", e);
        }
    }

    /** Proves snapshots here, and calls {@code entered} with the name of each stage when that begins. */
    public Prover prover(Consumer<String> entered) {
        Map<String, String> versions = Map.of("java", System.getProperty("java.version", "unknown"), "function",
                environment.getOrDefault("AWS_LAMBDA_FUNCTION_VERSION", "unknown"));
        return new Prover(adapters.vault().vault(), settings, restore(entered), adapters.login(), versions);
    }
}
