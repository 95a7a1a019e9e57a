package io.dsfm.ratis.application.host;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.MachineInternals;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a service's call that fills the host's heap, and a query that exceeds the time limit. The node could only kill
 * the process, which costs a rebuild.
 *
 * <p>Threading: the host's thread marks the queries, and another one calls {@link #check}.
 */
final class HostWatch {

    private volatile @Nullable StateMachine machine;
    private boolean isInQuery;
    private long queryStartNanos;

    void watch(StateMachine running) {
        machine = running;
    }

    synchronized void onQuery() {
        isInQuery = true;
        queryStartNanos = System.nanoTime();
    }

    synchronized void onAnswered() {
        isInQuery = false;
    }

    synchronized void check(Duration limit) {
        StateMachine running = machine;
        if (running == null) {
            return;
        }
        boolean isAborting = MachineInternals.of(running).watchCall(); // aborts a call that is filling the heap
        if (!isAborting && isInQuery && System.nanoTime() - queryStartNanos > limit.toNanos()) {
            MachineInternals.of(running).abortCall();
        }
    }
}
