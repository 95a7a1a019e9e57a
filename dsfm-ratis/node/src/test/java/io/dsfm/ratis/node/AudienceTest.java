package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.statemachine.Recipient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who gets which events from a group with certificates and permissions. */
@Tag("slow")
@Timeout(120)
final class AudienceTest {

    private static final List<Permission> PERMISSIONS = List.of(
            new Permission("ann", Set.of(Right.SUBMIT)),
            new Permission("bob", Set.of(Right.SUBMIT)),
            new Permission("reader", Set.of(Right.QUERY)),
            new Permission("auditor", Set.of(Right.FOLLOW)),
            Permission.delegate("gateway", List.of("bob", "reader")));

    @TempDir
    private static Path directory;

    private static Certificates certificates;
    private static TestGroup group;
    private static Result first;

    @BeforeAll
    static void start() throws Exception {
        certificates = Certificates.in(directory.resolve("tls"));
        Map<String, NodeConfig.Tls> tls = new HashMap<>();
        for (String node : List.of("n1", "n2", "n3")) {
            tls.put(
                    node,
                    certificates
                            .node("test", node, NodeConfig.ClientCertificates.REQUIRED)
                            .with(PERMISSIONS));
        }
        for (String name : List.of("ann", "bob", "reader", "auditor", "gateway", "stranger")) {
            certificates.client(name);
        }
        group = new TestGroup(directory, "plain", "plain", "plain")
                .withTls(tls::get)
                .configure(config -> config.with(config.network().withCallers(true, null)))
                .start();
        group.awaitLeader();
        first = submit("ann", "tell bob", null);
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @Test
    void aResultHasOnlyTheSendersEventsEvenIfItIsRepeated() throws Exception {
        Result keyed = submit("ann", "tell bob", "key");
        Result repeated = submit("ann", "tell bob", "key");

        assertThat(repeated.sequence()).isEqualTo(keyed.sequence());
        for (Result result : List.of(first, keyed, repeated)) {
            assertThat(result.events())
                    .extracting(event -> event.type() + " " + new String(event.payload(), UTF_8))
                    .containsExactly("1 tell bob", "3 sender", "5 both", "6 everybody");
        }
    }

    @Test
    void eachSubscriberGetsItsOwnView() throws Exception {
        List<String> ofBob = List.of("other [bob]", "both [bob]", "everybody everybody");

        assertThat(firstEvents("bob", ResultFilter.OWN)).isEqualTo(ofBob);
        assertThat(firstEvents("reader", ResultFilter.OWN)).containsExactly("everybody everybody");
        assertThat(firstEvents("auditor", ResultFilter.ALL.forRecipient(Recipient.named("bob"))))
                .isEqualTo(ofBob);
        assertThat(firstEvents("auditor", ResultFilter.ALL))
                .containsExactly(
                        "tell bob null",
                        "sender [ann]",
                        "other [bob]",
                        "both [ann,bob]",
                        "everybody everybody",
                        "followers followers");
    }

    @Test
    void aGatewayGetsOnlyWhatItsCallersMaySee() throws Exception {
        assertThat(firstEvents("gateway", ResultFilter.DELEGATED))
                .containsExactly("other [bob]", "both [bob]", "everybody everybody");
        assertThat(firstEvents("gateway", ResultFilter.DELEGATED.withEventTypes(Set.of(3, 5, 7))))
                .containsExactly("both [bob]");
        assertDenied("gateway", ResultFilter.ALL);
        for (String name : List.of("ann", "auditor")) {
            StreamEndedException ended =
                    catchThrowableOfType(StreamEndedException.class, () -> firstEvents(name, ResultFilter.DELEGATED));
            assertThat(ended.missing()).isEqualTo(Right.DELEGATE);
        }
    }

    @Test
    void aGatewayResumesAfterAFailoverAndGetsAnEventOnceForAllItsCallers() throws Exception {
        String leader = group.awaitLeader();
        StreamOptions options = StreamOptions.builder(List.of(address(leader)))
                .tls(tls("gateway"))
                .from(submit("ann", "tell bob", null).sequence())
                .filter(ResultFilter.DELEGATED.withEventTypes(Set.of(5)))
                .build();
        try (ResultStream stream = ResultStream.open(options)) {
            assertThat(stream.take().reply()).isEmpty();

            group.stop(leader);
            group.awaitLeaderOtherThan(leader);
            submit("ann", "tell auditor", null);
            submit("bob", "tell reader", null);

            assertThat(stream.take().events())
                    .extracting(event -> String.valueOf(event.audience()))
                    .containsExactly("[bob,reader]");
        }
        group.start(leader);
    }

    @Test
    void anyOtherViewNeedsTheRightToFollow() {
        assertDenied("ann", ResultFilter.ALL);
        assertDenied("ann", ResultFilter.ALL.forRecipient(Recipient.named("bob")));
        assertDenied("ann", ResultFilter.ALL.forRecipient(new Recipient("", 7)));
        assertDenied("stranger", ResultFilter.OWN);
    }

    @Test
    void theStatusShowsNoDigestToARecipient() throws Exception {
        String leader = group.awaitLeader();
        TestGroup.eventually(
                "the status reports audiences", () -> group.status(leader).getHasAudiences());

        try (NodeClient node = NodeClient.connect(address(leader), "test", tls("ann"), TestGroup.TIMEOUT)) {
            assertThat(node.status().join().getInstances(0).getDigest()).isZero();
        }
    }

    @Test
    void aRecipientResumesAfterAFailoverAndFromStoredResults() throws Exception {
        String leader = group.awaitLeader();
        long before = submit("ann", "tell bob", null).sequence();
        StreamOptions options = StreamOptions.builder(List.of(address(leader)))
                .tls(tls("bob"))
                .from(before)
                .filter(ResultFilter.OWN)
                .build();
        try (ResultStream stream = ResultStream.open(options)) {
            assertThat(stream.take().sequence()).isEqualTo(before);

            group.stop(leader);
            group.awaitLeaderOtherThan(leader);
            submit("bob", "no audience", null);
            long after = submit("ann", "tell bob", null).sequence();

            assertThat(stream.take().sequence()).isEqualTo(after);
        }
        group.start(leader);
        try (ResultStream stream = ResultStream.open(options)) {
            assertThat(stream.take().events())
                    .extracting(StreamResult.Event::type)
                    .containsExactly(4, 5, 6);
        }
    }

    @Test
    void aReopenedStreamDetectsAnotherHistory() throws Exception {
        submit("ann", "tell bob", null);
        var options =
                StreamOptions.builder(List.of(address("n1"))).tls(tls("bob")).filter(ResultFilter.OWN);
        long digest;
        try (ResultStream stream =
                ResultStream.open(options.from(first.sequence()).build())) {
            digest = stream.take().chainDigest();
            assertThat(stream.chainDigest()).isEqualTo(digest);
        }
        StreamOptions resumed = options.from(first.sequence() + 1).build();

        try (ResultStream same = ResultStream.open(resumed, SocketTransport.INSTANCE, digest, () -> {});
                ResultStream other = ResultStream.open(resumed, SocketTransport.INSTANCE, digest + 1, () -> {})) {
            assertThat(same.take().sequence()).isGreaterThan(first.sequence());
            assertThat(catchThrowableOfType(StreamEndedException.class, other::take)
                            .reason())
                    .isEqualTo(StreamEndedException.Reason.CONTRADICTED);
        }
    }

    private static void assertDenied(String name, ResultFilter filter) {
        StreamEndedException ended = catchThrowableOfType(StreamEndedException.class, () -> firstEvents(name, filter));
        assertThat(ended.missing()).isEqualTo(Right.FOLLOW);
    }

    private static List<String> firstEvents(String name, ResultFilter filter) throws Exception {
        StreamOptions options = StreamOptions.builder(List.of(address("n1")))
                .tls(tls(name))
                .from(first.sequence())
                .filter(filter)
                .build();
        try (ResultStream stream = ResultStream.open(options)) {
            return stream.take().events().stream()
                    .map(event -> new String(event.payload(), UTF_8) + " " + event.audience())
                    .toList();
        }
    }

    private static Result submit(String name, String text, @Nullable String key) throws Exception {
        ClientOptions options = ClientOptions.builder(List.of(address(group.awaitLeader())))
                .deadline(TestGroup.TIMEOUT)
                .tls(tls(name))
                .build();
        try (GroupClient client = GroupClient.connect(options)) {
            return client.submit(input(text), SubmitOptions.DEFAULT.withIdempotencyKey(key))
                    .join();
        }
    }

    private static ClientTls tls(String name) throws Exception {
        return ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate(name))
                .key(certificates.key(name))
                .build();
    }

    private static HostPort address(String node) {
        return group.config(node).self().clientAddress();
    }
}
