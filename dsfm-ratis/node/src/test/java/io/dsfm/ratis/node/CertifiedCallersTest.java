package io.dsfm.ratis.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.stored.directory.InheritedCallers;
import io.dsfm.ratis.tls.ClientTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which caller a state machine sees when clients have certificates, and when a gateway acts for them. */
@Tag("slow")
@Timeout(120)
final class CertifiedCallersTest {

    private static final byte[] CALL = {1};
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final long RANDOM_ID = 1L << 60;
    private static final Set<Right> CALLS = Set.of(Right.SUBMIT, Right.QUERY);
    private static final List<Permission> WITH_GATEWAY = List.of(
            new Permission("gateway", CALLS),
            Permission.delegate("gateway", List.of("*.trading")),
            new Permission("ann.trading", CALLS),
            new Permission("bob.trading", Set.of(Right.SUBMIT)),
            new Permission("reader.trading", Set.of(Right.QUERY)),
            new Permission("ops", CALLS));

    private static final Map<String, NodeConfig.Tls> NODES = new HashMap<>();
    private static Certificates certificates;

    @TempDir
    private Path directory;

    private int clients = 1;

    @BeforeAll
    static void issueCertificates(@TempDir Path tls) throws Exception {
        certificates = Certificates.in(tls);
        for (String node : ALL) {
            NODES.put(node, certificates.node("test", node, NodeConfig.ClientCertificates.REQUIRED));
        }
        List.of("gateway", "ann.trading", "bob.trading").forEach(certificates::client);
        // Their subjects are equal, because a common name is trimmed.
        certificates.make("desk", List.of("email:one@example.org"), 0, 10);
        certificates.make(" desk", List.of("email:two@example.org"), 0, 10);
    }

    @Test
    void withoutPermissionsEachCertificateIsAnotherCallerAndOwnsItsClientId() throws Exception {
        try (TestGroup group = group(1, List.of()).start();
                GroupClient ann = client(group, "ann.trading", 1);
                GroupClient first = client(group, "desk", 2);
                GroupClient second = client(group, " desk", 3)) {
            assertThat(caller(ann.submit(CALL))).isEqualTo("ann.trading");
            assertThat(ann.query(CALL).join()).asString(UTF_8).isEqualTo("ann.trading");
            assertThat(caller(first.submit(CALL))).startsWith("subject ").isNotEqualTo(caller(second.submit(CALL)));
            assertDenied(Right.DELEGATE, ann.submit(CALL, onBehalfOf("bob.trading")));

            try (GroupClient bob = client(group, "bob.trading", 1)) {
                assertThatThrownBy(bob.ready()::join).hasMessageContaining("clientId=1");
            }
            assertThat(caller(ann.submit(CALL))).isEqualTo("ann.trading");
        }
    }

    @Test
    void clientsStayAnonymousAfterARollingUpgradeUntilALeaderNamesThem() throws Exception {
        try (TestGroup group = group(3, List.of())) {
            group.partition().withoutAudiences.addAll(ALL);
            group.start().awaitCaughtUp();
            assertThat(callerUnder(group, "n1")).isEmpty();

            group.partition().withoutAudiences.clear();
            assertThat(callerUnder(group, "n2")).isEmpty();

            NodeConfig config = group.config("n3");
            group.stop("n3");
            group.start("n3", config.with(config.network().withCallers(true, null)));
            assertThat(callerUnder(group, "n1")).isEmpty();
            assertThat(callerUnder(group, "n3")).isEqualTo("ann.trading");
            assertThat(callerUnder(group, "n1")).isEqualTo("ann.trading");
        }
    }

