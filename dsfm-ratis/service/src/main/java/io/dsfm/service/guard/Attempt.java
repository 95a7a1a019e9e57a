package io.dsfm.service.guard;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute a call, including its repeats on deeper stacks.
 *
 * <pre>
 * RUNNING --the body returns or throws--> ENDED with that result
 * RUNNING --a fault, even a caught one--> SPOILED --stack overflow--> RUNNING on a deeper stack
 * any     --time, memory, exit, a query's budget--> STOPPED
 * SPOILED, STOPPED --the body ends--> ENDED without a result
 * </pre>
 *
 * <p>Threading: one thread at a time runs the body. Any thread may stop it.
 *
 * <p>Invariants: once it is spoiled or stopped, the handler gets one error, and then a bounded grace period for its finally
 * blocks. After that, every poll outside a class initializer throws, so a handler that catches the error still ends.
 * The thread is interrupted only under this object's lock, and only while it runs the body.
 */
public final class Attempt {

    /** The application's code. */
    @FunctionalInterface
    public interface Body<T> {
        T run(Attempt attempt) throws Throwable;
    }

    /** A reason to stop. */
    record Limit(String what, String advice) {}

    /** Unwinds the handler. It has no stack trace, because a deep stack may throw it a million times. */
    private static final class Stop extends Error {
        private static final long serialVersionUID = 1;

        Stop() {
            super("the call is being aborted", null, false, false);
        }
    }

    private static final ThreadLocal<@Nullable Attempt> CURRENT = new ThreadLocal<>();
    private static final Limit EXIT = new Limit("tried to exit the JVM", "throw a Rejection instead");

    /** Not a failure, so any other reason to stop replaces it. */
    private static final Limit BUDGET = new Limit("is too long for the execution thread", "run it on a frozen view");

    /** Method entries and table operations before the first stack probe. An ordinary call has fewer. */
    private static final int FIRST_PROBE_TICKS = 64;
    /** A level of recursion through a stream takes over 1 KB, and this many must fit into the probed headroom. */
    private static final int NEXT_PROBE_TICKS = 16;

    // The grace period. A finally block that is cut short may leave behind state that changes later results.
    private static final int GRACE_POLLS = 2_000_000;
    private static final long GRACE_NANOS = 1_000_000_000L;

    private static final int INSPECTED_FRAMES_MAX = 1024;

    static {
        // These are needed at the end of the stack, where a class initializer would fail for good.
        Headroom.require();
        Stop stop = new Stop();
        if (Faults.find(stop, true) != null || isInInitializer(stop.getStackTrace())) {
            throw new IllegalStateException("a stop looks like a fault");
        }
    }

    private final String method;
    /** Held during each table operation, if the thread may be left behind. */
    private final @Nullable ReentrantLock storeLock;

    /** Set for a query that can be run elsewhere. */
    private final @Nullable QueryBudget budget;

    private volatile @Nullable Thread thread;
    private volatile @Nullable Limit limit;
    private volatile boolean isAbandoned;

    /** Guarded by {@link #storeLock}. */
    private long operations;

    // Guarded by this object's lock.
    private boolean isCounted;
    private boolean isInterrupted;
    private int initializers;

    // Written by the thread that runs the body.
    private @Nullable Throwable fault;
    private @Nullable Throwable thrown;
    private StackTraceElement @Nullable [] place;
    private boolean isUnwinding;
    private int gracePollsLeft;
    private long graceEndNanos;
    private boolean probesStack = true;
    private int ticksLeft;
    private int entriesSeen;

    /** Written by the watching thread. */
    private volatile @Nullable KeptMemory memory;

    Attempt(String method, boolean mayBeAbandoned, @Nullable QueryBudget budget) {
        this.method = method;
        this.budget = budget;
        this.storeLock = mayBeAbandoned ? new ReentrantLock() : null;
    }

    /** Saves a long scan a probe per row. Only for a frozen view, which an overflow cannot damage. */
    void skipStackProbes() {
        probesStack = false;
    }

    static @Nullable Attempt current() {
        return CURRENT.get();
    }

