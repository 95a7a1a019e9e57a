package io.dsfm.ratis.faults;

/** What happens to one message, and to the link or the nodes at its ends. It lasts until the case heals everything. */
enum Fault {
    /** The message and all later ones in its direction are held back, and arrive late or never. */
    CUT_FORWARD,
    /** The message arrives, but nothing comes back. */
    CUT_BACK,
    /** The message is lost, and the link is closed in both directions. */
    CUT_BOTH,
    /** The message arrives, and its connection is reset before the reply. The link itself stays up. */
    LOSE_REPLY,
    /** The sender is cut off from all nodes and clients. They see a closed port, and it sees silence. */
    ISOLATE_SENDER,
    /** The sender is killed after this message, and before it sends the same to nodes of other roles. */
    KILL_SENDER,
    /** Like {@link #KILL_SENDER}, while the entries in the message are not yet in the sender's files. */
    KILL_SENDER_UNFLUSHED,
    /** The receiver is killed once it has handled the message, before it replies. */
    KILL_RECEIVER,
    /** The leader is killed after a message between two other nodes. */
    KILL_LEADER,
    /** All nodes are killed after this message. */
    KILL_ALL;

    boolean killsSender() {
        return this == KILL_SENDER || this == KILL_SENDER_UNFLUSHED;
    }

    /** Receivers of one role are alike, so their number matters only if the fault ends the whole broadcast. */
    boolean appliesTo(Protocol protocol, Point point) {
        return switch (this) {
            case CUT_FORWARD, CUT_BOTH -> point.nth() == 1;
            case CUT_BACK, LOSE_REPLY -> point.nth() == 1 && !point.kind().isReply();
            case ISOLATE_SENDER -> point.isFromNode() && point.nth() <= 2;
            case KILL_SENDER -> point.isFromNode();
            case KILL_SENDER_UNFLUSHED -> point.nth() == 1 && point.kind().hasEntries();
            case KILL_RECEIVER -> point.nth() == 1 && point.isToNode();
            case KILL_LEADER -> protocol.hasSlowCall() && point.nth() == 1 && !point.involvesLeader();
            case KILL_ALL -> (protocol.hasSlowCall() || protocol.hasDefect()) && point.nth() == 1;
        };
    }
}
