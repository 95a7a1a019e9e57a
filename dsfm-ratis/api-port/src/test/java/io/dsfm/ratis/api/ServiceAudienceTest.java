package io.dsfm.ratis.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.JsonFormat;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.api.v1.Event;
import io.dsfm.ratis.api.v1.Result;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.api.v1.SubmitResponse;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.api.v1.SubscribeResponse;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.monitoring.SharedEventsWatch;
import io.dsfm.service.Services;
import io.dsfm.service.testkit.ServiceTestKit;
import io.dsfm.service.testkit.ServiceTester;
import io.dsfm.service.wire.Envelope;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What each token sees of a service's events on the API port. */
@Tag("slow")
@Timeout(300)
final class ServiceAudienceTest {

    private static final String SETTINGS = """
        application: mailer
        variants: [heap]
        tokens: {issuer: i, audience: a, keys: keys.json}
        permissions:
          - {name: 'token:*', may: [submit]}
          - {name: 'token:worker', may: [follow]}
        """;
    private static final StringValue TO_BOB = StringValue.of("token:bob");
    private static final SubmitRequest MAIL = SubmitRequest.newBuilder()
            .setInput(ByteString.copyFrom(LockerNodes.call("Store", TO_BOB)))
            .build();

    private final List<DsfmNode> nodes = new ArrayList<>();
    private final List<HostPort> apis = new ArrayList<>();
    private final List<Stub> stubs = new ArrayList<>();
    private ECKey key;

    @TempDir
    Path directory;

    @BeforeEach
    void publishKey() throws Exception {
        key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        Files.writeString(directory.resolve("keys.json"), new JWKSet(key).toString());
    }

    @AfterEach
    void stop() {
        stubs.forEach(Stub::close);
        nodes.parallelStream().forEach(DsfmNode::close);
    }

    @Test
    void eachTokenSeesOnlyItsEventsOnEveryNodeAndThroughAFailover() throws Exception {
        List<Integer> ports = FreePorts.find(9);
        String members = member(0, ports) + member(1, ports) + member(2, ports);
        for (int i = 0; i < 3; i++) {
            start(i, ports, "group: test\nmembers:\n" + members);
        }
        Stub.eventually("all nodes are ready", () -> nodes.stream().allMatch(DsfmNode::isReady));
        int leader = leader(ports.get(1));
        Stub.Call bob = subscribe(leader, "bob", own());
        bob.next(SubscribeResponse.parser());

        for (int i = 0; i < 3; i++) {
            assertAnnSeesHerEvents(i, "first");
        }
        SubscribeResponse first = nextResults(bob);
        Result result = first.getResults(0);
        assertThat(texts(result.getEventsList())).containsExactly("letter", "news");
        assertThat(result.getEvents(0).getAudience().getCallersList()).containsExactly("token:bob");
        assertThat(result.toBuilder()
                        .clearSequence()
                        .clearTimestampNanos()
                        .clearChainDigest()
                        .clearEvents()
                        .build())
                .isEqualTo(Result.getDefaultInstance());
        assertThat(first.getPosition().hasChainDigest()).isTrue();

        nodes.remove(leader).close();
        int survivor = (leader + 1) % 3;
        assertAnnSeesHerEvents(survivor, "first");
        assertAnnSeesHerEvents(survivor, "second");
        Result resumed = nextResults(subscribe(survivor, "bob", own().setAfter(first.getPosition())))
                .getResults(0);
        assertThat(resumed.getSequence()).isEqualTo(result.getSequence() + 1);
        assertThat(texts(resumed.getEventsList())).containsExactly("letter", "news");

        assertThat(texts(firstEvents(survivor, "eve", own()))).containsExactly("news");
        List<Event> all = firstEvents(survivor, "worker", SubscribeRequest.newBuilder());
        assertThat(texts(all)).containsExactly("plain", "code", "receipt", "letter", "news");
        assertThat(all).extracting(Event::hasAudience).containsExactly(false, true, true, true, true);
        assertRefusals(survivor);
    }

    private void assertRefusals(int node) throws Exception {
        assertThat(subscribe(node, "eve", SubscribeRequest.newBuilder()).end()).startsWith("PERMISSION_DENIED");
        assertThat(subscribe(node, "eve", own().addClientIds(1)).end()).startsWith("INVALID_ARGUMENT");
        assertGreedMakesRoom(node);
    }

    private void assertGreedMakesRoom(int node) throws Exception {
        String token = bearer("greedy");
        Supplier<Stub.Call> greedy =
                () -> stubs.get(node).call("dsfm.v1.Group/Subscribe", own().build(), "authorization", token);
        for (int i = 0; i < 20; i++) {
            greedy.get().next(SubscribeResponse.parser());
        }
        for (int i = 0; i < 1_000; i++) {
            var unused = greedy.get();
        }
        assertThat(greedy.get().end()).startsWith("RESOURCE_EXHAUSTED");
        assertThat(texts(firstEvents(node, "eve", own()))).containsExactly("news");
    }