    /** Throws if the attempt is to end, or if the stack may not suffice for a table operation. */
    public void poll() {
        throwIfStopped();
        if (!probesStack) {
            return;
        }
        int entries = Guard.entries;
        int entered = entries - entriesSeen; // negative after a lost update
        entriesSeen = entries;
        if (entered >= 0 && entered < ticksLeft) {
            ticksLeft -= entered;
            return;
        }
        ticksLeft = 0; // if the probe fails, a catch block just above must not write without another one
        try {
            Headroom.require();
            ticksLeft = NEXT_PROBE_TICKS;
        } catch (StackOverflowError e) {
            spoil(e); // an untransformed handler may catch it
            throw e;
        }
    }

    /** Polls before the store is used. Unless this throws, {@link #endOperation} must follow. */
    @SuppressWarnings("LockNotBeforeTry")
    public void beginOperation() {
        ticksLeft--; // untransformed code counts no entries
        if (budget != null && !budget.trySpendOperation()) {
            setLimit(BUDGET);
        }
        poll();
        if (storeLock != null) {
            storeLock.lock();
            operations++;
            if (isAbandoned) {
                storeLock.unlock();
                throw new Stop();
            }
        }
    }

    public void endOperation() {
        if (storeLock != null) {
            storeLock.unlock();
        }
    }

    /** Ends the attempt if an index function's exception is a fault, which the handler must not get to catch. */
    public void onUncaught(Throwable exception) {
        Throwable found = Faults.find(exception, false);
        if (found != null) {
            spoil(found);
        }
        throwIfEnding();
    }

    /** Runs the body on this thread. The result counts only if {@link #throwIfFailed} then returns. */
    <T> @Nullable T run(Body<T> body) {
        Attempt outer = CURRENT.get();
        fault = null;
        thrown = null;
        place = null;
        isUnwinding = false;
        ticksLeft = FIRST_PROBE_TICKS;
        entriesSeen = Guard.entries;
        CURRENT.set(this);
        thread = Thread.currentThread();
        try {
            throwIfStopped(); // between two repeats, there was no thread to stop
            return body.run(this);
        } catch (Throwable e) {
            thrown = e;
            return null;
        } finally {
            CURRENT.set(outer);
            leave();
        }
    }

    /** Whether the last run has overflowed its stack, and is worth repeating. */
    boolean needsDeeperStack() {
        return limit == null && Faults.isOverflow(fault());
    }

    /** Throws {@link Aborted} or {@link OverBudget} if the last run is not a result, and otherwise any exception of the body. */
    void throwIfFailed() throws Throwable {
        Limit exceeded = limit;
        Throwable found = fault();
        if (BUDGET.equals(exceeded)) {
            throw new OverBudget();
        } else if (exceeded != null) {
            Throwable shown = found != null ? found : thrown;
            throw aborted(exceeded, null, place != null ? place : stackOf(shown));
        } else if (Faults.isOverflow(found)) {
            throw aborted(new Limit("recurses too deeply", "fix the recursion, or use a loop"), null, stackOf(found));
        } else if (found != null) {
            String advice = "check the jar's dependencies and the node's memory, and do no I/O in a handler";
            throw aborted(
                    new Limit("ran into an error of this JVM", advice + "; cause=" + found), found, stackOf(found));
        } else if (thrown != null) {
            throw thrown;
        }
    }

    /** The first reason stays, unless it is only the budget. */
    private synchronized void setLimit(Limit reason) {
        if (limit == null || BUDGET.equals(limit)) {
            limit = reason;
        }
    }

    /** Asks the attempt to end, and interrupts its thread. */
    synchronized void stop(Limit reason) {
        setLimit(reason);
        Thread running = thread;
        if (running != null) {
            count();
            // A sound query is often over its budget, and an interrupt would close any channel that it is reading.
            boolean needsInterrupt = !BUDGET.equals(limit) || running.getState() != Thread.State.RUNNABLE;
            if (needsInterrupt && initializers == 0 && !isInInitializer(stackOf(running))) {
                isInterrupted = true;
                running.interrupt();
            }
        }
    }

    /**
     * Stops the attempt if it keeps too much memory, or has used up its budget. Returns whether it is stopped through its
     * own fault, which excludes the budget, and memory that other threads may keep.
     */
    boolean watch(long memoryBytes, KeptMemory.Rule rule) {
        Thread running = thread;
        KeptMemory kept = memory;
        Limit first = limit;
        Limit reason = BUDGET.equals(first) ? null : first;
        if (reason == null && running != null) {
            if (kept == null || !kept.isOf(running)) {
                kept = new KeptMemory(running, memoryBytes, rule);
                memory = kept;
            }
            reason = kept.exceededLimit();
        }
        if (reason != null) {
            stop(reason); // again and again, because the handler may swallow an interrupt
        } else if (budget != null && !budget.trySpendTick()) {
            stop(BUDGET);
        }
        return reason != null && (kept == null || !kept.isInDoubt());
    }

