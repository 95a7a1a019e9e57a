package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.CheckpointMismatch;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.node.instance.VersionedReplicas.Build;
import io.dsfm.ratis.node.log.EntryFeed;
import io.dsfm.ratis.node.log.LogPins;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.ratis.version.TrialFile;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The dry run of one instance's switch to another build. It rebuilds a copy of the state from the newest snapshot and
 * the committed log, so the instance never pauses for it.
 *
 * <p>If the new build executes the active version, the copy runs on that build. It can stay as a standby that follows
 * the log until the instance takes it at the activation entry. Otherwise the copy is converted, to
 * test and time the conversion.
 *
 * <p>Threading: a dedicated thread. The copy changes hands under {@code executing}.
 */
public final class VersionTrial {

    private static final Logger LOG = LoggerFactory.getLogger(VersionTrial.class);

    /** How long a standby waits for the activation, in case the command that asked for it has died. */
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(15);
    /** A trial that makes no headway for this long is stuck, or too slow for the load. */
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Short, because results wait while a standby executes the entries that it has missed. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final VersionedReplicas live;
    private final VersionedReplicas copies;
    private final Build target;
    private final Request request;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final ReentrantLock executing = new ReentrantLock(true);

    private volatile boolean isEnded;
    private volatile boolean shouldKeep;
    private volatile long renewedNanos;
    private volatile long steppedNanos = System.nanoTime();
    private volatile String phase = "restoring a copy of the state";
    /** The caught-up copy, while it can be taken. */
    private @Nullable Replica standby;

    private boolean isTaken;

    /**
     * What to try.
     *
     * @param shouldKeep whether a standby stays for the activation
     * @param scratch a directory with room for a snapshot
     */
    public record Request(int version, boolean shouldKeep, EntryFeed feed, Path scratch) {}

    /**
     * A successful trial.
     *
     * @param isStandby whether the switch needs no conversion
     * @param pauseNanos how long the conversion is expected to take
     */
    public record Result(boolean isStandby, long pauseNanos) {}

    /** A machine that has executed the activation entry, and the store that runs it. */
    record Standby(StateMachine machine, BuildStore store) {}

    private VersionTrial(VersionedReplicas live, Build target, Request request) {
        this.live = live;
        this.copies = live.copy(target);
        this.target = target;
        this.request = request;
        this.shouldKeep = request.shouldKeep();
    }

    static VersionTrial start(VersionedReplicas live, Build target, Request request) {
        VersionTrial trial = new VersionTrial(live, target, request);
        Daemons.start("try-version", trial::run);
        return trial;
    }

    /** Returns the result, which fails with the reason if the instance could not switch. */
    public CompletableFuture<Result> result() {
        return result;
    }

    /** Returns what the trial is doing. */
    public String phase() {
        return phase;
    }

    /** Whether the trial has read or written some of the state, or executed an entry, within the last minute. */
    public boolean isAdvancing() {
        return System.nanoTime() - steppedNanos < PATIENCE_NANOS;
    }

    /** Lets a repeated request share this trial. Returns false if the trial is over or has another version. */
    boolean tryRenew(Request again) {
        if (isEnded || again.version() != request.version()) {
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
        Result converted = null;
        Throwable failure = null;
        try {
            converted = tryOut();
        } catch (Throwable e) { // whatever the application throws, including OutOfMemoryError
            failure = e;
            if (result.isDone() && !isEnded) {
                LOG.warn("the standby of version {} failed: {}", request.version(), e.toString());
            }
        }
        dispose();
        if (failure != null) {
            result.completeExceptionally(failure);
        } else if (converted != null) {
            result.complete(converted);
        }
    }

    private void dispose() {
        executing.lock();
        try {
            isEnded = true;
            standby = null;
            if (!isTaken) {
                copies.dispose();
            }
        } finally {
            executing.unlock();
        }
    }

    /** Returns the result of a conversion, or null after serving as a standby. */
    private @Nullable Result tryOut() throws IOException {
        try (TrialFile file = new TrialFile(request.scratch(), this::onStep)) {
            return copyState(file) ? convert(file) : null;
        }
    }

    /**
     * Builds the copy, and returns whether it needs a conversion. It is then written to the file and dropped, so that
     * the heap never holds three states.
     */
    private boolean copyState(TrialFile file) throws IOException {
        Replica copy;
        try (LogPins.Pin pin = request.feed().pins().pin()) {
            copy = copies.restore(request.feed().committed().index(), in -> TrialFile.watch(in, this::onStep));
            phase = "catching up with the log";
            catchUp(copy, pin);
        }
        if (copies.canSwitchInPlace(copy.version(), request.version())) {
            follow(copy);
            return false;
        }
        phase = "writing the copy";
        file.write(copy.machine(), copy.version());
        copies.running().dispose();
        return true;
    }

    private Result convert(TrialFile file) throws IOException {
        phase = "converting the copy";
        BuildStore next = copies.of(target);
        file.restore(target.provider(), next.machine(request.version()), request.version());
        next.machine(request.version()); // drops the state, but keeps a host process warm for the switch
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
        while (executeNext(copy, request.feed().committed().index())) {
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
                        && executeNext(copy, request.feed().committed().index());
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
            return new Standby(copy.machine(), copies.running());
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot use the standby of version {}, transferring the state instead: {}", version, e.toString());
            return null;
        } finally {
            executing.unlock();
        }
    }
}
