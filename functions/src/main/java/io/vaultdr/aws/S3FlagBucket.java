package io.vaultdr.aws;

import io.vaultdr.failover.Incident;
import io.vaultdr.promotion.QuarantineMark;
import io.vaultdr.runtime.VaultSettings.Flag;
import io.vaultdr.traffic.TrafficFlag;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

import java.time.Duration;

/**
 * The flag bucket of a region. It has two objects: the flag, which Route 53's health checkers read, and the quarantine
 * mark, which holds the incident's id. The mark always has the same key, because home's nodes look for it every ten
 * seconds and a listing would cost twelve times as much. Older marks are older versions of that object.
 *
 * @param s3 a client of the flag's region
 */
public record S3FlagBucket(S3Client s3, Flag.InBucket flag) implements TrafficFlag, QuarantineMark {
    /** The mark's key; a node's parameter names it. */
    public static final String MARK_KEY = "quarantine/home";

    /** Short, so that a region that is down doesn't delay the other bucket. */
    private static final Duration LIMIT = Duration.ofSeconds(4);

    @Override
    public String place() {
        return flag.region() + " (" + flag.bucket() + ")";
    }

    @Override
    public boolean raised() {
        return AwsCalls.find("look at the flag in " + place(), NoSuchKeyException.class,
                () -> s3.headObject(request -> request.bucket(flag.bucket())
                        .key(flag.key())
                        .overrideConfiguration(c -> c.apiCallTimeout(LIMIT))))
                .isPresent();
    }

    @Override
    public void raise() {
        put("raise the flag", flag.key(), "dr");
    }

    @Override
    public void put(Incident incident) {
        put("put the quarantine mark", MARK_KEY, incident.id());
    }

    private void put(String what, String key, String line) {
        AwsCalls.write(what + " in " + place(), "The same may be done again at any time.",
                () -> s3.putObject(
                        request -> request.bucket(flag.bucket())
                                .key(key)
                                .contentType("text/plain")
                                .cacheControl("no-store")
                                .overrideConfiguration(c -> c.apiCallTimeout(LIMIT)),
                        RequestBody.fromString(line + "\n")));
    }
}
