package io.vaultdr.aws;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vaultdr.failover.Executions;
import io.vaultdr.model.Epoch;
import io.vaultdr.model.Secret;
import io.vaultdr.model.VaultId;
import io.vaultdr.runtime.Json;
import java.time.Instant;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sfn.SfnClient;
import software.amazon.awssdk.services.sfn.model.ExecutionAlreadyExistsException;
import software.amazon.awssdk.services.sfn.model.ExecutionStatus;
import software.amazon.awssdk.services.sfn.model.InvalidTokenException;
import software.amazon.awssdk.services.sfn.model.TaskDoesNotExistException;
import software.amazon.awssdk.services.sfn.model.TaskTimedOutException;

/** Executions in AWS Step Functions. A name can be used once in 90 days, so a repeated start changes nothing. */
public record StepFunctionsExecutions(SfnClient sfn, String stateMachineArn, VaultId vault) implements Executions {
    @Override
    public String start(Epoch epoch) {
        return start(vault + "-" + epoch, input(epoch));
    }

    @Override
    public String startDryRun(Instant at) {
        return start(vault + "-dryrun-" + at.getEpochSecond(), input(Epoch.ZERO).put("dryRun", true));
    }

    private ObjectNode input(Epoch epoch) {
        return Json.MAPPER.createObjectNode().put("vault", vault.value()).put("epoch", epoch.value());
    }

    private String start(String name, ObjectNode input) {
        try {
            return sfn
                    .startExecution(
                            request -> request.stateMachineArn(stateMachineArn).name(name).input(input.toString()))
                    .executionArn();
        } catch (ExecutionAlreadyExistsException e) {
            return stateMachineArn.replace(":stateMachine:", ":execution:") + ":" + name;
        } catch (SdkException e) {
            throw AwsCalls.failure("start execution " + name, e, true,
                    "It can be repeated: one name starts one execution.");
        }
    }

    @Override
    public boolean running(String arn) {
        return AwsCalls.read("read execution " + arn,
                () -> sfn.describeExecution(request -> request.executionArn(arn)).status() == ExecutionStatus.RUNNING);
    }

    @Override
    public boolean resume(Secret token) {
        try {
            sfn.sendTaskSuccess(request -> request.taskToken(token.reveal()).output("{}"));
            return true;
        } catch (TaskTimedOutException | TaskDoesNotExistException | InvalidTokenException e) {
            return false;
        } catch (SdkException e) {
            throw AwsCalls.failure("continue the waiting execution", e, true,
                    "The answer is in the ledger. Give it again to continue the execution.");
        }
    }
}
