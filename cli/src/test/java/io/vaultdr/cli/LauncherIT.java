package io.vaultdr.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * {@code ./vault-dr}, {@code tools/setup} and {@code infra-cdk/app} in a copy of their own, on a machine that has the
 * tools which a test gives it.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LauncherIT {
    private static final Path ROOT = Path.of(System.getProperty("vaultdr.root"));
    private static final List<String> BASICS = List.of("awk", "bash", "cat", "df", "dirname", "find", "grep", "head",
            "id", "ln", "mkdir", "ps", "readlink", "rm", "sed", "sleep", "tee", "touch");
    private static final Instant BUILT = Instant.parse("2026-01-02T00:00:00Z");

    @TempDir
    private Path machine;
    private Path copy;
    private Path tools;
    private Path lock;

    /** A machine with every tool, and a copy of the project that is built. */
    @BeforeEach
    void prepare() throws IOException {
        copy = machine.resolve("copy");
        tools = Files.createDirectories(machine.resolve("tools"));
        lock = copy.resolve(".vault-dr/builder");
        for (String basic : BASICS) {
            tool(basic, "exec " + onThePath(basic) + " \"$@\"");
        }
        jdk("25.0.1");
        tool("node", "echo v22.1.0");
        tool("python3", "[ \"$1\" != -c ] || echo 3.12");
        tool("uname", "echo Linux");
        tool("pgrep", "");
        tool("mvn",
                """
                        case " $* " in *" --version "*) echo Apache Maven 3.9.9; exit ;; esac
                        echo class-path > cli/target/class-path
                        case " $* " in *" -Dassembly.skipAssembly "*) ;; *) echo > functions/target/vault-dr-functions.zip ;; esac
                        echo "[INFO] BUILD SUCCESS"
                        """);
        // The places where a machine keeps its JDKs are this machine's.
        String launcher = Files.readString(ROOT.resolve("vault-dr"));
        script(copy.resolve("vault-dr"), launcher.replaceAll("(?<=[ (])/(?=usr/lib|opt/|Library/)", machine + "/"));
        for (String file : List.of("cli/help.txt", "infra-cdk/app", "tools/built", "tools/setup", "tools/setup.py",
                "tools/requirements.txt")) {
            script(copy.resolve(file), Files.readString(ROOT.resolve(file)));
        }
        for (String file : List.of("pom.xml", ".vault-dr/venv/bin/python", "functions/target/vault-dr-functions.zip",
                "infra-cdk/target/class-path", "cli/target/cli.jar", "cli/target/class-path")) {
            script(copy.resolve(file), "");
        }
        try (Stream<Path> files = Files.walk(copy)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(BUILT.minusSeconds(60)));
            }
        }
        Files.setLastModifiedTime(copy.resolve("cli/target/class-path"), FileTime.from(BUILT));
    }

    @Test
    void buildsOnlyWhatChanged() throws Exception {
        assertEquals(new Run(0, "runs io.vaultdr.cli.Main status\n", ""), vaultDr("status"));

        changeASource();
        Run changed = vaultDr("status");
        assertAll(changed::toString, () -> assertEquals(0, changed.exit()),
                () -> assertTrue(changed.err().contains("sources changed, building")),
                () -> assertFalse(Files.isSymbolicLink(lock), "the lock is left"));

        assertEquals("", vaultDr("status").err());
    }

    /** Help has to be quick on a fresh clone, where a build takes minutes and tools may be missing. */
    @Test
    void explainsItselfWithoutToolOrBuild() throws Exception {
        changeASource();
        jdk("");
        Files.delete(tools.resolve("mvn"));
        for (String call : List.of("--help", "", "help", "-h")) {
            assertEquals(Run.of("--help"), vaultDr(call.split(" ")), call);
        }
        for (String call : List.of("status payments --help", "help status", "status -h")) {
            assertEquals(Run.of("status", "--help"), vaultDr(call.split(" ")), call);
        }
        assertEquals(Run.of("drill", "verify", "--help"), vaultDr("drill", "verify", "FILE", "--help"));
        assertEquals(Run.of("--version"), vaultDr("--version"));
        assertRefused("no command 'stauts'", vaultDr("stauts", "--help"));
        assertRefused("no command 'stauts'", vaultDr("stauts", "payments"));
    }

    @Test
    void buildsTheZipAndSetsUpServersOnlyForWhatUsesThem() throws Exception {
        Path zip = copy.resolve("functions/target/vault-dr-functions.zip");
        Files.delete(copy.resolve(".vault-dr/venv/bin/python"));
        Files.delete(tools.resolve("python3"));
        Files.delete(tools.resolve("node"));
        changeASource();
        assertEquals(0, vaultDr("config", "check").exit());
        assertFalse(Files.exists(zip), "a zip that is older than its sources is left");
        assertRefused("needs Node", vaultDr("config", "leftovers"));

        tool("node", "echo v22.1.0");
        Run app = ended(start(Map.of(), "sh", copy.resolve("infra-cdk/app").toString()));
        assertAll(app::toString, () -> assertEquals("runs io.vaultdr.infra.VaultDrApp\n", app.out()),
                () -> assertTrue(Files.exists(zip)));
        assertRefused("needs Python 3.10", vaultDr("rehearse"));
    }

    /** An empty version: there is no such tool. */
    @ParameterizedTest
    @CsvSource({
            "java,    '',     needs JDK 25; found: none.",
            "java,    21.0.5, needs JDK 25; found: JDK 21.0.5 (",
            "node,    '',     needs Node 20.0 or newer; found: none.",
            "node,    v18.20, needs Node 20.0 or newer; found: 18.20.",
            "mvn,     '',     needs Maven 3.8 or newer; found: none on the PATH.",
            "mvn,     3.6.3,  needs Maven 3.8 or newer; found: 3.6.3.",
            "python3, '',     needs Python 3.10 or newer with its venv module; found: no python3",
            "python3, 3.9,    needs Python 3.10 or newer with its venv module; found: Python 3.9 ("})
    void tellsInOneLineWhichToolIsMissingOrTooOld(String tool, String version, String message) throws Exception {
        changeASource();
        if (tool.equals("java")) {
            jdk(version);
        } else if (version.isEmpty()) {
            Files.delete(tools.resolve(tool));
        } else {
            tool(tool, "echo " + version);
        }
        assertRefused(message, vaultDr("rehearse"));
    }

    @Test
    void onlyWhatRunsFunctionsHereNeedsLinuxAndPgrep() throws Exception {
        Files.delete(tools.resolve("pgrep"));
        assertRefused("rehearse needs pgrep", vaultDr("rehearse", "--fast"));

        tool("uname", "echo Darwin");
        assertRefused("rehearse needs Linux; found: Darwin.", vaultDr("rehearse"));
        assertRefused("invoke needs Linux; found: Darwin.", vaultDr("invoke", "judge"));
        assertEquals(0, vaultDr("rehearse", "--list").exit());
        assertEquals(0, vaultDr("invoke", "judge", "--aws").exit());
        assertEquals(0, vaultDr("config", "check", "vault-dr.yaml").exit());
    }

    @Test
    void tellsThatItsFolderCannotBeWritten() throws Exception {
        changeASource();
        // Root, as whom tests may run, can write everywhere.
        tool("ln", "echo \"ln: failed to create symbolic link '$3': Permission denied\" >&2; exit 1");
        assertRefused("can't write " + copy.resolve(".vault-dr") + ": Permission denied.", vaultDr("status"));
    }

    @Test
    void takesOverFromABuildThatWasKilled() throws Exception {
        changeASource();
        Process killed = new ProcessBuilder("true").start();
        killed.waitFor();
        Files.createSymbolicLink(lock, Path.of(Long.toString(killed.pid())));

        Run run = vaultDr("status");

        assertEquals(0, run.exit(), run::toString);
        assertFalse(run.err().contains("another call"), run::toString);
    }

    @Test
    void aCallThatWaitedForABuildKeepsNobodyWaiting() throws Exception {
        changeASource();
        Files.createSymbolicLink(lock, Path.of(Long.toString(ProcessHandle.current().pid())));
        Process waiting = start(Map.of(), "bash", copy.resolve("vault-dr").toString(), "rehearse");
        try (BufferedReader err = waiting.errorReader()) {
            String message = String.valueOf(err.readLine());
            assertTrue(message.contains("another call is building"), message);

            Files.setLastModifiedTime(copy.resolve("cli/target/class-path"), FileTime.from(Instant.now()));
            Files.delete(lock);

            assertEquals(0, waiting.waitFor());
            assertNull(err.readLine(), "it says more");
        } finally {
            waiting.destroyForcibly();
        }
        assertFalse(Files.isSymbolicLink(lock), "the rehearsal holds the lock");
    }

    @Test
    void tellsThatThePackageIndexCannotBeReached() throws Exception {
        Map<String, String> offline = Map.of("VAULT_DR_PYTHON", ROOT.resolve(".vault-dr/venv/bin/python").toString(),
                "PIP_CONFIG_FILE", "/dev/null", "PIP_INDEX_URL", "http://127.0.0.1:1/simple", "PIP_RETRIES", "0");
        Run run = ended(start(offline, "bash", copy.resolve("tools/setup").toString()));
        assertRefused("the package index can't be reached. Check network", run);
    }

    private static void assertRefused(String message, Run run) {
        assertAll(run::toString, () -> assertEquals(2, run.exit()),
                () -> assertTrue(run.err().contains(message), message),
                () -> assertEquals(1, run.err().lines().count()));
    }

    private void changeASource() throws IOException {
        Path source = Files.createDirectories(copy.resolve("functions/src/main"));
        Files.setLastModifiedTime(source, FileTime.from(BUILT.plusSeconds(60)));
    }

    private Run vaultDr(String... arguments) throws Exception {
        return ended(start(Map.of(),
                Stream.concat(Stream.of("bash", copy.resolve("vault-dr").toString()), Stream.of(arguments))
                        .toArray(String[]::new)));
    }

    private Process start(Map<String, String> environment, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().put("PATH", tools.toString());
        builder.environment().put("HOME", machine.toString());
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** What a call said; none says so much that it would have to wait for its reader. */
    private static Run ended(Process process) throws Exception {
        try {
            int exit = process.waitFor();
            return new Run(exit, new String(process.getInputStream().readAllBytes()),
                    new String(process.getErrorStream().readAllBytes()));
        } finally {
            process.destroyForcibly();
        }
    }

    /** The machine's one JDK, whose {@code java} tells the class that it is to run; or none. */
    private Path jdk(String version) throws IOException {
        Path home = machine.resolve("usr/lib/jvm/jdk");
        Files.deleteIfExists(home.resolve("release"));
        if (!version.isEmpty()) {
            script(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
            script(home.resolve("bin/javac"), "");
            script(home.resolve("bin/java"), """
                    #!/bin/sh
                    while [ "${1#io.vaultdr.}" = "$1" ]; do shift; done
                    echo "runs $*"
                    """);
        }
        return home;
    }

    private void tool(String name, String text) throws IOException {
        Files.deleteIfExists(tools.resolve(name));
        script(tools.resolve(name), "#!/bin/sh\n" + text);
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static Path onThePath(String tool) {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(folder -> Path.of(folder, tool))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError(tool + " isn't on the PATH"));
    }
}
