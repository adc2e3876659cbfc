package io.vaultdr.rehearsal;

import io.vaultdr.rehearsal.aws.SimulatedAws;
import io.vaultdr.runtime.Json;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Manifest;
import io.vaultdr.snapshot.Proof;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The snapshot buckets of the vault, in lost regions too. */
public final class Buckets {
    /** The regions that have one. */
    static final List<String> REGIONS = List.of(VaultConfig.HOME, VaultConfig.DR);

    private final SimulatedAws aws;
    private final Set<String> damaged = new HashSet<>();

    Buckets(SimulatedAws aws) {
        this.aws = aws;
    }

    static String name(String region) {
        return VaultConfig.name("snapshots-" + VaultConfig.ACCOUNT + "-" + region);
    }

    private S3Client s3(String region) {
        return aws.clients().s3(region);
    }

    /** The snapshots that a region lists, newest first. */
    List<Manifest> listed(String region) {
        return s3(region).listObjectsV2Paginator(it -> it.bucket(name(region)).prefix("manifests/"))
                .contents()
                .stream()
                .map(object -> read(region, object.key(), Manifest.class))
                .sorted((one, other) -> other.id().compareTo(one.id()))
                .toList();
    }

    /** A snapshot that the DR region lists. */
    Optional<Manifest> find(String id) {
        return listed(VaultConfig.DR).stream().filter(it -> it.id().equals(id)).findFirst();
    }

    /** The latest proof of a snapshot, from the DR region. */
    Optional<Proof> proof(String snapshot) {
        try {
            return Optional.of(read(VaultConfig.DR, Proof.key(snapshot), Proof.class));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        }
    }

    /** What is wrong with listed snapshots, except those that the scenario damaged. */
    List<String> problems() throws IOException {
        List<String> problems = new ArrayList<>();
        for (String region : REGIONS) {
            for (Manifest manifest : aws.isLost(region) ? List.<Manifest>of() : listed(region)) {
                if (!damaged.contains(manifest.id())) {
                    problem(region, manifest).ifPresent(problems::add);
                }
            }
        }
        return problems;
    }

    private Optional<String> problem(String region, Manifest manifest) throws IOException {
        try (InputStream in = s3(region).getObject(it -> it.bucket(name(region)).key(manifest.archiveKey()))) {
            return Archive.check(in).damage(manifest).map(damage -> manifest.id() + " in " + region + ": " + damage);
        } catch (InvalidObjectStateException e) {
            // It is in a Glacier class and can't be read.
            return Optional.empty();
        }
    }

    /** Whether any version of any object of a snapshot is left in any bucket. */
    boolean anyLeft(String snapshot) {
        return REGIONS.stream()
                .anyMatch(region -> Stream.of("manifests/", "proofs/", "archives/")
                        .anyMatch(folder -> !s3(region)
                                .listObjectVersions(it -> it.bucket(name(region)).prefix(folder + snapshot))
                                .versions()
                                .isEmpty()));
    }

    /** Puts a copy of a snapshot into every bucket, dated back by {@code age}. */
    Manifest copyDatedBack(Manifest snapshot, Duration age) {
        Instant takenAt = snapshot.takenAt().minus(age);
        Manifest older = new Manifest(Manifest.id(snapshot.vault(), takenAt, Duration.ofMinutes(1)), snapshot.vault(),
                snapshot.side(), takenAt, snapshot.lineage(), snapshot.bytes(), snapshot.sha256(), snapshot.index(),
                snapshot.term(), snapshot.clusterId(), snapshot.nonce(), snapshot.needs(), snapshot.stage(),
                Optional.empty());
        for (String region : REGIONS) {
            // By the gateway, so that the events of S3 are sent.
            try (S3Client s3 = aws.clients().at(S3Client.builder(), region).endpointOverride(aws.endpoint()).build()) {
                byte[] archive = bytes(region, snapshot.archiveKey());
                s3.putObject(it -> it.bucket(name(region)).key(older.archiveKey()), RequestBody.fromBytes(archive));
                s3.putObject(it -> it.bucket(name(region)).key(Manifest.key(older.id())),
                        RequestBody.fromString(Json.text(older)));
            }
        }
        return older;
    }

    /** Changes bits in the middle of a snapshot in the DR region. */
    void damage(Manifest snapshot) {
        byte[] archive = bytes(VaultConfig.DR, snapshot.archiveKey());
        for (int i = archive.length / 2; i < archive.length / 2 + 64; i++) {
            archive[i] ^= 0x55;
        }
        s3(VaultConfig.DR).putObject(it -> it.bucket(name(VaultConfig.DR)).key(snapshot.archiveKey()),
                RequestBody.fromBytes(archive));
        damaged.add(snapshot.id());
    }

    /** Downloads an object of the DR region into a new file; {@code place} is {@code bucket/key}. */
    Path fetch(String place, Path file) {
        String[] parts = place.split("/", 2);
        s3(VaultConfig.DR).getObject(it -> it.bucket(parts[0]).key(parts[1]), file);
        return file;
    }

    /** Until when an object of the DR region can't be deleted; {@code place} is {@code bucket/key}. */
    Optional<Instant> lockedUntil(String place) {
        String[] parts = place.split("/", 2);
        return Optional.ofNullable(
                s3(VaultConfig.DR).headObject(it -> it.bucket(parts[0]).key(parts[1])).objectLockRetainUntilDate());
    }

    private byte[] bytes(String region, String key) {
        return s3(region).getObjectAsBytes(it -> it.bucket(name(region)).key(key)).asByteArray();
    }

    private <T> T read(String region, String key, Class<T> type) {
        try {
            return Json.MAPPER.readValue(bytes(region, key), type);
        } catch (IOException e) {
            throw new UncheckedIOException(key, e);
        }
    }
}
