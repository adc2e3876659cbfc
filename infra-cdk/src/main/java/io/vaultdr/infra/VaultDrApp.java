package io.vaultdr.infra;

import io.github.cdklabs.cdknag.AwsSolutionsChecks;
import io.vaultdr.infra.cluster.MadeClusters;
import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.ConfigFile;
import io.vaultdr.infra.config.ConfigFile.Loaded;
import io.vaultdr.infra.config.ConfigMistake;
import io.vaultdr.infra.construct.VaultDrStack.Synthesis;
import io.vaultdr.infra.stack.BackupStack;
import io.vaultdr.infra.stack.DrillStack;
import io.vaultdr.infra.stack.FailoverStack;
import io.vaultdr.infra.stack.ProofStack;
import io.vaultdr.infra.stack.TrafficStack;
import io.vaultdr.infra.stack.VantageStack;
import io.vaultdr.infra.stack.WatchStack;

import software.amazon.awscdk.App;
import software.amazon.awscdk.AppProps;
import software.amazon.awscdk.Aspects;
import software.amazon.awscdk.Stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The CDK app: makes all stacks of one configuration, each for one region. */
public final class VaultDrApp {
    private static final Map<String, Object> FLAGS = Map.of("@aws-cdk/aws-lambda:recognizeLayerVersion", true,
            "@aws-cdk/aws-lambda:recognizeVersionProps", true, "@aws-cdk/core:checkSecretUsage", true,
            "@aws-cdk/core:stackRelativeExports", true);

    private VaultDrApp() {}

    /** A synthesised stack; {@code template} is a JSON file. */
    public record SynthesisedStack(String name, String region, Path template) {}

    /**
     * Synthesises all stacks without a call to AWS. A VPC without subnets in the configuration gets placeholders.
     *
     * @param config a configuration with an account
     * @param functionsZip the zip that Maven built
     * @param outdir where templates and assets go
     */
    public static List<SynthesisedStack> synth(Config config, Path functionsZip, Path outdir) {
        App app = app(outdir, false);
        List<Stack> stacks = stacks(app, config, functionsZip);
        app.synth();
        return stacks.stream()
                .map(stack -> new SynthesisedStack(stack.getStackName(), stack.getRegion(),
                        outdir.resolve(stack.getTemplateFile())))
                .toList();
    }

    /** An app that writes to {@code outdir}; {@code checked} lets cdk-nag check the stacks. */
    static App app(Path outdir, boolean checked) {
        App app = new App(
                AppProps.builder().outdir(outdir.toString()).analyticsReporting(false).context(FLAGS).build());
        if (checked) {
            check(app);
        }
        return app;
    }

    private static void check(App app) {
        Aspects.of(app).add(AwsSolutionsChecks.Builder.create().verbose(true).build());
    }

    /** Makes all stacks, in the order in which a first deployment succeeds. */
    static List<Stack> stacks(App app, Config config, Path zip) {
        if (!Files.isRegularFile(zip)) {
            throw new IllegalArgumentException(
                    zip + ": not there, expected the functions' zip; build it with mvn package");
        }
        Synthesis synthesis = new Synthesis(app, config, zip);
        List<Stack> stacks = new ArrayList<>();
        config.vaults().forEach(vault -> stacks.addAll(stacks(synthesis, vault)));
        if (!config.probedVaults().isEmpty()) {
            config.vantages().keySet().forEach(region -> stacks.add(new VantageStack(synthesis, region)));
        }
        return stacks;
    }

    private static List<Stack> stacks(Synthesis synthesis, Vault vault) {
        List<Stack> stacks = new ArrayList<>();
        vault.backupRegions().forEach(region -> stacks.add(new BackupStack(synthesis, vault, region)));
        stacks.addAll(MadeClusters.stacks(synthesis, vault, List.copyOf(stacks)));
        if (vault.copyAccount().isPresent()) {
            stacks.add(new BackupStack(synthesis, vault.there(), vault.proofRegion()));
        }
        if (vault.proving().isPresent()) {
            stacks.add(new ProofStack(synthesis, vault.there()));
            stacks.add(new DrillStack(synthesis, vault));
        }
        stacks.add(new WatchStack(synthesis, vault));
        if (vault.probed()) {
            stacks.add(new FailoverStack(synthesis, vault));
            vault.traffic().ifPresent(_ -> stacks.addAll(TrafficStack.stacks(synthesis, vault)));
        }
        return stacks;
    }

    /**
     * Runs for {@code cdk}. The configuration is {@code -c config=FILE}, or {@code vault-dr.yaml}. The account is that
     * of the configuration, or the one that {@code cdk} is signed in to.
     */
    public static void main(String[] arguments) {
        App app = new App(AppProps.builder().analyticsReporting(false).postCliContext(FLAGS).build());
        Path file = Path.of(context(app, "config", "vault-dr.yaml"));
        Path zip = Path.of(context(app, "functions", "../functions/target/vault-dr-functions.zip"));
        try {
            synth(app, file, zip);
        } catch (IOException e) {
            System.err.println(e.getMessage() + "; -c config=FILE names another");
            System.exit(1);
        }
    }

    private static String context(App app, String key, String usual) {
        return Objects.toString(app.getNode().tryGetContext(key), usual);
    }

    private static void synth(App app, Path file, Path zip) throws IOException {
        switch (ConfigFile.load(file)) {
            case Loaded.Bad(List<ConfigMistake> mistakes) -> {
                System.err.println(file + ":");
                mistakes.forEach(mistake -> System.err.println("  " + mistake));
                System.exit(1);
            }
            case Loaded.Good(Config config) -> {
                Optional<String> signedIn = Optional.ofNullable(System.getenv("CDK_DEFAULT_ACCOUNT"));
                Optional<String> account = config.account().or(() -> signedIn);
                if (account.isEmpty()) {
                    System.err.println(file + ": account: read nothing, expected 12 digits, or AWS"
                            + " credentials from which cdk finds it out");
                    System.exit(1);
                }
                stacks(app, config.inAccount(account.orElseThrow()), zip);
                check(app);
                app.synth();
            }
        }
    }
}
