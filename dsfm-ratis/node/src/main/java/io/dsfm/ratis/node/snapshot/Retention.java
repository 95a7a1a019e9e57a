package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.RestoreRecord;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotMark;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the last state that is known to restore, and the log since then. A bug in {@code writeSnapshot} then loses nothing.
 *
 * <p>A snapshot is <em>known to restore</em> if it is a service's, or if this node has restored it to its digest. With several variants
 * on the node, two must have, because a variant also reads a format that only it writes. The initial state is always known.
 * Compaction moves that state and the later log to the {@link RetainedFiles}.
 *
 * <pre>
 * when                                              the retained files are
 * a later snapshot becomes known to restore         deleted up to that snapshot
 * they exceed their share of the disk               deleted
 * space is short, or erasure is due                 deleted
 * the node has no other state that restores         {@linkplain #putBack put back}
 * all of this node's variants fail to restore       {@linkplain #isHolding held}, whatever the rows above say
 * </pre>
 *
 * <p>Threading: any thread, and one of its own. The getters do not block. The other methods hold the lock under which the
 * snapshots' directory changes.
 */
public final class Retention {

    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** The retained log may take this fraction of the disk. */
    private static final int DISK_DIVISOR = 20;

    /** The most free space, besides room for snapshots, that is worth giving up old log for. */
    private static final long RESERVE_BYTES_MAX = 1L << 30;

    /** Deleting more segments at once would delay the log's fsyncs. */
    private static final int DELETIONS_MAX = 16;

    private static final long POLL_MILLIS = 200;

    private static final long NONE = RetainedFiles.NONE;

    /** The Raft log. */
    public interface Log {

        /** Removes the entries through {@code index}, and retains those after {@code retainedAfter}. */
        CompletableFuture<?> purge(long index, long retainedAfter);

        /** Makes the retained entries part of the log again. */
        void putBack(RetainedFiles retained) throws IOException;
    }

    private final NodeConfig.Snapshots policy;
    private final SnapshotStore store;
    private final RestoreRecord restores;
    private final RetainedFiles files;
    private final Execution execution;
    private final GroupVariants variants;
    private final Log log;
    private final Object lock;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("retention"));

    /** The newest state that is known to restore and that the log follows, or {@link #NONE}. */
    private volatile long knownIndex = NONE;

    /** The snapshot that a check is restoring, or {@link #NONE}. It may become known, so it is retained too. */
    private volatile long checkedIndex = NONE;

    /** The state after which the log is retained, or {@link #NONE}. */
    private volatile long retainedIndex = NONE;

    private volatile long erasedBeforeNanos = Long.MIN_VALUE;
    private volatile boolean isStale = true;

    // Guarded by the lock.
    private long seenChanges;
    private @Nullable SnapshotHandle seenLatest;
    private boolean hasFiles;
    private boolean wasHolding;
    private boolean isClosed;

    Retention(
            NodeConfig.Snapshots policy,
            SnapshotStore store,
            Execution execution,
            GroupVariants variants,
            Log log,
            Object lock) {
        this.policy = policy;
        this.store = store;
        this.restores = store.restores();
        this.files = new RetainedFiles(store.directory());
        this.execution = execution;
        this.variants = variants;
        this.log = log;
        this.lock = lock;
    }

    /** Whether none of this node's variants restores the group's snapshots, so that nothing may be compacted. */
    public boolean isHolding() {
        Set<String> failing = restores.outcomes().failures().keySet();
        return !failing.isEmpty() && failing.containsAll(variants.own());
    }

    /** Returns the index of the newest state that is known to restore and that the log follows; -1 for the initial state. */
    public OptionalLong knownIndex() {
        long index = knownIndex;
        return index == NONE ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /** Whether the newest snapshot is known to restore. */
    public boolean isLatestKnown() {
        return areServices() || knownIndex == store.latestIndex();
    }

    /** Whether a snapshot is known to restore. It reads the file's header. */
    public boolean isKnown(SnapshotName snapshot) {
        if (areServices()) {
            return true;
        }
        SnapshotMark mark = SnapshotMark.of(snapshot.file(), store.identity());
        return mark != null && restores.readersOf(mark) >= readersNeeded();
    }

    /** Whether the node still has this very file. */
    boolean has(SnapshotMark mark) throws IOException {
        synchronized (lock) {
            return allSnapshots().stream()
                    .anyMatch(each -> each.index() == mark.index()
                            && mark.equals(SnapshotMark.of(each.file(), store.identity())));
        }
    }

    /** How many variants must restore a snapshot. */
    int readersNeeded() {
        return Math.min(2, variants.own().size());
    }

    private boolean areServices() {
        return execution.instances().stream().allMatch(each -> Builds.isService(each.provider()));
    }

    /** Whether publishing the draft would overwrite an intact snapshot that is known to restore with other bytes. */
    boolean wouldReplaceKnown(SnapshotStore.Temporary draft) throws IOException {
        SnapshotName stored = draft.stored();
        return Files.exists(stored.file())
                && isKnown(stored)
                && !isKnown(new SnapshotName(draft.file(), stored.term(), stored.index()))
                && store.maySend(stored.entry())
                && SnapshotFile.isIntact(stored.file());
    }

    /** Names the snapshot that a check is restoring, or null once it has ended. */
    void onChecking(@Nullable SnapshotName snapshot) {
        checkedIndex = snapshot == null ? NONE : snapshot.index();
        isStale = true;
    }

    /** Whether the disk has room for more log than usual, until the next snapshot. */
    boolean hasRoom() {
        File disk = store.directory().path().toFile();
        long growthBytes = Math.min(disk.getTotalSpace() / 4, policy.everyBytes());
        long neededBytes =
                Math.min(disk.getTotalSpace() / 10, RESERVE_BYTES_MAX) + growthBytes + 2 * store.latestBytes();
        return disk.getUsableSpace() > neededBytes;
    }

    /** Starts to follow the restores and the free space. */
    public void start() {
        var unused = thread.scheduleWithFixedDelay(this::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        try {
            synchronized (lock) {
                boolean hasChanged =
                        isStale || restores.changes() != seenChanges || !Objects.equals(store.latest(), seenLatest);
                if (hasChanged || hasFiles && !isHolding() && !hasRoom()) {
                    update();
                }
            }
        } catch (NoSuchFileException e) {
            LOG.debug("a file has moved while the retained log was examined: {}", e.toString());
        } catch (IOException | RuntimeException e) {
            warning.log(LOG, Level.WARN, "not updated", "cannot examine the retained log, will retry: " + e);
        }
    }

    /** Deletes the retained files if they have data from before this log time. */
    void eraseBefore(long nanos) throws IOException {
        erasedBeforeNanos = nanos;
        update();
    }

    /** Finds the newest known state, and deletes the retained files that are not needed or not allowed. */
    public void update() throws IOException {
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            isStale = true; // until this has succeeded
            seenChanges = restores.changes();
            seenLatest = store.latest();
            restores.save();
            reportHolding();
            knownIndex = findKnown();
            hasFiles = !files.snapshots().isEmpty() || !files.segments().isEmpty();
            if (isHolding() || !execution.isFit()) { // a node without a state may be about to need them
                retainedIndex = Math.min(knownIndex, hasFiles ? oldestRetained() : NONE);
                isStale = !isHolding() && hasFiles;
                return;
            }

            isStale = false;
            retainedIndex = allowedIndex();
            deleteThrough(retainedIndex);
            knownIndex = findKnown();
            if (knownIndex != NONE) {
                restores.forgetBefore(knownIndex);
            }
        }
    }

    private void reportHolding() {
        boolean isHolding = isHolding();
        if (isHolding && !wasHolding) {
            LOG.error(
                    "snapshots do not restore, keeping the whole log; do not stop this node, and roll out a build with"
                            + " fixed writeSnapshot and restoreSnapshot: variants={}",
                    variants.own());
        } else if (wasHolding && !isHolding) {
            LOG.info("a snapshot has been restored, compacting the log again");
        }
        wasHolding = isHolding;
    }

    private List<SnapshotName> allSnapshots() throws IOException {
        List<SnapshotName> all = new ArrayList<>(store.list());
        all.addAll(files.snapshots());
        all.sort(Comparator.comparingLong(SnapshotName::index).reversed());
        return all;
    }

    private long oldestRetained() throws IOException {
        return files.snapshots().stream().mapToLong(SnapshotName::index).min().orElse(RetainedFiles.INITIAL_STATE);
    }

    private long findKnown() throws IOException {
        long index = allSnapshots().stream()
                .filter(this::isKnown)
                .mapToLong(SnapshotName::index)
                .findFirst()
                .orElse(RetainedFiles.INITIAL_STATE);
        return files.connects(index, store.latestIndex()) ? index : NONE;
    }

    /** Returns the state after which the log may be retained, or {@link #NONE}. An operator who lowers {@code kept} wants less log. */
    private long allowedIndex() throws IOException {
        long index = Math.min(knownIndex, checkedIndex);
        if (index == NONE || areServices() || policy.kept() < NodeConfig.Snapshots.DEFAULT.kept()) {
            return NONE;
        }
        String obstacle = obstacleTo(index);
        if (obstacle != null && hasFiles) {
            LOG.info(
                    "no longer keeping the log since the last snapshot that is known to restore, because {}: index={}",
                    obstacle,
                    index);
        }
        return obstacle == null ? index : NONE;
    }

    private @Nullable String obstacleTo(long index) throws IOException {
        long bytes = files.segments().stream()
                .filter(segment -> segment.endIndex() > index)
                .mapToLong(segment -> segment.path().toFile().length())
                .sum();
        if (bytes > store.directory().path().toFile().getTotalSpace() / DISK_DIVISOR) {
            return "it exceeds " + 100 / DISK_DIVISOR + "% of the disk";
        }
        if (!hasRoom()) {
            return "disk space is short";
        }
        return erasedBeforeNanos != Long.MIN_VALUE && timestampOf(index) < erasedBeforeNanos
                ? "it must be erased"
                : null;
    }

    private long timestampOf(long index) throws IOException {
        for (SnapshotName snapshot : allSnapshots()) {
            if (snapshot.index() == index) {
                return SnapshotFile.timestampOf(snapshot.file(), store.identity());
            }
        }
        try {
            return OldestData.firstEntryNanos(files.wholeLog());
        } catch (DamagedDataException | DamagedSegmentException e) {
            return Long.MIN_VALUE; // it is of no use anyway
        }
    }

    /** Deletes the retained files that the state at {@code index} does not need. */
    private void deleteThrough(long index) throws IOException {
        for (SnapshotName snapshot : files.snapshots()) {
            if (snapshot.index() != index && (index == NONE || snapshot.index() != checkedIndex)) {
                snapshot.delete();
            }
        }
        List<Path> obsolete = files.segments().stream()
                .filter(segment -> segment.endIndex() <= index)
                .map(SegmentName::path)
                .toList();
        boolean isUrgent = policy.erasure() != null || !hasRoom();
        if (!isUrgent && obsolete.size() > DELETIONS_MAX) {
            obsolete = obsolete.subList(0, DELETIONS_MAX);
            isStale = true;
        }
        try (DeferredDeletion held = DeferredDeletion.of(isUrgent ? List.of() : obsolete)) {
            for (Path file : obsolete) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes the retained files, whose states may be wrong. The log follows at the next {@link #poll}. */
    void deleteAll() throws IOException {
        synchronized (lock) {
            deleteThrough(NONE);
            isStale = true;
        }
    }

    /** Removes the snapshots before {@code index} and the log through it, unless it {@link #isHolding}. */
    void compactBefore(long index) throws IOException {
        synchronized (lock) {
            update();
            if (isHolding()) {
                return;
            }
            long retained = retainedIndex;
            for (SnapshotName old : store.list()) {
                boolean isNeeded = old.index() == retained || retained != NONE && old.index() == checkedIndex;
                if (old.index() < index && isNeeded) {
                    tryRetain(old);
                }
            }
            store.deleteBefore(index);
            var unused = log.purge(index, retained).whenComplete((done, failure) -> isStale = true);
        }
    }

    private void tryRetain(SnapshotName snapshot) {
        try {
            files.add(snapshot);
        } catch (IOException e) { // a full disk needs the compaction
            LOG.warn("cannot retain a snapshot, deleting it: file={}, {}", snapshot.file(), e.toString());
        }
    }

    /** While the log is held, keeps the usual number of snapshots, and also the oldest and the known one. */
    void thinOut() throws IOException {
        synchronized (lock) {
            List<SnapshotName> all = store.list();
            if (!isClosed && all.size() > policy.kept() + 1) {
                List<SnapshotName> between = all.subList(policy.kept(), all.size() - 1);
                store.delete(
                        each -> between.contains(each) && each.index() != knownIndex && each.index() != checkedIndex);
            }
        }
    }

    /** Returns the retained files to the log and the snapshots, so that the instances can start from there. */
    void putBack() {
        synchronized (lock) {
            try {
                if (isClosed || files.snapshots().isEmpty() && files.segments().isEmpty()) {
                    return;
                }
                LOG.info(
                        "no recent snapshot restores, reading the retained log: segments={}",
                        files.segments().size());
                isStale = true;
                log.putBack(files);
                for (SnapshotName snapshot : files.snapshots()) {
                    if (execution.feed().continuesFrom(snapshot.index())) {
                        files.putBack(snapshot);
                    }
                }
            } catch (IOException | CompletionException e) {
                LOG.warn("cannot use the retained log: {}", e.toString());
            }
        }
    }

    /** Keeps the files from changing. */
    void close() {
        synchronized (lock) {
            isClosed = true;
        }
        thread.shutdown();
    }
}
