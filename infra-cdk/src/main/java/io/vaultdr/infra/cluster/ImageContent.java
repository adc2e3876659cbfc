package io.vaultdr.infra.cluster;

import io.vaultdr.infra.config.Config.Artifact;
import io.vaultdr.infra.construct.LocalFiles;
import io.vaultdr.runtime.VaultSettings.Edition;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What an image contains. Nothing in it is secret or belongs to one node, side or account: a node reads such settings
 * when it boots.
 *
 * @param unit the systemd unit of the server
 * @param dataDirectory where the server keeps its data
 * @param auditFile the file of the server's audit device
 * @param version the server's version without a {@code v}
 * @param server the server, for Linux on arm64
 * @param pluginDirectory the directory of the plugins on the image
 * @param plugins file name → plugin
 */
record ImageContent(Edition edition, String unit, String dataDirectory, String auditFile, String version,
        Artifact server, String pluginDirectory, Map<String, Artifact> plugins) {

    /** The resources that the build machine gets under their own names. */
    private static final List<String> FILES = List.of("image/README", "image/install.sh", "image/logrotate",
            "image/vault-dr-agent.service", "image/vault-dr-boot.service", "image/vault-dr-watch.service",
            "image/vault_dr_agent.py", "image/verify.sh", "node/vault_dr_node.py", "node/vault_dr_member.py");

    /** The files for the build machine: name → text. */
    Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        FILES.forEach(resource -> files.put(resource.substring(resource.indexOf('/') + 1), filled(resource)));
        files.put(unit + ".service", filled("image/server.service"));
        return files;
    }

    private String filled(String resource) {
        Map<String, String> values = Map.of("@PROGRAM@", edition == Edition.OPENBAO ? "bao" : "vault", "@USER@",
                edition == Edition.OPENBAO ? "openbao" : "vault", "@UNIT@", unit, "@DATA@", dataDirectory, "@AUDIT@",
                auditFile.substring(0, auditFile.lastIndexOf('/')), "@VERSION@", version, "@PLUGINS@", pluginDirectory,
                // OpenBao doesn't lock memory. Neither server can swap anyway.
                "@CAPABILITIES@", edition == Edition.VAULT ? "CAP_IPC_LOCK" : "");
        String result = LocalFiles.resource(resource);
        for (Map.Entry<String, String> value : values.entrySet()) {
            result = result.replace(value.getKey(), value.getValue());
        }
        return result;
    }
}
