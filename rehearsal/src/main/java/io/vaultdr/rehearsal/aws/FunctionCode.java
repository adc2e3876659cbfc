package io.vaultdr.rehearsal.aws;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.api.client.AWSLambda;
import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;

import io.vaultdr.handler.JudgeHandler;
import io.vaultdr.rehearsal.aws.function.ClassTraining;
import io.vaultdr.rehearsal.aws.function.PermissionInterceptor;
import io.vaultdr.runtime.Directories;
import io.vaultdr.testing.Moto;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The class path of functions: first Lambda's runtime interface client, then the jars of the zip, then the classes of
 * the rehearsal that run in the same JVM.
 *
 * <p>
 * Code that is kept for the next rehearsal has an archive of its loaded classes. Without it, the starts of a dozen JVMs
 * on two cores would take most of a rehearsal's time.
 *
 * @see <a href="https://openjdk.org/jeps/514">JEP 514, Ahead-of-Time Command-Line Ergonomics</a>
 */
final class FunctionCode {
    /** The JVM arguments on which an archive depends: the collector of one core, and no warnings of native access. */
    static final List<String> ARGUMENTS = List.of("-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED");

    /** Code that isn't used for this long is deleted. */
    private static final Duration KEPT = Duration.ofDays(1);

    private static final Duration TRAINING = Duration.ofMinutes(2);

    /** No functions are called during a training. */
    private static final int NO_LAMBDA = 9;

    private static final List<Class<?>> COMPANIONS = List.of(PermissionInterceptor.class, ClassTraining.class);

    private final Path directory;

    /** Starts the JVM that makes an archive. */
    private final ProcessStarter training;

    /** The JVM's arguments for each zip. */
    private final Map<Path, List<String>> arguments = new ConcurrentHashMap<>();

    /** Keeps code and its archive in {@code directory}. */
    FunctionCode(Path directory, ProcessStarter training) {
        this.directory = directory;
        this.training = training;
    }

    /**
     * Unpacks the code of {@code functions} before they start.
     *
     * @param templates applies the templates to the AWS of a class training
     */
    void prepare(Collection<FunctionSpec> functions, Consumer<SdkClients> templates) {
        // The settings of this function name everything that a failover needs.
        Optional<FunctionSpec> judge = functions.stream()
                .filter(it -> it.handler().startsWith(JudgeHandler.class.getName()))
                .findFirst();
        functions.stream()
                .map(FunctionSpec::code)
                .distinct()
                .forEach(zip -> arguments.computeIfAbsent(zip, it -> unpack(it, judge, templates)));
    }

    /**
     * The JVM's arguments for the code in {@code zip}.
     *
     * @throws UncheckedIOException if it isn't a zip with {@code lib/*.jar}, or the disk is full
     */
    List<String> arguments(Path zip) {
        return arguments.computeIfAbsent(zip, it -> unpack(it, Optional.empty(), _ -> {}));
    }

    private List<String> unpack(Path zip, Optional<FunctionSpec> trained, Consumer<SdkClients> templates) {
        try {
            Files.createDirectories(directory);
            // Two rehearsals at the same time make it only once.
            try (FileChannel file = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE); var _ = file.lock()) {
                Path code = directory.resolve("code-" + key(zip));
                if (!Files.exists(code)) {
                    deleteOld();
                    Path half = Files.createTempDirectory(directory, "half-");
                    unzip(zip, half);
                    packCompanions(half.resolve("companions.jar"));
                    Files.move(half, code, StandardCopyOption.ATOMIC_MOVE);
                }
                Files.setLastModifiedTime(code, FileTime.from(Instant.now()));
                List<String> classPath = List.of("-cp", classPath(code));
                Path archive = code.resolve("classes.aot");
                if (!Files.exists(archive) && trained.isPresent()) {
                    train(archive, classPath, trained.get(), templates);
                }
                return Files.exists(archive)
                        ? Stream.concat(Stream.of("-XX:AOTCache=" + archive, "-Xlog:aot*=off"), classPath.stream())
                                .toList()
                        : classPath;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("can't unpack " + zip + ", expected a zip with lib/*.jar", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while classes were archived", e);
        }
    }

    /** A checksum of everything on which an archive depends: the zip, the companions and the JVM. */
    private static String key(Path zip) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(Files.readAllBytes(zip));
        for (Class<?> type : COMPANIONS) {
            checksum.update(bytes(type));
        }
        checksum.update((System.getProperty("java.home") + Runtime.version()).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue());
    }

