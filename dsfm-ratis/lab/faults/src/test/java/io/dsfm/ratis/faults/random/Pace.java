package io.dsfm.ratis.faults.random;

import java.time.Duration;

/**
 * How long correct code takes, on each node's machine.
 *
 * <p>Threading: any thread.
 */
final class Pace {

    private static final Duration SLOW_MACHINE = Duration.ofMillis(5);
    private static final Duration LAGGING_MACHINE = Duration.ofMillis(14);

    /** The only node with a fast machine; empty if all are fast. */
    volatile String fastNode = "";

    /** Whether the other machines cannot keep up with the load. */
    volatile boolean isLagging;

    /** What a {@link Call#COSTLY} call takes. */
    volatile Duration costlyCall = Duration.ZERO;

    /** What it takes to write or restore a snapshot. */
    volatile Duration snapshot = Duration.ZERO;

    boolean isSlow(String node) {
        String fast = fastNode;
        return !fast.isEmpty() && !fast.equals(node);
    }

    Duration of(Call call, String node) {
        Duration work = call.has(Call.COSTLY) ? costlyCall : Duration.ZERO;
        if (call.has(Call.TAKES_LONG)) {
            work = work.plus(Call.LONG_CALL);
        }
        return isSlow(node) ? work.plus(isLagging ? LAGGING_MACHINE : SLOW_MACHINE) : work;
    }
}
