package io.vaultdr.recovery;

import io.vaultdr.snapshot.AuditDevices;
import io.vaultdr.snapshot.Manifest.Plugin;
import io.vaultdr.snapshot.Manifest.RestoreNeeds;
import io.vaultdr.snapshot.NodeConfiguration;
import io.vaultdr.vault.VaultClient.AuditDevice;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares what a snapshot needs with a server that it is to be restored into. Readiness checks, dry runs, the doctor,
 * proofs, promotions and commands all use it.
 */
public final class RestoreFit {
    private RestoreFit() {}

    /** What a mismatch leads to, worst first. */
    public enum Consequence {
        /** The server takes the restore and never becomes active. */
        NEVER_SERVES,
        /** The server becomes active, but a plugin is missing: some users can't log in or can't use an engine. */
        LOCKS_OUT,
        /** The server has no audit log, unless home made its devices by API, which can't be seen before. */
        UNAUDITED,
        /**
         * Restores by this project remove the server's audit blocks meanwhile, so they work. Restored by hand, the
         * server never becomes active.
         */
        REPAIRED
    }

    /** What is compared; the same word in logs and tests. */
    public enum Rule {
        SEAL(Consequence.NEVER_SERVES), VERSION(Consequence.NEVER_SERVES), PLUGIN(Consequence.LOCKS_OUT),
        /** The node's configuration declares none, so the snapshot's devices are gone after the restore. */
        NO_AUDIT_DEVICE(Consequence.UNAUDITED),
        /** The node's configuration declares a device that differs from the snapshot's. */
        AUDIT_DEVICE(Consequence.REPAIRED);

        private final Consequence consequence;

        Rule(Consequence consequence) {
            this.consequence = consequence;
        }

        public Consequence consequence() {
            return consequence;
        }
    }

    /**
     * A difference that matters.
     *
     * @param sentence what differs, and what to change in which configuration
     */
    public record Mismatch(Rule rule, String sentence) {}

    /** All mismatches that can be seen, worst first. */
    public static List<Mismatch> mismatches(RestoreNeeds needs, NodeConfiguration node) {
        List<Mismatch> mismatches = new ArrayList<>();
        node.sealType()
                .filter(needs::sealedOtherwise)
                .ifPresent(seal -> mismatches.add(new Mismatch(Rule.SEAL,
                        "The snapshot was sealed by " + needs.sealType() + " and the node's seal is " + seal
                                + ": write seal \"" + needs.sealType()
                                + "\" with the same key into its configuration.")));
        node.version()
                .filter(needs::tooNewFor)
                .ifPresent(version -> mismatches.add(new Mismatch(Rule.VERSION,
                        "The snapshot is of version " + needs.version() + " and the node runs " + version
                                + ", which would take it and never serve: install " + needs.version()
                                + " or newer on it, and restart it.")));
        if (node.complete()) {
            needs.plugins()
                    .stream()
                    .filter(plugin -> !node.plugins().containsValue(plugin.sha256()))
                    .forEach(plugin -> mismatches.add(new Mismatch(Rule.PLUGIN, missing(plugin))));
            // Vault keeps its devices in the state, and declares none.
            if (needs.edition().equals("openbao") && node.audit().isEmpty() && !needs.audit().isEmpty()) {
                mismatches.add(new Mismatch(Rule.NO_AUDIT_DEVICE,
                        "The node's configuration declares no audit device. If home's configuration does, nothing"
                                + " would be audited after the restore: write " + AuditDevices.names(needs.audit())
                                + " into it, as there. Devices that home made by API come with the snapshot."));
            }
        }
        node.audit()
                .forEach((path, declared) -> Optional.ofNullable(needs.audit().get(path))
                        .filter(device -> !device.equals(declared))
                        .ifPresent(device -> mismatches
                                .add(new Mismatch(Rule.AUDIT_DEVICE, differing(path, device, declared)))));
        return List.copyOf(mismatches);
    }

    /** A mismatch that would keep {@code node} from ever becoming active after the restore, if there is one. */
    public static Optional<Mismatch> refusal(RestoreNeeds needs, NodeConfiguration node) {
        return mismatches(needs, node).stream()
                .filter(mismatch -> mismatch.rule().consequence() == Consequence.NEVER_SERVES)
                .findFirst();
    }

    /** The sentences of those mismatches that lead to one of {@code consequences}. */
    public static List<String> sentences(RestoreNeeds needs, NodeConfiguration node, Consequence... consequences) {
        return mismatches(needs, node).stream()
                .filter(mismatch -> List.of(consequences).contains(mismatch.rule().consequence()))
                .map(Mismatch::sentence)
                .toList();
    }

    private static String differing(String path, AuditDevice device, AuditDevice declared) {
        Map<String, String> wanted = lines(device);
        Map<String, String> said = lines(declared);
        TreeSet<String> names = new TreeSet<>(wanted.keySet());
        names.addAll(said.keySet());
        return "The node's configuration says in " + AuditDevices.names(Map.of(path, declared)) + " "
                + names.stream()
                        .filter(name -> !Objects.equals(wanted.get(name), said.get(name)))
                        .map(name -> line(name, said) + " where the snapshot has " + line(name, wanted))
                        .collect(Collectors.joining(", and "))
                + ". Restored by hand, the server would never serve: write it there as the snapshot has it.";
    }

    private static Map<String, String> lines(AuditDevice device) {
        Map<String, String> lines = new TreeMap<>(device.options());
        lines.put("type", device.type());
        lines.put("description", device.description());
        lines.put("local", Boolean.toString(device.local()));
        return lines;
    }

    private static String line(String name, Map<String, String> lines) {
        return Optional.ofNullable(lines.get(name)).map(value -> name + " = \"" + value + "\"").orElse("no " + name);
    }

    private static String missing(Plugin plugin) {
        String what = "The " + plugin.type() + " plugin " + plugin.name()
                + (plugin.version().isEmpty() ? "" : " " + plugin.version()) + " (sha256 " + plugin.sha256()
                + ") isn't in the node's plugin directory";
        return what + (plugin.type().equals("auth") ? ": nobody could log in by it" : ": nobody could use its engine")
                + " after a restore. Copy its program there from a node that serves.";
    }
}
