package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.fault.recovery.JobResult;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Collects this node's needs for a snapshot, runs one {@link SnapshotJob} at a time to meet them, publishes the result
 * and compacts the log.
 *
 * <p>A frozen view delays nothing, so it is written immediately. Otherwise the node {@linkplain #waitingIndex waits} until
 * the group's coordination tells it to {@link #pause} an instance or to {@link #fetch} another node's snapshot.
 *
 * <p>All of that concerns portable snapshots. {@link LocalSnapshots} are taken in between.
 *
 * <p>Threading: any thread; only {@link #close} and {@link #deleteBefore} block. Ratis's apply thread calls {@link #onCommitted}.
 */
public final class Snapshots {

    /** Stands for an index when no snapshot is needed. */
    public static final long NONE = -1;

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    /** Short, because a job may be stuck in the application's code, where it creates no file. */
    static final long STOP_MILLIS = 1_000;

    static final int HANG_STALLS = 3;

    /** A snapshot fails once this many attempts in a row were written in vain. */
    private static final int UNCONFIRMED_MAX = 4;

    private final NodeConfig.Snapshots policy;
    private final LocalSnapshots local;
    private final SnapshotSchedule schedule;
    private final Execution execution;
    private final DataVersion version;
    private final SnapshotProblems problems;
    private final Runnable beforeSeal;
    private final SnapshotWriters writers;
    private final AtomicInteger unconfirmed = new AtomicInteger();
    final SnapshotStore store;
    final GroupVariants variants;
    final Retention retention;
    final ReleasedStates releasedStates;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** Held while the data directory is changed, so that it does not change after {@link #close}. */
    private final Object directoryLock = new Object();

    private final List<Need> needs = new ArrayList<>();
    private volatile @Nullable SnapshotJob job;
    private volatile @Nullable Thread jobThread;
    /** Whether the current needs cannot be met with a frozen view. */
    private boolean isWaiting;
    /** Whether the running job takes only a local snapshot. */
    private boolean isJobLocal;
    /** Whether the running job gives way to any other. */
    private boolean isJobOptional;

    private boolean followsReplayCost = true;
    private long failures;

    /** How long a variant may show no progress before another takes over. It doubles each time, since the first may only be slow. */
    private long hangNanos;

    /** Why the last writer has failed, until the needs are settled. */
    private volatile @Nullable Throwable writeFailure;

    /** Whether no instance can write the needed snapshot, so that this node has asked for another member's. */
    private volatile boolean isBorrowing;

    private volatile @Nullable PeerSnapshots peers;
    private volatile boolean isClosed;
    private volatile @Nullable StateProtocol states;
    private volatile String waitingFor = "starting a snapshot";
    private volatile boolean isLeaderAlone;

    /** A need for a snapshot that includes {@code index}. */
    private record Need(long index, boolean mayBeLocal, CompletableFuture<Taken> taken) {}

    /** For a local snapshot, the file is a directory, and {@code sizeBytes} excludes the files that it shares. */
    public record Taken(SnapshotName stored, long sequence, long sizeBytes, boolean isLocal) {}

    /** The step in which jobs differ. */
    private interface Drafting {
        SnapshotJob.@Nullable Draft draft(SnapshotJob job) throws IOException;
    }

    /**
     * Creates the component.
     *
     * @param policy when to take snapshots and how many to keep
     * @param log is compacted behind the snapshots
     * @param beforeSeal runs before the final fsync of each file, so that a test can hold a job there
     */
    public Snapshots(
            NodeConfig.Snapshots policy,
            SnapshotStore store,
            LocalSnapshots local,
            Execution execution,
            DataVersion version,
            Retention.Log log,
            SnapshotProblems problems,
            Runnable beforeSeal) {
        this.policy = policy;
        this.store = store;
        this.local = local;
        this.schedule = new SnapshotSchedule(policy);
        this.execution = execution;
        this.version = version;
        this.problems = problems;
        this.beforeSeal = beforeSeal;
        this.releasedStates = new ReleasedStates(execution, store);
        this.writers = new SnapshotWriters(execution);
        this.variants = new GroupVariants(execution);
        this.retention = new Retention(policy, store, execution, variants, log, directoryLock);
        this.hangNanos = HANG_STALLS * execution.release().stallNanos();
    }

    /** Makes each later snapshot wait for a majority to confirm its state. */
    public void compareWith(StateProtocol protocol) {

        states = protocol;
    }

    /** Lets this node use another member's snapshot if its own variants cannot write one. */
    public void borrowFrom(PeerSnapshots members) {
        peers = members;
    }

    public Retention retention() {
        return retention;
    }

    /** Has another variant, on any node, write a snapshot in place of one that does not restore here. */
    void replaceUnrestorable(SnapshotName snapshot) throws IOException {
        if (variants.own().size() == 1) {
            execution.instances().forEach(writers::onFailed);
            writeFailure = new IOException("the last snapshot does not restore");
        }
        store.refuse(snapshot); // then the planner asks for the next one
    }

    boolean isBorrowing() {
        return isBorrowing;
    }

    boolean maySend(EntryId snapshot) {
        return store.maySend(snapshot);
    }

    /** Counts a committed entry, and asks for a snapshot if one is due. */
    public void onCommitted(int sizeBytes) {
        schedule.onCommitted(sizeBytes);
        boolean mayWait = local.mayDeferCompaction() && local.isFullyIncremental();
        if (schedule.isPortableDue(store.latestBytes(), this::keys, mayWait)) {
            // A follower's snapshot from the second half of the interval saves writing another.
            onDue(execution.feed().committed().index() - schedule.entriesSincePortable() / 2);
        }
    }

    /**
     * Takes the next snapshot now if it fits, because a log that has stopped growing for lack of space would never be compacted. It may
     * use the room for a restart, since a start first deletes an unfinished snapshot, or compacts behind a finished one.
     */
    public void compactEarly(long freeBytes) {
        if (schedule.mayBeEarly() && store.latestBytes() < freeBytes) {
            onDue(execution.feed().committed().index());
        }
    }

    private long keys() {
        return execution.mostAdvanced().progress().keys().keys();
    }

    private synchronized void onDue(long index) {
        if (isIdle()) {
            CompletableFuture<Taken> unused = need(Math.max(0, index), false);
            schedule.onPortable();
        }
    }

    /** Asks for a portable snapshot that includes every entry that this node has executed or knows to be committed. */
    public CompletableFuture<Taken> take() {
        return take(false);
    }

    /**
     * Like {@link #take()}. If {@code mayBeLocal}, a node with one incremental instance writes no portable one, unless the last one
     * has failed. Success would then hide that the log still cannot be compacted.
     */
    public CompletableFuture<Taken> take(boolean mayBeLocal) {
        return need(
                Math.max(execution.feed().committed().index(), execution.executedOfLog()),
                mayBeLocal && local.mayDeferCompaction() && !problems.isOwnFailing() && !local.hasPortableFailed());
    }

    private synchronized CompletableFuture<Taken> need(long index, boolean mayBeLocal) {
        if (isClosed) {
            return CompletableFuture.failedFuture(shuttingDown());
        }
        Need need = new Need(index, mayBeLocal, new CompletableFuture<>());
        needs.add(need);
        return need.taken();
    }

    /** Starts on pending needs, by trying a frozen view. Called periodically. */
    public synchronized void tick() {
        if (isRestoring()) {
            return;
        }
        local.check();
        abandonIfHung();
        if (!needs.isEmpty() && execution.isFit() && writers.candidates().isEmpty()) {
            start(new WriteControl(true), leastNeeded(), false, this::borrow);
        } else if (wantsOnlyLocal() && !writers.isAnyHung()) {
            startLocal(false);
        } else if (needs.isEmpty()) {
            if (followsReplayCost && local.isWorthTaking() && !problems.isOwnFailing()) {
                shortenReplay();
            }
        } else if (!isWaiting || !execution.isFit()) {
            // If no instance is trusted, this job fails the needs.
            start(WriteControl.inBackground(), leastNeeded(), false, SnapshotJob::freeze);
        }
    }

    /** The job's thread cleans up after itself if the call ever returns. */
    private void abandonIfHung() {
        List<Instance> hung = job == null ? List.of() : job.steps().hungIn(hangNanos);
        if (job == null || hung.isEmpty() || !variants.areSeveral()) {
            return;
        }
        LOG.warn(
                "a snapshot makes no progress, trying another variant: instances={}, millis={}",
                hung,
                TimeUnit.NANOSECONDS.toMillis(hangNanos));
        for (Instance instance : hung) {
            writers.onHung(instance, Objects.requireNonNull(jobThread));
        }
        hangNanos *= 2;
        job.cancel();
        job = null;
        jobThread = null;
        isWaiting = false;
    }

    /** Makes one attempt, after which the writer's failure counts. */
    private SnapshotJob.Draft borrow(SnapshotJob running) throws IOException {
        PeerSnapshots members = isBorrowing ? null : peers;
        isBorrowing = true;
        long index = Math.max(1, Math.max(store.latestIndex(), running.steps().neededIndex()));
        JobResult.Offered source = members == null ? null : members.findSource(index, running::isCancelled);
        if (members == null || source == null) {
            throw new IOException("no instance can write a snapshot, and no member can supply one: "
                    + Objects.toString(writeFailure, "the writer hangs"));
        }
        return running.fetch(members.await(source, index, running::isCancelled));
    }

    /** Whether to call {@link #shortenReplay} when it pays. That depends on time, so tests that count calls turn it off. */
    public synchronized void followReplayCost(boolean isOn) {
        followsReplayCost = isOn;
    }

    /** Attempts an optional local snapshot, unless another job is running. */
    public synchronized void shortenReplay() {
        if (job == null && !isRestoring() && !writers.isAnyHung()) {
            startLocal(true);
        }
    }

    private boolean wantsOnlyLocal() {
        if (needs.isEmpty()) {
            return local.isFullyIncremental() ? schedule.isLocalDue(local.lastWrittenBytes()) : local.isMissing();
        }
        return (local.isFullyIncremental() || local.isMissing())
                && needs.stream().allMatch(Need::mayBeLocal);
    }

    /** Whether the instances are loading a snapshot, or must do so. */
    public boolean isRestoring() {
        return execution.isRestoring()
                || execution.isLoading()
                || execution.release().checkpoints().needsReplay()
                || !execution.feed().isOpen();
    }

    /** Whether this node has no state because its snapshots are damaged, so that it waits for another member's. */
    public boolean lacksGoodCopy() {
        return execution.isUnloaded() && store.unrepairedDamage() != null;
    }

    /** If this node waits for {@link #pause} or {@link #fetch}, the index that it needs; otherwise {@link #NONE}. */
    public synchronized long waitingIndex() {
        return isWaiting && job == null ? leastNeeded() : NONE;
    }

    private long leastNeeded() {
        return needs.stream().mapToLong(this::indexOf).min().orElse(NONE);
    }

    /** The index that a need still asks for, since its last entries may have been truncated. */
    private long indexOf(Need need) {
        return Math.min(need.index(), execution.feed().lastIndex());
    }

    /**
     * Writes a snapshot even if that pauses an instance.
     *
     * @param index an index that the snapshot must include, besides this node's own needs
     * @param areResultsWaiting whether results wait for this instance, so that it should write at full speed
     * @return false if another job is running
     */
    public synchronized boolean pause(long index, boolean areResultsWaiting) {
        long needed = needs.stream().mapToLong(this::indexOf).reduce(Math.max(0, index), Math::max);
        if (execution.isFit() && writers.candidates().isEmpty()) {
            failures++; // so that the leader asks another member
            return false;
        }
        boolean isFree = job == null;
        start(new WriteControl(!areResultsWaiting), needed, true, SnapshotJob::pause);
        return isFree;
    }

    /** Adopts another node's snapshot. Does nothing while another job is running. */
    public synchronized void fetch(SnapshotSource source) {
        start(new WriteControl(true), 0, false, running -> running.fetch(source));
    }

    /** Ends a pause at the state machine's next write. The needs remain. Returns whether there was a pause to end. */
    public synchronized boolean cancelPause() {
        if (job == null || !job.isPausing() || job.isCancelled()) {
            return false;
        }
        job.cancel();
        return true;
    }

    public synchronized boolean isPausing() {
        return job != null && job.isPausing();
    }

    /** Whether no snapshot is needed or in progress, apart from a local one that was not requested. */
    public synchronized boolean isIdle() {
        return (job == null || isJobLocal) && needs.isEmpty();
    }

    /** The number of jobs that have failed since the node started. */
    public synchronized long failures() {
        return failures;
    }

    /** The last entry in the newest snapshot. */
    public EntryId newest() {
        return store.latestEntry();
    }

    /** Like {@link #newest}, but {@link EntryId#NONE} if that snapshot is damaged or does not restore. */
    EntryId newestUnrefused() {
        EntryId newest = newest();
        return store.isRefused(newest) || store.isLatestDamaged() ? EntryId.NONE : newest;
    }

    public Path fileOf(EntryId entry) {
        return store.directory().snapshot(entry).file();
    }

    /**
     * Records what the group's schedule has in store for this node.
     *
     * @param activity the progress text for the time before {@link #pause} or {@link #fetch}
     * @param isAlone whether this node leads, or is about to, and no member could supply its snapshot
     */
    public void onSchedule(String activity, boolean isAlone) {
        waitingFor = activity;
        isLeaderAlone = isAlone;
    }

    /** Whether a snapshot might delay results, because the leader would have to pause its only trusted instance. */
    public boolean mightDelayResults() {
        return isLeaderAlone
                && execution.instances().stream().filter(Instance::isTrusted).count() < 2;
    }

    public CommandProgress progress() {
        SnapshotJob running = job;
        return running != null
                ? running.steps().progress()
                : JobSteps.working(isRestoring() ? "loading the previous snapshot" : waitingFor);
    }

    private void cancelOptional() {
        if (job != null && isJobOptional) {
            job.cancel();
        }
    }

    private void start(WriteControl control, long neededIndex, boolean isPausing, Drafting drafting) {
        cancelOptional();
        if (job != null || isClosed) {
            return;
        }
        SnapshotJob started = new SnapshotJob(
                execution,
                store,
                new JobSteps(execution, states, control, neededIndex),
                writers,
                variants.areSeveral(),
                isPausing);
        startThread(() -> run(started, drafting));
        job = started;
        isJobLocal = false;
        isJobOptional = false;
        schedule.onPortable();
    }

    private void startLocal(boolean isOptional) {
        if (job != null || isClosed) {
            return;
        }
        WriteControl control = isOptional ? WriteControl.inBackground() : new WriteControl(true);
        JobSteps steps = new JobSteps(execution, states, control, leastNeeded());
        startThread(() -> runLocal(steps, isOptional));
        job = new SnapshotJob(execution, store, steps, writers, false, false);
        isJobLocal = true;
        isJobOptional = isOptional;
        if (!isOptional) {
            schedule.onLocal();
        }
    }

    private void startThread(Runnable task) {
        Thread started = Daemons.named("snapshot").newThread(task);
        started.start();
        jobThread = started;
    }

    /** The needs remain after a failure, and then get a portable snapshot. */
    private void runLocal(JobSteps steps, boolean isOptional) {
        try {
            Taken taken = isOptional
                    ? local.tryTake(steps)
                    : local.tryTakeIncremental(steps, store.latestIndex(), store.latestBytes());
            if (isOptional && taken != null) { // a refusal must not postpone the next incremental snapshot
                schedule.onLocal();
            }
            long index = taken == null || isOptional ? NONE : taken.stored().index();
            end(false, need -> need.mayBeLocal() && indexOf(need) <= index)
                    .forEach(need -> need.taken().complete(taken));
        } catch (JobSteps.ObsoleteException e) {
            LOG.debug("local snapshot abandoned: {}", e.getMessage());
            end(false, need -> false);
        }
    }

    private void run(SnapshotJob running, Drafting drafting) {
        try {
            SnapshotJob.Draft draft = drafting.draft(running);
            if (draft == null) {
                end(true, need -> false);
                return;
            }
            Taken taken = publish(running, draft);
            Instance writer = running.writer();
            if (writer != null && variants.areSeveral()) {
                writers.demote(writer); // so that the snapshots have different writers
            }
            problems.onSucceeded(SnapshotProblems.OWN);
            local.onPortable(false);
            onSettled();
            end(false, need -> indexOf(need) <= taken.stored().index())
                    .forEach(need -> need.taken().complete(taken));
        } catch (IOException | RuntimeException | Error e) { // a frozen view runs application code on this thread
            if (running.steps().isUnconfirmed && unconfirmed.incrementAndGet() >= UNCONFIRMED_MAX) {
                onSettled();
                onFailed(new Confirmation.NoMajorityException());
            } else if (running.steps().hasFoundNoEntry) {
                problems.onFailed(SnapshotProblems.OWN, e.getMessage());
                warning.log(LOG, Level.WARN, "missed", "no snapshot yet, will retry: " + e.getMessage());
                end(false, need -> false);
            } else if (e instanceof JobSteps.ObsoleteException || running.isCancelled()) {
                LOG.debug("snapshot abandoned, will retry: {}", e.getMessage());
                end(false, need -> false);
            } else if (tryOtherWriter(running.writer(), e)) {
                end(false, need -> false);
            } else {
                onSettled();
                onFailed(e);
            }
        }
    }

    /** Returns whether another variant, on any node, may succeed where this writer has failed. */
    private boolean tryOtherWriter(@Nullable Instance writer, Throwable failure) {
        boolean isOfStorage = failure instanceof IOError
                || failure instanceof UncheckedIOException
                || DiskFault.isEnvironmental(failure);
        if (writer != null) {
            writers.demote(writer); // a variant can also throw what looks like a disk error
        }
        if (writer == null
                || isOfStorage
                || failure instanceof JobSteps.NothingToTakeException
                || !variants.areSeveral()) {
            return false;
        }
        writers.onFailed(writer);
        writeFailure = failure;
        problems.onFailed(SnapshotProblems.OWN, failure.toString());
        warning.log(
                LOG,
                Level.ERROR,
                "writer " + writer,
                "snapshot failed, trying another variant: instance=" + writer + ", " + failure);
        synchronized (this) {
            if (needs.isEmpty()) { // the leader has ordered it
                var unused = need(execution.feed().committed().index(), false);
            }
        }
        return true;
    }

    private void onSettled() {
        writers.onSettled();
        unconfirmed.set(0);
        writeFailure = null;
        isBorrowing = false;
    }

    private void onFailed(Throwable failure) {
        if (!(failure instanceof JobSteps.NothingToTakeException)) {
            problems.onFailed(SnapshotProblems.OWN, failure.toString());
            local.onPortable(true);
            warning.log(
                    LOG, Level.WARN, "not taken", "snapshot failed, keeping the log until the next one: " + failure);
        }
        if (failure instanceof IOError || failure instanceof UncheckedIOException) {
            local.onDamaged(failure);
        }
        synchronized (this) {
            failures++;
        }
        end(false, need -> true).forEach(need -> need.taken().completeExceptionally(failure));
    }

    /** Ends the job, and removes and returns the needs that it has settled. */
    private synchronized List<Need> end(boolean mustWait, Predicate<Need> isSettled) {
        if (!Thread.currentThread().equals(jobThread)) {
            return List.of(); // it was abandoned
        }
        job = null;
        isWaiting = mustWait;
        List<Need> settled = needs.stream().filter(isSettled).toList();
        needs.removeAll(settled);
        return settled;
    }

    private Taken publish(SnapshotJob running, SnapshotJob.Draft draft) throws IOException {

        Taken taken;
        try {
            // First, so that the node is never left with a local snapshot that this one has made stale.
            if (!writers.isAnyHung()) { // it would hang again
                local.tryTakeIncremental(
                        running.steps(),
                        draft.file().stored().index(),
                        Files.size(draft.file().file()));
            }
            beforeSeal.run();
            var sealed = running.seal(draft);
            synchronized (directoryLock) {
                // A snapshot that is known to restore is better than an untried one of the same entry.
                boolean keepsKnown = retention.wouldReplaceKnown(draft.file());
                SnapshotName stored = keepsKnown ? draft.file().stored() : adopt(draft.file(), sealed);
                taken = new Taken(stored, draft.sequence(), Files.size(stored.file()), false);
            }
        } finally {
            store.discard(draft.file()); // already gone if it was published
        }
        LOG.info(
                "snapshot taken: index={}, sequence={}, bytes={}, source={}",
                taken.stored().index(),
                taken.sequence(),
                taken.sizeBytes(),
                draft.source());
        running.steps().awaitRollbacks();
        compact();
        return taken;
    }

    /** Makes a sealed file one of this node's snapshots.  */
    SnapshotName adopt(SnapshotStore.Temporary file, SnapshotHandle sealed) throws IOException {
        synchronized (directoryLock) {
            if (isClosed) {
                throw new JobSteps.ObsoleteException("the node is shutting down");
            }

            SnapshotName stored = store.publish(file, sealed);
            version.update();
            return stored;
        }
    }

    /** Compacts without waiting for another snapshot, provided that the instances have a state and all snapshots are usable. */
    public void compactAfterStart() {
        try {
            for (SnapshotName snapshot : store.list()) {
                if (store.isRefused(snapshot.entry()) || !SnapshotFile.isIntact(snapshot.file())) {
                    return;
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the snapshots, keeping all of them: {}", e.toString());
            return;
        }
        if (execution.isFit()) {
            compact();
        }
    }

    void compact() {
        try {
            retention.update();
            if (retention.isHolding()) {
                retention.thinOut();
                return;
            }
            synchronized (directoryLock) {
                if (!isClosed) {
                    store.deleteUnusable();
                }
            }
            if (execution.feed().damagedThrough() >= 0 && retention.hasRoom()) {
                return; // the snapshot of a repair must not displace intact files
            }
            List<SnapshotName> all = store.list();
            long keptIndex =
                    all.size() < policy.kept() ? -1 : all.get(policy.kept() - 1).index();
            if (isLogHeldForResults()) {
                keptIndex = Math.min(
                        keptIndex, store.newestIndexBefore(execution.stream().neededFrom()));
            }
            if (keptIndex >= 0) {
                deleteBefore(keptIndex);
            }
        } catch (IOException e) {
            warning.log(LOG, Level.WARN, "not removed", "could not delete old snapshots: " + e);
        }
    }

    /** Whether the log and the snapshots must stay, so that a replay can refill the stored results. */
    private boolean isLogHeldForResults() {
        return execution.stream().needsLog() && retention.hasRoom();
    }

    /** Rereads the snapshots, has the damaged ones replaced, and returns their number. */
    public int scrub(LongConsumer onRead) throws IOException {
        return isRestoring() ? 0 : store.scrub(onRead) + local.scrub(onRead);
    }

    /** Deletes the snapshots before {@code index}, which may hold a losing state, so that no backup starts from them. */
    void deleteSuspect(long index) throws IOException {
        synchronized (directoryLock) {
            if (!isClosed) {
                retention.deleteAll();
                store.deleteBefore(index);
            }
        }
    }

    /** Removes the snapshots before the one at {@code index}, and the log that this one covers. {@link Retention} may keep some. */
    public void deleteBefore(long index) throws IOException {
        synchronized (directoryLock) {
            if (!isClosed) {
                retention.compactBefore(index);
            }
        }
    }

    /** Moves the snapshots before {@code index} to a new directory of the damaged files, and returns it. */
    Path setAsideBefore(long index) throws IOException {
        synchronized (directoryLock) {
            if (isClosed) {
                throw shuttingDown();
            }
            return store.setAsideBefore(index);
        }
    }

    /** Cancels the job, so that shutdown does not wait for it, and fails all needs. Waits only while one is published. */
    public void close() {
        List<Need> failed;
        synchronized (directoryLock) {
            isClosed = true;
            retention.close();
        }
        local.close();
        synchronized (this) {
            if (job != null) {
                job.cancel();
            }
            failed = List.copyOf(needs);
            needs.clear();
        }
        failed.forEach(need -> need.taken().completeExceptionally(shuttingDown()));
    }

    /** After {@link #close}, waits for the cancelled job, which may still create or delete its temporary files. */
    public void awaitJob() throws InterruptedException {
        Thread last = jobThread;
        if (last != null) {
            last.join(STOP_MILLIS);
        }
    }

    private static IOException shuttingDown() {
        return new IOException("the node is shutting down");
    }
}
