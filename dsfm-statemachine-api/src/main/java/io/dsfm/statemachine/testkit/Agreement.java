package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Compares several instances, and names the suspects if they diverge. */
final class Agreement {

    interface Same extends BiPredicate<TestInstance, TestInstance> {}

    private Agreement() {}

    /**
     * Throws {@link Mismatch} unless all instances agree; {@code kind} is the mutation that was applied to the input.
     */
    static void check(List<TestInstance> instances, Mutation kind) {
        Check ofReply = kind == Mutation.NONE ? Check.REPLY : Check.MALFORMED_INPUT;
        Same sameReply = (a, b) -> a.output().hasSameReplyAs(b.output());
        Same sameEvents = (a, b) -> a.output().hasSameEventsAs(b.output());
        Same sameCalls = (a, b) ->
                a.output().callsFingerprint(a.callFormat()) == b.output().callsFingerprint(b.callFormat());
        Same sameTimers = (a, b) -> a.output().hasSameTimersAs(b.output());
        for (int i = 1; i < instances.size(); i++) {
            TestInstance other = instances.get(i);
            require(ofReply, "replies", instances, other, sameReply);
            require(Check.EVENTS, "events", instances, other, sameEvents);
            require(Check.CALLS, "sent calls", instances, other, sameCalls);
            require(Check.TIMERS, "timers scheduled or cancelled", instances, other, sameTimers);
            require(Check.DIGEST, "digests", instances, other, (a, b) -> a.digest() == b.digest());
        }
    }

    private static void require(Check check, String what, List<TestInstance> instances, TestInstance other, Same same) {
        TestInstance first = instances.get(0);
        if (same.test(first, other)) {
            return;
        }
        boolean isRestored = other.isRestored() || first.isRestored();
        String text = what + " of '" + first.label() + "' and '" + other.label() + "' differ";
        throw new Mismatch(
                isRestored ? Check.SNAPSHOT : check,
                suspects(instances, other, same),
                isRestored ? "behaviour changed after a restore: " + text : text,
                outputs(instances, other));
    }

    /** Shows all outputs in one text format, and also as bytes if that format hides the difference. */
    private static List<String> outputs(List<TestInstance> instances, TestInstance other) {
        TestInstance first = instances.get(0);
        List<String> lines = new ArrayList<>();
        instances.forEach(instance -> lines.add(instance.label() + ": " + instance.describe(first.text())));
        if (first.output().looksLike(other.output(), first.text())) {
            for (TestInstance instance : List.of(first, other)) {
                lines.add(instance.label() + ", as bytes: " + instance.describe(SafeText.HEXADECIMAL));
            }
        }
        return lines;
    }

    /**
     * Returns the label of the outvoted instance, or the labels of both sides in a tie. A restored instance loses a tie,
     * since it probably lost state in the restore.
     *
     * @param other the first instance that differs from {@code instances.get(0)}
     */
    static List<String> suspects(List<TestInstance> instances, TestInstance other, Same same) {
        TestInstance first = instances.get(0);
        long lead = votes(instances, first, same) - votes(instances, other, same);
        if (lead < 0) {
            return List.of(first.label());
        }
        return lead > 0 || other.isRestored() ? List.of(other.label()) : List.of(first.label(), other.label());
    }

    private static long votes(List<TestInstance> instances, TestInstance side, Same same) {
        return instances.stream()
                .filter(instance -> instance == side || same.test(side, instance))
                .count();
    }
}
