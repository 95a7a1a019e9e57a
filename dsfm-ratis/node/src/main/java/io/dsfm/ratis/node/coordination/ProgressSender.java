package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.coordination.ProgressMessage.Kind;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.membership.MembershipVersion;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.List;

/**
 * Sends {@link ProgressMessage}s, and ensures that a leader's message carries only a term in which this node leads.
 * Delivery is best effort.
 *
 * <p>Threading: any thread; non-blocking.
 */
final class ProgressSender {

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

    ProgressSender(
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

    void onLeader(long term, boolean leads) {
        if (leads) {
            ledTerm = term;
        }
        isLeader = leads;
    }

    /** Whether this node is a leader that is ready to serve, as last reported by Ratis. */
    boolean isLeader() {
        return isLeader;
    }

    /** Returns the current term if this node leads in it, otherwise {@link #NOT_LEADING}. */
    long leaderTerm() {
        long term = ledTerm;
        return isLeader && log.term() == term ? term : NOT_LEADING;
    }

    /** Returns all other members, including non-voters. */
    List<String> others() {
        return members.others(self);
    }

    void send(String node, Kind kind, EntryId entry, long requestId) {
        send(node, kind, log.term(), entry, requestId);
    }

    private void send(String node, Kind kind, long term, EntryId entry, long requestId) {
        recovery.learn(execution.release().released().watermark());
        // Leaders of all versions pass over a follower that reports this flag when they choose a successor.
        boolean cannotLead = recovery.isRecovering() || kind == Kind.EXECUTED && execution.isRestoring();
        ProgressMessage message = new ProgressMessage(kind, term, entry, recovery.watermark(), requestId, cannotLead);
        MembershipVersion version = kind == Kind.LOG ? members.version() : null;
        byte[] body = MembershipVersion.appendTo(message.encode(), version);
        if (kind == Kind.EXECUTED) {
            network.tellBack(node, PeerMessage.PROGRESS, body); // on the connection that brought the entries
        } else {
            send(node, body);
        }
    }

    void send(String node, byte[] message) {
        network.tell(node, PeerMessage.PROGRESS, message);
    }

    /** Sends a message with this node's last entry, but only if this node is the leader. */
    void sendAsLeader(String node, Kind kind, long requestId) {
        // Read the entry before the term: if a new leader has truncated the log meanwhile, the term has changed too.
        EntryId last = log.lastEntry();
        long term = leaderTerm();
        if (term != NOT_LEADING) {
            send(node, kind, term, last, requestId);
        }
    }
}