    @Test
    void clientsStayAnonymousAfterAFullStopUpgradeAndShareTheirIds() throws Exception {
        try (TestGroup group = stoppedWithoutMark(List.of())) {
            for (String node : ALL) {
                Files.delete(directory.resolve(node).resolve("log-synced")); // as version 1.1 leaves a directory
            }
            group.start();
            assertThat(callerUnder(group, "n1")).isEmpty();

            // The outage makes the group log its output limit, as a group does that names its clients.
            try (GroupClient ann = client(group, "ann.trading", 1)) {
                ann.submit(CALL).join();
                group.awaitCaughtUp();
                ALL.forEach(group::stop);
                group.advanceClocks(Duration.ofHours(2));
                group.start();
                assertThat(caller(ann.submit(CALL))).isEmpty();
            }
            assertThat(callerUnder(group, "n2")).isEmpty();
            try (GroupClient bob = client(group, "bob.trading", 1)) {
                assertThat(bob.ready().join()).isEqualTo(2);
            }
        }
    }

    @Test
    void aNodeWithAnEmptyDiskLearnsWhereItsGroupComesFrom() throws Exception {
        try (TestGroup group = stoppedWithoutMark(List.of())) {
            Files.delete(directory.resolve("n1/log-synced"));
            Files.delete(directory.resolve("n2/log-synced"));
            Files.move(directory.resolve("n3"), directory.resolve("lost"));

            group.start().awaitCaughtUp();

            assertThat(InheritedCallers.open(directory.resolve("n3"), true, true)
                            .areAnonymous())
                    .isTrue();
            assertThat(callerUnder(group, "n3")).isEmpty();
        }
    }

    @Test
    void anUpgradedGroupThatHasRunSinceNamesItsClients() throws Exception {
        try (TestGroup group = stoppedWithoutMark(WITH_GATEWAY.subList(2, 3)).start()) {
            assertThat(callerUnder(group, "n1")).isEqualTo("ann.trading");
        }
    }

    @Test
    void callersThatWereOffStayAnonymousWithoutTheSetting() throws Exception {
        try (TestGroup group = group(1, List.of())
                .configure(config -> config.with(config.network().withCallersOff()))
                .start()) {
            assertThat(callerUnder(group, "n1")).isEmpty();
            group.compact("n1");

            group.stop("n1");
            group.configure(config -> config).start();

            assertThat(callerUnder(group, "n1")).isEmpty();
        }
    }

    /** Returns a group with a log as version 1.1 writes it, and whose members know that all are upgraded. */
    private TestGroup stoppedWithoutMark(List<Permission> permissions) throws Exception {
        TestGroup group = group(3, permissions).configure(config -> config.with((NodeConfig.Tls) null));
        group.partition().withoutAudiences.addAll(ALL);
        group.start();
        for (int run = 0; run < 2; run++) {
            try (GroupClient client = group.client(RANDOM_ID + run)) {
                client.submit(CALL).join();
            }
            group.awaitCaughtUp();
            ALL.forEach(group::stop);
            if (run == 0) {
                group.partition().withoutAudiences.clear();
                group.start();
            }
        }
        return group.configure(config -> config);
    }

    /** Returns a certified client's caller while a node leads, which must be the same for an input and a query. */
    private String callerUnder(TestGroup group, String leader) throws Exception {
        group.awaitLeader();
        group.lead(leader);
        try (GroupClient ann = client(group, "ann.trading", RANDOM_ID + ++clients)) {
            String caller = caller(ann.submit(CALL));
            assertThat(ann.query(CALL).join()).asString(UTF_8).isEqualTo(caller);
            return caller;
        }
    }

    @Test
    void aRefusedCallerFailsNoOtherCallOfItsGateway() throws Exception {
        try (TestGroup group = group(1, WITH_GATEWAY).start();
                GroupClient gateway = client(group, "gateway", 1)) {
            List<String> names = List.of("ann.trading", "ops", "bob.trading", "unlisted.trading", "reader.trading");
            List<CompletableFuture<Result>> results = new ArrayList<>();
            for (int i = 0; i < 400 * names.size(); i++) {
                results.add(gateway.submit(CALL, onBehalfOf(names.get(i % names.size()))));
            }

            for (int i = 0; i < results.size(); i += names.size()) {
                assertThat(caller(results.get(i))).isEqualTo("ann.trading");
                assertDenied(Right.DELEGATE, results.get(i + 1));
                assertThat(caller(results.get(i + 2))).isEqualTo("bob.trading");
                assertDenied(Right.DELEGATE, results.get(i + 3));
                assertDenied(Right.SUBMIT, results.get(i + 4));
            }
            assertDenied(Right.QUERY, gateway.queryOnBehalfOf("bob.trading", CALL, TestGroup.TIMEOUT));
            assertDenied(Right.DELEGATE, gateway.queryOnBehalfOf("ops", CALL, TestGroup.TIMEOUT));
            assertThat(gateway.queryOnBehalfOf("reader.trading", CALL, TestGroup.TIMEOUT)
                            .join())
                    .asString(UTF_8)
                    .isEqualTo("reader.trading");
            assertThat(caller(gateway.submit(CALL))).isEqualTo("gateway");
        }
    }

