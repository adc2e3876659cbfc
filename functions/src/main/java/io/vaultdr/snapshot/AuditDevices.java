package io.vaultdr.snapshot;

import io.vaultdr.vault.VaultClient.AuditDevice;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks whether a restored server can open its audit devices. A server that has devices and can open none of them
 * answers 204 to a restore and then never becomes active. One device that works is enough, so the remedy is a second
 * device that works on any machine.
 *
 * @see <a href="https://openbao.org/docs/audit/">Audit devices</a>
 */
public final class AuditDevices {
    /** These work on any machine and for any user. */
    private static final Set<String> ANYWHERE = Set.of("stdout", "discard", "/dev/stdout", "/dev/stderr", "/dev/null");

    private static final String REMEDY = "enable a second device that works anywhere, such as the server's own log: OpenBao by"
            + " audit \"file\" \"stdout\" { options { file_path = \"stdout\" } } in the configuration of every node, Vault by"
            + " vault audit enable -path=stdout file file_path=stdout";

    /** Nodes that our stacks make declare devices with this prefix. */
    private static final String OURS = "vault-dr-";

    private AuditDevices() {}

    /** Where each device writes: the path of its file, or its type if it has none. */
    public static List<String> targets(Collection<AuditDevice> devices) {
        return devices.stream().map(device -> device.filePath().orElse(device.type())).sorted().toList();
    }

    /** Their names as in a server's configuration: {@code audit "file" "to-disk" and …}. */
    public static String names(Map<String, AuditDevice> devices) {
        return devices.entrySet()
                .stream()
                .map(it -> "audit \"" + it.getValue().type() + "\" \"" + it.getKey().replaceAll("/$", "") + "\"")
                .sorted()
                .collect(Collectors.joining(" and "));
    }

    /**
     * Whether a server that declares devices may refuse a restored state. It does if the state has a device with the
     * same path that differs in anything, or that was made by API, which can't be seen.
     *
     * @param state the devices in the restored state; if empty, they are unknown
     */
    public static boolean mayClash(Map<String, AuditDevice> declared, Map<String, AuditDevice> state) {
        return differ(declared, state) || declared.keySet()
                .stream()
                .filter(path -> state.isEmpty() || state.containsKey(path))
                .anyMatch(path -> !path.startsWith(OURS));
    }

    /** Whether both have a device with the same path that differs. */
    public static boolean differ(Map<String, AuditDevice> declared, Map<String, AuditDevice> state) {
        return declared.entrySet()
                .stream()
                .anyMatch(it -> !state.getOrDefault(it.getKey(), it.getValue()).equals(it.getValue()));
    }

    /** Why a restored server may not become active on a new machine; empty if it will. */
    public static Optional<String> warning(Collection<AuditDevice> devices) {
        return blocked(devices, file -> file.startsWith("/tmp"))
                .map(which -> "a restored server stops unless it can open one of its audit"
                        + " devices, and each of them depends on its machine (" + which + "): " + REMEDY);
    }

    /** Why a restored server can't become active in this function; empty if it can. */
    public static Optional<String> impossibleHere(Collection<AuditDevice> devices) {
        return blocked(devices, AuditDevices::writable).map(which -> "none of the cluster's audit devices (" + which
                + ") works in this function, and a server without any doesn't start; " + REMEDY);
    }

    private static Optional<String> blocked(Collection<AuditDevice> devices, Predicate<Path> writable) {
        boolean works = devices.isEmpty() || devices.stream()
                .flatMap(device -> device.filePath().stream())
                .anyMatch(file -> ANYWHERE.contains(file) || (file.startsWith("/") && writable.test(Path.of(file))));
        return works ? Optional.empty() : Optional.of(String.join(", ", targets(devices)));
    }

    /** Whether the file can be written, or made with all directories that it lacks. */
    private static boolean writable(Path file) {
        if (Files.exists(file)) {
            return Files.isRegularFile(file) && Files.isWritable(file);
        }
        Path directory = file;
        while (directory.getParent() != null && !Files.exists(directory)) {
            directory = directory.getParent();
        }
        // The kernel's own file systems say that root may write, and then refuse.
        return Files.isDirectory(directory) && Files.isWritable(directory) && !directory.startsWith("/proc")
                && !directory.startsWith("/sys");
    }
}
