package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.fault.recovery.JobResult;
import io.dsfm.ratis.core.fault.recovery.RecoveryPlanner;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.InterruptedPurge;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.DamagedSnapshotsException;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads snapshots into the instances: one that the leader has sent, or a starting node's newest, which is restored
 * after the node has joined its group.
 *
 * <p>Ratis needs only the snapshot's last entry, which is in the file's name. The content is verified and loaded in the
 * background, while the node already stores entries and votes. If the content is damaged or does not restore, the
 * {@link RecoveryPlanner} may choose an older state, from which the instances replay the log. Ratis need not know, because those entries are committed.
 *
 * <p>If there is a usable {@linkplain LocalSnapshots local snapshot}, the instances start from that instead, and the
 * portable one is verified afterwards.
 *
 * <p>The state is restored before joining in two cases:
 *
 * <ul>
 *   <li>The snapshot's header or length is wrong.
 *   <li>Log segments must be deleted, which only a verified snapshot justifies.
 * </ul>
 *
 * <p>Threading: the starting thread calls {@link #prepare}. Each later restore runs on a worker of the {@link RecoveryAgent} and holds this
 * object's lock, so that a snapshot from the leader is loaded only after the restore has ended.
 */
public final class SnapshotLoader {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotLoader.class);

    private final Execution execution;
    private final SnapshotStore store;
    private final LocalSnapshots local;
    private final Runnable onDeferred;
    private final Runnable replaceDamaged;
    private final Fatal fatal;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    /** Whether the state remains to be restored after joining. */
    private volatile boolean isDeferred;
    /** The newest portable snapshot at that point, or null. */
    private volatile @Nullable SnapshotName deferred;

    /** Whether the schema has changed incompatibly under its version, so that another snapshot would not help. */
    private volatile BooleanSupplier isBuildIncompatible = () -> false;

    private volatile boolean hasOtherMembers;

    /** Why the last restore at startup has failed, or null. */
    private volatile @Nullable Throwable startFailure;

    private volatile long startNanos;
    private volatile long restoredLocalIndex = Snapshots.NONE;
    private final AtomicLong installations = new AtomicLong();
    private volatile boolean isSuperseded;
    private volatile boolean isInstalling;

    /** The snapshots that an installation replaces. Ratis deletes them under the lock that votes and heartbeats need. */
    private volatile DeferredDeletion replaced = DeferredDeletion.of(List.of());

    /**
     * Creates the loader.
     *
     * @param onDeferred runs if the node will join its group before it has its state
     * @param replaceDamaged asks for a new portable snapshot
     */
    public SnapshotLoader(
            Execution execution,
            SnapshotStore store,
            LocalSnapshots local,
            Runnable onDeferred,
            Runnable replaceDamaged,
            Fatal fatal) {
        this.execution = execution;
        this.store = store;
        this.local = local;
        this.onDeferred = onDeferred;
        this.replaceDamaged = replaceDamaged;
        this.fatal = fatal;
    }

    /**
     * Positions execution at the newest snapshot, before the log is opened.
     *
     * @return the snapshot after which the log continues, or null if there is none
     */
    public @Nullable SnapshotName prepare() throws IOException {
        Path segments = store.directory().segments();
        local.open();
        SnapshotName assumed = store.assumeNewest();
        boolean canDefer =
                assumed == null ? hasOnlyLocal(segments) : !InterruptedPurge.isPending(segments, assumed.entry());
        if (canDefer) {
            return defer(assumed);
        }
        SnapshotName newest;
        try {
            newest = store.findNewest();
        } catch (DamagedSnapshotsException e) {
            SnapshotName damaged = Objects.requireNonNull(store.latest()).name();
            if (!hasOtherMembers || InterruptedPurge.isPending(segments, damaged.entry())) {
                throw e;
            }
            return defer(damaged); // the restore then asks the others
        }
        local.distrust("the portable snapshot is missing or damaged, or the log does not continue from it");
        if (newest != null) {
            InterruptedPurge.finish(store.directory(), newest.entry());
            execution.restore(newest.file(), store.identity(), newest.entry());
        }
        outcome.complete(null);
        return newest;
    }

    private @Nullable SnapshotName defer(@Nullable SnapshotName assumed) throws IOException {
        execution.deferRestore(assumed == null ? EntryId.NONE : assumed.entry());
        deferred = assumed;
        isDeferred = true;
        onDeferred.run();
        return assumed;
    }

    private boolean hasOnlyLocal(Path segments) throws IOException {
        return local.exists()
                && store.list().isEmpty()
                && SegmentName.in(segments).stream().anyMatch(segment -> segment.firstIndex() == 0);
    }

    /** Says what may replace a stored snapshot that does not restore. Call it before {@link #prepare}. */
    public void replaceRefused(boolean fromMembers, BooleanSupplier unlessIncompatible) {
        hasOtherMembers = fromMembers;
        isBuildIncompatible = unlessIncompatible;
    }

    /** Returns whether the state remains to be restored. The log must be open. */
    boolean tryBeginStart() {
        SnapshotName assumed = deferred;
        if (isDeferred) {
            LOG.info(
                    "restoring the state; this node already stores entries and votes: snapshot={}",
                    assumed == null || local.exists() ? "local" : assumed.file());
            startNanos = System.nanoTime();
        }
        return isDeferred;
    }

    synchronized JobResult restoreLocal() {
        return restoreAtStart(() -> {
            EntryId kept = local.tryRestore(deferred, () -> isSuperseded);
            if (kept == null) {
                return new JobResult.Missing();
            }
            restoredLocalIndex = kept.index();
            return onStarted(kept.index(), "local");
        });
    }

    /** Whether the start may still succeed with the local snapshot. One that fails to restore is deleted. */
    public boolean mayRestoreLocal() {
        return !outcome.isDone() && !isSuperseded && local.exists();
    }

    /** The last entry of the local snapshot from which this node has started, or {@link Snapshots#NONE}. */
    public long restoredLocalIndex() {
        return restoredLocalIndex;
    }

    synchronized JobResult restoreIntact() {
        return restoreAtStart(() -> load(store.findNewest()));
    }

    synchronized JobResult restoreEarlier() {
        return restoreAtStart(() -> {
            LOG.error("falling back to an earlier state and the log: {}", startProblem());
            SnapshotName earlier;
            try {
                earlier = store.newestThrough(store.latestIndex());
            } catch (IOException e) { // the store now knows a damaged file, so the next attempt goes further back
                return new JobResult.Failed(JobResult.Failed.Cause.REFUSED, DiskFault.describe(e));
            }
            return load(earlier);
        });
    }

    private JobResult restoreAtStart(Callable<JobResult> restore) {
        try {
            return isSuperseded ? new JobResult.Skipped() : restore.call();
        } catch (Exception | Error e) {
            if (isSuperseded) {
                LOG.info("abandoned the restore, because the leader has sent a newer snapshot");
                return new JobResult.Skipped();
            }
            startFailure = e;
            return RecoveryJobs.failed(e);
        }
    }

    /** Null stands for the initial state. */
    private JobResult load(@Nullable SnapshotName snapshot) throws IOException {
        try {
            execution.load(snapshot == null ? null : snapshot.file(), store.identity(), () -> isSuperseded);
            return onStarted(snapshot == null ? 0 : snapshot.index(), "portable");
        } catch (IOException e) {
            if (snapshot != null && e.getCause() instanceof RefusedSnapshotException && mayReplaceRefused()) {
                store.refuse(snapshot);
            }
            throw e;
        }
    }

    private JobResult onStarted(long index, String kind) {
        LOG.info(
                "restored the state: index={}, tookMillis={}, source={} snapshot",
                index,
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                kind);
        outcome.complete(null);
        return JobResult.DONE;
    }

    synchronized void startWithoutState(boolean isDamaged) {
        if (isSuperseded) {
            return;
        }
        if (isDamaged) {
            LOG.warn(
                    "{}; waiting for another member's snapshot. If none arrives although all members are running,"
                            + " put back an intact snapshot, or replace this node's disk",
                    startProblem());
        } else {
            LOG.error("asking the other members for a snapshot: {}", startProblem());
        }
        execution.onUnloaded();
        if (isDamaged) {
            outcome.complete(null); // the caller may have yet to start the other members
        }
    }

    private String startProblem() {
        return String.valueOf(Objects.requireNonNull(startFailure).getMessage());
    }

    void endStart(boolean hasState) {
        if (hasState) {
            outcome.complete(null);
        } else if (!isSuperseded || !execution.isRestoring()) { // otherwise the leader's snapshot ends it
            outcome.completeExceptionally(Objects.requireNonNull(startFailure));
        }
    }

    boolean hasOtherMembers() {
        return hasOtherMembers;
    }

    /** Whether another state may help a build that has refused one. */
    boolean mayReplaceRefused() {
        return !isBuildIncompatible.getAsBoolean();
    }

    /** Stops the node, because the snapshots of all other members are damaged too. */
    void onNoGoodCopy() {
        DamagedSnapshotsException found = store.unrepairedDamage();
        if (found != null) {
            var damage = new DamagedDataException(
                    store.directory().snapshots(),
                    String.valueOf(found.getMessage()),
                    "no other member has a good copy either: delete nothing, and put back an intact snapshot or"
                            + " restore a backup");
            fatal.onFatal(String.valueOf(damage.getMessage()), damage);
        }
    }

    /** Verifies the portable snapshot after a start from the local one. Damage would otherwise go unnoticed until the file is needed. */
    void verifyUnread() {
        SnapshotName unread = deferred;
        if (unread == null) {
            return;
        }
        try {
            store.verifyAssumed(unread);
        } catch (FileSystemException e) {
            LOG.debug("cannot verify a snapshot, which may have been replaced: {}", e.toString());
        } catch (IOException e) {
            LOG.warn("a snapshot is damaged, writing a new one: file={}, {}", unread.file(), e.getMessage());
            replaceDamaged.run();
        }
    }

    interface Reloading {
        void run(Restore restore) throws IOException;
    }

    /** Changes at the start and at the end of each installation of a snapshot from the leader. */
    long installations() {
        return installations.get();
    }

    /** Lets a running node restore its instances, unless a snapshot from the leader has come since it read this value of {@link #installations}. */
    synchronized JobResult reload(long seenInstallations, BooleanSupplier isCancelled, Reloading task)
            throws IOException {
        if (isInstalling || installations.get() != seenInstallations || isCancelled.getAsBoolean()) {
            return new JobResult.Skipped();
        }
        local.distrust("the node's state is being replaced");
        task.run(new Restore(execution, () -> isInstalling || isCancelled.getAsBoolean()));
        return JobResult.DONE;
    }

    /** Unlike {@link #reload}, it keeps the local snapshot, which may be the last good copy. */
    synchronized void unloadIfNoneIntact() throws IOException {
        try {
            if (!isInstalling) {
                var unused = store.findNewest();
            }
        } catch (DamagedSnapshotsException e) {
            execution.onUnloaded();
        }
    }

    /** Cancels the restore and suspends execution, because a snapshot from the leader is about to replace the files. */
    public void onInstalling() throws IOException {
        store.undoFailedInstallation();
        store.forceTransfers();
        execution.stream().onInstalling();
        replaced.close();
        replaced = DeferredDeletion.of(store.files());
        installations.incrementAndGet();
        isSuperseded = true;
        isInstalling = true;
        execution.feed().suspend();
    }

    /** Loads the leader's snapshot, passes it to {@code onLoaded}, and resumes execution. */
    public SnapshotName loadInstalled(Consumer<SnapshotName> onLoaded) throws IOException {
        replaced.close();
        synchronized (this) { // waits until a superseded restore has stopped using the store and the instances
            isDeferred = false;
        }
        SnapshotName installed = store.onInstalled();
        requireSameLog(installed);
        try {
            execution.restore(installed.file(), store.identity(), installed.entry());
            execution.stream().onInstalled();
        } catch (IOException e) {
            if (e.getCause() instanceof MachineLostException) {
                fatal.onFatal("no instance could restore the received snapshot: " + e.getMessage(), e);
            }
            if (!(e.getCause() instanceof RefusedSnapshotException)) {
                throw e;
            }
            LOG.error("asking the other members for another snapshot: {}", e.getMessage());
            store.refuse(installed);
            execution.onUnloaded();
        }
        onLoaded.accept(installed);
        execution.open();
        installations.incrementAndGet(); // again, for a view from the middle of it
        isInstalling = false;
        outcome.complete(null);
        return installed;
    }

    /**
     * Stops the node if its log conflicts with the installed snapshot. Uncommitted entries are truncated before the
     * installation, so this happens only if other nodes have lost committed ones. A restart discards the log.
     */
    private void requireSameLog(SnapshotName installed) throws IOException {
        long own = execution.feed().termAt(installed.index());
        if (own != UncommittedTail.NO_TERM && own != installed.term()) {
            IOException failure =
                    new IOException("this node's log conflicts with the snapshot that it received; restart the node to"
                            + " discard the log: index=" + installed.index() + ", term=" + own + ", snapshot's term="
                            + installed.term());
            fatal.onFatal(String.valueOf(failure.getMessage()), failure);
            throw failure;
        }
    }

    /** Completes once the node has its state or waits for a good copy, and fails if the stored snapshots cannot be restored. */
    public CompletableFuture<Void> outcome() {
        return outcome;
    }
}
