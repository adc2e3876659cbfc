package io.vaultdr.recovery;

import io.vaultdr.model.Epoch;
import io.vaultdr.runtime.VaultSettings.Failover.Prefer;
import io.vaultdr.snapshot.Catalog;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Proof.Verdict;
import io.vaultdr.snapshot.Proofs;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The order in which a promotion tries snapshots.
 *
 * <ol>
 * <li>the newest proven one, if {@code PROVEN} is preferred;
 * <li>all others that aren't refuted, newest first;
 * <li>refuted ones, newest first.
 * </ol>
 *
 * A proof that can't be read counts as none, because it must not stop a promotion. If a newer snapshot comes later in
 * the order, the reason names it: restoring this choice loses what the newer one has.
 *
 * @param snapshot the one to try
 * @param why the reason for its place, for the incident's record
 */
public record SnapshotChoice(Manifest snapshot, String why) {
    /** Usually enough; each manifest and each proof is a call to S3. */
    public static final int FEW = 3;

    /** Those of the newest {@code limit} snapshots that were taken of {@code lineage}, newest first. */
    public static List<Manifest> candidates(Catalog catalog, Epoch lineage, int limit) {
        return catalog.newest(limit).stream().filter(it -> it.lineage().equals(Optional.of(lineage))).toList();
    }

    /** The same, but only the newest {@link #FEW} if one of those is proven. */
    public static List<Manifest> candidates(Catalog catalog, Epoch lineage, Proofs proofs, int limit) {
        List<Manifest> few = candidates(catalog, lineage, FEW);
        return few.stream().anyMatch(it -> proofs.readable(it.id()).filter(Proof::proven).isPresent())
                ? few
                : candidates(catalog, lineage, limit);
    }

    /**
     * Orders {@code newestFirst}.
     *
     * @param proofs of the bucket that is restored from
     */
    public static List<SnapshotChoice> order(List<Manifest> newestFirst, Proofs proofs, Prefer prefer) {
        Optional<SnapshotChoice> proven = Optional.empty();
        List<SnapshotChoice> open = new ArrayList<>();
        List<SnapshotChoice> refuted = new ArrayList<>();
        for (Manifest snapshot : newestFirst) {
            Optional<Proof> proof = proofs.readable(snapshot.id());
            if (proof.filter(it -> it.verdict() == Verdict.REFUTED).isPresent()) {
                refuted.add(new SnapshotChoice(snapshot, why(proof, prefer)));
            } else if (prefer == Prefer.PROVEN && proven.isEmpty() && proof.filter(Proof::proven).isPresent()) {
                String why = "it is the newest proven one (proof of " + proof.get().madeAt() + ")";
                String newer = newer("not proven", open) + newer("refuted", refuted);
                proven = Optional.of(new SnapshotChoice(snapshot, why + newer));
            } else {
                open.add(new SnapshotChoice(snapshot, why(proof, prefer) + newer("refuted", refuted)));
            }
        }
        return Stream.of(proven.stream(), open.stream(), refuted.stream()).flatMap(it -> it).toList();
    }

    /**
     * The first of {@link #order}. Reads only as many proofs as it needs.
     *
     * @param proofs as for {@link #order}; {@link Proofs#remembering} avoids reading one twice
     */
    public static Optional<SnapshotChoice> first(List<Manifest> newestFirst, Proofs proofs, Prefer prefer) {
        for (int read = 1; read <= newestFirst.size(); read++) {
            Manifest snapshot = newestFirst.get(read - 1);
            Optional<Proof> proof = proofs.readable(snapshot.id());
            boolean decided = prefer == Prefer.PROVEN
                    ? proof.filter(Proof::proven).isPresent()
                    : proof.filter(it -> it.verdict() == Verdict.REFUTED).isEmpty();
            if (decided) {
                return order(newestFirst.subList(0, read), proofs, prefer).stream().findFirst();
            }
        }
        return order(newestFirst, proofs, prefer).stream().findFirst();
    }

    private static String newer(String and, List<SnapshotChoice> choices) {
        return choices.isEmpty()
                ? ""
                : choices.stream()
                        .map(it -> it.snapshot().id())
                        .collect(Collectors.joining(", ", "; newer and " + and + ": ", ""));
    }

    private static String why(Optional<Proof> proof, Prefer prefer) {
        String first = prefer == Prefer.LESS_LOSS ? "the newest sound one is preferred, for it loses least"
                : proof.filter(Proof::proven).isPresent() ? "the newest proven one could not be used"
                : "no snapshot that could be used is proven";
        return first + "; it is " + proof.map(
                it -> it.proven() ? "proven" : it.verdict() + it.reason().map(reason -> " (" + reason + ")").orElse(""))
                .orElse("checked, and not proven");
    }
}
