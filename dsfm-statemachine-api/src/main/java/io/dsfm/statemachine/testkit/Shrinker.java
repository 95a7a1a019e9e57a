package io.dsfm.statemachine.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Shrinks a failing list of steps by delta debugging. It removes whole kinds of steps, then successively smaller ranges, and
 * then simplifies the remaining steps. It repeats this while the list still fails in the same way and keeps shrinking.
 *
 * <p>Source: Zeller, Hildebrandt: Simplifying and Isolating Failure-Inducing Input, 2002.
 */
final class Shrinker {

    /** Returned when a list of steps does not reproduce the failure. */
    static final int NO_FAILURE = -2;

    private static final int LONG_FUTURE = 1_000;

    private static final List<Predicate<Step>> KINDS = List.of(
            step -> step instanceof Step.Undo,
            step -> step instanceof Step.Query,
            step -> step instanceof Step.Snapshot,
            step -> step instanceof Step.Timers);

    private final ToIntFunction<List<Step>> failingStep;
    private final long deadlineNanos;
    private long stepsLeft;
    private List<Step> smallest = List.of();

    /** {@code failingStep} executes steps, and returns the index of the failing one, or {@link #NO_FAILURE}. */
    Shrinker(ToIntFunction<List<Step>> failingStep, long maxSteps, long maxNanos) {
        this.failingStep = failingStep;
        this.stepsLeft = maxSteps;
        this.deadlineNanos = System.nanoTime() + maxNanos;
    }

    /** Returns a failing list from which no step can be removed, or the best list found within the limits. */
    List<Step> shrink(List<Step> failing) {
        smallest = failing;
        for (Predicate<Step> kind : KINDS) {
            accept(smallest.stream().filter(kind.negate()).toList());
        }
        accept(smallest.stream().map(Shrinker::withShortFuture).toList());
        boolean isSimpler = true;
        while (isSimpler && !isExhausted()) {
            List<Step> before = smallest;
            for (int part = Math.max(1, smallest.size() / 2); part >= 1; part /= 2) {
                removeRanges(part);
            }
            if (smallest.size() == before.size()) {
                simplify();
            }
            isSimpler = !smallest.equals(before);
        }
        return smallest;
    }

    /** Retires restored instances early, so that their state is stale when a later snapshot is restored into them. */
    private static Step withShortFuture(Step step) {
        return step instanceof Step.Snapshot snapshot ? new Step.Snapshot(snapshot.used(), 1) : step;
    }

    /**
     * Tries removing each range of {@code part} steps, starting from the end, since later steps depend on earlier ones.
     */
    private void removeRanges(int part) {
        for (int end = smallest.size(); end > 0 && !isExhausted(); end = Math.min(end - part, smallest.size())) {
            List<Step> fewer = new ArrayList<>(smallest);
            fewer.subList(Math.max(0, end - part), end).clear();
            accept(fewer);
        }
    }

    private void simplify() {
        for (int i = 0; i < smallest.size(); i++) {
            for (Step simpler : simpler(smallest.get(i))) {
                List<Step> list = new ArrayList<>(smallest);
                list.set(i, simpler);
                // The alternatives are ordered simplest first, so stop at the current step.
                if (isExhausted() || list.equals(smallest) || accept(list)) {
                    break;
                }
            }
        }
    }

    /** Simpler alternatives to a step, simplest first. */
    private static List<Step> simpler(Step step) {
        if (step instanceof Step.Input input) {
            return List.of(
                    new Step.Input(Step.When.NEXT, 1, input.bytes(), input.kind(), input.caller()),
                    new Step.Input(Step.When.NEXT, input.clientId(), input.bytes(), input.kind(), input.caller()),
                    new Step.Input(input.when(), 1, input.bytes(), input.kind(), input.caller()));
        } else if (step instanceof Step.Timers) {
            return List.of(new Step.Timers(new Step.When(1, true, 0), 1));
        } else if (step instanceof Step.Snapshot snapshot) {
            return List.of(
                    new Step.Snapshot(false, 1),
                    new Step.Snapshot(snapshot.used(), 1),
                    new Step.Snapshot(false, LONG_FUTURE),
                    new Step.Snapshot(snapshot.used(), LONG_FUTURE));
        }
        return List.of();
    }

    private boolean accept(List<Step> candidate) {
        if (candidate.equals(smallest)) {
            return false;
        }
        int at = failingStep.applyAsInt(candidate);
        // Creating the instances counts as one step.
        stepsLeft -= 1 + (at >= 0 ? at + 1 : candidate.size());
        if (at == NO_FAILURE) {
            return false;
        }
        smallest = List.copyOf(candidate.subList(0, at + 1));
        return true;
    }

    private boolean isExhausted() {
        return stepsLeft <= 0 || System.nanoTime() > deadlineNanos;
    }
}