    /** The number of table operations so far, once any in progress has ended. Only for an attempt that may be abandoned. */
    long operations() {
        Objects.requireNonNull(storeLock).lock();
        try {
            return operations;
        } finally {
            storeLock.unlock();
        }
    }

    /** Gives up on the thread of a stopped attempt. Once this returns, the thread cannot use the store. */
    Aborted abandon(Thread running, Limit reason) {
        isAbandoned = true;
        var unused = operations(); // waits for an operation in progress
        Limit first = limit;
        return aborted(first != null ? first : reason, null, stackOf(running));
    }

    void throwIfStopped() {
        if (isUnwinding && gracePollsLeft > 0 && System.nanoTime() - graceEndNanos < 0) {
            gracePollsLeft--;
        } else {
            throwIfEnding();
        }
    }

    /** Like {@link #throwIfStopped}, but also during the grace period. */
    private void throwIfEnding() {
        if ((limit == null && fault == null) || initializers > 0) {
            return;
        }
        if (place == null) {
            StackTraceElement[] stack = new Throwable().getStackTrace();
            if (isInInitializer(stack)) { // of a class that is not transformed
                return;
            }
            place = stack;
        }
        beginGrace();
        throw new Stop();
    }

    private void beginGrace() {
        if (!isUnwinding) {
            graceEndNanos = System.nanoTime() + GRACE_NANOS;
            gracePollsLeft = GRACE_POLLS;
            isUnwinding = true;
        }
    }

    void onCaught(Throwable caught) {
        Throwable found = fault != null ? fault : Faults.find(caught, true);
        if (found != null) {
            spoil(found);
        }
    }

    void onExit() {
        synchronized (this) {
            if (limit == null && fault == null) {
                limit = EXIT;
            }
            count();
        }
        throwIfEnding();
    }

    synchronized void enterInitializer() {
        if (isInterrupted) {
            var unused = Thread.interrupted();
        }
        initializers++;
    }

    synchronized void leaveInitializer() {
        initializers = Math.max(0, initializers - 1);
        if (initializers == 0 && limit != null && !BUDGET.equals(limit)) {
            isInterrupted = true;
            Thread.currentThread().interrupt();
        }
    }

    private void spoil(Throwable found) {
        if (fault == null) {
            fault = found; // first, because the next line may overflow the stack again
        }
        beginGrace();
        count();
    }

    /** Makes polls take their slow path. */
    private synchronized void count() {
        if (!isCounted && thread != null) {
            synchronized (Guard.LOCK) {
                Guard.stopping++;
                isCounted = true;
            }
        }
    }

    private synchronized void leave() {
        thread = null;
        initializers = 0;
        if (isCounted) {
            synchronized (Guard.LOCK) {
                Guard.stopping--;
                isCounted = false;
            }
        }
        if (isInterrupted) {
            isInterrupted = false;
            var unused = Thread.interrupted();
        }
    }

    private @Nullable Throwable fault() {
        return fault != null || thrown == null ? fault : Faults.find(thrown, false);
    }

    private Aborted aborted(Limit reason, @Nullable Throwable cause, StackTraceElement[] stack) {
        return new Aborted("the call " + reason.what() + ": method=" + method + "; " + reason.advice(), cause, stack);
    }

    private static StackTraceElement[] stackOf(@Nullable Throwable exception) {
        return exception == null ? new StackTraceElement[0] : exception.getStackTrace();
    }

    /** {@link Thread#getStackTrace} may copy millions of frames. */
    @SuppressWarnings("deprecation") // threadId() needs Java 19
    private static StackTraceElement[] stackOf(Thread running) {
        try {
            ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(running.getId(), INSPECTED_FRAMES_MAX);
            return info == null ? new StackTraceElement[0] : info.getStackTrace();
        } catch (LinkageError e) { // a runtime without java.management
            return running.getStackTrace();
        }
    }

    private static boolean isInInitializer(StackTraceElement[] stack) {
        for (StackTraceElement frame : stack) {
            if (frame.getMethodName().equals("<clinit>")) {
                return true;
            }
        }
        return false;
    }
}
