package io.dsfm.ratis.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.Envelopes;
import io.dsfm.service.Rejection;
import io.dsfm.service.Services;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.service.testkit.ServiceTester;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Callers, methods and tokens on real nodes. In the shared group, one node is a follower, and there is no TLS. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CallersTest {
    private static final StateMachineProvider DESK = Services.variant(Desk.class, "heap");
    private static final Empty EMPTY = Empty.getDefaultInstance();
    private static final String PERMISSIONS = """
        permissions:
          - {name: 'token:*', may: [submit, query, follow]}
          - {name: 'token:auth0|7', may: [submit, query], methods: [Cancel, Audit]}
        """;
    private final List<DsfmNode> nodes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private List<NodeConfig> group;
    private HttpServer issuer;
    private Path directory;
    private String tokens;
    private volatile ECKey key;
    private volatile boolean isIssuerDown;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        key = newKey();
        issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/", exchange -> {
            exchange.sendResponseHeaders(isIssuerDown ? 500 : 200, 0);
            exchange.getResponseBody().write(new JWKSet(key).toString().getBytes(UTF_8));
            exchange.close();
        });
        issuer.start();
        tokens = "variants: [heap]\ntokens: {issuer: i, audience: a, keys: 'http://127.0.0.1:"
                + issuer.getAddress().getPort() + "/'}\n";
        group = start("plain", 2, tokens + PERMISSIONS);
    }

    private List<NodeConfig> start(String name, int size, String settings) throws Exception {
        List<Integer> ports = FreePorts.find(3 * size);
        StringBuilder text = new StringBuilder(settings + "group: test\napplication: desk\nmembers:\n");
        for (int i = 0; i < size; i++) {
            text.append("  - {node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}\n"
                    .formatted(i, ports.get(3 * i), ports.get(3 * i + 1)));
        }
        List<NodeConfig> configs = new ArrayList<>();
        Path file = directory.resolve("node.yaml");
        for (int i = 0; i < size; i++) {
            String own =
                    "node: n%d\ndata-directory: %s\napi: 127.0.0.1:%d\n".formatted(i, name + i, ports.get(3 * i + 2));
            NodeConfig config = NodeConfigReader.parse(text + own, file);
            assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), file))
                    .isEqualTo(config);
            configs.add(config);
            nodes.add(DsfmNode.start(config, new StateMachineCatalog(List.of(DESK))));
        }
        return configs;
    }

    @AfterAll
    void stop() {
        nodes.parallelStream().forEach(DsfmNode::close);
        issuer.stop(0);
    }

    @Test
    void commandsAndQueriesSeeTheSubjectThroughEveryNode() throws Exception {
        for (NodeConfig node : group) {
            try (Stub stub = new Stub(node.api().address())) {
                for (String method : List.of("Book", "Who")) {
                    assertThat(json(node, method, token("zoë b@example.org")))
                            .isEqualTo("200 \"token:zoë b@example.org\"");
                    assertThat(grpc(stub, method, "authorization", token("dsfm:test/n0")))
                            .isEqualTo("token:dsfm:test/n0");
                }
            }
        }
    }

    @Test
    void aNamedMethodIsReservedOnEveryRouteAndADenialTakesNoSequence() throws Exception {
        for (NodeConfig node : group) {
            long before = book(node, "ann", "before " + node.node());
            assertThat(json(node, "Cancel", token("ann"))).startsWith("403").contains("method=Cancel, name=token:ann");
            assertThat(json(node, "Audit", token("ann"))).startsWith("403");
            String audit = Base64.getEncoder().encodeToString(call("Audit"));
            assertThat(post(node, "dsfm.v1.Group/Submit", token("ann"), "{\"input\": \"" + audit + "\"}"))
                    .startsWith("403");
            assertThat(post(node, "dsfm.v1.Group/Query", token("ann"), "{\"query\": \"" + audit + "\"}"))
                    .startsWith("403");
            assertThat(book(node, "ann", "after " + node.node())).isEqualTo(before + 1);
            assertThat(json(node, "Cancel", token("auth0|7"))).startsWith("200");
        }
    }

    @Test
    void keysBelongToTheSubject() throws Exception {
        long first = book(group.get(0), "ann", "k");
        assertThat(book(group.get(1), "ann", "k")).isEqualTo(first);
        assertThat(book(group.get(1), "bob", "k")).isGreaterThan(first);
    }

    @Test
    void anAnonymousClientKeepsTheOpenMethodsAndCannotClaimAName() throws Exception {
        try (GroupClient client = GroupClient.connect(options(group.get(0)).build())) {
            var denied = client.submit(call("Cancel"));
            var next = client.submit(call("Book"));
            assertThatThrownBy(denied::join).hasMessageContaining("method=Cancel");
            assertThat(caller(next.join().reply())).isEmpty();
            assertThatThrownBy(client.query(call("Audit"))::join).hasCauseInstanceOf(NotPermittedException.class);
            SubmitOptions foreign =
                    SubmitOptions.DEFAULT.withIdempotencyKey("k").withCaller("token:ann");
            assertThatThrownBy(client.submit(call("Book"), foreign)::join).hasMessageContaining("only with that token");
            Duration brief = Duration.ofMillis(500);
            var query = client.query(call("Audit"), brief, "guess token:auth0|7");
            var input = client.submit(call("Cancel"), new SubmitOptions(null, brief, null, "", " token:auth0|7"));
            assertThatThrownBy(query::join).hasMessageContaining("deadline");
            assertThatThrownBy(input::join).hasMessageContaining("deadline");
        }
    }

    @Test
    void onlyAValidTokenIsAcceptedExceptForHealthChecks() throws Exception {
        NodeConfig node = group.get(0);
        SignedJWT symmetric =
                new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims("ann").build());
        symmetric.sign(new MACSigner(key.toPublicKey().getEncoded()));
        for (String bad : List.of(
                "Basic YQ==",
                "Bearer a.b.c",
                "Bearer " + symmetric.serialize(),
                "Bearer " + new PlainJWT(claims("ann").build()).serialize(),
                sign(newKey(), claims("ann")),
                sign(key, claims("ann").issuer("other")),
                sign(key, claims("ann").audience("other")),
                sign(key, claims("ann").claim("aud", null)),
                sign(key, claims("ann").claim("exp", null)),
                sign(key, claims("ann").claim("exp", in(-1))),
                sign(key, claims("ann").claim("nbf", in(900))),
                token(""),
                token("a\nb"),
                token("a".repeat(256)))) {
            assertThat(json(node, "Book", bad)).as(bad).startsWith("401").doesNotContain(bad.substring(7));
        }
        try (Stub stub = new Stub(node.api().address())) {
            assertThat(stub.call("desk.Desk/Book", EMPTY).end()).isEqualTo("UNAUTHENTICATED not-executed");
            assertThat(stub.call("grpc.health.v1.Health/Check", EMPTY).end()).startsWith("OK");
        }
    }

    @Test
    void aStreamEndsAndTheCacheForgetsWhenTheTokenExpires() throws Exception {
        try (Stub stub = new Stub(group.get(0).api().address())) {
            String token = sign(key, claims("ann").claim("exp", in(2)));
            assertThat(stub.call("dsfm.v1.Group/Subscribe", EMPTY, "authorization", token)
                            .end())
                    .startsWith("UNAUTHENTICATED");
            assertThat(json(group.get(0), "Book", token)).startsWith("401");
        }
    }

    @Test
    void followsRotationAtTheFirstCallAndSurvivesAnOutage() throws Exception {
        NodeConfig node = group.get(0);
        String old = token("ann");
        assertThat(json(node, "Who", old)).startsWith("200");
        key = newKey();
        try (Stub stub = new Stub(node.api().address())) {
            assertThat(grpc(stub, "Book", "authorization", token("bob"))).isEqualTo("token:bob");
        }
        assertThat(json(node, "Who", old)).startsWith("401");
        isIssuerDown = true;
        try {
            assertThat(json(node, "Who", old)).startsWith("503");
            assertThat(json(node, "Who", token("cy"))).startsWith("200");
        } finally {
            isIssuerDown = false;
        }
    }

    @Test
    void certificatesAndTokensStayApartAndReachAnInstanceInAnotherProcess() throws Exception {
        Certificates certificates = Certificates.in(directory.resolve("tls"));
        certificates.client("ops");
        NodeConfig.Tls tls = certificates.node("test", "n0", NodeConfig.ClientCertificates.REQUIRED);
        writePem(newKey());
        NodeConfig node = start("secure", 1, """
        variants: [{variant: heap, process: {options: [-XX:TieredStopAtLevel=1]}}]
        tls: {certificate: '%s', key: '%s', trust: '%s', client-certificates: required}
        tokens: {issuer: i, audience: a, keys: issuer.pem}
        %s  - {name: '*', may: [submit, query], methods: [Cancel, Audit]}
        """.formatted(tls.certificate(), tls.key(), tls.trust(), PERMISSIONS))
                .get(0);
        ClientTls ops = ClientTls.builder(tls.trust())
                .certificate(certificates.certificate("ops"))
                .key(certificates.key("ops"))
                .build();
        try (GroupClient client = GroupClient.connect(options(node).tls(ops).build())) {
            assertThat(caller(client.submit(call("Cancel")).join().reply())).isEqualTo("ops");
            assertThat(caller(client.query(call("Audit")).join())).isEqualTo("ops");
            assertThatThrownBy(client.submit(call("Book"))::join).hasCauseInstanceOf(NotPermittedException.class);
        }
        writePem(key);
        var credentials =
                TlsChannelCredentials.newBuilder().trustManager(tls.trust().toFile());
        try (Stub stub = new Stub(node.api().address(), credentials.build())) {
            assertThat(grpc(stub, "Book", "authorization", token("ops"))).isEqualTo("token:ops");
            assertThat(stub.call("desk.Desk/Cancel", EMPTY, "authorization", token("ops"))
                            .end())
                    .startsWith("PERMISSION_DENIED");
            assertThat(stub.call("desk.Desk/Book", EMPTY).end()).startsWith("UNAUTHENTICATED");
        }
        credentials.keyManager(
                certificates.certificate("ops").toFile(),
                certificates.key("ops").toFile());
        try (Stub stub = new Stub(node.api().address(), credentials.build())) {
            assertThat(grpc(stub, "Cancel")).isEqualTo("ops");
        }
    }

    @Test
    void theGuardReadsTheMethodThatTheDispatcherReads() {
        List<String> pieces = List.of(
                "0a0141",
                "0a0142",
                "8a00810043",
                "8a8080808000" + "0144",
                "12030a0145",
                "1a030a0146",
                "188000",
                "1d0a014700",
                "1b",
                "1c",
                "f8ffffff0f01",
                "0801",
                "0a00",
                "80");
        Random random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 5_000; i++) {
            StringBuilder hex = new StringBuilder();
            random.ints(1 + i % 4, 0, pieces.size()).forEach(piece -> hex.append(pieces.get(piece)));
            ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
            List<String> seen = new ArrayList<>();
            MethodGuard.NO_METHODS.denial(
                    new Caller("", Set.of(Right.SUBMIT), "", "", "", (right, method) -> seen.add(method)),
                    Right.SUBMIT,
                    bytes);
            try {
                assertThat(seen)
                        .as("%s", hex)
                        .containsExactly(Envelope.decode(bytes).name());
                assertThat(new Envelope(Envelopes.name(bytes), Envelopes.body(bytes)))
                        .isEqualTo(Envelope.decode(bytes));
                accepted++;
            } catch (Rejection malformed) {
                // reaches no handler
            }
        }
        assertThat(accepted).isGreaterThan(500);
    }

    @Test
    void aNodeWithUnknownMethodsDoesNotStart() {
        assertThatThrownBy(() -> start("typos", 1, tokens + PERMISSIONS.replace("Cancel, Audit", "cancel, Book2")))
                .hasMessageContainingAll("'Book2' (did you mean 'Book'?)", "'cancel' (did you mean 'Cancel'?)");
    }

    @Test
    void methodsAreListedOnlyForAValidToken() throws Exception {
        NodeConfig node = group.get(0);
        assertThat(json(node, "None", token("ann"))).startsWith("404").contains("Book");
        assertThat(json(node, "None", sign(newKey(), claims("ann")))).startsWith("401");
        assertThat(post(node, "grpc.health.v1.Health/None", "none", "{}")).startsWith("401");
        HttpRequest get = HttpRequest.newBuilder(
                        URI.create("http://" + node.api().address()))
                .build();
        assertThat(http.send(get, HttpResponse.BodyHandlers.ofString()).body())
                .contains("POST")
                .doesNotContain("Book");
    }

    @Test
    void theApiPortOfAGroupWithTlsCanBePlainText() throws Exception {
        NodeConfig.Tls tls =
                Certificates.in(directory.resolve("behind")).node("test", "n0", NodeConfig.ClientCertificates.REQUIRED);
        String secure = "tls: {certificate: '%s', key: '%s', trust: '%s', client-certificates: required}\n"
                .formatted(tls.certificate(), tls.key(), tls.trust());
        NodeConfig node = start("behind", 1, secure + tokens.replace("}", ", api-tls: off}") + PERMISSIONS)
                .get(0);

        assertThat(ApiPorts.usesTls(node)).isFalse();
        assertThat(json(node, "Book", token("ann"))).isEqualTo("200 \"token:ann\"");
        assertThat(json(node, "Cancel", token("ann"))).startsWith("403");
        try (Stub stub = new Stub(node.api().address())) {
            assertThat(stub.call("desk.Desk/Book", EMPTY).end()).startsWith("UNAUTHENTICATED");
        }
    }

    @Test
    void permissionsOfTokensDoNotMakeDeployingSafe() throws Exception {
        String text = NodeConfigWriter.format(group.get(0))
                .replace("127.0.0.1:" + group.get(0).self().clientAddress().port(), "192.0.2.1:1");
        NodeConfig open = NodeConfigReader.parse(text, directory.resolve("node.yaml"));

        assertThatThrownBy(() ->
                        ExposureCheck.requireSafeDeploy(open.with(open.network().withDeploy(true))))
                .hasMessageContaining("could run code");
    }

    /** A retry returns the reply that the node has recomputed from its log. */
    @Test
    void aRestartAndARestoreReplayTheCaller() throws Exception {
        NodeConfig node = start("original", 1, tokens).get(0);
        long sequence = book(node, "ann", "k");
        book(node, "bob", "k");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (NodeClient admin = NodeClient.connect(node.self().clientAddress(), "test", Stub.TIMEOUT)) {
            BackupPiece piece =
                    admin.backup(admin.status().join().getLastLogIndex(), true).join();
            piece.getData().writeTo(backup);
            while (!piece.getLast()) {
                piece = admin.backup(piece).join();
                piece.getData().writeTo(backup);
            }
        }
        String text = NodeConfigWriter.format(node)
                .replace("original0", "restored0")
                .replaceFirst("(?m)^group: .*", "group: again");
        NodeConfig restored = NodeConfigReader.parse(text, directory.resolve("node.yaml"));
        new Restore(restored, "test", DESK, List.of(), RestorePoint.END)
                .run(new ByteArrayInputStream(backup.toByteArray()), directory);

        for (NodeConfig next : List.of(node, restored)) {
            nodes.remove(nodes.size() - 1).close();
            nodes.add(DsfmNode.start(next, new StateMachineCatalog(List.of(DESK))));
            assertThat(book(next, "ann", "k")).isEqualTo(sequence);
            try (Stub stub = new Stub(next.api().address())) {
                assertThat(grpc(stub, "Book", "authorization", token("ann"), "idempotency-key", "k"))
                        .isEqualTo("token:ann");
            }
        }
    }

    @Test
    void theTestKitsCallAsAnyone() {
        try (ServiceTester desk = ServiceTester.of(Desk.class)) {
            assertThatThrownBy(() -> desk.call("Cancel", EMPTY, StringValue.class))
                    .hasMessageContaining("the call is anonymous");
            assertThat(desk.caller("ann").call("Book", EMPTY, StringValue.class).getValue())
                    .isEqualTo("ann");
            assertThat(desk.caller("bob").call("Who", EMPTY, StringValue.class).getValue())
                    .isEqualTo("bob");
        }
        assertThatThrownBy(ServiceTestKit.of(Desk.class)
                        .caller("ann")
                        .caller("token:un lucky#")
                        .count(50)::run)
                .hasMessageContaining("as=token%3Aun+lucky%23");
    }

    private static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    }

    private void writePem(ECKey published) throws Exception {
        String body =
                Base64.getMimeEncoder().encodeToString(published.toPublicKey().getEncoded());
        Files.writeString(
                directory.resolve("issuer.pem"),
                "-----BEGIN PUBLIC KEY-----\n" + body + "\n-----END PUBLIC KEY-----\n");
    }

    private static long in(int seconds) {
        return Instant.now().getEpochSecond() + seconds;
    }

    private static JWTClaimsSet.Builder claims(String subject) {
        return new JWTClaimsSet.Builder()
                .issuer("i")
                .audience("a")
                .subject(subject)
                .claim("exp", in(3_600));
    }

    private String token(String subject) throws JOSEException {
        return sign(key, claims(subject));
    }

    private static String sign(ECKey signer, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(signer.getKeyID())
                        .build(),
                claims.build());
        token.sign(new ECDSASigner(signer));
        return "Bearer " + token.serialize();
    }

    private static ClientOptions.Builder options(NodeConfig node) {
        return ClientOptions.builder(List.of(node.self().clientAddress())).deadline(Stub.TIMEOUT);
    }

    private static byte[] call(String method) {
        return new Envelope(method, new byte[0]).encode();
    }

    private static String caller(byte[] reply) throws Exception {
        return StringValue.parseFrom(Reply.decode(ByteBuffer.wrap(reply)).response())
                .getValue();
    }

    private static String grpc(Stub stub, String method, String... headers) throws Exception {
        return stub.call("desk.Desk/" + method, EMPTY, headers)
                .next(StringValue.parser())
                .getValue();
    }

    private long book(NodeConfig node, String subject, String idempotencyKey) throws Exception {
        try (Stub stub = new Stub(node.api().address())) {
            return stub.call(
                            "desk.Desk/Book", EMPTY, "authorization", token(subject), "idempotency-key", idempotencyKey)
                    .sequence();
        }
    }

    private String json(NodeConfig node, String method, String token) throws Exception {
        return post(node, "desk.Desk/" + method, token, "{}");
    }

    private String post(NodeConfig node, String method, String token, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.api().address() + "/" + method))
                .headers("Content-Type", "application/json", "Connect-Timeout-Ms", "60000", "Authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
