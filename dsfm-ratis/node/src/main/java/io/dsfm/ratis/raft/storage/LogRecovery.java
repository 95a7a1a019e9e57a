package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.segment.SegmentOutline;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.raft.segment.SegmentSurvey.Flaw;
import io.dsfm.ratis.raft.segment.SegmentSurvey.TornWrite;
import io.dsfm.ratis.raft.storage.SyncedEntryFile.Found;
import io.dsfm.ratis.raft.storage.SyncedEntryFile.Kind;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.FileCopy;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the log before it is opened. It makes the log's end durable, sets aside damage that a snapshot covers, truncates a torn
 * write, and reports any other damage without changing it.
 *
 * <p>Damage at the end of the log can look like a torn write. It counts as damage if the {@link SyncedEntryFile} says that the
 * entry was durable, or if the entries after it cannot belong to the same write. Otherwise the write was never acknowledged.
 *
 * <p>Threading: one thread, before the node starts.
 *
 * @param newest the newest stored result, whose term is unknown; its index is -1 if there is none
 * @param isAlone whether this is the group's only node
 * @param hasCleanShutdown whether a graceful shutdown, a restore or a forced recovery vouches for the log
 * @param skimmedThrough the segments that end at or before this index need only a {@link SegmentOutline}; -1 for none
 */
