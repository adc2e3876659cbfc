package io.vaultdr.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.VaultSettings.Edition;
import io.vaultdr.snapshot.Manifest.Plugin;
import io.vaultdr.vault.VaultClient;
import io.vaultdr.vault.VaultClient.AuditDevice;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads from the serving cluster what another server needs to use its state: audit devices, plugins, and seals of
 * namespaces. If the login isn't allowed to read something, the snapshot is taken all the same, with a notice.
 */
final class ClusterNeeds {
    /** The login's policy names each level. */
    private static final int LEVELS = 3;

    private final VaultClient node;
    private final Secret token;
    private final List<String> noticed;
    private final Set<Plugin> plugins = new TreeSet<>();
    private final Set<String> sealed = new TreeSet<>();

    private ClusterNeeds(VaultClient node, Secret token, List<String> noticed) {
        this.node = node;
        this.token = token;
        this.noticed = noticed;
    }

    /** What was read; empty if nothing could be. */
    record Read(Map<String, AuditDevice> audit, List<Plugin> plugins, List<String> sealedNamespaces) {}

    /**
     * Reads all of it from {@code node}.
     *
     * @param noticed gets a sentence for each kind that couldn't be read
     */
    static Read of(Edition edition, VaultClient node, Secret token, List<String> noticed) {
        ClusterNeeds needs = new ClusterNeeds(node, token, noticed);
        Map<String, AuditDevice> audit = new TreeMap<>();
        needs.looked("audit devices", () -> audit.putAll(node.auditDevices(token)));
        needs.looked("plugins", () -> needs.mounted(""));
        if (edition == Edition.OPENBAO) {
            needs.looked("namespaces", () -> needs.namespaces("", LEVELS));
        }
        return new Read(audit, List.copyOf(needs.plugins), List.copyOf(needs.sealed));
    }

    /** Adds the external plugins that are mounted in a namespace. Its name is empty or ends with a slash. */
    private void mounted(String namespace) {
        Map.of("auth", "auth", "mounts", "secret")
                .forEach((path, type) -> node.read(token, namespace + "sys/" + path)
                        .properties()
                        .stream()
                        .map(Map.Entry::getValue)
                        .filter(mount -> !mount.path("running_sha256").asText().isEmpty())
                        .map(mount -> new Plugin(type, mount.path("type").asText(),
                                mount.path("running_plugin_version").asText(), mount.path("running_sha256").asText()))
                        .forEach(plugins::add));
    }

    private void namespaces(String parent, int levels) {
        for (String child : node.list(token, parent + "sys/namespaces")) {
            JsonNode seal = seal(parent + "sys/namespaces/" + child + "seal-status");
            if (seal.path("type").isTextual()) {
                sealed.add(parent + child);
            }
            if (!seal.path("sealed").asBoolean()) {
                within(parent + child, levels);
            }
        }
    }

    /** A namespace that is locked or was just deleted doesn't hide the others. */
    private void within(String namespace, int levels) {
        try {
            mounted(namespace);
            if (levels > 1) {
                namespaces(namespace, levels - 1);
            }
        } catch (Failure e) {
            noticed.add("the namespace " + namespace + " could not be looked into: " + e.getMessage());
        }
    }

    /** A missing node if the namespace has no seal of its own: the server refuses the call then. */
    private JsonNode seal(String path) {
        return Failure.emptyOn(Failure.Terminal.class, () -> node.read(token, path)).orElse(MissingNode.getInstance());
    }

    private void looked(String what, Runnable look) {
        try {
            look.run();
        } catch (Failure e) {
            noticed.add(what + " could not be listed: " + e.getMessage()
                    + "; run the script of ./vault-dr setup again, which renews the login's policy");
        }
    }
}
