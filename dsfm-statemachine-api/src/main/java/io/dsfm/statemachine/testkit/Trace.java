package io.dsfm.statemachine.testkit;

import java.util.Arrays;
import java.util.List;

/**
 * The step-by-step behaviour of one variant, for comparison with another execution in this or a child JVM.
 *
 * @param digests one digest per step; fewer if the variant failed
 * @param failure the failure message, or the empty string
 * @param last a description of the last step's output
 * @param lastBytes the same in hexadecimal
 */
record Trace(long[] digests, String failure, String last, String lastBytes) {

    static Trace of(Variant variant, List<Step> steps) {
        return of(variant, steps, SafeText.of(variant.provider()), new StepListener() {});
    }

    /** Executes steps on new instances of a variant, notifying {@code listener} of each step. */
    static Trace of(Variant variant, List<Step> steps, SafeText text, StepListener listener) {
        long[] digests = new long[steps.size()];
        int done = 0;
        String last = "";
        String lastBytes = "";
        try (Execution execution =
                new Execution(List.of(variant), LogRunner.NO_REJECTIONS, Execution.Extent.MACHINES)) {
            for (Step step : steps) {
                listener.before(done);
                digests[done] = execution.execute(step);
                listener.after();
                done++;
                if (done == steps.size()) {
                    last = execution.describe(step, text);
                    lastBytes = execution.describe(step, SafeText.HEXADECIMAL);
                }
            }
        } catch (Mismatch mismatch) {
            listener.after();
            String failure = mismatch.check() + ": " + mismatch.getMessage();
            return new Trace(Arrays.copyOf(digests, done), failure, failure, failure);
        }
        return new Trace(digests, "", last, lastBytes);
    }

    /** The index of the first step that differs, or {@link Shrinker#NO_FAILURE}. */
    int firstDifference(Trace other) {
        int at = Arrays.mismatch(digests, other.digests);
        return at < 0 ? Shrinker.NO_FAILURE : at;
    }

    /** Shows the last outputs of two traces, in hexadecimal too if they have the same text. */
    List<String> contrast(String label, Trace other, String otherLabel) {
        boolean isAlike = last.equals(other.last) && !lastBytes.equals(other.lastBytes);
        return List.of(
                label + last + (isAlike ? "; as bytes: " + lastBytes : ""),
                otherLabel + other.last + (isAlike ? "; as bytes: " + other.lastBytes : ""));
    }

    interface StepListener {

        default void before(int step) {}

        default void after() {}
    }
}
