package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.node.election.VoteGuard;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.join.Rivals;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.Raft;
import java.io.IOException;

/**
 * Lets the node take part in Raft as soon as {@link JoinCoordinator} allows it.
 *
 * <p>Threading: {@link #onLogOpen} before the first tick; the rest on the tick thread.
 */
public final class JoinAgent {

    private final String self;
    private final JoinCoordinator join;
    private final Raft log;
    private final VoteGuard guard;
    private final PeerNetwork network;
    private final Execution execution;
    private final Rivals rivals;
    /** Whether this node is the only voter, and has yet to start its first election. */
    private boolean isElectionDeferred;

    public JoinAgent(
            String self,
            JoinCoordinator join,
            Raft log,
            VoteGuard guard,
            PeerNetwork network,
            Execution execution,
            Rivals rivals) {
        this.self = self;
        this.join = join;
        this.log = log;
        this.guard = guard;
        this.network = network;
        this.execution = execution;
        this.rivals = rivals;
    }

    public void onLogOpen() {
        isElectionDeferred = join.isAlone() && !canLeadAlone();
    }

    /** Tries to join. {@code onJoined} runs once the node has joined, before a deferred first election. */
    public void tick(Runnable onJoined) throws IOException {
        boolean hasJoined = join.tryParticipate(
                term -> {
                    log.elections().advanceTerm(term);
                    guard.onVoted(term, self);
                },
                network.hasHeardCallers());
        if (hasJoined) {
            onJoined.run();
        }
        if (isElectionDeferred && canLeadAlone() && log.isStarted()) {
            isElectionDeferred = false;
            log.elections().startFirstElection();
        }
        join.onProgress();
        if (hasJoined && join.isFounder()) {
            rivals.onFounded(System.currentTimeMillis());
        }
    }

    private boolean canLeadAlone() {
        return join.isParticipating() && !execution.isRestoring();
    }
}
