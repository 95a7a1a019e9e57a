package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The heap of a node whose variant leaks. All nodes share one JVM, so only the node's gauge is simulated.
 *
 * <p>Threading: any thread.
 */
final class Leak {

    private static final int HEAP_MEBIBYTES = 1_024;

    private final AtomicInteger leaked = new AtomicInteger();
    private volatile String node = "";
    private volatile int capacity;

    /** Fills a node's heap with this many further inputs. */
    void begin(String leaking, int inputs) {
        leaked.set(0);
        capacity = inputs;
        node = leaking;
    }

    void end() {
        node = "";
    }

    void onStart(String started) {
        if (started.equals(node)) {
            leaked.set(0);
        }
    }

    void onExecuting(String executing) {
        if (executing.equals(node)) {
            leaked.incrementAndGet();
        }
    }

    boolean isFull() {
        return leaked.get() >= capacity;
    }

    HeapUsage usageOf(String measured) {
        return measured.equals(node) && isFull()
                ? new HeapUsage(Pressure.FULL, 90, HEAP_MEBIBYTES)
                : new HeapUsage(Pressure.NORMAL, 10, HEAP_MEBIBYTES);
    }
}
