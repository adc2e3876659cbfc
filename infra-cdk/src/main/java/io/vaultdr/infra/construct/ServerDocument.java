package io.vaultdr.infra.construct;

import software.amazon.awscdk.services.ssm.CfnDocument;
import software.constructs.Construct;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** SSM documents, which run scripts on servers. Running one twice has the same result as once. */
public final class ServerDocument {

    private ServerDocument() {}

    /** Restarts the server with its whole configuration, and fails if it doesn't run afterwards. */
    public static void restart(Construct scope, String name, String unit, String dataDirectory) {
        List<String> script = putBack(dataDirectory);
        script.addAll(started("restart", unit));
        document(scope, "Restart", name, "Restarts the server of a restored node", script);
    }

    /** Prints what a restore has to know of the server's configuration. */
    public static void configuration(Construct scope, String name, String unit) {
        document(scope, "Configuration", name, "Prints a server's version, audit devices and plugins",
                reader("tell " + unit));
    }

    /** Restarts the server without the audit blocks of its configuration; {@link #restart} puts them back. */
    public static void withoutAudit(Construct scope, String name, String unit, String dataDirectory) {
        List<String> script = reader("set-aside " + unit + " " + record(dataDirectory));
        script.addAll(started("restart", unit));
        document(scope, "WithoutAudit", name, "Restarts a server without the audit blocks of its configuration",
                script);
    }

    /** Empties the data directory of a node and starts it blank. */
    public static void wipe(Construct scope, String name, String unit, String dataDirectory) {
        List<String> script = putBack(dataDirectory);
        script.addAll(List.of("systemctl stop " + unit, "find " + dataDirectory + " -mindepth 1 -delete"));
        script.addAll(started("start", unit));
        document(scope, "Wipe", name, "Wipes a half-restored node and starts it blank", script);
    }

    /** Prints what a node of an active-active cluster holds. */
    public static void member(Construct scope, String name) {
        document(scope, "Member", name, "Prints a node's Raft index, and its last contact with a leader",
                List.of("cat /etc/vault-dr/member.json"));
    }

    /** Stops the server, and fails if it still runs. */
    public static void stop(Construct scope, String name, String unit) {
        document(scope, "Stop", name, "Stops the server of the side that no longer serves; systemctl start undoes it",
                List.of("systemctl stop " + unit, "if systemctl is-active --quiet " + unit + "; then",
                        "  echo \"" + unit + " still runs\" >&2", "  exit 1", "fi", "echo \"" + unit + " stopped\""));
    }

    /**
     * Starts the server, and fails if it doesn't run. The servers' packages allow three starts a minute, and a
     * promotion may need more, so the count is reset.
     */
    private static List<String> started(String how, String unit) {
        return List.of("systemctl reset-failed " + unit + " || :", "systemctl " + how + " " + unit,
                "systemctl is-active " + unit);
    }

    /** The record of changed files, with the hash of their new content. */
    private static String record(String dataDirectory) {
        return dataDirectory + ".vault-dr";
    }

    /** Puts changed files back, but not those that somebody else has changed since. */
    private static List<String> putBack(String dataDirectory) {
        String record = record(dataDirectory);
        return new ArrayList<>(List.of("if [ -f " + record + " ]; then", "  while read -r sum file; do",
                "    if echo \"$sum  $file\" | sha256sum --check --status; then",
                "      mv -f \"$file.vault-dr\" \"$file\"", "    fi", "  done < " + record, "  rm " + record, "fi"));
    }

    private static List<String> reader(String arguments) {
        // On servers that the CDK app didn't make, Python may have another name or be missing.
        List<String> script = new ArrayList<>(
                List.of("python=$(command -v python3 || command -v /usr/libexec/platform-python) || {",
                        "  echo \"The server's configuration can't be read: python3 isn't installed\" >&2", "  exit 1",
                        "}", "\"$python\" - " + arguments + " <<'END'"));
        script.addAll(LocalFiles.resource("node/configuration.py").lines().toList());
        script.add("END");
        return script;
    }

    private static void document(Construct scope, String id, String name, String description, List<String> script) {
        List<String> commands = new ArrayList<>(List.of("set -eu"));
        commands.addAll(script);
        CfnDocument.Builder.create(scope, id)
                .name(name)
                .documentType("Command")
                .documentFormat("JSON")
                .targetType("/AWS::EC2::Instance")
                // A document with a name can't be replaced, but can get a new version.
                .updateMethod("NewVersion")
                .content(sorted(Map.of("schemaVersion", "2.2", "description", description, "mainSteps",
                        List.of(sorted(Map.of("action", "aws:runShellScript", "name", "run", "inputs",
                                sorted(Map.of("timeoutSeconds", "60", "runCommand", commands))))))))
                .build();
    }

    /** Keeps the order of keys: another order would make a new version at every synthesis. */
    private static Map<String, Object> sorted(Map<String, Object> map) {
        return new TreeMap<>(map);
    }
}
