package io.dsfm.ratis.verify;

import io.dsfm.ratis.node.backup.Restore;
import io.dsfm.ratis.node.backup.RestoreException;
import io.dsfm.ratis.node.backup.archive.Archive;
import io.dsfm.ratis.node.backup.archive.ArchiveHead;
import io.dsfm.ratis.node.backup.archive.ArchiveRange;
import io.dsfm.ratis.node.backup.archive.ArchivedSnapshot;
import io.dsfm.ratis.node.backup.archive.LogChunk;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every object of an archive, and optionally proves that its log leads from each snapshot to the next.
 *
 * <p>Threading: one thread, with a pool that reads chunks; single use.
 */
public final class ArchiveCheck {

    private static final String REMEDY =
            "replace the object from a copy, or run 'dsfm archive --snapshot' to start a new restorable range";

    private final Archive archive;
    private final long identity;
    private final @Nullable List<StateMachineProvider> builds;
    private final Set<String> parts = new LinkedHashSet<>();
    private final List<Finding> damage = Collections.synchronizedList(new ArrayList<>());

    /** {@code builds} replay the versions whose jars the archive lacks; null for no replay at all. */
    public ArchiveCheck(Archive archive, @Nullable List<StateMachineProvider> builds) throws IOException {
        this.archive = archive;
        this.builds = builds;
        identity = archive.identity();
    }

    public Findings run() throws IOException, RestoreException {
        ArchiveHead head = archive.completed(archive.head());
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        parts.add("snapshots: " + snapshots.size());
        if (snapshots.isEmpty()) {
            damage.add(new Finding("there is no snapshot, so nothing can be restored", "see the archiver's log"));
        }
        ArchivedSnapshot first = null; // of the restorable range that is still open
        for (int i = 0; i < snapshots.size(); i++) {
            ArchivedSnapshot snapshot = snapshots.get(i);
            ArchivedSnapshot next = i + 1 < snapshots.size() ? snapshots.get(i + 1) : null;
            int known = damage.size();
            if (check(() -> snapshot.verify(archive, identity)) && first == null) {
                first = snapshot;
            }
            Instant end = checkBetween(snapshot, next, head);
            if (damage.size() > known && !archive.snapshots().contains(snapshot)) {
                damage.subList(known, damage.size()).clear(); // this part has expired meanwhile
                first = null;
            } else if (end != null && first != null) {
                parts.add("restorable: from " + first + " to " + end);
                first = null;
            }
        }
        return new Findings(
                "an archive of the group with id " + archive.groupId(),
                List.copyOf(parts),
                damage.stream().distinct().toList());
    }

    /** Returns the time at which the intact log after a snapshot ends, or null if it reaches the next snapshot. */
    private @Nullable Instant checkBetween(ArchivedSnapshot snapshot, @Nullable ArchivedSnapshot next, ArchiveHead head)
            throws IOException, RestoreException {
        long endIndex = next == null ? Math.max(snapshot.index(), head.index()) : next.index();
        for (String jar : archive.jars(snapshot.index(), endIndex)) {
            if (parts.add("jar: " + jar)) {
                check(() -> archive.verifyJar(jar));
            }
        }
        ArchiveRange range = intactLog(snapshot, endIndex);
        ArchivedSnapshot reached = range.throughIndex() == endIndex ? next : null;
        if (builds != null && range.throughIndex() > 0) {
            check(() -> prove(range, reached));
        }
        if (reached != null) {
            return null;
        } else if (range.throughIndex() >= head.index()) { // the next snapshot may be ahead of the log
            return Instant.ofEpochMilli(Math.max(range.throughMillis(), head.throughMillis()));
        }
        Instant end = Instant.ofEpochMilli(range.throughMillis());
        damage.add(new Finding(
                "the log has a gap from " + end + " to " + (next == null ? "its end" : next),
                "only the listed ranges can be restored; if no object is damaged, see the archiver's log"));
        return end;
    }

    private ArchiveRange intactLog(ArchivedSnapshot snapshot, long endIndex) throws IOException {
        List<LogChunk> chunks = archive.chunks(snapshot.index(), each -> each.index() >= endIndex);
        List<LogChunk> intact = new ArrayList<>();
        long index = snapshot.index();
        long timestampNanos = snapshot.timestampNanos();
        var threads = Executors.newFixedThreadPool(ArchiveRange.READ_AHEAD, Daemons.shared("dsfm-archive"));
        try {
            List<Future<Boolean>> checks = chunks.stream()
                    .map(chunk -> threads.submit(() -> check(() -> chunk.read(archive, identity))))
                    .toList();
            for (int i = 0; i < chunks.size(); i++) {
                if (ArchiveRange.await(checks.get(i)) && chunks.get(i).afterIndex() <= index) {
                    intact.add(chunks.get(i));
                    index = chunks.get(i).index();
                    timestampNanos = chunks.get(i).timestampNanos();
                }
            }
        } finally {
            threads.shutdownNow();
        }
        return new ArchiveRange(archive, snapshot, intact, Math.min(index, endIndex), timestampNanos / 1_000_000);
    }

    private void prove(ArchiveRange range, @Nullable ArchivedSnapshot next) throws IOException, RestoreException {
        OptionalLong recorded = next == null ? OptionalLong.empty() : OptionalLong.of(digestOf(next));
        Restore.Restored replayed = replay(range, recorded);
        if (recorded.isPresent() && replayed.digest() != recorded.getAsLong()) {
            throw new RestoreException(
                    RestoreException.Kind.DIFFERENCE,
                    "the replay from " + range.snapshot() + " does not reach the state of the snapshot at " + next);
        }
        parts.add("replayed: to sequence " + replayed.sequence() + ", digest="
                + HexFormat.of().toHexDigits(replayed.digest())
                + (next == null ? ", in agreement with the log's checkpoints" : ", as in the next snapshot"));
    }

    private long digestOf(ArchivedSnapshot snapshot) throws IOException, RestoreException {
        ArchiveRange withoutLog = new ArchiveRange(archive, snapshot, List.of(), snapshot.index(), 0);
        return replay(withoutLog, OptionalLong.empty()).digest();
    }

    private Restore.Restored replay(ArchiveRange range, OptionalLong groupDigest) throws IOException, RestoreException {
        try (InputStream backup = range.open()) {
            return Restore.dryRun(backup, builds, groupDigest);
        }
    }

    private interface Check {
        void run() throws IOException, RestoreException;
    }

    private boolean check(Check check) throws IOException, RestoreException {
        try {
            check.run();
            return true;
        } catch (DamagedBackupException | NoSuchFileException e) {
            damage.add(new Finding((e instanceof NoSuchFileException ? "missing: " : "") + e.getMessage(), REMEDY));
            return false;
        }
    }
}
