package io.dsfm.ratis.node.request.input;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.LogWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders inputs around application version changes, so that the log states which version executes each input.
 *
 * <p>The leader writes a marker with the running version before the first input of its term, and after each
 * activation. It can write a marker or an activation only once an instance has executed the whole log, because only
 * then is the version known. Inputs wait until then.
 *
 * <p>Threading: the input path's duty cycle; any thread may call {@link #request} and {@link #needsWakeUp}.
 */
final class VersionBarrier {

    /** Short, because client inputs are blocked while a change waits. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A requested version change. {@code committed} completes with its entry's index. */
    private record Activation(int version, long jar, long askedNanos, CompletableFuture<Long> committed) {

        void onAppended(LogWriter.Appended appended) {
            switch (appended.fate()) {
                case COMMITTED -> committed.complete(appended.index());
                case REFUSED -> fail(RefusalReason.BUSY, "the version change was not appended to the log");
                default ->
                    fail(
                            RefusalReason.NOT_LEADER,
                            "this node lost leadership, so the outcome of the version change is unknown");
            }
        }

        void fail(RefusalReason reason, String why) {
            committed.completeExceptionally(new RefusedException(reason, why));
        }
    }

    private final ExecutionView execution;
    private final LongSupplier nanoClock;
    /** The requested change, which is appended before anything else. */
    private final AtomicReference<@Nullable Activation> requested = new AtomicReference<>();
    /** The last term in which a marker was written. */
    private long markedTerm = -1;
    /** Whether an activation has been appended, but not yet the marker that says whether it took effect. */
    private boolean isOutcomeUnmarked;
    /** Whether a marker is due and waits for execution to catch up. */
    private volatile boolean isBlocked;

    VersionBarrier(ExecutionView execution, LongSupplier nanoClock) {
        this.execution = execution;
        this.nanoClock = nanoClock;
    }

    CompletableFuture<Long> request(int version, long jar) {
        Activation activation = new Activation(version, jar, nanoClock.getAsLong(), new CompletableFuture<>());
        return requested.compareAndSet(null, activation)
                ? activation.committed()
                : CompletableFuture.failedFuture(new IllegalStateException("another version change is in progress"));
    }

    boolean hasRequest() {
        return requested.get() != null;
    }

    /** Whether the input path is waiting for execution to catch up. */
    boolean needsWakeUp() {
        return hasRequest() || isBlocked;
    }

    /**
     * Appends the requested activation as an entry of its own, or fails it after a timeout.
     *
     * @return false if it has to wait for execution
     */
    boolean tryActivate(Function<Input, CompletableFuture<LogWriter.Appended>> append) {
        Activation activation = Objects.requireNonNull(requested.get());
        Progress caughtUp = execution.executedAll();
        if (caughtUp != null) {
            append.apply(new Input.Activate(caughtUp.version(), activation.version(), activation.jar()))
                    .thenAccept(activation::onAppended);
            isOutcomeUnmarked = true;
        } else if (nanoClock.getAsLong() - activation.askedNanos() > TIMEOUT_NANOS) {
            activation.fail(RefusalReason.BUSY, "this node did not catch up with its log in time");
        } else {
            return false;
        }
        requested.set(null);
        return true;
    }

    /**
     * Adds a marker to an empty batch if one is due.
     *
     * @param hasInputs whether there is anything to append; a new term is marked only then
     * @return false if inputs have to wait for execution
     */
    boolean tryPass(List<Input> batch, long term, BooleanSupplier hasInputs) {
        boolean isDue = isOutcomeUnmarked || markedTerm != term && hasInputs.getAsBoolean();
        Progress caughtUp = isDue ? execution.executedAll() : null;
        isBlocked = isDue && caughtUp == null;
        if (caughtUp != null) {
            isOutcomeUnmarked = false;
            markedTerm = term;
            if (caughtUp.version() != Versions.ANY) {
                batch.add(new Input.Running(caughtUp.version()));
            }
        }
        return !isBlocked;
    }

    /** Called while this node is not a ready leader. Fails a requested change, unless the node is about to be ready. */
    void onNotReady(boolean isLeader) {
        isBlocked = false;
        Activation activation = isLeader ? null : requested.getAndSet(null);
        if (activation != null) {
            activation.fail(RefusalReason.NOT_LEADER, "this node is no longer the leader");
        }
    }
}
