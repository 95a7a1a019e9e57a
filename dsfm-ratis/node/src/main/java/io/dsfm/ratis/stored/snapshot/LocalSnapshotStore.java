package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's one local snapshot. It only makes a restart quicker: the portable snapshots and the log hold the whole state,
 * so it may be deleted at any time.
 *
 * <p>Threading: any thread. {@link #current} never blocks.
 */
public final class LocalSnapshotStore {

    private static final Logger LOG = LoggerFactory.getLogger(LocalSnapshotStore.class);

    private final Path directory;
    /** Empty, so that a full disk has room for it. */
    private final Path failureMarker;

    private final SnapshotFile.Identity identity;
    private volatile @Nullable LocalSnapshotDirectory current;
    /** Lets the replicas reuse the space of the keys that only the current snapshot needs. */
    private Runnable unpin = () -> {};

    private volatile boolean hasPortableFailed;
    private boolean isClosed;

    public LocalSnapshotStore(RaftDirectory group, SnapshotFile.Identity identity) {
        this.directory = group.localSnapshots().toAbsolutePath().normalize();
        this.failureMarker = directory.resolveSibling("portable-failed");
        this.identity = identity;
    }

    /** Finds the newest snapshot without reading it, and deletes whatever else a crash has left. */
    public synchronized void open() throws IOException {
        hasPortableFailed = Files.exists(failureMarker);
        if (!Files.isDirectory(directory)) {
            return;
        }
        List<LocalSnapshotDirectory> all = list();
        current = newestOf(all);
        all.stream().filter(each -> each != current).forEach(LocalSnapshotStore::delete);
    }

    /** Returns the snapshot that {@link #open} would find, without changing any file. */
    public @Nullable LocalSnapshotDirectory peek() throws IOException {
        return Files.isDirectory(directory) ? newestOf(list()) : null;
    }

    private List<LocalSnapshotDirectory> list() throws IOException {
        return FileTree.list(directory, "*").stream()
                .map(path -> LocalSnapshotDirectory.existing(path, identity))
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable LocalSnapshotDirectory newestOf(List<LocalSnapshotDirectory> all) {
        return all.stream()
                .filter(LocalSnapshotDirectory::isPublished)
                .max(Comparator.comparingLong(each -> each.entry().index()))
                .orElse(null);
    }

    public @Nullable LocalSnapshotDirectory current() {
        return current;
    }

    /** Whether the last portable snapshot failed while the node had a local one, even if that was before a restart. */
    public boolean hasPortableFailed() {
        return hasPortableFailed;
    }

    /** Records the outcome of a portable snapshot. Logs a failure to do so. */
    public synchronized void onPortable(boolean hasFailed) {
        if (isClosed || hasFailed == hasPortableFailed || (hasFailed && current == null)) {
            return;
        }
        hasPortableFailed = hasFailed;
        try {
            if (hasFailed) {
                Files.write(failureMarker, new byte[0]);
            } else {
                Files.deleteIfExists(failureMarker);
            }
        } catch (IOException e) {
            LOG.warn("cannot record the outcome of a snapshot: file={}, {}", failureMarker, e.toString());
        }
    }

    /** Records the pin of a replica that was restored from the current snapshot. */
    public synchronized void onRestored(Runnable unpinKeys) {
        Runnable ofOthers = unpin;
        unpin = () -> {
            ofOthers.run();
            unpinKeys.run();
        };
    }

    /** Creates the directory of the next snapshot, which must be {@linkplain #tryPublish published} or deleted. */
    public LocalSnapshotDirectory create(EntryId entry, WriteControl control, boolean isDurable) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory);
            DurableFile.force(Objects.requireNonNull(directory.getParent()));
        }
        LocalSnapshotDirectory previous = current;
        return LocalSnapshotDirectory.create(
                directory, entry, identity, previous == null ? null : previous.path(), control, isDurable);
    }

    /**
     * Makes a complete snapshot the current one, and deletes the previous one.
     *
     * @param unpinKeys runs once the new snapshot is deleted
     * @return false if the store is closed
     */
    public synchronized boolean tryPublish(LocalSnapshotDirectory next, Runnable unpinKeys) throws IOException {
        if (isClosed) {
            return false;
        }
        next.publish();
        replaceWith(next, unpinKeys);
        return true;
    }

    /** Deletes a snapshot durably, unless another has replaced it. Returns whether it did. */
    public synchronized boolean discard(LocalSnapshotDirectory snapshot) {
        if (isClosed || snapshot != current) {
            return false;
        }
        replaceWith(null, () -> {});
        try {
            DurableFile.force(directory);
        } catch (IOException e) {
            LOG.warn("cannot fsync the deletion of a local snapshot: directory={}, {}", directory, e.toString());
        }
        return true;
    }

    private void replaceWith(@Nullable LocalSnapshotDirectory next, Runnable unpinNext) {
        LocalSnapshotDirectory previous = current;
        current = next;
        if (previous != null) {
            delete(previous);
        }
        unpin.run(); // if the deletion has failed, a restore finds the keys overwritten by their checksums
        unpin = unpinNext;
    }

    /** Deletes a snapshot that is not the current one. Logs a failure. */
    public static void delete(LocalSnapshotDirectory snapshot) {
        try {
            snapshot.delete();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "cannot delete a local snapshot, the next start will retry: directory={}, {}",
                    snapshot.path(),
                    e.toString());
        }
    }

    /** After this, the current snapshot stays as it is. */
    public synchronized void close() {
        isClosed = true;
    }
}
