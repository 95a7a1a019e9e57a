package io.dsfm.ratis.replay;

import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.replay.Difference.Aspect;
import io.dsfm.ratis.replay.Difference.Side;
import io.dsfm.ratis.replay.VariantRun.Step;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the first input of an entry on which two variants differ. */
final class Comparison {

    private Comparison() {}

    /**
     * Compares the two variants' outputs and state digests for the entry just executed.
     *
     * @param to differences after this sequence are ignored
     */
    static @Nullable Difference compare(InputBatch batch, VariantRun first, VariantRun second, long to) {
        int common = Math.min(first.steps.size(), second.steps.size());
        long reached = 0;
        for (int i = 0; i < common; i++) {
            Step one = first.steps.get(i);
            Step other = second.steps.get(i);
            reached = Math.max(reached, one.sequence());
            if (reached > to) {
                return null;
            }
            if (one.outcome().isFallback() != other.outcome().isFallback()) {
                return difference(batch, first, second, i, Aspect.FAILURE);
            }
            if (!Arrays.equals(one.output(), other.output())
                    || one.outcome().kind() != other.outcome().kind()) {
                return difference(batch, first, second, i, Aspect.OUTPUT);
            }
            if (one.digest() != other.digest()) {
                return difference(batch, first, second, i, Aspect.STATE);
            }
        }
        boolean isAtEnd = first.steps.size() == second.steps.size();
        boolean threw = first.failure != null || second.failure != null;
        if (isAtEnd && !threw || reached >= to) {
            return null;
        }
        return difference(batch, first, second, common, threw ? Aspect.FAILURE : Aspect.OUTPUT);
    }

    private static Difference difference(InputBatch batch, VariantRun first, VariantRun second, int at, Aspect what) {
        VariantRun longer = first.steps.size() > at ? first : second;
        Iterator<ReplayedInput> requests = ReplayedInput.requests(batch);
        longer.steps.subList(0, at).forEach(step -> ReplayedInput.of(step.outcome(), requests));
        boolean hasStep = longer.steps.size() > at;
        ReplayedInput input = hasStep
                ? ReplayedInput.of(longer.steps.get(at).outcome(), requests)
                : requests.hasNext() ? requests.next() : ReplayedInput.timer(0);
        long sequence = hasStep ? longer.steps.get(at).sequence() : longer.replica.sequence();
        return new Difference.BetweenVariants(sequence, batch.index(), input, what, side(first, at), side(second, at));
    }

    private static Side side(VariantRun run, int at) {
        if (at < run.steps.size()) {
            Step step = run.steps.get(at);
            return new Side(run.variant(), step.output(), step.digest(), Objects.toString(step.cause(), null));
        }
        String thrown = run.failure == null ? null : String.valueOf(run.failure.getCause());
        return new Side(run.variant(), null, 0, thrown);
    }
}
