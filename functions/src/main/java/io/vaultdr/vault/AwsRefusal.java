package io.vaultdr.vault;

import io.vaultdr.model.Failure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Why a server refuses a login with a signed request. The reason is recognised by phrases in the answer of Vault's AWS
 * auth method. The answer itself quotes ARNs and headers, and is never passed on.
 */
enum AwsRefusal {
    /** The header is missing, isn't signed, or holds another id. */
    SERVER_ID(List.of("x-vault-aws-iam-server-id"), "the server id isn't the mount's",
            "Set login.aws.serverId to the mount's iam_server_id_header_value and deploy"),
    /** The time of the signature is too far from STS's clock. */
    CLOCK(List.of("signature expired", "signature not yet current"),
            "STS says that the signature has expired or isn't valid yet",
            "Compare the server's clock with the true time; a login may be fifteen minutes old"),
    /** STS refuses the signature for another reason. */
    SIGNATURE(List.of("from sts", "signaturedoesnotmatch"), "STS doesn't accept the signature",
            "Set use_sts_region_from_client=true in the mount's config/client, or sts_endpoint and"
                    + " sts_region to this function's region"),
    /** The server got no answer from STS. */
    STS_UNREACHED(List.of("error making upstream request"), "the server didn't reach STS",
            "Let the nodes reach sts.REGION.amazonaws.com of this function's region"),
    /** The role isn't bound to the function's AWS role. */
    PRINCIPAL(List.of("does not belong to the role"), "the role is bound to other ARNs than this function's",
            Login.RUN_SETUP),
    /** There is no such role, or it isn't for signed requests. */
    ROLE(List.of("entry for role", "not allowed for role"), "the auth method has no such role", Login.RUN_SETUP),
    /** Anything else. */
    OTHER(List.of(), "it is refused", "Check that login.aws.mount is an AWS auth method, read the server's log for the"
            + " reason, then run ./vault-dr setup for this vault and apply what it prints");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> phrases;
    private final String seen;
    private final String next;

    AwsRefusal(List<String> phrases, String seen, String next) {
        this.phrases = phrases;
        this.seen = seen;
        this.next = next;
    }

    /** The failure for a refused login. Only an STS that wasn't reached is worth another try. */
    static Failure failure(String tried, int status, String answer) {
        String text = answer.toLowerCase(Locale.ROOT);
        AwsRefusal why = Stream.of(values())
                .filter(it -> it.phrases.stream().anyMatch(text::contains))
                .findFirst()
                .orElse(OTHER);
        String seen = "status " + status + ", " + why.seen;
        return why == STS_UNREACHED
                ? new Failure.Retryable(tried, seen, why.next)
                : new Failure.Terminal(tried, seen, why.next);
    }
}
