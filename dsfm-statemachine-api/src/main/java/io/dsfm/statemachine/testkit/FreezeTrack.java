package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.Arrays;
import java.util.List;

/**
 * Checks a {@link Freezable} instance: it freezes a view, lets some steps pass, and compares what the view writes with
 * the snapshot from the time of the freeze. The view is written between steps, so that failures are reproducible.
 */
final class FreezeTrack {

    /** Views last for 1, 2, 4 and so on up to 128 steps, and then for 1 again. */
    private static final int LIFETIMES = 8;
    /** One view in this many is released without being written, as when a snapshot is cancelled. */
    private static final int UNWRITTEN_EVERY = 11;

    private final TestInstance instance;
    private final SnapshotBudget budget;
    private Frozen frozen;
    private int stepsLeft;
    private long views;

    /** A view, and the bytes that it must write. */
    record Frozen(TestInstance instance, Freezable.View view, byte[] expected) {

        static Frozen of(TestInstance instance) {
            byte[] expected = instance.snapshot();
            return new Frozen(instance, instance.freeze(), expected);
        }

        /** Writes and releases the view; {@code since} says what has happened since the freeze. */
        void check(String since) {
            byte[] written = instance.snapshotOf(view);
            if (!Arrays.equals(expected, written)) {
                throw new Mismatch(
                                Check.SNAPSHOT,
                                List.of(instance.label()),
                                "after " + since + ", a frozen view of '" + instance.label()
                                        + "' differs from its snapshot at the freeze",
                                StateIndex.difference("at the freeze", expected, "view", written))
                        .exact();
            }
            instance.release(view);
        }
    }

    FreezeTrack(TestInstance instance, boolean isExhaustive) {
        this.instance = instance;
        this.budget = new SnapshotBudget(isExhaustive);
    }

    /** Releases the last view, which may hold the instance's resources. */
    void close() {
        if (frozen != null) {
            try {
                frozen.view().release();
            } catch (RuntimeException e) {
                // The instance may have failed already. Releases are checked in onStep.
            }
        }
    }

    /** Called after every step, speculative or not. */
    void onStep() {
        budget.earn();
        if (frozen != null && --stepsLeft == 0) {
            Frozen due = frozen;
            frozen = null;
            if (views % UNWRITTEN_EVERY == 0) {
                instance.release(due.view());
            } else {
                due.check("later inputs or rollbacks");
            }
        } else if (frozen == null && budget.hasRemaining()) {
            frozen = Frozen.of(instance);
            budget.spend(2L * frozen.expected().length);
            stepsLeft = 1 << (views++ % LIFETIMES);
        }
    }
}
