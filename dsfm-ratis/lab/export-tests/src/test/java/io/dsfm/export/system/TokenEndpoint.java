package io.dsfm.export.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;

/** An OAuth server for the client credentials grant. It signs its tokens, and serves the key that verifies them. */
final class TokenEndpoint implements AutoCloseable {

    static final String SECRET = "t0ken-s3cret";
    static final String AUDIENCE = "kafka";

    /** How the endpoint answers. */
    enum Mode {
        WORKING,
        OVERLOADED,
        NOT_FOUND,
        /** Status 200 without a token, as from a proxy. */
        MAINTENANCE_PAGE,
        DISCONNECTING,
        SILENT,
        /** A token that only the broker rejects. */
        OTHER_AUDIENCE
    }

    volatile Mode mode = Mode.WORKING;

    private final RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    TokenEndpoint() throws IOException, JoseException {
        key.setKeyId("test");
        String keys = new JsonWebKeySet(key).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
        server.createContext("/keys", exchange -> reply(exchange, 200, keys));
        server.createContext("/token", this::onTokenRequest);
        server.start();
    }

    String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    private void onTokenRequest(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String login = "Basic " + Base64.getEncoder().encodeToString((Broker.USER + ":" + SECRET).getBytes(UTF_8));
        if (!login.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            reply(exchange, 401, "{\"error\":\"invalid_client\"}");
            return;
        }
        switch (mode) {
            case WORKING -> reply(exchange, 200, token(AUDIENCE));
            case OTHER_AUDIENCE -> reply(exchange, 200, token("other"));
            case OVERLOADED -> reply(exchange, 503, "{\"error\":\"temporarily_unavailable\"}");
            case NOT_FOUND -> reply(exchange, 404, "no route");
            case MAINTENANCE_PAGE -> reply(exchange, 200, "<html>back soon</html>");
            case DISCONNECTING -> exchange.close();
            case SILENT -> {}
        }
    }

    private String token(String audience) throws IOException {
        JwtClaims claims = new JwtClaims();
        claims.setSubject(Broker.USER);
        claims.setAudience(audience);
        claims.setIssuer(url(""));
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        JsonWebSignature signed = new JsonWebSignature();
        signed.setPayload(claims.toJson());
        signed.setKey(key.getPrivateKey());
        signed.setKeyIdHeaderValue(key.getKeyId());
        signed.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
        try {
            return "{\"access_token\":\"" + signed.getCompactSerialization() + "\"}";
        } catch (JoseException e) {
            throw new IOException(e);
        }
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
