package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.application.version.Handover;
import io.dsfm.ratis.application.version.TrialFile;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.Transferable.Takeover;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dry run of one instance's switch to another build, during which the instance keeps executing. There are three
 * cases:
 *
 * <ul>
 *   <li>The new build executes the active version. It restores a copy of the state, and can stay as a standby that
 *       follows the log until the instance takes it at the activation entry.
 *   <li>The new build can take over the live state. It is warmed up and asked for its plan, and an empty machine of it
 *       can stay for the activation. Only a migration needs a copy of the state, on which it is tested and timed.
 *   <li>Otherwise, a copy is converted, to test and time the conversion.
 * </ul>
 *
 * <p>A copy is rebuilt from the newest snapshot and the committed log. It runs beside the instance, and so needs its own
 * classes. If those cannot be initialized twice, the instance pauses to write its state instead, which is then converted.
 *
 * <p>Threading: a dedicated thread. The copy and the prepared machine change hands under {@code executing}.
 */
public final class VersionTrial {

    private static final Logger LOG = LoggerFactory.getLogger(VersionTrial.class);

    /** How long a standby waits for the activation, in case the command that asked for it has died. */
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** A trial that makes no headway for this long is stuck, or too slow for the load. */
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** After this long without a step, the phase names the application's method. */
    private static final long STALL_SECONDS = 5;
    /** Short, because results wait while a standby executes the entries that it has missed. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Instance instance;
    private final VersionedReplicas live;
    private final int from;
    private final VersionedReplicas copies;
    private final Build target;
    private final Request request;
    private final Thread thread = Daemons.named("try-version").newThread(this::run);
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final ReentrantLock executing = new ReentrantLock(true);

    private volatile boolean isEnded;
    private volatile boolean shouldKeep;
    private volatile boolean isOffered;
    private volatile long renewedNanos;
    private volatile long steppedNanos = System.nanoTime();
    private volatile String phase = "starting";
    private volatile @Nullable List<String> warnings;
    /** The caught-up copy, while it can be taken. */
    private @Nullable Replica standby;

    /** An empty machine of the new build. It belongs to the trial's thread until it is offered. */
    private @Nullable StateMachine prepared;

    private boolean isTaken;

    /**
     * What to try.
     *
     * @param shouldKeep whether a standby or a prepared machine stays for the activation
     * @param finalIndex how far a copy may execute the log, since it cannot roll back
     * @param scratch a directory with room for a snapshot
     */
    public record Request(
            int version,
            DeployedJars jars,
            boolean shouldKeep,
            EntryFeed feed,
            LongSupplier finalIndex,
            Path scratch) {}

    /**
     * A successful trial.
     *
     * @param isStandby whether the new build takes over without a conversion or migration
     * @param pauseNanos how long the conversion or migration is expected to take
     */
    public record Result(boolean isStandby, long pauseNanos) {}

    /** A machine that has executed the activation entry, and the store that runs it. */
    record Standby(StateMachine machine, BuildStore store) {}

    VersionTrial(Instance instance, VersionedReplicas live, int from, Build target, Request request) {
        this.instance = instance;
        this.from = from;
        this.live = live;
        this.copies = live.copy(target);
        this.target = target;
        this.request = request;
        this.shouldKeep = request.shouldKeep();
    }

    void start() {
        thread.start();
    }

    /** Returns the result, which fails with the reason if the instance could not switch. */
    public CompletableFuture<Result> result() {
        return result;
    }

    /** Returns the new build's {@linkplain Transferable#warnings warnings}, if it could inspect the state. */
    public Optional<List<String>> warnings() {
        return Optional.ofNullable(warnings);
    }

    /** Lets a machine of the new build inspect the state of {@code owner}. The caller must own both. */
    private void inspect(StateMachine next, StateMachine owner) {
        Transferable reader = JarMachine.transferable(next);
        Transferable source = JarMachine.transferable(owner);
        if (reader != null && source != null) {
            warnings = reader.warnings(source.state());
        }
    }

