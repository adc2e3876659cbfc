package io.vaultdr.infra.function;

import io.vaultdr.infra.config.Config.Vault;
import io.vaultdr.infra.iam.Permission;
import io.vaultdr.infra.iam.Permissions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges the evidence about home each minute. It opens incidents, starts the failover and pages. */
final class EvaluateFailoverFunction extends FunctionSpec {
    EvaluateFailoverFunction(Vault vault) {
        super(vault, vault.drCluster().region(), "evaluate-failover",
                "Judges the evidence about " + vault.id() + "'s home");
        timeout(Duration.ofSeconds(55));
        every(Duration.ofMinutes(1), Duration.ofSeconds(1));
        concurrency(1);
        on("Unreached", "a region has not reached home for a whole window", "aws.cloudwatch",
                List.of("CloudWatch Alarm State Change"),
                Map.of("alarmName", vault.vantages().stream().map(names::unreachedAlarm).toList(), "state",
                        Map.of("value", List.of("ALARM"))));
        may(Permissions.changeLedger(names, region),
                Permission.on(names.stateMachineArn(region), "states:StartExecution"),
                Permission.on(names.stateMachineArn(region), "states:SendTaskSuccess"),
                Permissions.executions(names, region, "states:DescribeExecution"),
                Permission.on(names.pagesArn(region), "sns:Publish"),
                new Permission(List.of("ssm:GetParameter"),
                        Stream.of(vault.home().region(), region)
                                .map(at -> names.arn("ssm", at, "parameter" + names.stage()))
                                .toList(),
                        Map.of(), Optional.empty()));
    }
}
