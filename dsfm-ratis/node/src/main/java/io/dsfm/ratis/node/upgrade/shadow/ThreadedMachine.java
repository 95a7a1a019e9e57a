package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.HangDetector;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs an in-process state machine on a dedicated thread, so that calls can time out and its thread-local state is
 * discarded with it.
 *
 * <p>Threading: one thread calls it; any thread may close it.
 */
final class ThreadedMachine implements AutoCloseable {

    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(1);
    /** The operations on the whole state have no time limit, because a new machine would only start them over. */
    private static final Set<String> UNLIMITED = Set.of("writeSnapshot", "restoreSnapshot", "digest");

    private static final long CHECK_MILLIS = 20;
    /** How long a service may take to undo a call that is aborted. */
    private static final long ABORT_MILLIS = 3_000;

    private static final long CLOSE_MILLIS = 1_000;

    private final ExecutorService executor;
    private final Duration timeout;
    private volatile boolean isHanging;
    private volatile @Nullable Thread thread;
    /** Confined to the dedicated thread, except to abort a call. */
    private volatile @Nullable StateMachine machine;

    /** Creates an empty wrapper. Call {@link #begin} next. */
    ThreadedMachine(String label, Duration timeout) {
        this.timeout = timeout;
        this.executor = Executors.newSingleThreadExecutor(task -> {
            Thread created = Daemons.named("shadow-" + label).newThread(() -> work(task));
            thread = created;
            return created;
        });
    }

    /** Runs the executor's worker, which ends when the wrapper is closed. */
    private void work(Runnable worker) {
        try {
            worker.run();
        } finally {
            Thread.interrupted(); // an interrupt would abort the machine's I/O
            Machines.close(machine);
        }
    }

    /** Creates the state machine on the dedicated thread, since its constructor may hang too, and returns its proxy. */
    StateMachine begin(Supplier<StateMachine> source) {
        call(CREATE_TIMEOUT, () -> machine = source.get());
        Class<?>[] types = {StateMachine.class, AutoCloseable.class};
        return (StateMachine) Proxy.newProxyInstance(StateMachine.class.getClassLoader(), types, this::invoke);
    }

    private @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Exception {
        if (method.getDeclaringClass() != StateMachine.class) {
            return method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(this, arguments);
        }
        Duration limit = UNLIMITED.contains(method.getName()) ? Duration.ofNanos(Long.MAX_VALUE) : timeout;
        try {
            return call(limit, () -> method.invoke(machine, arguments));
        } catch (UncheckedIOException e) {
            throw method.getExceptionTypes().length > 0 ? e.getCause() : e;
        }
    }

    private <T> T call(Duration limit, Callable<T> task) {
        try {
            return await(executor.submit(task), limit);
        } catch (RejectedExecutionException e) {
            throw new MachineLostException("the state machine is closed", e);
        } catch (TimeoutException e) {
            isHanging = true;
            executor.shutdownNow();
            throw new MachineLostException("it did not respond for " + limit.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MachineLostException("interrupted", e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() instanceof InvocationTargetException call ? call.getCause() : e.getCause();
            if (cause instanceof IOException failure) {
                throw new UncheckedIOException(failure);
            }
            throw cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
        }
    }

    private <T> T await(Future<T> result, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        long startNanos = System.nanoTime();
        HangDetector detector = null;
        while (true) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                long cpuNanos = ManagementFactory.getThreadMXBean()
                        .getThreadCpuTime(Objects.requireNonNull(thread).getId());
                detector = detector == null ? new HangDetector(limit.toNanos(), cpuNanos) : detector;
                boolean isOverdue =
                        executor.isShutdown() || detector.isHanging(System.nanoTime() - startNanos, cpuNanos);
                boolean isAborting = abortIfNeeded(isOverdue);
                if (isAborting) {
                    return result.get(ABORT_MILLIS, TimeUnit.MILLISECONDS);
                }
                if (isOverdue) {
                    throw e;
                }
            }
        }
    }

    /**
     * Returns whether the call is being aborted. A service aborts a call that is overdue or fills the heap, which spares
     * the node a spinning thread or a crash.
     */
    private boolean abortIfNeeded(boolean isOverdue) {
        StateMachine running = machine;
        if (running == null) {
            return false;
        }
        if (isOverdue) {
            MachineInternals.of(running).abortCall();
        }
        return MachineInternals.of(running).watchCall();
    }

    /** Whether a call has timed out and may still be running. */
    boolean isHanging() {
        return isHanging;
    }

    /** Stops the dedicated thread, which closes the machine once its current call has returned. */
    @Override
    public void close() {
        executor.shutdownNow();
    }

    /** After {@link #close}, waits a bounded time for the machine to be closed, unless it hangs. */
    void awaitClosed() {
        Thread last = thread;
        try {
            if (last != null && !isHanging) {
                last.join(CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
