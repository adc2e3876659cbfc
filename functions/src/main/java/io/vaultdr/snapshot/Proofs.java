package io.vaultdr.snapshot;

import io.vaultdr.model.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The proofs in one bucket. Its methods throw {@link io.vaultdr.model.Failure} if the bucket doesn't answer. */
public interface Proofs {
    String region();

    /** The latest proof of {@code id}, whatever its verdict. */
    Optional<Proof> of(String id);

    /** The same; a proof that can't be read counts as none. */
    default Optional<Proof> readable(String id) {
        return Failure.emptyOn(Failure.class, () -> of(id)).orElse(Optional.empty());
    }

    /** Writes a proof; an earlier one of the same snapshot stays as an older version. */
    void write(Proof proof);

    /** The same proofs, but each is read only once. A read that failed is repeated. */
    default Proofs remembering() {
        Proofs bucket = this;
        Map<String, Optional<Proof>> read = new HashMap<>();
        return new Proofs() {
            @Override
            public String region() {
                return bucket.region();
            }

            @Override
            public Optional<Proof> of(String id) {
                return read.computeIfAbsent(id, bucket::of);
            }

            @Override
            public void write(Proof proof) {
                bucket.write(proof);
                read.put(proof.id(), Optional.of(proof));
            }
        };
    }

    /**
     * The proof of the first of {@code ids} that is proven. Reads one proof after the other.
     *
     * @param ids newest first, as {@link SnapshotStore#newestIds}
     */
    default Optional<Proof> newestProven(List<String> ids) {
        return ids.stream().map(this::of).flatMap(Optional::stream).filter(Proof::proven).findFirst();
    }
}
