package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ChildJvm.Observation;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.List;

/** Reruns one variant in a child JVM to reproduce a banned action. */
final class RecordedChildJvm implements AutoCloseable {

    private final ChildJvm process;
    private final int variant;
    private final Check check;

    /**
     * Starts the child JVM.
     *
     * @param variant the variant's index among the providers
     * @param check the check that the variant failed
     * @param allowed see {@link ChildJvm#allowing}
     */
    RecordedChildJvm(List<StateMachineProvider> providers, int variant, Check check, List<String> allowed) {
        this.process = ChildJvm.start(JvmSettings.SAME, providers).allowing(allowed);
        this.variant = variant;
        this.check = check;
    }

    /** The index of the first step at which the action recurs, or {@link Shrinker#NO_FAILURE}. */
    int firstSeen(List<Step> steps) {
        int before = process.observations().size();
        process.run(variant, steps, true);
        return process.observations().stream()
                .skip(before)
                .filter(seen -> seen.check() == check && seen.step() >= 0)
                .mapToInt(Observation::step)
                .min()
                .orElse(Shrinker.NO_FAILURE);
    }

    @Override
    public void close() {
        process.close();
    }
}
