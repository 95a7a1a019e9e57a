package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which replies confirm the leadership of n1 for a query. */
final class ReadQuorumTest {

    private record Reply(long term, long confirmedRound) implements ReadQuorum.Follower {}

    private final Map<String, Reply> replies = new HashMap<>();
    private final ReadQuorum quorum = new ReadQuorum(replies::get);
    private RaftConfiguration members = VoterChangeTest.members(0, 3);
    private long term = 5;
    private boolean isLeader = true;

    private final DivisionInfo info =
            Stub.of(DivisionInfo.class, Map.of("getCurrentTerm", none -> term, "isLeader", none -> isLeader));
    private final RaftServer.Division division = Stub.of(
            RaftServer.Division.class,
            Map.of("getId", none -> RaftPeerId.valueOf("n1"), "getInfo", none -> info, "getRaftConf", none -> members));

    private CompletableFuture<Void> query() {
        return quorum.begin(division);
    }

    /** Returns the reply to a request that is sent now. */
    private Reply send() {
        return new Reply(term, quorum.round());
    }

    private void receive(String from, Reply reply) {
        replies.put(from, reply);
        quorum.onConfirmed(division);
    }

    @Test
    void aSoleVoterConfirmsItself() {
        members = VoterChangeTest.members(0, 1);

        assertThat(query()).isCompleted();
    }

    @Test
    void oneReplyConfirmsTheQueriesThatPrecededItsRequestAndNoOthers() {
        CompletableFuture<Void> first = query();
        CompletableFuture<Void> second = query();
        Reply reply = send();
        CompletableFuture<Void> later = query();
        assertThat(first).isNotDone();

        receive("n2", reply);

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(later).isNotDone();
    }

    @Test
    void halfOfTheVotersAndALearnerAreNoQuorum() {
        members = VoterChangeTest.members(0, 4);
        CompletableFuture<Void> query = query();

        receive("n2", send());
        receive("n5", send());
        assertThat(query).isNotDone();

        receive("n3", send());
        assertThat(query).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"3, 5", "5, 3"})
    void aMembershipChangeNeedsAQuorumOfBothTheOldAndTheNewVoters(int before, int after) {
        members = VoterChangeTest.members(before, after);
        CompletableFuture<Void> query = query();

        receive("n4", send());
        receive("n5", send());
        assertThat(query).isNotDone();

        receive("n2", send());
        assertThat(query).isCompleted();
    }

    @Test
    void aReplyOfAnotherTermConfirmsNothing() {
        CompletableFuture<Void> query = query();

        receive("n2", new Reply(term - 1, quorum.round()));

        assertThat(query).isNotDone();
    }

    @Test
    void waitingAndNewQueriesFailOnceTheLeadershipIsLost() {
        CompletableFuture<Void> waiting = query();

        isLeader = false;
        quorum.onNotLeader();

        assertThat(waiting).isCompletedExceptionally();
        assertThat(query()).isCompletedExceptionally();
    }

    @Test
    void aQueryOfAnEarlierTermFailsAndBlocksNoLaterOne() {
        CompletableFuture<Void> earlier = query();
        term++;
        CompletableFuture<Void> later = query();

        receive("n2", send());

        assertThat(earlier).isCompletedExceptionally();
        assertThat(later).isCompleted();
    }
}
