package io.dsfm.ratis.core;

/** Whether a node has its data. The codes are sent to other nodes and the names are persisted; neither may change. */
public enum JoinStatus {
    /** The node is empty and does not know whether it ever had data. It neither votes nor accepts entries. */
    NEW(1, "has no data"),
    /** The node rejoined an existing group after losing its data. It participates but has not caught up yet. */
    JOINING(2, "is catching up"),
    /** The node has all the persistent state that Raft requires. */
    FULL(3, "has its data");

    private final int code;
    private final String description;

    JoinStatus(int code, String description) {
        this.code = code;
        this.description = description;
    }

    public int code() {
        return code;
    }

    /** Returns a phrase to follow the node's name in a message. */
    public String description() {
        return description;
    }

    public static JoinStatus of(int code) {
        for (JoinStatus status : values()) {
            if (status.code == code) {
                return status;
            }
        }
        throw new IllegalArgumentException("unknown join status: code=" + code + ", accepted: 1 to 3");
    }
}
