package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that this node still leads before it answers a query: a quorum must acknowledge a request that was sent
 * after the query arrived. No clock is involved.
 *
 * <p>Each query gets the next round number, and each request to a follower notes the latest round. So one reply confirms
 * all queries that were waiting when its request was sent. Ratis's own check is not used, because it does not confirm a
 * commit index a second time, and confirms nothing for a leader that is not ready yet.
 *
 * <p>Threading: any thread. Futures complete on the thread that delivers the deciding reply.
 *
 * <p>Source: Ongaro's dissertation, §6.4.
 */
public final class ReadQuorum {

    /** What an appender knows about its follower. */
    interface Follower {

        /** The term in which the appender replicates. */
        long term();

        /** The latest round of a request that the follower has acknowledged in that term. */
        long confirmedRound();
    }

    private record Waiting(long round, long term, CompletableFuture<Void> confirmed) {}

    private final Function<String, @Nullable Follower> followers;
    /** In round order. Used only under this object's lock. */
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    private volatile long round;

    ReadQuorum(Function<String, @Nullable Follower> followers) {
        this.followers = followers;
    }

    /** Completes once the division's leadership is confirmed. Fails with a {@link PeerException} if it does not lead. */
    public static CompletableFuture<Void> confirm(RaftServer.Division division) {
        return ((PeerServerRpc) division.getRaftServer().getServerRpc()).confirmLeadership(division);
    }

    /** Starts a round. The caller must then wake the appenders. */
    CompletableFuture<Void> begin(RaftServer.Division division) {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        synchronized (this) {
            // Ratis gives up the role before it calls onNotLeader, so no query is added after that call.
            long term = division.getInfo().getCurrentTerm();
            if (!division.getInfo().isLeader()) {
                return CompletableFuture.failedFuture(notLeader());
            }
            round = round + 1;
            waiting.add(new Waiting(round, term, confirmed));
        }
        onConfirmed(division); // a sole voter is a quorum
        return confirmed;
    }

    /** The latest round. A request must read it before it is sent. */
    long round() {
        return round;
    }

    void onConfirmed(RaftServer.Division division) {
        RaftConfiguration members = division.getRaftConf();
        List<Waiting> confirmed = new ArrayList<>();
        List<Waiting> outdated = new ArrayList<>();
        synchronized (this) {
            // Left by a leadership that was aborted as it began. They would block all later queries.
            long term = division.getInfo().getCurrentTerm();
            while (!waiting.isEmpty() && waiting.peek().term() < term) {
                outdated.add(waiting.remove());
            }
            while (!waiting.isEmpty()
                    && isConfirmed(waiting.peek(), members.getCurrentPeers(), division)
                    && isConfirmed(waiting.peek(), members.getPreviousPeers(), division)) {
                confirmed.add(waiting.remove());
            }
        }
        outdated.forEach(query -> query.confirmed().completeExceptionally(notLeader()));
        confirmed.forEach(query -> query.confirmed().complete(null));
    }

    private boolean isConfirmed(Waiting query, Collection<RaftPeer> voters, RaftServer.Division division) {
        int count = 0;
        for (RaftPeer voter : voters) {
            Follower follower = followers.apply(voter.getId().toString());
            boolean hasConfirmed =
                    follower != null && follower.term() == query.term() && follower.confirmedRound() >= query.round();
            if (voter.getId().equals(division.getId()) || hasConfirmed) {
                count++;
            }
        }
        return voters.isEmpty() || count > voters.size() / 2;
    }

    void onNotLeader() {
        List<Waiting> failed;
        synchronized (this) {
            failed = List.copyOf(waiting);
            waiting.clear();
        }
        failed.forEach(query -> query.confirmed().completeExceptionally(notLeader()));
    }

    private static PeerException notLeader() {
        return new PeerException("this node is no longer the leader");
    }
}
