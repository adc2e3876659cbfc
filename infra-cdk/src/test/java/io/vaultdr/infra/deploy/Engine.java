package io.vaultdr.infra.deploy;

import io.vaultdr.runtime.Json;
import io.vaultdr.testing.Environment;
import io.vaultdr.testing.Eventually;
import io.vaultdr.testing.Ports;
import io.vaultdr.testing.ServerProcess;

import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

/**
 * ministack as an AWS account on a loopback port, and CDK's own command line that deploys to it. Both end with this
 * JVM.
 */
final class Engine implements AutoCloseable {
    private static final Path CDK = Path.of(System.getProperty("vaultdr.root", ".."), "infra-cdk",
            "src/test/node/cdk-loaded-once.js");
    private static final Pattern END = Pattern.compile("\nexit status (\\d+)\n");
    private static final Duration COMMAND = Duration.ofMinutes(5);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Path directory;
    private final String account;
    private final URI endpoint;
    private final ServerProcess process;
    private final Process cdk;

    /** What a command line said, and how it ended. */
    record Run(int exit, String output) {}

    private Engine(Path directory, String account) {
        this.directory = directory;
        this.account = account;
        int port = Ports.free();
        this.endpoint = URI.create("http://127.0.0.1:" + port);
        this.process = ServerProcess.start(List.of(Environment.engine().toAbsolutePath().toString()),
                Map.of("BIND_HOST", "127.0.0.1", "GATEWAY_PORT", Integer.toString(port), "MINISTACK_ACCOUNT_ID",
                        account,
                        // Nothing else listens, and no function runs.
                        "IOT_MTLS_ENABLED", "0", "SFTP_ENABLED", "0", "LAMBDA_STRICT", "1", "TMPDIR",
                        directory.toAbsolutePath().toString()),
                directory.resolve("engine.log"));
        this.cdk = commandLine();
    }

    private Process commandLine() {
        ProcessBuilder builder = new ProcessBuilder("node", CDK.toAbsolutePath().toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("cdk.log").toFile());
        builder.environment()
                .putAll(Map.of("AWS_ENDPOINT_URL", endpoint.toString(), "AWS_ACCESS_KEY_ID", account,
                        "AWS_SECRET_ACCESS_KEY", "test", "AWS_REGION", "eu-west-1", "AWS_EC2_METADATA_DISABLED", "true",
                        "HOME", directory.toAbsolutePath().toString(), "CDK_DISABLE_CLI_TELEMETRY", "true", "NO_PROXY",
                        "127.0.0.1"));
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An empty account that answers; its files are in {@code directory}. */
    static Engine start(Path directory, String account) {
        Engine engine = new Engine(directory, account);
        Eventually.await("ministack answers", Duration.ofSeconds(60), () -> {
            if (!engine.process.alive()) {
                throw new AssertionError("ministack ended: " + engine.process.tail());
            }
            try {
                return engine.send("GET", "s3", "us-east-1", "/_ministack/health", "").statusCode() == 200;
            } catch (UncheckedIOException e) {
                if (e.getCause() instanceof ConnectException) {
                    return false;
                }
                throw e;
            }
        });
        return engine;
    }

    /** Runs {@code cdk} as somebody who is signed in to the account. */
    Run cdk(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addAll(List.of("--ci", "--no-notices", "--no-color"));
        int before = output().length();
        try {
            cdk.outputWriter().append(Json.MAPPER.writeValueAsString(command)).append('\n').flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Eventually.get("cdk " + arguments[0] + " ends", COMMAND, () -> {
            String output = output().substring(before);
            if (!cdk.isAlive()) {
                throw new AssertionError("cdk ended: " + output);
            }
            return END.matcher(output)
                    .results()
                    .findFirst()
                    .map(end -> new Run(Integer.parseInt(end.group(1)), output));
        });
    }

    private String output() {
        try {
// Not readString, which refuses a character that is half written.
            return new String(Files.readAllBytes(directory.resolve("cdk.log")), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Calls CloudFormation; gives the elements called {@code element} of its answer. */
    List<Element> cloudFormation(String region, Map<String, String> parameters, String element) {
        String form = parameters.entrySet()
                .stream()
                .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return elements(send("POST", "cloudformation", region, "/", form).body(), element);
    }

    /** The elements called {@code name} of a document. */
    static List<Element> elements(String xml, String name) {
        try {
            NodeList found = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)))
                    .getElementsByTagName(name);
            return IntStream.range(0, found.getLength()).mapToObj(n -> (Element) found.item(n)).toList();
        } catch (ParserConfigurationException | org.xml.sax.SAXException e) {
            throw new AssertionError(xml, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The text of the first element called {@code name} in {@code parent}; empty: there is none. */
    static String text(Element parent, String name) {
        NodeList found = parent.getElementsByTagName(name);
        return found.getLength() == 0 ? "" : found.item(0).getTextContent();
    }

    /** Any call of a service's API. */
    HttpResponse<String> send(String method, String service, String region, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(endpoint.resolve(path))
                .method(method, BodyPublishers.ofString(body))
                // It knows by this who is called where, and checks no signature.
                .header("Authorization",
                        "AWS4-HMAC-SHA256 Credential=%s/20260101/%s/%s/aws4_request, SignedHeaders=host, Signature=0"
                                .formatted(account, region, service))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .timeout(Duration.ofSeconds(30))
                .build();
        try {
            return HTTP.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        cdk.destroyForcibly();
        process.close();
    }
}