    private static String classPath(Path code) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (Class<?> type : List.of(AWSLambda.class, PojoSerializer.class, Context.class)) {
            try {
                jars.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()));
            } catch (URISyntaxException e) {
                throw new IllegalStateException(e);
            }
        }
        try (Stream<Path> lib = Files.list(code.resolve("lib"))) {
            lib.sorted().forEach(jars::add);
        }
        jars.add(code.resolve("companions.jar"));
        return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Loads the classes in a JVM that archives them when it ends. Where that fails, functions run without an archive
     * and start more slowly; {@code training.log} says why.
     */
    private void train(Path archive, List<String> classPath, FunctionSpec trained, Consumer<SdkClients> templates)
            throws IOException, InterruptedException {
        Path code = archive.resolveSibling("");
        Path scratch = Files.createTempDirectory(code, "training-");
        Path half = scratch.resolve("half.aot");
        try (Moto.Server aws = Moto.server(scratch, NO_LAMBDA);
                SdkClients clients = new SdkClients(aws.endpoint(), "training")) {
            templates.accept(clients);
            List<String> command = new ArrayList<>(
                    List.of(java(), "-XX:TieredStopAtLevel=1", "-XX:AOTCacheOutput=" + half,
                            // The empty file makes every look-up of a server fail at once.
                            "-Djdk.net.hosts.file=" + Files.writeString(scratch.resolve("hosts"), "")));
            command.addAll(ARGUMENTS);
            command.addAll(classPath);
            command.add(ClassTraining.class.getName());
            ProcessBuilder builder = new ProcessBuilder(command).directory(code.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(code.resolve("training.log").toFile());
            builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
            builder.environment().putAll(trained.environment());
            builder.environment().putAll(Sandbox.lambdaEnvironment(trained, "training", aws.endpoint()));
            Process process = training.start(builder);
            if (!process.waitFor(TRAINING)) {
                process.destroyForcibly();
            } else if (process.exitValue() == 0 && Files.exists(half)) {
                Files.move(half, archive, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Directories.delete(scratch);
        }
    }

    /** The program that runs functions. */
    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private void deleteOld() throws IOException {
        FileTime oldest = FileTime.from(Instant.now().minus(KEPT));
        List<Path> all;
        try (Stream<Path> files = Files.list(directory)) {
            all = files.filter(it -> it.getFileName().toString().matches("(code|half)-.*")).toList();
        }
        for (Path code : all) {
            if (Files.getLastModifiedTime(code).compareTo(oldest) < 0) {
                Directories.delete(code);
            }
        }
    }

    private static void unzip(Path zip, Path directory) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(zip))) {
            for (ZipEntry entry; (entry = in.getNextEntry()) != null;) {
                Path file = directory.resolve(entry.getName()).normalize();
                if (!entry.isDirectory() && file.startsWith(directory)) {
                    Files.createDirectories(file.resolveSibling("."));
                    Files.copy(in, file);
                }
            }
        }
    }

    /** Packs the companions, with the file by which the SDK finds the interceptor. */
    private static void packCompanions(Path jar) throws IOException {
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> type : COMPANIONS) {
                out.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
                out.write(bytes(type));
            }
            out.putNextEntry(new JarEntry("software/amazon/awssdk/global/handlers/execution.interceptors"));
            out.write(PermissionInterceptor.class.getName().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static byte[] bytes(Class<?> type) throws IOException {
        try (InputStream code = Objects.requireNonNull(type.getResourceAsStream(type.getSimpleName() + ".class"))) {
            return code.readAllBytes();
        }
    }
}
