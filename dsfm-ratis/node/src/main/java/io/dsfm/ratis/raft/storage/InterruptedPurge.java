package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes an interrupted log purge. Deletions are not fsynced, so a crash during a purge can leave a
 * gap. A log with a gap cannot be opened, even though everything before the gap is obsolete.
 *
 * <p>The gap can also follow the last segment: after a crash during a snapshot installation, or a power failure that
 * lost the end of the log, the log ends before the snapshot.
 */
public final class InterruptedPurge {

    private static final Logger LOG = LoggerFactory.getLogger(InterruptedPurge.class);

    /** No entry has this term. */
    private static final long NOT_THERE = -1;

    private InterruptedPurge() {}

    /**
     * Sets aside the segments before the last gap that a snapshot covers, since a lost file leaves such a gap too. Deletes all
     * segments if the log ends before the snapshot, or has an entry of another term at the snapshot's index.
     *
     * @param covered the last entry of an intact snapshot
     */
    public static void finish(RaftDirectory group, EntryId covered) throws IOException {
        List<SegmentName> obsolete = obsolete(group.segments(), covered);
        if (obsolete.size() == SegmentName.in(group.segments()).size()) {
            // Newest first: after a crash, the entries behind a conflicting one would pass for the snapshot's
            // continuation.
            for (int i = obsolete.size() - 1; i >= 0; i--) {
                Path segment = obsolete.get(i).path();
                LOG.warn("deleting a log segment that a snapshot supersedes: file={}", segment);
                Files.delete(segment);
                DurableFile.force(group.segments());
            }
        } else if (!obsolete.isEmpty()) {
            group.damagedFiles()
                    .setAside(obsolete.stream().map(SegmentName::path).toList());
        }
    }

    /** Whether {@link #finish} would remove anything. */
    public static boolean isPending(Path directory, EntryId covered) throws IOException {
        return !obsolete(directory, covered).isEmpty();
    }

    /** Whether {@link #finish} would delete the whole log, including any entries after the snapshot. */
    static boolean deletesAll(Path directory, EntryId covered) throws IOException {
        int count = obsolete(directory, covered).size();
        return count > 0 && count == SegmentName.in(directory).size();
    }

    private static List<SegmentName> obsolete(Path directory, EntryId covered) throws IOException {
        long coveredThrough = covered.index();
        List<SegmentName> segments = SegmentName.in(directory);
        for (SegmentName segment : segments) {
            boolean isThere = segment.firstIndex() <= coveredThrough && coveredThrough <= segment.endIndex();
            if (isThere && contradicts(segment, covered)) {
                return segments;
            }
        }
        if (!segments.isEmpty() && segments.get(segments.size() - 1).endIndex() < coveredThrough) {
            return segments;
        }
        for (int i = segments.size() - 1; i > 0; i--) {
            long next = segments.get(i).firstIndex();
            if (segments.get(i - 1).endIndex() < next - 1 && next - 1 <= coveredThrough) {
                return segments.subList(0, i);
            }
        }
        return List.of();
    }

    /** Whether a segment ends before an entry, or has another there. A damaged segment is left to {@link LogRecovery}. */
    private static boolean contradicts(SegmentName segment, EntryId covered) throws IOException {
        long index = covered.index();
        long[] term = {NOT_THERE};
        try (SegmentFile file = new SegmentFile(segment)) {
            file.read(entry -> {
                term[0] = entry.index() == index ? entry.term() : NOT_THERE;
                return entry.index() < index;
            });
            return term[0] != covered.term();
        } catch (DamagedDataException | DamagedSegmentException e) {
            return false;
        } catch (IOException e) {
            if (DiskFault.isEnvironmental(e)) {
                throw e;
            }
            return false;
        }
    }
}
