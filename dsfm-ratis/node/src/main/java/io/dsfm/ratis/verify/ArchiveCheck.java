package io.dsfm.ratis.verify;

import io.dsfm.ratis.node.backup.Restore;
import io.dsfm.ratis.node.backup.RestoreException;
import io.dsfm.ratis.node.backup.archive.Archive;
import io.dsfm.ratis.node.backup.archive.ArchiveHead;
import io.dsfm.ratis.node.backup.archive.ArchiveRange;
import io.dsfm.ratis.node.backup.archive.ArchivedSnapshot;
import io.dsfm.ratis.node.backup.archive.LogChunk;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every object of an archive, and optionally proves that its log leads from each snapshot to the next.
 *
 * <p>Threading: one thread; single use.
 */
public final class ArchiveCheck {

    private final Archive archive;
    private final LongConsumer onBytes;
    private final List<String> parts = new ArrayList<>();
    private final List<Finding> damage = new ArrayList<>();

    public ArchiveCheck(Archive archive, LongConsumer onBytes) {
        this.archive = archive;
        this.onBytes = onBytes;
    }

    /** Runs the check. With {@code builds}, it also replays, on those or else on the archive's jars. */
    public Findings run(@Nullable List<StateMachineProvider> builds) throws IOException, RestoreException {
        long identity = archive.identity();
        ArchiveHead head = archive.completed(archive.head());
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        if (snapshots.isEmpty()) {
            damage.add(new Finding("there is no snapshot, so nothing can be restored", "see the archiver's log"));
        }
        for (String jar :
                archive.jars(snapshots.isEmpty() ? 0 : snapshots.get(0).index(), Long.MAX_VALUE)) {
            parts.add("jar: " + jar);
            check(head.index(), () -> archive.verifyJar(jar));
        }
        for (ArchivedSnapshot snapshot : snapshots) {
            check(snapshot.index(), () -> snapshot.verify(archive.store(), identity));
        }
        parts.add("snapshots: " + snapshots.size());
        for (int i = 0, first = 0; i < snapshots.size(); i++) {
            ArchivedSnapshot next = i + 1 < snapshots.size() ? snapshots.get(i + 1) : null;
            ArchiveRange range = checkLog(snapshots.get(i), next == null ? head.index() : next.index(), identity);
            boolean isComplete = range.throughIndex() >= (next == null ? head.index() : next.index());
            if (!isComplete || next == null) {
                Instant end =
                        Instant.ofEpochMilli(Math.max(range.throughMillis(), isComplete ? head.throughMillis() : 0));
                parts.add("restorable: from " + snapshots.get(first) + " to " + end);
                first = i + 1;
                if (!isComplete && range.throughIndex() < head.index()) { // a snapshot may be ahead of the log

                    damage.add(new Finding(
                            "the log has a gap from " + end + " to " + (next == null ? "its end" : next),
                            "only the listed ranges can be restored; the archiver's log says whether it fell behind"));
                }
            }
            if (builds != null && range.throughIndex() > 0) {
                check(range.snapshot().index(), () -> prove(range, isComplete ? next : null, builds));
            }
        }
        return new Findings(
                "an archive of the group with id " + archive.groupId(),
                parts,
                damage.stream().distinct().toList());
    }

    /** Returns the intact log after a snapshot. */
    private ArchiveRange checkLog(ArchivedSnapshot snapshot, long endIndex, long identity)
            throws IOException, RestoreException {
        List<LogChunk> intact = new ArrayList<>();
        long index = snapshot.index();
        long timestampNanos = snapshot.timestampNanos();
        for (LogChunk chunk : archive.chunks(index, each -> each.index() >= endIndex)) {
            boolean isIntact = check(
                    chunk.index() - 1,
                    () -> chunk.read(archive.store(), identity)
                            .forEach(entry -> onBytes.accept(entry.inputs().length)));
            if (isIntact && chunk.afterIndex() <= index) {
                intact.add(chunk);
                index = chunk.index();
                timestampNanos = chunk.timestampNanos();
            }
        }
        if (index < endIndex && isExpired(snapshot.index())) {
            throw new IOException("the archiver removed expired history during the check; run it again");
        }
        return new ArchiveRange(
                archive,
                snapshot,
                intact,
                Math.max(snapshot.index(), Math.min(index, endIndex)),
                TimeUnit.NANOSECONDS.toMillis(timestampNanos));
    }

    private void prove(ArchiveRange range, @Nullable ArchivedSnapshot next, List<StateMachineProvider> builds)
            throws IOException, RestoreException {
        Restore.Restored replayed = replay(range, builds);
        if (next != null
                && replayed.digest()
                        != replay(new ArchiveRange(archive, next, List.of(), next.index(), 0), builds)
                                .digest()) {
            throw new RestoreException(
                    RestoreException.Kind.DIFFERENCE,
                    "the replay from " + range.snapshot() + " does not reach the state of the snapshot at " + next);
        }
        parts.add("replayed: to sequence " + replayed.sequence() + ", digest="
                + HexFormat.of().toHexDigits(replayed.digest())
                + (next == null ? ", in agreement with the log's checkpoints" : ", as in the next snapshot"));
    }

    private Restore.Restored replay(ArchiveRange range, List<StateMachineProvider> builds)
            throws IOException, RestoreException {
        try (InputStream backup = range.open()) {
            return Restore.dryRun(backup, builds);
        }
    }

    private interface Check {
        void run() throws IOException, RestoreException;
    }

    private boolean check(long index, Check check) throws IOException, RestoreException {
        try {
            check.run();
            return true;
        } catch (DamagedBackupException | NoSuchFileException e) {
            if (!isExpired(index)) {
                damage.add(
                        new Finding(
                                (e instanceof NoSuchFileException ? "missing: " : "") + e.getMessage(),
                                "replace the object from a copy, or run 'dsfm archive --snapshot' to start a new restorable range"));
            }
            return false;
        }
    }

    /** Whether retention has since deleted the snapshots at or before an entry. */
    private boolean isExpired(long index) throws IOException {
        return index > 0 && archive.snapshots().stream().allMatch(snapshot -> snapshot.index() > index);
    }
}
