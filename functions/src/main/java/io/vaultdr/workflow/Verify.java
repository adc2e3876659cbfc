package io.vaultdr.workflow;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.model.StepName;
import io.vaultdr.runtime.VaultSettings;
import io.vaultdr.snapshot.Canary;
import io.vaultdr.vault.LeaderFinder;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import org.jspecify.annotations.Nullable;

import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the promoted cluster before clients are sent to it: it has the snapshot's cluster id and canary, and a write
 * can be read back. Namespaces with their own seal are sealed after a restore. The result names them, because only
 * people can unseal them.
 */
public record Verify(VaultSettings.Cluster cluster, LeaderFinder leaders, Login login, Clock clock) implements Step {
    private static final String WRITTEN = "verify";
    private static final String NEXT = "No client was sent to it. Find out what was restored:"
            + " docs/runbooks/failover.md#failover-failed";

    /** The namespaces that are sealed, as a list for people. */
    static final String SEALED = "shutNamespaces";

    private static final Duration LOOK = Duration.ofSeconds(5);
    private static final Duration LEADER = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(300);

    @Override
    public StepName name() {
        return StepName.VERIFY;
    }

    @Override
    public Map<String, String> perform(Work work) {
        if (work.dryRun()) {
            // Before the promotion there is no server to log in to. Only the login's secret can be checked.
            login.check(cluster, Login.Intent.VERIFY);
            return Map.of("nodes", leaders.find(cluster, LOOK).toString());
        }
        Map<String, String> promoted = work.incident()
                .finished(StepName.PROMOTE)
                .orElseThrow(() -> new Failure.Terminal("verify the promotion", "Promote isn't done",
                        "Run the steps in their order"));
        VaultClient node = work.deadline()
                .within(LEADER)
                .poll(POLL, () -> leaders.find(cluster, LOOK).active())
                .orElseThrow(this::noneActive);
        expect("cluster id", promoted.get(Promote.CLUSTER_ID), node.health().clusterId().orElse("none"));
        try (Login.Session session = login.to(cluster.login(), node, Login.Intent.VERIFY,
                Promote.login(work, Login.Intent.VERIFY))) {
            Secret token = session.token();
            Canary.check(node, token, promoted.getOrDefault(Promote.NONCE, "unknown"), NEXT);
            Map<String, String> sign = Map.of("incident", work.incident().id(), "at", clock.instant().toString());
            long version = node.writeKv(token, Canary.MOUNT, WRITTEN, sign);
            expect("write", sign,
                    node.readKv(token, Canary.MOUNT, WRITTEN).map(VaultClient.KvVersion::data).orElse(Map.of()));
            List<String> sealed = Stream.of(promoted.getOrDefault(Promote.NAMESPACES, "").split(" ", -1))
                    .filter(namespace -> !namespace.isEmpty() && sealed(node, token, namespace))
                    .toList();
            Optional.ofNullable(promoted.get(Promote.AUDIT))
                    .flatMap(before -> unaudited(node, token, before))
                    .ifPresent(work::addFinding);
            return Map.of("node", node.address().toString(), "written", Long.toString(version), SEALED,
                    String.join(", ", sealed));
        }
    }

    /** Whether a namespace with its own seal is sealed. */
    private static boolean sealed(VaultClient node, Secret token, String namespace) {
        int name = namespace.lastIndexOf('/', namespace.length() - 2) + 1;
        String path = namespace.substring(0, name) + "sys/namespaces/" + namespace.substring(name) + "seal-status";
        // The call fails if its parent is sealed too, or if the login of an old snapshot may not read this.
        return Failure.emptyOn(Failure.class, () -> node.read(token, path).path("sealed").asBoolean(true)).orElse(true);
    }

    /** What to tell people if home had an audit log and DR has none. */
    private static Optional<String> unaudited(VaultClient node, Secret token, String before) {
        try {
            return node.auditDevices(token).isEmpty()
                    ? Optional.of("DR serves without an audit log. Home had " + before
                            + ", but the configuration of the DR servers has no audit device. Copy "
                            + "home's audit blocks into it on every node, and reload the server (systemctl reload).")
                    : Optional.empty();
        } catch (Failure e) {
            return Optional.of("Could not check whether DR has an audit log (" + e.getMessage()
                    + "). Look at bao audit list, and run the script of ./vault-dr setup again.");
        }
    }

    private Failure noneActive() {
        return new Failure.Retryable("verify the promotion",
                "no node of the DR side is active: " + leaders.find(cluster, LOOK), "Look at the server's log");
    }

    private static void expect(String what, @Nullable Object expected, Object seen) {
        if (!seen.equals(expected)) {
            throw new Failure.Terminal("verify the promotion", "its " + what + " is " + seen + ", expected " + expected,
                    NEXT);
        }
    }
}
