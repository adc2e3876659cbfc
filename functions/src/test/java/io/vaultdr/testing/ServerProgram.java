package io.vaultdr.testing;

import io.vaultdr.runtime.VaultSettings.Edition;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server that tests and rehearsals start: the project's own OpenBao, or the one that somebody runs.
 *
 * @param file its binary
 * @param version as it tells it, such as {@code 1.14.8} or {@code 1.20.4+ent}
 */
public record ServerProgram(Path file, Edition edition, String version) {
    /** The system property that names another binary than the project's own. */
    public static final String PROPERTY = "vaultdr.server";

    private static final Pattern SAID = Pattern.compile("(?s)(OpenBao|Vault) v(\\d+\\.\\d+\\.\\d+[\\w.+-]*).*");
    private static final byte[] ELF = {0x7f, 'E', 'L', 'F'};

    /** Where an ELF file says which processor it is for, and what it says there. */
    private static final int MACHINE = 18;

    private static final Map<Integer, String> MACHINES = Map.of(62, "amd64", 183, "aarch64");
    private static @Nullable ServerProgram used;

    /**
     * The one of this JVM.
     *
     * @throws IllegalArgumentException where the property names no server that runs here; a sentence that begins with
     * the file
     */
    public static synchronized ServerProgram used() {
        String named = System.getProperty(PROPERTY, "");
        if (used == null) {
            used = named.isEmpty() ? of(Environment.bao()) : of(Path.of(named).toAbsolutePath());
        }
        return used;
    }

    /** Checks {@code file} and asks it for its version; fails as {@link #used}. */
    static ServerProgram of(Path file) {
        String here = System.getProperty("os.arch");
        String wanted = ", expected the binary of Vault or OpenBao for Linux on " + here;
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(file + ": no such file" + wanted);
        }
        byte[] start = start(file);
        if (start.length <= MACHINE || !Arrays.equals(start, 0, ELF.length, ELF, 0, ELF.length)) {
            throw new IllegalArgumentException(file + ": no program for Linux" + wanted);
        }
        if (!MACHINES.getOrDefault((int) start[MACHINE] & 0xff, "another").equals(here)) {
            throw new IllegalArgumentException(file + ": a program for another processor" + wanted);
        }
        if (!Files.isExecutable(file)) {
            throw new IllegalArgumentException(file + ": not executable; allow it: chmod +x " + file);
        }
        return saying(file, version(file));
    }

    /** The server that answered {@code said} when it was asked for its version; fails as {@link #used}. */
    static ServerProgram saying(Path file, String said) {
        Matcher version = SAID.matcher(said);
        if (!version.matches()) {
            throw new IllegalArgumentException(
                    file + ": no server, as '" + file.getFileName() + " version' says; expected Vault or OpenBao");
        }
        Edition edition = Edition.valueOf(version.group(1).toUpperCase(Locale.ROOT));
        edition.tooOld(version.group(2)).ifPresent(why -> {
            throw new IllegalArgumentException(file + ": " + why);
        });
        return new ServerProgram(file, edition, version.group(2));
    }

    private static byte[] start(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MACHINE + 1);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": can't be read (" + e + ")", e);
        }
    }

    private static String version(Path file) {
        try {
            Process asked = new ProcessBuilder(file.toString(), "version").redirectErrorStream(true).start();
            try {
                return asked.waitFor(10, TimeUnit.SECONDS)
                        ? new String(asked.getInputStream().readNBytes(1 << 12), StandardCharsets.UTF_8)
                        : "";
            } finally {
                asked.destroyForcibly();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": can't be run (" + e.getMessage() + ")", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + file + " printed its version", e);
        }
    }

    /** How its command is called, {@code bao} or {@code vault}. */
    public String command() {
        return edition == Edition.OPENBAO ? "bao" : "vault";
    }

    /** The command's environment variable that ends so, such as {@code VAULT_TOKEN}. */
    public String variable(String end) {
        return command().toUpperCase(Locale.ROOT) + "_" + end;
    }

    /** Whether it unseals by AWS KMS without a plugin. Then it does so here too; otherwise by a static key. */
    public boolean sealsByKms() {
        return edition == Edition.VAULT || Version.parse(version).compareTo(Version.parse("2.7")) < 0;
    }

    /** Such as {@code Vault 1.14.8}. */
    @Override
    public String toString() {
        return edition + " " + version;
    }
}
