package io.vaultdr.snapshot;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.vaultdr.model.Epoch;
import io.vaultdr.model.VaultId;
import io.vaultdr.model.Side;
import io.vaultdr.runtime.VaultSettings.Stage;
import io.vaultdr.vault.Login;
import io.vaultdr.vault.VaultClient.AuditDevice;
import io.vaultdr.vault.VaultClient.SealStatus;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a snapshot and commits it. It is written last, with If-None-Match. An archive without a manifest is no
 * snapshot.
 *
 * @param id made of the vault and the scheduled minute; sorts by time
 * @param takenAt when the server was asked for it; it contains every write that was acknowledged before
 * @param lineage the epoch of the promotion that made the serving side serve; empty if the ledger couldn't be read.
 * Then the snapshot is kept, but a failover doesn't choose it by itself
 * @param bytes the archive's length
 * @param sha256 the archive's hash, lower-case hex
 * @param index the Raft index of the snapshot
 * @param term its Raft term
 * @param clusterId the cluster it was taken from, the same on both sides after a restore
 * @param nonce the canary's nonce, different for each snapshot
 * @param needs what a server needs to restore it
 * @param stage the vault's stage at that time. The prover has no network to ask for it
 * @param standby the configuration of a DR node, if it was known. The prover can't ask for that either
 */
public record Manifest(String id, VaultId vault, Side side, Instant takenAt, Optional<Epoch> lineage, long bytes,
        String sha256, long index, long term, String clusterId, String nonce, RestoreNeeds needs, Optional<Stage> stage,
        Optional<NodeConfiguration> standby) {
    /** The result for a snapshot that isn't {@link #provable}. */
    public static final String STEPPED_DOWN = "STEPPED_DOWN";

    /** A time in an id or a key. Such names sort by time. */
    public static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final Pattern MINOR = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");

    /** A folder, an id, and what follows an id. */
    private static final Pattern KEY = Pattern.compile("[a-z]+/(?<vault>[a-z0-9-]+)-\\d{8}T\\d{6}Z[-.].*");

    /** The key of the archive. It contains the nonce, so that two runs with the same id write different objects. */
    public static String archiveKey(String id, String nonce) {
        return "archives/" + id + "-" + nonce + ".snap";
    }

    /** Whether the vault's stage had proofs when it was taken. */
    public boolean provable() {
        return stage.filter(Stage.BACKUP::equals).isEmpty();
    }

    /** The version of a login's secret that a server knows after it has restored this snapshot. */
    public Optional<String> login(Login.Intent intent) {
        return Optional.ofNullable(needs.login().get(intent.toString()));
    }

    public String archiveKey() {
        return archiveKey(id, nonce);
    }

    public static String key(String id) {
        return "manifests/" + id + ".json";
    }

    /**
     * Whether {@code key}, of a manifest, an archive or a proof, belongs to {@code vault}. A prefix isn't enough:
     * {@code payments-} also begins the keys of the vault {@code payments-eu}.
     */
    public static boolean isKeyOf(VaultId vault, String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() && parts.group("vault").equals(vault.value());
    }

    /**
     * The id of the snapshot for a scheduled minute. If the schedule is faster than a minute, as in a rehearsal, the id
     * is that of the interval.
     */
    public static String id(VaultId vault, Instant scheduled, Duration every) {
        long step = Math.max(1, Math.min(60, every.toSeconds()));
        Instant start = Instant.ofEpochSecond(Math.floorDiv(scheduled.getEpochSecond(), step) * step);
        return vault + "-" + TIME.format(start);
    }

    /**
     * A plugin that a cluster uses.
     *
     * @param type {@code auth} or {@code secret}
     * @param version may be empty
     * @param sha256 of its program, lower-case hex
     */
    public record Plugin(String type, String name, String version, String sha256) implements Comparable<Plugin> {
        private static final Comparator<Plugin> ORDER = Comparator.comparing(Plugin::type)
                .thenComparing(Plugin::name)
                .thenComparing(Plugin::version)
                .thenComparing(Plugin::sha256);

        @Override
        public int compareTo(Plugin other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * What a server needs to restore a snapshot and use it.
     *
     * @param edition {@code openbao} or {@code vault}
     * @param version the server's version
     * @param sealType the seal's type, such as {@code awskms}; {@link SealStatus#UNKNOWN_TYPE} if the server doesn't
     * say
     * @param sealKey the seal key's id or ARN, if it is known
     * @param login for each login, the version of its secret that is valid in this snapshot
     * @param audit the cluster's audit devices by their paths, each with a slash at its end
     * @param plugins the mounted plugins that aren't built in; a snapshot doesn't contain their programs
     * @param sealedNamespaces namespaces with their own seal, each with a slash at its end; they stay sealed after a
     * restore
     */
    public record RestoreNeeds(String edition, String version, String sealType, Optional<String> sealKey,
            Map<String, String> login, @JsonSetter(nulls = Nulls.AS_EMPTY) Map<String, AuditDevice> audit,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<Plugin> plugins,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> sealedNamespaces) {

        /**
         * Whether a server of version {@code other} is too old for the snapshot. It would accept the restore and never
         * become active. Versions that differ only in their patch, such as {@code 2.7.1} and {@code 2.7.2+ent}, fit.
         */
        public boolean tooNewFor(String other) {
            return newer(version, other);
        }

        /** Whether {@code version} is a newer minor version than {@code other}. */
        public static boolean newer(String version, String other) {
            return Arrays.compare(minor(version), minor(other)) > 0;
        }

        /** Whether a server with a seal of {@code type} can't open the snapshot. False if that isn't known. */
        public boolean sealedOtherwise(String type) {
            // Vault before 1.15 always says shamir, and older manifests repeat that.
            boolean unknown = sealType.equals(SealStatus.UNKNOWN_TYPE)
                    || (edition.equals("vault") && sealType.equals("shamir"));
            return !unknown && !sealType.equals(type);
        }

        private static int[] minor(String version) {
            Matcher numbers = MINOR.matcher(version);
            return numbers.lookingAt()
                    ? new int[] {Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))}
                    : new int[] {0, 0};
        }
    }
}
