package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.FileTree;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Versions;
import io.dsfm.ratis.disk.DeferredDeletion;
import java.io.File;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's snapshots on disk. A snapshot is written to a temporary file, fsynced, checksummed and only then renamed, so
 * a file with a snapshot's name was once complete. Each is verified before use.
 *
 * <p>Threading: one thread at a time calls {@link #writeTemporary}, {@link #seal} and {@link #publish}; any thread
 * may call {@link #getLatestSnapshot}.
 *
 * <p>Invariants: {@code latest} was verified or written by this process, except from {@link #assumeNewest} or
 * {@link #assumeInstalled} until {@link #findNewest}. No newer snapshot is used.
 */
public final class SnapshotStore implements StateMachineStorage {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final String DAMAGED_SUFFIX = ".damaged";
    private static final String TEMPORARY_SUFFIX = ".aside";
    /** Ratis receives a snapshot into a directory with this prefix and the transfer's id. */
    private static final String TRANSFER_PREFIX = "snapshot-";

    private final SnapshotFile.Identity identity;
    private @Nullable Path directory;
    private @Nullable Path temporaryDirectory;
    private @Nullable Path logDirectory;
    private volatile @Nullable SingleFileSnapshotInfo latest;

    /** A published snapshot. */
    public record Stored(Path file, long term, long index) {

        /** Returns the last entry in the snapshot. */
        public EntryId entry() {
            return new EntryId(term, index);
        }
    }

    /** A complete snapshot in a temporary file. */
    public record Temporary(Path file, Stored stored) {}

    /** An fsynced temporary snapshot, with the MD5 that Ratis needs to send it. */
    public record Sealed(Temporary temporary, MD5Hash md5) {}

    public SnapshotStore(SnapshotFile.Identity identity) {
        this.identity = identity;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        temporaryDirectory = storage.getStorageDir().getTmpDir().toPath();
        logDirectory = storage.getStorageDir().getCurrentDir().toPath();
        Files.createDirectories(directory());
        Files.createDirectories(temporaryDirectory());
        InterruptedInstallation.undo(directory());
        removeTemporary("snapshot"); // leftovers of both transfers and local writes
    }

    /** Deletes the leftovers of all incoming transfers except one. */
    void removeTransfers(String exceptId) {
        try {
            removeTemporary(TRANSFER_PREFIX, TRANSFER_PREFIX + exceptId);
        } catch (IOException e) {
            LOG.warn("cannot delete a partial snapshot: directory={}, {}", temporaryDirectory(), e.toString());
        }
    }

    private void removeTemporary(String prefix, String... except) throws IOException {
        List<String> kept = List.of(except);
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(temporaryDirectory(), prefix + "*")) {
            for (Path leftover : leftovers) {
                if (!kept.contains(String.valueOf(leftover.getFileName()))) {
                    FileTree.delete(leftover);
                }
            }
        }
    }

    /**
     * Makes the newest snapshot the latest without reading its content. {@link #findNewest} must follow before the
     * content is used.
     *
     * @return null if there is no snapshot, or its header or length is wrong
     */
    @Nullable
    public Stored assumeNewest() throws IOException {
        Stored newest = list().stream().findFirst().orElse(null);
        if (newest == null || !SnapshotFile.looksIntact(newest.file(), identity)) {
            return null;
        }
        latest = info(newest, null);
        return newest;
    }

    /**
     * Finds the newest intact snapshot, and renames damaged ones.
     *
     * @return null if there never was a snapshot, or if the log is complete from its start
     * @throws IOException if every snapshot is damaged and the log was purged; the message gives the remedy
     */
    @Nullable
    public Stored findNewest() throws IOException {
        List<Path> damaged = new ArrayList<>();
        for (Stored stored : list()) {
            try {
                SnapshotFile.verify(stored.file());
                MD5Hash md5 = MD5FileUtil.computeMd5ForFile(stored.file().toFile());
                synchronized (this) {
                    latest = info(stored, md5);
                }
                return stored;
            } catch (FileSystemException | ClosedByInterruptException e) {
                throw e; // a file that cannot be opened, or whose reader is interrupted, is not necessarily damaged
            } catch (IOException e) {
                Path renamed = stored.file().resolveSibling(stored.file().getFileName() + DAMAGED_SUFFIX);
                Files.move(stored.file(), renamed, StandardCopyOption.REPLACE_EXISTING);
                LOG.warn(
                        "a snapshot is damaged and will be ignored: file={}, renamedTo={}, {}",
                        stored.file(),
                        renamed,
                        e.getMessage());
                damaged.add(renamed);
            }
        }
        if (!damaged.isEmpty() && !doesLogReachBack()) {
            throw new IOException("every snapshot is damaged, and the log before them was purged: files=" + damaged
                    + ". Restore an intact copy under the same name without " + DAMAGED_SUFFIX
                    + "; " + DamagedDataException.FROM_THE_OTHERS);
        }
        latest = null;
        return null;
    }

    /**
     * Writes a snapshot to a temporary file, which is not durable until {@link #seal}.
     *
     * @param version the application version of the state, or {@link Versions#ANY}
     */
    public Temporary writeTemporary(EntryId entry, int version, SnapshotFile.Writer content, WriteControl control)
            throws IOException {
        SnapshotFile.Identity header = version == Versions.ANY ? identity : identity.with(version);
        return createTemporary(entry, control, file -> SnapshotFile.writeUnforced(file, header, content, control));
    }

    /** Like {@link #writeTemporary}, with another node's file. The copy is not verified. */
    public Temporary copyTemporary(SnapshotSource source, WriteControl control) throws IOException {
        return createTemporary(source.entry(), control, file -> {
            try (FileChannel copy = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                source.copyTo(control.to(copy));
            }
        });
    }

    private interface Creation {
        void create(Path file) throws IOException;
    }

    private Temporary createTemporary(EntryId entry, WriteControl control, Creation creation) throws IOException {
        Stored stored = new Stored(fileOf(entry), entry.term(), entry.index());
        Path file = temporaryDirectory().resolve(stored.file().getFileName() + TEMPORARY_SUFFIX);
        Temporary temporary = new Temporary(file, stored);
        Files.deleteIfExists(file);
        boolean isWritten = false;
        try {
            creation.create(file);
            isWritten = true;
            return temporary;
        } finally {
            if (!isWritten) { // on a full disk, a partial file would take space from the log
                // After a cancellation, an election may be waiting for this thread's instance.
                try (DeferredDeletion held =
                        control.isCancelled() ? DeferredDeletion.ofSnapshot(file) : DeferredDeletion.of(List.of())) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /** Returns the path that a published snapshot with this last entry has. */
    public Path fileOf(EntryId entry) {
        return directory().resolve("snapshot." + entry.term() + "_" + entry.index());
    }

    /** Fsyncs and checksums a temporary snapshot, which can take seconds. Deletes the file on failure. */
    public Sealed seal(Temporary written) throws IOException {
        try {
            SnapshotFile.force(written.file());
            return new Sealed(
                    written, MD5FileUtil.computeMd5ForFile(written.file().toFile()));
        } catch (IOException e) {
            discard(written);
            throw e;
        }
    }

    /** Renames a sealed snapshot into place. */
    public Stored publish(Sealed sealed) throws IOException {
        Temporary written = sealed.temporary();
        Stored stored = written.stored();
        MD5Hash md5 = sealed.md5();
        try {
            MD5FileUtil.saveMD5File(stored.file().toFile(), md5);
            Files.move(written.file(), stored.file(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            discard(written);
            throw e;
        }
        DurableFile.force(directory());
        synchronized (this) {
            if (latestIndex() <= stored.index()) {
                latest = info(stored, md5);
            }
        }
        return stored;
    }

    public void discard(Temporary written) {
        try {
            Files.deleteIfExists(written.file());
        } catch (IOException e) {
            LOG.warn("cannot delete file: file={}, {}", written.file(), e.toString());
        }
    }

    /** Returns the newest snapshot at or below {@code index} after verifying it, or null if there is none. */
    @Nullable
    public Stored newestThrough(long index) throws IOException {
        for (Stored stored : list()) {
            if (stored.index() <= index) {
                SnapshotFile.verify(stored.file());
                return stored;
            }
        }
        return null;
    }

    /**
     * Deletes all but the newest {@code kept} snapshots.
     *
     * @return the index of the oldest remaining snapshot, through which the log may be purged; -1 if there are fewer
     *     than {@code kept}
     */
    public long prune(int kept) throws IOException {
        List<Stored> all = list();
        for (Stored old : all.subList(Math.min(kept, all.size()), all.size())) {
            // Deferred, so that the disk does not free the snapshot and the purged log at the same moment.
            try (DeferredDeletion held = DeferredDeletion.ofSnapshot(old.file())) {
                Files.deleteIfExists(old.file());
            }
            Files.deleteIfExists(md5File(old.file()));
        }
        return all.size() < kept ? -1 : all.get(kept - 1).index();
    }

    /**
     * Fsyncs a received snapshot. It must be durable before the rename, after which Ratis acknowledges it to the leader
     * and discards the log and the previous snapshot.
     */
    public void forceTransfers() throws IOException {
        try (DirectoryStream<Path> transfers = Files.newDirectoryStream(temporaryDirectory(), TRANSFER_PREFIX + "*")) {
            for (Path transfer : transfers) {
                try (Stream<Path> all = Files.walk(transfer)) {
                    for (Path each : (Iterable<Path>) all::iterator) {
                        DurableFile.force(each);
                    }
                }
            }
        }
    }

    /**
     * Makes a snapshot that has replaced the log the latest, ahead of {@link #onInstalled}. Ratis takes the end of an
     * empty log from the latest snapshot, and would otherwise vote as if the node had lost its entries.
     */
    synchronized void assumeInstalled(EntryId entry) {
        if (latestIndex() < entry.index()) {
            latest = info(new Stored(fileOf(entry), entry.term(), entry.index()), null);
        }
    }

    /** Verifies and fsyncs a snapshot that Ratis has installed, and makes it the latest. */
    public Stored onInstalled() throws IOException {
        Stored installed = findNewest();
        if (installed == null) {
            throw new IOException("no snapshot found after installation: directory=" + directory);
        }
        DurableFile.force(installed.file());
        DurableFile.force(directory());
        DurableFile.force(Objects.requireNonNull(directory().getParent()));
        return installed;
    }

    /** Returns the last index in the newest snapshot, or -1. */
    public long latestIndex() {
        SingleFileSnapshotInfo newest = latest;
        return newest == null ? -1 : newest.getIndex();
    }

    /** Returns the last entry in the newest snapshot. */
    public EntryId latestEntry() {
        SingleFileSnapshotInfo newest = latest;
        return newest == null ? EntryId.NONE : new EntryId(newest.getTerm(), newest.getIndex());
    }

    public SnapshotFile.Identity identity() {
        return identity;
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public void format() {
        // Nothing is kept outside the directories that Ratis formats.
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
        // Done by prune, when a snapshot is written.
    }

    @Override
    public File getSnapshotDir() {
        return directory().toFile();
    }

    @Override
    public File getTmpDir() {
        return temporaryDirectory().toFile();
    }

    /**
     * Returns the newest snapshot index under a group's directory from file names alone, or -1. Includes snapshots left
     * by an interrupted installation.
     */
    public static long newestNamed(Path group) throws IOException {
        return newestBelow(group).map(Stored::index).orElse(-1L);
    }

    /** Returns the term that belongs to {@link #newestNamed}, or 0. */
    public static long newestNamedTerm(Path group) throws IOException {
        return newestBelow(group).map(Stored::term).orElse(0L);
    }

    private static Optional<Stored> newestBelow(Path group) throws IOException {
        return Files.isDirectory(group) ? listAll(group).stream().findFirst() : Optional.empty();
    }

    /** Lists a group's snapshots newest first, including those left by an interrupted installation. */
    public static List<Stored> listAll(Path group) throws IOException {
        List<Stored> all = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(group, "sm*")) {
            for (Path each : directories) {
                all.addAll(list(each));
            }
        }
        all.sort(Comparator.comparingLong(Stored::index).reversed());
        return all;
    }

    /** Lists the snapshots under a group's directory that were renamed as damaged. */
    public static List<Path> findSetAside(Path group) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(group.resolve("sm"), "*" + DAMAGED_SUFFIX)) {
            files.forEach(found::add);
        } catch (IOException | DirectoryIteratorException e) {
            return List.of(); // the directory may not exist yet
        }
        return found;
    }

    /** Lists the files of the published snapshots. */
    public List<Path> files() throws IOException {
        return list().stream().map(Stored::file).toList();
    }

    private List<Stored> list() throws IOException {
        return list(directory());
    }

    /** Lists the snapshots in a directory from file names alone, newest first. */
    public static List<Stored> list(Path directory) throws IOException {
        List<Stored> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "snapshot.*")) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.add(new Stored(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
                }
            }
        }
        found.sort(Comparator.comparingLong(Stored::index).reversed());
        return found;
    }

    private boolean doesLogReachBack() throws IOException {
        Path logs = Objects.requireNonNull(logDirectory);
        return Files.exists(logs.resolve("log_inprogress_0"))
                || Objects.requireNonNull(logs.toFile().list((dir, name) -> name.startsWith("log_0-"))).length > 0;
    }

    private Path directory() {
        return Objects.requireNonNull(directory, "not initialized");
    }

    private Path temporaryDirectory() {
        return Objects.requireNonNull(temporaryDirectory, "not initialized");
    }

    private static Path md5File(Path file) {
        return MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
    }

    private static SingleFileSnapshotInfo info(Stored stored, @Nullable MD5Hash md5) {
        return new SingleFileSnapshotInfo(
                new FileInfo(stored.file(), md5), TermIndex.valueOf(stored.term(), stored.index()));
    }
}
