package io.dsfm.ratis.cli.node;

import io.dsfm.ratis.support.memory.JvmHeap;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's resident heap in proportion to its live data.
 *
 * <p>Ratis caches log entries for long enough that they reach the old generation. G1 lets that garbage fill most of the
 * heap before it starts a concurrent cycle, and its only alternative, a fixed threshold, would make it collect
 * continuously if the state is larger. So this class starts a cycle at the {@link OldGenerationLimit}.
 *
 * <p>It does nothing unless the JVM uses G1 with {@code -XX:+ExplicitGCInvokesConcurrent}, so it never causes a full
 * collection.
 *
 * <p>Threading: runs on its own daemon thread until the process exits.
 */
final class HeapPacer {

    private static final Logger LOG = LoggerFactory.getLogger(HeapPacer.class);
    private static final long POLL_MILLIS = 250;

    private HeapPacer() {}

    static void start() {
        Daemons.start("heap-pacer", () -> {
            JvmHeap heap = new JvmHeap();
            heap.concurrentOldGeneration().ifPresent(oldBytes -> pace(heap, oldBytes));
        });
    }

    private static void pace(JvmHeap heap, LongSupplier oldBytes) {
        OldGenerationLimit limit = new OldGenerationLimit();
        try {
            while (true) {
                if (limit.isExceededBy(oldBytes.getAsLong())) {
                    heap.collect(); // blocks only this thread, until marking has finished
                    limit.onCollected();
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) { // an uncaught exception would stop the node
            LOG.warn("cannot read the heap's usage, so the node may use more memory: {}", e.toString());
        }
    }
}
