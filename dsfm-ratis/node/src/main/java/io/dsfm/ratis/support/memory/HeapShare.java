package io.dsfm.ratis.support.memory;

/**
 * The part of the heap by which a node sizes its caches and queues. Without it, each node of a process would plan with the
 * whole heap.
 */
public final class HeapShare {

    /** A system property, because the service library reads it too, from the application's jar. */
    private static final String NODES_PROPERTY = "dsfm.hosted-nodes";

    private HeapShare() {}

    /** Call it before any node starts. */
    public static void divideAmong(int nodes) {
        System.setProperty(NODES_PROPERTY, Integer.toString(nodes));
    }

    public static long bytes() {
        return Runtime.getRuntime().maxMemory() / Math.max(1, Integer.getInteger(NODES_PROPERTY, 1));
    }
}
