package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.raft.segment.SegmentOutline;
import io.dsfm.ratis.raft.storage.LogDamage;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import java.nio.file.Path;

/**
 * What a log uses besides its segments.
 *
 * @param cutIndex the log opens without the segments that start at or after this index; see {@link LogDamage}
 * @param committedIndex an entry that the log takes for committed when it opens, or -1. Otherwise a replay without a leader would have to
 *     keep all of its outputs in the heap.
 * @param skimmedThrough the segments that end at or before this index need only a {@link SegmentOutline}; -1 for none
 */
public record LogFiles(
        SyncedEntryFile synced, DamagedFiles damaged, long cutIndex, long committedIndex, long skimmedThrough) {

    /** For a log in which no damage is known. */
    public static LogFiles in(Path dataDirectory) {
        return new LogFiles(
                new SyncedEntryFile(dataDirectory), new DamagedFiles(dataDirectory), LogDamage.NO_CUT, -1, -1);
    }
}
