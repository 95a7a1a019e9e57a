package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Executes the same steps on one variant twice, in this JVM or in another one, and compares the two traces.
 *
 * @param repetition executes the steps again
 * @param repetitions how often to do that for one comparison
 */
record RepeatCheck(
        Check check,
        Variant variant,
        Function<List<Step>, Trace> repetition,
        int repetitions,
        String what,
        Optional<ChildJvm> process)
        implements AutoCloseable {

    private static final int LOCAL_EXECUTIONS = 4;
    /** The pause before the last local execution: long enough to expose a millisecond clock. */
    private static final long LONGEST_PAUSE_NANOS = 4_000_000;
    /** Retries for reproducing a difference, since two executions can match by chance. */
    private static final int MAX_RETRIES = 64;

    static RepeatCheck here(Check check, Variant variant, String what) {
        return new RepeatCheck(
                check, variant, steps -> Trace.of(variant, steps), LOCAL_EXECUTIONS, what, Optional.empty());
    }

    static RepeatCheck besideNeighbour(Variant variant) {
        String what =
                "produces different bytes while another instance executes other inputs, so static state affects results";
        return new RepeatCheck(
                Check.REPEATABILITY, variant, steps -> Neighbour.trace(variant, steps), 1, what, Optional.empty());
    }

    static RepeatCheck replayed(Variant variant, Variant.Replays replays) {
        String what =
                "produces different bytes when inputs are replayed; use InputContext.isReplay only for logging and metrics";
        return new RepeatCheck(
                Check.REPLAY, variant, steps -> Trace.of(variant.replaying(replays), steps), 1, what, Optional.empty());
    }

    /**
     * Compares with an execution in another JVM, and takes ownership of that process. {@code place} indexes the
     * providers.
     */
    static RepeatCheck there(Check check, Variant variant, int place, String what, ChildJvm process) {
        return new RepeatCheck(
                check, variant, steps -> process.run(place, steps, false), 1, what, Optional.of(process));
    }

    /** The index of the first step that differs between executions, or {@link Shrinker#NO_FAILURE}. */
    int firstDifference(List<Step> steps) {
        Trace here = Trace.of(variant, steps);
        for (int done = 0; done < repetitions; done++) {
            LockSupport.parkNanos(LONGEST_PAUSE_NANOS * done / repetitions);
            int at = here.firstDifference(repetition.apply(steps));
            if (at != Shrinker.NO_FAILURE) {
                return at;
            }
        }
        return Shrinker.NO_FAILURE;
    }

    /** Describes the failure for a list of steps that ends at the difference. */
    Trial.Found found(List<Step> steps) {
        Position position = Trial.positionAfter(steps, variant);
        Trace here = Trace.of(variant, steps);
        Trace there = repetition.apply(steps);
        for (int times = 1; times < MAX_RETRIES && there.lastBytes().equals(here.lastBytes()); times++) {
            there = repetition.apply(steps);
        }
        String text = "'" + variant.name() + "' " + what;
        Mismatch mismatch =
                new Mismatch(check, List.of(variant.name()), text, here.contrast("once:  ", there, "again: "));
        return new Trial.Found(mismatch, steps.size() - 1, position);
    }

    @Override
    public void close() {
        process.ifPresent(ChildJvm::close);
    }
}
