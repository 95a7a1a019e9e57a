package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls the ticketing service's JSON API with bearer tokens, on one node after another. Thread-safe. */
final class TicketCallers {

    static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, String> tokens = new ConcurrentHashMap<>();
    private final AtomicInteger turn = new AtomicInteger();
    private final List<Integer> ports;
    private final KeyPair keys;

    record Reply(int status, JsonNode body) {}

    TicketCallers(List<Integer> ports) throws GeneralSecurityException {
        this.ports = ports;
        this.keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    }

    String publicKey() {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(keys.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    /** Retries until the outcome is certain. An empty subject or key leaves its header out. */
    Reply call(String subject, String key, String method, Map<String, ?> fields) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder()
                .timeout(LedgerProject.TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(fields)));
        if (!subject.isEmpty()) {
            request.header("Authorization", "Bearer " + tokens.computeIfAbsent(subject, this::sign));
        }
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        long startNanos = System.nanoTime();
        while (true) {
            int port = ports.get(turn.getAndIncrement() % ports.size());
            request.uri(URI.create("http://127.0.0.1:" + port + "/ticketing.Ticketing/" + method));
            String failure;
            try {
                HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                if (!List.of(429, 503, 504).contains(response.statusCode())) {
                    return new Reply(response.statusCode(), JSON.readTree(response.body()));
                }
                failure = response.body();
            } catch (IOException e) {
                failure = e.toString();
            }
            assertThat(System.nanoTime() - startNanos).as(failure).isLessThan(LedgerProject.TIMEOUT.toNanos());
            TimeUnit.MILLISECONDS.sleep(20); // backoff
        }
    }

    String sign(String subject) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        long expiry = Instant.now().getEpochSecond() + 3_600;
        try {
            String signed = base64.encodeToString(JSON.writeValueAsBytes(Map.of("alg", "RS256"))) + "."
                    + base64.encodeToString(JSON.writeValueAsBytes(
                            Map.of("iss", "login", "aud", "tickets", "sub", subject, "exp", expiry)));
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(keys.getPrivate());
            signature.update(signed.getBytes(UTF_8));
            return signed + "." + base64.encodeToString(signature.sign());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
