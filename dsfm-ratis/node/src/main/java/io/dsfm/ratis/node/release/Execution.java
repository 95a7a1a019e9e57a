package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.InstanceListener;
import io.dsfm.ratis.node.instance.LeadLimit;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.FlushDelay;
import io.dsfm.ratis.node.query.QueryRunner;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the log to a node's instances and its release thread.
 *
 * <p>Instances execute speculatively: an entry reaches them when it is appended, and they roll back if it is truncated.
 * Commits are reported separately. The release level determines when a result is released.
 *
 * <p>Threading: {@link #onAppended} runs under Ratis's log lock. {@link #onCommitted} and {@link #restore} run on
 * Ratis's apply thread. Any thread may call the other methods.
 */
public final class Execution implements InstanceListener {

    private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

    /** A busy instance reports its progress once per this many entries. */
    private static final int REPORT_EVERY = 16;
    /** During a burst of commits, release runs at least once per this many entries. */
    private static final int COMMIT_BATCH_MAX = 32;

    /** How often a waiting thread checks that the instance or release thread is still alive. */
    private static final long CHECK_MILLIS = 100;

    /** How long shutdown waits for the release thread before abandoning it. */
    private static final long STOP_MILLIS = 10_000;

    private final List<Instance> instances;
    private final EntryFeed feed;
    private final ReleaseAgent release;
    private final QueryRunner queries;
    private final DivergenceAlarm alarm;
    private final StreamAgent stream;
    private final LeadLimit leadLimit;
    private final FlushDelay flushes;
    /** Whether results wait for the disk, in which case an entry is queued for writing before it is executed. */
    private final boolean isDiskFirst;

    private final Headway executing = new Headway();

    /** Set by {@link #start}, before any instance runs. */
    private Listener listener;

    private volatile boolean isRestoring;
    private volatile boolean isLoading;
    private volatile boolean isUnloaded;

    /** Receives progress events, on any thread. */
    public interface Listener {

        void onExecuted(Progress progress);

        /** This node, as leader, may have released results. Several threads may call this concurrently. */
        void onReleased();
    }

    /** Connects instances and a release agent that have not been started. */
    public Execution(
            List<Instance> instances,
            EntryFeed feed,
            ReleaseAgent release,
            QueryRunner queries,
            DivergenceAlarm alarm,
            StreamAgent stream,
            LeadLimit leadLimit,
            FlushDelay flushes,
            boolean isDiskFirst) {
        this.instances = List.copyOf(instances);
        this.feed = feed;
        this.release = release;
        this.queries = queries;
        this.alarm = alarm;
        this.stream = stream;
        this.leadLimit = leadLimit;
        this.flushes = flushes;
        this.isDiskFirst = isDiskFirst;
    }

    public void start(Listener events) {
        listener = events;
        release.start(events::onReleased);
        instances.forEach(instance -> instance.start(leadLimit, this));
    }

    public void stop() throws InterruptedException {
        for (Instance instance : instances) {
            instance.stop();
        }
        queries.stop();
        release.stop(STOP_MILLIS);
    }

    /** Unblocks every thread that waits for an instance, after a fatal error. */
    public void abort() {
        instances.forEach(Instance::abort);
    }

    /** Starts executing the log, which is now readable. */
    public void open() throws IOException {
        feed.open();
        instances.forEach(Instance::signal);
    }

    /**
     * An entry is being appended, possibly overwriting others; {@link #onAppendEnded} follows. Wakes only the most
     * advanced instance, because more would compete with it and with the appending thread for CPU.
     */
    public void onAppended(InputBatch batch) throws IOException {
        release.times().onAppended(batch.index(), System.nanoTime());
        feed.onAppended(batch);
        flushes.onAppended(batch);
        if (!isDiskFirst) {
            mostAdvanced().signal();
        }
    }

    /**
     * The appended entries are in the log and queued for writing. Wakes only the instances that have work, since many
     * of a leader's messages carry no entries.
     */
    public void onAppendEnded() {
        for (Instance instance : instances) {
            if (feed.hasWork(instance.ordinal(), instance.progress().index())) {
                instance.signal();
            }
        }
    }

    /** Lets the instances race on the entry that is being appended, and returns whether its outcomes were decided in time. */
    public boolean awaitDecided(long index, long timeoutNanos) {
        onAppendEnded();
        return release.appendWait.await(index, timeoutNanos);
    }

    public boolean isInstanceThread() {
        for (int i = 0; i < instances.size(); i++) {
            if (instances.get(i).isCurrentThread()) {
                return true;
            }
        }
        return false;
    }

    public FlushDelay flushes() {
        return flushes;
    }

    /** A message from this term's leader has been processed, and may have truncated the log. */
    public void onEntriesOf(long leaderTerm) {
        onAppendEnded();
        long before = feed.lastIndex();
        feed.verify(leaderTerm);
        if (feed.lastIndex() != before) {
            instances.forEach(Instance::signal);
            release.signal();
        }
    }

    /**
     * This node has gained or lost leadership. A new leader may treat an index as committed before Ratis applies it,
     * and executed entries may have been overwritten by entries without inputs, which Ratis does not report. So a new
     * leader first checks for a truncation. After that, its log only grows.
     */
    public void onLeader(long term, boolean leads) {
        if (leads) {
            onEntriesOf(term);
        }
        release.onLeader(term, leads);
    }

    /** An entry is committed. Called in log order; release is batched while more commits are pending. */
    public void onCommitted(EntryId id) throws IOException {
        feed.open();
        feed.onCommitted(id);
        if (!feed.hasMoreCommitted(id.index()) || id.index() % COMMIT_BATCH_MAX == 0) {
            release.drain();
        }
    }

    /**
     * Restores all instances from a snapshot and waits for them. An instance that fails is skipped and
     * rebuilt later. If this node lacks the snapshot's application version, it continues with no running instance.
     *
     * @param id the snapshot's last entry
     * @return the instances' progress after the restore
     * @throws IOException if the file cannot be read, or an instance or the release thread has stopped
     */
    public Progress restore(Path file, SnapshotFile.Identity identity, EntryId id) throws IOException {
        pauseAt(id);
        return load(file, identity, () -> false);
    }

    /**
     * Lets the log continue after a snapshot that has not been restored yet. Until {@link #load} returns, appends,
     * commits and truncations are tracked, but no instance is trusted. The node therefore reports no executed entries,
     * and is unfit to lead.
     *
     * @param id the snapshot's last entry
     */
    public void deferRestore(EntryId id) throws IOException {
        isRestoring = true;
        pauseAt(id);
        instances.forEach(instance -> instance.life().onRestoring());
    }

    /** Whether the node has yet to restore the state with which it started. */
    public boolean isRestoring() {
        return isRestoring;
    }

    /** Whether the instances are paused to load a snapshot. */
    public boolean isLoading() {
        return isLoading;
    }

    /** Whether a {@link Restore} has failed, so that all instances wait for another restore. */
    public boolean isUnloaded() {
        return isUnloaded;
    }

    public void onUnloaded() {
        isUnloaded = true;
        for (Instance instance : instances) {
            instance.life().onUnrestored();
            release.distrust(instance.ordinal(), QuarantineReason.LOST);
        }
        isRestoring = false;
        isLoading = false;
    }

    /** The instance's state is about to be replaced, and must not be trusted any more. */
    void onReloading(Instance instance) {
        instance.life().onReloading();
    }

    /** The instance's own code has failed in the restore. */
    void onRestoreFailed(Instance instance) {
        instance.life().onFailed();
    }

    void pause() throws IOException {
        isLoading = true;
        instances.forEach(Instance::pause);
        await(release.suspend());
    }

    private void pauseAt(EntryId id) throws IOException {
        pause(); // before the feed's commit index moves: it is unknown whether the pending outcomes are committed
        feed.restart(id);
    }

    /**
     * Completes a {@linkplain #deferRestore deferred restore}. Otherwise like {@link #restore}.
     *
     * @param file the expected snapshot, an older one from which the log continues, or null for the initial state
     * @param isCancelled makes the restore fail at its next read
     */
    public Progress load(@Nullable Path file, SnapshotFile.Identity identity, BooleanSupplier isCancelled)
            throws IOException {
        return new Restore(this, isCancelled).load(file, identity);
    }

    void resumeAt(Progress restored, long reflectedIndex, List<Instance> lost) throws IOException {
        await(release.restart(restored, reflectedIndex, lost));
        for (Instance instance : instances) {
            if (lost.contains(instance)) {
                instance.life().onUnrestored();
            } else {
                instance.life().onRestored();
            }
        }
        isRestoring = false;
        isUnloaded = false;
        isLoading = false;
        instances.forEach(Instance::resume);
    }

    /** Waits for the release thread's answer, and gives up once that thread has stopped. */
    private void await(CompletableFuture<?> answer) throws IOException {
        while (true) {
            boolean wasEnded = release.isEnded(); // read first: the thread may answer just before it stops
            try {
                answer.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                if (wasEnded) {
                    throw new IOException(
                            "cannot restore the snapshot, because the release thread has stopped or the node is shutting down",
                            e);
                }
            } catch (ExecutionException e) {
                throw new IOException("cannot restore the snapshot: " + e.getCause(), e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while restoring a snapshot", e);
            }
        }
    }

    /** Whether at least one instance is trusted. */
    public boolean isFit() {
        for (Instance instance : instances) {
            if (instance.isTrusted()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the node has trusted instances, and all of them are still replaying the log after a storage fault. */
    public boolean isRepairing() {
        return isFit()
                && instances.stream()
                        .allMatch(instance ->
                                !instance.isTrusted() || instance.faults().storageFault() != null);
    }

    /** Whether the node has trusted instances, and all of them are stuck in a call. */
    public boolean isStalled() {
        return isFit()
                && instances.stream()
                        .allMatch(instance ->
                                !instance.isTrusted() || instance.faults().current() != null);
    }

    /**
     * Whether entries or queries have waited for a stall timeout for instances that make no progress, for example in a digest or a snapshot.
     * Only a periodic caller notices that.
     */
    public boolean isHung() {
        long executed = executedOfLog();
        Instance instance = mostAdvanced();
        boolean hasEntries = executed < feed.lastIndex();
        boolean hasWork = isFit()
                && (hasEntries || instance.isBusyWithTask() && release.queries().hasUnanswered());
        long done = hasEntries ? executed : release.queries().ended();
        synchronized (executing) {
            long nowNanos = System.nanoTime();
            long steps = hasWork ? done + instance.taskSteps() : nowNanos;
            return executing.idleNanos(steps, nowNanos) > release.stallNanos() && !instance.isInQuery();
        }
    }

    /** Whether no instance can continue with the log, because of a hang, a failure or a missing snapshot. Call it periodically. */
    public boolean isStuck() {
        boolean hasFault = instances.stream()
                .anyMatch(instance ->
                        instance.faults().current() != null || instance.life().failures() > 0);
        return isHung() || isStalled() || (isUnloaded && !isLoading) || (hasFault && !isFit());
    }

    /** Returns the input or timer in which the node hangs, has thrown or has crashed, or null if an instance can continue. */
    public @Nullable MachineCall stuckCall() {
        if (isFit() && !isStalled()) {
            return null;
        }
        return instances.stream()
                .map(instance -> instance.faults().current())
                .filter(fault -> fault != null && fault.call().isSkippable())
                .map(Fault::call)
                .max(Comparator.comparingLong(MachineCall::position))
                .orElse(null);
    }

    /** The highest index that a trusted instance has executed, excluding truncated entries. */
    public long executedOfLog() {
        long most = 0;
        for (Instance instance : instances) {
            if (instance.isTrusted()) {
                long executed = feed.executedOfLog(
                        instance.ordinal(), () -> instance.progress().index());
                // Checked again, because an instance that contradicts a checkpoint stops before it publishes its
                // progress.
                most = instance.isTrusted() ? Math.max(most, executed) : most;
            }
        }
        return most;
    }

    /** The progress of a trusted instance that has executed the whole log and has no rollback pending, or null. */
    public @Nullable Progress executedAll() {
        long lastIndex = feed.lastIndex();
        for (Instance instance : instances) {
            AtomicReference<Progress> seen = new AtomicReference<>(instance.progress());
            if (!instance.isTrusted() || seen.get().index() < lastIndex) {
                continue;
            }
            long executed = feed.executedOfLog(instance.ordinal(), () -> {
                seen.set(instance.progress());
                return seen.get().index();
            });
            boolean mustRollBack = executed < seen.get().index();
            if (!mustRollBack && executed >= lastIndex) {
                return seen.get();
            }
        }
        return null;
    }

    /** The newest entry that a trusted instance has executed. If it is from an earlier term, it may have been truncated. */
    public EntryId executed() {
        EntryId newest = EntryId.NONE;
        for (Instance instance : instances) {
            Progress progress = instance.progress();
            EntryId executed = new EntryId(progress.term(), progress.index());
            if (instance.isTrusted() && executed.index() > newest.index()) {
                newest = executed;
            }
        }
        return newest;
    }

    /** The most advanced trusted instance or, if none is trusted, the most advanced of all. */
    public Instance mostAdvanced() {
        Instance most = null;
        for (Instance instance : instances) {
            boolean isAhead = most == null
                    || instance.isTrusted() && !most.isTrusted()
                    || instance.isTrusted() == most.isTrusted() && isFurther(instance, most);
            if (isAhead) {
                most = instance;
            }
        }
        return Objects.requireNonNull(most, "a node has instances");
    }

    private static boolean isFurther(Instance one, Instance other) {
        long ahead = one.progress().position() - other.progress().position();
        return ahead > 0 || ahead == 0 && one.isFreerThan(other);
    }

    /** How many outcomes this instance lags behind the most advanced one. */
    public long behind(Instance instance) {
        return Math.max(
                0, mostAdvanced().progress().position() - instance.progress().position());
    }

    /** The slowest trusted instance, which can be paused with the least effect on results. */
    public Instance leastAdvanced() {
        Instance most = mostAdvanced();
        return instances.stream()
                .filter(instance -> instance != most && instance.isTrusted())
                .min(Comparator.comparingLong(instance -> instance.progress().position()))
                .orElse(most);
    }

    public List<Instance> instances() {
        return instances;
    }

    public EntryFeed feed() {
        return feed;
    }

    public StreamAgent stream() {
        return stream;
    }

    public ReleaseAgent release() {
        return release;
    }

    public QueryRunner queries() {
        return queries;
    }

    public DivergenceAlarm alarm() {
        return alarm;
    }

    @Override
    public void onProgress(Instance instance) {
        boolean isIdle = instance.progress().index() >= feed.lastIndex() || instance.state() == State.STOPPED;
        boolean shouldReport = isIdle || instance.progress().index() % REPORT_EVERY == 0;
        if (shouldReport) {
            listener.onExecuted(instance.progress()); // first, because the leader is waiting for it
        }
        if (isIdle) {
            release.drain(); // inline, since this thread is idle
        } else if (release.isLeader() || instance.outcomes().size() > Instance.OUTCOMES_WAITING_MAX / 2) {
            release.signal();
        }
        for (Instance other : instances) {
            if (other.isHeldBack()) {
                other.signal();
            }
        }
    }

    @Override
    public boolean needsInstances() {
        return release.checkpoints().isBlocked();
    }

    @Override
    public void onRolledBack(Instance instance, long index) {
        LOG.info(
                "an instance rolled back after a log truncation: instance={}, truncatedAfter={}, resumesAt={}",
                instance,
                index,
                instance.progress().index());
    }
}
