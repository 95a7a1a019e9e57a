package io.dsfm.ratis.core.fault.recovery;

import java.util.Locale;

/** Why a node does not serve. The names are published as {@linkplain #code codes}, so they must not change. */
public enum WaitReason {
    /** The node is starting. */
    STARTING,
    /** The node has no data, so its vote does not count. */
    JOINING,
    /** The node is restoring its state from a snapshot. */
    RESTORING,
    /** The node is fetching entries that it may have lost. */
    RECOVERING,
    /** The node has not been promoted yet. */
    LEARNER,
    /** The node is no longer a member. */
    REMOVED,
    /** The node has had a fatal error. */
    FAILED,
    /** The node is shutting down. */
    STOPPING,
    /** A released result or a state has no majority. An operator must decide. */
    HALTED,
    /** The node's instances disagree on an output, and none has a majority. */
    TIED,
    /** Instances disagree on a released result or a state, and the count needs missing instances. */
    UNDECIDED,
    /** Too few instances or voters agree on the next output for the release policy. */
    NO_AGREEMENT,
    /** The node must execute its log again after a decision. */
    REPLAYING,
    /** Every instance of the node is quarantined or stuck. */
    NO_INSTANCE,
    /** The node's disk is full. */
    DISK_FULL,
    /** The node's disk hangs, or is very slow. */
    DISK_STALLED,
    /** The node's disk returns errors. */
    DISK_FAILED,
    /** Clients cannot use the node, because of its API port, certificates or method permissions. */
    NO_ACCESS,
    /** The node knows no leader. */
    NO_LEADER,
    /** The leader does not reach a majority of the voters. */
    NO_QUORUM,
    /** A follower lags, or a new leader is still executing its log. */
    CATCHING_UP,
    /** The leader's instances are slow, or any node's hang outside an input. */
    EXECUTION_STALLED,
    /** The leader's disk is slow or hangs. */
    LOG_STALLED,
    /** The leader waits for followers to store its log, or for instances to agree. */
    RELEASE_STALLED,
    /** Another node has sent no code, or one that this version does not know. */
    UNKNOWN;

    public static WaitReason of(String code) {
        for (WaitReason reason : values()) {
            if (reason.code().equals(code)) {
                return reason;
            }
        }
        return UNKNOWN;
    }

    /** The name in the client protocol, in JSON and in metrics. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether instances are known to disagree. */
    public boolean isDispute() {
        return this == HALTED || this == TIED || this == UNDECIDED;
    }

    /** Whether an operator's decision may end the wait. A tie between voters shows only as a lack of agreement. */
    public boolean mayNeedDecision() {
        return isDispute() || this == NO_AGREEMENT;
    }
}
