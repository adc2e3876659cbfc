package io.vaultdr.infra.construct;

import io.vaultdr.infra.config.Names;
import io.vaultdr.runtime.VaultSettings.Flag;

import software.amazon.awscdk.Duration;
import software.amazon.awscdk.RemovalPolicies;
import software.amazon.awscdk.services.cloudwatch.Alarm;
import software.amazon.awscdk.services.cloudwatch.ComparisonOperator;
import software.amazon.awscdk.services.cloudwatch.TreatMissingData;
import software.amazon.awscdk.services.iam.AnyPrincipal;
import software.amazon.awscdk.services.iam.Effect;
import software.amazon.awscdk.services.iam.PolicyStatement;
import software.amazon.awscdk.services.s3.BlockPublicAccess;
import software.amazon.awscdk.services.s3.Bucket;
import software.amazon.awscdk.services.s3.BucketEncryption;
import software.amazon.awscdk.services.s3.LifecycleRule;
import software.amazon.awscdk.services.s3.ObjectOwnership;
import software.constructs.Construct;

import java.util.List;
import java.util.Map;

/** A traffic flag in one region: while it is raised, Route 53 sends clients to the DR side. */
public final class TrafficFlag extends Construct {

    public TrafficFlag(Construct scope, String id, Flag flag) {
        super(scope, id);
        switch (flag) {
            case Flag.InBucket object -> bucket(object.bucket());
            case Flag.InMetric metric -> alarm(metric);
        }
    }

    /**
     * The flag is an object that Route 53's health checkers may read without a signature, and nobody else. A policy for
     * everybody that is limited to fixed address ranges doesn't count as public, so Block Public Access stays on.
     * Objects under a KMS key can't be read without a signature, therefore SSE-S3.
     */
    private void bucket(String name) {
        Bucket bucket = Bucket.Builder.create(this, "Bucket")
                .bucketName(name)
                .encryption(BucketEncryption.S3_MANAGED)
                .blockPublicAccess(BlockPublicAccess.BLOCK_ALL)
                .objectOwnership(ObjectOwnership.BUCKET_OWNER_ENFORCED)
                .enforceSsl(true)
                .versioned(true)
                .lifecycleRules(List.of(
                        LifecycleRule.builder().id("history").noncurrentVersionExpiration(Duration.days(365)).build()))
                .build();
        bucket.addToResourcePolicy(PolicyStatement.Builder.create()
                .sid("HealthCheckers")
                .effect(Effect.ALLOW)
                .principals(List.of(new AnyPrincipal()))
                .actions(List.of("s3:GetObject"))
                .resources(List.of(bucket.arnForObjects(Names.FLAG_KEY)))
                .conditions(Map.of("IpAddress", Map.of("aws:SourceIp", healthCheckers())))
                .build());
        // The policy stays with the bucket: without it no checker sees a raised flag, and clients go home.
        RemovalPolicies.of(bucket).retainOnUpdateOrDelete();
        Suppressions.nag(bucket, "AwsSolutions-S1", "It holds one object without content, read by health"
                + " checkers every few seconds: an access log would be all it ever grows by");
    }

    /** The published address ranges of Route 53's health checkers. */
    private static List<String> healthCheckers() {
        return LocalFiles.resource("route53-health-checkers.txt")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /**
     * The flag is a metric with an alarm. One datapoint changes it until the next one comes; of two in one minute the
     * DR side wins. Route 53 takes standard resolution and simple statistics only. It copies these settings when the
     * health check is made, and then reads the metric, not the alarm: a change here has to change the check too.
     *
     * @see <a href=
     * "https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/health-checks-updating-cloudwatch-alarm-settings.html">Updating
     * health checks when you change alarm settings</a>
     */
    private void alarm(Flag.InMetric flag) {
        Alarm.Builder.create(this, "Alarm")
                .alarmName(flag.alarm())
                .alarmDescription("In alarm, home's record is unhealthy and clients go to the DR side. It"
                        + " pages nobody. Runbook: docs/runbooks/failover.md#weights-not-turned")
                .metric(Metrics.builder(flag.namespace(), flag.metric(), Map.of(), "Maximum", 1).build())
                .comparisonOperator(ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD)
                .threshold(1)
                .evaluationPeriods(1)
                .treatMissingData(TreatMissingData.IGNORE)
                .build();
    }
}
