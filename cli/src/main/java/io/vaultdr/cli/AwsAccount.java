package io.vaultdr.cli;

import io.vaultdr.aws.AwsClients;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Failure;

import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The AWS account that you are signed in to. */
final class AwsAccount {
    private static final Set<String> EXPIRED = Set.of("ExpiredToken", "ExpiredTokenException", "RequestExpired");
    private static final Set<String> UNKNOWN = Set.of("InvalidClientTokenId", "UnrecognizedClientException",
            "InvalidAccessKeyId", "SignatureDoesNotMatch", "AuthFailure", "InvalidToken");

    /** What the SDK says of a profile that was named by an option. */
    private static final Pattern PROFILE = Pattern.compile("Profile file contained no credentials|The SSO session");

    private AwsAccount() {}

    /** Clients with your credentials, from environment, profile or sign-in. */
    static AwsClients clients() {
        return new AwsClients(DefaultCredentialsProvider.builder().build());
    }

    /** The vault with its account: the configured one, or the one that you are signed in to. */
    static Vault of(Vault vault) {
        return vault.inAccount(vault.deployment().account().orElseGet(() -> signedIn(List.of(vault))));
    }

    /** Asks the regions of {@code vaults} for the id of the account that you are signed in to. */
    static String signedIn(List<Vault> vaults) {
        Iterator<String> regions = vaults.stream()
                .flatMap(vault -> vault.bucketRegions().stream())
                .distinct()
                .iterator();
        while (true) {
            try (StsClient sts = StsClient.builder()
                    .region(Region.of(regions.next()))
                    .httpClientBuilder(UrlConnectionHttpClient.builder())
                    .build()) {
                return sts.getCallerIdentity().account();
            } catch (SdkException e) {
                // One region may be down: that may be why somebody uses this command.
                if (!regions.hasNext() || signedOut(e).isPresent()) {
                    throw new Failure.Terminal("ask which AWS account you are signed in to",
                            e.getClass().getSimpleName() + ": " + e.getMessage(),
                            "Check the network, or add 'account' to the configuration.", e);
                }
            }
        }
    }

    /** Why you aren't signed in and what to do, if {@code e} comes from that. */
    static Optional<String> signedOut(Throwable e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            String said = String.valueOf(cause.getMessage());
            if (cause instanceof AwsServiceException answer && answer.awsErrorDetails() != null) {
                String code = String.valueOf(answer.awsErrorDetails().errorCode());
                if (EXPIRED.contains(code)) {
                    return Optional.of(signIn("your AWS credentials have expired"));
                }
                if (UNKNOWN.contains(code)) {
                    return Optional.of(signIn("AWS doesn't know your credentials (" + code + ")"));
                }
            } else if (cause instanceof SdkClientException && said.startsWith("Unable to load credentials")) {
                String profile = System.getenv("AWS_PROFILE");
                return Optional.of(signIn(profile == null
                        ? "no AWS credentials found, or they have expired"
                        : "the AWS profile '" + profile + "' has no credentials, or they have expired"));
            } else if (cause instanceof SdkClientException && PROFILE.matcher(said).lookingAt()) {
                return Optional.of(signIn(said.replaceFirst("(?s): .*", "")));
            }
        }
        return Optional.empty();
    }

    private static String signIn(String why) {
        return why + ". Sign in (aws sso login), or set AWS_PROFILE to one of 'aws configure list-profiles'. Then run"
                + " the command again.";
    }
}
