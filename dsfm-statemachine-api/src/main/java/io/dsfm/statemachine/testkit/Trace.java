package io.dsfm.statemachine.testkit;

import java.util.Arrays;
import java.util.List;

/**
 * The step-by-step behaviour of one variant, for comparison with another execution in this or a child JVM.
 *
 * @param digests one digest per step; fewer if the variant failed
 * @param failure the failure message, or the empty string
 * @param last a description of the last step's output
 */
record Trace(long[] digests, String failure, String last) {

    static Trace of(Variant variant, List<Step> steps) {
        return of(variant, steps, new StepListener() {});
    }

    /** Executes steps on new instances of a variant, notifying {@code listener} of each step. */
    static Trace of(Variant variant, List<Step> steps, StepListener listener) {
        long[] digests = new long[steps.size()];
        int done = 0;
        String last = "";
        try (Execution execution =
                new Execution(List.of(variant), LogRunner.NO_REJECTIONS, Execution.Extent.MACHINES)) {
            for (Step step : steps) {
                listener.before(done);
                digests[done] = execution.execute(step);
                listener.after();
                done++;
                if (done == steps.size()) {
                    last = execution.describe(step);
                }
            }
        } catch (Mismatch mismatch) {
            listener.after();
            String failure = mismatch.check() + ": " + mismatch.getMessage();
            return new Trace(Arrays.copyOf(digests, done), failure, failure);
        }
        return new Trace(digests, "", last);
    }

    /** The index of the first step that differs, or {@link Shrinker#NO_FAILURE}. */
    int firstDifference(Trace other) {
        int at = Arrays.mismatch(digests, other.digests);
        return at < 0 ? Shrinker.NO_FAILURE : at;
    }

    interface StepListener {

        default void before(int step) {}

        default void after() {}
    }
}
