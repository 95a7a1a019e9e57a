package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.internal.MachineInternals;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Shows which call of the state machine one thread is in, and lets another thread take the instance away from it. The
 * marked thread pays a few stores and loads per call, but no fence, clock or allocation.
 *
 * <p>Threading: other threads may call {@link #sample} and {@link #isIn}. One of them may call
 * {@link #tryAbandon} and {@link #abort}.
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
     * @param query null for a query that the node itself makes, and for any other call
     */
    record Sample(
            CallMarker marker,
            long number,
            MachineCall call,
            @Nullable CompletableFuture<?> task,
            @Nullable RunningQuery query) {}

    /** What another thread is doing with the current call. */
    private enum Claim {
        NONE,
        /** The call is being aborted, so the thread must not start another one. */
        ABORTING,
        /** Another thread wants to abandon the call. Whichever of the two threads changes this state first wins. */
        ASKED,
        /** The call is abandoned. This state is final. */
        TAKEN
    }

    final Thread thread;

    private final CallGate gate;

    /** Counts entries and exits, so it is odd during a call. Publishes the plain fields, and the replica's cursor. */
    private final AtomicLong edges = new AtomicLong();

    private final AtomicReference<Claim> claim = new AtomicReference<>(Claim.NONE);
    private MachineCall.Kind kind = MachineCall.Kind.CALL;
    private @Nullable Replica replica;
    private @Nullable CompletableFuture<?> task;
    private @Nullable RunningQuery query;
    /** Whether the current call is the group's failure of an input or a timer, and so runs none of its code. */
    private volatile boolean isFailing;

    CallMarker(Thread thread, CallGate gate) {
        this.thread = thread;
        this.gate = gate;
    }

    /** Marks the calls that follow, which are made on this replica. */
    void attach(Replica used, @Nullable CompletableFuture<?> result) {
        gate.honored.forgetAfter(used.equals(replica) ? used.position() : 0);
        replica = used;
        task = result;
        query = null;
        used.calls(this);
    }

    /** Describes the query that the attached task is about to run. */
    void onQuery(RunningQuery next) {
        query = next;
    }

    Replica replica() {
        return Objects.requireNonNull(replica);
    }

    @Override
    public void onEnter(MachineCall.Kind entered) {
        kind = entered;
        if (entered == MachineCall.Kind.QUERY && query != null) {
            gate.slot.onQuery(query.digest());
        }
        edges.setRelease(edges.getPlain() + 1);
    }

    @Override
    public boolean isFailed(@Nullable Throwable aborted) {
        Replica used = replica();
        long position = used.position() + 1;
        boolean isFailed;
        if (aborted != null) {
            requireOwned();
            isFailed = gate.afterAbort(used.call(kind), aborted, used.context().isReplay());
        } else {
            gate.honored.beforeCall();
            gate.beforeInput(
                    used.inputDigest(), used.lastIndex(), used.context().isReplay());
            isFailed = !gate.isOpenAt(position) && gate.beforeCall(used.call(kind));
        }
        if (isFailing != isFailed) { // a volatile store costs a fence
            isFailing = isFailed;
        }
        gate.slot.onEnter(kind, used.lastTerm(), used.lastIndex(), position, used.sequence());
        return isFailed;
    }

    boolean isFailing() {
        return isFailing;
    }

    @Override
    public void onExit() {
        if (kind == MachineCall.Kind.INPUT || kind == MachineCall.Kind.TIMER) {
            requireOwned();
            if (!isFailing) {
                onExecuted(replica().position() + 1);
            }
        }
        leave();
    }

    private void onExecuted(long position) {
        if (!gate.isOpenAt(position)) {
            gate.afterCall(replica().call(kind));
        }
        gate.honored.onExecuted(position);
    }

    /** Keeps an abandoned thread from using the gate, which now belongs to its successor. */
    private void requireOwned() {
        if (claim.get() == Claim.TAKEN) {
            throw new Abandoned();
        }
    }

    private void leave() {
        edges.setRelease(edges.getPlain() + 1);
        if (claim.get() != Claim.NONE) {
            while (claim.get() == Claim.ABORTING) {
                Thread.onSpinWait();
            }
            Claim found = claim.compareAndExchange(Claim.ASKED, Claim.NONE); // declines a request that is still open
            if (found == Claim.TAKEN) {
                throw new Abandoned();
            }
        }
        gate.slot.onIdle();
    }

    /** Ends the call that an exception has cut short, if there is one, and returns its kind. */
    MachineCall.Kind unwind() {
        if (!isInCall(edges.getPlain())) {
            return MachineCall.Kind.CALL;
        }
        leave();
        return kind;
    }

    private static boolean isInCall(long edgeCount) {
        return edgeCount % 2 != 0;
    }

    /** Returns the call in progress, or null. */
    @Nullable
    Sample sample() {
        long number = edges.get();
        if (!isInCall(number) || gate.slot.isWriting()) {
            return null;
        }
        Sample sample = new Sample(this, number, replica().call(kind), task, query);
        VarHandle.acquireFence();
        return isIn(sample) ? sample : null;
    }

    boolean isIn(Sample sample) {
        return sample.marker == this && edges.get() == sample.number;
    }

    /** If this returns true, the thread is still in the call, and throws {@link Abandoned} when it leaves it. */
    boolean tryAbandon(Sample sample) {
        claim.set(Claim.ASKED);
        fence(); // afterwards, either the thread's exit is visible here, or the claim is visible to its exit
        boolean isStillInCall = isIn(sample);
        boolean wasFirst = claim.compareAndSet(Claim.ASKED, isStillInCall ? Claim.TAKEN : Claim.NONE);
        return isStillInCall && wasFirst;
    }

    /** Asks the state machine to abort this call, and never a later one. */
    void abort(Sample sample) {
        if (!claim.compareAndSet(Claim.NONE, Claim.ABORTING)) {
            return;
        }
        try {
            fence();
            if (isIn(sample)) {
                MachineInternals.of(replica().machine()).abortCall();
            }
        } finally {
            claim.set(Claim.NONE);
        }
    }

    /** Stops the thread at a safepoint, which stands in for the fence that it omits at the end of each call. */
    private void fence() {
        StackTraceElement[] unused = thread.getStackTrace();
    }
}
