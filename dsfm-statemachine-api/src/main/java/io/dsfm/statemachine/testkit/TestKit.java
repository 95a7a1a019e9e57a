package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.internal.CheckPlan;

/** A {@link StateMachineTestKit} or a {@code ServiceTestKit}, for a {@link FaultCheck}. Do not implement it. */
public interface TestKit {

    /** Internal: returns the kit's generator and invariants. */
    CheckPlan plan();
}
