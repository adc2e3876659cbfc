package io.vaultdr.snapshot;

import io.vaultdr.model.Failure;

import java.io.InputStream;
import java.util.List;

/** The committed snapshots of one vault in one bucket. */
public interface Catalog {
    String region();

    /** The newest {@code limit} snapshots, newest first. Throws if one of their manifests can't be read. */
    List<Manifest> newest(int limit);

    /**
     * The archive's bytes as the bucket has them. Check them before you use them.
     *
     * @throws io.vaultdr.model.Failure.Terminal if there is no archive
     */
    default InputStream open(Manifest snapshot) {
        return switch (find(snapshot)) {
            case Found.Here(InputStream bytes) -> bytes;
            case Found.Missing _ -> throw unreadable(snapshot, "the bucket doesn't have it");
            case Found.Frozen(String storageClass) -> throw unreadable(snapshot, "it is in class " + storageClass);
        };
    }

    private Failure unreadable(Manifest snapshot, String seen) {
        return new Failure.Terminal("read " + snapshot.archiveKey() + " in " + region(), seen,
                "Take another snapshot, or bring it back with ./vault-dr snapshots thaw");
    }

    /** Opens the archive, if it can be read. */
    Found find(Manifest snapshot);

    /** Whether a bucket has an archive. */
    sealed interface Found {
        /** Its bytes; close them. */
        record Here(InputStream bytes) implements Found {}

        record Missing() implements Found {}

        /** It is in a storage class that must be restored by S3 before it can be read. */
        record Frozen(String storageClass) implements Found {}
    }
}
