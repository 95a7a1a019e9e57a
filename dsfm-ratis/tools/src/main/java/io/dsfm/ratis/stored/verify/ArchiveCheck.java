package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchiveHead;
import io.dsfm.ratis.stored.archive.ArchiveRange;
import io.dsfm.ratis.stored.archive.ArchivedJars;
import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import io.dsfm.ratis.stored.archive.ChunkContent;
import io.dsfm.ratis.stored.archive.ChunkReader;
import io.dsfm.ratis.stored.archive.ExpiredHistoryException;
import io.dsfm.ratis.stored.archive.LogChunk;
import io.dsfm.ratis.stored.archive.NeededBuild;
import io.dsfm.ratis.stored.archive.SnapshotStart;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.restore.JarFallback;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stored.restore.VariantFallback;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies every object of an archive, and finds the ranges for which a restore has all that it needs: an intact
 * snapshot, a log of the same history without a gap, and the jar of each version. It optionally proves that the log leads
 * from each snapshot to the next.
 *
 * <p>Threading: one thread; single use.
 */
public final class ArchiveCheck {

    private static final String REMEDY =
            "replace the object from a copy, or run 'dsfm archive --snapshot' to start a new restorable range";

    private final Archive archive;
    private final long identity;
    private final @Nullable List<StateMachineProvider> builds;
    private final Set<String> parts = new LinkedHashSet<>();
    private final List<Finding> damage = new ArrayList<>();
    private final List<RestorableRange> ranges = new ArrayList<>();
    private final Map<String, ArchivedJars.Intact> intactJars = new HashMap<>();
    private ArchiveHead head = ArchiveHead.NONE;

    /** {@code builds} replay the versions whose jars the archive lacks; null for no replay at all. */
    public ArchiveCheck(Archive archive, @Nullable List<StateMachineProvider> builds) throws IOException {
        this.archive = archive;
        this.builds = builds;
        identity = archive.identity();
    }

    public Findings run() throws IOException, RestoreException {
        return run(Integer.MAX_VALUE);
    }

    /** Checks only what a restore to the end reads: the newest snapshot and the log after it. */
    public Findings runLatest() throws IOException, RestoreException {
        return run(1);
    }

    /** Returns the restorable ranges that a run has found, oldest first. */
    public List<RestorableRange> ranges() {
        return List.copyOf(ranges);
    }

    private Findings run(int snapshotsMax) throws IOException, RestoreException {
        check(archive::verifyMarker);
        read(archive::testedMillis);
        read(archive::testedIndex);
        head = archive.completed(read(archive::verifiedHead).orElse(ArchiveHead.NONE));
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        parts.add("snapshots: " + snapshots.size());
        if (snapshots.isEmpty()) {
            damage.add(new Finding("there is no snapshot, so nothing can be restored", "see the archiver's log"));
        }
        checkFrom(snapshots.subList(Math.max(0, snapshots.size() - snapshotsMax), snapshots.size()));
        ranges.forEach(range -> parts.add("restorable: " + range));
        return new Findings(
                "an archive of the group with id " + archive.groupId(),
                List.copyOf(parts),
                damage.stream().distinct().toList());
    }

    private void checkFrom(List<ArchivedSnapshot> snapshots) throws IOException, RestoreException {
        Span previous = null;
        int known = damage.size();
        for (int i = 0; i < snapshots.size(); i++) {
            int before = damage.size();
            Span span = new Span(snapshots.get(i), i + 1 < snapshots.size() ? snapshots.get(i + 1) : null);
            span.check(previous);
            boolean hasNewDamage = damage.size() > before;
            if (hasNewDamage && !archive.snapshots().contains(span.snapshot)) {
                // This part has expired meanwhile, and so has all before it.
                damage.subList(known, damage.size()).clear();
                ranges.clear();
                previous = null;
                if (span.next == null) {
                    head = archive.completed(archive.head());
                    checkFrom(archive.snapshots());
                }
                continue;
            }
            if (span.isRestorable) {
                addRange(span.range(), previous != null && previous.reachesNext());
            }
            previous = span;
        }
    }

    private void addRange(RestorableRange range, boolean continuesLast) {
        if (continuesLast) {
            int last = ranges.size() - 1;
            ranges.set(last, ranges.get(last).then(range));
        } else {
            ranges.add(range);
        }
    }

    /** A snapshot and the log up to the next one. A restore to a moment in it reads nothing older. */
    private final class Span {
        private final ArchivedSnapshot snapshot;
        private final @Nullable ArchivedSnapshot next;
        private final long endIndex;
        private final List<LogChunk> usable = new ArrayList<>();
        private final Set<Integer> ownVersions = new TreeSet<>();
        private DeployedJars jars = DeployedJars.NONE;
        /** Whether the snapshot itself can be restored. */
        private boolean isRestorable;
        /** The last entry of the intact log. A replay may not get that far. */
        private EntryMark last;
        /** The last entry that a replay can execute, and the log time there. */
        private long replayableIndex;

