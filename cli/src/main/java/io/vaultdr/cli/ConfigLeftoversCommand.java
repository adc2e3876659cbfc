package io.vaultdr.cli;

import io.vaultdr.infra.VaultDrApp;
import io.vaultdr.infra.VaultDrApp.SynthesisedStack;
import io.vaultdr.infra.config.Config;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Directories;
import io.vaultdr.runtime.Parallel;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

@Command(
    name = "leftovers",
    header = "Lists deployed stacks that the configuration no longer needs.",
    description = {
            "cdk deploy deletes no stacks. After you choose a lower stage, the stacks of the higher one stay; they do"
                    + " nothing, and cost a little. This command compares the configuration with the stacks in every"
                    + " region, and prints the command that removes each. It removes nothing itself. Snapshots, keys and"
                    + " the ledger stay when their stacks are removed.",
            "",
            "You need the permission cloudformation:DescribeStacks."},
    exitCodeList = {
            "0:there are none",
            "1:there are some; they are listed",
            "2:the configuration can't be read, or has mistakes",
            "3:AWS failed"})
final class ConfigLeftoversCommand extends BaseCommand {
    private static final String TRAFFIC = ".*-traffic(-[a-z]{2}(-[a-z]+)+-\\d)?";
    private static final String SERVERS = ".*-(standby|cluster-[a-z]{2}(-[a-z]+)+-\\d)";

    @Parameters(
        paramLabel = "FILE",
        arity = "0..1",
        defaultValue = "vault-dr.yaml",
        description = "The configuration that is deployed. Default: ${DEFAULT-VALUE}")
    private Path file = Path.of("");

    private record Deployed(String region, Stack stack) {
        boolean is(SynthesisedStack other) {
            return other.name().equals(stack.stackName()) && other.region().equals(region);
        }
    }

    @Override
    public Integer call() throws IOException {
        Config read = read(file);
        Config config = read.inAccount(read.account().orElseGet(() -> AwsAccount.signedIn(read.vaults())));
        List<SynthesisedStack> wanted = synthesised(config);
        Set<String> regions = wanted.stream().map(SynthesisedStack::region).collect(Collectors.toSet());
        List<Deployed> leftOver = Parallel
                .each(everywhere(), region -> deployed(config.prefix(), region, regions.contains(region)))
                .stream()
                .flatMap(List::stream)
                .filter(it -> wanted.stream().noneMatch(it::is))
                .sorted(Comparator.comparing(it -> it.stack.stackName()))
                .toList();
        say(leftOver.isEmpty()
                ? "Nothing is left over."
                : "Left over, unless another configuration with the prefix " + config.prefix() + " uses them:");
        leftOver.forEach(this::print);
        return leftOver.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private static List<SynthesisedStack> synthesised(Config config) throws IOException {
        Path assembly = Files.createTempDirectory("vault-dr-leftovers");
        try {
            return VaultDrApp.synth(config, FUNCTIONS_ZIP, assembly);
        } finally {
            Directories.delete(assembly);
        }
    }

    /** All regions: a region that was removed from the configuration may still have stacks. */
    private static List<String> everywhere() {
        return CloudFormationClient.serviceMetadata()
                .regions()
                .stream()
                // Endpoints such as fips-us-east-1 are listed as regions, too.
                .filter(region -> region.metadata() != null && region.metadata().partition().id().equals("aws"))
                .map(Region::id)
                .toList();
    }

    /**
     * This project's stacks in {@code region}.
     *
     * @param used whether the configuration has the region; others may not be enabled, and then refuse
     */
    private static List<Deployed> deployed(String prefix, String region, boolean used) {
        try (CloudFormationClient client = CloudFormationClient.builder()
                .region(Region.of(region))
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .overrideConfiguration(override -> override.apiCallTimeout(Duration.ofSeconds(30)))
                .build()) {
            return client.describeStacksPaginator()
                    .stacks()
                    .stream()
                    .filter(stack -> stack.tags()
                            .stream()
                            .anyMatch(tag -> tag.key().equals("vault-dr") && tag.value().equals(prefix)))
                    .map(stack -> new Deployed(region, stack))
                    .toList();
        } catch (SdkException e) {
            if (!used && e instanceof AwsServiceException refused && refused.statusCode() < 500) {
                return List.of();
            }
            throw new Failure.Retryable("list the stacks in " + region,
                    e.getClass().getSimpleName() + ": " + e.getMessage(),
                    "Sign in with cloudformation:DescribeStacks, and run the command again", e);
        }
    }

    private void print(Deployed leftOver) {
        String name = leftOver.stack.stackName();
        say("  " + name + " in " + leftOver.region + ": " + leftOver.stack.description());
        if (name.matches(TRAFFIC)) {
            say("    keep it: it holds the DNS record that clients use, or its health checks");
            return;
        }
        if (name.matches(SERVERS)) {
            say("    this also ends its servers; make sure that no client uses them");
        }
        say("    aws cloudformation delete-stack --region " + leftOver.region + " --stack-name " + name);
    }
}
