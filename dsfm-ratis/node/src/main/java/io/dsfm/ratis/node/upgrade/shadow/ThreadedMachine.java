package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.node.upgrade.version.Machines;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.ratis.thread.HangDetector;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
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
final class ThreadedMachine implements StateMachine, AutoCloseable {

    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(1);
    /** For operations on the whole state, which a new machine would only start over. */
    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    private static final long CHECK_MILLIS = 50;
    private static final long CLOSE_MILLIS = 1_000;

    private final ExecutorService executor;
    private final Duration timeout;
    private volatile boolean isHanging;
    private volatile @Nullable Thread thread;
    /** Confined to the dedicated thread. */
    private @Nullable StateMachine machine;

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

    /** Creates the state machine on the dedicated thread, since its constructor may hang too. */
    void begin(Supplier<StateMachine> source) {
        call(CREATE_TIMEOUT, () -> machine = source.get());
    }

    private StateMachine machine() {
        return Objects.requireNonNull(machine, "not started");
    }

    private <T> T call(Duration limit, Callable<T> task) {
        Future<T> result;
        try {
            result = executor.submit(task);
        } catch (RejectedExecutionException e) {
            throw new MachineLostException("the state machine is closed", e);
        }
        try {
            return await(result, limit);
        } catch (TimeoutException e) {
            isHanging = true;
            executor.shutdownNow();
            throw new MachineLostException("it did not respond for " + limit.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MachineLostException("interrupted", e);
        } catch (ExecutionException e) {
            // Errors and checked exceptions are wrapped.
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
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
                if (executor.isShutdown() || detector.isHanging(System.nanoTime() - startNanos, cpuNanos)) {
                    throw e;
                }
            }
        }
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

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        call(timeout, Executors.callable(() -> machine().execute(context, input, outputs)));
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        call(timeout, Executors.callable(() -> machine().onTimer(context, timerId, outputs)));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return call(timeout, () -> machine().query(query));
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        transfer(() -> machine().writeSnapshot(out));
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        transfer(() -> machine().restoreSnapshot(in));
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        transfer(() -> machine().restoreSnapshot(specificationVersion, in));
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private void transfer(Transfer transfer) throws IOException {
        try {
            call(UNLIMITED, () -> {
                try {
                    transfer.run();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return this;
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void onActiveVersion(int version) {
        call(timeout, Executors.callable(() -> machine().onActiveVersion(version)));
    }

    @Override
    public void onHistoryLost(long idFloor) {
        call(timeout, Executors.callable(() -> machine().onHistoryLost(idFloor)));
    }

    @Override
    public boolean hasBackgroundWork() {
        return call(timeout, () -> machine().hasBackgroundWork());
    }

    @Override
    public long digest() {
        return call(UNLIMITED, () -> machine().digest());
    }
}
