package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.support.memory.HostMemory;

/**
 * Whether a running node can spare the memory for a training run, which is not worth running out of memory.
 *
 * @param limitBytes the container's memory limit, or else the machine's memory
 * @param heapMaxBytes the size to which the node's heap may grow
 * @param childrenBytes the resident memory of the node's host processes
 */
public record Headroom(long limitBytes, long heapMaxBytes, long childrenBytes) {

    /** A training JVM, and the second one that it starts on JDK 25 to write the cache. */
    private static final long TRAINING_BYTES = 1L << 30;

    public static Headroom ofThisProcess() {
        return new Headroom(HostMemory.limitBytes(), Runtime.getRuntime().maxMemory(), HostMemory.childrenBytes());
    }

    /** Whether a training JVM fits beside this process, even if this process's heap grows to its maximum. */
    public boolean fitsTraining() {
        return limitBytes - heapMaxBytes - HostMemory.OFF_HEAP_BYTES - childrenBytes >= TRAINING_BYTES;
    }
}
