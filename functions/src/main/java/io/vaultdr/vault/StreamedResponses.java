package io.vaultdr.vault;

import io.vaultdr.model.Secret;

import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Reads long answers, such as a snapshot, with Apache HttpCore. The JDK's clients don't fit: {@code java.net.http}
 * passes each 16 KiB from one thread to another, which doubles the processor time. {@code HttpURLConnection} has one
 * time-out for the first byte and for all later ones, and can't be closed during a read.
 *
 * @param parameters the server's name for the handshake
 */
record StreamedResponses(SSLContext context, SSLParameters parameters, HttpVaultClients.Limits limits) {
    private static final Http1Config HTTP = Http1Config.custom()
            .setBufferSize(256 * 1024)
            .setMaxLineLength(8 * 1024)
            .setMaxHeaderCount(100)
            .build();

    /**
     * An answer whose body is still being received.
     *
     * @param body throws if the answer breaks off or stalls; ends the connection when it is closed
     */
    record Answer(int status, Optional<String> location, InputStream body) {}

    /**
     * {@code GET target}, on a new connection. Doesn't follow redirections. The caller limits the wait for the answer's
     * head: it interrupts this call, which must be on a virtual thread.
     *
     * @param stall how long the body may make no progress
     * @throws HttpConnectTimeoutException if there is no connection in time
     * @throws IOException if the answer isn't HTTP
     */
    Answer get(URI target, Secret token, Duration stall) throws IOException {
        ClassicHttpRequest request = new BasicClassicHttpRequest("GET", target.getRawPath());
        request.setHeader("Host", target.getRawAuthority());
        request.setHeader("X-Vault-Token", token.reveal());
        request.setHeader("Connection", "close");
        Socket socket = new Socket();
        try {
            DefaultBHttpClientConnection http = new DefaultBHttpClientConnection(HTTP);
            http.bind(connected(socket, target));
            http.sendRequestHeader(request);
            http.flush();
            ClassicHttpResponse response = http.receiveResponseHeader();
            if (response == null) {
                throw new ProtocolException("no answer");
            }
            http.receiveResponseEntity(response);
            return new Answer(response.getCode(),
                    Optional.ofNullable(response.getFirstHeader("Location")).map(Header::getValue),
                    new StallGuard(response.getEntity().getContent(), socket, stall));
        } catch (HttpException e) {
            socket.close();
            // Not as the cause, because it quotes what the server sent.
            throw new ProtocolException("no HTTP");
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** Connects {@code socket}, and puts TLS on top if {@code target} asks for it. */
    private Socket connected(Socket socket, URI target) throws IOException {
        boolean secure = "https".equals(target.getScheme());
        int port = target.getPort() >= 0 ? target.getPort() : secure ? 443 : 80;
        InetSocketAddress address = new InetSocketAddress(target.getHost(), port);
        try {
            socket.connect(address, Math.toIntExact(limits.connect().toMillis()));
        } catch (SocketTimeoutException e) {
            throw new HttpConnectTimeoutException(e.getMessage());
        }
        if (!secure) {
            return socket;
        }
        var tls = (SSLSocket) context.getSocketFactory().createSocket(socket, address.getHostString(), port, true);
        SSLParameters checked = tls.getSSLParameters();
        checked.setEndpointIdentificationAlgorithm("HTTPS");
        if (parameters.getServerNames() != null) {
            checked.setServerNames(parameters.getServerNames());
        }
        tls.setSSLParameters(checked);
        tls.setSoTimeout(Math.toIntExact(limits.answer().toMillis()));
        tls.startHandshake();
        tls.setSoTimeout(0);
        return tls;
    }
}
