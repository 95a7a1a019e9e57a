package io.dsfm.ratis.node;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.group.coordination.FallbackMessages;
import io.dsfm.ratis.node.group.coordination.LimitProtocol;
import io.dsfm.ratis.node.group.coordination.PoisonProtocol;
import io.dsfm.ratis.node.group.coordination.Ticker;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.lifecycle.NodeState;
import io.dsfm.ratis.node.upgrade.JarProtocol;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * Routes ticks, leader changes and events from other nodes to the components of {@link PeerParts}. The order of the
 * calls matters for safety.
 *
 * <p>Threading: {@link #onTick} on the tick thread; the rest on any thread, non-blocking.
 */
final class PeerEvents implements PeerListener {

    private final NodeParts parts;
    private final PeerParts peers;
    private final NodeLifecycle lifecycle;
    private final Fatal fatal;
    /** The group id that clients have been told. */
    private long announcedIdentity;

    /** Whether this node is the only voter, and has yet to start its first election. */
    private boolean isElectionDeferred;

    PeerEvents(NodeParts parts, PeerParts peers, NodeLifecycle lifecycle, Fatal fatal) {
        this.parts = parts;
        this.peers = peers;
        this.lifecycle = lifecycle;
        this.fatal = fatal;
        this.announcedIdentity = parts.join.identity();
    }

    /** Called once Ratis has started and may campaign. */
    void onLogOpen() {
        peers.membership.onLogOpen();
        isElectionDeferred = parts.join.isAlone() && !canLeadAlone();
    }

    /** Called when this node is ready to serve as the leader of {@code term}, or is not the leader. */
    void onLeader(long term, boolean leads) {
        if (leads != peers.sender.isLeader()) {
            parts.lease.reset();
        }
        peers.sender.onLeader(term, leads);
        peers.membership.follow(); // before any release: the previous leader may have been changing the voters
        if (leads) {
            peers.failover.onLeader();
            peers.followers.onLeader();
        }
        parts.execution.onLeader(term, leads);
    }

    void onExecuted() {
        if (peers.progress.isAcknowledging()) {
            peers.progress.reportExecuted(peers.ticker.ticks());
        }
    }

    /** Runs one tick, and {@code housekeeping} if it is a slow tick. */
    void onTick(int tick, Runnable housekeeping) {
        boolean isSlowTick = tick % Ticker.SLOW_TICKS == 0;
        if (isSlowTick) {
            peers.membership.follow();
        } else {
            peers.membership.followIfChanged();
        }
        lifecycle.observe(sampleState());
        Watermark released = parts.execution.release().released().watermark();
        parts.recovery.learn(released);
        parts.recovery.onLog(parts.log.lastFlushedEntry()); // only fsynced entries end recovery
        peers.progress.announceWatermark(released, isSlowTick);

        tickJoin(isSlowTick);
        if (parts.join.isParticipating()) {
            peers.catchUp.tick(isSlowTick);
            peers.recoveryPolls.tick(peers.catchUp.isLeaderOverdue());
            if (isSlowTick) {
                peers.removal.probeIfLeaderSilent(tick);
            }
        }

        peers.followers.onTick(parts.execution.release().released().index());
        // First, since a turn changes the successor.
        peers.snapshotPolls.tick(peers.sender.leaderTerm(), peers.changes.othersAndNewcomer(), parts.members.voters());
        peers.progress.announceSuccessor(parts.members.voters(), isSlowTick);
        if (!peers.progress.isAcknowledging()) { // no result waits for these reports, so ticks suffice
            peers.progress.reportExecuted(tick / Ticker.SLOW_TICKS);
        }
        if (isSlowTick) {
            if (parts.members.list().isObserver(parts.config.node())) {
                peers.staleness.request();
            }
            onExecuted();
            // A new leader may have truncated the log without appending anything to execute.
            parts.execution.onEntriesOf(parts.log.term());
            housekeeping.run();
        }
        parts.calls.tick();
    }

    private NodeState sampleState() {
        if (!parts.join.isParticipating()) {
            return NodeState.JOINING;
        }
        if (parts.execution.isRestoring()) {
            return NodeState.RESTORING;
        }
        if (parts.recovery.isRecovering()) {
            return NodeState.RECOVERING;
        }
        NodeConfig.Member self = parts.config.self();
        MemberList list = parts.members.list();
        if (parts.join.isNew() || list.isObserver(self.node())) {
            NodeConfig.Member listed = list.find(self.node()).orElse(self);
            return listed.role() == NodeConfig.Role.OBSERVER ? NodeState.OBSERVER : NodeState.LEARNER;
        }
        return switch (parts.log.role()) {
            case LEADER -> NodeState.LEADER;
            case CANDIDATE -> NodeState.CANDIDATE;
            default -> NodeState.FOLLOWER;
        };
    }

    private void tickJoin(boolean isSlowTick) {
        try {
            tryJoin();
        } catch (IOException | UncheckedIOException e) {
            fatal.onFatal("this node cannot join its group: " + e.getMessage(), e);
        }
        peers.joinPolls.tick(isSlowTick);
        long identity = parts.join.identity();
        peers.rivals.tick(identity, System.nanoTime());
        if (identity != announcedIdentity) {
            announcedIdentity = identity;
            parts.ports.onMembersChanged(); // sends each client a new welcome
        }
    }

    private void tryJoin() throws IOException {
        boolean hasJoined = parts.join.tryParticipate(
                term -> {
                    parts.log.elections().advanceTerm(term);
                    peers.guard.onVoted(term, parts.config.node());
                },
                parts.surroundings.network().hasHeardCallers());
        if (hasJoined) {
            peers.membership.follow(); // enables or disables elections, before any entry can change the members
            parts.calls.poison.onJoined();
            peers.appendGate.open();
        }
        if (isElectionDeferred && canLeadAlone() && parts.log.isStarted()) {
            isElectionDeferred = false;
            parts.log.elections().startFirstElection();
        }
        parts.join.onProgress();
        if (hasJoined && parts.join.isFounder()) {
            peers.rivals.onFounded(System.currentTimeMillis());
        }
    }

    private boolean canLeadAlone() {
        return parts.join.isParticipating() && !parts.execution.isRestoring();
    }

    @Override
    public void onProgress(String from, byte[] body) {
        peers.adapter.onMessage(from, body);
    }

    @Override
    public CompletableFuture<byte[]> onRequest(String from, byte[] body) {
        if (JarProtocol.isRequest(body)) {
            return parts.jarPeers.onRequest(body);
        }
        if (LimitProtocol.isRequest(body)) {
            return parts.calls.onQuestion(body);
        }
        if (PoisonProtocol.isRequest(body)) {
            return parts.calls.poison.onRequest(from, body);
        }
        return FallbackMessages.isRequest(body)
                ? peers.fallbacks.onRequest(from, body)
                : peers.snapshotPolls.onRequest(from, body);
    }

    @Override
    public void onEntriesFrom(String leader, long term) {
        peers.removal.onHeard(peers.ticker.ticks());
        peers.catchUp.onHeard(term);
        parts.execution.onEntriesOf(term);
    }

    @Override
    public void onDurable(long term, long index) {
        parts.execution.release().onDurable(term, index);
    }

    @Override
    public void onFailed(String what, Throwable cause) {
        fatal.onFatal(what, cause);
    }

    @Override
    public void onGone(String node) {
        if (node.equals(parts.log.leaderId())) {
            peers.snapshotPolls.onLeaderLost();
        }
        peers.failover.onGone(node);
    }

    @Override
    public void onData(String node) {
        parts.join.onData(node);
    }

    @Override
    public void onLinkUp(String node) {
        peers.followers.onLinkUp(node);
        peers.rivals.onMet(node);
        parts.calls.votes.onLinkUp(node);
        parts.calls.poison.send(node);
    }

    @Override
    public void onLinkDown(String node) {
        peers.followers.onLinkDown(node);
        parts.calls.poison.onLinkDown(node);
    }
}
