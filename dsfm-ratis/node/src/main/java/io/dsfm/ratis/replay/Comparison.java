package io.dsfm.ratis.replay;

import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Response;
import io.dsfm.ratis.replay.Difference.Aspect;
import io.dsfm.ratis.replay.Difference.Side;
import io.dsfm.ratis.replay.VariantRun.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first input of an entry on which two variants differ.
 *
 * <p>Threading: stateless.
 */
final class Comparison {

    private Comparison() {}

    /**
     * Compares the two variants' outputs and state digests for the entry just executed.
     *
     * @param to differences after this sequence are ignored
     */
    static @Nullable Difference compare(InputBatch batch, VariantRun first, VariantRun second, long to) {
        int common = Math.min(first.steps().size(), second.steps().size());
        for (int i = 0; i < common; i++) {
            Step one = first.steps().get(i);
            Step other = second.steps().get(i);
            if (sequence(one) > to) {
                return null;
            }
            if (one.outcome().isFallback() != other.outcome().isFallback()) {
                return difference(batch, first, second, i, Aspect.FAILURE);
            }
            if (!Arrays.equals(output(one), output(other))
                    || one.outcome().kind() != other.outcome().kind()) {
                return difference(batch, first, second, i, Aspect.OUTPUT);
            }
            if (one.digest() != other.digest()) {
                return difference(batch, first, second, i, Aspect.STATE);
            }
        }
        boolean isAtEnd = first.steps().size() == second.steps().size();
        boolean threw = first.failure() != null || second.failure() != null;
        if (isAtEnd && !threw || nextSequence(first, common) > to) {
            return null;
        }
        return difference(batch, first, second, common, threw ? Aspect.FAILURE : Aspect.OUTPUT);
    }

    private static Difference difference(InputBatch batch, VariantRun first, VariantRun second, int at, Aspect what) {
        VariantRun longer = first.steps().size() > at ? first : second;
        List<Outcome> outcomes =
                longer.steps().stream().limit(at + 1L).map(Step::outcome).toList();
        boolean hasStep = longer.steps().size() > at;
        ReplayedInput input = hasStep ? ReplayedInput.of(batch, outcomes) : ReplayedInput.after(batch, outcomes);
        long sequence =
                hasStep ? sequence(longer.steps().get(at)) : longer.replica().sequence();
        return new Difference.BetweenVariants(sequence, batch.index(), input, what, side(first, at), side(second, at));
    }

    private static Side side(VariantRun run, int at) {
        if (at < run.steps().size()) {
            Step step = run.steps().get(at);
            return new Side(run.variant(), output(step), step.digest(), Objects.toString(step.cause(), null));
        }
        String thrown =
                run.failure() == null ? null : String.valueOf(run.failure().getCause());
        return new Side(run.variant(), null, 0, thrown);
    }

    /** Returns the sequence of the input that follows the first {@code common} steps. */
    private static long nextSequence(VariantRun run, int common) {
        for (int i = common - 1; i >= 0; i--) {
            if (run.steps().get(i).outcome().isNewResult()) {
                return sequence(run.steps().get(i)) + 1;
            }
        }
        return 0; // the entry's first input, which is always in range
    }

    private static long sequence(Step step) {
        Response answer = step.outcome().response();
        return answer == null || !step.outcome().isNewResult() ? 0 : answer.sequence();
    }

    private static byte @Nullable [] output(Step step) {
        Response answer = step.outcome().response();
        return answer == null ? null : answer.output();
    }
}
