package io.dsfm.maelstrom.workload.hash;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The undo log of all changes since the oldest mark.
 *
 * <p>Threading: the instance's thread.
 *
 * <p>Invariants: a mark's offset counts all changes recorded before it, so offsets never decrease. Nothing is recorded
 * while there is no mark.
 */
final class UndoLog {

    private final Deque<Runnable> undos = new ArrayDeque<>();
    private final Deque<Mark> marks = new ArrayDeque<>();
    /** The number of changes discarded from the front of the log. */
    private long dropped;

    private record Mark(long point, long offset) {}

    void onChange(Runnable undo) {
        if (!marks.isEmpty()) {
            undos.addLast(undo);
        }
    }

    void mark(long point) {
        marks.addLast(new Mark(point, dropped + undos.size()));
    }

    void revertTo(long point) {
        while (!marks.isEmpty() && marks.getLast().point() > point) {
            marks.removeLast();
        }
        if (marks.isEmpty() || marks.getLast().point() != point) {
            throw new IllegalArgumentException("not marked: point=" + point);
        }
        while (dropped + undos.size() > marks.getLast().offset()) {
            undos.removeLast().run();
        }
    }

    void forgetBefore(long point) {
        while (!marks.isEmpty() && marks.getFirst().point() < point) {
            marks.removeFirst();
        }
        if (marks.isEmpty()) {
            clear();
            return;
        }
        while (dropped < marks.getFirst().offset()) {
            undos.removeFirst();
            dropped++;
        }
    }

    void clear() {
        marks.clear();
        undos.clear();
        dropped = 0;
    }
}
