package io.vaultdr.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Json;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.lambda.model.ResourceNotFoundException;

import java.time.Duration;

/** A deployed function, by its name and region. */
record LambdaFunction(String name, String region) {
    /** Longer than any function's own time-out. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15).plusSeconds(10);

    /**
     * What a function answered.
     *
     * @param failed whether it threw an error, which the JSON then describes
     */
    record Answer(boolean failed, JsonNode json) {
        String error() {
            return json.path("errorMessage").asText("the function failed without a message");
        }
    }

    /** A function of a vault, by the end of its name. */
    static LambdaFunction of(Vault vault, String purpose, String region) {
        return new LambdaFunction(vault.deployment().prefix() + "-" + vault.id() + "-" + purpose, region);
    }

    /**
     * Invokes the function and returns its answer.
     *
     * @param changes whether it changes something: without an answer it may have done so
     * @throws Failure when AWS refuses, the function fails, or there is no answer
     */
    JsonNode invoke(String alias, JsonNode event, boolean changes) {
        Answer answer = ask(alias, event, changes);
        if (answer.failed()) {
            throw new Failure.Terminal(tried(alias), answer.error(), "See its log group /aws/lambda/" + name + ".");
        }
        return answer.json();
    }

    /** The same, but an error of the function is an answer too. */
    Answer ask(String alias, JsonNode event, boolean changes) {
        // One attempt: what changes something isn't sent twice.
        try (LambdaClient lambda = LambdaClient.builder()
                .region(Region.of(region))
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofSeconds(5))
                        .socketTimeout(TIMEOUT))
                .overrideConfiguration(it -> it.apiCallTimeout(TIMEOUT).retryStrategy(retry -> retry.maxAttempts(1)))
                .build()) {
            InvokeResponse response = lambda.invoke(
                    it -> it.functionName(name).qualifier(alias).payload(SdkBytes.fromUtf8String(event.toString())));
            return new Answer(response.functionError() != null,
                    Json.MAPPER.readTree(response.payload().asUtf8String()));
        } catch (JsonProcessingException e) {
            throw new Failure.Terminal(tried(alias), "the answer isn't JSON", "Is it a function of vault-dr?", e);
        } catch (SdkException e) {
            throw failure(tried(alias), e, changes);
        }
    }

    private String tried(String alias) {
        return "invoke " + name + ":" + alias + " in " + region;
    }

    private static Failure failure(String tried, SdkException e, boolean changes) {
        if (e instanceof ResourceNotFoundException) {
            return new Failure.Terminal(tried, "no such function or alias",
                    "Deploy the vault first ('Deploy' in README.md), or check --config, --region and the account that"
                            + " you are signed in to.",
                    e);
        }
        if (e instanceof AwsServiceException busy && busy.isThrottlingException()) {
            return new Failure.Retryable(tried, "it is busy",
                    "An earlier call may still be running. Wait a minute, and run the command again.", e);
        }
        if (e instanceof AwsServiceException answer && answer.statusCode() < 500) {
            return new Failure.Terminal(tried,
                    answer.awsErrorDetails() == null
                            ? "status " + answer.statusCode()
                            : answer.awsErrorDetails().errorCode() + ": " + answer.awsErrorDetails().errorMessage(),
                    "Check the permissions of the role that you are signed in with.", e);
        }
        String seen = e.getClass().getSimpleName() + ": " + e.getMessage();
        return changes
                ? new Failure.OutcomeUnknown(tried, seen, "It may have been done: check 'status' before you repeat it.",
                        e)
                : new Failure.Retryable(tried, seen, "Check the network, and run the command again.", e);
    }
}