    public String phase() {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - steppedNanos);
        return seconds < STALL_SECONDS
                ? phase
                : phase + ", for " + seconds + " s in one call: method=" + Fault.methodOnStack(Fault.stackOf(thread));
    }

    /** Whether the trial has read or written some of the state, or executed an entry, within the last minute. */
    public boolean isAdvancing() {
        return System.nanoTime() - steppedNanos < PATIENCE_NANOS;
    }

    /** Lets a repeated request share this trial. Returns false if the trial is over or has another version. */
    boolean tryRenew(Request again) {
        // The duration of a migration depends on the state, so it is measured again.
        boolean isTimed = result.isDone()
                && !result.isCompletedExceptionally()
                && !result.join().isStandby();
        if (isEnded || isTimed || again.version() != request.version()) {
            return false;
        }
        renewedNanos = System.nanoTime();
        shouldKeep = again.shouldKeep();
        return true;
    }

    /** Stops the trial without waiting for it. */
    void end() {
        isEnded = true;
        copies.close();
    }

    private void run() {
        try {
            Result converted = tryOut();
            dispose();
            result.complete(converted); // unless it was reported before the wait for the activation
        } catch (Throwable e) { // whatever the application throws, including OutOfMemoryError
            if (result.isDone() && !isEnded) {
                LOG.warn("the standby of version {} failed: {}", request.version(), e.toString());
            }
            dispose();
            result.completeExceptionally(e);
        }
    }

    private void dispose() {
        executing.lock();
        try {
            isEnded = true;
            standby = null;
            Machines.close(prepared);
            prepared = null;
            if (!isTaken) {
                copies.dispose();
            }
        } finally {
            executing.unlock();
        }
    }

    private Result tryOut() throws IOException {
        try {
            return tryBesideInstance();
        } catch (IOException | RuntimeException | IsolationError e) {
            if (!IsolationError.isCauseOf(e) || Builds.executes(target.provider(), from)) {
                throw e;
            }
            LOG.warn(
                    "cannot run a copy of version {}, so the instance pauses to write its state: {}",
                    from,
                    e.toString());
            copies.closeLatest();
            return convertLiveState();
        }
    }

    private Result convertLiveState() throws IOException {
        phase = "writing the state";
        try (TrialFile file = new TrialFile(request.scratch(), this::onStep)) {
            CompletableFuture<?> written = instance.execute(replica -> {
                if (!instance.isTrusted() || replica.version() != from) {
                    throw new IOException("the instance is quarantined, or has changed its version; try again");
                }
                file.write(replica.machine(), from);
                return true;
            });
            while (!written.isDone()) {
                if (isEnded) {
                    throw new IOException("the trial was cancelled");
                }
                LockSupport.parkNanos(this, POLL_NANOS);
            }
            written.join();
            return convert(file);
        }
    }

    private Result tryBesideInstance() throws IOException {
        boolean mayHandOver = live.of(from).isTransferable()
                && target.profile().process() == null
                && !Builds.executes(target.provider(), from);
        if (mayHandOver) {
            phase = "warming up the new version";
            // A service's constructor also runs beside its calls for a long query, so an empty one needs no classes of
            // its own.
            BuildStore running = live.of(from);
            BuildStore source = Variants.isFromSource(running.provider()) ? running : copies.of(running.build());
            new BuildWarmUp(request.feed(), request.finalIndex().getAsLong(), live.outputBytesMax(), this::onStep)
                    .run(source, from, copies.of(target), request.version());
            prepared = copies.of(target).machine(request.version());
            Variants.preload(prepared, live.of(from).provider());
            Takeover takeover = planOnInstance(prepared);
            if (takeover != Takeover.UNSUPPORTED) {
                Result planned = takeover == Takeover.INSTANT ? new Result(true, 0) : migrateCopy();
                if (shouldKeep) {
                    awaitActivation(planned);
                }
                return planned;
            }
        }
        try (TrialFile file = new TrialFile(request.scratch(), this::onStep)) {
            return copyState(file) ? convert(file) : new Result(true, 0);
        }
    }

    /** Asks for the machine's plan between two of the instance's entries. The machine may remember what it has checked. */
    private Takeover planOnInstance(StateMachine machine) throws IOException {
        phase = "checking the state";
        AtomicBoolean isClaimed = new AtomicBoolean();
        CompletableFuture<Takeover> plan = instance.execute(replica -> {
            // The state of a quarantined instance says nothing, so the trial falls back to a copy.
            boolean isUsable = !isClaimed.getAndSet(true) && instance.isTrusted() && replica.version() == from;
            Takeover takeover = isUsable
                    ? Handover.plan(replica.machine(), from, target.provider(), machine)
                    : Takeover.UNSUPPORTED;
            if (takeover == Takeover.INSTANT) {
                inspect(machine, replica.machine());
            }
            return takeover;
        });
        try {
            while (!plan.isDone()) {
                if ((isEnded || !instance.isTrusted()) && !isClaimed.getAndSet(true)) {
                    onStep();
                    return Takeover.UNSUPPORTED;
                }
                LockSupport.parkNanos(this, POLL_NANOS);
            }
            return plan.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException refusal ? refusal : new IOException(e.getCause());
        }
    }

    private Result migrateCopy() throws IOException {
        Replica copy = restoreCopy();
        phase = "migrating the copy";
        StateMachine machine = copies.of(target).machine(request.version());
        try {
            long startNanos = System.nanoTime();
            Handover.run(copy.machine(), copy.version(), target.provider(), machine, request.version());
            Result timed = new Result(false, System.nanoTime() - startNanos);
            inspect(machine, machine);
            return timed;
        } finally {
            Machines.close(machine);
            copies.closeLatest();
        }
    }

    /** Reports the result, and offers the prepared machine until the trial ends. */
    private void awaitActivation(Result planned) {
        isOffered = true;
        renewedNanos = System.nanoTime();
        result.complete(planned);
        while (!isEnded && shouldKeep && System.nanoTime() - renewedNanos < KEEP_NANOS) {
            LockSupport.parkNanos(this, IDLE_NANOS);
        }
    }

    /** Returns the prepared machine if it is for this switch, and otherwise null. Called on the instance's thread. */
    @Nullable
    StateMachine takePrepared(int present, int version) {
        if (!isOffered || present != from || version != request.version()) {
            return null;
        }
        executing.lock();
        try {
            StateMachine machine = prepared;
            prepared = null;
            return machine;
        } finally {
            executing.unlock();
        }
    }

    private Replica restoreCopy() throws IOException {
        phase = "restoring a copy of the state";
        try (LogPins.Pin pin = request.feed().pins().pin()) {
            Replica copy = copies.restore(request.feed().committed().index(), in -> TrialFile.watch(in, this::onStep));
            phase = "catching up with the log";
            catchUp(copy, pin);
            return copy;
        }
    }

    /**
     * Builds the copy, and returns whether it needs a conversion. It is then written to the file and dropped, so that
     * the heap never holds three states.
     */
    private boolean copyState(TrialFile file) throws IOException {
        Replica copy = restoreCopy();
        if (copies.canSwitchInPlace(copy.version(), request.version())) {
            follow(copy);
            return false;
        }
        phase = "writing the copy";
        file.write(copy.machine(), copy.version());
        copies.closeLatest();
        copies.running().dispose();
        return true;
    }

    private Result convert(TrialFile file) throws IOException {
        phase = "converting the copy";
        BuildStore next = copies.of(target);
        StateMachine machine = next.machine(request.version());
        try {
            file.restore(target.provider(), machine, request.version());
            inspect(machine, machine);
        } finally {
            Machines.close(machine);
        }
        if (target.profile().process() != null) {
            next.machine(request.version()); // drops the state, but keeps the host process warm for the switch
        }
        live.of(target).adoptIfUnused(next);
        return new Result(false, file.elapsedNanos());
    }

    private void onStep() throws IOException {
        if (isEnded) {
            throw new IOException("the trial was cancelled");
        }
        steppedNanos = System.nanoTime();
    }

    private void catchUp(Replica copy, LogPins.Pin pin) throws IOException {
        long leastLag = Long.MAX_VALUE;
        long gainedNanos = System.nanoTime();
        while (executeNext(copy, request.finalIndex().getAsLong())) {
            onStep();
            pin.moveTo(copy.lastIndex());
            long lag = request.feed().committed().index() - copy.lastIndex();
            if (lag < leastLag) {
                leastLag = lag;
                gainedNanos = System.nanoTime();
            } else if (System.nanoTime() - gainedNanos > PATIENCE_NANOS) {
                throw new IOException("the copy of the state cannot catch up with the log; try again under less load");
            }
        }
    }

    /** Executes the next entry up to {@code throughIndex}, and returns whether there was one. */
    private boolean executeNext(Replica copy, long throughIndex) throws IOException {
        InputBatch batch = copy.lastIndex() < throughIndex ? request.feed().read(copy.lastIndex(), throughIndex) : null;
        if (batch == null) {
            return false;
        }
        CheckpointMismatch mismatch = copy.execute(batch, outcome -> {});
        if (mismatch != null) {
            throw new IOException(copies.build().profile().label() + " does not reproduce the results of version "
                    + copy.version() + " up to sequence " + mismatch.sequence());
        }
        return true;
    }

    private void follow(Replica copy) throws IOException {
        renewedNanos = System.nanoTime();
        while (!isEnded) {
            boolean isBusy;
            executing.lock();
            try {
                standby = null; // stays null if the entry fails
                // After the activation entry, wait for the instance to get there.
                isBusy = !isEnded
                        && copy.version() != request.version()
                        && executeNext(copy, request.finalIndex().getAsLong());
                standby = copy;
            } finally {
                executing.unlock();
            }
            if (!isBusy) {
                result.complete(new Result(true, 0));
                LockSupport.parkNanos(this, POLL_NANOS);
            }
            if (result.isDone() && (!shouldKeep || System.nanoTime() - renewedNanos > KEEP_NANOS)) {
                return;
            }
        }
        throw new IOException("the trial was cancelled");
    }

    /**
     * Ends the trial, and returns its standby if that has the instance's state at the activation entry. Called on the
     * instance's thread.
     */
    @Nullable
    Standby take(int version, EntryId activation, long chainDigest) {
        executing.lock();
        try {
            isEnded = true;
            Replica copy = standby;
            standby = null;
            if (copy == null || version != request.version()) {
                copies.close();
                return null;
            }
            boolean isBehind = true;
            while (isBehind) {
                isBehind = executeNext(copy, activation.index());
            }
            // An equal term at this index means an equal log before it, even if there has been a truncation.
            isTaken = activation.equals(new EntryId(copy.lastTerm(), copy.lastIndex()))
                    && copy.version() == version
                    && copy.chainDigest() == chainDigest;
            if (!isTaken) {
                throw new IOException("its outputs or its log differ from the instance's");
            }
            copies.forgetLatest();
            return new Standby(copy.machine(), copies.running());
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot use the standby of version {}, transferring the state instead: {}", version, e.toString());
            return null;
        } finally {
            executing.unlock();
        }
    }

    Build target() {
        return target;
    }
}
