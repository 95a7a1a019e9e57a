package io.dsfm.sample.matching.domain;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Rollback points. A point saves the numbers that most inputs change, which allocates nothing. The rare
 * changes to anything else leave a step that undoes them.
 *
 * <p>Threading: one thread.
 */
public final class UndoLog {

    private static final int POINT = 0;
    private static final int STEP_COUNT = 1;
    private static final int NUMBERS = 2;

    private final int markWords;
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private long forgottenSteps;
    /** The marks are at {@link #start} and before {@link #end}, oldest first. */
    private long[] marks;

    private int start;
    private int end;

    public UndoLog(int numbers) {
        markWords = NUMBERS + numbers;
        marks = new long[markWords];
    }

    /** Records how to undo a change, if there is a point to roll back to. */
    public void add(Runnable step) {
        if (start < end) {
            steps.addLast(step);
        }
    }

    public void mark(long point, long[] numbers) {
        if (end == marks.length) {
            makeRoom();
        }
        marks[end + POINT] = point;
        marks[end + STEP_COUNT] = forgottenSteps + steps.size();
        System.arraycopy(numbers, 0, marks, end + NUMBERS, numbers.length);
        end += markWords;
    }

    private void makeRoom() {
        System.arraycopy(marks, start, marks, 0, end - start);
        end -= start;
        start = 0;
        if (end > marks.length / 2) {
            marks = Arrays.copyOf(marks, 2 * marks.length);
        }
    }

    /** Undoes the steps since a point, and copies out the numbers that it saved. */
    public void revertTo(long point, long[] numbers) {
        int at = end - markWords;
        while (at >= start && marks[at + POINT] != point) {
            at -= markWords;
        }
        if (at < start) {
            throw new IllegalArgumentException("the point is not marked: point=" + point);
        }
        end = at + markWords;
        while (forgottenSteps + steps.size() > marks[at + STEP_COUNT]) {
            steps.removeLast().run();
        }
        System.arraycopy(marks, at + NUMBERS, numbers, 0, numbers.length);
    }

    public void forgetBefore(long point) {
        while (start < end && marks[start + POINT] < point) {
            start += markWords;
        }
        long firstNeeded = start < end ? marks[start + STEP_COUNT] : forgottenSteps + steps.size();
        for (; forgottenSteps < firstNeeded; forgottenSteps++) {
            steps.removeFirst();
        }
    }

    public void clear() {
        steps.clear();
        start = 0;
        end = 0;
    }
}
