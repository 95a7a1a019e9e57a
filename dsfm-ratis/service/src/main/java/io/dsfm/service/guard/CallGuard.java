package io.dsfm.service.guard;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of one instance, and lets another thread stop the call in progress.
 *
 * <p>A call starts on the caller's thread, and is repeated on a large stack if it overflows. A replay gets a wide margin of
 * stack and memory, because its result may have been acknowledged.
 *
 * <p>Threading: one call at a time. {@link #watch} and {@link #abort} are for other threads.
 */
public final class CallGuard {

    private record Call(Attempt attempt, KeptMemory.Rule memoryRule) {}

    private static final Attempt.Limit TIME =
            new Attempt.Limit("runs too long", "fix the handler, split the work, or raise @Service(timeLimitMillis)");

    private final long memoryBytes;
    private final KeptMemory.Rule memoryRule;
    private volatile @Nullable Call current;
    private @Nullable QueryBudget budget;

    public CallGuard(long memoryBytes) {
        this(memoryBytes, KeptMemory.Rule.CALL);
    }

    private CallGuard(long memoryBytes, KeptMemory.Rule memoryRule) {
        this.memoryBytes = memoryBytes;
        this.memoryRule = memoryRule;
        Heap.prepare();
    }

    /** Returns a guard for a query that reads a frozen view, while another thread executes inputs. */
    public static CallGuard besideInputs(long memoryBytes) {
        return new CallGuard(memoryBytes, KeptMemory.Rule.BESIDE_INPUTS);
    }

    /** Returns what {@code query} does, or null if the call that it {@linkplain #run runs} exceeds a small budget. */
    public <T> @Nullable T withinBudget(Supplier<T> query) {
        budget = new QueryBudget(System::nanoTime);
        try {
            return query.get();
        } catch (OverBudget e) {
            return null;
        } finally {
            budget = null;
        }
    }

    /**
     * Returns or throws what the body does.
     *
     * @param undo returns to the state before the call, for a repeat
     * @throws Aborted if the execution is not a result; the caller must undo it
     * @throws OverBudget only {@link #withinBudget}; the caller must pass it on
     */
    public <T> @Nullable T run(String method, boolean isReplay, Attempt.Body<T> body, Runnable undo) throws Throwable {
        Attempt attempt = new Attempt(method, false, budget);
        if (memoryRule == KeptMemory.Rule.BESIDE_INPUTS) {
            attempt.skipStackProbes();
        }
        current = new Call(attempt, isReplay ? KeptMemory.Rule.REPLAY : memoryRule);
        try {
            T result = attempt.run(body);
            if (attempt.needsDeeperStack()) {
                undo.run();
                result = repeat(attempt, body, DeepThread.DEEP_STACK_BYTES);
            }
            if (isReplay && attempt.needsDeeperStack()) {
                undo.run();
                result = repeat(attempt, body, DeepThread.DEEPEST_STACK_BYTES);
            }
            attempt.throwIfFailed();
            return result;
        } finally {
            current = null;
        }
    }

    /** Stops the call in progress if it keeps too much memory or is over its budget. Returns whether it is being aborted. */
    public boolean watch() {
        Call call = current;
        return call != null && call.attempt().watch(memoryBytes, call.memoryRule());
    }

    /** Stops the call in progress, if there is one. */
    public void abort() {
        Call call = current;
        if (call != null) {
            call.attempt().stop(TIME);
        }
    }

    private static <T> @Nullable T repeat(Attempt attempt, Attempt.Body<T> body, long stackBytes) {
        DeepThread<T> deep = new DeepThread<>(attempt, body, stackBytes);
        deep.start(attempt);
        while (!deep.awaitEnd(Long.MAX_VALUE)) {
            // Only the node can give up on a call that does not end.
        }
        return deep.finish();
    }
}
