package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.core.base.key.KeyStorageException;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.InstanceView;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.OutcomeQueue.Failed;
import io.dsfm.ratis.node.instance.OutcomeQueue.Rebuilt;
import io.dsfm.ratis.node.instance.OutcomeQueue.RolledBack;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.support.thread.TaskQueue;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOError;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One running copy of a variant, with its own thread. It executes log entries as soon as they are appended, rolls back
 * after a truncation, runs tasks between entries, and queues its outcomes for the release thread. {@link InstanceLife} shows its lifecycle.
 *
 * <p>Threading: only the thread in {@link #run} touches the replica. Any thread may call {@link #execute}. The release
 * thread polls {@link #outcomes} and decides whether the instance is trusted.
 *
 * <p>Failure: if the state machine throws or its host process is lost, the instance stops and queues {@link Failed}.
 * So it does after one of the {@link StorageFaults}, in any call. {@link #rebuild} restarts it from a portable snapshot,
 * which shares no file with the old state. A thread that hangs in the state machine can be
 * {@linkplain #tryAbandon abandoned}. It keeps its replica, and a new thread takes over everything else.
 */
public final class Instance implements Runnable {

    public static final int OUTCOMES_WAITING_MAX = 8_192;
    /** The maximum number of timers that one input can fire. */
    public static final int TIMERS_FIRED_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(Instance.class);
    private static final long IDLE_NANOS = 1_000_000_000L;

    /** A task that uses the replica between two entries, on the instance's thread. */
    @FunctionalInterface
    public interface Task<T> {
        T run(Replica replica) throws Exception;
    }

    /** Finds a state that is quicker to restore than the newest portable snapshot. */
    public interface RecentState {
        /** Returns a replica of the instance's store at or before {@code index}, or null. Either way, {@code old} may be closed. */
        @Nullable
        Replica tryRestore(Replica old, long index);
    }

    /** How a new replica relates to the one that it replaces. */
    private enum History {
        /** It is at another point of the same history, so the digests and faults of the old one still apply. */
        SAME,
        /** It starts from a snapshot, and nothing of the old one applies. */
        NEW
    }

    private final int ordinal;
    private final StateMachineProvider provider;
    private final InstanceProfile profile;
    private final ReplicaStore store;
    private final EntryFeed feed;
    private final Fatal fatal;
    private final Wake wake;
    private final TaskQueue tasks = new TaskQueue();
    private final InstanceLife life = new InstanceLife();
    private final OutcomeWriter writer = new OutcomeWriter(this, life, this::reportProgress);
    private final InstanceFaults faults = new InstanceFaults();
    private final ProcessReplacement replacement;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final InstanceThread thread;
    private final CallGate gate;

    /** Completes once no other thread uses the store. */
    private final CompletableFuture<?> created;

    private final AtomicLong taskSteps = new AtomicLong();

    final AbandonedThreads abandoned;
    public final StateSamples samples = new StateSamples();
    final RecentCalls sentCalls = new RecentCalls();
    // Both set by start(), before the thread runs.
    private LeadLimit leadLimit;
    private InstanceListener listener;

    private Replica replica;

    /** The entry before the last one that was executed. */
    private long previousIndex;

    /** After a {@link #rewind}, the entry at which the instance is back where it was; otherwise 0. */
    private volatile long rewoundFromIndex;

    /** A storage fault outside an entry, for which the instance has yet to stop. */
    private volatile @Nullable Throwable reportedFault;

    private volatile RecentState recentState = (old, index) -> null;
    private volatile Progress progress;
    private volatile boolean isStopped;
    private volatile boolean isHeldBack;
    private volatile boolean isPaused;
    private volatile boolean isBusyWithTask;
    private volatile boolean isAwaitingStandby;

    /**
     * Creates an instance. Call {@link #start} to run it.
     *
     * @param ordinal its position in the node's configuration and among the feed's readers, from 0
     * @param store creates and restores its state
     * @param first its initial state. If that has failed or is late, the instance starts stopped
     * @param earlierVotes what version 1.0 has promised about calls
     * @param lastCalls records its calls
     * @param wake how its thread waits when idle
     * @param fatal is notified of failures that must stop the node
     */
    public Instance(
            int ordinal,
            StateMachineProvider provider,
            InstanceProfile profile,
            ReplicaStore store,
            CompletableFuture<Replica> first,
            EntryFeed feed,
            EarlierVotes earlierVotes,
            LastCalls lastCalls,
            Wake wake,
            Fatal fatal) {
        this.ordinal = ordinal;
        this.provider = provider;
        this.profile = profile;
        this.store = store;
        this.feed = feed;
        this.wake = wake;
        this.fatal = fatal;
        this.abandoned = new AbandonedThreads(fatal);
        this.replacement = new ProcessReplacement(store, feed, this::signal, profile.label());
        this.created = first.handle((made, failure) -> true);
        boolean hasState = first.isDone() && !first.isCompletedExceptionally();
        this.replica = hasState ? first.join() : Replica.empty(provider.specificationVersion());
        if (!hasState) {
            life.onUnrestored();
        }
        this.progress = Progress.of(replica);
        this.gate = new CallGate(this, feed, earlierVotes, lastCalls);
        this.thread = new InstanceThread("instance-" + ordinal + "-" + provider.variant(), this, gate, abandoned);
        store.onLost(this::signal);
    }

    /** Starts the thread, which {@code limit} holds back when it is too far ahead of the other instances. */
    public void start(LeadLimit limit, InstanceListener events) {
        leadLimit = limit;
        listener = events;
        if (!isTrusted()) {
            writer.append(new Failed(QuarantineReason.LOST));
        }
        thread.start();
    }

    /** Stops the thread and drops pending tasks. If the state machine hangs, its thread is abandoned. */
    public void stop() throws InterruptedException {
        abort();
        if (!thread.isStarted()) {
            store.dispose(); // the node failed to start
        }
        if (!thread.awaitEnd(state() == State.RESTORING)) {
            LOG.warn("instance did not stop in time, abandoning its thread: instance={}", this);
        }
    }

    /** Stops the instance without waiting for its thread, and unblocks anything that waits for it. */
    public void abort() {
        isStopped = true;
        wake.signal();
        store.close();
    }

    /** Whether the thread has exited or is stopping, so that callers must not wait for it. */
    public boolean isEnded() {
        return isStopped;
    }

    /** Sets what a rollback tries first if the machine cannot undo its inputs. */
    public void rollBackWith(RecentState source) {
        recentState = source;
    }

    /** Wakes the thread to check for work. */
    public void signal() {
        wake.signal();
    }

    /** Stops executing entries after the current one. Tasks still run. */
    public void pause() {
        isPaused = true;
    }

    public void resume() {
        isPaused = false;
        wake.signal();
    }

    public <T> CompletableFuture<T> execute(Task<T> task) {
        return execute(0, task);
    }

    /**
     * Runs the task once the entries through {@code index} have been executed.
     *
     * @return the result, completed on the instance's thread; fails if the task throws or the task queue is full
     */
    public <T> CompletableFuture<T> execute(long index, Task<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable runnable = () -> {
            try {
                onTaskStep();
                calls().attach(replica, result);
                result.complete(task.run(replica));
            } catch (CallMarker.Abandoned e) {
                throw e;
            } catch (Exception | Error e) {
                onReadFailed(e);
                result.completeExceptionally(e);
            }
        };
        if (isStopped || !tasks.offer(index, runnable)) {
            result.completeExceptionally(new IllegalStateException(
                    "instance is stopped or its task queue is full: instance=" + this + ", waiting=" + tasks.size()));
        }
        wake.signal();
        return result;
    }

    /** Reports a failure to read a view, which was frozen after this many {@link #rebuilds}. An older view has other files. Any thread. */
    public void onViewFailed(long rebuilds, Throwable failure) {
        if (rebuilds == rebuilds()) {
            onReadFailed(failure);
        }
    }

    /** A storage fault causes a rebuild. */
    private void onReadFailed(Throwable failure) {
        if (life.keepsState() && StorageFaults.isOne(failure)) {
            reportedFault = failure;
            wake.signal();
        }
    }

    /** Describes the query that the current task is about to run. Call it on the instance's thread. */
    public void onQuery(RunningQuery query) {
        calls().onQuery(query);
    }

    /**
     * Replaces the instance's state, on its thread. The instance must be paused.
     *
     * @param attempts how many times to try if the host process is lost during the restore
     * @param tryBegin returns false if the instance is too late
     * @return the progress after the restore; fails with {@link MachineLostException} if every attempt lost the process
     */
    public CompletableFuture<Progress> replaceState(
            int attempts, BooleanSupplier tryBegin, Callable<Replica> empty, Task<@Nullable Void> restore) {
        return execute(old -> {
            if (!tryBegin.getAsBoolean()) {
                throw new IOException("the node has continued without this instance");
            }
            replacement.cancel();
            for (int left = attempts - 1; ; left--) {
                try {
                    replaceReplica(empty.call(), History.NEW);
                    restore.run(replica);
                    reportedFault = null; // a view of the old state may have failed meanwhile
                    faults.onStateReplaced();
                    life.onStateRead();
                    return Progress.of(replica);
                } catch (MachineLostException e) {
                    if (left == 0 || isStopped) {
                        throw e;
                    }
                    store.allowMoreTime();
                }
            }
        });
    }

    /** The only place that changes which state the instance executes on. */
    private void replaceReplica(Replica next, History history) {
        replica = next;
        if (history == History.NEW) {
            samples.forgetAfter(0);
            reportedFault = null;
        }
    }

    /** Builds another state with the instance's {@link #store}. */
    public interface Detour {
        /** Returns a state within the committed log from which the instance continues, or null for the node's newest snapshot. */
        @Nullable
        Replica run() throws IOException;
    }

    /**
     * Lends the instance's thread and memory to other work, after which the instance replays its way back. As after a rollback, it stays
     * trusted, and its repeated outcomes are ignored.
     */
    public CompletableFuture<Boolean> rewind(Detour detour) {
        return execute(old -> {
            if (isPaused) {
                throw new IOException("the node's state is being replaced");
            }
            long index = Math.min(old.lastIndex(), feed.committed().index());
            rewoundFromIndex = Math.max(rewoundFromIndex, old.lastIndex());
            replacement.cancel();
            samples.onRewinding();
            long position = old.position();
            replaceReplica(Replica.empty(old.version()), History.SAME);
            Replica built = null;
            try {
                built = detour.run();
                return true;
            } finally {
                // An instance that has been rebuilt meanwhile may be behind that state, and owes the outcomes between.
                boolean isAhead = built != null && built.position() > position && state() != State.STOPPED;
                continueWith(isAhead ? null : built, index);
            }
        });
    }

    private void continueWith(@Nullable Replica built, long index) {
        try {
            if (state() != State.STOPPED || built != null) {
                replaceReplica(built == null ? restore(index) : built, History.SAME);
            }
        } catch (RuntimeException e) {
            onFailedBetweenInputs(e);
        }
    }

    private Replica restore(long index) {
        try {
            return store.restore(index);
        } catch (MachineLostException | VersionException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw new ExecutionException("cannot restore the state: index=" + index + ", " + e, e);
        }
    }

    /** No output was wrong, so any snapshot will do. */
    private void onFailedBetweenInputs(RuntimeException e) {
        if (e.getCause() instanceof IOError cause && StorageFaults.isOne(cause)) {
            onStorageFault(cause);
            return;
        }
        LOG.error("instance stopped, it will be restored from a snapshot: instance={}, {}", this, e.getMessage(), e);
        life.onFailed();
        fail(QuarantineReason.THREW, requiredIf(life.isFoundWrong(), progress.index()));
    }

    /** The input is not to blame, so any snapshot will do. Counting a failure makes the rebuilds back off. */
    private void onStorageFault(Throwable failure) {
        if (state() == State.STOPPED) {
            return; // for a reason that may need a later snapshot
        }
        long reachedIndex = Math.max(progress.index(), replica.lastIndex()); // either may be behind
        faults.onStorageFault(this, failure, reachedIndex);
        store.abandon("its storage failed");
        life.onFailed();
        fail(QuarantineReason.THREW, requiredIf(life.isFoundWrong(), reachedIndex));
    }

    @Override
    public void run() {
        run(created::join);
    }

    private void run(Runnable first) {
        CallMarker own = calls();
        try {
            first.run();
            while (!isStopped) {
                boolean isBusy = doTasks();
                isBusy |= doEntry();
                if (!isBusy) {
                    wake.await(IDLE_NANOS);
                }
            }
        } catch (CallMarker.Abandoned e) {
            Thread.interrupted(); // an interrupt would abort the machine's I/O
            own.replica().close();
            return;
        } catch (IOException | RuntimeException | Error e) {
            isStopped = true; // set first, so that node shutdown does not wait for this instance
            fatal.onFatal("instance failed: instance=" + this + ", " + e.getMessage(), e);
        }
        replacement.cancel();
        store.dispose();
    }

    /**
     * Gives up a call that is still in progress, and stops the instance for a rebuild. A host process is killed. A call
     * in this process is interrupted, and keeps its thread for as long as it ignores that.
     *
     * @param onAbandoned runs before the instance stops, unless the call has ended
     */
    void tryAbandon(CallMarker.Sample sample, Runnable onAbandoned) {
        if (isStopped || !calls().isIn(sample)) {
            return;
        }
        if (profile().process() != null) {
            onAbandoned.run();
            store.abandon("its call was abandoned");
        } else {
            thread.tryReplace(sample, onAbandoned, () -> run(() -> takeOver(sample.call())));
        }
    }

    private void takeOver(MachineCall left) {
        isBusyWithTask = false;
        boolean isWrong = life.isFoundWrong() && !left.isSkippable();
        fail(QuarantineReason.ABANDONED, requiredIf(isWrong, left.index()));
        store.forgetLatest();
        replica.unlinkKeys(); // nothing erases them any more
        replaceReplica(Replica.empty(replica.version()), History.SAME); // for the tasks that run before the rebuild
    }

    /** Lets an instance that an input or a missing version has stopped rebuild from an earlier snapshot. */
    public void allowAnySnapshot() {
        CompletableFuture<?> unused = execute(
                stopped -> state() == State.STOPPED && faults.missingVersion() == 0 && life.stop(RequiredState.ANY));
    }

    private boolean doTasks() {
        if (tasks.isEmpty()) {
            return false;
        }
        isBusyWithTask = true;
        boolean isBusy = tasks.run(replica.lastIndex());
        isBusyWithTask = false;
        if (isBusy) {
            try {
                publish();
            } catch (KeyStorageException e) { // the progress includes the age of the oldest key
                onReadFailed(e);
            }
        }
        return isBusy;
    }

    private boolean doEntry() throws IOException {
        if (isPaused) {
            return false;
        }
        Throwable reported = reportedFault;
        if (reported != null) {
            reportedFault = null;
            onStorageFault(reported);
            return true;
        }
        try {
            return doNext();
        } catch (KeyStorageException e) {
            onStorageFault(e);
            return true;
        } catch (MachineLostException e) {
            onLost(e, InstanceLife.NO_ENTRY);
            return true;
        } catch (VersionException e) {
            onOtherVersion(e);
            return true;
        } catch (ExecutionException e) {
            onFailedBetweenInputs(e);
            return true;
        }
    }

    /** The log needs another version of the application. If it is not installed, the instance stays stopped. */
    private void onOtherVersion(VersionException e) {
        if (store.tryBeginWith(e.version())) {
            LOG.info(
                    "the log starts with another version, switching to it: instance={}, version={}", this, e.version());
            fail(QuarantineReason.LOST, RequiredState.ANY);
            return;
        }
        faults.onMissingVersion(this, e.version());
        fail(QuarantineReason.WITHOUT_VERSION, RequiredState.OTHER_VERSION);
    }

    public ReplicaStore store() {
        return store;
    }

    private boolean doNext() throws IOException {
        State state = life.betweenEntries(replica.lastIndex());
        if (state == State.STOPPED) {
            return life.canRebuild() && startRebuild();
        }
        if (state == State.LAGGING) {
            return tryEndLag();
        }
        if (store.isLost()) {
            throw new MachineLostException("its host process exited");
        }
        if (isTrusted()) {
            replaceReplica(replacement.next(replica), History.SAME);
        }
        samples.betweenEntries(replica);
        // If no other instance can produce results, rejoin before catching up, since the missing results must come from
        // this one.
        if (state == State.REBUILDING
                && (replica.lastIndex() >= feed.committed().index() || isNeeded() || listener.needsInstances())) {
            offer();
        }
        isHeldBack = isTrusted() && leadLimit.mustWait(ordinal, replica.position());
        isAwaitingStandby = isTrusted() && replacement.mustWait();
        if (isAwaitingStandby) {
            onTaskStep();
        }
        if (isHeldBack) { // check again: slower instances wake this one only after they see the flag
            isHeldBack = leadLimit.mustWait(ordinal, replica.position());
        }
        EntryFeed.Next next = isHeldBack || isAwaitingStandby
                ? feed.truncationSince(ordinal)
                : feed.next(ordinal, replica.lastIndex());
        if (next.isPurged()) {
            fail(QuarantineReason.OVERTAKEN, RequiredState.including(replica.lastIndex() + 1));
            return true;
        }
        if (next.rollbackIndex() != EntryFeed.NOT_TRUNCATED) {
            rollBackTo(next.rollbackIndex(), next.epoch());
            return true;
        }
        InputBatch batch = next.batch();
        if (batch == null) {
            return false;
        }
        execute(batch);
        return true;
    }

    private void execute(InputBatch batch) {
        long committedIndex = feed.committed().index();
        previousIndex = replica.lastIndex();
        boolean isReplay = state() == State.REBUILDING || feed.isReplay(ordinal, batch.index());
        replica.replay(isReplay);
        replica.forgetBefore(committedIndex);
        if (batch.index() > committedIndex) {
            replica.mark();
        }
        CallMarker own = calls();
        own.attach(replica, null);
        CheckpointMismatch mismatch;
        MachineCall.Kind unfinished = MachineCall.Kind.CALL;
        try {
            try {
                replica.paceSteps(System::nanoTime);
                mismatch = replica.executePacked(batch, writer.ofEntry(replica, isReplay));
            } finally {
                unfinished = own.unwind(); // first, because an abandoned thread must not handle its exception
            }
        } catch (CallGate.GivenUp e) {
            store.abandon("its call was skipped or truncated");
            fail(QuarantineReason.ABANDONED, RequiredState.ANY);
            return;
        } catch (MachineLostException e) {
            onLost(e, batch.index());
            faults.set(new Fault(Fault.Kind.LOST, replica.call(unfinished), e));
            return;
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            if (StorageFaults.isOne(cause)) {
                onStorageFault(cause);
                faults.set(new Fault(Fault.Kind.THREW, replica.call(unfinished), cause));
                return;
            }
            Fault threw = faults.onThrew(this, replica.call(unfinished), e);
            store.abandon("its state machine threw an exception");
            fail(QuarantineReason.THREW, RequiredState.including(batch.index()));
            faults.set(threw);
            return;
        }
        // Before the progress is published, so that it counts for no vote and no acknowledgement.
        if (mismatch != null && state() != State.QUARANTINED) {
            boolean wasRebuilding = life.isCatchingUp();
            life.stop(RequiredState.UNDECIDED);
            writer.onContradicted(replica, mismatch, wasRebuilding);
        }
        publish();
    }

    private void rollBackTo(long index, long epoch) throws IOException {
        if (replica.canRevertTo(index)) {
            replica.revertTo(index);
        } else {
            restoreForRollback(index);
        }
        writer.pass(new RolledBack(epoch));
        publish();
        feed.onRolledBack(ordinal);
        listener.onRolledBack(this, index);
    }

    private void restoreForRollback(long index) {
        long startNanos = System.nanoTime();
        Replica recent = recentState.tryRestore(replica, index);
        replaceReplica(recent == null ? restore(index) : recent, History.SAME);
        LOG.info(
                "rolled back by restoring an earlier state: instance={}, source={}, millis={}, entriesToReplay={}",
                this,
                recent == null ? "portable snapshot or log" : "local snapshot",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                index - replica.lastIndex());
    }

    /**
     * Any snapshot will do, unless the entry crashes or hangs the process. Another instance must then get past it. Without one, the
     * entry may just be slow, and gets more time.
     */
    private void onLost(MachineLostException e, long atIndex) {
        if (isStopped) {
            return;
        }
        boolean isWrong = life.isFoundWrong();
        boolean isEntryToBlame = life.onProcessLost(atIndex);
        boolean isNeeded = leadLimit.isNeeded(ordinal);
        if (isEntryToBlame && isNeeded) {
            store.allowMoreTime();
        }
        LOG.warn("instance lost, it will be restored from a snapshot: instance={}, {}", this, e.getMessage());
        fail(QuarantineReason.LOST, requiredIf(isWrong || (isEntryToBlame && !isNeeded), replica.lastIndex()));
    }

    private static RequiredState requiredIf(boolean wouldFailAgain, long index) {
        return wouldFailAgain ? RequiredState.including(index) : RequiredState.ANY;
    }

    private void fail(QuarantineReason reason, RequiredState required) {
        if (life.stop(required)) {
            writer.append(new Failed(reason));
        }
        reportProgress();
    }

    /** A rebuild ignores truncations, so the instance first waits for the commit of what it has executed. */
    private boolean tryEndLag() {
        boolean isCommitted = feed.committed().index() >= replica.lastIndex(); // read before the term
        boolean isInLog = feed.isOpen() && feed.termAt(replica.lastIndex()) == replica.lastTerm();
        // Without a trusted instance, the node cannot win the election that the commit may need.
        if (isInLog && !isCommitted && leadLimit.instances().stream().anyMatch(Instance::isTrusted)) {
            return false;
        }
        feed.restartReader(ordinal);
        life.onLagEnded(isInLog && isCommitted);
        return true;
    }

    private boolean startRebuild() {
        Replica restored = tryRestore();
        if (restored == null) {
            return false;
        }
        replaceReplica(restored, History.NEW);
        life.onRebuilding();
        feed.restartReader(ordinal);
        publish();
        return true;
    }

    /** Returns the standby's replica, or one from a snapshot. Null means that the instance must try again later. */
    private @Nullable Replica tryRestore() {
        if (!life.status().required().equals(RequiredState.ANY)) {
            replacement.cancel(); // the standby may have the same bug
        }
        if (replacement.isInProgress()) {
            return null; // the standby wakes this thread when it is done
        }
        life.onRebuildTried();
        try {
            Replica standby = replacement.inherit();
            return standby == null ? store.restore(feed.committed().index()) : standby;
        } catch (VersionException e) {
            throw e; // reported like one in an entry
        } catch (IOException | RuntimeException | Error e) {
            if (e instanceof MachineLostException) {
                store.allowMoreTime();
            } else {
                life.onFailed();
            }
            // The snapshot may have been pruned. The next attempt finds the newer one.
            warning.log(
                    LOG, Level.WARN, "not rebuilt", "instance rebuild failed, will retry: instance=" + this + ", " + e);
            return null;
        }
    }

    /** Asks to be trusted again. A rebuild executes only committed entries, so earlier truncations do not matter. */
    private void offer() {
        long epoch = feed.restartReader(ordinal);
        if (life.tryOffer()) {
            writer.append(new Rebuilt(epoch, replica.position(), replica.chainDigest()));
        }
    }

    private void publish() {
        if (rewoundFromIndex > 0) {
            onTaskStep();
            if (replica.lastIndex() >= Math.min(rewoundFromIndex, feed.lastIndex())) {
                rewoundFromIndex = 0;
            }
        }
        progress = Progress.of(replica);
        if (faults.storageFault() != null && life.keepsState()) {
            faults.onReached(replica.lastIndex(), feed.lastIndex());
        }
        reportProgress();
    }

    private void reportProgress() {
        listener.onProgress(this);
    }

    public int ordinal() {
        return ordinal;
    }

    /** Returns the provider of the running version. */
    public StateMachineProvider provider() {
        Build build = store.build();
        return build == null ? provider : build.provider();
    }

    /** Returns the pid of the host process, or 0 for an in-process instance. */
    public long processId() {
        return store.processId();
    }

    /** Returns the profile of the running version. */
    public InstanceProfile profile() {
        Build build = store.build();
        return build == null ? profile : build.profile();
    }

    /** Returns the queue to the release thread. */
    public OutcomeQueue outcomes() {
        return writer.queue;
    }

    /** Quarantines the instance, so that its outcomes are ignored. Called by the release thread. */
    public void distrust(QuarantineReason reason) {
        if (life.onDistrusted(reason)) {
            store.abandon("the instance is quarantined: " + reason); // it may be hung
        }
        wake.signal();
    }

    /** Accepts the rebuilt state. Called by the release thread. */
    public void readmit() {
        life.readmit();
    }

    /** Sets the state that the instance needs after it has contradicted a checkpoint. Called by the release thread. */
    public void onContradicted(RequiredState required) {
        life.onContradicted(required);
    }

    /**
     * Rejects the rebuilt state, and forces another rebuild.
     *
     * @param isOnlyAhead whether its only flaw is that it is past the last result
     */
    public void retry(boolean isOnlyAhead) {
        life.retry(isOnlyAhead || isNeeded());
        wake.signal();
    }

    /** Lets a stopped instance rebuild from the node's newest state, unless its requirement has changed. Its thread does so in {@link #startRebuild}. */
    public void rebuild(RequiredState met) {
        life.allowRebuild(met);
        wake.signal();
    }

    /** See {@link InstanceLife#onReleasedState}. */
    public void onReleasedState() {
        life.onReleasedState();
    }

    public InstanceView view() {
        InstanceLife.Status status = life.status();
        Fault fault = faults.current();
        long faultSequence =
                fault != null && fault.call().isSkippable() ? fault.call().sequence() : 0;
        return new InstanceView(
                ordinal, status, progress.sequence(), fault != null, faultSequence, faults.missingVersion() != 0);
    }

    /** Whether the instance's outcomes may become results. */
    public boolean isTrusted() {
        return life.isTrusted();
    }

    /** Returns the number of rebuilds. State from before the latest rebuild must not be trusted. */
    public long rebuilds() {
        return life.rebuilds();
    }

    /** Returns the number of inputs, other than replayed ones, for which the running build produced a fallback. */
    public long fallbacks() {
        return writer.fallbackLog.count(profile().label());
    }

    /** Returns the latest of the {@link #fallbacks}, or null. */
    public @Nullable Fault lastFallback() {
        return writer.fallbackLog.last();
    }

    public InstanceLife life() {
        return life;
    }

    public InstanceFaults faults() {
        return faults;
    }

    /** Whether the node cannot produce results without this instance. */
    public boolean isNeeded() {
        return leadLimit == null || leadLimit.isNeeded(ordinal);
    }

    /** Whether another trusted instance has an outcome at this position. */
    boolean isOvertakenAt(long position) {
        return leadLimit != null && leadLimit.isReachedByOther(ordinal, position);
    }

    /** Whether it is running a query, which has a deadline of its own. */
    public boolean isInQuery() {
        CallMarker.Sample sample = calls().sample();
        return sample != null && sample.call().kind() == MachineCall.Kind.QUERY;
    }

    /** Returns an exception that has the current stack of the instance's thread. */
    public Throwable stack() {
        return Fault.stackOf(calls().thread);
    }

    public boolean isCurrentThread() {
        return calls().thread.equals(Thread.currentThread());
    }

    CallGate gate() {
        return gate;
    }

    CallMarker calls() {
        return thread.calls();
    }

    public State state() {
        return life.state();
    }

    /** Whether the instance is waiting because it is too far ahead of another. */
    public boolean isHeldBack() {
        return isHeldBack;
    }

    /** Whether the instance is busy with possibly slow work other than the log, such as writing a snapshot. */
    public boolean isBusyWithTask() {
        return isBusyWithTask || isAwaitingStandby || rewoundFromIndex > 0;
    }

    /** Breaks a tie of positions, since an instance that hangs between two outcomes does not fall behind in those. */
    public boolean isFreerThan(Instance other) {
        long ahead = progress.index() - other.progress.index();
        return ahead > 0 || ahead == 0 && !isBusyWithTask && other.isBusyWithTask;
    }

    /** Shows that such work is advancing, so that it does not count as a stall. Any thread may call it. */
    public void onTaskStep() {
        taskSteps.setOpaque(taskSteps.getOpaque() + 1); // runs for each read of a restore, and only a change matters
    }

    public long taskSteps() {
        return taskSteps.get();
    }

    /** Whether the last executed entry is the first at or after {@code index}. Call it in a task. */
    public boolean hasJustReached(long index) {
        return replica.lastIndex() == index || previousIndex < index && index < replica.lastIndex();
    }

    public Progress progress() {
        return progress;
    }

    @Override
    public String toString() {
        return ordinal + ":" + profile().label();
    }
}
