package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Compares the outputs and digests of several instances after one input. */
final class Agreement {

    private Agreement() {}

    /**
     * Throws {@link Mismatch} unless all instances agree; {@code kind} is the mutation that was applied to the input.
     */
    static void check(List<TestInstance> instances, Mutation kind) {
        Check ofReply = kind == Mutation.NONE ? Check.REPLY : Check.MALFORMED_INPUT;
        for (int i = 1; i < instances.size(); i++) {
            TestInstance other = instances.get(i);
            require(ofReply, "replies", instances, other, (a, b) -> a.output().hasSameReplyAs(b.output()));
            require(
                    Check.EVENTS,
                    "events",
                    instances,
                    other,
                    (a, b) -> a.output().hasSameEventsAs(b.output()));
            require(
                    Check.TIMERS,
                    "timers scheduled or cancelled",
                    instances,
                    other,
                    (a, b) -> a.output().hasSameTimersAs(b.output()));
            require(Check.DIGEST, "digests", instances, other, (a, b) -> a.digest() == b.digest());
        }
    }

    private static void require(
            Check check,
            String what,
            List<TestInstance> instances,
            TestInstance other,
            BiPredicate<TestInstance, TestInstance> same) {
        TestInstance first = instances.get(0);
        if (same.test(first, other)) {
            return;
        }
        List<String> details = new ArrayList<>();
        for (TestInstance instance : instances) {
            details.add(instance.label() + ": " + instance);
        }
        boolean isRestored = other.isRestored() || first.isRestored();
        String text = what + " of '" + first.label() + "' and '" + other.label() + "' differ";
        throw Mismatch.between(
                isRestored ? Check.SNAPSHOT : check,
                Blame.of(instances, other, same),
                isRestored ? "behaviour changed after a restore: " + text : text,
                details);
    }
}
