package io.dsfm.ratis.application.version;

import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineInternals;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a service's call that loops or fills the heap, in a build that is only being tried out. No group decides about such
 * a call, and none of its outputs is a result.
 *
 * <p>Threading: any thread. It has a thread of its own.
 */
public final class CallTimer implements AutoCloseable {

    private static final long CHECK_MILLIS = 20;

    private record Watched(StateMachine machine, Duration limit) {}

    private final ScheduledExecutorService executor =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("call-timer"));
    private volatile @Nullable Watched watched;
    private long lastProgress;
    private long sinceNanos = System.nanoTime();

    /** Starts the thread, which reads {@code progress}. That must change with every call. */
    public void start(LongSupplier progress) {
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                () -> check(progress.getAsLong()), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Watches a machine of this build in place of the last one, and returns it. */
    public StateMachine watch(StateMachineProvider build, StateMachine machine) {
        watched = build.callTimeLimit().isZero() ? null : new Watched(machine, build.callTimeLimit());
        return machine;
    }

    private void check(long progress) {
        Watched now = watched;
        long nowNanos = System.nanoTime();
        boolean isSameCall = now != null && progress == lastProgress;
        // This also makes a service check the call's memory, and abort the call if necessary.
        boolean isAborting = isSameCall && MachineInternals.of(now.machine).watchCall();
        if (!isSameCall || isAborting) {
            lastProgress = progress;
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos > now.limit.toNanos()) {
            sinceNanos = nowNanos;
            MachineInternals.of(now.machine).abortCall();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
