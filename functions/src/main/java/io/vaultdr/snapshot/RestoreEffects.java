package io.vaultdr.snapshot;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a restore of a snapshot does outside the cluster. A proof counts it in the restored server.
 *
 * @param mounts the mounts that cause each effect
 * @param complete false if there was no time to count everything, or a namespace was sealed
 */
public record RestoreEffects(Map<Effect, List<Mount>> mounts, boolean complete) {
    /** How many mounts are named for each effect, so that the text stays short. */
    private static final int NAMED = 6;

    /** Things outside the cluster that a restore doesn't turn back. */
    public enum Effect {
        LEASES, TOKENS, DATABASES, STATIC_ROLES, TRANSIT, CERTIFICATES;

        private String sentence() {
            return switch (this) {
                case LEASES ->
                    "Leases that were renewed since %s may end within seconds, and their users are deleted in"
                            + " the live databases: %s.";
                case TOKENS -> "Tokens that were renewed since %s may end too, each with the leases that it made: %s.";
                case DATABASES -> "Databases whose root password the server changed since %s refuse its login: %s.";
                case STATIC_ROLES -> "Static database roles: what was changed since %s is forgotten, and each password"
                        + " that is due by then is changed again within seconds: %s.";
                case TRANSIT -> "Versions of Transit keys made since %s are gone, and nothing that they encrypted can"
                        + " be read: %s.";
                case CERTIFICATES -> "Certificates issued since %s can be revoked by their PEM only: %s.";
            };
        }
    }

    /**
     * One mount.
     *
     * @param count the number of leases, tokens, roles or keys; empty if it isn't known
     * @param half when about half of the leases or tokens expire unless they are renewed
     */
    public record Mount(String path, OptionalLong count, Optional<Instant> half) {
        @Override
        public String toString() {
            return path + (count.isPresent() ? " " + count.getAsLong() : "")
                    + half.map(at -> " (half run out by " + at + ")").orElse("");
        }
    }

    /**
     * One sentence for each thing that a person should know before restoring {@code snapshot}.
     *
     * @param proofs the buckets that may have its proof
     */
    public static List<String> sentences(Manifest snapshot, List<? extends Proofs> proofs) {
        return sentences(snapshot,
                proofs.stream()
                        .flatMap(bucket -> bucket.readable(snapshot.id()).flatMap(Proof::effects).stream())
                        .findFirst());
    }

    public static List<String> sentences(Manifest snapshot, Optional<RestoreEffects> counted) {
        String since = snapshot.takenAt().truncatedTo(ChronoUnit.SECONDS).toString();
        List<String> sentences = new ArrayList<>();
        counted.ifPresentOrElse(effects -> {
            new TreeMap<>(effects.mounts())
                    .forEach((effect, mounts) -> sentences.add(effect.sentence().formatted(since, names(mounts))));
            if (!effects.complete()) {
                sentences.add("More leases, passwords and keys may be affected: the proof couldn't count everywhere.");
            }
        }, () -> sentences
                .add("Leases that were renewed since " + since + " may end within seconds, and their users are"
                        + " deleted in the live databases; how many isn't known, since no proof counted them."));
        shut(snapshot.needs().sealedNamespaces()).ifPresent(sentences::add);
        return List.copyOf(sentences);
    }

    /**
     * Says that these namespaces are sealed after a restore, and how to unseal them. Empty if there are none.
     *
     * @param namespaces as {@link Manifest.RestoreNeeds#sealedNamespaces}
     * @see <a href="https://openbao.org/docs/commands/namespace/unseal/">Unseal a namespace</a>
     */
    public static Optional<String> shut(List<String> namespaces) {
        return namespaces.isEmpty()
                ? Optional.empty()
                : Optional
                        .of("Namespaces with a seal of their own are shut after a restore: their tenants get 503 while"
                                + " health says 200. The holders of their key shares unseal them: "
                                + namespaces.stream().map(RestoreEffects::unseal).collect(Collectors.joining("; "))
                                + ".");
    }

    /** A namespace is unsealed from its parent. */
    private static String unseal(String namespace) {
        int name = namespace.lastIndexOf('/', namespace.length() - 2) + 1;
        return "bao namespace unseal " + (name > 0 ? "-namespace=" + namespace.substring(0, name) + " " : "")
                + namespace.substring(name);
    }

    /** The largest first. */
    private static String names(List<Mount> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingLong((Mount mount) -> mount.count().orElse(0)).reversed())
                .limit(NAMED)
                .map(Mount::toString)
                .collect(Collectors.joining(", "))
                + (mounts.size() > NAMED ? " and " + (mounts.size() - NAMED) + " smaller mounts" : "");
    }
}
