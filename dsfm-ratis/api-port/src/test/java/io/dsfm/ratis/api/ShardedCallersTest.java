package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.StringValue;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.api.v1.SubmitResponse;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.service.wire.Reply;
import io.grpc.TlsChannelCredentials;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Callers keep their names, rights and idempotency keys when their calls are forwarded to another shard. */
@Tag("slow")
@Timeout(300)
final class ShardedCallersTest {

    private static final String TLS = """
        tls: {certificate: tls/n%1$d.pem, key: tls/n%1$d.key, trust: tls/ca.pem, client-certificates: required}
        """;
    private static final String PERMISSIONS = """
        tokens: {issuer: i, audience: a, keys: keys.json}
        permissions:
          - {name: ann, may: [submit, query]}
          - {name: 'token:*', may: [submit, query]}
        """;

    @TempDir
    Path directory;

    private Certificates certificates;
    private TillShards shards;
    private ECKey issuerKey;

    @AfterEach
    void stop() {
        shards.close();
    }

    @Test
    void theOwningShardSeesTheCallerAndAppliesItsOwnPermissions() throws Exception {
        issuerKey = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        Files.writeString(directory.resolve("keys.json"), new JWKSet(issuerKey).toString());
        start(shard -> PERMISSIONS + (shard == 0 ? "  - {name: bob, may: [submit, query]}\n" : ""));
        Int64Value key = shards.newKey(1);

        assertThat(call(0, "ann", "Visit", key)).isEqualTo("till-1 1 ann");
        assertThat(call(0, "token:ann", "Visit", key)).isEqualTo("till-1 2 token:ann");
        assertThat(call(0, "bob", "Visit", key)).isEqualTo("PERMISSION_DENIED not-executed");
        assertThat(call(0, "bob", "Read", key)).isEqualTo("PERMISSION_DENIED not-executed");
        assertThat(call(0, "bob", "Visit", shards.newKey(0))).isEqualTo("till-0 1 bob");

        assertThat(call(1, "ann", "Visit", key)).isEqualTo("till-1 1 ann");
        assertThat(call(1, "token:ann", "Visit", key)).isEqualTo("till-1 2 token:ann");
        assertThat(call(0, "token:eve", "Read", key)).isEqualTo("till-1 2 token:eve");

        SubmitRequest visit = SubmitRequest.newBuilder()
                .setInput(ByteString.copyFrom(LockerNodes.call("Visit", key)))
                .build();
        for (String caller : List.of("ann", "token:ann")) {
            String response =
                    call(0, caller, "dsfm.v1.Group/Submit", visit, SubmitResponse.parser(), SubmitResponse::toString);
            assertThat(response).contains("receipt").doesNotContain("code");
        }
    }

    @Test
    void aCertificateHasItsOwnNameAndKeysEvenWithoutPermissions() throws Exception {
        start(shard -> "");
        Int64Value key = shards.newKey(1);

        assertThat(call(0, "ann", "Visit", key)).isEqualTo("till-1 1 ann");
        assertThat(call(1, "bob", "Visit", key)).isEqualTo("till-1 2 bob");

        assertThat(call(1, "ann", "Visit", key)).isEqualTo("till-1 1 ann");
        assertThat(call(0, "bob", "Visit", key)).isEqualTo("till-1 2 bob");
    }

    @Test
    void eachShardDecidesForWhomAGatewayActs() throws Exception {
        start(shard -> """
            permissions:
              - {name: proxy, may: [submit, query, delegate], for: [%s]}
              - {name: ann, may: [submit, query]}
              - {name: bob, may: [submit, query]}
            """.formatted(shard == 0 ? "ann, bob" : "ann"));
        ClientTls tls = ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate("proxy"))
                .key(certificates.key("proxy"))
                .build();
        SubmitOptions forAnn = SubmitOptions.DEFAULT.withIdempotencyKey("k").onBehalfOf("ann");
        SubmitOptions forBob = forAnn.onBehalfOf("bob");
        Int64Value key = shards.newKey(1);
        byte[] visit = LockerNodes.call("Visit", key);
        byte[] read = LockerNodes.call("Read", key);

        try (ShardedClient gateway =
                ShardedClient.connect(shards.map, options -> options.tls(tls).deadline(Stub.TIMEOUT))) {
            assertThatThrownBy(gateway.submit(visit, forBob)::join).hasCauseInstanceOf(NotPermittedException.class);
            assertThatThrownBy(gateway.queryOnBehalfOf("bob", read, Stub.TIMEOUT)::join)
                    .hasCauseInstanceOf(NotPermittedException.class);

            assertThat(text(gateway.submit(visit, forAnn).join().reply())).isEqualTo("till-1 1 ann");
            assertThat(text(gateway.queryOnBehalfOf("ann", read, Stub.TIMEOUT).join()))
                    .isEqualTo("till-1 1 ann");
            byte[] elsewhere = LockerNodes.call("Visit", shards.newKey(0));
            assertThat(text(gateway.submit(elsewhere, forBob).join().reply())).isEqualTo("till-0 1 bob");
        }
        assertThat(call(0, "ann", "Visit", key)).as("her retry of the key").isEqualTo("till-1 1 ann");
    }

    private static String text(byte[] reply) throws Exception {
        return StringValue.parseFrom(Reply.decode(ByteBuffer.wrap(reply)).response())
                .getValue();
    }

    private void start(IntFunction<String> settings) throws Exception {
        certificates = Certificates.in(directory.resolve("tls"));
        List.of("ann", "bob", "proxy").forEach(certificates::client);
        for (int i = 0; i < 2; i++) {
            certificates.node("till-" + i, "n" + i, NodeConfig.ClientCertificates.REQUIRED);
        }
        shards = new TillShards(directory, 2, shard -> TLS.formatted(shard) + settings.apply(shard));
        shards.start();
    }

    /** Calls with a certificate or token, always under the same idempotency key. Returns the reply or the failure. */
    private String call(int node, String caller, String method, Int64Value key) throws Exception {
        return call(node, caller, "Till/" + method, key, StringValue.parser(), StringValue::getValue);
    }

    private <M> String call(
            int node, String caller, String method, Message request, Parser<M> parser, Function<M, String> text)
            throws Exception {
        List<String> headers = new ArrayList<>(List.of("idempotency-key", "k"));
        String certificate = caller;
        if (caller.startsWith("token:")) {
            headers.addAll(List.of("authorization", "Bearer " + token(caller.substring("token:".length()))));
            certificate = "proxy";
        }
        var credentials = TlsChannelCredentials.newBuilder()
                .trustManager(certificates.trust().toFile())
                .keyManager(
                        certificates.certificate(certificate).toFile(),
                        certificates.key(certificate).toFile());
        try (Stub stub = new Stub(shards.api(node), credentials.build())) {
            Stub.Call call = stub.call(method, request, headers.toArray(String[]::new));
            M reply = call.poll(parser);
            return reply == null ? call.end() : text.apply(reply);
        }
    }

    private String token(String subject) throws JOSEException {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer("i")
                .audience("a")
                .subject(subject)
                .claim("exp", Instant.now().getEpochSecond() + 3_600)
                .build();
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(), claims);
        token.sign(new ECDSASigner(issuerKey));
        return token.serialize();
    }
}
