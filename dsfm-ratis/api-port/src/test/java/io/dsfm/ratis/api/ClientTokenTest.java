package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.ClientToken;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens on the client port, in a shared group of two nodes. Only the first has an API port. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClientTokenTest {

    private static final String CONFIG = """
        group: test
        application: desk
        variants: [heap]
        tokens: {issuer: i, audience: a, clients: [machine], keys: keys.json}
        permissions:
          - {name: 'token:*', may: [submit, query]}
          - {name: 'token:worker', may: [follow]}
          - {name: 'token:worker', may: [submit], methods: [Cancel]}
          - {name: 'token:gateway', may: [delegate], for: ['token:*']}
          - {name: 'token:broker', may: [submit, delegate], methods: [Cancel], for: ['token:*']}
        members:
          - {node: n0, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
          - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}
        """;

    private final List<DsfmNode> nodes = new ArrayList<>();
    private final List<HostPort> addresses = new ArrayList<>();
    private final ECKey key = newKey();
    private HostPort api;
    private Path directory;

    ClientTokenTest() throws JOSEException {}

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        publish(key);
        List<Integer> ports = FreePorts.find(5);
        api = new HostPort("127.0.0.1", ports.get(4));
        String shared = CONFIG.formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(3));
        for (String own : List.of("node: n0\ndata-directory: n0\napi: " + api, "node: n1\ndata-directory: n1")) {
            Path file = directory.resolve("node.yaml");
            NodeConfig config = NodeConfigReader.parse(shared + own, file);
            assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), file))
                    .isEqualTo(config);
            addresses.add(config.self().clientAddress());
            nodes.add(DsfmNode.start(config, new StateMachineCatalog(List.of(Services.variant(Desk.class, "heap")))));
        }
    }

    @AfterAll
    void stop() {
        nodes.parallelStream().forEach(DsfmNode::close);
    }

    @Test
    void aTokenHasTheSameNameRightsAndKeysAsOnTheApiPort() throws Exception {
        SubmitOptions keyed = SubmitOptions.DEFAULT.withIdempotencyKey("k");
        ClientToken ofAnn = ClientToken.of(sign(key, claims("ann")));
        try (GroupClient worker = connect(ClientToken.of(sign(key, claims("worker"))));
                GroupClient ann = connect(ofAnn);
                Stub stub = new Stub(api)) {
            assertThat(caller(worker.submit(call("Cancel")).join().reply())).isEqualTo("token:worker");
            assertThat(caller(ann.query(call("Who")).join())).isEqualTo("token:ann");
            assertThatThrownBy(ann.submit(call("Cancel"))::join).hasCauseInstanceOf(NotPermittedException.class);

            long first = ann.submit(call("Book"), keyed).join().sequence();
            String[] headers = {"authorization", "Bearer " + sign(key, claims("ann")), "idempotency-key", "k"};
            assertThat(stub.call("desk.Desk/Book", Empty.getDefaultInstance(), headers)
                            .sequence())
                    .isEqualTo(first);
            assertThat(ann.submit(call("Book"), keyed.withCaller("token:ann"))
                            .join()
                            .sequence())
                    .isEqualTo(first);
            assertThat(worker.submit(call("Book"), keyed).join().sequence()).isGreaterThan(first);
            assertThatThrownBy(worker.submit(call("Book"), keyed.withCaller("token:ann"))::join)
                    .hasMessageContaining("only with that token");
        }
        try (ResultStream stream = ResultStream.open(stream(ofAnn).build());
                NodeClient admin = admin(ofAnn)) {
            assertThatThrownBy(stream::take).hasMessageContaining("the right 'follow' is missing");
            assertThatThrownBy(admin.snapshot()::join).hasCauseInstanceOf(NotPermittedException.class);
        }
    }

    @Test
    void aDelegatedCallNeedsTheMethodFromBothTheGatewayAndItsCaller() throws Exception {
        SubmitOptions forWorker = SubmitOptions.DEFAULT.onBehalfOf("token:worker");
        SubmitOptions forAnn = SubmitOptions.DEFAULT.onBehalfOf("token:ann");
        try (GroupClient gateway = connect(ClientToken.of(sign(key, claims("gateway"))));
                GroupClient broker = connect(ClientToken.of(sign(key, claims("broker"))))) {
            assertThatThrownBy(gateway.submit(call("Cancel"), forWorker)::join)
                    .hasMessageContaining("method=Cancel, name=token:gateway");
            assertThatThrownBy(broker.submit(call("Cancel"), forAnn)::join)
                    .hasMessageContaining("method=Cancel, name=token:ann");
            assertThatThrownBy(broker.submit(call("$Found"), forWorker)::join).hasMessageContaining("own nodes");

            assertThat(caller(broker.submit(call("Cancel"), forWorker).join().reply()))
                    .isEqualTo("token:worker");
            assertThat(caller(gateway.queryOnBehalfOf("token:ann", call("Who"), Stub.TIMEOUT)
                            .join()))
                    .isEqualTo("token:ann");
        }
    }

    @Test
    void acceptsCognitosAccessTokensButNoTokenOfAnotherApplication() throws Exception {
        for (JWTClaimsSet.Builder ours : List.of(
                cognito("a"),
                cognito("machine"),
                cognito("other").audience("a"),
                claims("ann").audience(List.of("account", "a")).claim("azp", "web"))) {
            try (NodeClient client = admin(ClientToken.of(sign(key, ours)))) {
                assertThat(client.welcome().getTokenCaller()).isEqualTo("token:ann");
            }
        }
        for (JWTClaimsSet.Builder foreign : List.of(
                cognito("other"),
                cognito("a").claim("client_id", null),
                cognito("a").claim("client_id", List.of("a")),
                cognito("a").audience("https://other.example.org"),
                cognito("a").claim("token_use", "id"),
                cognito("a").claim("token_use", null),
                claims("ann").audience("machine"),
                claims("ann").audience("account").claim("azp", "a"),
                claims("ann").claim("aud", null).claim("azp", "a"))) {
            String token = sign(key, foreign);
            assertThatThrownBy(() -> admin(ClientToken.of(token)))
                    .as("%s", foreign.build())
                    .hasMessageContaining("meant for another application")
                    .hasMessageNotContaining(token);
        }
    }

    @Test
    void aTokenThatWasNeverAcceptedFailsCallsUntilItIsReplaced() throws Exception {
        var current = new AtomicReference<>(sign(key, claims("ann").claim("exp", in(-1))));
        ClientToken token = ClientToken.from(current::get);
        try (GroupClient client = connect(token);
                ResultStream stream = ResultStream.open(stream(token).build())) {
            for (var call : List.of(client.submit(call("Book")), client.query(call("Who")), client.ready())) {
                assertThatThrownBy(call::join)
                        .hasCauseInstanceOf(RefusedException.class)
                        .hasMessageContainingAll("no node accepts the token", "expired at");
            }
            assertThatThrownBy(stream::take).hasMessageContainingAll("REFUSED", "expired at");

            current.set(sign(key, claims("ann")));
            Stub.eventually(
                    "the new token is in use",
                    () -> client.submit(call("Book"))
                            .handle((result, failure) -> failure == null)
                            .join());
        }
    }

    /** Both connections start with a key that is then withdrawn, but only one has renewed its token by then. */
    @Test
    void aWithdrawnKeyEndsConnectionsAndStreamsButNotOneThatHasRenewedItsToken() throws Exception {
        ECKey old = newKey();
        publish(key, old);
        String token = sign(old, claims("worker"));
        String next = sign(key, claims("worker"));
        var current = new AtomicReference<>(token);
        CompletableFuture<Void> isRenewed = new CompletableFuture<>();
        ClientToken renewing = ClientToken.from(() -> {
            String supplied = current.get();
            if (supplied.equals(next)) {
                isRenewed.complete(null);
            }
            return supplied;
        });
        try (NodeClient renewed = admin(renewing);
                NodeClient stale = admin(ClientToken.of(token));
                Stub stub = new Stub(api)) {
            Stub.Call subscription = stub.call(
                    "dsfm.v1.Group/Subscribe", Empty.getDefaultInstance(), "authorization", "Bearer " + token);
            String[] headers = {"authorization", "Bearer " + token};
            assertThat(stub.call("desk.Desk/Who", Empty.getDefaultInstance(), headers)
                            .end())
                    .startsWith("OK");
            current.set(next);
            isRenewed.join();
            renewed.glance().join();

            publish(key);
            assertThat(subscription.status().getDescription()).contains("withdrawn");
            Stub.eventually("the node closes the connection", () -> isClosed(stale));
            assertThat(stub.call("desk.Desk/Who", Empty.getDefaultInstance(), headers)
                            .end())
                    .startsWith("UNAUTHENTICATED");
            assertThat(renewed.glance().join().getNode()).isEqualTo("n1");
        }
    }

    @Test
    void anExpiryUnderLoadLosesAndRepeatsNothing() throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "\ufeff" + sign(key, claims("worker")) + "\r\n");
        ClientToken token = ClientToken.fromFile(file);
        StreamOptions.Builder own = stream(token).from(1).filter(new ResultFilter(Set.of(77L), Set.of()));
        try (GroupClient client = GroupClient.connect(
                        options(token).clientId(77).window(8).build());
                ResultStream stream = ResultStream.open(own.build());
                NodeClient witness = admin(token)) {
            List<CompletableFuture<Result>> calls = new ArrayList<>(List.of(client.submit(call("Cancel"))));
            assertThat(stream.take().number()).isEqualTo(1);
            CompletableFuture<Void> late = CompletableFuture.runAsync(() -> renewTooLate(witness, file));
            while (!late.isDone()) {
                calls.add(client.submit(call("Cancel")));
            }
            late.join();
            calls.add(client.submit(call("Cancel")));

            for (int i = 1; i < calls.size(); i++) {
                Result result = calls.get(i).join();
                assertThat(result.requestNumber()).isEqualTo(i + 1);
                assertThat(stream.take().sequence()).isEqualTo(result.sequence());
            }
        }
    }

    /** A node ignores a renewal that has already expired, so a slow machine may need several attempts. */
    private void renewTooLate(NodeClient witness, Path file) {
        try {
            while (!isClosed(witness)) {
                long expiry = in(3);
                Files.writeString(file, sign(key, claims("worker").claim("exp", expiry)));
                Stub.eventually("the expiry", () -> isClosed(witness) || in(0) > expiry);
            }
            Files.writeString(file, sign(key, claims("worker")));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void anotherSubjectCannotContinueASession() throws Exception {
        var current = new AtomicReference<>(sign(key, claims("ann")));
        try (GroupClient client = connect(ClientToken.from(current::get))) {
            client.submit(call("Book")).join();
            current.set(sign(key, claims("bob")));
            assertThatThrownBy(() -> {
                        while (true) {
                            assertThat(caller(client.submit(call("Book")).join().reply()))
                                    .isEqualTo("token:ann");
                        }
                    })
                    .hasCauseInstanceOf(SessionLostException.class);
        }
    }

    @Test
    void aFailureToLoadTheKeysShowsInTheStatusAndTheMetrics() throws Exception {
        try (NodeClient admin = NodeClient.connect(addresses.get(1), "test", Stub.TIMEOUT)) {
            Files.writeString(directory.resolve("keys.json"), "{\"keys\": [");
            Stub.eventually("the warning", () -> warnings(admin).contains("cannot load the token keys"));
            assertThat(admin.status().join().getMetricsMap())
                    .containsEntry("tokens.stale", 1.0)
                    .containsEntry("tokens.keys", 1.0);
            publish(key);
            Stub.eventually("the recovery", () -> !warnings(admin).contains("token"));
        } finally {
            publish(key);
        }
    }

    @Test
    void anOlderNodeIsNamedAndNeverGetsTheToken() throws Exception {
        ClientToken token = ClientToken.of(sign(key, claims("ann")));
        try (ServerSocket older = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort address = new HostPort("127.0.0.1", older.getLocalPort());
            var connecting = CompletableFuture.supplyAsync(
                    () -> new NodeConnector(List.of(), "", null, token).connect(address, Stub.TIMEOUT));
            try (Socket socket = older.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                assertThat(ClientFrame.parseFrom(in.readNBytes(in.readInt()))
                                .getHello()
                                .getToken())
                        .isEmpty();
                NodeFrame welcome = NodeFrame.newBuilder()
                        .setWelcome(Welcome.newBuilder().setNode("n0"))
                        .build();
                new DataOutputStream(socket.getOutputStream()).writeInt(welcome.getSerializedSize());
                welcome.writeTo(socket.getOutputStream());

                assertThatThrownBy(connecting::join).hasMessageContaining("earlier version");
                assertThat(in.readAllBytes()).isEmpty();
            }
        }
    }

    private static String warnings(NodeClient admin) {
        return admin.glance().join().getWarningsList().toString();
    }

    private static boolean isClosed(NodeClient client) {
        return client.glance().handle((status, failure) -> failure != null).join();
    }

    private void publish(JWK... keys) throws Exception {
        Files.writeString(directory.resolve("keys.json"), new JWKSet(List.of(keys)).toString());
    }

    private ClientOptions.Builder options(ClientToken token) {
        return ClientOptions.builder(addresses).deadline(Stub.TIMEOUT).token(token);
    }

    private GroupClient connect(ClientToken token) {
        return GroupClient.connect(options(token).build());
    }

    private StreamOptions.Builder stream(ClientToken token) {
        return StreamOptions.builder(addresses).token(token);
    }

    /** Connects to the node without an API port. */
    private NodeClient admin(ClientToken token) {
        return new NodeConnector(addresses, "test", null, token).connect(addresses.get(1), Stub.TIMEOUT);
    }

    private static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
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

    private static JWTClaimsSet.Builder cognito(String client) {
        return claims("ann").claim("aud", null).claim("token_use", "access").claim("client_id", client);
    }

    private static String sign(ECKey signer, JWTClaimsSet.Builder claims) throws JOSEException {
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .keyID(signer.getKeyID())
                .build();
        SignedJWT token = new SignedJWT(header, claims.build());
        token.sign(new ECDSASigner(signer));
        return token.serialize();
    }

    private static byte[] call(String method) {
        return new Envelope(method, new byte[0]).encode();
    }

    private static String caller(byte[] reply) throws Exception {
        return StringValue.parseFrom(Reply.decode(ByteBuffer.wrap(reply)).response())
                .getValue();
    }
}