public record LogRecovery(
        RaftDirectory group,
        SyncedEntryFile synced,
        Snapshots snapshots,
        Watermark newest,
        boolean isAlone,
        boolean hasCleanShutdown,
        long skimmedThrough) {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
    /** Left by a crash during the node's first start; Ratis deletes it. */
    private static final String UNFINISHED_VOTE = "raft-meta.tmp";

    /** Checks snapshot files. */
    public interface Snapshots {
        boolean isIntact(SnapshotName snapshot) throws IOException;
    }

    /**
     * What the log lacks.
     *
     * @param missing the last released result if it may be missing from the log, otherwise {@link Watermark#NONE}
     * @param damage the damage that only other nodes can repair, or null
     */
    public record Outcome(Watermark missing, @Nullable LogDamage damage) {}

    /**
     * Checks the log, and repairs what needs no other node.
     *
     * @throws DamagedLogException if the node is alone, and needs files that are damaged or missing
     */
    public Outcome run() throws IOException {
        Path current = group.segments();
        EntryId covered = group.newestSnapshot();
        boolean isNew = covered.index() < 0 && newest.index() < 0 && (!Files.isDirectory(current) || isEmpty(current));
        if (isNew) {
            return new Outcome(Watermark.NONE, null); // the node crashed during its first start
        }

        StoredVote vote = StoredVote.read(current);
        Found record = synced.read();
        if (record.equals(Found.DAMAGED) && isAlone) {
            LOG.warn("the file 'log-synced' is damaged, so this start cannot check the end of the log against it");
            synced.discard(); // it may be on a bad sector
            record = Found.NOTHING;
        }
        if (!hasCleanShutdown || record.kind() != Kind.CLOSED) {
            rewriteOpenSegment();
        }

        SegmentSurvey log = SegmentSurvey.of(current, covered.index(), skimmedThrough);
        // The newest snapshot is verified only if the log cannot do without it.
        if (findDamage(log, covered, record) != null
                || hasCoveredHole(log, covered)
                || InterruptedPurge.isPending(current, covered)) {
            covered = newestIntactSnapshot();
            log = removeCoveredDamage(covered, record);
        }

        long term = Math.max(log.lastTerm(), covered.term());
        if (vote.term() < term) { // the file has no checksum, and Ratis does not fsync its directory
            vote = new StoredVote(term, StoredVote.NO_VOTE);
            vote.write(current);
        }

        LogDamage damage = findDamage(log, covered, record);
        if (damage != null) {
            return new Outcome(releasedAfter(covered, vote), withSnapshots(damage, covered));
        }

        EntryId last = log.lastIndex() > covered.index() ? new EntryId(log.lastTerm(), log.lastIndex()) : covered;
        synced.resetTo(last);
        if (log.tornWrite() != null) {
            truncate(log.tornWrite());
        }
        if (InterruptedPurge.deletesAll(current, covered)) {
            synced.discard(); // the start deletes entries that the record may name
        }
        if (newest.index() > last.index()) {
            LOG.warn(
                    "the log lacks released results; this node will not lead, or vote for a node that lacks them, until it"
                            + " has fetched them from its peers: lastIndex={}, neededIndex={}, neededSequence={}",
                    last.index(),
                    newest.index(),
                    newest.sequence());
        }
        return new Outcome(releasedAfter(last, vote), null);
    }

    /** It precedes the survey, which would otherwise see pages that the kernel may drop at any time. */
    private void rewriteOpenSegment() throws IOException {
        for (Path segment : FileTree.list(group.segments(), "log_inprogress_*")) {
            try {
                FileCopy.rewrite(segment);
            } catch (IOException e) {
                boolean isUnreadable = !DiskFault.isEnvironmental(e)
                        && SegmentSurvey.ofOne(segment).stream()
                                .anyMatch(survey -> !survey.flaws().isEmpty());
                if (!isUnreadable) {
                    throw e;
                }
            }
        }
        DurableFile.force(group.segments());
    }

    private EntryId newestIntactSnapshot() throws IOException {
        for (SnapshotName snapshot : group.allSnapshots()) {
            if (snapshots.isIntact(snapshot)) {
                return snapshot.entry();
            }
        }
        return new EntryId(0, -1);
    }

    /** Sets the damaged snapshots aside, since Ratis would take their name for the end of a log that has been cut. */
    private LogDamage withSnapshots(LogDamage damage, EntryId intact) throws IOException {
        List<SnapshotName> damaged = group.allSnapshots().stream()
                .filter(snapshot -> snapshot.index() > intact.index())
                .toList();
        StringBuilder found = new StringBuilder(damage.found());
        damaged.forEach(snapshot -> found.append(", ").append(snapshot.file()).append(" (checksum mismatch)"));
        List<SegmentName> segments = SegmentName.in(group.segments());
        boolean lacksStart = segments.isEmpty() || segments.get(0).firstIndex() > 0;
        if (lacksStart && group.allSnapshots().isEmpty()) {
            found.append(", and there is no snapshot in ")
                    .append(group.snapshots())
                    .append(" (if the log was compacted, the snapshots are missing, and not those entries)");
        }
        if (isAlone) {
            throw new DamagedLogException(found.toString());
        }

        for (SnapshotName snapshot : damaged) {
            group.damagedFiles().setAside(List.of(snapshot.file(), snapshot.checksumFile()));
        }
        return new LogDamage(found.toString(), damage.cutIndex());
    }

    /** Sets aside the log through any damage that a snapshot covers, and surveys the rest. */
    private SegmentSurvey removeCoveredDamage(EntryId covered, Found record) throws IOException {
        // Only a closed log's record is certain. A failed disk may have lost an update of any other.
        boolean endsInSnapshot = record.kind() == Kind.CLOSED && record.entry().index() <= covered.index();
        for (Flaw flaw : SegmentSurvey.of(group.segments(), covered.index()).flaws()) {
            SegmentName segment = flaw.segment();
            if (segment.endIndex() <= covered.index() || endsInSnapshot && flaw.index() <= covered.index()) {
                List<Path> files = new ArrayList<>(segmentsBefore(segment));
                files.add(segment.path());
                group.damagedFiles().setAside(files);
            } else if (segment.firstIndex() <= covered.index() && flaw.index() <= covered.index()) {
                keepEntriesAfter(covered, segment);
            }
        }

        if (hasCoveredHole(SegmentSurvey.of(group.segments(), covered.index()), covered)) {
            List<SegmentName> segments = SegmentName.in(group.segments());
            keepEntriesAfter(covered, segments.get(segments.size() - 1));
        }
        return SegmentSurvey.of(group.segments(), covered.index());
    }

    /** These must go with a damaged segment, because a log cannot have a gap. */
    private List<Path> segmentsBefore(SegmentName damaged) throws IOException {
        return SegmentName.in(group.segments()).stream()
                .filter(segment -> segment.firstIndex() < damaged.firstIndex())
                .map(SegmentName::path)
                .toList();
    }

    /** A hole near the end of the log looks like a torn write, but the entries after the snapshot can stay. */
    private static boolean hasCoveredHole(SegmentSurvey log, EntryId covered) {
        TornWrite torn = log.tornWrite();
        return torn != null && torn.isOutOfOrder() && torn.index() <= covered.index();
    }

    /** Replaces a segment with its part from a snapshot's end on, if that can be found. After a crash, this runs again. */
    private void keepEntriesAfter(EntryId covered, SegmentName segment) throws IOException {
        for (long index = covered.index(); index <= covered.index() + 1; index++) {
            long position;
            try (SegmentFile file = new SegmentFile(segment)) {
                position = file.search(covered.term(), index);
            } catch (IOException e) {
                return; // the survey reports the segment as unreadable
            }

            if (position >= 0) {
                SegmentName open = SegmentName.open(group.segments(), index);
                Path rest = (segment.isOpen() ? open : open.endingAt(segment.endIndex())).path();
                DamagedFiles.addTo(group.damagedFiles().keepCopy(segment.path()), segmentsBefore(segment));
                FileCopy.copy(RecordReader.HEADER.getBytes(StandardCharsets.US_ASCII), segment.path(), position, rest);
                if (!rest.equals(segment.path())) {
                    Files.delete(segment.path());
                    DurableFile.force(group.segments());
                }
                return;
            }
        }
    }

    private @Nullable LogDamage findDamage(SegmentSurvey log, EntryId covered, Found record) throws IOException {
        if (!log.flaws().isEmpty()) {
            return new LogDamage(
                    String.join(", ", log.damage()),
                    log.flaws().get(0).segment().firstIndex());
        }

        String found = findDamagedEnd(log, Math.max(log.lastIndex(), covered.index()), record);
        if (found == null) {
            return null;
        }
        TornWrite torn = log.tornWrite();
        if (torn == null) {
            return new LogDamage(found, LogDamage.NO_CUT);
        }
        List<SegmentName> segments = SegmentName.in(group.segments());
        return new LogDamage(
                torn.file() + " (" + found + ")",
                segments.get(segments.size() - 1).firstIndex());
    }

    private @Nullable String findDamagedEnd(SegmentSurvey log, long lastIndex, Found record) throws IOException {
        if (record.equals(Found.DAMAGED)) {
            return "the file 'log-synced' is damaged, so entries may be missing at the end of the log"
                    + " (if too few other nodes will return, delete that file to accept this risk)";
        }

        long snapshotIndex = group.newestSnapshot().index();
        long syncedIndex = Math.max(record.entry().index(), snapshotIndex);
        String from = "entries " + (log.lastIndex() + 1) + " to ";
        if (newest.index() > lastIndex && (isAlone || lastIndex < 0)) {
            return from + newest.index() + " are missing at the end of the log, although their results were released";
        }
        if (syncedIndex > lastIndex) {
            return from + syncedIndex + " are missing at the end of the log, although they were stored"
                    + (syncedIndex > snapshotIndex ? ", according to the file 'log-synced'" : "");
        }

        // Without a record, as after version 1.1, the hole may be of any age.
        TornWrite torn = log.tornWrite();
        boolean mayBeDamage = torn != null && torn.isOutOfOrder() && record.equals(Found.NOTHING);
        if (mayBeDamage && (newest.index() < 0 ? isAlone : newest.index() >= torn.index())) {
            return "entry " + torn.index() + ", at byte " + torn.keptBytes() + ", followed by complete entries";
        }
        return null;
    }

    private Watermark releasedAfter(EntryId last, StoredVote vote) {
        return newest.index() <= last.index()
                ? Watermark.NONE
                : new Watermark(vote.term(), newest.index(), newest.sequence());
    }

    private void truncate(TornWrite tornWrite) throws IOException {
        if (tornWrite.isOutOfOrder()) {
            group.damagedFiles().keepCopy(tornWrite.file()); // the entries after the hole are complete
        }
        try (FileChannel file = FileChannel.open(tornWrite.file(), StandardOpenOption.WRITE)) {
            LOG.warn(
                    "truncating a torn write at the end of the log, probably caused by a power failure:"
                            + " file={}, index={}, lastIndex={}, bytes={}, keptBytes={}",
                    tornWrite.file(),
                    tornWrite.index(),
                    tornWrite.lastIndex(),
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
