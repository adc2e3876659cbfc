package io.vaultdr.infra.function;

import io.vaultdr.infra.construct.AlarmRule;
import io.vaultdr.infra.construct.CdkDurations;
import io.vaultdr.infra.construct.Metrics;
import io.vaultdr.infra.construct.PagingTopic;
import io.vaultdr.infra.construct.Roles;
import io.vaultdr.infra.construct.VaultDrStack;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;
import io.vaultdr.runtime.Event;

import software.amazon.awscdk.RemovalPolicy;
import software.amazon.awscdk.Size;
import software.amazon.awscdk.services.ec2.ISecurityGroup;
import software.amazon.awscdk.services.ec2.IVpc;
import software.amazon.awscdk.services.ec2.Peer;
import software.amazon.awscdk.services.ec2.Port;
import software.amazon.awscdk.services.ec2.SecurityGroup;
import software.amazon.awscdk.services.ec2.SubnetSelection;
import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.events.RuleTargetInput;
import software.amazon.awscdk.services.events.Schedule;
import software.amazon.awscdk.services.events.targets.LambdaFunction;
import software.amazon.awscdk.services.iam.Effect;
import software.amazon.awscdk.services.iam.IRole;
import software.amazon.awscdk.services.iam.PolicyStatement;
import software.amazon.awscdk.services.iam.ServicePrincipal;
import software.amazon.awscdk.services.lambda.Alias;
import software.amazon.awscdk.services.lambda.Architecture;
import software.amazon.awscdk.services.lambda.Code;
import software.amazon.awscdk.services.lambda.Function;
import software.amazon.awscdk.services.lambda.LoggingFormat;
import software.amazon.awscdk.services.lambda.Runtime;
import software.amazon.awscdk.services.lambda.Tracing;
import software.amazon.awscdk.services.lambda.Version;
import software.amazon.awscdk.services.lambda.VersionOptions;
import software.amazon.awscdk.services.lambda.destinations.SqsDestination;
import software.amazon.awscdk.services.logs.LogGroup;
import software.amazon.awscdk.services.sqs.Queue;
import software.constructs.Construct;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A deployed function with all that every function has: a log that expires, traces, a role of its own, a version that
 * stays for running executions, aliases, a queue for failed events, and alarms.
 */
public final class VaultDrFunction extends Construct {
    private static final String[] NETWORK = {
            "ec2:CreateNetworkInterface",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeSubnets",
            "ec2:DeleteNetworkInterface",
            "ec2:AssignPrivateIpAddresses",
            "ec2:UnassignPrivateIpAddresses"};

    private final FunctionSpec spec;
    private final Version version;
    private final Map<String, Alias> aliases = new LinkedHashMap<>();

    record Place(IVpc vpc, SubnetSelection subnets) {}