    @Test
    void theKeyOfADelegatedInputBelongsToItsCaller() throws Exception {
        SubmitOptions keyed = SubmitOptions.DEFAULT.withIdempotencyKey("k");
        try (TestGroup group = group(1, WITH_GATEWAY).start();
                GroupClient gateway = client(group, "gateway", 1);
                GroupClient ann = client(group, "ann.trading", 2)) {
            Result first = gateway.submit(CALL, keyed.onBehalfOf("ann.trading")).join();

            assertThat(ann.submit(CALL, keyed).join().sequence()).isEqualTo(first.sequence());
            assertThat(caller(gateway.submit(CALL, keyed.onBehalfOf("bob.trading"))))
                    .isEqualTo("bob.trading");
            assertThat(caller(gateway.submit(CALL, keyed))).isEqualTo("gateway");
        }
    }

    @Test
    void oneCallerCannotTakeAllConnections() throws Exception {
        NodeConfig.Limits limits = NodeConfig.Limits.DEFAULT;
        NodeConfig.Limits few = new NodeConfig.Limits(
                limits.inputBytes(),
                limits.outputBytes(),
                limits.entryBytes(),
                limits.entryInputs(),
                limits.entriesInFlight(),
                limits.pendingInputs(),
                limits.queuedInputs(),
                3,
                limits.connectionBytes());
        try (TestGroup group = group(1, List.of()).with(few).start();
                NodeClient first = connect(group, "ann.trading");
                NodeClient second = connect(group, "ann.trading")) {
            assertThatThrownBy(() -> connect(group, "ann.trading"))
                    .hasStackTraceContaining("too many connections of one caller");

            try (GroupClient bob = client(group, "bob.trading", 1)) {
                assertThat(caller(bob.submit(CALL))).isEqualTo("bob.trading");
            }
            assertThat(first.status().join().getNode())
                    .isEqualTo(second.status().join().getNode());
        }
    }

    private TestGroup group(int nodes, List<Permission> permissions) {
        return new TestGroup(directory, Collections.nCopies(nodes, "echo").toArray(String[]::new))
                .with(new StateMachineCatalog(List.of(new CallerEcho())))
                .withTls(node -> NODES.get(node).with(permissions));
    }

    private static ClientTls tls(String name) throws Exception {
        return ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate(name))
                .key(certificates.key(name))
                .build();
    }

    private static NodeClient connect(TestGroup group, String name) throws Exception {
        return NodeClient.connect(group.config("n1").self().clientAddress(), "test", tls(name), TestGroup.TIMEOUT);
    }

    private static GroupClient client(TestGroup group, String name, long clientId) throws Exception {
        return GroupClient.connect(
                ClientOptions.builder(List.of(group.config("n1").self().clientAddress()))
                        .clientId(clientId)
                        .deadline(TestGroup.TIMEOUT)
                        .tls(tls(name))
                        .build());
    }

    private static SubmitOptions onBehalfOf(String name) {
        return SubmitOptions.DEFAULT.onBehalfOf(name);
    }

    private static String caller(CompletableFuture<Result> result) {
        return new String(result.join().reply(), UTF_8);
    }

    private static void assertDenied(Right missing, CompletableFuture<?> call) {
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        NotPermittedException.class,
                        denied -> assertThat(denied.missing()).isEqualTo(missing));
    }
}
