package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SideExecutorTest {

    private static final long ENDLESS_TIMER = 9;
    private static final InputContext CONTEXT = new CopiedContext(1, 1, 0, 5, "", true, 1);

    private final SideExecutor executor = new SideExecutor(1 << 10);
    private final List<String> calls = new ArrayList<>();
    private final StateMachine machine = new Scheduler();

    @Test
    void timersReturnToTheirMarkAfterEachAttempt() {
        executor.execute(machine, CONTEXT, new byte[] {1, 50});
        executor.markTimers();

        executor.execute(machine, CONTEXT, new byte[] {1, 70});
        executor.revertTimers();
        executor.execute(machine, CONTEXT, new byte[] {2, 10});
        assertThat(executor.timers().first()).isEqualTo(new TimerTable.Timer(10, 2));
        executor.revertTimers();

        assertThat(executor.timers().first()).isEqualTo(new TimerTable.Timer(50, 1));
        assertThat(executor.timers().size()).isEqualTo(1);
    }

    @Test
    void anAbortedTimerIsFailedAtOnce() {
        executor.fire(machine, CONTEXT, ENDLESS_TIMER);
        assertThat(executor.aborted()).isInstanceOf(StackOverflowError.class);

        executor.fire(machine, CONTEXT, 1);
        assertThat(executor.aborted()).isNull();
        assertThat(calls).containsExactly("fire 9", "fail 9", "fire 1");
    }

    @Test
    void anAbortedBackgroundStepIsNotFailed() {
        assertThatThrownBy(() -> executor.fire(machine, CONTEXT, StateMachine.BACKGROUND_TIMER_ID))
                .hasMessageStartingWith("the call was aborted");
        assertThat(calls).containsExactly("fire -1");
    }

    /** An input is a timer's id and its deadline. */
    private final class Scheduler implements StateMachine {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.scheduleTimer(input.get(0), input.get(1));
            outputs.reply(new byte[0]);
        }

        @Override
        public void onTimer(InputContext context, long timerId, Outputs outputs) {
            calls.add("fire " + timerId);
            if (timerId == ENDLESS_TIMER || timerId == BACKGROUND_TIMER_ID) {
                outputs.markAborted(new StackOverflowError());
            }
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public void failTimer(InputContext context, long timerId, Outputs outputs) {
            calls.add("fail " + timerId);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }
}
