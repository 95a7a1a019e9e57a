package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.core.base.replica.StatePoint;

/**
 * How far an instance has executed the log, published after each entry.
 *
 * @param index the last executed entry; 0 for none
 * @param term the term of that entry
 * @param sequence the last executed input
 * @param position the position of the last outcome
 * @param chainDigest the digest of all outputs so far
 * @param timestampNanos the log timestamp
 * @param nextDeadlineNanos the earliest timer deadline, or {@link Long#MAX_VALUE}
 * @param sessions the number of open sessions
 * @param settings the replicated settings in effect
 * @param outputBytes the logged output limit, or 0
 * @param declaredOutputBytes the room for an output that the active version declares
 * @param hasOwners whether any client id has ever had an owner
 * @param hasSeenCaller whether the instance has executed an input with a caller
 * @param hasAudiences whether any event has ever had an audience
 * @param keys the size and limits of the table of idempotency keys
 * @param oldestReplyNanos see {@link Replica#oldestReplyNanos}
 * @param version the application's specification version
 * @param hasDowntime whether the log has recorded downtime
 * @param expiredIds the logged rule for expired client ids
 * @param idleSessions the sessions that are next to expire
 */
public record Progress(
        long index,
        long term,
        long sequence,
        long position,
        long chainDigest,
        long timestampNanos,
        long nextDeadlineNanos,
        int sessions,
        Settings settings,
        int outputBytes,
        int declaredOutputBytes,
        boolean hasOwners,
        boolean hasSeenCaller,
        boolean hasAudiences,
        KeyUsage keys,
        long oldestReplyNanos,
        int version,
        boolean hasDowntime,
        ExpiredIds expiredIds,
        IdleSessions idleSessions) {

    static Progress of(Replica replica) {
        return new Progress(
                replica.lastIndex(),
                replica.lastTerm(),
                replica.sequence(),
                replica.position(),
                replica.chainDigest(),
                replica.timestampNanos(),
                replica.nextDeadlineNanos(),
                replica.sessionCount(),
                replica.settings(),
                replica.loggedOutputBytes(),
                replica.declaredOutputBytes(),
                replica.hasOwners(),
                replica.hasSeenCaller(),
                replica.hasEmittedAudiences(),
                replica.keyUsage(),
                replica.oldestReplyNanos(),
                replica.version(),
                replica.hasDowntime(),
                replica.expiredIds(),
                replica.idleSessions());
    }

    /**
     * Returns the progress recorded in a snapshot's header, for a snapshot that no instance on this node can restore.
     *
     * @param version the version that wrote the snapshot
     */
    public static Progress of(SnapshotHeader head, int version) {
        return new Progress(
                head.index(),
                head.term(),
                head.sequence(),
                head.position(),
                head.chainDigest(),
                head.timestampNanos(),
                Long.MAX_VALUE,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                KeyUsage.NONE,
                Long.MAX_VALUE,
                version,
                false,
                ExpiredIds.UNLOGGED,
                IdleSessions.NONE);
    }

    public StatePoint point() {
        return new StatePoint(new EntryId(term, index), sequence, position, chainDigest, version, false);
    }
}
