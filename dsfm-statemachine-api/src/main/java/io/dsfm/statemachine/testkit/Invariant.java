package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A property that every state, or every output, must have. */
sealed interface Invariant {

    record OfState(String name, Predicate<StateMachine> holds) implements Invariant {}

    record OfOutput(String name, BiPredicate<StateMachine, TestOutput> holds) implements Invariant {}

    String name();

    /** Throws a {@link Mismatch} that shows the instance's last output, unless the test returns true. */
    default void require(TestInstance instance, BooleanSupplier test) {
        String violated = "the invariant '" + name() + "' is violated";
        Throwable cause = null;
        try {
            if (test.getAsBoolean()) {
                return;
            }
        } catch (RuntimeException | AssertionError e) {
            cause = e;
            violated += ": " + e;
        }
        Mismatch mismatch =
                new Mismatch(Check.INVARIANT, instance.label(), violated, instance.label() + ": " + instance);
        mismatch.initCause(cause);
        throw mismatch;
    }
}
