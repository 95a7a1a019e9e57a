package io.dsfm.ratis.peer;

/** The message types between nodes. Their codes are part of the wire protocol. */
public enum PeerMessage {
    /** Requests a vote or pre-vote. */
    REQUEST_VOTE(1),
    /** Carries entries or a heartbeat. */
    APPEND_ENTRIES(2),
    /** Carries a snapshot chunk. */
    INSTALL_SNAPSHOT(3),
    /** Asks a follower to start an election immediately. */
    START_LEADER_ELECTION(4),
    /** Asks the leader for a read index. */
    READ_INDEX(5),
    /** Carries one of the messages of {@code peer.proto}. */
    PROGRESS(6);

    /** In code order, starting at 1. */
    private static final PeerMessage[] ALL = values();

    private final int code;

    PeerMessage(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /**
     * Returns the message type with this code.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static PeerMessage of(int code) {
        if (code < 1 || code > ALL.length) {
            throw new IllegalArgumentException("unknown message: code=" + code + ", accepted: 1 to " + ALL.length);
        }
        return ALL[code - 1];
    }
}