        private long replayableNanos;
        /** Whether the intact log leads up to the snapshot. */
        private boolean followsLog;

        /** Whether the log has activated a deployed jar that the archive lacks. A replay ends there. */
        private boolean lacksJar;
        /** As in {@link RestorableRange}. */
        private boolean isUnlinked;
        /** The log's entry with which the next snapshot should end. */
        private @Nullable EntryMark atNext;

        Span(ArchivedSnapshot snapshot, @Nullable ArchivedSnapshot next) {
            this.snapshot = snapshot;
            this.next = next;
            endIndex = next == null ? Math.max(snapshot.index(), head.index()) : next.index();
            last = EntryMark.at(snapshot.index());
            replayableIndex = snapshot.index();
            replayableNanos = snapshot.timestampNanos();
        }

        void check(@Nullable Span previous) throws IOException, RestoreException {
            followsLog = previous != null && previous.last.index() >= snapshot.index();
            checkJars();
            SnapshotStart start = read(() -> snapshot.verify(archive, identity)).orElse(null);
            if (start != null) {
                last = start.last();
                jars = start.jars();
                boolean isOfSameHistory = checkSameHistory(previous, start);
                if (isOfSameHistory) {
                    isRestorable = read(() -> hasBuild(start.needed(), snapshot.index()))
                            .orElse(false);
                }
            }
            checkLog();
            if (builds != null && isRestorable && replayableIndex > 0) {
                ArchiveCheck.this.check(this::prove);
            }
        }

        private void checkJars() throws IOException, RestoreException {
            for (String list : archive.jars().lists(snapshot.index(), endIndex)) {
                for (String name : read(() -> archive.jars().readList(list)).orElse(List.of())) {
                    verifyJar(name);
                }
            }
        }

        /** Returns false, and notes the damage, if the log leads up to the snapshot but contradicts it. */
        private boolean checkSameHistory(@Nullable Span previous, SnapshotStart start) {
            if (previous == null || !followsLog) {
                return true;
            }
            if (previous.atNext != null && !start.last().contradicts(previous.atNext)) {
                return true;
            }
            damage.add(new Finding(
                    snapshot.key() + ": it is from another history than the log, as after a node's disk was reverted",
                    "move that object away, so that the previous snapshot is used"));
            return false;
        }

        /** Whether a restore that ends at an entry has a build, or can be given one. */
        private boolean hasBuild(NeededBuild needed, long index) throws IOException, RestoreException {
            for (String name : archive.jars().listed(snapshot.index(), index)) {
                if (verifyJar(name).filter(jar -> jar.is(needed)).isPresent()) {
                    return true;
                }
            }
            if (needed.isDeployed()) {
                damage.add(
                        new Finding(
                                "the jar of version " + needed.version()
                                        + " is not in the archive, so a restore cannot pass "
                                        + Instant.ofEpochSecond(0, replayableNanos),
                                "only the listed ranges can be restored, unless the configuration names that jar in 'variants'"));
                return false;
            }
            ownVersions.add(needed.version());
            return true;
        }

        private void checkLog() throws IOException, RestoreException {
            List<LogChunk> chunks = endIndex == snapshot.index()
                    ? List.of()
                    : archive.chunks(snapshot.index(), each -> each.index() >= endIndex);
            boolean isBroken = false; // a restore does not get past a bad chunk, even if another one overlaps it
            try (ChunkReader reader = new ChunkReader(archive, identity, chunks)) {
                for (LogChunk chunk : chunks) {
                    ChunkContent content = read(reader::next).orElse(null);
                    if (content == null || chunk.afterIndex() > last.index()) {
                        isBroken = true;
                    } else if (!isBroken) {
                        boolean isFollowed = ArchiveCheck.this.check(() -> follow(content));
                        isBroken = !isFollowed;
                    }
                }
            }
            // An older archiver may have put the next snapshot ahead of the log.
            if (last.index() < Math.min(endIndex, head.index())) {
                damage.add(new Finding(
                        "the log has a gap from " + Instant.ofEpochSecond(0, last.timestampNanos()) + " to "
                                + (next == null ? "its end" : next),
                        "only the listed ranges can be restored; if no object is damaged, see the archiver's log"));
            }
        }

