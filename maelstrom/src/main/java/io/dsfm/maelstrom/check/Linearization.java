package io.dsfm.maelstrom.check;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Searches for a linearization of one register's operations. The search is depth-first with backtracking, and memoizes
 * each visited pair of linearized set and register value.
 *
 * <p>Threading: one thread. An instance runs once.
 */
final class Linearization {

    /** The value id of a register that was never written. */
    static final int NOTHING = 0;

    enum Kind {
        READ,
        WRITE,
        CAS
    }

    /**
     * One operation, with values encoded as ids.
     *
     * @param value the value read, written or expected
     * @param next the value that a compare-and-set writes
     * @param end the index by which it must take effect, or {@link Operation#NEVER} if it is indeterminate
     */
    record Step(Kind kind, int value, int next, long start, long end) {}

    /** The set of linearized steps and the resulting value. */
    private record State(BitSet taken, int value) {}

    /** A backtracking point. */
    private record Choice(int step, int valueBefore) {}

    private final List<Step> steps;
    private final int maxStates;
    private final Integer[] byEnd;
    private final BitSet taken = new BitSet();
    private final Set<State> visited = new HashSet<>();
    private int value = NOTHING;
    private int stuckAt;
    private int mostTaken = -1;

    /** {@code steps} must be sorted by start. */
    Linearization(List<Step> steps, int maxStates) {
        this.steps = steps;
        this.maxStates = maxStates;
        this.byEnd = new Integer[steps.size()];
        Arrays.setAll(byEnd, i -> i);
        Arrays.sort(byEnd, Comparator.comparingLong(i -> steps.get(i).end()));
    }

    /** The step that could not be linearized in the deepest attempt. */
    int stuckAt() {
        return stuckAt;
    }

    Verdict.Outcome run() {
        Deque<Choice> choices = new ArrayDeque<>();
        int candidate = 0;
        while (true) {
            int due = firstDue();
            if (due < 0) {
                return Verdict.Outcome.VALID; // only indeterminate steps remain
            }
            long limit = steps.get(due).end();
            int chosen = choose(candidate, limit);
            if (chosen >= 0) {
                State next = new State((BitSet) taken.clone(), after(steps.get(chosen)));
                next.taken().set(chosen);
                if (visited.add(next)) {
                    if (visited.size() > maxStates) {
                        return Verdict.Outcome.UNKNOWN;
                    }
                    choices.push(new Choice(chosen, value));
                    taken.set(chosen);
                    value = next.value();
                    candidate = taken.nextClearBit(0);
                } else {
                    candidate = chosen + 1;
                }
                continue;
            }
            if (taken.cardinality() > mostTaken) {
                mostTaken = taken.cardinality();
                stuckAt = due;
            }
            if (choices.isEmpty()) {
                return Verdict.Outcome.INVALID;
            }
            Choice last = choices.pop();
            taken.clear(last.step());
            value = last.valueBefore();
            candidate = last.step() + 1;
        }
    }

    /** The pending step with the earliest end, or -1 if only indeterminate steps remain. */
    private int firstDue() {
        for (Integer step : byEnd) {
            if (steps.get(step).end() == Operation.NEVER) {
                return -1;
            }
            if (!taken.get(step)) {
                return step;
            }
        }
        return -1;
    }

    /** The first pending step from {@code from} that starts before {@code limit} and fits the current value, or -1. */
    private int choose(int from, long limit) {
        for (int i = taken.nextClearBit(from); i < steps.size(); i = taken.nextClearBit(i + 1)) {
            Step step = steps.get(i);
            if (step.start() > limit) {
                return -1;
            }
            if (step.kind() == Kind.WRITE || step.value() == value) {
                return i;
            }
        }
        return -1;
    }

    private int after(Step step) {
        return switch (step.kind()) {
            case READ -> value;
            case WRITE -> step.value();
            case CAS -> step.next();
        };
    }
}
