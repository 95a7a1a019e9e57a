package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.LocalSnapshot;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides whether a node takes local snapshots, and whether it may restart from one.
 *
 * <p>A local snapshot is used only if it is no older than the newest portable one. So one is taken with every portable
 * snapshot, and a stale one is deleted. That also puts it under the {@link Eraser}'s schedule.
 *
 * <p>Only the build that wrote a local snapshot may use it. Any other must show that it reproduces the log after the portable
 * snapshot, because backups and new members depend on that.
 *
 * <p>A node with several instances takes none, because they must all start at the same entry.
 *
 * <p>Threading: {@link #tryTake} on a job's thread, and {@link #tryRestore} on the loader's. Both block. Any thread may
 * call the rest.
 */
public final class LocalSnapshots {

    private static final Logger LOG = LoggerFactory.getLogger(LocalSnapshots.class);
    /** A smaller portable snapshot is written and restored about as quickly as a local one. */
    private static final long PORTABLE_BYTES_MIN = 1 << 20;

    private final Execution execution;
    private final SnapshotStore portable;
    private final LocalSnapshotStore store;
    private final IntToLongFunction buildOfVersion;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final AtomicBoolean isDiscarding = new AtomicBoolean();
    /** The index of the portable snapshot for which the last attempt was made in vain. */
    private volatile long refusedIndex = Snapshots.NONE;

    private volatile long lastWrittenBytes;
    /** Whether the instance's rows or keys have turned out to be damaged. Only a restart rebuilds them. */
    private volatile boolean isDamaged;

    /** {@code buildOfVersion} identifies the build with which this node executes a version. */
    public LocalSnapshots(Execution execution, SnapshotStore portable, IntToLongFunction buildOfVersion) {
        this.buildOfVersion = buildOfVersion;
        this.execution = execution;
        this.portable = portable;
        this.store = new LocalSnapshotStore(portable.directory(), portable.identity());
    }

    void open() throws IOException {
        store.open();
    }

    /** Whether the node has a local snapshot, and can expect to take the next one too. */
    boolean isInUse() {
        return store.current() != null && refusedIndex == Snapshots.NONE;
    }

    /** Whether a portable snapshot has no local one, and no attempt was made. That is so after a full restore. */
    boolean isMissing() {
        return store.current() == null && refusedIndex != portable.latestIndex() && isSuitable(portable.latestBytes());
    }

    boolean hasPortableFailed() {
        return store.hasPortableFailed();
    }

    void onPortable(boolean hasFailed) {
        store.onPortable(hasFailed);
    }

    long lastWrittenBytes() {
        return lastWrittenBytes;
    }

    private boolean isSuitable(long portableBytes) {
        return portableBytes >= PORTABLE_BYTES_MIN && execution.instances().size() == 1 && !isInDoubt();
    }

    /** A full restore re-executes the log, which may heal a state that has gone wrong. */
    private boolean isInDoubt() {
        return isDamaged || !execution.isFit() || execution.alarm().count() > 0;
    }

    /**
     * Takes a local snapshot to go with a portable one.
     *
     * @return null if the node takes none, or the attempt has failed. It then relies on portable snapshots
     * @throws JobSteps.ObsoleteException if another attempt can succeed
     */
    Snapshots.@Nullable Taken tryTake(JobSteps steps, long portableIndex, long portableBytes)
            throws JobSteps.ObsoleteException {
        LocalSnapshotJob.Published published = null;
        try {
            if (isSuitable(portableBytes)) {
                published = new LocalSnapshotJob(steps, execution.mostAdvanced(), store, buildOfVersion)
                        .run(portableIndex, portableBytes);
            }
        } catch (JobSteps.ObsoleteException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) { // the views run application code on this thread
            if (steps.isCancelled()) {
                throw new JobSteps.ObsoleteException("the snapshot was cancelled");
            }
            warning.log(LOG, Level.WARN, "not taken", "local snapshot failed, so a restart will take longer: " + e);
        }
        if (published == null) {
            refusedIndex = portableIndex;
            return null;
        }
        refusedIndex = Snapshots.NONE;
        lastWrittenBytes = published.writtenBytes();
        EntryId entry = published.directory().entry();
        LOG.debug("local snapshot taken: index={}, sequence={}", entry.index(), published.sequence());
        SnapshotName name = new SnapshotName(published.directory().path(), entry.term(), entry.index());
        return new Snapshots.Taken(name, published.sequence(), published.writtenBytes(), true);
    }

    /** Deletes the snapshot in the background if it must not be used. Called periodically, except during a restore. */
    void check() {
        LocalSnapshotDirectory current = store.current();
        if (current == null) {
            return;
        }
        if (isInDoubt()) {
            discardSoon(current, "the instance is damaged, quarantined or has diverged");
        } else if (current.entry().index() < portable.latestIndex()) {
            discardSoon(current, "the portable snapshot is newer");
        }
    }

    private void discardSoon(LocalSnapshotDirectory snapshot, String reason) {
        if (!isDiscarding.getAndSet(true)) {
            Daemons.start("discard-snapshot", () -> {
                if (store.discard(snapshot)) {
                    LOG.info("deleted the local snapshot because {}", reason);
                }
                isDiscarding.set(false);
            });
        }
    }

    /** The instance's rows or keys could not be read back. No local snapshot may carry them into the next start. */
    void onDamaged(Throwable failure) {
        isDamaged = true;
        distrust("the instance's rows or keys are damaged: " + failure);
    }

    /** Deletes the snapshot, if there is one, and warns that the next start needs a full restore. */
    void distrust(String reason) {
        LocalSnapshotDirectory current = store.current();
        if (current != null && store.discard(current)) {
            LOG.warn(
                    "the local snapshot cannot be used, falling back to a full restore: directory={}, {}",
                    current.path(),
                    reason);
        }
    }

    /**
     * Starts the instance from the local snapshot. The log must be open.
     *
     * @param newest the newest portable snapshot
     * @return null if the caller must restore a portable snapshot instead
     * @throws IOException if the restore was cancelled, or the node is shutting down
     */
    @Nullable
    EntryId tryRestore(SnapshotName newest, BooleanSupplier isCancelled) throws IOException {
        LocalSnapshotDirectory current = store.current();
        if (current == null) {
            return null;
        }
        String doubt = doubtAbout(current.entry(), newest.entry());
        if (doubt != null) {
            distrust(doubt);
            return null;
        }
        try {
            current.requireBuild(buildOfVersion);
            execution.loadLocal(replica -> {
                restore(current, replica);
                requireContinuity(replica, newest);
                return null;
            });
            return current.entry();
        } catch (IOException e) {
            if (isCancelled.getAsBoolean() || execution.mostAdvanced().isEnded()) {
                throw e;
            }
            distrust(String.valueOf(e.getMessage()));
            return null;
        }
    }

    private @Nullable String doubtAbout(EntryId entry, EntryId newest) {
        if (execution.instances().size() != 1) {
            return "the node has several instances now";
        }
        if (entry.index() < newest.index()) {
            return "the portable snapshot is newer";
        }
        // A committed entry may not have reached this node's disk before a power failure.
        boolean isInLog = entry.equals(newest) || execution.feed().termAt(entry.index()) == entry.term();
        return isInLog ? null : "its last entry is not in the log";
    }

    private void restore(LocalSnapshotDirectory directory, Replica replica) throws IOException {
        directory.read((version, in) -> store.onRestored(LocalSnapshot.restore(
                replica, version, new DataInputStream(in), directory, LocalSnapshotJob::restoreMachine)));
        if (!directory.entry().equals(new EntryId(replica.lastTerm(), replica.lastIndex()))) {
            throw new IOException("it has the content of another snapshot: index=" + replica.lastIndex());
        }
    }

    /** Refuses a restored state that skips something which only executing the log brings about. */
    private void requireContinuity(Replica restored, SnapshotName newest) throws IOException {
        if (restored.version() != SnapshotFile.versionOf(newest.file())) {
            throw new IOException("the node stopped before it had a portable snapshot of the new version");
        }
        long stored = execution.stream().foundSequence();
        if (stored > 0 && stored < restored.sequence()) {
            throw new IOException("it would leave a gap in the result stream, which ends at sequence " + stored);
        }
    }

    void close() {
        store.close();
    }
}
