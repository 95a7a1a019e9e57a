package io.dsfm.statemachine.testkit;

import java.util.Queue;

/** Generates steps that test rollback, reusing recent inputs as speculative ones. */
final class UndoSteps {

    private static final int RECENT = 16;
    private static final int MAX_TRIES = 5;

    /** Used only for its default client ids. */
    private static final InputSource CLIENTS = random -> null;

    private final SeededRandom random;
    private final byte[][] recent = new byte[RECENT][];
    private int noted;

    UndoSteps(SeededRandom random) {
        this.random = random;
    }

    void noteInput(byte[] bytes) {
        recent[noted++ % RECENT] = bytes;
        // Wrap the counter without letting the ring look partly empty.
        noted = noted == 2 * RECENT ? RECENT : noted;
    }

    /** A random recent input, or an empty one if there is none yet. */
    byte[] anyRecent() {
        return noted == 0 ? new byte[0] : recent[random.below(Math.min(noted, RECENT))];
    }

    /** Adds a speculative episode for one variant, possibly with nested marks. */
    void plan(String variant, Queue<Step> steps) {
        int dice = random.below(8);
        if (dice == 0) {
            steps.add(new Step.Rewind(variant));
        } else if (dice == 1) {
            steps.add(new Step.Forget(variant));
        }
        if (dice >= 2 && dice <= 4) {
            steps.add(new Step.Mark(variant));
        }
        if (dice == 2) {
            return;
        }
        tries(variant, steps);
        for (int depth = random.below(3); depth > 0; depth--) {
            steps.add(new Step.Mark(variant));
            tries(variant, steps);
            if (random.chance(1, 2)) {
                steps.add(new Step.Revert(variant, random.below(depth + 1)));
                tries(variant, steps);
            }
        }
    }

    private void tries(String variant, Queue<Step> steps) {
        for (int i = random.below(MAX_TRIES); i >= 0; i--) {
            steps.add(new Step.Try(variant, random.chance(1, 5) ? timers() : input()));
        }
    }

    private Step.Timers timers() {
        return new Step.Timers(new Step.When(1, random.chance(1, 2), random.below(1000)), 1 + random.below(8));
    }

    private Step.Input input() {
        Mutation kind = random.chance(1, 2) ? Mutation.any(random) : Mutation.NONE;
        Step.When when = new Step.When(random.below(2), random.chance(1, 32), random.below(1_000_000));
        return new Step.Input(when, CLIENTS.clientId(random), kind.apply(anyRecent(), random), kind);
    }
}
