package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.Suppressions;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.iam.SecretPolicies;
import io.vaultdr.setup.VaultSetup;
import io.vaultdr.vault.Login.Intent;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.services.secretsmanager.CfnResourcePolicy;
import software.amazon.awscdk.services.secretsmanager.CfnSecret;
import software.constructs.Construct;

import java.util.List;
import java.util.Map;

/**
 * Secrets of a made cluster. They are made empty, so that the functions that fill them need no other permission than to
 * write values. They outlive the stack.
 */
final class ClusterSecrets extends Construct {
    private static final String ROTATED = "RotateLogins replaces its value, by a schedule of its own";
    private static final String KEPT = "Its value is made once, by the server at its initialisation, and can't be made anew";

    /** {@code breakGlass} is the ARN of the break-glass role, which may read and delete them. */
    ClusterSecrets(VaultStack stack, String breakGlass) {
        super(stack, "Secrets");
        Names names = stack.names;
        String home = stack.vault.home().region();
        // It stores the recovery keys, and can't read them.
        String initializer = names.roleArn(home, "initialize-cluster");
        restricted("RecoveryKeys", names.recoveryKeys(), "Recovery keys of " + names.vault(), KEPT,
                SecretPolicies.kept(List.of(breakGlass), List.of(initializer), breakGlass));
        if (stack.region.equals(home)) {
            restricted("Initialisation", names.initialisation(),
                    "How far the initialisation of " + names.vault() + " came", KEPT,
                    SecretPolicies.kept(List.of(initializer, breakGlass), List.of(initializer), breakGlass));
        }
        for (VaultSetup.Place place : VaultSetup.places(VaultSettingsMaker.settings(stack.vault, ""))) {
            if (!place.copy() && place.region().equals(stack.region)) {
                stack.vault.logins()
                        .forEach(intent -> login(place.login() + "/" + intent, intent,
                                List.of(names.roleArn(stack.region, "rotate-logins"), breakGlass)));
            }
        }
    }

    /** Only {@code readers} may read the administrators' login: its rotator copies it to other regions. */
    private void login(String name, Intent intent, List<String> readers) {
        if (intent == Intent.BREAK_GLASS) {
            restricted("BreakGlass", name, "People's login to Vault, with the recovery keys", ROTATED,
                    SecretPolicies.readBy(readers));
        } else {
            secret("Login-" + intent, name, "Login of functions to Vault: " + intent, ROTATED);
        }
    }

    private void restricted(String id, String name, String description, String reason, Map<String, Object> policy) {
        CfnResourcePolicy restriction = CfnResourcePolicy.Builder.create(this, id + "Policy")
                .secretId(secret(id, name, description, reason).getRef())
                .resourcePolicy(policy)
                .blockPublicPolicy(true)
                .build();
        // The secret outlives the stack, so its policy has to.
        restriction.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
    }

    private CfnSecret secret(String id, String name, String description, String reason) {
        CfnSecret secret = CfnSecret.Builder.create(this, id).name(name).description(description).build();
        secret.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
        Suppressions.nag(secret, "AwsSolutions-SMG4", reason);
        return secret;
    }
}
