package io.dsfm.ratis.stored.replay;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Holds back what a replay reports about an input, until a checkpoint shows that its output is the released result.
 *
 * <p>Threading: the replay's thread.
 */
public final class HeldReports {

    /** Bounds the memory for a log that an earlier version wrote with few checkpoints. */
    private static final int REPORTS_MAX = 1 << 18;

    private record Held(long sequence, Runnable report) {}

    private final Queue<Held> held = new ArrayDeque<>();

    /** Adds a report. Sequences must not decrease. */
    public void add(long sequence, Runnable report) {
        if (held.size() == REPORTS_MAX) {
            held.remove().report.run();
        }
        held.add(new Held(sequence, report));
    }

    public void reportThrough(long sequence) {
        while (!held.isEmpty() && held.element().sequence <= sequence) {
            held.remove().report.run();
        }
    }
}
