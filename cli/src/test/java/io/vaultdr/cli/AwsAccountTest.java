package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.model.Failure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

import java.util.Optional;

class AwsAccountTest {
    @ParameterizedTest
    @CsvSource({
            "ExpiredToken,          your AWS credentials have expired",
            "ExpiredTokenException, your AWS credentials have expired",
            "InvalidClientTokenId,  AWS doesn't know your credentials",
            "AccessDenied,          ''"})
    void tellsFromAServicesAnswerThatNobodyIsSignedIn(String code, String expected) {
        assertExplained(expected,
                AwsServiceException.builder()
                        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).errorMessage("no").build())
                        .build());
    }

    @ParameterizedTest
    @CsvSource({
            "Unable to load credentials from any of the providers in the chain …,             no AWS credentials found",
            "Profile file contained no credentials for profile 'copy': ProfileFile(…), Profile file contained no credentials for profile 'copy'. Sign in",
            "Unable to execute HTTP request: Connection refused,                              ''"})
    void tellsFromTheSdksWordsThatThereAreNoCredentials(String said, String expected) {
        assertExplained(expected, SdkClientException.create(said));
    }

    @Test
    void somethingElseIsNoMatterOfSigningIn() {
        assertEquals(Optional.empty(), AwsAccount.signedOut(new IllegalStateException("expired")));
    }

    private static void assertExplained(String expected, SdkException e) {
        Optional<String> answer = AwsAccount.signedOut(new Failure.Terminal("look", "nothing", "Repeat it.", e));
        assertTrue(expected.isEmpty() ? answer.isEmpty() : answer.orElse("").startsWith(expected), answer::toString);
    }
}
