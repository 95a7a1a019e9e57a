package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the log without stalling commits. Ratis deletes segments on the thread that writes entries, and all nodes
 * purge at about the same index, so a majority would stall until the file system had freed the space. Keeping the files
 * open defers that work to a background thread.
 *
 * <p>Threading: any thread.
 */
final class LogPurge {

    private static final Logger LOG = LoggerFactory.getLogger(LogPurge.class);

    private LogPurge() {}

    /**
     * Starts purging up to {@code index}, inclusive.
     *
     * @param directory the segment directory
     * @param purge Ratis's purge, which completes once the segments are deleted
     */
    static void begin(Path directory, long index, LongFunction<CompletableFuture<Long>> purge) {
        DeferredDeletion held = DeferredDeletion.of(segmentsThrough(directory, index));
        try {
            purge.apply(index).whenComplete((purged, failure) -> held.close());
        } catch (RuntimeException e) {
            held.close();
            throw e;
        }
    }

    private static List<Path> segmentsThrough(Path directory, long index) {
        try {
            return SegmentName.in(directory).stream()
                    .filter(segment -> segment.endIndex() <= index)
                    .map(SegmentName::path)
                    .toList();
        } catch (IOException e) {
            LOG.warn(
                    "cannot list the log segments, so the purge may delay results: directory={}, {}",
                    directory,
                    e.toString());
            return List.of();
        }
    }
}
