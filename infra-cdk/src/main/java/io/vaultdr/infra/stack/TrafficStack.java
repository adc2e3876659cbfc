package io.vaultdr.infra.stack;

import io.vaultdr.infra.config.Config;
import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.config.VaultSettingsMaker;
import io.vaultdr.infra.construct.TrafficFlag;
import io.vaultdr.infra.construct.VaultStack;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.runtime.VaultSettings.Traffic;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.Stack;
import software.amazon.awscdk.services.route53.CfnHealthCheck;
import software.amazon.awscdk.services.route53.CfnHealthCheck.AlarmIdentifierProperty;
import software.amazon.awscdk.services.route53.CfnHealthCheck.HealthCheckConfigProperty;
import software.amazon.awscdk.services.route53.CfnRecordSet;
import software.constructs.Construct;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The clients' record, and the first flag that sends them to the DR side. A third region may have a second flag. */
public final class TrafficStack extends VaultStack {
    private final Construct clients;

    private TrafficStack(Synthesis synthesis, Vault vault, Traffic traffic) {
        super(synthesis, vault, "traffic", vault.drCluster().region(), "Where clients of " + vault.id() + " go");
        Flag first = traffic.flags().getFirst();
        TrafficFlag flag = new TrafficFlag(this, "Flag", first);
        clients = new Construct(this, "Switch");
        records(traffic, vault.traffic().orElseThrow());
        if (first instanceof Flag.InMetric) {
            // A health check takes its settings from the alarm when it is made.
            clients.getNode().addDependency(flag);
        }
    }

    /**
     * Makes this stack and that of the second flag. There are no references between them, so
     * {@code cdk deploy --exclusively} can leave a region out.
     */
    public static List<Stack> stacks(Synthesis synthesis, Vault vault) {
        Traffic traffic = VaultSettingsMaker.settings(vault, "").traffic().orElseThrow();
        Stack first = new TrafficStack(synthesis, vault, traffic);
        if (vault.witness().isEmpty()) {
            return List.of(first);
        }
        Flag flag = traffic.flags().getLast();
        Stack second = new VaultStack(synthesis, vault, "traffic-" + flag.region(), flag.region(),
                "Second traffic flag of " + vault.id());
        new TrafficFlag(second, "Flag", flag);
        if (flag instanceof Flag.InMetric) {
            first.addStackDependency(second, "A health check takes its settings from the alarm");
        }
        return List.of(first, second);
    }

    /**
     * Makes the clients' record: weighted, 100 to home and 0 to the DR side. Only home's part has a health check, which
     * reads nothing but the flags. It fails as soon as one is raised, and all clients go to the DR side without a call
     * to Route 53. Records and checks outlive the stack, since clients still use them.
     */
    private void records(Traffic settings, Config.Traffic traffic) {
        List<String> absent = new ArrayList<>();
        List<CfnRecordSet> heard = new ArrayList<>();
        for (Flag flag : settings.flags()) {
            CfnHealthCheck check = CfnHealthCheck.Builder.create(clients, "FlagAbsent-" + flag.region())
                    .healthCheckConfig(flagAbsent(flag))
                    .build();
            check.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
            absent.add(check.getAttrHealthCheckId());
            if (flag instanceof Flag.InBucket) {
                heard.add(heard(flag, check, settings));
            }
        }
        CfnHealthCheck homeMayServe = CfnHealthCheck.Builder.create(clients, "HomeMayServe")
                .healthCheckConfig(HealthCheckConfigProperty.builder()
                        .type("CALCULATED")
                        .childHealthChecks(absent)
                        .healthThreshold(absent.size())
                        .build())
                .build();
        heard.forEach(homeMayServe.getNode()::addDependency);
        CfnRecordSet home = record("Home", settings, settings.homeSetIdentifier(), traffic, traffic.home()).weight(100)
                .healthCheckId(homeMayServe.getAttrHealthCheckId())
                .build();
        CfnRecordSet dr = record("Dr", settings, settings.drSetIdentifier(), traffic, traffic.dr()).weight(0).build();
        Stream.of(homeMayServe, home, dr)
                .forEach(kept -> kept.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE));
        // Alone, home's record is served whatever its check says. DR's may follow once the checks have data.
        dr.getNode().addDependency(home);
    }

    /**
     * Makes a record that no client asks for, to wait for the check of {@code flag}. A new inverted check counts as
     * unhealthy until it has data, and would send clients away at once: when a region is added to a vault that serves,
     * or a check is replaced. CloudFormation waits until this record is on all name servers, which takes up to a
     * minute. By then the checkers, which ask every ten seconds, have answered.
     *
     * @see <a href=
     * "https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/dns-failover-determining-health-of-endpoints.html">What
     * a new health check counts as</a>
     */
    private CfnRecordSet heard(Flag flag, CfnHealthCheck check, Traffic settings) {
        return CfnRecordSet.Builder.create(clients, "FlagHeard-" + flag.region())
                .hostedZoneId(settings.hostedZoneId())
                .name("_flag-" + flag.region() + "." + settings.recordName())
                .type("TXT")
                .ttl("300")
                .resourceRecords(List.of("\"" + check.getAttrHealthCheckId() + "\""))
                .build();
    }

    /** A check that is healthy while the flag isn't raised. A region that doesn't answer has no flag either. */
    private static HealthCheckConfigProperty flagAbsent(Flag flag) {
        return switch (flag) {
            case Flag.InBucket object -> HealthCheckConfigProperty.builder()
                    .type("HTTPS")
                    .fullyQualifiedDomainName(object.bucket() + ".s3." + object.region() + ".amazonaws.com")
                    .port(443)
                    .resourcePath("/" + object.key())
                    .enableSni(true)
                    .inverted(true)
                    .requestInterval(10)
                    // An object can't be there by mistake, so one answer is enough.
                    .failureThreshold(1)
                    .build();
            case Flag.InMetric metric -> HealthCheckConfigProperty.builder()
                    .type("CLOUDWATCH_METRIC")
                    .alarmIdentifier(
                            AlarmIdentifierProperty.builder().name(metric.alarm()).region(metric.region()).build())
                    // There are no datapoints after the first. Any other value would send clients home a minute later.
                    .insufficientDataHealthStatus("LastKnownStatus")
                    .build();
        };
    }

    private CfnRecordSet.Builder record(String id, Traffic settings, String set, Config.Traffic traffic,
            String target) {
        return CfnRecordSet.Builder.create(clients, id)
                .hostedZoneId(settings.hostedZoneId())
                .name(settings.recordName())
                .type("CNAME")
                .ttl(Integer.toString(traffic.ttl()))
                .setIdentifier(set)
                .resourceRecords(List.of(target));
    }
}
