package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.ratis.core.base.replica.LocalSnapshot;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.StorageFaults;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides whether a node takes local snapshots, and whether it may restart from one.
 *
 * <p>Each instance writes and restores its own part, so no state passes from one to another. A restart uses it, and so does the rollback of a
 * machine that has opted in.
 * If most of an instance's state is in files that can be shared, the snapshots are <em>incremental</em>. They spare restoring a
 * large state, so they are durable, and follow the configured intervals.
 *
 * <p>An <em>optional</em> snapshot is taken when {@link ReplayCost} justifies it, but only of services and of machines that opt in. An application's own
 * {@code writeSnapshot}, {@code freeze} and {@code digest} can take any time, whatever they took before, and cannot be interrupted.
 * Followers are no exception, because the next failover would wait for them.
 *
 * <p>A local snapshot that is older than the newest portable one is deleted. That puts it under the {@link Eraser}'s schedule.
 *
 * <p>Only the build that wrote a local snapshot may use it. Any other must show that it reproduces the log after the portable
 * snapshot, because backups and new members depend on that.
 *
 * <p>Threading: {@link #tryTake} and {@link #tryTakeIncremental} on a job's thread, and {@link #tryRestore} on the loader's, and a rollback on its instance's.
 * These block. Any thread may call the rest.
 */
public final class LocalSnapshots {

    private static final Logger LOG = LoggerFactory.getLogger(LocalSnapshots.class);
    /** A smaller portable snapshot is written and restored about as quickly as a local one. */
    private static final long PORTABLE_BYTES_MIN = 1 << 20;
    /** The disk space that is left to the log, besides room for the next snapshots. */
    private static final long FREE_BYTES_MIN = 64 << 20;

    private final Execution execution;
    private final SnapshotStore portable;
    private final LocalSnapshotStore store;
    private final IntToLongFunction buildOfVersion;
    private final Conditions conditions;
    private final ReplayCost replay = new ReplayCost(System.nanoTime());
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final AtomicBoolean isDiscarding = new AtomicBoolean();
    /** The index of the portable snapshot for which an incremental one was last attempted in vain. */
    private volatile long refusedIndex = Snapshots.NONE;
    /** The number of instances whose parts are incremental. */
    private volatile int incrementalParts;

    private volatile long lastWrittenBytes;

    /** Whether a state machine has failed to read its own files in a way that causes no rebuild. */
    private volatile boolean isDamaged;

    /**
     * What the node's configuration means for local snapshots.
     *
     * @param storesResults whether the result stream is on disk. Otherwise, only a replay fills it after a restart
     * @param erasesResults whether all stored results may have expired
     * @param allowsOptional false if a snapshot interval is above its default, which is how an operator turns snapshots off
     */
    public record Conditions(boolean storesResults, boolean erasesResults, boolean allowsOptional) {
        public static final Conditions DEFAULT = new Conditions(true, false, true);

        public static Conditions of(NodeConfig config) {
            NodeConfig.Snapshots policy = config.snapshots();
            boolean allowsOptional = policy.everyEntries() <= NodeConfig.Snapshots.DEFAULT.everyEntries()
                    && policy.everyBytes() <= NodeConfig.Snapshots.DEFAULT.everyBytes();
            return new Conditions(config.stream().diskBytes() > 0, policy.erasure() != null, allowsOptional);
        }
    }

    /** {@code buildOfVersion} identifies the builds with which this node's instances execute a version. */
    public LocalSnapshots(
            Execution execution, SnapshotStore portable, IntToLongFunction buildOfVersion, Conditions conditions) {
        this.conditions = conditions;
        this.buildOfVersion = buildOfVersion;
        this.execution = execution;
        this.portable = portable;
        this.store = new LocalSnapshotStore(portable.directory(), portable.identity());
    }

    void open() throws IOException {
        store.open();
        for (Instance instance : execution.instances()) {
            instance.rollBackWith((old, index) -> tryRollBack(instance, old, index));
        }
        incrementalParts = exists() ? execution.instances().size() : 0; // until the restore finds out
    }

    boolean exists() {
        return store.current() != null;
    }

    /** Whether the node has an incremental snapshot, and can expect to take the next one too. */
    private boolean isIncremental() {
        return exists() && incrementalParts > 0 && refusedIndex == Snapshots.NONE;
    }

    /** Whether no instance writes its whole state, so that the cost of a snapshot does not grow with the state. */
    boolean isFullyIncremental() {
        return isIncremental() && incrementalParts == execution.instances().size();
    }

    /** Whether incremental snapshots may stand in for portable ones. Operators of several instances rely on compaction. */
    boolean mayDeferCompaction() {
        return execution.instances().size() == 1;
    }

    /** Whether a large portable snapshot has no local one, and no attempt was made. That is so after a full restore. */
    boolean isMissing() {
        return !exists() && refusedIndex != portable.latestIndex() && isSuitable(portable.latestBytes());
    }

    /** Whether a replay would cost clearly more than a snapshot, as of the last {@link #check}. */
    boolean isWorthTaking() {
        return replay.justifies(expectedBytes()) && (conditions.storesResults() || isIncremental()) && !isInDoubt();
    }

    private boolean mayTakeOptional(StateMachine machine) {
        return conditions.allowsOptional() && LocalPart.isAllowed(machine);
    }

    /** Several instances would all run the application's {@code freeze} at once, and save no portable snapshot by it. */
    private boolean mayTakeIncremental(StateMachine machine) {
        return LocalPart.isAllowed(machine) || (machine instanceof Freezable && mayDeferCompaction());
    }

    private long expectedBytes() {
        return exists() && lastWrittenBytes > 0
                ? lastWrittenBytes
                : portable.latestBytes() * (execution.instances().size() - incrementalParts);
    }

    boolean hasPortableFailed() {
        return store.hasPortableFailed();
    }

    void onPortable(boolean hasFailed) {
        LocalSnapshotDirectory current = store.current();
        if (hasFailed && current != null && incrementalParts == 0) {
            store.discard(current); // the next attempt may need its disk space
        }
        store.onPortable(hasFailed);
    }

    long lastWrittenBytes() {
        return lastWrittenBytes;
    }

    private boolean isSuitable(long portableBytes) {
        return portableBytes >= PORTABLE_BYTES_MIN && !isInDoubt();
    }

    /** A full restore re-executes the log, which may heal a state that has gone wrong. */
    private boolean isInDoubt() {
        return isDamaged
                || !execution.instances().stream().allMatch(Instance::isTrusted)
                || execution.instances().stream().anyMatch(each -> each.faults().storageFault() != null)
                || execution.alarm().count() > 0;
    }

    /**
     * Takes an incremental snapshot to go with a portable one.
     *
     * @return null if the node takes none, or the attempt has failed. It then relies on portable snapshots
     * @throws JobSteps.ObsoleteException if another attempt can succeed
     */
    Snapshots.@Nullable Taken tryTakeIncremental(JobSteps steps, long portableIndex, long portableBytes)
            throws JobSteps.ObsoleteException {
        Snapshots.Taken taken = attempt(steps, () -> {
            incrementalParts = isSuitable(portableBytes) ? countIncremental(steps, portableBytes) : 0;
            if (incrementalParts > 0) {
                return take(steps, portableIndex, this::mayTakeIncremental);
            }
            // A small state gains nothing, but a faulty checkpoint should show before the state has grown.
            return hasOnDiskMachine() && !isInDoubt() ? take(steps, portableIndex, this::mayTakeOptional) : null;
        });
        refusedIndex = taken == null ? portableIndex : Snapshots.NONE;
        return taken;
    }

    private boolean hasOnDiskMachine() {
        return execution.instances().stream().map(Instance::provider).anyMatch(Variants::isOnDisk);
    }

    private int countIncremental(JobSteps steps, long portableBytes) throws IOException {
        int count = 0;
        for (Instance instance : execution.instances()) {
            count += steps.call(instance, replica -> LocalPart.isIncremental(replica, portableBytes)) ? 1 : 0;
        }
        return count;
    }

    /** Takes an optional snapshot, unless the disk is nearly full. Otherwise like {@link #tryTakeIncremental}. */
    Snapshots.@Nullable Taken tryTake(JobSteps steps) throws JobSteps.ObsoleteException {
        replay.onAttempt(System.nanoTime(), 0, 0);
        long neededBytes = FREE_BYTES_MIN + 2 * (expectedBytes() + portable.latestBytes());
        if (isInDoubt() || portable.directory().path().toFile().getUsableSpace() < neededBytes) {
            return null;
        }
        Snapshots.Taken taken = attempt(steps, () -> take(steps, portable.latestIndex(), this::mayTakeOptional));
        if (taken == null) {
            replay.onNotTaken();
        } else {
            replay.onTaken();
        }
        return taken;
    }

    private LocalSnapshotJob.@Nullable Published take(
            JobSteps steps, long portableIndex, Predicate<StateMachine> mayFreeze) throws IOException {
        // With erasure, a restore could not tell lost results from expired ones.
        boolean isDurable = incrementalParts > 0 || hasOnDiskMachine() || conditions.erasesResults();
        var plan = new LocalSnapshotJob.Plan(Math.max(0, portableIndex), mayFreeze, isDurable);
        LocalSnapshotJob job = new LocalSnapshotJob(steps, execution, store, plan);
        try {
            return job.run(buildOfVersion);
        } finally {
            replay.onAttempt(System.nanoTime(), job.pauseNanos(), job.writeNanos());
            if (job.hasExceededCopy()) {
                replay.onTooLarge();
            }
        }
    }

    private interface Attempt {
        LocalSnapshotJob.@Nullable Published run() throws IOException;
    }

    private Snapshots.@Nullable Taken attempt(JobSteps steps, Attempt attempt) throws JobSteps.ObsoleteException {
        LocalSnapshotJob.Published published = null;
        try {
            published = attempt.run();
        } catch (JobSteps.NothingToTakeException e) {
            LOG.debug("no local snapshot: {}", e.getMessage());
        } catch (JobSteps.ObsoleteException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) { // the views run application code on this thread
            if (steps.isCancelled()) {
                throw new JobSteps.ObsoleteException("the snapshot was cancelled");
            }
            warning.log(LOG, Level.WARN, "not taken", "local snapshot failed, so a restart will take longer: " + e);
        }
        if (published == null) {
            return null;
        }
        lastWrittenBytes = published.writtenBytes();
        EntryId entry = published.directory().entry();
        LOG.debug("local snapshot taken: index={}, sequence={}", entry.index(), published.sequence());
        SnapshotName name = new SnapshotName(published.directory().path(), entry.term(), entry.index());
        return new Snapshots.Taken(name, published.sequence(), published.writtenBytes(), true);
    }

    /** Samples the cost of a replay, and deletes the snapshot if it must not be used. Called periodically, except during a restore. */
    void check() {
        LocalSnapshotDirectory current = store.current();
        var slowest = execution.leastAdvanced().progress();
        replay.sample(
                System.nanoTime(),
                slowest.index(),
                slowest.sequence(),
                slowest.index() < execution.feed().lastIndex());
        replay.startFrom(Math.max(
                portable.latestIndex(), current == null ? 0 : current.entry().index()));
        if (current == null) {
            return;
        }
        if (isInDoubt()) {
            discardSoon(current, Level.INFO, "an instance is damaged, quarantined or has diverged");
        } else if (current.entry().index() < portable.latestIndex()) {
            discardSoon(current, Level.DEBUG, "the portable snapshot is newer");
        }
    }

    private void discardSoon(LocalSnapshotDirectory snapshot, Level level, String reason) {
        if (!isDiscarding.getAndSet(true)) {
            Daemons.start("discard-snapshot", () -> {
                if (store.discard(snapshot)) {
                    LOG.atLevel(level).log("deleted the local snapshot because {}", reason);
                }
                isDiscarding.set(false);
            });
        }
    }

    /** The instance's rows or keys could not be read back. No local snapshot may carry them into the next start. */
    void onDamaged(Throwable failure) {
        if (!StorageFaults.isOne(failure)) {
            isDamaged = true;
        }
        distrust("the instance's rows or keys are damaged: " + failure);
    }

    /** Rereads the snapshot, and returns 1 if it was damaged. The next one is then written in full. */
    int scrub(LongConsumer onRead) throws IOException {
        LocalSnapshotDirectory current = store.current();
        Path damaged = current == null ? null : current.findDamaged(onRead);
        if (damaged == null || store.current() != current) { // a replaced one is being deleted
            return 0;
        }
        try {
            portable.directory().damagedFiles().setAside(damaged);
        } finally {
            distrust("a file is damaged: " + damaged);
        }
        return 1;
    }

    /** Deletes the snapshot, if there is one, and warns that the next start needs a full restore. */
    void distrust(String reason) {
        LocalSnapshotDirectory current = store.current();
        if (current != null && store.discard(current)) {
            incrementalParts = 0;
            LOG.warn(
                    "the local snapshot cannot be used, falling back to a full restore: directory={}, {}",
                    current.path(),
                    reason);
        }
    }

    /**
     * Starts the instances from the local snapshot. The log must be open.
     *
     * @param newest the newest portable snapshot, or null if there is none
     * @return null if the caller must restore a portable snapshot instead
     * @throws IOException if the restore was cancelled, or the node is shutting down
     */
    @Nullable
    EntryId tryRestore(@Nullable SnapshotName newest, BooleanSupplier isCancelled) throws IOException {
        LocalSnapshotDirectory current = store.current();
        if (current == null) {
            return null;
        }
        String doubt = doubtAbout(current.entry(), newest == null ? EntryId.NONE : newest.entry());
        if (doubt != null) {
            distrust(doubt);
            return null;
        }
        try {
            current.requireBuild(buildOfVersion);
            int version = versionOf(newest);
            long portableSequence = newest == null ? 0 : SnapshotFile.sequenceOf(newest.file(), portable.identity());
            long portableBytes = portable.latestBytes();
            AtomicInteger incremental = new AtomicInteger();
            new Restore(execution, isCancelled).loadLocal(instance -> replica -> {
                restore(current.ofInstance(instance.ordinal()), version, replica, instance::onTaskStep);
                if (replica.sequence() != portableSequence) { // otherwise a full restore would recompute no result
                    requireResultsThrough(replica.sequence());
                }
                if (portableBytes >= PORTABLE_BYTES_MIN && LocalPart.isIncremental(replica, portableBytes)) {
                    incremental.incrementAndGet();
                }
                return null;
            });
            incrementalParts = incremental.get();
            return current.entry();
        } catch (IOException e) {
            if (isCancelled.getAsBoolean() || execution.mostAdvanced().isEnded()) {
                throw e;
            }
            distrust(DiskFault.describe(e));
            return null;
        }
    }

    private int versionOf(@Nullable SnapshotName newest) throws IOException {
        return newest == null ? portable.identity().specificationVersion() : SnapshotFile.versionOf(newest.file());
    }

    /** Returns one instance's part, if that is a committed state at or before {@code index}. Runs on the instance's thread. */
    private @Nullable Replica tryRollBack(Instance instance, Replica old, long index) {
        LocalSnapshotDirectory current = store.current();
        if (current == null || Builds.isService(instance.provider()) || !LocalPart.isAllowed(old.machine())) {
            return null;
        }
        long portableIndex = portable.latestIndex();
        boolean isUsable = current.entry().index() <= index
                && doubtAbout(current.entry(), portable.latestEntry()) == null
                && !isInDoubt()
                && !old.hasActivatedAfter(current.entry().index())
                && !LocalSnapshotJob.followsDispute(execution, portableIndex);
        if (!isUsable) {
            return null;
        }
        try {
            int version = old.version();
            Replica replica = instance.store().create();
            restore(current.ofInstance(instance.ordinal()), version, replica, instance::onTaskStep);
            return replica;
        } catch (IOException | RuntimeException | Error e) {
            // It may just have been replaced by the next one.
            LOG.info(
                    "cannot roll back to the local snapshot, using the portable one: instance={}, {}",
                    instance,
                    e.toString());
            return null;
        }
    }

    private @Nullable String doubtAbout(EntryId entry, EntryId newest) {
        if (entry.index() < newest.index()) {
            return "the portable snapshot is newer";
        }
        if (execution.release().states().mayBeOutvoted(entry.index())) {
            return "it may have a state that was outvoted";
        }
        // A committed entry may not have reached this node's disk before a power failure.
        boolean isInLog = entry.equals(newest) || execution.feed().termAt(entry.index()) == entry.term();
        return isInLog ? null : "its last entry is not in the log";
    }

    private void restore(LocalSnapshotDirectory directory, int portableVersion, Replica replica, Runnable onStep)
            throws IOException {
        directory.read((version, in) -> {
            if (version != portableVersion) {
                throw new IOException("the node stopped before it had a portable snapshot of the new version");
            }
            DataInputStream watched = new DataInputStream(new WatchedInput(in, bytes -> onStep.run()));
            LocalSnapshot.MachineReader reader = (machine, part) -> restoreMachine(machine, directory, part);
            store.onRestored(LocalSnapshot.restore(replica, version, watched, directory, reader));
        });
        if (!directory.entry().equals(new EntryId(replica.lastTerm(), replica.lastIndex()))) {
            throw new IOException("it has the content of another snapshot: index=" + replica.lastIndex());
        }
    }

    /** Version 1.1 took local snapshots of every machine, even of one that relies on the log and whose snapshots are empty. */
    private void restoreMachine(StateMachine machine, LocalSnapshotDirectory directory, DataInputStream in)
            throws IOException {
        boolean mayBeIncremental = portable.latestBytes() >= PORTABLE_BYTES_MIN && mayTakeIncremental(machine);
        if (!mayBeIncremental && !mayTakeOptional(machine)) {
            throw new IOException("local snapshots are disabled for this state machine or these snapshot intervals");
        }
        LocalPart.restoreMachine(machine, directory, in);
    }

    /** Only a replay can bring back the results that the stream has lost. */
    private void requireResultsThrough(long sequence) throws IOException {
        long stored = execution.stream().foundSequence();
        boolean mayBeEmpty = !conditions.storesResults() || conditions.erasesResults();
        if (stored < sequence && (stored > 0 || !mayBeEmpty)) {
            throw new IOException("it would leave a gap in the result stream, which ends at sequence " + stored);
        }
    }

    void close() {
        store.close();
    }
}
