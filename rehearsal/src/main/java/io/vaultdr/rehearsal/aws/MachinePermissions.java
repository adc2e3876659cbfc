package io.vaultdr.rehearsal.aws;

import io.vaultdr.rehearsal.aws.Call.Need;
import io.vaultdr.testing.Moto;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * What the role of a machine has to grant for the calls of its programs, and the role of a function for the calls of
 * the server that it starts. These programs use other SDKs than functions, so the permission is read from the call
 * itself. A call that isn't known here is refused.
 */
final class MachinePermissions {
    /** What moto encrypts begins with its key's id, filled up to this length. */
    private static final int KEY_ID = 40;

    private MachinePermissions() {}

    /** What a call of a machine or a server needs; nothing for other callers. */
    static List<Need> of(Call call, URI uri, String body) {
        boolean server = call.service().equals("kms");
        if (call.function().isEmpty() || (!call.caller().contains("#i-") && !server)) {
            return List.of();
        }
        String resource = switch (call.service() + ":" + action(call)) {
            // A machine's own parameter lies below the one that its tag names on AWS.
            case "ssm:GetParameter" -> arn(call, "ssm",
                    "parameter" + Trees.parse(body).path("Name").asText().replaceFirst("/i-[0-9a-f]+$", ""));
            case "secretsmanager:GetSecretValue" ->
                arn(call, "secretsmanager", "secret:" + Trees.parse(body).path("SecretId").asText() + "-AbCdEf");
            case "sns:Publish" -> Gateway.query(body).getOrDefault("TopicArn", "");
            case "s3:GetObject" -> "arn:aws:s3:::" + uri.getPath().substring(1);
            case "ec2:DescribeInstances" -> "*";
            case "kms:DescribeKey", "kms:Encrypt" -> Trees.parse(body).path("KeyId").asText();
            case "kms:Decrypt" -> arn(call, "kms",
                    "key/" + new String(Base64.getDecoder().decode(Trees.parse(body).path("CiphertextBlob").asText()),
                            0, KEY_ID, StandardCharsets.US_ASCII).replace("\0", ""));
            default -> call.toString();
        };
        return List.of(new Need(call.service() + ":" + action(call), resource, Map.of()));
    }

    private static String action(Call call) {
        return call.service().equals("s3") && call.operation().isEmpty() ? "GetObject" : call.operation();
    }

    private static String arn(Call call, String service, String resource) {
        return "arn:aws:" + service + ":" + call.region() + ":" + Moto.ACCOUNT + ":" + resource;
    }
}
