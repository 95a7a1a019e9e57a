package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** The leader n1 of three voters. */
final class EarlyCommitTest {

    private static final long TERM = 7;
    private static final List<RaftPeer> VOTERS = Stream.of("n1", "n2", "n3")
            .map(node -> RaftPeer.newBuilder().setId(node).build())
            .toList();

    private record Matched(long term, long matchIndex) implements EarlyCommit.Follower {}

    private final Map<String, Matched> followers =
            new HashMap<>(Map.of("n2", new Matched(TERM, 0), "n3", new Matched(TERM, 0)));
    private final List<Long> durable = new ArrayList<>();
    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private long flushIndex;
    private long entryTerm = TERM;
    private boolean isLeader = true;
    private boolean isLogOpen = true;
    private List<RaftPeer> previousVoters = List.of();
    /** Calls that take the log's lock. */
    private int logReads;

    private final EarlyCommit check =
            new EarlyCommit(division(), followers::get, (term, index) -> durable.add(index), eventLoop::add);

    @Test
    void commitsWhenTheLeadersFsyncEndsLast() {
        reply("n2", 5);
        assertThat(durable).isEmpty();

        flush(5);
        runEventLoop();

        assertThat(durable).containsExactly(5L);
    }

    @Test
    void theLogWorkerNeitherTakesTheLogsLockNorReleases() {
        reply("n2", 5);

        flush(5);

        assertThat(logReads).isZero();
        assertThat(durable).isEmpty();
        assertThat(eventLoop).hasSize(1);
    }

    @Test
    void anFsyncThatEndsFirstWakesNobody() {
        flush(5);
        assertThat(eventLoop).isEmpty();

        reply("n2", 5);

        assertThat(durable).containsExactly(5L);
    }

    @Test
    void reportsAnIndexOnce() {
        reply("n2", 5);
        reply("n3", 5);
        flush(5);

        assertThat(eventLoop).isEmpty();
        assertThat(durable).containsExactly(5L);
    }

    @Test
    void aFailedFsyncCommitsNothing() {
        reply("n2", 5);

        check.onFlushed();
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    /** The node is elected again, and has not replaced its appenders yet. */
    @Test
    void ignoresMatchIndicesFromAnEarlierTerm() {
        followers.put("n2", new Matched(TERM - 2, 9));

        flush(5);
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    @Test
    void doesNotCountAnEntryFromAnEarlierTerm() {
        entryTerm = TERM - 1;
        reply("n2", 5);

        flush(5);
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    @Test
    void commitsNothingIfLeadershipEndsBeforeTheCheckRuns() {
        reply("n2", 5);
        flush(5);

        isLeader = false;
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    @Test
    void commitsNothingIfTheLogClosesBeforeTheCheckRuns() {
        reply("n2", 5);
        flush(5);

        isLogOpen = false;
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    @Test
    void leavesJointConsensusToRatis() {
        reply("n2", 5);
        flush(5);

        previousVoters = VOTERS.subList(0, 2);
        runEventLoop();

        assertThat(durable).isEmpty();
    }

    private void reply(String node, long matchIndex) {
        followers.put(node, new Matched(TERM, matchIndex));
        check.onMatched();
    }

    private void flush(long index) {
        flushIndex = index;
        check.onFlushed();
    }

    private void runEventLoop() {
        while (!eventLoop.isEmpty()) {
            eventLoop.remove().run();
        }
    }

    private TermIndex entry(long index) {
        logReads++;
        if (!isLogOpen) {
            throw new IllegalStateException("closed");
        }
        return TermIndex.valueOf(entryTerm, index);
    }

    private RaftServer.Division division() {
        DivisionInfo info =
                Stub.of(DivisionInfo.class, Map.of("isLeader", args -> isLeader, "getCurrentTerm", args -> TERM));
        RaftLog log = Stub.of(
                RaftLog.class,
                Map.of("getFlushIndex", args -> flushIndex, "getTermIndex", args -> entry((Long) args[0])));
        RaftConfiguration members = Stub.of(
                RaftConfiguration.class,
                Map.of(
                        "getCurrentPeers", args -> VOTERS,
                        "getPreviousPeers", args -> previousVoters,
                        "equals", args -> true));
        return Stub.of(
                RaftServer.Division.class,
                Map.of(
                        "getId", args -> RaftPeerId.valueOf("n1"),
                        "getInfo", args -> info,
                        "getRaftLog", args -> log,
                        "getRaftConf", args -> members));
    }
}
