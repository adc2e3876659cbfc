package io.vaultdr.retention;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.Failure;
import io.vaultdr.retention.ObjectVersions.Version;
import io.vaultdr.retention.Retention.Stored;
import io.vaultdr.runtime.Parallel;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;
import io.vaultdr.snapshot.Serving;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Everything in a vault's buckets, grouped by snapshot. Reading it takes one listing for each bucket, and one manifest
 * and one proof for each snapshot.
 *
 * @param snapshots the committed snapshots, newest first
 * @param hidden ids whose manifest has a delete marker. Retention never makes one, so these snapshots are kept until a
 * person removes the marker or the versions
 * @param unreadable ids whose manifest or proof can't be read; they are kept
 * @param loose objects that belong to no snapshot, by bucket and id
 */
public record Inventory(List<Snapshot> snapshots, List<String> hidden, List<String> unreadable, List<Orphans> loose) {
    private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);

    private static final String MANIFEST = ".json";
    private static final String PROOF = ".proof.json";

    /** How many manifests and proofs are read at once. */
    private static final int WIDTH = 32;

    /** Objects that no manifest commits. */
    public record Orphans(ObjectVersions bucket, List<Version> versions) {
        /** Whether all of them were written before {@code time}. */
        boolean before(Instant time) {
            return versions.stream().allMatch(version -> version.modified().isBefore(time));
        }
    }

    /**
     * A snapshot.
     *
     * @param proof the latest proof in any bucket
     * @param copies its objects in each bucket that has any
     */
    public record Snapshot(Manifest manifest, Optional<Proof> proof, List<Copy> copies) {
        /** The snapshot for {@link Retention}, without holds. */
        public Stored stored() {
            return new Stored(manifest.id(), manifest.takenAt(), manifest.lineage(), proof.map(Proof::verdict),
                    Optional.empty(),
                    copies.stream()
                            .flatMap(copy -> copy.archive(manifest).stream())
                            .noneMatch(v -> v.storageClass().equals(ObjectVersions.STANDARD)));
        }
    }

    /** Every version of a snapshot's objects in one bucket. */
    public record Copy(ObjectVersions bucket, List<Version> manifests, List<Version> proofs, List<Version> archives) {
        private Copy(ObjectVersions bucket) {
            this(bucket, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        /** Whether this bucket has the whole snapshot. */
        public boolean complete(Manifest manifest) {
            return committed() && archive(manifest).isPresent();
        }

        private boolean committed() {
            return manifests.stream().anyMatch(Version::visible);
        }

        /** The archive that {@code manifest} commits. */
        public Optional<Version> archive(Manifest manifest) {
            return archives.stream().filter(v -> v.visible() && v.key().equals(manifest.archiveKey())).findFirst();
        }

        Stream<Version> all() {
            return Stream.of(manifests, proofs, archives).flatMap(List::stream);
        }

        /** Archives of other runs with the same id, which weren't committed. */
        private Stream<Orphans> lost(Manifest manifest) {
            return archive(manifest).isEmpty()
                    ? Stream.empty()
                    : archives.stream()
                            .filter(it -> !it.key().equals(manifest.archiveKey()))
                            .map(it -> new Orphans(bucket, List.of(it)));
        }
    }

    /**
     * Reads {@code buckets}.
     *
     * @throws Failure if one of them doesn't answer, since nothing can be decided then
     */
    public static Inventory of(List<? extends ObjectVersions> buckets) {
        Map<String, List<Copy>> byId = new TreeMap<>(Comparator.reverseOrder());
        List<List<Version>> listed = Parallel.each(buckets, ObjectVersions::list);
        for (int i = 0; i < buckets.size(); i++) {
            Map<String, Copy> here = new HashMap<>();
            for (Version version : listed.get(i)) {
                sort(version, buckets.get(i), here);
            }
            here.forEach((id, copy) -> byId.computeIfAbsent(id, it -> new ArrayList<>()).add(copy));
        }
        List<Inventory> parts = Parallel.each(List.copyOf(byId.entrySet()), WIDTH,
                it -> read(it.getKey(), it.getValue()));
        return new Inventory(joined(parts, Inventory::snapshots), joined(parts, Inventory::hidden),
                joined(parts, Inventory::unreadable), joined(parts, Inventory::loose));
    }

    private static <T> List<T> joined(List<Inventory> parts, Function<Inventory, List<T>> kind) {
        return parts.stream().map(kind).flatMap(List::stream).toList();
    }

    /** The lineage of the newest snapshot that has one. */
    Epoch lineage() {
        return Serving.lineage(snapshots.stream().map(Snapshot::manifest));
    }

    /** The inventory of one id. */
    private static Inventory read(String id, List<Copy> copies) {
        if (copies.stream().allMatch(copy -> copy.manifests().isEmpty())) {
            return new Inventory(List.of(), List.of(), List.of(),
                    copies.stream().map(copy -> new Orphans(copy.bucket(), copy.all().toList())).toList());
        }
        try {
            Optional<Manifest> manifest = copies.stream()
                    .filter(Copy::committed)
                    .map(copy -> copy.bucket().manifest(id))
                    .flatMap(Optional::stream)
                    .findFirst();
            if (manifest.isEmpty()) {
                return new Inventory(List.of(), List.of(id), List.of(), List.of());
            }
            return new Inventory(List.of(new Snapshot(manifest.get(), proof(id, copies), copies)), List.of(), List.of(),
                    copies.stream().flatMap(copy -> copy.lost(manifest.get())).toList());
        } catch (Failure.Terminal e) {
            LOG.warn("A snapshot can't be judged and stays: {}", e.getMessage());
            return new Inventory(List.of(), List.of(), List.of(id), List.of());
        }
    }

    private static Optional<Proof> proof(String id, List<Copy> copies) {
        return copies.stream()
                .filter(copy -> copy.proofs().stream().anyMatch(it -> it.visible() && it.key().endsWith(PROOF)))
                .map(copy -> copy.bucket().proof(id))
                .flatMap(Optional::stream)
                .max(Comparator.comparing(Proof::madeAt));
    }

    private static void sort(Version version, ObjectVersions bucket, Map<String, Copy> copies) {
        String key = version.key();
        String name = key.substring(key.indexOf('/') + 1);
        if (key.startsWith("manifests/") && name.endsWith(MANIFEST)) {
            copy(name.replace(MANIFEST, ""), bucket, copies).manifests().add(version);
        } else if (key.startsWith("proofs/")) {
            copy(name.replace(PROOF, "").replace(".claim", ""), bucket, copies).proofs().add(version);
        } else if (key.startsWith("archives/") && name.lastIndexOf('-') > 0) {
            copy(name.substring(0, name.lastIndexOf('-')), bucket, copies).archives().add(version);
        }
    }

    private static Copy copy(String id, ObjectVersions bucket, Map<String, Copy> copies) {
        return copies.computeIfAbsent(id, it -> new Copy(bucket));
    }
}
