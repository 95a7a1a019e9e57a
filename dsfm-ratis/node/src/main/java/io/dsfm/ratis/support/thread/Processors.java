package io.dsfm.ratis.support.thread;

/** Classifies the machine by core count, for sizing thread pools and choosing JVM flags. */
public final class Processors {

    /** Must match the threshold in the launcher script. */
    private static final int FEW = 4;

    private Processors() {}

    /** Whether this process has so few cores that its threads compete for them. */
    public static boolean areFew() {
        return areFew(Runtime.getRuntime().availableProcessors());
    }

    public static boolean areFew(int processors) {
        return processors <= FEW;
    }

    /** The number of a node's event loops. On a small machine, a second one would only compete for cores. */
    public static int eventLoops(int processors) {
        return areFew(processors) ? 1 : 2;
    }
}
