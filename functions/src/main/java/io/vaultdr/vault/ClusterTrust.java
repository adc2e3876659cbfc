package io.vaultdr.vault;

import io.vaultdr.model.Failure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Which servers a cluster's client trusts.
 *
 * @param caPem the certificates of the only authorities that are trusted; empty: those that Java trusts
 * @param serverName the DNS name that the certificate has to hold, whatever host the node's address names; empty: that
 * host
 */
record ClusterTrust(Optional<String> caPem, Optional<String> serverName) {
    static final int DNS_NAME = 2;
    static final int IP_ADDRESS = 7;

    /** The context for {@code java.net.http}. */
    SSLContext context() {
        return context(_ -> {});
    }

    /** The same. It gives each server's certificate to {@code shown} before it checks it. */
    SSLContext context(Consumer<X509Certificate> shown) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new ServerTrust(authorities(), serverName, shown)}, null);
            return context;
        } catch (CertificateException e) {
            throw new Failure.Terminal("read the cluster's CA", "not a PEM certificate",
                    "Let ca in the configuration name a file with the CA's certificate, BEGIN and END lines included",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this runtime has no TLS", e);
        }
    }

    /** Parameters that send the server name in the handshake (SNI). Without one, the host's name is sent. */
    SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters();
        serverName.ifPresent(name -> parameters.setServerNames(List.of(indicated(name))));
        return parameters;
    }

    private static SNIHostName indicated(String name) {
        try {
            return new SNIHostName(name);
        } catch (IllegalArgumentException e) {
            throw new Failure.Terminal("read the cluster's server name", "'" + name + "' is no DNS name",
                    "Set serverName to a DNS name that the servers' certificates hold", e);
        }
    }

    private X509ExtendedTrustManager authorities() throws GeneralSecurityException, IOException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(caPem.isPresent() ? keyStore(caPem.get()) : null);
        return Arrays.stream(factory.getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .map(X509ExtendedTrustManager.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private static KeyStore keyStore(String pem) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        Collection<? extends Certificate> certificates = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
        if (certificates.isEmpty()) {
            throw new CertificateException("no certificate");
        }
        int number = 0;
        for (Certificate certificate : certificates) {
            trusted.setCertificateEntry("ca" + number++, certificate);
        }
        return trusted;
    }

    /**
     * Trusts a chain to the authorities. With a server name, the first certificate must hold exactly that name: the
     * JDK's own check would also accept the host of the address.
     */
    private static final class ServerTrust extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager authorities;
        private final Optional<String> name;
        private final Consumer<X509Certificate> shown;

        ServerTrust(X509ExtendedTrustManager authorities, Optional<String> name, Consumer<X509Certificate> shown) {
            this.authorities = authorities;
            this.name = name.map(it -> it.toLowerCase(Locale.ROOT));
            this.shown = shown;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            checkServerTrusted(chain, type, (Socket) null);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
                throws CertificateException {
            shown.accept(chain[0]);
            // Without the connection the JDK doesn't check the host.
            authorities.checkServerTrusted(chain, type, name.isPresent() ? null : engine);
            checkName(chain[0]);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
                throws CertificateException {
            shown.accept(chain[0]);
            authorities.checkServerTrusted(chain, type, name.isPresent() ? null : socket);
            checkName(chain[0]);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("a client doesn't check the certificates of clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.getAcceptedIssuers();
        }

        private void checkName(X509Certificate certificate) throws CertificateException {
            if (name.isPresent() && names(certificate, Set.of(DNS_NAME)).stream()
                    .noneMatch(it -> matches(it.toLowerCase(Locale.ROOT), name.get()))) {
                throw new CertificateException("the certificate doesn't hold the name " + name.get());
            }
        }

        /** RFC 6125: a wildcard stands for exactly the left-most label. */
        private static boolean matches(String pattern, String name) {
            int dot = name.indexOf('.');
            return pattern.equals(name) || (pattern.startsWith("*.") && dot > 0 && pattern.indexOf('.', 2) > 0
                    && pattern.substring(1).equals(name.substring(dot)));
        }
    }

    /** The certificate's alternative names of these types; none if they can't be read. */
    static List<String> names(X509Certificate certificate, Set<Integer> types) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(it -> types.contains((Integer) it.getFirst()))
                            .map(it -> String.valueOf(it.get(1)))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
