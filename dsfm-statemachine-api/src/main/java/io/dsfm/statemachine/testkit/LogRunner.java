package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/**
 * Executes log entries on several instances, and compares them after every input. Like a node, it tracks the position
 * and the timers.
 */
final class LogRunner {

    /** Used when the test does not say which replies are rejections. */
    static final Predicate<byte[]> NO_REJECTIONS = reply -> false;

    private final Predicate<byte[]> isRejection;
    private final Position position = new Position();
    private TimerTable timers = new TimerTable();
    private long firings;

    /**
     * Starts at the beginning of the log; {@code isRejection} identifies replies that must leave the state unchanged.
     */
    LogRunner(Predicate<byte[]> isRejection) {
        this.isRejection = isRejection;
    }

    Position position() {
        return position;
    }

    TimerTable timers() {
        return timers;
    }

    long firings() {
        return firings;
    }

    void moveTo(Position newPosition, TimerTable newTimers) {
        position.set(newPosition);
        timers = newTimers.copy();
    }

    /** Executes one entry on all instances, and returns a digest of the outputs. */
    long run(Step.Logged step, List<TestInstance> instances) {
        position.advance(step.when(), timers.nextDeadlineNanos());
        return step instanceof Step.Input input ? input(input, instances) : fire((Step.Timers) step, instances);
    }

    private long input(Step.Input input, List<TestInstance> instances) {
        position.sequence++;
        for (int i = 0; i < instances.size(); i++) {
            TestInstance instance = instances.get(i);
            long before = instance.digest();
            instance.execute(position, input);
            if (isRejection != NO_REJECTIONS
                    && isRejection.test(instance.output().replyBytes())) {
                requireUnchanged(instance, before);
            }
        }
        Agreement.check(instances, input.kind());
        OutputBuffer output = instances.get(0).output();
        output.applyTimersTo(timers);
        return output.digest();
    }

    private long fire(Step.Timers step, List<TestInstance> instances) {
        long digest = Digest64.EMPTY;
        for (int fired = 0; fired < step.limit() && timers.isDue(position.timestampNanos); fired++) {
            TimerTable.Timer timer = timers.poll();
            position.sequence++;
            firings++;
            for (int i = 0; i < instances.size(); i++) {
                instances.get(i).fire(position, timer.timerId());
            }
            Agreement.check(instances, Mutation.NONE);
            OutputBuffer output = instances.get(0).output();
            output.applyTimersTo(timers);
            digest = Digest64.append(digest, output.digest());
        }
        return digest;
    }

    private static void requireUnchanged(TestInstance instance, long before) {
        if (instance.digest() != before || instance.output().hasTimerOperations()) {
            String[] details = {"digest before: " + TestInstance.hex(before), instance.label() + ": " + instance};
            throw instance.failure(Check.REJECTION, "rejected an input and changed its state or timers", details)
                    .reproducedBy(rejections(instance.output().replyBytes()));
        }
    }

    /**
     * Generates code that treats this reply as a rejection, since the source of the test's predicate is not available.
     */
    private static String rejections(byte[] reply) {
        return ".rejections(reply -> java.util.Arrays.equals(reply, java.util.HexFormat.of().parseHex(\""
                + HexFormat.of().formatHex(reply) + "\")))";
    }
}