        private void follow(ChunkContent content) throws IOException, RestoreException {
            List<BackupEntry> entries = content.after(last);
            boolean hasPredecessor = followsLog || !usable.isEmpty();
            // A chunk that overlaps its predecessor is tied to it by their common entries.
            boolean isAdjacent = content.chunk().afterIndex() == last.index();
            if (hasPredecessor && isAdjacent && content.link() == EntryMark.UNKNOWN) {
                isUnlinked = true;
            }
            usable.add(content.chunk());
            for (BackupEntry entry : entries) {
                if (entry.index() == endIndex) {
                    atNext = ChunkContent.mark(entry);
                }
                if (entry.index() <= endIndex && !lacksJar) {
                    onEntry(entry);
                }
            }
            last = content.last();
        }

        private void onEntry(BackupEntry entry) throws IOException, RestoreException {
            Input.Activate activate = NeededBuild.activation(entry);
            if (activate != null && isRestorable && !jars.conflicts(activate.to(), activate.jar())) {
                jars = jars.after(activate, entry.index());
                lacksJar = !hasBuild(new NeededBuild(activate.to(), jars.jarOf(activate.to())), entry.index());
            }
            if (!lacksJar) {
                replayableIndex = entry.index();
                replayableNanos = Math.max(replayableNanos, InputBatchCodec.timestampNanos(entry.inputs()));
            }
        }

        boolean reachesNext() {
            return isRestorable && next != null && replayableIndex == endIndex;
        }

        RestorableRange range() {
            // Before a gap, nothing shows that no other input has the same time as the last one.
            Instant end = Instant.ofEpochMilli(TimeUnit.NANOSECONDS.toMillis(replayableNanos - 1));
            if (next == null && replayableIndex == endIndex) {
                Instant through = Instant.ofEpochMilli(head.throughMillis());
                Instant newest = Instant.ofEpochSecond(0, replayableNanos);
                end = through.isAfter(newest) ? through : newest;
            }
            return new RestorableRange(snapshot, end, ownVersions, isUnlinked && builds == null);
        }

        private void prove() throws IOException, RestoreException {
            ArchivedSnapshot reached = reachesNext() ? next : null;
            OptionalLong recorded = reached == null ? OptionalLong.empty() : OptionalLong.of(digestOf(reached));
            Restore.Restored replayed = replay(
                    new ArchiveRange(
                            archive, snapshot, usable, replayableIndex, TimeUnit.NANOSECONDS.toMillis(replayableNanos)),
                    recorded);
            if (recorded.isPresent() && replayed.digest() != recorded.getAsLong()) {
                throw new RestoreException(
                        RestoreException.Kind.DIFFERENCE,
                        "the replay from " + snapshot + " does not reach the state of the snapshot at " + reached);
            }
            parts.add("replayed: to sequence " + replayed.sequence() + ", digest="
                    + HexFormat.of().toHexDigits(replayed.digest())
                    + (reached == null ? ", in agreement with the log's checkpoints" : ", as in the next snapshot"));
        }
    }

    /** Reads a jar, unless it is known to be intact. */
    private Optional<ArchivedJars.Intact> verifyJar(String name) throws IOException, RestoreException {
        parts.add("jar: " + name);
        if (!intactJars.containsKey(name)) {
            read(() -> archive.jars().verify(name)).ifPresent(jar -> intactJars.put(name, jar));
        }
        return Optional.ofNullable(intactJars.get(name));
    }

    private long digestOf(ArchivedSnapshot snapshot) throws IOException, RestoreException {
        ArchiveRange withoutLog = new ArchiveRange(archive, snapshot, List.of(), snapshot.index(), 0);
        return replay(withoutLog, OptionalLong.empty()).digest();
    }

    private Restore.Restored replay(ArchiveRange range, OptionalLong groupDigest) throws IOException, RestoreException {
        List<StateMachineProvider> installed = Objects.requireNonNull(builds);
        return JarFallback.run(
                installed,
                jars -> VariantFallback.run(installed, left -> {
                    try (InputStream backup = range.open()) {
                        return Restore.dryRun(backup, left, groupDigest, jars);
                    }
                }));
    }

    private interface Check {
        void run() throws IOException, RestoreException;
    }

    private interface Read<T> {
        T run() throws IOException, RestoreException;
    }

    /** Returns false, and notes the damage, if an object is damaged or missing. */
    private boolean check(Check check) throws IOException, RestoreException {
        return read(() -> {
                    check.run();
                    return true;
                })
                .isPresent();
    }

    /** Returns nothing, and notes the damage, if an object is damaged or missing. */
    private <T> Optional<T> read(Read<T> read) throws IOException, RestoreException {
        try {
            return Optional.of(read.run());
        } catch (DamagedBackupException | NoSuchFileException | ExpiredHistoryException e) {
            damage.add(new Finding((e instanceof NoSuchFileException ? "missing: " : "") + e.getMessage(), REMEDY));
            return Optional.empty();
        }
    }
}
