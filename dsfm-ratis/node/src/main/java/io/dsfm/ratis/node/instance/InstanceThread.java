package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.support.thread.Daemons;
import java.util.concurrent.ThreadFactory;

/**
 * The thread that runs an instance. If it hangs in the state machine, a new thread replaces it.
 *
 * <p>Threading: only the thread of the {@link StallWatch} calls {@link #tryReplace}. Any thread may call the other methods.
 */
final class InstanceThread {

    /** How long shutdown waits for a hung state machine. */
    private static final long STOP_MILLIS = 10_000;
    /** How long shutdown waits for a restore, which normally ends at its next read and has nothing to save. */
    private static final long STOP_RESTORE_MILLIS = 500;

    private final ThreadFactory threads;
    private final CallGate gate;
    private final AbandonedThreads abandoned;
    private volatile CallMarker calls;

    InstanceThread(String name, Runnable body, CallGate gate, AbandonedThreads abandoned) {
        this.threads = Daemons.named(name);
        this.gate = gate;
        this.abandoned = abandoned;
        this.calls = new CallMarker(threads.newThread(body), gate);
    }

    /** The current thread's marker, which shows its call. */
    CallMarker calls() {
        return calls;
    }

    void start() {
        calls.thread.start();
    }

    boolean isStarted() {
        return calls.thread.getState() != Thread.State.NEW;
    }

    /** Waits for a thread that was told to stop, but only briefly if that is futile. Returns whether it has ended. */
    boolean awaitEnd(boolean isRestoring) throws InterruptedException {
        Thread thread = calls.thread;
        boolean isFutile = isRestoring || Fault.isExiting(thread) || abandoned.block(thread);
        thread.join(isFutile ? STOP_RESTORE_MILLIS : STOP_MILLIS);
        return !thread.isAlive();
    }

    /**
     * Interrupts the thread and leaves it behind, unless it has left the sampled call.
     *
     * @param onAbandoned runs before the new thread starts
     * @param body what the new thread runs
     */
    void tryReplace(CallMarker.Sample sample, Runnable onAbandoned, Runnable body) {
        CallMarker old = calls;
        if (old.tryAbandon(sample)) {
            onAbandoned.run();
            old.thread.interrupt();
            abandoned.add(old.thread);
            calls = new CallMarker(threads.newThread(body), gate);
            start();
        }
    }
}
