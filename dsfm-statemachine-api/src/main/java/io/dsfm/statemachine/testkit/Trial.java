package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Executes lists of steps on new instances.
 *
 * @param variants the variants under test
 * @param isRejection identifies replies that must leave the state unchanged
 */
record Trial(List<Variant> variants, Predicate<byte[]> isRejection) {

    /**
     * A mismatch, and where it occurred.
     *
     * @param step the index of the failing step, or -1 if the failure came before the first step
     * @param position the log position after that step
     */
    record Found(Mismatch mismatch, int step, Position position) {
        Check check() {
            return mismatch.check();
        }

        /** A copy that names the culprit. */
        Found blamedOn(String culprit, String why) {
            return new Found(mismatch.blamedOn(culprit, why), step, position);
        }
    }

    /** The log position after one variant executes the steps, or at its first failure. */
    static Position positionAfter(List<Step> steps, Variant variant) {
        Execution execution = new Execution(List.of(variant), LogRunner.NO_REJECTIONS, Execution.Extent.MACHINES);
        try (execution) {
            steps.forEach(execution::execute);
        } catch (Mismatch mismatch) {
            // The caller wants the position of the failure.
        }
        return execution.position();
    }

    /** Executes a plan with sampled checks, and returns the first mismatch. */
    Optional<Found> run(StepSource.Plan plan) {
        Position position = new Position();
        int at = -1;
        try (Execution execution = new Execution(variants, isRejection, Execution.Extent.SAMPLED)) {
            StepSource source = new StepSource(plan);
            for (Step step = source.next(position.timestampNanos);
                    step != null;
                    step = source.next(position.timestampNanos)) {
                at++;
                execution.execute(step);
                position = execution.position();
            }
            return Optional.empty();
        } catch (Mismatch mismatch) {
            return Optional.of(new Found(mismatch, at, position));
        }
    }

    /** Executes the steps with all checks, and returns the first mismatch. */
    Optional<Found> run(List<Step> steps) {
        int at = -1;
        Execution execution = null;
        try (Execution opened = new Execution(variants, isRejection, Execution.Extent.ALL)) {
            execution = opened;
            for (Step step : steps) {
                at++;
                execution.execute(step);
            }
            return Optional.empty();
        } catch (Mismatch mismatch) {
            return Optional.of(new Found(mismatch, at, execution == null ? new Position() : execution.position()));
        }
    }
}
