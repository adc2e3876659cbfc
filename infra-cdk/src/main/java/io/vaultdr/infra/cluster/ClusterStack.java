package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.Names;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.Roles;
import io.vaultdr.infra.construct.ServerDocument;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.infra.function.Functions;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.vault.Login.Intent;

import software.amazon.awscdk.services.events.EventField;
import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.iam.AccountPrincipal;
import software.amazon.awscdk.services.iam.CompositePrincipal;
import software.amazon.awscdk.services.iam.PrincipalWithConditions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a made cluster needs in one region: seal key, secrets, and at home the servers themselves. The other region gets
 * the seal key's replica, and secrets for recovery keys and logins: home's snapshots and the DR side need them. The DR
 * side's servers have a stack of their own, {@code standby}. An active-active cluster has servers in each of these
 * stacks.
 */
final class ClusterStack extends VaultStack {
    ClusterStack(Synthesis synthesis, Vault vault, String region) {
        super(synthesis, vault, "cluster-" + region, region,
                region.equals(vault.home().region()) || vault.activeActive().isPresent()
                        ? "Servers of " + vault.id() + " in " + region
                        : "What servers of " + vault.id() + " need in " + region);
        PagingTopic pages = importPages();
        boolean home = region.equals(vault.home().region());
        String breakGlass = vault.breakGlass().role().orElseGet(() -> breakGlass(home));
        Optional<SealKey> key = vault.servers().orElseThrow().sealKey().isEmpty()
                ? Optional.of(seal(breakGlass, home, pages))
                : Optional.empty();
        if (vault.initialises()) {
            ClusterSecrets secrets = new ClusterSecrets(this, breakGlass);
            // A region takes one replica. One that a failed deployment leaves behind would block the next deployment.
            key.filter(it -> !home).ifPresent(it -> it.getNode().addDependency(secrets));
        }
        vault.activeActive().ifPresent(_ -> ServerDocument.member(this, names.of("member")));
        if (home || vault.activeActive().isPresent()) {
            ClusterServers.create(this, pages, vault.madeIn(region).orElseThrow());
            // In the DR region the Failover stack has this document.
            ServerDocument.wipe(this, names.of("wipe"), vault.service().unit(), vault.service().dataDirectory());
        }
    }

    /**
     * Makes the break-glass role. It alone reads recovery keys and the administrators' login, and disables or deletes
     * the seal key. People of this account may assume it after a second factor. IAM says that there was one; IAM
     * Identity Center asks for it, but doesn't say so. Who signs in otherwise configures a role of their own.
     *
     * @see <a href=
     * "https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-keys.html#condition-keys-multifactorauthpresent">When
     * the key is there</a>
     */
    private String breakGlass(boolean home) {
        String login = (home ? vault.home().login() : vault.proofLogin()) + "/" + Intent.BREAK_GLASS;
        Roles.role(this, "BreakGlass", names.breakGlassRole(region),
                new CompositePrincipal(people("Bool", Map.of("aws:MultiFactorAuthPresent", "true")),
                        people("ArnLike",
                                Map.of("aws:PrincipalArn", names.iamRole("aws-reserved/sso.amazonaws.com/*")))),
                List.of(Permissions.readSecret(names, region, names.recoveryKeys()),
                        Permissions.readSecret(names, region, names.initialisation()),
                        Permissions.readSecret(names, region, login),
                        Permissions.keyWithAlias(names, region, names.sealKeyAlias(), "kms:DescribeKey",
                                "kms:DisableKey", "kms:EnableKey", "kms:ScheduleKeyDeletion", "kms:CancelKeyDeletion")),
                List.of());
        return names.iamRole(names.breakGlassRole(region));
    }

    private PrincipalWithConditions people(String operator, Map<String, String> condition) {
        return new PrincipalWithConditions(new AccountPrincipal(names.account()), Map.of(operator, condition));
    }

    private SealKey seal(String breakGlass, boolean home, PagingTopic pages) {
        SealKey key = new SealKey(this, names, unsealers(), breakGlass,
                home ? Optional.empty() : Optional.of(vault.home().region()));
        if (vault.backupRegions().contains(region)) {
            pages.onEvent(this, "SealTouched", names.of("seal-key-touched"),
                    EventPattern.builder()
                            .source(List.of("aws.kms"))
                            .detailType(List.of("AWS API Call via CloudTrail"))
                            .detail(new TreeMap<>(
                                    Map.of("eventName", List.of("DisableKey", "PutKeyPolicy", "ScheduleKeyDeletion"),
                                            "resources", Map.of("ARN", List.of(key.arn())))))
                            .build(),
                    "Somebody changes the key that opens every snapshot of " + vault.id(),
                    ": " + EventField.fromPath("$.detail.eventName") + " by "
                            + EventField.fromPath("$.detail.userIdentity.arn") + " at "
                            + EventField.fromPath("$.detail.eventTime") + ".",
                    "seal-key-touched");
        }
        return key;
    }

    /** Account → the ARNs of its roles that unseal with this region's key: nodes and provers. */
    private Map<String, List<String>> unsealers() {
        Map<String, List<String>> unsealers = new TreeMap<>();
        // On every stage: a DR cluster may go on serving after the vault was stepped down.
        if (vault.madeSides().stream().anyMatch(side -> vault.cluster(side).region().equals(region))) {
            unsealers.computeIfAbsent(names.account(), key -> new ArrayList<>())
                    .add(names.iamRole(names.nodeRole(region)));
        }
        if (vault.bootsDrills() && vault.drillRegion().equals(region)) {
            unsealers.computeIfAbsent(names.account(), key -> new ArrayList<>())
                    .add(names.iamRole(names.drillNodeRole(region)));
        }
        if (vault.proving().isPresent() && vault.proofRegion().equals(region)) {
            Names there = vault.there().names();
            Functions.ofProof(vault.there())
                    .forEach(prover -> unsealers.computeIfAbsent(there.account(), key -> new ArrayList<>())
                            .add(there.roleArn(region, prover.purpose())));
        }
        return unsealers;
    }
}
