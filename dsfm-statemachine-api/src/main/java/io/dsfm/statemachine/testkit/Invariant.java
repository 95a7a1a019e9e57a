package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.function.Predicate;

/** A property that every state must have. */
record Invariant(String name, Predicate<StateMachine> holds) {

    void check(String label, StateMachine machine) {
        String violated = "the invariant '" + name + "' is violated";
        boolean isKept;
        try {
            isKept = holds.test(machine);
        } catch (RuntimeException | AssertionError e) {
            throw new Mismatch(Check.INVARIANT, label, violated + ": " + e, e);
        }
        if (!isKept) {
            throw new Mismatch(Check.INVARIANT, label, violated);
        }
    }
}
