package io.vaultdr.proof;

import io.vaultdr.model.Failure;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a run should prove. */
public sealed interface ProofRequest {
    /** The key of a manifest. */
    Pattern MANIFEST = Pattern.compile("manifests/([A-Za-z0-9-]+)\\.json");

    /** The event that S3 sends when an archive can be read again. */
    String THAWED = "Object Restore Completed";

    /** The key of an archive: the snapshot's id and a nonce. */
    Pattern ARCHIVE = Pattern.compile("archives/([A-Za-z0-9-]+)-[A-Za-z0-9]+\\.snap");

    /** A new manifest arrived. Its snapshot is proven, unless that was decided before. */
    record Arrived(String id) implements ProofRequest {}

    /** The newest snapshot that needs a proof, if there is one. */
    record Sweep() implements ProofRequest {}

    /**
     * A person asked for it, or its archive is back from a Glacier class. It is proven even if that was decided before.
     */
    record Asked(String id) implements ProofRequest {}

    /** The detail of an event. S3 names an object, a person names a snapshot, a schedule names nothing. */
    record Detail(Optional<String> snapshot, Optional<S3Object> object) {
        public record S3Object(String key) {}

        /**
         * The request in this event.
         *
         * @param type the event's {@code detail-type}
         * @throws Failure.Terminal if the object is neither a manifest nor a restored archive
         */
        public ProofRequest request(@Nullable String type) {
            if (object.isEmpty()) {
                return snapshot.<ProofRequest>map(Asked::new).orElseGet(Sweep::new);
            }
            String key = object.get().key();
            Matcher manifest = MANIFEST.matcher(key);
            if (manifest.matches()) {
                return new Arrived(manifest.group(1));
            }
            Matcher archive = ARCHIVE.matcher(key);
            if (THAWED.equals(type) && archive.matches()) {
                return new Asked(archive.group(1));
            }
            throw new Failure.Terminal("read the event", "'" + key + "' is no manifest and no thawed archive",
                    "Send one such as events/prove-snapshot.json");
        }
    }
}
