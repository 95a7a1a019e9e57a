package io.dsfm.ratis.node;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds an entry of a stopped node's log that is committed: that of its newest result, since only committed results are stored. */
final class StoredCommit {

    private static final Logger LOG = LoggerFactory.getLogger(StoredCommit.class);
    private static final long NONE = -1;

    private StoredCommit() {}

    /** Returns the index, or -1. */
    static long find(RaftDirectory raft, Path results) {
        try {
            byte[] newest = NewestResult.recordIn(results).orElse(null);
            if (newest == null || !Files.isDirectory(raft.segments())) {
                return NONE;
            }
            long index = ResultCodec.index(newest);
            // Without a later choice, the checkpoints that it has revoked would count.
            boolean precedesChoice = StreamAgent.lastChoiceIndex(results) > index;
            return !precedesChoice && hasEntry(raft, index, ResultCodec.timestampNanos(newest)) ? index : NONE;
        } catch (IOException | DamagedDataException | DamagedSegmentException e) {
            LOG.debug("cannot find the entry of the newest result: {}", e.toString());
            return NONE;
        }
    }

    /** In a file-by-file copy of a running node, the log may still have a deposed leader's entry at that index. */
    private static boolean hasEntry(RaftDirectory raft, long index, long timestampNanos)
            throws IOException, DamagedDataException, DamagedSegmentException {
        boolean[] isSame = {false};
        for (SegmentName name : SegmentName.in(raft.segments())) {
            if (name.firstIndex() <= index && index <= name.endIndex()) {
                try (SegmentFile segment = new SegmentFile(name)) {
                    segment.read(entry -> {
                        isSame[0] = entry.index() == index
                                && entry.hasInputs()
                                && entry.decode().timestampNanos() == timestampNanos;
                        return entry.index() < index;
                    });
                }
            }
        }
        return isSame[0];
    }
}
