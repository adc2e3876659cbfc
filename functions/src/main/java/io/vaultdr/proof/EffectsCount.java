package io.vaultdr.proof;

import com.fasterxml.jackson.databind.JsonNode;

import io.vaultdr.model.Failure;
import io.vaultdr.model.Secret;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.snapshot.RestoreEffects;
import io.vaultdr.snapshot.RestoreEffects.Effect;
import io.vaultdr.snapshot.RestoreEffects.Mount;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Counts {@link RestoreEffects} in a restored server. That server has no network, so the leases that it tries to revoke
 * stay valid outside and stay in its list.
 */
final class EffectsCount {
    private static final String LEASES = "sys/leases/lookup/";

    /** How many leases of a mount are asked for their end. Lease ids are random, so these are a sample. */
    private static final int ASKED = 20;

    /** How deep namespaces are counted; the login's policy names each level. */
    private static final int LEVELS = 2;

    private final VaultClient node;
    private final Secret token;
    private final Deadline limit;
    private final Map<Effect, List<Mount>> mounts = new EnumMap<>(Effect.class);
    private boolean complete = true;

    private EffectsCount(VaultClient node, Secret token, Deadline limit) {
        this.node = node;
        this.token = token;
        this.limit = limit;
    }

    /**
     * Counts.
     *
     * @throws Failure if the login isn't allowed to, as in older snapshots
     */
    static RestoreEffects of(VaultClient node, Secret token, Deadline limit) {
        // Throws if it isn't allowed, which a walk would not.
        node.list(token, LEASES + "auth/");
        EffectsCount count = new EffectsCount(node, token, limit);
        count.in("", LEVELS);
        return new RestoreEffects(count.mounts, count.complete);
    }

    /**
     * Counts in a namespace and those in it.
     *
     * @param namespace empty, or with a slash at its end
     */
    private void in(String namespace, int levels) {
        if (limit.passed()) {
            complete = false;
            return;
        }
        // Tokens first, because they expire soonest.
        Prover.mounts(node.read(token, namespace + "sys/auth"))
                .filter(path -> !path.equals(Login.MOUNT + "/"))
                .forEach(path -> leases(Effect.TOKENS, namespace, "auth/" + path));
        JsonNode engines = node.read(token, namespace + "sys/mounts");
        Prover.mounts(engines).forEach(path -> {
            leases(Effect.LEASES, namespace, path);
            switch (engines.path(path).path("type").asText()) {
                case "database" -> {
                    listed(Effect.DATABASES, namespace + path, "config");
                    listed(Effect.STATIC_ROLES, namespace + path, "static-roles");
                }
                case "transit" -> listed(Effect.TRANSIT, namespace + path, "keys");
                case "pki" -> add(Effect.CERTIFICATES, namespace + path, OptionalLong.empty(), Optional.empty());
                default -> {}
            }
        });
        for (String child : levels == 0 ? List.<String>of() : namespaces(namespace)) {
            try {
                in(namespace + child, levels - 1);
            } catch (Failure.Retryable e) {
                // It has its own seal and is sealed, so it can't be read.
                complete = false;
            }
        }
    }

    /** Empty for a server without namespaces, such as Vault without a licence. */
    private List<String> namespaces(String parent) {
        return Failure.emptyOn(Failure.Terminal.class, () -> node.list(token, parent + "sys/namespaces"))
                .orElse(List.of());
    }

    private void add(Effect effect, String path, OptionalLong number, Optional<Instant> half) {
        if (number.orElse(1) > 0) {
            mounts.computeIfAbsent(effect, _ -> new ArrayList<>()).add(new Mount(path, number, half));
        }
    }

    private void listed(Effect effect, String path, String what) {
        add(effect, path, OptionalLong.of(node.list(token, path + what).size()), Optional.empty());
    }

    private void leases(Effect effect, String namespace, String path) {
        List<String> ids = new ArrayList<>();
        String all = namespace + LEASES;
        complete &= Prover.walk(node, token, all + path, limit, id -> ids.add(id.substring(all.length())));
        List<Instant> ends = IntStream.range(0, Math.min(ASKED, ids.size()))
                .mapToObj(i -> ids.get((int) ((long) i * ids.size() / Math.min(ASKED, ids.size()))))
                .takeWhile(_ -> !limit.passed())
                .flatMap(id -> end(namespace, id).stream())
                .sorted()
                .toList();
        add(effect, namespace + path, OptionalLong.of(ids.size()),
                ends.isEmpty() ? Optional.empty() : Optional.of(ends.get(ends.size() / 2)));
    }

    /** Empty if the lease never ends, or ended since it was listed. */
    private Optional<Instant> end(String namespace, String id) {
        String path = namespace + "sys/leases/lookup";
        return Failure.emptyOn(Failure.Terminal.class, () -> node.write(token, path, Map.of("lease_id", id)))
                .map(lease -> lease.path("expire_time").textValue())
                .map(time -> OffsetDateTime.parse(time).toInstant().truncatedTo(ChronoUnit.SECONDS));
    }
}
