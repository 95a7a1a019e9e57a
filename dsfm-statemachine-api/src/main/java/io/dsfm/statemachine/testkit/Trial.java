package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * Executes lists of steps on new instances.
 *
 * @param isRejection identifies replies that must leave the state unchanged
 * @param afterStep receives each step, and a digest of its outcome
 */
record Trial(List<Variant> variants, Predicate<byte[]> isRejection, ObjLongConsumer<Step> afterStep) {

    Trial(List<Variant> variants, Predicate<byte[]> isRejection) {
        this(variants, isRejection, (step, digest) -> {});
    }

    Trial observedBy(ObjLongConsumer<Step> observer) {
        return new Trial(variants, isRejection, observer);
    }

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
    }

    /** How an execution ended. Either the report or the mismatch is null. */
    record End(TestKitReport report, Mismatch mismatch, long steps, Position position) {
        Optional<Found> found() {
            int step = (int) Math.min(Integer.MAX_VALUE, steps - 1);
            return Optional.ofNullable(mismatch).map(failed -> new Found(failed, step, position));
        }
    }

    /** The log position after one variant executes the steps, or at its first failure. */
    static Position positionAfter(List<Step> steps, Variant variant) {
        Trial alone = new Trial(List.of(variant), LogRunner.NO_REJECTIONS);
        return alone.run(steps, Execution.Extent.MACHINES, step -> {}).position();
    }

    /** Executes the steps with all checks, and returns the first mismatch. */
    Optional<Found> run(List<Step> steps) {
        return run(steps, Execution.Extent.ALL, step -> {}).found();
    }

    End run(List<Step> steps, Execution.Extent extent, Consumer<Step> beforeStep) {
        Iterator<Step> left = steps.iterator();
        return execute(nowNanos -> left.hasNext() ? left.next() : null, extent, beforeStep);
    }

    End run(StepSource.Plan plan, Consumer<Step> beforeStep) {
        return execute(new StepSource(plan)::next, Execution.Extent.SAMPLED, beforeStep);
    }

    /** {@code source} takes the log time, and returns the next step, or null at the end. */
    private End execute(LongFunction<Step> source, Execution.Extent extent, Consumer<Step> beforeStep) {
        long steps = 0;
        Execution execution = null;
        try (Execution opened = new Execution(variants, isRejection, extent)) {
            execution = opened;
            Step step;
            while ((step = source.apply(execution.position().timestampNanos)) != null) {
                steps++;
                beforeStep.accept(step);
                afterStep.accept(step, execution.execute(step));
            }
            return new End(execution.report(), null, steps, execution.position());
        } catch (Mismatch mismatch) {
            return new End(null, mismatch, steps, execution == null ? new Position() : execution.position());
        }
    }
}
