package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.Executed;
import io.dsfm.ratis.node.group.coordination.ProgressMessage.Header;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.group.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Sends {@link ProgressMessage}s, and ensures that a leader's message carries only a term in which this node leads.
 * Delivery is best effort.
 *
 * <p>Threading: any thread; non-blocking.
 */
public final class ProgressSender {

    /** Returned instead of a term when this node is not the leader. */
    static final long NOT_LEADING = -1;

    private final String self;
    private final Members members;
    private final PeerNetwork network;
    private final RaftStatus log;
    private final Execution execution;
    private final RecoveryState recovery;
    private volatile boolean isLeader;
    /** The term in which this node leads or last led. */
    private volatile long ledTerm;

    public ProgressSender(
            String self,
            Members members,
            PeerNetwork network,
            RaftStatus log,
            Execution execution,
            RecoveryState recovery) {
        this.self = self;
        this.members = members;
        this.network = network;
        this.log = log;
        this.execution = execution;
        this.recovery = recovery;
    }

    String self() {
        return self;
    }

    public void onLeader(long term, boolean leads) {
        if (leads) {
            ledTerm = term;
        }
        isLeader = leads;
    }

    /** Whether this node is a leader that is ready to serve, as last reported by Ratis. */
    public boolean isLeader() {
        return isLeader;
    }

    /** Returns the current term if this node leads in it, otherwise {@link #NOT_LEADING}. */
    public long leaderTerm() {
        long term = ledTerm;
        return isLeader && log.term() == term ? term : NOT_LEADING;
    }

    /** Returns all other members, including non-voters. */
    List<String> others() {
        return members.others(self);
    }

    /** Returns the header for a message. Read the message's entry first, so that the header is at least as new. */
    Header header() {
        return header(log.term());
    }

    private Header header(long term) {
        recovery.learn(execution.release().released().watermark());
        boolean isRecovering = recovery.isRecovering();
        return new Header(term, recovery.watermark(), isRecovering);
    }

    void send(String node, ProgressMessage message) {
        network.tell(node, PeerMessage.PROGRESS, message.encode());
    }

    /** Reports an executed entry on the connection that brought it. */
    void sendExecuted(String leader, EntryId entry) {
        long term = log.term();
        recovery.learn(execution.release().released().watermark());
        // Leaders of all versions pass over a follower that reports this flag when they choose a successor.
        boolean cannotLead = recovery.isRecovering() || execution.isRestoring();
        Executed report = new Executed(entry, term, recovery.watermark(), cannotLead);
        network.tellBack(leader, PeerMessage.PROGRESS, report.encode());
    }

    /** Sends a message with this node's last entry, but only if this node is the leader. */
    void sendAsLeader(String node, BiFunction<EntryId, Header, ProgressMessage> message) {
        // Read the entry before the term: if a new leader has truncated the log meanwhile, the term has changed too.
        EntryId last = log.lastEntry();
        long term = leaderTerm();
        if (term != NOT_LEADING) {
            send(node, message.apply(last, header(term)));
        }
    }

    void broadcastAsLeader(BiFunction<EntryId, Header, ProgressMessage> message) {
        others().forEach(node -> sendAsLeader(node, message));
    }
}
