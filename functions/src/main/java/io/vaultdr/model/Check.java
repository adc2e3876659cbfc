package io.vaultdr.model;

import java.util.function.Supplier;

/**
 * The result of one diagnostic check, made by a function in its own network and with its own role. People see it, so it
 * holds no secret.
 *
 * @param name what was checked; one of the constants here if one fits
 * @param target the address, bucket, table or other thing that was checked
 * @param saw what was seen, or why nothing was checked
 * @param fix what to do about it; empty if there is nothing to do
 */
public record Check(String name, String target, Result result, String saw, String fix) {
    public static final String NAME = "name resolution";
    public static final String TCP = "TCP";
    public static final String TLS = "TLS";
    public static final String HEALTH = "health";
    public static final String LEADER = "leader";
    public static final String LOGIN = "login";
    public static final String POLICY = "policy";
    public static final String KEY = "key";
    public static final String BUCKET = "bucket";
    public static final String FLAG = "flag";
    public static final String WEIGHTS = "weights";
    public static final String LEDGER = "ledger";
    public static final String PAGES = "pages";
    public static final String GROUP = "group";
    public static final String DOCUMENT = "document";
    public static final String READINESS = "readiness";

    /** Everything that the function does, except its last call. */
    public static final String DRY_RUN = "dry run";

    public enum Result {
        OK, FAILED,
        /** It wasn't checked: an earlier check failed, or checking would change something. */
        NOT_LOOKED_AT
    }

    public static Check ok(String name, String target, String saw) {
        return new Check(name, target, Result.OK, saw, "");
    }

    public static Check failed(String name, String target, String saw, String fix) {
        return new Check(name, target, Result.FAILED, saw, fix);
    }

    public static Check failed(String name, String target, Failure why) {
        return failed(name, target, why.seen(), why.next());
    }

    /** Something that wasn't checked, and why. */
    public static Check notLookedAt(String name, String target, String why) {
        return new Check(name, target, Result.NOT_LOOKED_AT, why, "");
    }

    /**
     * Runs a check. It found no problem if {@code look} returns, and one if it throws.
     *
     * @param look returns what was seen
     */
    public static Check of(String name, String target, Supplier<String> look) {
        try {
            return ok(name, target, look.get());
        } catch (Failure e) {
            return failed(name, target, e);
        }
    }

    /** The same check of something that may be missing: a problem counts as not checked. */
    public Check lenient(String why) {
        return result == Result.FAILED ? notLookedAt(name, target, why + ": " + saw) : this;
    }

    /** The check on one line. */
    public String line() {
        return name + " " + target + ": " + saw + (fix.isEmpty() ? "" : " (" + fix + ")");
    }
}
