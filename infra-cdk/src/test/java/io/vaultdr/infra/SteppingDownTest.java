package io.vaultdr.infra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What the next deployment does to a vault whose stage was lowered. {@code cdk deploy} leaves stacks alone that the app
 * has no more, and deletes what is gone from the others.
 */
class SteppingDownTest {
    /** What clients use, or what holds data. */
    private static final Set<String> KEPT = Set.of("AWS::AutoScaling::AutoScalingGroup", "AWS::DynamoDB::Table",
            "AWS::EC2::Subnet", "AWS::ElasticLoadBalancingV2::LoadBalancer", "AWS::KMS::Key", "AWS::KMS::ReplicaKey",
            "AWS::Route53::HealthCheck", "AWS::Route53::RecordSet", "AWS::S3::Bucket", "AWS::SecretsManager::Secret",
            "AWS::SNS::Topic");

    private static Synthesised on(String example, String stage) throws IOException {
        String yaml = Files.readString(Examples.DIRECTORY.resolve(example + ".yaml"));
        // Beside the examples, whose certificates it names.
        Path file = Files.createTempFile(Examples.DIRECTORY, "stepped-down", ".tmp");
        try {
            return Synthesised.of(
                    Examples.load(Files.writeString(file, yaml.replaceFirst("stage: automatic", "stage: " + stage))));
        } finally {
            Files.delete(file);
        }
    }

    @ParameterizedTest
    @CsvSource({"automatic, backup", "cluster, proven"})
    void deletesNothingThatServesOrHoldsData(String example, String stage) throws IOException {
        Synthesised before = Synthesised.example(example);
        Synthesised after = on(example, stage);
        List<String> deleted = new ArrayList<>();
        for (String stack : before.templates().keySet()) {
            for (String type : after.templates().containsKey(stack) ? KEPT : Set.<String>of()) {
                before.resources(stack, type)
                        .keySet()
                        .stream()
                        .filter(id -> !after.resources(stack, type).containsKey(id))
                        // A drill's own cluster lives for a drill.
                        .filter(id -> !stack.endsWith("-drill") || !id.startsWith("Cluster"))
                        .forEach(id -> deleted.add(stack + " " + id));
            }
        }
        assertEquals(List.of(), deleted);
        assertFalse(after.templates().containsKey("vault-dr-payments-failover"));
        for (String region : List.of("eu-west-1", "eu-central-1")) {
            JsonNode parameter = after.properties("vault-dr-payments-backup-" + region, "AWS::SSM::Parameter", "Name",
                    "/vault-dr/payments/stage");
            assertEquals(stage, parameter.get("Value").asText(), "what is left over reads it here");
        }
    }

    @Test
    void theEvaluationReadsTheStageInBothRegions() {
        String evaluation = Synthesised.example("automatic")
                .properties("vault-dr-payments-failover", "AWS::IAM::Role", "RoleName",
                        "vault-dr-payments-evaluate-failover-eu-central-1")
                .toString();
        for (String region : List.of("eu-west-1", "eu-central-1")) {
            assertTrue(evaluation.contains("arn:aws:ssm:" + region + ":111122223333:parameter/vault-dr/payments/stage"),
                    evaluation);
        }
        assertTrue(evaluation.contains("\"ssm:GetParameter\""), evaluation);
    }

    @Test
    void theClientsRecordOutlivesItsStack() {
        Synthesised all = Synthesised.example("automatic");
        for (String id : List.of("SwitchHome3AAF795C", "SwitchDrA0BDC251")) {
            assertEquals("RetainExceptOnCreate",
                    all.template("vault-dr-payments-traffic").at("/Resources/" + id + "/DeletionPolicy").asText());
        }
    }
}
