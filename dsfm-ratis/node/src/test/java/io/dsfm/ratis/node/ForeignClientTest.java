package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.KeepAlive;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Ping;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.tls.ClientTls;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client id belongs to the name that opened it, whatever becomes of the nodes. */
@Tag("slow")
@Timeout(180)
final class ForeignClientTest {

    private static final long CLIENT = 42;
    private static final List<Permission> PERMISSIONS =
            List.of(new Permission("*", Set.of(Right.SUBMIT, Right.ADMINISTER)));

    @TempDir
    private Path directory;

    private static Certificates certificates;
    private static final Map<String, NodeConfig.Tls> TLS = new HashMap<>();

    @BeforeAll
    static void makeCertificates(@TempDir Path shared) {
        certificates = Certificates.in(shared.resolve("tls"));
        for (String node : List.of("n1", "n2", "n3")) {
            TLS.put(
                    node,
                    certificates
                            .node("test", node, NodeConfig.ClientCertificates.REQUIRED)
                            .with(PERMISSIONS));
        }
        certificates.client("alice");
        certificates.client("mallory");
    }

    private TestGroup group() {
        return new TestGroup(directory, "plain", "other", "undoing").withTls(TLS::get);
    }

    private GroupClient client(TestGroup group, String name) throws Exception {
        List<HostPort> addresses = List.of("n1", "n2", "n3").stream()
                .map(node -> group.config(node).self().clientAddress())
                .toList();
        return GroupClient.connect(ClientOptions.builder(addresses)
                .group("test")
                .clientId(CLIENT)
                .deadline(TestGroup.TIMEOUT)
                .tls(ClientTls.builder(certificates.trust())
                        .certificate(certificates.certificate(name))
                        .key(certificates.key(name))
                        .build())
                .build());
    }

    private void assertForeignTo(String name, TestGroup group) throws Exception {
        try (GroupClient thief = client(group, name)) {
            CompletionException failure = catchThrowableOfType(
                    CompletionException.class, () -> thief.ready().join());
            assertThat(failure.getCause())
                    .isInstanceOf(SessionLostException.class)
                    .hasMessageContaining("the client id is owned by another client name: clientId=" + CLIENT);
        }
    }

    @Test
    void itStaysItsOwnersThroughATakeoverASnapshotAndARestartOfAllNodes() throws Exception {
        try (TestGroup group = group().start()) {
            String first = group.awaitLeader();
            try (GroupClient alice = client(group, "alice")) {
                assertThat(alice.submit(input("one")).join().requestNumber()).isEqualTo(1);
                assertForeignTo("mallory", group);
                assertThat(alice.submit(input("two")).join().requestNumber()).isEqualTo(2);

                group.stop(first);
                group.awaitLeaderOtherThan(first);

                assertForeignTo("mallory", group);
                assertThat(alice.submit(input("three")).join().requestNumber()).isEqualTo(3);
                group.start(first);
                group.digestsAt(3);
                for (String node : List.of("n1", "n2", "n3")) {
                    try (NodeClient admin = NodeClient.connect(
                            group.config(node).self().clientAddress(),
                            "test",
                            ClientTls.of(group.config(node), "test"),
                            TestGroup.TIMEOUT)) {
                        admin.snapshot().join();
                    }
                }
            }
        }
        try (TestGroup group = group().start()) {
            assertForeignTo("mallory", group);
            try (GroupClient alice = client(group, "alice")) {
                assertThat(alice.ready().join()).isEqualTo(3);
                assertThat(alice.submit(input("four")).join().sequence()).isEqualTo(4);
            }
            assertForeignTo("mallory", group);
        }
    }

    /** Numbers of sessions are easy to guess: who sends in one without opening it gets neither in nor its owner's results. */
    @Test
    void whoGuessesASessionNeitherSendsInItNorHearsOfItNorEndsIt() throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain").withTls(TLS::get).start()) { // where no other node can lead
            HostPort leader = group.config(group.awaitLeader()).self().clientAddress();
            try (RawConnection alice = new RawConnection(CertifiedSocket.connect(certificates, "alice", leader));
                    RawConnection mallory =
                            new RawConnection(CertifiedSocket.connect(certificates, "mallory", leader))) {
                long session = alice.open(CLIENT).getSessionId();
                assertThat(alice.submit(CLIENT, session, 1, "one").getSequence())
                        .isEqualTo(1);

                mallory.sendRequest(CLIENT, session, 2, "stolen");
                Refusal refusal = mallory.await(frame -> frame.hasRefusal() || frame.hasOutcomes())
                        .getRefusal();
                assertThat(refusal.getMissingRight()).isEqualTo(MissingRight.MISSING_CLIENT_ID);
                mallory.send(ClientFrame.newBuilder()
                        .setKeepAlive(KeepAlive.newBuilder()
                                .setClientId(CLIENT)
                                .setSessionId(session)
                                .setLast(true)));

                for (int number = 2; number <= 50; number++) {
                    assertThat(alice.submit(CLIENT, session, number, "more").getSequence())
                            .isEqualTo(number);
                }
                mallory.send(ClientFrame.newBuilder().setPing(Ping.newBuilder().setCorrelationId(9)));
                assertThat(mallory.await(frame -> !frame.hasLeaderChanged()))
                        .as("the first that mallory hears of since")
                        .matches(NodeFrame::hasPong);
            }
        }
    }

    @Test
    void noCallerEntersTheLogUntilEveryMemberReadsIt() throws Exception {
        try (TestGroup group =
                group().configure(config -> config.with(config.network().withCallers(true, null)))) {
            group.partition().withHeapKeys.addAll(List.of("n1", "n2", "n3"));
            try (GroupClient alice = client(group.start(), "alice")) {
                assertThatThrownBy(alice.submit(new byte[] {'a'})::join)
                        .hasMessageContaining("does not support callers");

                group.partition().withHeapKeys.clear();
                assertThat(alice.submit(new byte[] {'b'}).join().sequence()).isEqualTo(1);
            }
        }
    }
}
