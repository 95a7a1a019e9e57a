package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.StoredEntry;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.backup.SnapshotAndLog.Extent;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.directory.Ancestors;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * How much of a stopped node's data is intact.
 *
 * @param owner the node and group to which the directory belongs
 * @param joinState {@code FULL} with {@link JoinState#NO_IDENTITY} if its file is corrupt
 * @param last the last intact entry, of any kind
 * @param timestampNanos the log time of the last entry with inputs
 * @param releasedSequence the last result that was stored or has a checkpoint
 * @param damage describes the damage after {@code last}; empty if there is none
 */
public record RecoverableData(
        Path directory,
        DataIdentity owner,
        JoinState joinState,
        EntryId last,
        long timestampNanos,
        long releasedSequence,
        String damage) {

    /**
     * Scans a data directory.
     *
     * @throws DamagedDataException if nothing in it is usable
     */
    public static RecoverableData of(Path directory) throws IOException, DamagedDataException {
        DataIdentity owner = DataIdentity.read(directory);
        try (SnapshotAndLog stored =
                SnapshotAndLog.open(RaftDirectory.of(directory, owner.group()), Extent.SALVAGE, snapshot -> false)) {
            Reading reading = new Reading(stored.covered());
            InputStream snapshot = stored.snapshotFile();
            if (snapshot != null) {
                SnapshotFile.Identity identity = SnapshotFile.Identity.of(owner);
                SnapshotFile.readVerified(
                        snapshot,
                        stored.snapshotBytes(),
                        identity,
                        (version, content) -> reading.onSnapshot(SnapshotHeader.readFrom(content)));
            }
            String damage = stored.missing();
            try {
                stored.read(reading::onEntry);
            } catch (DamagedSegmentException e) {
                damage = e.file() + " (" + e.found() + ")";
            } catch (IllegalArgumentException e) {
                damage = String.valueOf(e.getMessage());
            }
            NewestResult streamed = NewestResult.in(directory.resolve("stream")).orElse(new NewestResult(0, -1));
            if (damage.isEmpty() && streamed.index() > reading.last.index()) {
                damage = "entries " + (reading.last.index() + 1) + " to " + streamed.index()
                        + " are missing at the end of the log, although their results were released";
            }
            // An earlier version writes neither the join state's checksum nor this record.
            long syncedIndex = JoinStateFile.isIntact(directory) ? new SyncedEntryFile(directory).syncedIndex() : -1;
            if (damage.isEmpty() && syncedIndex > reading.last.index()) {
                damage = "entries " + (reading.last.index() + 1) + " to " + syncedIndex
                        + " are missing at the end of the log, although they were stored, according to the file 'log-synced'";
            }
            if (damage.isEmpty() && JoinStateFile.isIntact(directory) && new SyncedEntryFile(directory).isDamaged()) {
                damage = "the file 'log-synced' is damaged, so entries may be missing at the end of the log";
            }
            return new RecoverableData(
                    directory,
                    owner,
                    joinState(directory),
                    reading.last,
                    reading.timestampNanos,
                    Math.max(streamed.sequence(), reading.releasedSequence),
                    damage);
        }
    }

    private static JoinState joinState(Path directory) throws IOException {
        JoinState unknown = JoinState.empty(0).withStatus(JoinStatus.FULL);
        try {
            return JoinStateFile.find(directory).orElse(unknown.withIdentity(JoinState.FIRST_FORMAT));
        } catch (IllegalArgumentException e) {
            return unknown;
        }
    }

    /** Whether this node counts towards a quorum for recovery: it still has every entry that it acknowledged. */
    public boolean isIntact() {
        return damage.isEmpty() && joinState.status() == JoinStatus.FULL;
    }

    /** Writes the intact data as a backup. */
    public void backUp(OutputStream out) throws IOException, DamagedDataException {
        Origin origin = new Origin(
                owner.group(),
                joinState.identity(),
                owner.node(),
                owner.application(),
                owner.specificationVersion(),
                Ancestors.read(directory).of(joinState.identity()));
        StoredBackup.write(
                RaftDirectory.of(directory, owner.group()),
                Extent.SALVAGE,
                snapshot -> false,
                Restorability.UNKNOWN,
                true,
                origin,
                last.index(),
                out);
    }

    private static final class Reading {
        private EntryId last;
        private long timestampNanos;
        private long releasedSequence;

        Reading(EntryId covered) {
            last = covered;
        }

        void onSnapshot(SnapshotHeader head) {
            timestampNanos = head.timestampNanos();
            releasedSequence = head.sequence();
        }

        boolean onEntry(StoredEntry entry) {
            if (entry.hasInputs()) {
                InputBatch batch = entry.decode();
                timestampNanos = Math.max(timestampNanos, batch.timestampNanos());
                for (Input input : batch.inputs()) {
                    if (input instanceof Input.Checkpoint checkpoint) {
                        releasedSequence = Math.max(releasedSequence, checkpoint.sequence());
                    } else if (input instanceof Input.Decision decision && decision.kind() == DecisionKind.CHOOSE) {
                        releasedSequence = decision.sequence();
                    }
                }
            }
            last = new EntryId(entry.term(), entry.index());
            return true;
        }
    }
}
