package io.dsfm.archive.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dsfm.ratis.stored.archive.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Talks to a server on loopback that stands for S3 and for SSO. The build hides the user's own AWS settings. */
final class S3StoreTest {

    private static final String KEYS = "aws_access_key_id = made-up\naws_secret_access_key = made-up-too\n";
    private static final String SSO = """
            sso_session = work
            sso_account_id = 111122223333
            sso_role_name = archive
            [sso-session work]
            sso_start_url = https://sso.example.org/start
            sso_region = eu-west-1
            """;

    @TempDir
    private Path directory;

    private HttpServer server;
    private Map<String, String> properties = Map.of();
    private final List<String> signatures = new CopyOnWriteArrayList<>();
    private final List<Integer> parts = new CopyOnWriteArrayList<>();
    private volatile int sentBytesMax = Integer.MAX_VALUE;
    private volatile boolean ignoresRanges;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        properties.keySet().forEach(System::clearProperty);
    }

    private void answer(HttpExchange exchange) throws IOException {
        int received = exchange.getRequestBody().readAllBytes().length;
        String uri = exchange.getRequestURI().toString();
        String range = exchange.getRequestHeaders().getFirst("Range");
        signatures.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
        String body = "0123456789";
        if (uri.startsWith("/federation/credentials")) {
            body = """
                    {"roleCredentials": {"accessKeyId": "from-sso", "secretAccessKey": "s", "sessionToken": "t", "expiration": 9000000000000}}""";
        } else if (uri.contains("list-type")) {
            body = "<ListBucketResult><Contents><Key>a/log/1</Key></Contents></ListBucketResult>";
        } else if (uri.contains("partNumber")) {
            parts.add(received);
        } else if (uri.contains("upload")) {
            body = "<Result><UploadId>1</UploadId></Result>";
        } else if (range != null && !ignoresRanges) {
            int first = Integer.parseInt(range.replaceAll("\\D", ""));
            exchange.getResponseHeaders().add("Content-Range", "bytes " + first + "-9/10");
            body = body.substring(first);
        }
        exchange.sendResponseHeaders(200, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8), 0, Math.min(sentBytesMax, body.length()));
        exchange.getResponseBody().flush();
        exchange.getResponseBody().close(); // throws for a short body, and the server then closes the connection
    }

    private ObjectStore open(String profile, String settings) throws Exception {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        Path config = Files.writeString(
                directory.resolve("config"),
                "[profile site]\nregion = ap-south-1\nendpoint_url = " + endpoint + "\n" + settings);
        properties = Map.of(
                "aws.configFile",
                config.toString(),
                "aws.sharedCredentialsFile",
                directory.resolve("none").toString(),
                "aws.profile",
                profile,
                "aws.endpointUrl",
                endpoint,
                "aws.disableEc2Metadata",
                "true",
                "aws.maxAttempts",
                "1");
        properties.forEach(System::setProperty);
        return new S3Provider().open("bucket", "a/");
    }

    private static String read(ObjectStore store, long offset) throws IOException {
        try (InputStream in = store.get("object", offset)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void aResponseThatEndsEarlyIsANetworkFault() throws Exception {
        ObjectStore store = open("site", KEYS);
        assertThat(store.list("log/", "")).containsExactly("log/1");
        for (int bytes : List.of(0, 5)) {
            sentBytesMax = bytes;
            assertThatThrownBy(() -> read(store, 0)).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> store.list("log/", "")).isExactlyInstanceOf(IOException.class);
        }
    }

    @Test
    void resumesAtAnyOffset() throws Exception {
        ObjectStore store = open("site", KEYS);
        for (boolean ignores : List.of(false, true)) {
            ignoresRanges = ignores;
            for (int offset : List.of(0, 1, 7, 10)) {
                assertThat(read(store, offset)).isEqualTo("0123456789".substring(offset));
            }
        }
    }

    @Test
    void uploadsEqualPartsOfWhichTenThousandAreEnough() throws Exception {
        long expectedBytes = 80L << 30;
        int partBytes = S3Store.partBytes(expectedBytes);
        open("site", KEYS).put("snapshot", new ByteArrayInputStream(new byte[2 * partBytes + 5]), expectedBytes);

        assertThat(parts).containsExactly(partBytes, partBytes, 5);
        for (long bytes = 1; bytes < 5L << 40; bytes *= 3) {
            assertThat(10_000L * S3Store.partBytes(bytes)).isGreaterThan(bytes + bytes / 10);
        }
    }

    @Test
    void usesTheRegionAndTheSsoSessionOfAProfile() throws Exception {
        String name =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest("work".getBytes(UTF_8)));
        assertThat(System.getenv("HOME")).as("HOME, which the build sets").endsWith("test-home");
        Path token = Files.createDirectories(Path.of(System.getenv("HOME"), ".aws/sso/cache"))
                .resolve(name + ".json");
        Files.deleteIfExists(token);
        assertThatThrownBy(() -> read(open("site", SSO), 0))
                .isInstanceOf(FileSystemException.class)
                .hasMessageContainingAll("the profile 'site'", "aws sso login");

        Files.writeString(token, "{\"accessToken\": \"made-up\", \"expiresAt\": \"2200-01-01T00:00:00Z\"}");
        assertThat(read(open("site", SSO), 0)).isEqualTo("0123456789");
        assertThat(signatures).last().asString().contains("Credential=from-sso/", "/ap-south-1/s3/");
    }

    @Test
    @Timeout(60)
    void picksUpRotatedKeys() throws Exception {
        ObjectStore store = open("site", KEYS);
        read(store, 0);
        Path config = directory.resolve("config");
        Files.writeString(config, Files.readString(config).replace("made-up\n", "rotated\n"));
        Files.setLastModifiedTime(config, FileTime.from(Instant.now().plusSeconds(5))); // the clock of files is coarse

        while (!signatures.get(signatures.size() - 1).contains("Credential=rotated/")) {
            Thread.sleep(50); // the SDK looks at the file once a second
            read(store, 0);
        }
        assertThat(signatures.get(0)).contains("Credential=made-up/");
    }

    @Test
    void saysWhyThereAreNoCredentials() {
        assertThatThrownBy(() -> read(open("site", ""), 0)).hasMessageStartingWith("no credentials");
        assertThatThrownBy(() -> read(open("typo", KEYS), 0)).hasMessageContaining("AWS_PROFILE: found 'typo'");
        assertThatThrownBy(() -> read(open("site", "aws_access_key_id = alone\n"), 0))
                .hasMessageContainingAll("the profile 'site'", "aws_secret_access_key");
        assertThat(signatures).isEmpty();
    }
}
