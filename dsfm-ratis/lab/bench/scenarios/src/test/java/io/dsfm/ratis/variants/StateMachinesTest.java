package io.dsfm.ratis.variants;

import io.dsfm.statemachine.testkit.StateMachineTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The node compares the racing instances, so they must be deterministic, and their digests correct. */
@Tag("slow")
class StateMachinesTest {

    private static final int INPUTS = 100;

    @Test
    void theDocumentMapPassesTheTestKit() {
        StateMachineTestKit.of(new DocumentMap.Provider())
                .inputs(() -> random -> DocumentMap.input(random.below(20), random.below(3), random.nextLong()))
                .count(INPUTS)
                .inThisProcessOnly()
                .run();
    }

    @Test
    void theIdSetPassesTheTestKit() {
        StateMachineTestKit.of(new IdSet.Provider())
                .inputs(() -> random -> IdSet.input(random.between(-50, 200), random.below(5)))
                .count(INPUTS)
                .inThisProcessOnly()
                .run();
    }
}
