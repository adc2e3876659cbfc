package io.vaultdr.infra.construct;

import io.vaultdr.infra.iam.Permission;
import io.vaultdr.model.Runbook;

import software.amazon.awscdk.Stack;
import software.amazon.awscdk.services.cloudwatch.Alarm;
import software.amazon.awscdk.services.cloudwatch.MetricOptions;
import software.amazon.awscdk.services.cloudwatch.actions.SnsAction;
import software.amazon.awscdk.services.events.EventPattern;
import software.amazon.awscdk.services.events.Rule;
import software.amazon.awscdk.services.events.RuleTargetInput;
import software.amazon.awscdk.services.events.targets.SnsTopic;
import software.amazon.awscdk.services.iam.Effect;
import software.amazon.awscdk.services.iam.FromRoleArnOptions;
import software.amazon.awscdk.services.iam.PolicyStatement;
import software.amazon.awscdk.services.iam.Role;
import software.amazon.awscdk.services.iam.ServicePrincipal;
import software.amazon.awscdk.services.sns.ITopic;
import software.amazon.awscdk.services.sns.Subscription;
import software.amazon.awscdk.services.sns.SubscriptionProtocol;
import software.amazon.awscdk.services.sns.Topic;
import software.amazon.awscdk.services.sqs.Queue;
import software.amazon.awscdk.services.sqs.QueueEncryption;
import software.constructs.Construct;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The topic that pages people, with the alarms and events that publish to it. */
public record PagingTopic(ITopic topic, String arn) {
    /** Makes the topic, and subscribes mail addresses and https URLs to it. */
    public static PagingTopic create(Construct scope, String name, List<String> receivers) {
        Topic topic = Topic.Builder.create(scope, "Pages").topicName(name).enforceSsl(true).build();
        // With a policy of its own the topic has no default one, by which alarms may publish.
        topic.addToResourcePolicy(PolicyStatement.Builder.create()
                .sid("Alarms")
                .effect(Effect.ALLOW)
                .principals(List.of(new ServicePrincipal("cloudwatch.amazonaws.com")))
                .actions(List.of("sns:Publish"))
                .resources(List.of(topic.getTopicArn()))
                .conditions(Map.of("StringEquals", Map.of("aws:SourceAccount", Stack.of(scope).getAccount())))
                .build());
        for (int i = 0; i < receivers.size(); i++) {
            String receiver = receivers.get(i);
            Subscription.Builder.create(topic, "Receiver" + i)
                    .topic(topic)
                    .endpoint(receiver)
                    .protocol(receiver.startsWith("https://") ? SubscriptionProtocol.HTTPS : SubscriptionProtocol.EMAIL)
                    .build();
        }
        Stack stack = Stack.of(scope);
        return new PagingTopic(topic, "arn:aws:sns:" + stack.getRegion() + ":" + stack.getAccount() + ":" + name);
    }

    /** The topic that another stack of the same region makes. */
    public static PagingTopic named(Construct scope, String arn) {
        return new PagingTopic(Topic.fromTopicArn(scope, "Pages", arn), arn);
    }

    /**
     * Makes the role by which EventBridge's rules publish, in any stack. The topic's policy can't allow it: EventBridge
     * takes no conditions there, so that the rules of every account could page.
     *
     * @see <a href="https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-use-resource-based.html">Permissions of
     * targets</a>
     */
    public void allowRules(Construct scope) {
        Roles.role(scope, "RulesRole", rulesRole(), "events.amazonaws.com", List.of(Permission.on(arn, "sns:Publish")));
    }

    /** The name of that role: {@code <topic>-<region>}. */
    private String rulesRole() {
        String[] parts = arn.split(":", -1);
        return parts[5] + "-" + parts[3];
    }

    /**
     * Pages when an event comes. {@link #allowRules} has to be called for the topic, in this stack or another.
     *
     * @param what what happened
     * @param details more of it, with fields of the event, to the end of the sentence
     */
    public void onEvent(Construct scope, String id, String name, EventPattern events, String what, String details,
            String runbook) {
        String role = "arn:aws:iam::" + arn.split(":", -1)[4] + ":role/" + rulesRole();
        Rule.Builder.create(scope, id)
                .ruleName(name)
                .description(what)
                .eventPattern(events)
                .targets(List.of(SnsTopic.Builder.create(topic)
                        .authorizeUsingRole(true)
                        .role(Role.fromRoleArn(scope, id + "Role", role,
                                FromRoleArnOptions.builder().mutable(false).build()))
                        .message(RuleTargetInput.fromText(described(what + details, runbook)))
                        .build()))
                .build();
    }

    /** Makes an alarm that pages when it is raised and when it ends. */
    public void alarm(Construct scope, String id, AlarmRule rule) {
        Alarm alarm = rule.create(scope, id);
        alarm.addAlarmAction(new SnsAction(topic));
        alarm.addOkAction(new SnsAction(topic));
    }

    /** The text of a page: what is wrong, and where to read what to do. */
    static String described(String description, String runbook) {
        return description + " Runbook: " + Runbook.of(runbook);
    }

    /** Makes the queue for events that no function could handle, with its alarm. */
    public Queue undelivered(Construct scope, String name) {
        Queue queue = Queue.Builder.create(scope, "Undelivered")
                .queueName(name)
                .encryption(QueueEncryption.SQS_MANAGED)
                .enforceSsl(true)
                .retentionPeriod(CdkDurations.of(Duration.ofDays(14)))
                .build();
        Suppressions.nag(queue, "AwsSolutions-SQS3", "This is the queue for what failed elsewhere");
        alarm(queue, "Alarm",
                new AlarmRule(name, "undelivered",
                        "An event was given up: its function failed or was throttled until the"
                                + " retries ran out. The message in the queue holds the event.",
                        () -> queue.metricApproximateNumberOfMessagesVisible(
                                MetricOptions.builder().period(CdkDurations.minutes(1)).statistic("Maximum").build())));
        return queue;
    }
}
