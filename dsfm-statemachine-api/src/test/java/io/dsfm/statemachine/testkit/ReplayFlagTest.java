package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A state machine may read {@link InputContext#isReplay}, but its outputs and state must not depend on it. */
final class ReplayFlagTest {

    @Test
    void findsAnEventThatIsSkippedInAReplay() {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, kit(new Skipping())::run);

        assertThat(failure.check()).isEqualTo(Check.REPLAY);
        assertThat(failure.recording().size()).isEqualTo(1);
        assertThat(catchThrowableOfType(
                                TestKitFailure.class, kit(new Skipping()).replay(failure.recording())::run)
                        .check())
                .isEqualTo(Check.REPLAY);
    }

    @Test
    void findsAnEventAtTheEndOfAReplay() {
        assertThat(catchThrowableOfType(TestKitFailure.class, kit(new Announcing())::run)
                        .check())
                .isEqualTo(Check.REPLAY);
    }

    @Test
    void acceptsAMachineThatOnlyLooks() {
        Looking looking = new Looking();

        kit(looking).run();

        assertThat(looking.seen).containsExactlyInAnyOrder(true, false);
    }

    private static StateMachineTestKit kit(StateMachineProvider provider) {
        return StateMachineTestKit.of(provider)
                .inputs(Provided::inputs)
                .count(200)
                .inThisProcessOnly();
    }

    private static final class Skipping extends Injected.Base {
        @Override
        public StateMachine create() {
            return new Lease() {
                @Override
                void take(InputContext context, int name, int seconds, Outputs outputs) {
                    super.take(context, name, seconds, outputs);
                    if (!context.isReplay()) {
                        outputs.event(9, new byte[1]);
                    }
                }
            };
        }
    }

    private static final class Announcing extends Injected.Base {
        @Override
        public StateMachine create() {
            return new Lease() {
                private boolean wasReplay;

                @Override
                void take(InputContext context, int name, int seconds, Outputs outputs) {
                    super.take(context, name, seconds, outputs);
                    if (wasReplay && !context.isReplay()) {
                        outputs.event(9, new byte[1]);
                    }
                    wasReplay = context.isReplay();
                }
            };
        }
    }

    private static final class Looking extends Injected.Base {
        private final Set<Boolean> seen = new HashSet<>();

        @Override
        public StateMachine create() {
            return new Lease() {
                @Override
                void take(InputContext context, int name, int seconds, Outputs outputs) {
                    seen.add(context.isReplay());
                    super.take(context, name, seconds, outputs);
                }
            };
        }
    }
}
