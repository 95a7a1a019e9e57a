package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.EntryId;

/**
 * Where a state digest was taken. Only digests of equal points are compared, so a difference in outputs or versions never
 * counts as one of states.
 *
 * @param position that of the last outcome
 * @param isPeriodic whether it directly follows the input with this sequence; otherwise it follows the whole entry
 */
public record StatePoint(
        EntryId entry, long sequence, long position, long chainDigest, int version, boolean isPeriodic) {
    public static StatePoint of(Replica replica, boolean isPeriodic) {
        return new StatePoint(
                new EntryId(replica.lastTerm(), replica.lastIndex()),
                replica.sequence(),
                replica.position(),
                replica.chainDigest(),
                replica.version(),
                isPeriodic);
    }

    public long index() {
        return entry.index();
    }
}
