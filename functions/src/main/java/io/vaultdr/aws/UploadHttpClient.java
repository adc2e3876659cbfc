package io.vaultdr.aws;

import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends large bodies in large pieces and leaves other requests to the SDK's own client. That one sends pieces of 4 KiB,
 * which become small TLS records and cost two and a half times the processor time (docs/bench-snapshot.md). It also
 * can't end a call whose connection is dead.
 */
final class UploadHttpClient implements SdkHttpClient {
    private static final long LARGE = 1024 * 1024;

    /** With what TLS adds, a piece fits into one batch of a {@link BatchingSocket}. */
    private static final int PIECE = 240 * 1024;
    private static final String LENGTH = "Content-Length";

    private final SdkHttpClient others;
    private final Duration connect;
    private final Duration read;

    /** One for each factory, because Java reuses a connection only with the same factory. */
    private final Map<SSLSocketFactory, SSLSocketFactory> sockets = new ConcurrentHashMap<>();

    /**
     * A client for large bodies.
     *
     * @param others for all other requests
     * @param connect time-out of connecting
     * @param read time-out of each read
     */
    UploadHttpClient(SdkHttpClient others, Duration connect, Duration read) {
        this.others = others;
        this.connect = connect;
        this.read = read;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        long length = request.httpRequest().firstMatchingHeader(LENGTH).map(Long::parseLong).orElse(0L);
        Optional<ContentStreamProvider> body = request.contentStreamProvider();
        return body.isPresent() && length >= LARGE
                ? new Upload(request.httpRequest(), body.get(), length)
                : others.prepareRequest(request);
    }

    @Override
    public String clientName() {
        return others.clientName();
    }

    @Override
    public void close() {
        others.close();
    }

    private final class Upload implements ExecutableHttpRequest {
        private final SdkHttpRequest request;
        private final ContentStreamProvider body;
        private final long length;
        private volatile Optional<HttpURLConnection> connection = Optional.empty();
        private volatile boolean aborted;

        private Upload(SdkHttpRequest request, ContentStreamProvider body, long length) {
            this.request = request;
            this.body = body;
            this.length = length;
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            HttpURLConnection http = open();
            connection = Optional.of(http);
            try {
                send(http);
                return answer(http);
            } catch (RuntimeException e) {
                // The connection was closed while it was used.
                if (aborted) {
                    throw new IOException("the call was given up", e);
                }
                throw e;
            }
        }

        private void send(HttpURLConnection http) throws IOException {
            try (OutputStream out = http.getOutputStream(); InputStream in = body.newStream()) {
                byte[] piece = new byte[PIECE];
                for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                    out.write(piece, 0, count);
                }
            } catch (ProtocolException e) {
                // The server refused instead of sending "100 Continue". Its answer is the result.
                if (http.getResponseCode() < HttpURLConnection.HTTP_MULT_CHOICE) {
                    throw e;
                }
            }
        }

        private HttpURLConnection open() throws IOException {
            var http = (HttpURLConnection) request.getUri().toURL().openConnection();
            if (http instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(sockets.computeIfAbsent(https.getSSLSocketFactory(), UploadSockets::new));
            }
            http.setConnectTimeout((int) connect.toMillis());
            http.setReadTimeout((int) read.toMillis());
            http.setRequestMethod(request.method().name());
            http.setInstanceFollowRedirects(false);
            http.setDoOutput(true);
            http.setFixedLengthStreamingMode(length);
            request.forEachHeader((name, values) -> values.forEach(value -> http.addRequestProperty(name, value)));
            return http;
        }

        private static HttpExecuteResponse answer(HttpURLConnection http) throws IOException {
            Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            http.getHeaderFields().forEach((name, values) -> {
                // The status line has no name.
                if (name != null) {
                    headers.put(name, new ArrayList<>(values));
                }
            });
            int status = http.getResponseCode();
            InputStream content = status < HttpURLConnection.HTTP_BAD_REQUEST
                    ? http.getInputStream()
                    : http.getErrorStream();
            HttpExecuteResponse.Builder answer = HttpExecuteResponse.builder()
                    .response(SdkHttpResponse.builder()
                            .statusCode(status)
                            .statusText(http.getResponseMessage())
                            .headers(headers)
                            .build());
            return content == null
                    ? answer.build()
                    : answer.responseBody(AbortableInputStream.create(content, http::disconnect)).build();
        }

        @Override
        public void abort() {
            aborted = true;
            connection.ifPresent(HttpURLConnection::disconnect);
        }
    }
}
