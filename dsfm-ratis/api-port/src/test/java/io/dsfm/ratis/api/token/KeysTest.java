package io.dsfm.ratis.api.token;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Tokens;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which texts and answers replace the issuer's keys, and which count as failures. */
@Timeout(120)
final class KeysTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String OK = "HTTP/1.1 200 OK\r\n";

    private final ECKey key = new ECKeyGenerator(Curve.P_256).generate().toPublicJWK();

    KeysTest() throws JOSEException {}

    @Test
    void skipsWhatItDoesNotUnderstandInAJwks() throws Exception {
        for (String other : List.of(
                "{'kty': 'EC', 'crv': 'BP-256', 'x': 'AQ', 'y': 'AQ'}",
                "{'kty': 'EC', 'crv': 'P-256', 'x': 'AQ', 'y': 'AQ'}",
                "{'kty': 'OKP', 'crv': 'Ed25519', 'x': 'AQ'}",
                "{'kty': 'AKP', 'alg': 'ML-DSA-44', 'pub': 'AQ'}",
                "{'kty': 'oct', 'k': 'AQ'}",
                "{'kty': 'RSA', 'n': 'AQAB', 'e': 'AQAB'}",
                "{'kty': 'RSA'}",
                "{'kty': 7}",
                key.toJSONString().replace("{", "{'use': 'enc', "),
                "{}",
                "null",
                "'text'")) {
            String json = other.replace('\'', '"');
            assertThat(KeySet.parse(jwks(json + ", " + key))).as(other).isEqualTo(new KeySet(List.of(key), 1));
            assertThat(KeySet.parse(jwks(json)).keys()).as(other).isEmpty();
        }
        assertThat(KeySet.parse(jwks(""))).isEqualTo(KeySet.NONE);
    }

    @Test
    void aKeyThatIsCommentedOutIsWithdrawn() throws Exception {
        String pem = pem(key.toPublicKey());
        for (String comment : List.of("#", "# ", "; ", "// ")) {
            String withdrawn = pem.replaceAll("(?m)^", comment) + "\n";
            assertThat(KeySet.parse(withdrawn).keys()).as(comment).isEmpty();
            assertThat(KeySet.parse(withdrawn + pem).keys()).as(comment).hasSize(1);
        }
        assertThat(KeySet.parse(pem.strip() + pem.indent(2).strip() + "\n" + pem.indent(2))
                        .keys())
                .hasSize(3);
    }

    @Test
    void skipsWhatItDoesNotUnderstandInPem() throws Exception {
        String edwards =
                pem(KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic());

        assertThat(KeySet.parse(edwards + pem(key.toPublicKey()))).isEqualTo(new KeySet(List.of(key), 1));
        assertThat(KeySet.parse(edwards).keys()).isEmpty();
    }

    @Test
    void aTextThatIsCutShortOrSomethingElseIsAFailure() throws Exception {
        for (String whole : List.of(jwks(key.toString()), pem(key.toPublicKey()).strip())) {
            for (int length = 0; length < whole.length(); length++) {
                String part = whole.substring(0, length);
                assertThatThrownBy(() -> KeySet.parse(part)).as(part).isInstanceOf(IOException.class);
            }
        }
        for (String text : List.of("<html>\"keys\"</html>", "{}", "{\"keys\": null}", "[]")) {
            assertThatThrownBy(() -> KeySet.parse(text)).as(text).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aFetchEndsAtOneDeadlineAndClosesItsConnection() {
        for (String start : List.of("", OK + "Server: ", OK + "Content-Length: 100\r\n\r\n{")) {
            assertThatThrownBy(() -> fetch(Duration.ofMillis(200), out -> out.write(start.getBytes(UTF_8)), true))
                    .hasMessageContaining("no complete answer");
        }
    }

    @Test
    void aFetchRefusesABodyThatIsEndlessOrCutShortAndAnErrorStatus() throws Exception {
        Answer endless = out -> {
            out.write((OK + "\r\n").getBytes(UTF_8));
            while (true) {
                out.write(new byte[8_192]);
            }
        };
        assertThatThrownBy(() -> fetch(PATIENCE, endless, false)).hasMessageContaining("longer than");
        assertThatThrownBy(() -> fetch(OK + "Content-Length: 100\r\n\r\n" + jwks("")))
                .hasMessageContaining("the fetch failed");
        assertThatThrownBy(() -> fetch("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n"))
                .hasMessageContaining("404");
        assertThat(fetch(OK + "Content-Length: 2\r\n\r\n{}")).isEqualTo("{}");
    }

    @Test
    void aKeyFileSurvivesItsRotationButNotStayingEmpty(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys"), jwks(key.toString()) + "\r\n", UTF_16);
        try (KeyLoader loader = new KeyLoader(settings(file), true, Duration.ofMillis(5))) {
            Files.delete(file);
            awaitReload(loader, false);
            assertThat(loader.failure()).contains("NoSuchFile");
            assertThat(loader.keys().keys()).containsExactly(key);

            Files.writeString(file, "# none\n");
            awaitReload(loader, true);
            assertThat(loader.failure()).isNull();
            assertThat(loader.keys().keys()).isEmpty();
        }
        assertThatThrownBy(() -> new KeyLoader(settings(file), true)).isInstanceOf(ConfigException.class);
        try (KeyLoader optional = new KeyLoader(settings(directory.resolve("absent")), false, Duration.ofMillis(5))) {
            assertThat(optional.reload().join()).isFalse();
        }
    }

    private static void awaitReload(KeyLoader loader, boolean isLoaded) {
        while (loader.reload().join() != isLoaded || (loader.failure() == null) != isLoaded) {
            Thread.onSpinWait();
        }
    }

    private static Tokens settings(Path file) {
        return new Tokens("i", "a", file.toString(), PATIENCE, true, List.of());
    }

    private interface Answer {
        void write(OutputStream out) throws IOException;
    }

    private static String fetch(String answer) throws Exception {
        return fetch(PATIENCE, out -> out.write(answer.getBytes(UTF_8)), false);
    }

    /** Returns once the issuer's connection has ended. With {@code staysOpen}, only the client can end it. */
    private static String fetch(Duration deadline, Answer answer, boolean staysOpen) throws Exception {
        ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        FutureTask<Long> issuer = new FutureTask<>(() -> {
            try (Socket socket = server.accept()) {
                socket.getInputStream().read(new byte[4_096]);
                answer.write(socket.getOutputStream());
                if (!staysOpen) {
                    socket.shutdownOutput();
                }
                return staysOpen ? socket.getInputStream().transferTo(OutputStream.nullOutputStream()) : 0;
            } catch (IOException closedByClient) {
                return 0L;
            }
        });
        new Thread(issuer).start();
        try (server) {
            return new KeySource("http://127.0.0.1:" + server.getLocalPort() + "/", deadline).read();
        } finally {
            issuer.get();
        }
    }

    private static String jwks(String keys) {
        return "{\"keys\": [" + keys + "]}";
    }

    private static String pem(PublicKey published) {
        return "-----BEGIN PUBLIC KEY-----\r\n" + Base64.getMimeEncoder().encodeToString(published.getEncoded())
                + "\r\n-----END PUBLIC KEY-----\r\n";
    }
}
