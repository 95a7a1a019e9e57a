package io.dsfm.ratis.node.calls;

/**
 * What the leader knows of its calls to one group.
 *
 * @param peer the other group's name, or this group's for its calls to itself
 * @param isConfigured whether the peer is this group, or the node's configuration has its address
 * @param oldestNanos the log time at which the oldest pending call was made; meaningless if none is pending
 * @param stopped why the pair is stopped; empty if it is not
 * @param waiting why the pending calls are not being delivered; empty if no reason is known
 */
public record PairStatus(
        String peer,
        boolean isConfigured,
        long pendingCalls,
        long pendingBytes,
        long oldestNanos,
        long unresolvedCalls,
        String stopped,
        String waiting) {

    /** How long the oldest pending call has waited; 0 if none is pending. */
    public long ageNanos(long epochNanos) {
        return pendingCalls == 0 ? 0 : Math.max(0, epochNanos - oldestNanos);
    }
}
