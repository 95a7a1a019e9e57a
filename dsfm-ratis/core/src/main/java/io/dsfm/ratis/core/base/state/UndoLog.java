package io.dsfm.ratis.core.base.state;

import java.util.ArrayDeque;

/**
 * The undo log that lets a {@code Replica} roll back to a marked state. Each change records its inverse. Inverses run
 * in reverse order, so each one sees the state that its change produced.
 *
 * <p>Without a mark, nothing is recorded and there is no overhead.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: marks are ordered by {@code index}. A mark denotes the state after the entry at its index.
 * {@code start} and {@code end} are running counts of steps.
 */
public class UndoLog {

    /** A rollback target. */
    private static final class Mark {
        private final long index;
        private final long step;
        /** The first entry executed after the mark, or {@link Long#MAX_VALUE}. */
        private long nextIndex = Long.MAX_VALUE;

        Mark(long index, long step) {
            this.index = index;
            this.step = step;
        }
    }

    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    private long start;
    private long end;

    public boolean isRecording() {
        return !marks.isEmpty();
    }

    /** Records the inverse of the current change. */
    public void record(Runnable inverse) {
        steps.addLast(inverse);
        end++;
    }

    /** Returns the number that the next recorded step will get. */
    public long nextStep() {
        return end;
    }

    /** Whether a step that has not run is still retained. */
    public boolean holds(long step) {
        return step >= start;
    }

    /** Whether every possible rollback runs this step. There must be a mark. */
    public boolean isSinceLastMark(long step) {
        return step >= marks.getLast().step;
    }

    /** Marks the current state, which follows the entry at {@code index}. Returns false if it is already marked. */
    public boolean mark(long index) {
        if (!marks.isEmpty() && marks.peekLast().index == index) {
            return false;
        }
        marks.addLast(new Mark(index, end));
        return true;
    }

    /** Called before the entry at {@code index} is executed. */
    public void onExecute(long index) {
        if (!marks.isEmpty()) {
            Mark newest = marks.peekLast();
            newest.nextIndex = Math.min(newest.nextIndex, index);
        }
    }

    /** Whether some mark includes exactly the entries up to {@code index}. */
    public boolean canRevertTo(long index) {
        for (var fromNewest = marks.descendingIterator(); fromNewest.hasNext(); ) {
            Mark mark = fromNewest.next();
            if (mark.index <= index) {
                return mark.nextIndex > index;
            }
        }
        return false;
    }

    /** Rolls back to the newest mark at or below {@code index}, keeps that mark, and returns its index. */
    public long revertTo(long index) {
        while (marks.peekLast().index > index) {
            marks.pollLast();
        }
        Mark mark = marks.peekLast();
        mark.nextIndex = Long.MAX_VALUE;
        while (end > mark.step) {
            steps.pollLast().run();
            end--;
        }
        return mark.index;
    }

    /**
     * Discards the marks and steps needed only to roll back below {@code index}. Returns the index of the oldest
     * remaining mark, or {@link Long#MAX_VALUE}.
     */
    public long forgetBefore(long index) {
        while (!marks.isEmpty() && marks.peekFirst().nextIndex <= index) {
            marks.pollFirst();
        }
        long needed = marks.isEmpty() ? end : marks.peekFirst().step;
        while (start < needed) {
            steps.pollFirst();
            start++;
        }
        return marks.isEmpty() ? Long.MAX_VALUE : marks.peekFirst().index;
    }

    public void clear() {
        marks.clear();
        steps.clear();
        start = end;
    }
}