    VaultDrFunction(Construct scope, FunctionSpec spec, StackFunctions shared, Optional<Place> place) {
        super(scope, spec.id());
        this.spec = spec;
        String name = spec.name();
        if (name.length() > 64) {
            throw new IllegalArgumentException(name + ": expected 64 characters at the most");
        }
        LogGroup log = VaultDrStack.log(this, "/aws/lambda/" + name);
        Map<String, String> environment = new LinkedHashMap<>();
        if (!spec.javaOptions.isEmpty()) {
            environment.put("JAVA_TOOL_OPTIONS", spec.javaOptions);
        }
        environment.put("SETTINGS", SettingsLayer.DIRECTORY);
        environment.put("POWERTOOLS_SERVICE_NAME", name);
        environment.put("POWERTOOLS_METRICS_NAMESPACE", "VaultDr");
        // The global endpoint of STS is in us-east-1.
        environment.put("AWS_STS_REGIONAL_ENDPOINTS", "regional");
        Function.Builder builder = Function.Builder.create(this, "Function")
                .functionName(name)
                .description(spec.description)
                .runtime(Runtime.JAVA_25)
                .architecture(Architecture.ARM_64)
                .handler("io.vaultdr.handler." + spec.id() + "Handler::handleRequest")
                .code(Code.fromAsset(shared.zip.toAbsolutePath().toString()))
                .memorySize(spec.memoryMiB())
                .ephemeralStorageSize(Size.mebibytes(spec.scratchMiB))
                .timeout(CdkDurations.of(spec.timeout))
                .layers(List.of(shared.settings))
                .environment(environment)
                .role(role(shared.undelivered))
                .logGroup(log)
                .loggingFormat(LoggingFormat.JSON)
                .tracing(Tracing.ACTIVE)
                .currentVersionOptions(VersionOptions.builder()
                        // Running executions keep the version they began with.
                        .removalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE)
                        .build());
        if (spec.runsAlone()) {
            builder.reservedConcurrentExecutions(1);
        }
        place.ifPresent(
                it -> builder.vpc(it.vpc()).vpcSubnets(it.subnets()).securityGroups(List.of(securityGroup(it.vpc()))));
        Function function = builder.build();
        version = function.getCurrentVersion();
        for (String alias : spec.aliases) {
            aliases.put(alias,
                    Alias.Builder.create(this, "Alias" + alias)
                            .aliasName(alias)
                            .version(version)
                            .onFailure(new SqsDestination(shared.undelivered))
                            .retryAttempts(2)
                            .maxEventAge(CdkDurations.minutes(5))
                            .build());
        }
        triggers();
        alarms(scope, function, shared.pages);
    }

    private IRole role(Queue undelivered) {
        List<Permission> permissions = new ArrayList<>();
        permissions.add(Permission.onPattern(
                spec.names.arn("logs", spec.region, "log-group:/aws/lambda/" + spec.name() + ":log-stream:*"),
                "Each instance of the function writes a stream of its own", "logs:CreateLogStream",
                "logs:PutLogEvents"));
        permissions.add(Permissions.unscoped("xray:PutTraceSegments", "xray:PutTelemetryRecords"));
        permissions.add(Permission.on(undelivered.getQueueArn(), "sqs:SendMessage"));
        List<PolicyStatement> denials = new ArrayList<>();
        if (spec.inVpc()) {
            permissions.add(Permissions.unscoped(NETWORK));
            // Lambda uses the role to make network interfaces. The function's own code must not: it could reach all
            // of the account's. https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html
            denials.add(PolicyStatement.Builder.create()
                    .effect(Effect.DENY)
                    .actions(List.of(NETWORK))
                    .resources(List.of("*"))
                    .conditions(Map.of("ArnEquals",
                            Map.of("lambda:SourceFunctionArn",
                                    spec.names.arn("lambda", spec.region, "function:" + spec.name()))))
                    .build());
        }
        permissions.addAll(spec.permissions());
        return Roles
                .role(this, "Role", spec.name() + "-" + spec.region, new ServicePrincipal("lambda.amazonaws.com"),
                        permissions, denials)
                // The policy is complete; constructs would add the same once more.
                .withoutPolicyUpdates();
    }

    private void triggers() {
        spec.schedule.ifPresent(it -> rule("Schedule", "", "Runs " + spec.name() + " by the clock", target("live", 1))
                .schedule(Schedule.expression("cron(" + it.cron() + ")"))
                .build());
        for (FunctionSpec.Event event : spec.events) {
            rule(event.id(), "-" + event.id().toLowerCase(Locale.ROOT), "Runs " + spec.name() + " when " + event.what(),
                    target("live", 60))
                    .eventPattern(EventPattern.builder()
                            .source(List.of(event.source()))
                            .detailType(event.types())
                            .detail(new TreeMap<>(event.detail()))
                            .build())
                    .build();
        }
        if (spec.dryRunDaily) {
            rule("DryRun", "-dry-run", "Runs " + spec.name() + " once a day, but for its last call",
                    target(spec.readAlias(), 60)
                            .event(RuleTargetInput.fromObject(Event.asking(Map.of("dryRun", true)))))
                    // Each has a minute of its own: a new account may run only ten functions at once.
                    .schedule(Schedule.expression("cron(" + Math.floorMod(spec.name().hashCode(), 60) + " 8 * * ? *)"))
                    .build();
        }
    }

    private Rule.Builder rule(String id, String suffix, String description, LambdaFunction.Builder target) {
        return Rule.Builder.create(this, id)
                .ruleName(spec.name() + suffix)
                .description(description)
                .targets(List.of(target.build()));
    }

    /** An alias as the target of a rule, which tries to deliver an event for so many minutes. */
    public LambdaFunction.Builder target(String alias, int minutes) {
        return LambdaFunction.Builder.create(Objects.requireNonNull(aliases.get(alias), alias))
                .retryAttempts(2)
                .maxEventAge(CdkDurations.minutes(minutes));
    }

    private void alarms(Construct scope, Function function, PagingTopic pages) {
        String name = spec.name();
        pages.alarm(this, "Errors", new AlarmRule(name + "-errors", "function-errors",
                name + " failed: its log says why.", () -> function.metricErrors(Metrics.sum(5))));
        pages.alarm(this, "Throttles",
                new AlarmRule(name + "-throttles", "function-throttles",
                        name + " could not run: the concurrency of the account, or its own, is used up.",
                        () -> function.metricThrottles(Metrics.sum(5)))
                        // A function that runs alone waits for itself now and then, and is called again.
                        .periods(spec.runsAlone() ? 3 : 1));
        spec.schedule
                .ifPresent(it -> pages.alarm(this, "Silence", AlarmRule.silence(name + "-silent", "function-silent",
                        name + " doesn't run, although it is scheduled.", function::metricInvocations, it.every())));
        spec.alarms.forEach((id, rule) -> pages.alarm(scope, id, rule));
    }

    private ISecurityGroup securityGroup(IVpc vpc) {
        SecurityGroup group = SecurityGroup.Builder.create(this, "SecurityGroup")
                .securityGroupName(spec.name())
                .description("What " + spec.name() + " may reach")
                .vpc(vpc)
                .allowAllOutbound(false)
                .build();
        spec.servers()
                .stream()
                .flatMap(cluster -> Stream.concat(Stream.of(cluster.address()), cluster.nodes().stream()))
                .map(URI::getPort)
                .filter(port -> port != 443)
                .distinct()
                .sorted()
                .forEach(port -> group.addEgressRule(Peer.anyIpv4(), Port.tcp(port), "servers of Vault"));
        group.addEgressRule(Peer.anyIpv4(), Port.tcp(443), "AWS and servers behind 443");
        return group;
    }

    /** The version that this deployment made. It stays when the next one comes. */
    public Version version() {
        return version;
    }
}
