package io.vaultdr.vault;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * The result of a TLS handshake that was made only to check the server.
 *
 * @param shown the server's certificate; empty if the port has no TLS
 * @param refused why our clients would refuse the server; empty if they wouldn't
 */
record Handshake(Optional<Shown> shown, Optional<SSLException> refused) {
    private static final int ALERT_MILLIS = 1_000;

    /** The contents of a certificate. */
    record Shown(List<String> names, String authority, Instant from, Instant until) {
        private static Shown of(X509Certificate certificate) {
            return new Shown(ClusterTrust.names(certificate, Set.of(ClusterTrust.DNS_NAME, ClusterTrust.IP_ADDRESS)),
                    certificate.getIssuerX500Principal().getName(), certificate.getNotBefore().toInstant(),
                    certificate.getNotAfter().toInstant());
        }
    }

    /**
     * Makes a handshake with the same trust and server name as our clients.
     *
     * @param host the name that the certificate must hold if {@code trust} has no server name
     * @param limit for the connection, and for each of the server's answers
     * @throws IOException if the connection fails, or the server closes it or doesn't answer
     */
    static Handshake with(InetAddress address, String host, int port, ClusterTrust trust, Duration limit)
            throws IOException {
        List<Shown> shown = new ArrayList<>();
        SSLContext context = trust.context(certificate -> shown.add(Shown.of(certificate)));
        try (Socket plain = new Socket()) {
            int millis = Math.toIntExact(limit.toMillis());
            plain.connect(new InetSocketAddress(address, port), millis);
            plain.setSoTimeout(millis);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
                socket.setSSLParameters(parameters(trust, host));
                socket.startHandshake();
                return new Handshake(shown.stream().findFirst(), Optional.empty());
            } catch (SSLException e) {
                if (shown.isEmpty() && e.getCause() instanceof EOFException hungUp) {
                    throw hungUp;
                }
                return new Handshake(shown.stream().findFirst(), Optional.of(e));
            }
        }
    }

    /** Whether a connection failed because the server demands a client certificate. */
    static boolean lacksCertificate(@Nullable Throwable cause) {
        return cause != null && ((cause instanceof SSLException
                && String.valueOf(cause.getMessage()).contains("certificate_required"))
                || lacksCertificate(cause.getCause()));
    }

    /**
     * Checks whether a server that closed the connection demands a client certificate. With TLS 1.3 it says so after
     * the handshake, and a client that is already writing may only see a broken pipe. So this check only reads.
     */
    static boolean demandsCertificate(URI server, HttpClient like) {
        if (!"https".equals(server.getScheme())) {
            return false;
        }
        try (SSLSocket socket = (SSLSocket) like.sslContext().getSocketFactory().createSocket()) {
            socket.setSSLParameters(like.sslParameters());
            socket.connect(new InetSocketAddress(server.getHost(), server.getPort() < 0 ? 443 : server.getPort()),
                    ALERT_MILLIS);
            socket.setSoTimeout(ALERT_MILLIS);
            var _ = socket.getInputStream().read();
            return false;
        } catch (IOException e) {
            return lacksCertificate(e);
        }
    }

    private static SSLParameters parameters(ClusterTrust trust, String host) {
        SSLParameters parameters = trust.parameters();
        if (trust.serverName().isEmpty()) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            if (host.chars().anyMatch(Character::isLetter) && !host.contains(":")) {
                parameters.setServerNames(List.of(new SNIHostName(host)));
            }
        }
        return parameters;
    }
}
