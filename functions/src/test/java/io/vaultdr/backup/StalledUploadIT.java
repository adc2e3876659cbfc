package io.vaultdr.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vaultdr.aws.AwsClients;
import io.vaultdr.backup.Transfer.Result;
import io.vaultdr.model.Failure;
import io.vaultdr.runtime.Deadline;
import io.vaultdr.snapshot.Archive;
import io.vaultdr.snapshot.Archives;
import io.vaultdr.snapshot.Snapshots;
import io.vaultdr.snapshot.Uploads;
import io.vaultdr.testing.TestTls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** A link that dies in the middle of a part: nothing is read any more, and nothing closed. */
class StalledUploadIT {
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final Clock CLOCK = Clock.systemUTC();

    private final SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
    private final Queue<Socket> stalled = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path directory = Path.of("unset");
    private Optional<ServerSocket> server = Optional.empty();

    @BeforeEach
    void listen() throws IOException, GeneralSecurityException {
        TestTls tls = TestTls.in(directory.resolve("tls"), "ip:127.0.0.1");
        HttpsURLConnection.setDefaultSSLSocketFactory(tls.trust().getSocketFactory());
        ServerSocket listening = tls.listen();
        // So small that no part fits on the way.
        listening.setReceiveBufferSize(64 * 1024);
        server = Optional.of(listening);
        Thread.ofPlatform().daemon().start(() -> stall(listening));
    }

    @AfterEach
    void stop() throws IOException {
        HttpsURLConnection.setDefaultSSLSocketFactory(usual);
        server.orElseThrow().close();
        for (Socket socket : stalled) {
            socket.close();
        }
    }

    @Test
    void endsWithItsLimitAndHoldsNoOtherBucketUp() {
        byte[] archive = Archives.sound(3 * Spool.PART).stored();
        Uploads dead = new Stalled(client());
        UploadsInMemory healthy = new UploadsInMemory();
        Deadline deadline = new Deadline(CLOCK, CLOCK.instant().plusSeconds(40));
        try (Transfer transfer = new Transfer(List.of(dead, healthy), "archives/payments", directory, deadline)) {
            assertInstanceOf(Archive.Sound.class, transfer.receive(() -> new ByteArrayInputStream(archive)));

            List<Result> results = transfer.commit(Snapshots.taken(CLOCK.instant(), Optional.empty(), 1));

            var failed = assertInstanceOf(Result.Failed.class, results.getFirst());
            assertTrue(failed.why().contains("the part's limit"), failed::why);
            assertEquals(new Result.Committed(), results.getLast());
        }
        assertArrayEquals(archive, healthy.archive());
    }

    private S3Client client() {
        String endpoint = "aws.endpointUrl";
        Optional<String> previous = Optional.ofNullable(System.getProperty(endpoint));
        System.setProperty(endpoint, "https://127.0.0.1:" + server.orElseThrow().getLocalPort());
        try {
            return new AwsClients(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                    .s3("eu-west-1");
        } finally {
            previous.ifPresentOrElse(value -> System.setProperty(endpoint, value),
                    () -> System.clearProperty(endpoint));
        }
    }

    /** Sends parts as the bucket's adapter does, with a limit that a test can wait for. */
    private static final class Stalled extends UploadsInMemory {
        private final S3Client s3;

        Stalled(S3Client s3) {
            this.s3 = s3;
        }

        @Override
        Part put(int number, Content content) {
            AtomicBoolean inTheMiddle = new AtomicBoolean();
            // On a busy machine the limit may come before the first byte: then nothing stalled yet.
            while (!inTheMiddle.get()) {
                send(number, content, inTheMiddle);
            }
            throw new Failure.OutcomeUnknown("send", "the part's limit", "Again");
        }

        private void send(int number, Content content, AtomicBoolean inTheMiddle) {
            try {
                s3.uploadPart(
                        r -> r.bucket("snapshots")
                                .key("archive")
                                .uploadId("upload")
                                .partNumber(number)
                                .overrideConfiguration(it -> it.apiCallTimeout(LIMIT)),
                        RequestBody.fromContentProvider(ContentStreamProvider.fromInputStreamSupplier(() -> {
                            inTheMiddle.set(true);
                            return content.source().get();
                        }), content.length(), "application/octet-stream"));
            } catch (ApiCallTimeoutException e) {
                assertTrue(!Thread.currentThread().isInterrupted());
                return;
            }
            throw new AssertionError("nobody answers");
        }
    }

    private void stall(ServerSocket listening) {
        try {
            while (true) {
                Socket socket = listening.accept();
                Thread.ofPlatform().daemon().start(() -> readHead(socket));
            }
        } catch (SocketException e) {
            // The test is over.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readHead(Socket socket) {
        try {
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    socket.close();
                    return;
                }
                head.append((char) next);
            }
            stalled.add(socket);
            socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            // Given up before the head was there.
        }
    }
}
