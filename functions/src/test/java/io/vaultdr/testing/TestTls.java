package io.vaultdr.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate authority and a server certificate from it. {@code tls.py} makes them, in a tenth of the time that the
 * JDK's keytool takes.
 *
 * @param ca the authority's certificate, PEM
 * @param certificate the server's certificate, PEM
 * @param key the server's private key, PEM (PKCS #8)
 * @param keyStore the server's key and chain as PKCS #12, alias {@code server}
 * @param names the names that the certificate holds
 */
public record TestTls(Path ca, Path certificate, Path key, Path keyStore, List<String> names) {
    /** What opens {@link #keyStore}. */
    public static final String PASSWORD = "changeit";

    /**
     * Makes both in {@code directory}.
     *
     * @param names DNS names, and IP addresses written {@code ip:127.0.0.1}
     */
    public static TestTls in(Path directory, String... names) {
        return in(directory, 0, 30, names);
    }

    /** The same with a server certificate that ended five days ago. */
    public static TestTls ended(Path directory, String... names) {
        return in(directory, -10, -5, names);
    }

    private static TestTls in(Path directory, int began, int ends, String... names) {
        TestTls made = new TestTls(directory.resolve("ca.pem"), directory.resolve("server.pem"),
                directory.resolve("server-key.pem"), directory.resolve("server.p12"), List.of(names));
        try {
            Files.createDirectories(directory);
            make(directory, began, ends, names);
            made.store();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("read the certificates in " + directory, e);
        }
        return made;
    }

    private static void make(Path directory, int began, int ends, String... names) throws IOException {
        String program;
        try (InputStream in = Objects.requireNonNull(TestTls.class.getResourceAsStream("tls.py"))) {
            program = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> command = new ArrayList<>(List.of(Environment.program("python").toString(), "-c", program,
                directory.toString(), Integer.toString(began), Integer.toString(ends)));
        command.addAll(List.of(names));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IllegalStateException("tls.py failed: " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while tls.py ran", e);
        }
    }

    private void store() throws IOException, GeneralSecurityException {
        Certificate authority = read(ca);
        String encoded = Files.readString(key).replaceAll("-----.*-----|\\s", "");
        KeyStore server = KeyStore.getInstance("PKCS12");
        server.load(null, null);
        server.setCertificateEntry("ca", authority);
        server.setKeyEntry("server",
                KeyFactory.getInstance("EC")
                        .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(encoded))),
                PASSWORD.toCharArray(), new Certificate[] {read(certificate), authority});
        try (OutputStream out = Files.newOutputStream(keyStore)) {
            server.store(out, PASSWORD.toCharArray());
        }
    }

    private static Certificate read(Path pem) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(pem)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    /** The authority's certificate as PEM text. */
    public String caPem() {
        try {
            return Files.readString(ca);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Trusts the authority. */
    public SSLContext trust() {
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("ca", read(ca));
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, factory.getTrustManagers(), null);
            return context;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("trust " + ca, e);
        }
    }

    /** Listens on a free port of 127.0.0.1 with the server's certificate. */
    public ServerSocket listen() throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getServerSocketFactory().createServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    }
}
