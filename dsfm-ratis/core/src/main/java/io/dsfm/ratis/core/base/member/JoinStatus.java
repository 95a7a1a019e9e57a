package io.dsfm.ratis.core.base.member;

/** Whether a node has its data. The names are persisted, and must not change. */
public enum JoinStatus {
    /** The node is empty and does not know whether it ever had data. It neither votes nor accepts entries. */
    NEW("has no data"),
    /** The node has lost some or all of its data, and has not caught up with its group yet. */
    JOINING("has incomplete data"),
    /** The node has all the persistent state that Raft requires. */
    FULL("has its data");

    private final String description;

    JoinStatus(String description) {

        this.description = description;
    }

    /** Returns a phrase to follow the node's name in a message. */
    public String description() {
        return description;
    }
}
