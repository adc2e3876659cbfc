package io.vaultdr.infra.construct;

import io.github.cdklabs.cdknag.NagPackSuppression;
import io.github.cdklabs.cdknag.NagSuppressions;
import io.vaultdr.infra.iam.Permission;

import software.amazon.awscdk.services.iam.CfnInstanceProfile;
import software.amazon.awscdk.services.iam.IPrincipal;
import software.amazon.awscdk.services.iam.PolicyDocument;
import software.amazon.awscdk.services.iam.PolicyStatement;
import software.amazon.awscdk.services.iam.Role;
import software.amazon.awscdk.services.iam.ServicePrincipal;
import software.constructs.Construct;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Makes roles that hold their whole policy, with a reason for each wildcard. */
public final class Roles {
    private Roles() {}

    /** A role that an AWS service assumes. */
    public static Role role(Construct scope, String id, String name, String service, List<Permission> permissions) {
        return role(scope, id, name, new ServicePrincipal(service), permissions, List.of());
    }

    /** A role that {@code who} assumes; {@code denials} win over permissions. */
    public static Role role(Construct scope, String id, String name, IPrincipal who, List<Permission> permissions,
            List<PolicyStatement> denials) {
        Role role = Role.Builder.create(scope, id)
                .roleName(name)
                .assumedBy(who)
                .inlinePolicies(Map.of("intent", PolicyDocument.Builder.create()
                        .statements(Stream.concat(permissions.stream().map(Permission::statement), denials.stream())
                                .toList())
                        .minimize(false)
                        .build()))
                .build();
        Map<String, List<String>> reasons = new LinkedHashMap<>();
        for (Permission permission : permissions) {
            permission.wildcard()
                    .ifPresent(reason -> reasons.computeIfAbsent(reason, key -> new ArrayList<>())
                            .addAll(permission.resources()));
        }
        reasons.forEach((reason, resources) -> NagSuppressions.addResourceSuppressions(role,
                List.of(NagPackSuppression.builder()
                        .id("AwsSolutions-IAM5")
                        .reason(reason)
                        .appliesTo(resources.stream().distinct().map(it -> "Resource::" + it).toList())
                        .build())));
        return role;
    }

    /** Makes a role for instances, and its instance profile of the same name. */
    public static CfnInstanceProfile instanceProfile(Construct scope, String name, List<Permission> permissions) {
        Role role = role(scope, "Role", name, "ec2.amazonaws.com", permissions);
        return CfnInstanceProfile.Builder.create(scope, "Profile")
                .instanceProfileName(name)
                .roles(List.of(role.getRoleName()))
                .build();
    }
}
