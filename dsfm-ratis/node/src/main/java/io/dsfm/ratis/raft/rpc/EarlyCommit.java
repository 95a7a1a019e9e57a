package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.raft.PeerListener;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a majority has an entry on disk, whether a follower's reply or the leader's own fsync comes last. Ratis
 * reaches the same conclusion, but two thread hand-offs later. Joint consensus is left to Ratis.
 *
 * <p>Threading: any thread. Each side publishes its index before it reads the other's, so at least one sees both.
 */
final class EarlyCommit {

    /** What an appender knows about its follower. */
    interface Follower {
        /** The term in which the appender replicates. */
        long term();

        /** The last entry that the follower has confirmed to that appender. */
        long matchIndex();
    }

    /** See {@link PeerListener#onDurable}. */
    interface Listener {
        void onDurable(long term, long index);
    }

    private final RaftServer.Division division;
    private final RaftLog log;
    private final Function<String, @Nullable Follower> followers;
    private final Listener listener;
    private final Executor executor;
    /** The highest index reported so far. A committed entry is never truncated, so this holds across terms. */
    private final AtomicLong reportedIndex = new AtomicLong(CommitRule.NONE);

    /** Cached, because Ratis allocates whenever it lists them. */
    private volatile @Nullable Voters voters;

    private record Voters(RaftConfiguration members, List<RaftPeerId> ids) {}

    /**
     * Creates the check.
     *
     * @param followers finds a follower by its id
     * @param executor runs the check after the leader's own fsync
     */
    EarlyCommit(
            RaftServer.Division division,
            Function<String, @Nullable Follower> followers,
            Listener listener,
            Executor executor) {
        this.division = division;
        this.log = division.getRaftLog();
        this.followers = followers;
        this.listener = listener;
        this.executor = executor;
    }

    void onMatched() {
        // Read the term first, so that match indices are never counted for a later term.
        long term = division.getInfo().getCurrentTerm();
        RaftConfiguration members = division.getRaftConf();
        long[] matched = matchIndices(term, members);
        if (matched == null || CommitRule.majorityIndex(matched) <= reportedIndex.get()) {
            return;
        }
        long index = CommitRule.committed(matched, term, this::termOf);
        // Recheck the configuration, so that no entry after a membership change is counted with the old voters.
        if (members.equals(division.getRaftConf()) && reportedIndex.getAndAccumulate(index, Math::max) < index) {
            listener.onDurable(term, index);
        }
    }

    /**
     * This node's flush index may have advanced. Called by the log worker. The check runs on the executor, an event
     * loop that has to wake up anyway to send the results.
     */
    void onFlushed() {
        long[] matched = matchIndices(division.getInfo().getCurrentTerm(), division.getRaftConf());
        if (matched != null && CommitRule.majorityIndex(matched) > reportedIndex.get()) {
            try {
                executor.execute(this::onMatched);
            } catch (RejectedExecutionException e) {
                // the node is shutting down
            }
        }
    }

    /** The match index of every voter, or null if this node cannot tell them for the term. */
    private long @Nullable [] matchIndices(long term, RaftConfiguration members) {
        if (!division.getInfo().isLeader() || !members.getPreviousPeers().isEmpty()) {
            return null;
        }
        List<RaftPeerId> ids = votersOf(members);
        long[] matched = new long[ids.size()];
        for (int i = 0; i < matched.length; i++) {
            if (ids.get(i).equals(division.getId())) {
                matched[i] = log.getFlushIndex();
                continue;
            }
            Follower follower = followers.apply(ids.get(i).toString());
            // An appender from an earlier term may have matched entries that have since been replaced.
            if (follower == null || follower.term() != term) {
                return null;
            }
            matched[i] = follower.matchIndex();
        }
        return matched;
    }

    private List<RaftPeerId> votersOf(RaftConfiguration members) {
        Voters known = voters;
        if (known == null || !known.members().equals(members)) {
            known = new Voters(
                    members,
                    members.getCurrentPeers().stream().map(RaftPeer::getId).toList());
            voters = known;
        }
        return known.ids();
    }

    private long termOf(long index) {
        try {
            TermIndex entry = log.getTermIndex(index);
            return entry == null ? RaftLog.INVALID_LOG_INDEX : entry.getTerm();
        } catch (IllegalStateException e) {
            return RaftLog.INVALID_LOG_INDEX; // the log is already closed
        }
    }
}
