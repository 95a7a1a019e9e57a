package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.raft.segment.SegmentSurvey.TornWrite;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the log before it is opened, names damaged files and missing entries, and truncates a torn write at its end.
 *
 * <p>A damaged entry may look like a torn write, so the stored results are consulted to see what was committed. If the
 * log lacks committed entries, the node fetches them from its peers. Until then it neither leads nor votes for a
 * candidate that also lacks them. A single-node group refuses to start.
 *
 * <p>Threading: one thread, before the node starts.
 *
 * @param newest the newest stored result, whose term is unknown; its index is -1 if there is none
 * @param isAlone whether this is the group's only node
 */
public record LogRecovery(RaftDirectory group, Watermark newest, boolean isAlone) {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /** Left by a crash during the node's first start; Ratis deletes it. */
    private static final String UNFINISHED_VOTE = "raft-meta.tmp";

    /**
     * Checks the log and repairs its end if necessary.
     *
     * @return the last released result if it is missing from the log, otherwise {@link Watermark#NONE}
     * @throws DamagedLogException if files are damaged or missing, in which case nothing was modified
     */
    public Watermark run() throws IOException {
        Path current = group.segments();
        long covered = group.newestSnapshot().index();
        boolean isNew = covered < 0 && newest.index() < 0 && (!Files.isDirectory(current) || isEmpty(current));
        if (isNew) {
            return Watermark.NONE; // the node crashed during its first start
        }
        StoredVote vote = StoredVote.read(current);
        SegmentSurvey log = SegmentSurvey.of(current, covered);
        requireIntact(log, covered);
        TornWrite tornWrite = log.tornWrite();
        if (tornWrite != null) {
            truncate(tornWrite);
        }
        fsyncOpenSegment(current);
        if (tornWrite != null && tornWrite.isOutOfOrder() && newest.index() < 0) {
            LOG.warn(
                    "complete entries followed a torn write; this node will not lead, or vote for a node that lacks them,"
                            + " until it has fetched them from its peers: lastIndex={}, neededIndex={}",
                    log.lastIndex(),
                    tornWrite.lastIndex());
            return new Watermark(vote.term(), tornWrite.lastIndex(), 0);
        }
        if (newest.index() <= Math.max(log.lastIndex(), covered)) {
            return Watermark.NONE;
        }
        LOG.warn(
                "the log lacks released results; this node will not lead, or vote for a node that lacks them, until it"
                        + " has fetched them from its peers: lastIndex={}, neededIndex={}, neededSequence={}",
                log.lastIndex(),
                newest.index(),
                newest.sequence());
        return new Watermark(vote.term(), newest.index(), newest.sequence());
    }

    private void requireIntact(SegmentSurvey log, long covered) throws DamagedLogException {
        if (!log.damage().isEmpty()) {
            throw new DamagedLogException(String.join(", ", log.damage()));
        }
        long last = Math.max(log.lastIndex(), covered);
        if (newest.index() > last && (isAlone || last < 0)) {
            throw new DamagedLogException("entries " + (log.lastIndex() + 1) + " to " + newest.index()
                    + " are missing at the end of the log, although their results were released");
        }
        TornWrite tornWrite = log.tornWrite();
        if (tornWrite != null
                && tornWrite.isOutOfOrder()
                && (newest.index() < 0 ? isAlone : newest.index() >= tornWrite.index())) {
            throw new DamagedLogException(tornWrite.file() + " (entry " + tornWrite.index() + ", at byte "
                    + tornWrite.keptBytes() + ", followed by complete entries)");
        }
    }

    /**
     * Fsyncs the open segment, which a killed process may have left in the page cache. The log assumes that everything it
     * finds is durable and acknowledges it, so a later power failure could lose committed entries.
     */
    private static void fsyncOpenSegment(Path segments) throws IOException {
        for (Path segment : FileTree.list(segments, "log_inprogress_*")) {
            DurableFile.force(segment);
        }
    }

    private static void truncate(TornWrite tornWrite) throws IOException {
        try (FileChannel file = FileChannel.open(tornWrite.file(), StandardOpenOption.WRITE)) {
            LOG.warn(
                    "truncating a torn write at the end of the log, probably caused by a power failure:"
                            + " file={}, index={}, bytes={}, keptBytes={}",
                    tornWrite.file(),
                    tornWrite.index(),
                    file.size(),
                    tornWrite.keptBytes());
            file.truncate(tornWrite.keptBytes());
            file.force(true);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        return FileTree.list(directory, "*").stream().allMatch(file -> file.endsWith(UNFINISHED_VOTE));
    }
}
