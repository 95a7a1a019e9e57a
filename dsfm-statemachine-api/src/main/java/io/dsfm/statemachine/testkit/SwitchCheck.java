package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks a variant's switch from an earlier version to its own. Afterwards, the state must not depend on whether a node
 * restarted before the switch, or rolled an earlier attempt back.
 *
 * <p>Failure: a failed check throws {@link Mismatch}.
 */
final class SwitchCheck implements AutoCloseable {

    /** The most inputs to execute between two switches. */
    private static final int INPUTS_MAX = 1_000;

    private final Variant variant;
    private final int earlier;
    private final int later;
    private final StepSource source;
    private final long inputs;
    private final LogRunner log = new LogRunner(LogRunner.NO_REJECTIONS);
    private final TestInstance instance;
    private final List<TestInstance> restarts = new ArrayList<>();

    /** The variant starts at the earlier version. */
    SwitchCheck(Variant variant, StepSource.Plan plan) {
        this.variant = variant;
        this.earlier = variant.version();
        this.later = variant.provider().specificationVersion();
        this.source = new StepSource(plan);
        this.inputs = Math.max(1, Math.min(INPUTS_MAX, plan.count() / 4));
        this.instance = new TestInstance(variant, 0);
    }

    void run() {
        execute(List.of(instance));
        TestInstance restarted = restart("before the switch to version " + later);
        checkRollback(restart("before a rollback of the switch"));
        checkUpgrade(restarted);
        if (variant.provider().canDowngradeTo(earlier)) {
            instance.switchTo(earlier);
            checkUpgrade(restart(
                    "after a downgrade to version " + earlier + ", which must drop the state of version " + later));
        }
    }

    @Override
    public void close() {
        restarts.forEach(TestInstance::close);
        instance.close();
    }

    private void checkRollback(TestInstance copy) {
        long digest = copy.digest();
        byte[] snapshot = copy.snapshot();
        Position position = log.position().copy();
        TimerTable timers = log.timers().copy();
        if (copy.isRevertible()) {
            copy.mark(position.index);
        }
        copy.switchTo(later);
        if (copy.isRevertible()) {
            execute(List.of(copy));
            copy.revertTo(position.index);
            copy.forgetBefore(position.index + 1);
            log.moveTo(position, timers);
        }
        copy.switchTo(earlier);
        if (copy.digest() != digest || !Arrays.equals(copy.snapshot(), snapshot)) {
            String what = "rolling back the switch to version " + later + " does not reproduce the state of";
            throw new Mismatch(Check.REVERT, variant.name(), what + " '" + variant.name() + "'");
        }
    }

    private TestInstance restart(String when) {
        TestInstance restarted = TestInstance.toRestore(variant, variant.name() + ", restored " + when, 8);
        restarts.add(restarted);
        restarted.restore(instance.snapshot());
        return restarted;
    }

    /** Switches the instance beside one that has restarted from its snapshot. */
    private void checkUpgrade(TestInstance restarted) {
        SnapshotExchange.requireSame(instance, instance.snapshot(), restarted);
        instance.switchTo(later);
        restarted.switchTo(later);
        SnapshotExchange.requireSame(instance, instance.snapshot(), restarted);
        execute(List.of(instance, restarted));
    }

    private void execute(List<TestInstance> instances) {
        for (long left = inputs; left > 0; ) {
            Step step = source.next(log.position().timestampNanos);
            if (step == null) {
                return;
            }
            if (step instanceof Step.Logged logged) {
                log.run(logged, instances);
                left -= step instanceof Step.Input ? 1 : 0;
            }
        }
    }
}
