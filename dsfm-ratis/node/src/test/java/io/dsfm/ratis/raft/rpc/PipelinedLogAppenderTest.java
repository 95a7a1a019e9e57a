package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.raft.ReplicationDelay;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class PipelinedLogAppenderTest {

    private AppenderFixture leader = new AppenderFixture(ReplicationDelay.NONE);

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void aFollowerGetsWhatCanBeReadAndTheRestWhenThatCanBeReadAgain() {
        leader.log(3);
        leader.unreadable.add(1L);
        leader.appender.notifyLogAppender();
        assertThat(leader.sent).hasSize(1);
        assertThat(leader.indexes(0)).containsExactly(0L);

        leader.confirm(0);
        assertThat(leader.sent).hasSize(1);

        leader.unreadable.clear();
        while (leader.sent.size() < 2) {
            leader.appender.notifyLogAppender(); // it waits a little before it tries again
        }
        assertThat(leader.indexes(1)).containsExactly(1L, 2L);
    }

    /** The commit index would then be the next leader's, and would commit entries that it has overwritten. */
    @Test
    void aRequestIsDroppedIfTheLeaderStepsDownWhileItIsBuilt() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);
        leader.log(2);
        leader.whileBuilding = () -> {
            leader.isLeader = false;
            leader.commitIndex = 1;
        };

        leader.appender.notifyLogAppender();

        assertThat(leader.isLeader).isFalse();
        assertThat(leader.sent).hasSize(1);
    }

    /** Results may wait for a follower's memory only, and it answers once its disk has the entries. */
    @Test
    void entriesAreSentWhileTheFollowersDiskStandsStill() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);

        for (int entries = 2; entries <= 2_000; entries++) {
            leader.log(entries);
            leader.appender.notifyLogAppender();
        }

        assertThat(leader.sent).hasSize(2_000);
    }

    /** The follower appends each request under its locks, and would wait there for its disk if it got too many. */
    @Test
    void aBacklogIsSentInShortRequestsAndNoFasterThanTheFollowerStoresIt() throws IOException {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);

        for (int entries = 101; entries < 3 * FollowerWindow.IN_FLIGHT_MAX; entries += 100) {
            leader.log(entries);
            leader.appender.notifyLogAppender();
        }
        long nextIndex = leader.appender.getFollower().getNextIndex();
        assertThat(nextIndex).isBetween((long) FollowerWindow.IN_FLIGHT_MAX, FollowerWindow.IN_FLIGHT_MAX + 101L);

        assertThat(leader.appender.nextRequest(0, false).entryCount())
                .isEqualTo(PipelinedLogAppender.REQUEST_ENTRIES_MAX);
    }

    /** The log may begin with a version of the application that the follower does not have. */
    @Test
    void aFollowerThatHasNothingGetsTheSnapshotBeforeAnyEntry() {
        leader.snapshot = newestSnapshot();
        leader.log(3);
        askWhatIsBefore(3);
        assertThat(leader.appender.shouldInstallSnapshot()).isNull();

        leader.reject(0, 0);

        assertThat(leader.appender.shouldInstallSnapshot()).isSameAs(leader.snapshot);
        leader.appender.notifyLogAppender();
        assertThat(leader.sent).hasSize(1);
    }

    @Test
    void aFollowerThatHasEntriesIsNotSetBackToTheSnapshot() {
        leader.snapshot = newestSnapshot();
        leader.log(3);
        askWhatIsBefore(3);
        leader.reject(0, 1);
        assertThat(leader.appender.shouldInstallSnapshot()).isNull();
        assertThat(leader.indexes(1)).containsExactly(1L, 2L);
    }

    @Test
    void aFollowerThatMayHaveGotEntriesIsNotSetBackToTheSnapshot() {
        leader.log(3);
        askWhatIsBefore(3);
        leader.reject(0, 0);
        assertThat(leader.indexes(1)).containsExactly(0L, 1L, 2L);

        leader.snapshot = newestSnapshot(); // taken meanwhile
        leader.answers.get(1).completeExceptionally(new PeerException("the link was lost"));

        assertThat(leader.appender.getFollower().getNextIndex()).isZero();
        assertThat(leader.appender.shouldInstallSnapshot()).isNull();
        assertThat(entriesOf(2)).containsExactly(0L, 1L, 2L);
    }

    private static SnapshotInfo newestSnapshot() {
        return Stub.of(SnapshotInfo.class, Map.of("toString", args -> "the newest snapshot"));
    }

    /** As a new leader does, which takes the follower's log for as long as its own. */
    private void askWhatIsBefore(long nextIndex) {
        leader.appender.getFollower().setNextIndex(nextIndex);
        leader.askForHeartbeat();
        leader.appender.onReady();
    }

    /** It would never be sent an entry again while nobody submits, and Ratis would wait for it with each new node. */
    @Test
    void aFollowerThatHasAllIsKnownToHaveItWhenItsAppenderIsBegunAnew() {
        leader.log(3);
        leader.appender.notifyLogAppender();
        leader.confirm(0);

        PipelinedLogAppender anew = leader.beginAnew();

        assertThat(anew.getFollower().getMatchIndex()).isEqualTo(2);
        assertThat(anew.getFollower().getNextIndex()).isEqualTo(3);
    }

    /** It took them from an appender before, whose answer was lost, and refuses them now. */
    @Test
    void aFollowerThatHasWhatItIsSentIsKnownToHaveIt() {
        leader.log(3);
        leader.commitIndex = 1;
        leader.appender.notifyLogAppender();
        leader.answers
                .get(0)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.INCONSISTENCY)
                        .setNextIndex(3)
                        .setFollowerCommit(2)
                        .build()
                        .toByteArray());

        assertThat(leader.appender.getFollower().getNextIndex()).isEqualTo(3);
        assertThat(leader.appender.getFollower().getMatchIndex())
                .as("no more than what is committed")
                .isEqualTo(1);
    }

    @Test
    void aHeartbeatDoesNotUseUpTheTimeOfEntries() {
        leader.close();
        leader = new AppenderFixture(ReplicationDelay.every(Duration.ofHours(1)));
        leader.log(1);
        leader.askForHeartbeat();
        leader.appender.onReady();

        assertThat(leader.sent)
                .extracting(AppendEntriesRequestProto::getEntriesCount)
                .containsExactly(0, 1);
    }

    @Test
    void aHeartbeatOvertakesEntriesInFlightAndDoesNotAcknowledgeThem() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);
        leader.log(2);
        leader.appender.notifyLogAppender();

        leader.askForHeartbeat();
        leader.appender.onReady();

        assertThat(leader.sent)
                .extracting(AppendEntriesRequestProto::getEntriesCount)
                .containsExactly(1, 1, 0);
        assertThat(leader.urgent).containsExactly(2);
        assertThat(leader.sent.get(2).hasPreviousLog()).isFalse();

        leader.answers
                .get(2)
                .complete(AppendEntriesReplyProto.newBuilder()
                        .setResult(AppendResult.SUCCESS)
                        .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                        .setNextIndex(1)
                        .build()
                        .toByteArray());

        assertThat(leader.appender.getFollower().getMatchIndex()).isZero();
    }

    @Test
    void afterAFailureTheDaemonIsWokenToTryAgainSoon() throws InterruptedException {
        leader.log(1);
        leader.appender.notifyLogAppender();
        assertThat(leader.appender.getEventAwaitForSignal().await(0, TimeUnit.MILLISECONDS))
                .isFalse();

        leader.answers.get(0).completeExceptionally(new PeerException("the link was lost"));

        assertThat(leader.appender.getEventAwaitForSignal().await(0, TimeUnit.MILLISECONDS))
                .isTrue();
    }

    /** A link that is lost fails all that is under way on it, in any order; the follower may hold the entry, and nobody asks again. */
    @Test
    void entriesWithoutAnswerAreSentAgainIfALaterHeartbeatFailsBeforeThem() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.askForHeartbeat();
        leader.appender.onReady();
        assertThat(leader.sent)
                .extracting(AppendEntriesRequestProto::getEntriesCount)
                .containsExactly(1, 0);

        leader.answers.get(1).completeExceptionally(new PeerException("the link was lost"));
        leader.answers.get(0).completeExceptionally(new PeerException("the link was lost"));

        assertThat(entriesOf(2)).containsExactly(0L);
    }

    @Test
    void entriesWithoutAnswerAreSentAgainIfLaterOnesFailBeforeThem() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0); // from here on, several are under way
        leader.log(2);
        leader.appender.notifyLogAppender();
        leader.log(3);
        leader.appender.notifyLogAppender();

        leader.answers.get(2).completeExceptionally(new PeerException("the link was lost"));
        leader.answers.get(1).completeExceptionally(new PeerException("the link was lost"));

        assertThat(entriesOf(3)).containsExactly(1L, 2L);
    }

    @Test
    void entriesWithoutAnswerAreSentAgainIfOthersCannotBeSentBeforeTheyFail() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);
        leader.log(2);
        leader.appender.notifyLogAppender();
        leader.log(3);
        leader.whileBuilding = () -> {
            leader.whileBuilding = () -> {};
            throw new IllegalStateException("cannot be sent");
        };
        leader.appender.notifyLogAppender();

        leader.answers.get(1).completeExceptionally(new PeerException("the link was lost"));

        assertThat(entriesOf(2)).containsExactly(1L, 2L);
    }

    /** A message of its own would say nothing while entries are under way: it cannot say what is before them. */
    @Test
    void aCommitIsToldAfterTheEntriesUnderWayAreAnswered() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.commitIndex = 0;
        long untilNanos = System.nanoTime() + 4 * CommitNotifier.WAIT_NANOS;
        while (System.nanoTime() - untilNanos < 0) {
            leader.appender.notifyLogAppender();
        }
        assertThat(leader.sent).hasSize(1);

        leader.confirm(0);

        assertThat(entriesOf(1)).isEmpty();
        assertThat(leader.sent.get(1).getLeaderCommit()).isZero();
        assertThat(leader.sent.get(1).getPreviousLog().getIndex()).isZero();
    }

    @Test
    void aCommitThatWasToldAndLostIsToldAgain() {
        leader.log(1);
        leader.appender.notifyLogAppender();
        leader.confirm(0);
        leader.commitIndex = 0;
        assertThat(entriesOf(1)).isEmpty();

        leader.answers.get(1).completeExceptionally(new PeerException("the link was lost"));

        assertThat(entriesOf(2)).isEmpty();
        assertThat(leader.sent.get(2).getLeaderCommit()).isZero();
    }

    /** The entries of the request with this number; it waits a little before it tries again. */
    private List<Long> entriesOf(int request) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (leader.sent.size() <= request && System.nanoTime() - deadlineNanos < 0) {
            leader.appender.notifyLogAppender();
        }
        assertThat(leader.sent).as("sent again").hasSizeGreaterThan(request);
        return leader.indexes(request);
    }

    @Test
    void theDaemonDoesNotWakeEachMillisecondForAHeartbeatThatCannotBeSent() throws Exception {
        Waits waits = restart(5);
        leader.isConnected = false;
        leader.askForHeartbeat();
        runDaemon();

        assertThat(waits.millis).containsOnly(PipelinedLogAppender.RETRY_MILLIS).hasSize(5);
        assertThat(leader.sent).isEmpty();
    }

    @Test
    void theDaemonWaitsForTheNextTryAndNotForTheHeartbeatAfterAFailure() throws Exception {
        Waits waits = restart(1);
        leader.askForHeartbeat();
        leader.appender.onReady();
        leader.answers.get(0).completeExceptionally(new PeerException("the link was lost"));
        // If this thread stalls for the whole backoff, the daemon retries immediately. That retry must fail too.
        leader.log(1);
        leader.whileBuilding = () -> {
            throw new IllegalStateException("cannot be sent");
        };
        runDaemon();

        assertThat(waits.millis.get(0)).isBetween(1L, PipelinedLogAppender.RETRY_MILLIS);
    }

    @Test
    void theDaemonWaitsForTheHeartbeatIfAllIsWell() throws Exception {
        Waits waits = restart(1);
        runDaemon();

        assertThat(waits.millis.get(0)).isGreaterThan(TimeUnit.MINUTES.toMillis(1));
    }

    @Test
    void theDaemonDoesNotSpinWhileASnapshotIsWithheld() throws Exception {
        Waits waits = restart(3);
        leader.snapshot = Stub.of(SnapshotInfo.class, Map.of("getTerm", args -> 1L, "getIndex", args -> 2L));
        leader.log(3);
        askWhatIsBefore(3);
        leader.reject(0, 0);
        int signals = waits.signals;
        runDaemon();

        assertThat(waits.signals).isEqualTo(signals);
        assertThat(waits.millis).containsOnly(PipelinedLogAppender.RETRY_MILLIS);
    }

    private Waits restart(int waitsMax) {
        leader.close();
        Waits waits = new Waits(waitsMax);
        leader = new AppenderFixture(ReplicationDelay.NONE, waits);
        return waits;
    }

    /** Runs the daemon in this thread, until it waits once more than it may. */
    private void runDaemon() throws IOException {
        try {
            leader.appender.run();
        } catch (InterruptedException e) {
            assertThat(e).hasMessage(Waits.ENOUGH);
        }
    }

    /** Counts what the daemon waits instead of waiting. */
    private static final class Waits extends AwaitForSignal {

        static final String ENOUGH = "enough";

        final List<Long> millis = new ArrayList<>();
        private final int max;
        private int signals;

        Waits(int max) {
            super("test");
            this.max = max;
        }

        @Override
        public void signal() {
            signals++;
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            if (millis.size() == max) {
                throw new InterruptedException(ENOUGH);
            }
            millis.add(unit.toMillis(time));
            return false;
        }
    }
}
