package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.Replica;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Shows which call of the state machine one thread is in, and lets another thread take the instance away from it. The
 * marked thread pays two ordered stores and a load per call, but no fence, clock or allocation.
 *
 * <p>Threading: one other thread may call {@link #sample}, {@link #isIn} and {@link #tryAbandon}.
 */
final class CallMarker implements MachineCall.Listener {

    /** Unwinds a thread that has returned from a call after it was abandoned. */
    static final class Abandoned extends Error {
        private static final long serialVersionUID = 1;
    }

    /**
     * A call in progress.
     *
     * @param number distinguishes it from the thread's other calls
     * @param task the result of the task that made the call, if it is a query
     */
    record Sample(
            CallMarker marker,
            long number,
            MachineCall call,
            @Nullable CompletableFuture<?> task) {}

    private enum Claim {
        NONE,
        ASKED,
        TAKEN
    }

    final Thread thread;

    /** Counts entries and exits, so it is odd during a call. Publishes the plain fields, and the replica's cursor. */
    private final AtomicLong edges = new AtomicLong();

    private final AtomicReference<Claim> claim = new AtomicReference<>(Claim.NONE);
    private MachineCall.Kind kind = MachineCall.Kind.CALL;
    private @Nullable Replica replica;
    private @Nullable CompletableFuture<?> task;

    CallMarker(Thread thread) {
        this.thread = thread;
    }

    /** Marks the calls that follow, which are made on this replica. */
    void attach(Replica used, @Nullable CompletableFuture<?> result) {
        replica = used;
        task = result;
        used.calls(this);
    }

    Replica replica() {
        return Objects.requireNonNull(replica);
    }

    @Override
    public void onEnter(MachineCall.Kind entered) {
        kind = entered;
        edges.setRelease(edges.getPlain() + 1);
    }

    @Override
    public void onExit() {
        edges.setRelease(edges.getPlain() + 1);
        if (claim.get() != Claim.NONE && claim.compareAndExchange(Claim.ASKED, Claim.NONE) == Claim.TAKEN) {
            throw new Abandoned();
        }
    }

    /** Ends the call that an exception has cut short, if there is one, and returns its kind. */
    MachineCall.Kind unwind() {
        if (edges.getPlain() % 2 == 0) {
            return MachineCall.Kind.CALL;
        }
        onExit();
        return kind;
    }

    /** Returns the call in progress, or null. */
    @Nullable
    Sample sample() {
        long number = edges.get();
        if (number % 2 == 0) {
            return null;
        }
        Sample sample = new Sample(this, number, replica().call(kind), task);
        VarHandle.acquireFence();
        return isIn(sample) ? sample : null;
    }

    boolean isIn(Sample sample) {
        return sample.marker == this && edges.get() == sample.number;
    }

    /** If this returns true, the thread is still in the call, and throws {@link Abandoned} when it leaves it. */
    boolean tryAbandon(Sample sample) {
        claim.set(Claim.ASKED);
        // This stops the thread at a safepoint, which stands in for the fence that onExit() omits. Afterwards, either
        // its exit is visible here, or the claim is visible to its exit.
        StackTraceElement[] unused = thread.getStackTrace();
        return claim.compareAndSet(Claim.ASKED, isIn(sample) ? Claim.TAKEN : Claim.NONE) && claim.get() == Claim.TAKEN;
    }
}
