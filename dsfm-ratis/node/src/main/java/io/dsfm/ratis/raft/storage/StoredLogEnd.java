package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the end of a stopped node's log from its files, since the last index that Ratis reported may not have reached
 * the disk.
 */
public final class StoredLogEnd {

    private StoredLogEnd() {}

    /**
     * Fsyncs the end of the log and returns its last entry of any type.
     *
     * @return {@link EntryId#NONE} if the log is empty
     * @throws IOException if a file cannot be read or fsynced
     */
    public static EntryId of(RaftDirectory directory) throws IOException {
        List<SegmentName> segments = SegmentName.in(directory.segments());
        for (int i = segments.size() - 1; i >= 0; i--) {
            Path file = segments.get(i).path();
            SegmentSurvey segment = SegmentSurvey.ofOne(file).orElseThrow();
            if (!segment.damage().isEmpty()) {
                throw new DamagedLogException(String.join(", ", segment.damage()));
            }
            DurableFile.force(file);
            if (segment.lastIndex() >= 0) {
                return new EntryId(segment.lastTerm(), segment.lastIndex());
            }
        }
        return EntryId.NONE;
    }
}
