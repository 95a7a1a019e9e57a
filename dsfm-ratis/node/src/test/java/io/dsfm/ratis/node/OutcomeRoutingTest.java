package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.OpenSession;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Ping;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Settlement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every outcome that a connection receives belongs to one of its own requests. The raw connections stand for older
 * clients, which do not check that.
 */
@Tag("slow")
@Timeout(180)
final class OutcomeRoutingTest {

    private static final long CLIENT = 42;

    @TempDir
    private Path directory;

    @Test
    void aSupersededClientDoesNotGetItsSuccessorsResult() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient predecessor = group.client(CLIENT)) {
            predecessor.ready().join();
            String leader = group.awaitLeader();
            try (RawConnection successor = connect(group, leader)) {
                long session = successor.open(CLIENT).getSessionId();
                predecessor.query(new byte[0]).join(); // it has reconnected
                preventCommits(group, leader);
                long index = lastIndex(group, leader);
                successor.sendRequest(CLIENT, session, 1, "executed");
                TestGroup.eventually("the successor's entry", () -> lastIndex(group, leader) > index);

                CompletableFuture<Result> superseded = predecessor.submit(input("never executed"));
                TestGroup.eventually("the predecessor's entry", () -> lastIndex(group, leader) > index + 1);
                group.partition().stopWithholding();

                assertThatThrownBy(superseded::join, "the superseded client's request")
                        .hasCauseInstanceOf(SessionLostException.class);
            }
        }
    }

    @Test
    void aFormerLeaderSendsNothingOfTheSuccessorToThePredecessor() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String former = group.awaitLeader();
            String next = group.othersThan(former).get(0);
            try (RawConnection predecessor = connect(group, former)) {
                predecessor.open(CLIENT);
                group.lead(next);

                try (GroupClient successor = group.client(CLIENT)) {
                    successor.submit(input("executed")).join();
                }
                group.awaitCaughtUp();

                assertThat(framesSoFar(group, former, predecessor))
                        .noneMatch(frame -> frame.hasOutcomes() || frame.hasSessionOpened());
            }
        }
    }

    /** The client would continue in the new session, and get its successor's cached results for its own requests. */
    @Test
    void aConnectionWithASessionIsNotToldOfAnotherThatItsDelayedOpeningCreated() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String former = group.awaitLeader();
            String next = group.othersThan(former).get(0);
            try (RawConnection predecessor = connect(group, former)) {
                SessionOpened first = predecessor.open(CLIENT);
                group.lead(next);
                try (GroupClient successor = group.client(CLIENT)) {
                    successor.submit(input("executed")).join();
                }

                try (RawConnection delayed = connect(group, next)) {
                    delayed.send(ClientFrame.newBuilder()
                            .setOpenSession(OpenSession.newBuilder()
                                    .setClientId(CLIENT)
                                    .setCorrelationId(first.getCorrelationId())));
                    delayed.await(NodeFrame::hasSessionOpened);
                    delayed.submit(CLIENT, first.getSessionId(), 1, "marks the end for the predecessor");
                }

                assertThat(framesThrough(predecessor, outcome -> outcome.getKind() == OutcomeKind.SESSION_SUPERSEDED))
                        .noneMatch(NodeFrame::hasSessionOpened);
            }
        }
    }

    /** The client may hold a different provisional result from an earlier leader, and would take that as confirmed. */
    @Test
    void aProvisionalResultIsConfirmedOnlyOnTheConnectionThatReceivedIt() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(Release.LOCAL)
                .withLongLease()
                .start()) {
            String leader = group.awaitLeader();
            try (RawConnection first = connect(group, leader);
                    RawConnection second = connect(group, leader)) {
                long session = first.open(CLIENT).getSessionId();
                awaitLease(group, leader);
                preventCommits(group, leader);
                assertThat(first.submit(CLIENT, session, 1, "one").getProvisional())
                        .isTrue();
                assertThat(second.submit(CLIENT, session, 2, "two").getProvisional())
                        .isTrue();

                group.partition().stopWithholding();

                assertThat(outcomes(framesThrough(second, outcome -> outcome.getRequestNumber() == 2)))
                        .extracting(Outcome::getSettlement)
                        .containsExactly(Settlement.ABANDONED, Settlement.CONFIRMED);
            }
        }
    }

    /** The client would take the settlement for a refusal of its second transmission, which is executed. */
    @Test
    void anOutOfOrderOutcomeIsNotSettled() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(Release.LOCAL)
                .withLongLease()
                .start()) {
            String leader = group.awaitLeader();
            try (RawConnection connection = connect(group, leader)) {
                long session = connection.open(CLIENT).getSessionId();
                awaitLease(group, leader);
                preventCommits(group, leader);
                assertThat(connection.submit(CLIENT, session, 2, "two").getKind())
                        .isEqualTo(OutcomeKind.OUT_OF_ORDER);
                connection.submit(CLIENT, session, 1, "one");

                group.partition().stopWithholding();

                assertThat(outcomes(framesThrough(connection, outcome -> outcome.getRequestNumber() == 1)))
                        .extracting(Outcome::getKind)
                        .containsExactly(OutcomeKind.EXECUTED);
            }
        }
    }

    private static RawConnection connect(TestGroup group, String node) throws IOException {
        return new RawConnection(group.config(node).self().clientAddress());
    }

    private static void preventCommits(TestGroup group, String leader) {
        group.othersThan(leader).forEach(follower -> group.partition().withhold(leader, follower));
    }

    private static void awaitLease(TestGroup group, String leader) {
        TestGroup.eventually(
                "a lease", () -> group.node(leader).parts().group().leadership().accepts(ReleaseLevel.LOCAL));
    }

    private static long lastIndex(TestGroup group, String node) {
        return group.node(node).parts().log().lastEntry().index();
    }

    /** Reads everything that the node has released so far. */
    private static List<NodeFrame> framesSoFar(TestGroup group, String node, RawConnection connection)
            throws IOException {
        group.node(node).parts().execution().release().nextTurn().join();
        connection.send(ClientFrame.newBuilder().setPing(Ping.getDefaultInstance()));
        List<NodeFrame> frames = new ArrayList<>();
        connection.await(frame -> frames.add(frame) && frame.hasPong());
        return frames;
    }

    private static List<NodeFrame> framesThrough(RawConnection connection, Predicate<Outcome> isLast)
            throws IOException {
        List<NodeFrame> frames = new ArrayList<>();
        connection.await(frame -> frames.add(frame)
                && frame.getOutcomes().getOutcomesList().stream().anyMatch(isLast));
        return frames;
    }

    private static List<Outcome> outcomes(List<NodeFrame> frames) {
        return frames.stream()
                .flatMap(frame -> frame.getOutcomes().getOutcomesList().stream())
                .toList();
    }
}