    @Test
    void endUsersDoNotDisplaceAWorkerFromTheReserve() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        start(0, ports, "group: test\nmembers:\n" + member(0, ports));
        Stub.eventually("the node is ready", nodes.get(0)::isReady);
        List<Stub.Call> ofWorker = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ofWorker.add(subscribe(0, "worker", SubscribeRequest.newBuilder()));
        }
        List<Stub.Call> all = new ArrayList<>(ofWorker);
        while (all.size() < 1_008) { // two for each user, so the worker has the most
            all.add(subscribe(0, "user" + all.size() / 2, own()));
        }
        for (Stub.Call call : all) {
            call.next(SubscribeResponse.parser());
        }

        subscribe(0, "newcomer", own()).next(SubscribeResponse.parser());

        assertAnnSeesHerEvents(0, "first");
        for (Stub.Call call : ofWorker) {
            assertThat(nextResults(call).getResultsList()).hasSize(1);
        }
    }

    @Test
    void aNodeWarnsThatTheAnonymousCallersOfItsPortShareTheirEvents() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        try (LoggedLines warnings = new LoggedLines(SharedEventsWatch.class, Level.WARN)) {
            start(0, ports, "application: mailer\nvariants: [heap]\n", "group: test\nmembers:\n" + member(0, ports));
            Stub.eventually("the node is ready", nodes.get(0)::isReady);
            assertThat(warnings.lines()).isEmpty();

            stubs.get(0).call("dsfm.v1.Group/Submit", MAIL).next(SubmitResponse.parser());

            Stub.eventually("the node has warned", () -> !warnings.lines().isEmpty());
            assertThat(warnings.lines()).singleElement().asString().contains("api=" + apis.get(0), "tokens");
        }
    }

    @Test
    void theTesterShowsWhatEachRecipientGets() {
        try (ServiceTester mailer = ServiceTester.of(Mailer.class).caller("ann")) {
            for (String method : List.of("Store", "Wipe")) {
                mailer.call(method, TO_BOB, StringValue.class);
                assertThat(mailer.events()).hasSize(5);
                assertThat(mailer.eventsFor("token:bob"))
                        .containsExactly(StringValue.of("letter"), StringValue.of("news"));
            }
            assertThatThrownBy(() -> mailer.call("Store", StringValue.of(""), StringValue.class))
                    .hasMessageContaining("no recipient");
            assertThat(mailer.events()).isEmpty();
        }
        ServiceTestKit.of(Mailer.class).count(30).run();
    }

    /** Submits over gRPC, and retries as JSON. */
    private void assertAnnSeesHerEvents(int node, String idempotencyKey) throws Exception {
        String[] headers = {"authorization", bearer("ann"), "idempotency-key", idempotencyKey};
        SubmitResponse response =
                stubs.get(node).call("dsfm.v1.Group/Submit", MAIL, headers).next(SubmitResponse.parser());
        assertThat(texts(response.getEventsList())).containsExactly("plain", "receipt", "news");

        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + apis.get(node) + "/dsfm.v1.Group/Submit"))
                .version(HttpClient.Version.HTTP_1_1)
                .headers(headers)
                .headers("content-type", "application/json", "connect-timeout-ms", "60000")
                .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(MAIL)))
                .build();
        SubmitResponse.Builder retried = SubmitResponse.newBuilder();
        JsonFormat.parser()
                .merge(
                        HttpClient.newHttpClient()
                                .send(request, HttpResponse.BodyHandlers.ofString())
                                .body(),
                        retried);
        assertThat(retried.build()).isEqualTo(response);
    }

    private static String member(int node, List<Integer> ports) {
        return "  - {node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}\n"
                .formatted(node, ports.get(3 * node), ports.get(3 * node + 1));
    }

    private void start(int node, List<Integer> ports, String group) throws Exception {
        start(node, ports, SETTINGS, group);
    }

    private void start(int node, List<Integer> ports, String settings, String group) throws Exception {
        HostPort api = new HostPort("127.0.0.1", ports.get(3 * node + 2));
        String own = "node: n%d\ndata-directory: data%d\napi: %s\n".formatted(node, node, api);
        NodeConfig config = NodeConfigReader.parse(settings + group + own, directory.resolve("node.yaml"));
        nodes.add(DsfmNode.start(config, new StateMachineCatalog(List.of(Services.variant(Mailer.class, "heap")))));
        apis.add(api);
        stubs.add(new Stub(api));
    }

    /** Returns the leader's number, or 0 during an election. */
    private static int leader(int clientPort) {
        try (NodeClient client = NodeClient.connect(new HostPort("127.0.0.1", clientPort), "test", Stub.TIMEOUT)) {
            return Math.max(
                    0,
                    List.of("n0", "n1", "n2")
                            .indexOf(client.glance().join().getLeader().getNode()));
        }
    }

    private static SubscribeRequest.Builder own() {
        return SubscribeRequest.newBuilder().setOwnEvents(true);
    }

    private Stub.Call subscribe(int node, String subject, SubscribeRequest.Builder request) throws Exception {
        return stubs.get(node).call("dsfm.v1.Group/Subscribe", request.build(), "authorization", bearer(subject));
    }

    private List<Event> firstEvents(int node, String subject, SubscribeRequest.Builder request) throws Exception {
        return nextResults(subscribe(node, subject, request.setFromOldest(true)))
                .getResults(0)
                .getEventsList();
    }

    private static SubscribeResponse nextResults(Stub.Call call) throws Exception {
        SubscribeResponse response;
        do {
            response = call.next(SubscribeResponse.parser());
        } while (response.getResultsCount() == 0);
        return response;
    }

    private static List<String> texts(List<Event> events) throws Exception {
        List<String> texts = new ArrayList<>();
        for (Event event : events) {
            texts.add(StringValue.parseFrom(Envelope.decode(event.getPayload().asReadOnlyByteBuffer())
                            .body())
                    .getValue());
        }
        return texts;
    }

    private String bearer(String subject) throws Exception {
        return "Bearer " + VaultNode.token(key, subject);
    }
}
