package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.IncomingSnapshots;
import io.dsfm.ratis.raft.storage.InterruptedInstallation;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.disk.KeyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's snapshots on disk. A snapshot is written to a temporary file, fsynced, checksummed and only then renamed, so
 * a file with a snapshot's name was once complete. Each is verified before use.
 *
 * <p>Threading: one thread at a time calls {@link #writeTemporary}, {@link #seal} and {@link #publish}; any thread
 * may call {@link #latest}.
 *
 * <p>Invariants: {@code latest} was verified or written by this process, except from {@link #assumeNewest} or
 * {@link #assumeInstalled} until {@link #findNewest} or {@link #verifyAssumed}. No newer snapshot is used.
 */
public final class SnapshotStore {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final String TEMPORARY_SUFFIX = ".aside";

    private final SnapshotFile.Identity identity;
    private final RaftDirectory directory;
    private final RestoreRecord restores;
    private volatile @Nullable SnapshotHandle latest;
    /** The damaged snapshots that are still in place. The latest one stays until another is published, since the log continues from it. */
    private final Set<SnapshotName> knownDamaged = ConcurrentHashMap.newKeySet();

    private volatile @Nullable DamagedSnapshotsException damage;
    private volatile long publishedIndex = -1;

    private volatile Supplier<Decisions> decisions = () -> Decisions.NONE;

    /** The snapshots that are intact, but that no instance could restore. */
    private final Set<EntryId> refused = ConcurrentHashMap.newKeySet();

    private volatile @Nullable ReleasedState releasedState;

    /** Numbers the temporary files, because an abandoned job may still delete its own. */
    private final AtomicLong temporaries = new AtomicLong();

    public record Temporary(Path file, SnapshotName stored) {}

    /**
     * The state directly after a released result, in a temporary file.
     *
     * @param name has the entry of that result, which the state may not include completely
     * @param choiceIndex the last choice that the state agrees with
     */
    public record ReleasedState(SnapshotName name, Input.Checkpoint result, long digest, long choiceIndex) {}

    public SnapshotStore(RaftDirectory directory, SnapshotFile.Identity identity) {
        this.directory = directory;
        this.identity = identity;
        this.restores = new RestoreRecord(directory.path());
    }

    /** Creates the directories, and cleans up after a crash. */
    public void open() throws IOException {
        Files.createDirectories(directory.snapshots());
        Files.createDirectories(directory.temporary());
        InterruptedInstallation.undo(directory.snapshots());
        deleteLeftovers(directory);
        restores.load();
    }

    /** Deletes the partial snapshots and working files of an earlier run, which may be what has filled the disk. */
    public static void deleteLeftovers(RaftDirectory directory) throws IOException {
        if (Files.isDirectory(directory.temporary())) {
            new IncomingSnapshots(directory).deleteAll();
            KeyFile.deleteAll(directory.temporary());
        }
    }

    /** Brings back the snapshots that Ratis has moved away, if it then failed to move the received one in. */
    public void undoFailedInstallation() throws IOException {
        if (!Files.isDirectory(directory.snapshots())) {
            Files.createDirectories(directory.snapshots());
            InterruptedInstallation.undo(directory.snapshots());
        }
    }

    /** Fsyncs what has arrived of incoming snapshots. */
    public void forceTransfers() throws IOException {
        new IncomingSnapshots(directory).force();
    }

    /** Deletes the leftovers of all incoming transfers except one. */
    void removeTransfers(String exceptId) {
        try {
            new IncomingSnapshots(directory).deleteExcept(exceptId);
        } catch (IOException e) {
            LOG.warn("cannot delete a partial snapshot: directory={}, {}", directory.temporary(), e.toString());
        }
    }

    /**
     * Makes the newest snapshot the latest without reading its content. The content must be verified before
     * it is used.
     *
     * @return null if there is no snapshot, or its header or length is wrong
     */
    @Nullable
    public SnapshotName assumeNewest() throws IOException {
        SnapshotName newest = list().stream().findFirst().orElse(null);
        if (newest == null || !SnapshotFile.looksIntact(newest.file(), identity)) {
            return null;
        }
        latest = SnapshotHandle.withSavedChecksum(newest);
        return newest;
    }

    /** Verifies the result of {@link #assumeNewest} while the node runs. If it is damaged, {@link #publish} sets it aside. */
    public void verifyAssumed(SnapshotName assumed) throws IOException {
        verify(assumed);
        SnapshotHandle verified = SnapshotHandle.of(assumed, assumed.file()); // the saved checksum may be damaged
        synchronized (this) {
            if (latestIndex() == assumed.index()) {
                latest = verified;
            }
        }
    }

    private void verify(SnapshotName snapshot) throws IOException {
        try {
            SnapshotFile.verify(snapshot.file());
        } catch (FileSystemException | ClosedByInterruptException e) {
            throw e; // a file that cannot be opened, or whose reader is interrupted, is not necessarily damaged
        } catch (IOException e) {
            if (knownDamaged.add(snapshot)) {
                LOG.warn("a snapshot is damaged, and will not be used: file={}", snapshot.file());
            }
            throw e;
        }
    }

    /**
     * Finds the newest intact snapshot, and sets newer ones aside.
     *
     * @return null if there never was a snapshot, or if the log is complete from its start
     * @throws DamagedSnapshotsException if the log does not continue from there. All files then stay, and the newest is the latest
     */
    @Nullable
    public SnapshotName findNewest() throws IOException {
        long indexBefore = latestIndex();
        List<SnapshotName> damaged = new ArrayList<>();
        SnapshotName intact = null;
        for (SnapshotName stored : list()) {
            if (!SnapshotFile.isDamaged(stored.file(), bytes -> {})) {
                intact = stored;
                break;
            }
            damaged.add(stored);
        }
        long nextIndex = intact == null ? 0 : intact.index() + 1;
        if (!damaged.isEmpty()
                && SegmentName.in(directory.segments()).stream().noneMatch(each -> each.firstIndex() <= nextIndex)) {
            knownDamaged.addAll(damaged);
            onFound(SnapshotHandle.withSavedChecksum(damaged.get(0)), indexBefore);
            DamagedSnapshotsException found = new DamagedSnapshotsException(
                    damaged.stream().map(SnapshotName::file).toList(), intact != null);
            damage = found;
            throw found;
        }
        damage = null;
        for (SnapshotName each : damaged) {
            LOG.warn("a snapshot is damaged and will be ignored: file={}", each.file());
            setAside(each);
        }
        onFound(intact == null ? null : SnapshotHandle.of(intact, intact.file()), indexBefore);
        knownDamaged.removeIf(each -> each.index() >= latestIndex());
        return intact;
    }

    /** A search can take seconds. A newer snapshot that has {@linkplain #assumeInstalled arrived} meanwhile stays the latest. */
    private synchronized void onFound(@Nullable SnapshotHandle found, long indexBefore) {
        long foundIndex = found == null ? -1 : found.name().index();
        if (latestIndex() <= Math.max(indexBefore, foundIndex)) {
            latest = found;
        }
    }

    private void setAside(SnapshotName damaged) throws IOException {
        if (Files.exists(damaged.file())) {
            directory.damagedFiles().setAside(List.of(damaged.file(), damaged.checksumFile()));
        }
        knownDamaged.remove(damaged);
    }

    /** Moves the snapshots before {@code index} to a new directory of the damaged files, and returns it. */
    public Path setAsideBefore(long index) throws IOException {
        Path finding = directory.damagedFiles().newFinding();
        for (SnapshotName old : list()) {
            if (old.index() < index) {
                DamagedFiles.addTo(finding, List.of(old.file(), old.checksumFile()));
            }
        }
        return finding;
    }

    /** Rereads all snapshots, and returns how many are damaged. A damaged latest one counts as {@linkplain #isLatestRefused refused}. */
    public int scrub(LongConsumer onRead) throws IOException {
        int found = 0;
        SnapshotHandle newest = latest;
        if (newest != null && Files.notExists(newest.name().file()) && newest.equals(latest)) {
            onDamaged(newest.name());
            found++;
        }
        for (SnapshotName stored : list()) {
            LongConsumer whilePresent = onRead.andThen(bytes -> requirePresent(stored.file()));
            try {
                if (SnapshotFile.isDamaged(stored.file(), whilePresent)) {
                    onDamaged(stored);
                    found++;
                }
            } catch (NoSuchFileException | UncheckedIOException e) {
                // It has been deleted meanwhile.
            }
        }
        return found;
    }

    /** A reader of a deleted file would keep it from being freed in steps, and then stall the disk when it closes the file. */
    private static void requirePresent(Path file) {
        if (Files.notExists(file)) {
            throw new UncheckedIOException(new NoSuchFileException(file.toString()));
        }
    }

    private void onDamaged(SnapshotName snapshot) throws IOException {
        if (knownDamaged.add(snapshot)) {
            LOG.warn("a snapshot is damaged or missing, and will be replaced: file={}", snapshot.file());
        }
        if (snapshot.index() < latestIndex() && !isLatestDamaged()) {
            setAside(snapshot);
        }
    }

    /** Returns what {@link #findNewest} has thrown, or null if a snapshot has arrived since. */
    public @Nullable DamagedSnapshotsException unrepairedDamage() {
        return damage;
    }

    /** Returns the index of the last snapshot that this process has stored, or -1. An older file may be an unconfirmed one of version 1.1. */
    public long publishedIndex() {
        return publishedIndex;
    }

    public boolean isLatestDamaged() {
        SnapshotHandle newest = latest;
        return newest != null && knownDamaged.contains(newest.name());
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
        SnapshotName stored = directory.snapshot(entry);
        Path file = directory
                .temporary()
                .resolve(stored.file().getFileName() + "." + temporaries.incrementAndGet() + TEMPORARY_SUFFIX);
        try {
            creation.create(file);
            return new Temporary(file, stored);
        } catch (Throwable e) { // on a full disk, a partial file would take space from the log
            // After a cancellation, an election may be waiting for this thread's instance.
            try (DeferredDeletion held =
                    control.isCancelled() ? DeferredDeletion.ofSnapshot(file) : DeferredDeletion.of(List.of())) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
    }

    /** Fsyncs and checksums a temporary snapshot, which can take seconds. */
    public SnapshotHandle seal(Temporary written) throws IOException {
        DurableFile.force(written.file());
        return SnapshotHandle.of(written.stored(), written.file());
    }

    /** Renames a sealed snapshot into place. */
    public SnapshotName publish(Temporary written, SnapshotHandle handle) throws IOException {
        SnapshotName stored = written.stored();
        if (knownDamaged.contains(stored)) {
            directory.damagedFiles().keepCopy(stored.file());
        }
        handle.saveChecksum();
        Files.move(written.file(), stored.file(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.force(directory.snapshots());
        synchronized (this) {
            if (latestIndex() <= stored.index()) {
                latest = handle.renamed();
            }
        }
        damage = null;
        publishedIndex = stored.index();
        refused.remove(stored.entry());
        knownDamaged.remove(stored);
        for (SnapshotName damaged : List.copyOf(knownDamaged)) {
            if (damaged.index() < stored.index()) {
                setAside(damaged); // otherwise it would count as one of those to keep
            }
        }
        return stored;
    }

    public void discard(Temporary written) {
        discard(written.file());
    }

    public void discard(Path temporary) {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            LOG.warn("cannot delete file: file={}, {}", temporary, e.toString());
        }
    }

    /** Sets the source of the decisions that can revoke a snapshot. */
    public void revokeBy(Supplier<Decisions> committed) {
        decisions = committed;
    }

    /** Whether another node may take its state from this snapshot now. */
    public boolean maySend(EntryId snapshot) {
        return !isUnusable(directory.snapshot(snapshot));
    }

    /** Whether a snapshot is refused or damaged, or may hold revoked results. It can still be the {@link #latest}, since the log continues from it. */
    boolean isUnusable(SnapshotName snapshot) {
        if (refused.contains(snapshot.entry()) || knownDamaged.contains(snapshot)) {
            return true;
        }
        Decisions known = decisions.get();
        if (snapshot.index() >= known.lastChoiceIndex()) {
            return false;
        }
        try {
            SnapshotHeader header = SnapshotFile.headerOf(snapshot.file(), identity);
            return header == null || known.isRevoked(snapshot.index(), header.sequence());
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns the last index in the newest usable snapshot, or -1. */
    public long newestValidIndex() throws IOException {
        SnapshotHandle newest = latest;
        if (newest == null || !isUnusable(newest.name())) {
            return latestIndex();
        }
        return list().stream()
                .filter(each -> !isUnusable(each))
                .mapToLong(SnapshotName::index)
                .max()
                .orElse(-1);
    }

    /** Returns the last index in the newest usable snapshot from before a sequence, or -1. */
    public long newestIndexBefore(long sequence) throws IOException {
        for (SnapshotName stored : list()) {
            SnapshotHeader header = SnapshotFile.headerOf(stored.file(), identity);
            if (header != null && header.sequence() < sequence && !isUnusable(stored)) {
                return stored.index();
            }
        }
        return -1;
    }

    /** Returns the newest usable snapshot at or below {@code index} after verifying it, or null if there is none. */
    @Nullable
    public SnapshotName newestThrough(long index) throws IOException {
        for (SnapshotName stored : list()) {
            if (stored.index() <= index && !isUnusable(stored)) {
                verify(stored);
                return stored;
            }
        }
        return null;
    }

    /** Like {@link #newestThrough}, but returns the {@link #releasedState} if that is newer. Only a replica can read it. */
    public @Nullable SnapshotName newestStateThrough(long index) throws IOException {
        ReleasedState released = releasedState();
        SnapshotName newest = newestThrough(index);
        if (released == null || released.name().index() > index) {
            return newest;
        }
        return newest == null || newest.index() < released.name().index() ? released.name() : newest;
    }

    /** Returns the last released state that was kept, unless a choice has revoked it; or null. */
    public @Nullable ReleasedState releasedState() {
        ReleasedState last = releasedState;
        return last == null
                        || decisions
                                .get()
                                .isRevoked(last.choiceIndex(), last.result().sequence())
                ? null
                : last;
    }

    /** Returns an unused name for a released state. The next start deletes the file. */
    public Path newReleasedStateFile() {
        return directory.temporary().resolve("snapshot.released-" + UUID.randomUUID());
    }

    /** Replaces the released state, and deletes the previous one. */
    public synchronized void keep(@Nullable ReleasedState next) throws IOException {
        ReleasedState previous = releasedState;
        releasedState = next;
        if (previous != null) {
            Files.deleteIfExists(previous.name().file());
        }
    }

    /** Keeps a snapshot that does not restore from being used or sent. */
    public void refuse(SnapshotName snapshot) throws IOException {
        ReleasedState released = releasedState;
        if (released != null && released.name().equals(snapshot)) {
            keep(null);
        } else {
            refused.add(snapshot.entry());
        }
    }

    public RestoreRecord restores() {
        return restores;
    }

    /** Records that a variant has restored a file, which need not be one of this store's yet. */
    public void onRestored(Path file, String variant) {
        SnapshotMark mark = SnapshotMark.of(file, identity);
        if (mark != null) {
            restores.onRestored(mark, variant);
        }
    }

    /** Records that a variant has failed on an intact file. The record is saved at once, because the node may be about to exit. */
    public void onRefused(Path file, String variant) {
        SnapshotMark mark = SnapshotMark.of(file, identity);
        if (mark != null) {
            restores.onRefused(mark, variant);
            restores.save();
        }
    }

    /** Gives the refused snapshots another chance, because the failure may have been the instance's. */
    public void forgetRefusals() {
        refused.clear();
    }

    public boolean isRefused(EntryId snapshot) {
        return refused.contains(snapshot);
    }

    public boolean isLatestRefused() {
        return isRefused(latestEntry()) || isLatestDamaged();
    }

    /** Whether an operator has settled a dispute, and no snapshot has a later result. */
    public boolean precedesSettlement() throws IOException {
        Decisions known = decisions.get();
        SnapshotHandle newest = latest;
        if (known.settledSequence() == 0 || known.lastIndex() <= latestIndex()) {
            return false;
        }
        return newest == null
                || known.lastChoiceIndex() > latestIndex()
                || SnapshotFile.sequenceOf(newest.name().file(), identity) <= known.settledSequence();
    }

    public void deleteBefore(long index) throws IOException {
        delete(each -> each.index() < index);
    }

    public void deleteUnusable() throws IOException {
        for (SnapshotName each : list()) {
            boolean isDue = each.index() < latestIndex() && isUnusable(each);
            if (isDue && (knownDamaged.contains(each) || !SnapshotFile.isIntact(each.file()))) {
                setAside(each); // it may only be unreadable for now
            }
        }
        delete(each -> each.index() < latestIndex() && isUnusable(each));
        ReleasedState last = releasedState;
        if (last != null && last.name().index() <= latestIndex()) {
            keep(null);
        }
    }

    public void delete(Predicate<SnapshotName> isObsolete) throws IOException {
        for (SnapshotName old : list().stream().filter(isObsolete).toList()) {
            old.delete();
        }
    }

    /**
     * Makes a snapshot that has replaced the log the latest, ahead of {@link #onInstalled}. Ratis takes the end of an
     * empty log from the latest snapshot, and would otherwise vote as if the node had lost its entries.
     */
    synchronized void assumeInstalled(EntryId entry) {
        if (latestIndex() < entry.index()) {
            latest = SnapshotHandle.unread(directory.snapshot(entry));
        }
    }

    /** Verifies and fsyncs a snapshot that Ratis has installed, and makes it the latest. */
    public SnapshotName onInstalled() throws IOException {
        SnapshotName installed = findNewest();
        if (installed == null) {
            throw new IOException("no snapshot found after installation: directory=" + directory.snapshots());
        }
        refused.remove(installed.entry());
        DurableFile.force(installed.file());
        DurableFile.force(directory.snapshots());
        DurableFile.force(directory.path());
        return installed;
    }

    /** Returns the last index in the newest snapshot, or -1. */
    public long latestIndex() {
        SnapshotHandle newest = latest;
        return newest == null ? -1 : newest.name().index();
    }

    /** Returns the size of the newest snapshot, or 0. */
    public long latestBytes() {
        SnapshotHandle newest = latest;
        return newest == null ? 0 : newest.sizeBytes();
    }

    public EntryId latestEntry() {
        SnapshotHandle newest = latest;
        return newest == null ? EntryId.NONE : newest.name().entry();
    }

    /** Returns the newest snapshot, or null. */
    public @Nullable SnapshotHandle latest() {
        return latest;
    }

    /** Returns a file for the idempotency keys of one replica. */
    public KeyFile newKeyFile() {
        return KeyFile.named(directory.temporary());
    }

    public RaftDirectory directory() {
        return directory;
    }

    public SnapshotFile.Identity identity() {
        return identity;
    }

    /** Lists the snapshots that a node has set aside as damaged. */
    public static List<Path> findSetAside(RaftDirectory group) {
        try {
            return group.damagedFiles().files().stream()
                    .filter(file -> String.valueOf(file.getFileName()).matches("snapshot\\.\\d+_\\d+"))
                    .toList();
        } catch (IOException | DirectoryIteratorException e) {
            return List.of(); // the directory may not exist yet
        }
    }

    public List<Path> files() throws IOException {
        return list().stream().map(SnapshotName::file).toList();
    }

    /** Lists the snapshots, newest first. */
    public List<SnapshotName> list() throws IOException {
        return SnapshotName.in(directory.snapshots());
    }
}
