package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.node.group.state.StatePoll;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that every snapshot job takes: it reaches an instance's state, and waits until that state is committed.
 *
 * <p>Instances execute speculatively, but a snapshot must contain only committed entries. It may therefore be published
 * only when its last entry and the checkpoint of its results are committed, all trusted instances agree up to that
 * entry, and no dispute is open. A portable snapshot also needs a
 * majority's confirmation. For a local one, it is enough that no instance contradicts it.
 *
 * <p>Threading: a dedicated thread runs the job and blocks in it. Any thread may cancel it or ask for its progress.
 */
final class JobSteps {

    private static final Logger LOG = LoggerFactory.getLogger(JobSteps.class);

    /** Copying this many bytes of sessions and timers takes a few milliseconds, which results can wait. */
    static final int COPY_BYTES_MAX = 2 << 20;

    /** Bounds the wait for the result stream, which may have dropped a result. */
    private static final long STREAM_NANOS = 200_000_000L;

    private static final long CHECK_MILLIS = 5;

    private final Execution execution;
    private final @Nullable StateProtocol states;
    private final WriteControl control;
    private final long neededIndex;

    /** The instances whose application code is running for this job. */
    private final Set<Instance> called = ConcurrentHashMap.newKeySet();

    private final AtomicLong steps = new AtomicLong();
    private final Headway headway = new Headway();

    /** Whether the state was written, but got no majority. */
    volatile boolean isUnconfirmed;

    /** Whether the job has ended because it could not agree with the voters on an entry. */
    volatile boolean hasFoundNoEntry;

    private volatile Supplier<CommandProgress> progress = () -> working("starting a snapshot");

    /** The attempt has been overtaken by events. Nothing is wrong with this node, and another attempt can succeed. */
    static final class ObsoleteException extends IOException {

        private static final long serialVersionUID = 1;

        ObsoleteException(String message) {
            super(message);
        }
    }

    /** No snapshot is possible right now. Not counted as a failure. */
    static final class NothingToTakeException extends IOException {

        private static final long serialVersionUID = 1;

        NothingToTakeException(String message) {
            super(message);
        }
    }

    /** Whether a captured state may be published. */
    enum Validity {
        PENDING,
        VALID,
        INVALID
    }

    /** The point at which an instance's state was captured. */
    record Origin(EntryId entry, int version, long sequence, long position, Supplier<Validity> validity) {}

    /** The snapshot must include {@code neededIndex}, unless the log ends before it. */
    JobSteps(Execution execution, @Nullable StateProtocol states, WriteControl control, long neededIndex) {
        this.execution = execution;
        this.states = states;
        this.control = control;
        this.neededIndex = neededIndex;
    }

    WriteControl control() {
        return control;
    }

    CommandProgress progress() {
        return progress.get();
    }

    void report(Supplier<String> activity) {
        progress = () -> working(activity.get());
    }

    boolean isCancelled() {
        return control.isCancelled();
    }

    long neededIndex() {
        return Math.min(neededIndex, execution.feed().lastIndex());
    }

    interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs application code, for which {@link #hungIn} may blame the instance. */
    <T, E extends Exception> T inCodeOf(Instance instance, Work<T, E> work) throws E {
        onStep();
        called.add(instance);
        try {
            return work.run();
        } finally {
            called.remove(instance);
        }
    }

    void onStep() {
        steps.setOpaque(steps.getOpaque() + 1); // runs for each read, and only a change matters
    }

    /** Returns for how long the job has read and written nothing. One thread at a time calls it periodically. */
    long idleNanos() {
        return headway.idleNanos(steps.get() + control.bytes(), System.nanoTime());
    }

    /** Returns the instances whose code has read and written nothing for this long. One thread calls it periodically. */
    List<Instance> hungIn(long hangNanos) {
        List<Instance> running = List.copyOf(called); // read before the steps
        long idleNanos = idleNanos();
        if (idleNanos == 0) {
            running.forEach(Instance::onTaskStep);
        }
        return idleNanos > hangNanos ? running : List.of();
    }

    /** Describes a state that stays with its instance. Call it on the instance's thread, before the snapshot takes its digest. */
    Origin origin(Instance instance, Replica replica) throws IOException {
        return origin(instance, replica, compare(instance, StatePoint.of(replica, false)));
    }

    Origin origin(Instance instance, Replica replica, Supplier<Validity> comparison) throws IOException {
        if (replica.lastIndex() == 0 || replica.isSuspended()) {
            throw new ObsoleteException("the instance is in the initial state, or in the middle of an entry");
        }
        // If the instance has a rollback pending, this value keeps the snapshot from being published.
        long truncations = execution.feed().truncationsUndoneBy(instance.ordinal());
        // Read second: a restore counts as a truncation before the instance has given up its old state.
        if (execution.isLoading()) {
            throw new ObsoleteException("the instance's state is being replaced");
        }
        long rebuilds = instance.rebuilds();
        return new Origin(
                new EntryId(replica.lastTerm(), replica.lastIndex()),
                replica.version(),
                replica.sequence(),
                replica.position(),
                () -> execution.feed().truncations() == truncations
                                && instance.life().keepsState()
                                && instance.rebuilds() == rebuilds
                        ? comparison.get()
                        : Validity.INVALID);
    }

    /** The comparison starts with the digest that the snapshot takes anyway, because a second one could be slow. */
    private Supplier<Validity> compare(Instance instance, StatePoint point) {
        StateProtocol protocol = states;
        if (protocol == null) {
            return () -> Validity.VALID;
        }
        CompletableFuture<@Nullable StatePoll> started =
                instance.samples.nextDigest().thenApply(taken -> taken.equals(point) ? protocol.compare(point) : null);

        return () -> {
            StatePoll poll = started.getNow(null);
            if (poll != null
                    && (!poll.isComplete()
                            || execution.release().states().hold().isDispute())) {
                return Validity.PENDING;
            }
            return poll != null && poll.supports(instance.ordinal()) ? Validity.VALID : Validity.INVALID;
        };
    }

    /** Returns null only in tests without a group. */
    @Nullable
    StateProtocol states() {
        return states;
    }

    /**
     * Releases a view. The instance runs its tasks in order, so this precedes the next freeze.
     *
     * @param owner the thread that froze the view
     */
    void release(Instance instance, Thread owner, Runnable release) throws IOException {
        CompletableFuture<Boolean> released = instance.execute(replica -> {
            releaseAfter(owner, release);
            return true;
        });
        inCodeOf(instance, () -> await(released, () -> instance.isEnded() || !instance.isTrusted()));
    }

    /** If the instance has abandoned the thread that froze the view, that thread may still be in the machine. */
    private static void releaseAfter(Thread owner, Runnable release) {
        if (owner.equals(Thread.currentThread())) {
            release.run();
            return;
        }
        Daemons.start("release-view", () -> {
            try {
                owner.join();
                release.run();
            } catch (InterruptedException | RuntimeException e) {
                LOG.warn("cannot release the view of an abandoned instance: {}", e.toString());
            }
        });
    }

    /** Waits until a state with this last entry, input and outcome may be published. The results are not yet fsynced. */
    void awaitCommitted(long index, long sequence, long position, Supplier<Validity> validity) throws IOException {
        progress = () -> waiting(
                "waiting until the snapshot's last entry is committed and executed",
                Math.max(0, index - execution.feed().committed().index()) + Math.max(0, index - leastExecuted()));
        while (true) {
            boolean isCommitted = execution.feed().committed().index() >= index
                    && leastExecuted() >= index
                    && execution.release().comparedPosition() >= position
                    && execution.release().checkpoints().finalSequence() >= sequence
                    && !execution.release().doubtsState();
            requireNoHalt();
            // Checked second: the entry that was committed may have replaced the snapshot's.
            Validity now = validity.get();
            if (now == Validity.INVALID
                    || execution.release().checkpoints().needsReplay()
                    || !execution.feed().isOpen()) {
                throw new ObsoleteException("its entries were truncated, or its instance was contradicted or restored");
            }
            if (isCommitted && now == Validity.VALID) {
                break;
            }
            sleep();
        }
        // Restarting from a snapshot that is newer than the stored results would leave a gap in the stream.
        long sinceNanos = System.nanoTime();
        while (!execution.stream().isStored(sequence) && System.nanoTime() - sinceNanos < STREAM_NANOS) {
            sleep();
        }
    }

    private long leastExecuted() {
        return execution.instances().stream()
                .filter(Instance::isTrusted)
                .mapToLong(instance -> instance.progress().index())
                .min()
                .orElse(0);
    }

    /** Waits until each trusted instance is between two entries, and so is not restoring an older snapshot. */
    void awaitRollbacks() {
        for (Instance instance : execution.instances()) {
            long sinceNanos = System.nanoTime();
            try {
                await(
                        instance.execute(replica -> true),
                        () -> !instance.isTrusted()
                                || isCancelled()
                                || System.nanoTime() - sinceNanos
                                        > execution.release().stallNanos());
            } catch (IOException e) {
                // It is not trusted, or it hangs. An instance that loses its snapshot starts again with the newer one.
            }
        }
    }

    private void requireNoHalt() throws NothingToTakeException {
        if (Wait.isHalt(execution.release().problem())
                || execution.release().states().hold().refusesRequests()) {
            throw new NothingToTakeException("the state is disputed; see 'dsfm dispute'");
        }
    }

    void requireState() throws NothingToTakeException {
        requireNoHalt();
        if (!execution.isFit()) {
            throw new NothingToTakeException("this node has no healthy instance");
        }
        if (execution.feed().lastIndex() == 0) {
            throw new NothingToTakeException("no entry has been executed yet");
        }
    }

    /** Waits until the chosen instance has executed the needed entries, and returns it. */
    Instance awaitExecuted(Supplier<Instance> choice) throws IOException {
        while (true) {
            requireState();
            Instance instance = choice.get();
            long behind = neededIndex() - instance.progress().index();
            if (!instance.isTrusted()) {
                throw new ObsoleteException("the instance was quarantined");
            }
            if (behind <= 0) {
                return instance;
            }
            progress = () -> waiting("catching up before the snapshot: " + behind + " entries behind", behind);
            sleep();
        }
    }

    /** Runs a task on an instance. Withdraws the task if the instance, which may be hung, is quarantined first. */
    <T> T call(Instance instance, Instance.Task<T> task) throws IOException {
        return inCodeOf(instance, start(instance, 0, task)::await);
    }

    /** A task that an instance has been given. */
    interface Call<T> {
        T await() throws IOException;
    }

    /** Starts a {@link #call} that runs once the instance has executed {@code index}. A truncation or a halt may withdraw it. */
    <T> Call<T> start(Instance instance, long index, Instance.Task<T> task) {
        return start(instance, index, () -> index > execution.feed().lastIndex(), task);
    }

    <T> Call<T> start(Instance instance, long index, BooleanSupplier isLogShort, Instance.Task<T> task) {
        AtomicBoolean isClaimed = new AtomicBoolean();
        CompletableFuture<T> result = instance.execute(index, replica -> {
            if (isClaimed.getAndSet(true)) {
                throw new ObsoleteException("withdrawn");
            }
            return inCodeOf(instance, () -> task.run(replica));
        });
        BooleanSupplier isOutOfReach = () -> index > instance.progress().index()
                && (isLogShort.getAsBoolean() || Wait.isHalt(execution.release().problem()));
        BooleanSupplier isUnwanted = () -> !instance.isTrusted() || isCancelled() || isOutOfReach.getAsBoolean();
        return () -> await(result, () -> instance.isEnded() || isUnwanted.getAsBoolean() && !isClaimed.getAndSet(true));
    }

    static <T> T await(CompletableFuture<T> result, BooleanSupplier isPointless) throws IOException {
        while (true) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (isPointless.getAsBoolean()) {
                    throw new ObsoleteException("the instance was quarantined or stopped");
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause
                        ? cause
                        : new IOException(String.valueOf(e.getCause()), e.getCause());
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
    }

    void sleep() throws IOException {
        if (isCancelled()) {
            throw new ObsoleteException("the snapshot was cancelled");
        }
        try {
            Thread.sleep(CHECK_MILLIS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while taking a snapshot");
    }

    static CommandProgress working(String activity) {
        return CommandProgress.newBuilder().setActivity(activity).build();
    }

    private static CommandProgress waiting(String activity, long remaining) {
        return working(activity).toBuilder().setRemaining(remaining).build();
    }
}
