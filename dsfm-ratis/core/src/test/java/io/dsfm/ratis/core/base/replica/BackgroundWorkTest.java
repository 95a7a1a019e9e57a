package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackgroundWorkTest {

    private static final Input FIRE = new Input.FireTimers(256);
    private static final long STEP = StateMachine.BACKGROUND_TIMER_ID;

    private final Replica replica = new Replica(new Countdown(0), 1024);

    @BeforeEach
    void restoreWithTwoStepsLeft() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        new Replica(new Countdown(2), 1024).writeSnapshot(snapshot);
        replica.restoreSnapshot(new ByteArrayInputStream(snapshot.toByteArray()));
    }

    @Test
    void takesOneStepPerEntryBesideTheDueTimers() {
        execute(
                0,
                new Input.OpenSession(1, 1),
                new Input.Submit(1, 1, 1, 0, false, 0, 0, ReleaseLevel.LOCAL, Owner.NONE, null, ""));
        assertThat(execute(0, FIRE)).containsExactly(STEP, 7L);
        assertThat(execute(0, FIRE)).containsExactly(STEP);
        assertThat(execute(0, FIRE)).isEmpty();
    }

    @Test
    void resumesWhenTheLastStepIsRolledBack() {
        execute(0, FIRE);
        replica.mark();
        execute(0, FIRE);
        assertThat(replica.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);

        replica.revertTo(1);

        assertThat(replica.nextDeadlineNanos()).isLessThan(Long.MAX_VALUE);
        assertThat(execute(0, FIRE)).containsExactly(STEP);
    }

    @Test
    void leavesMostOfTheTimeToInputsWhenStepsAreSlow() {
        AtomicLong clock = new AtomicLong();
        replica.paceSteps(() -> clock.addAndGet(10_000_000));

        execute(0, FIRE);
        assertThat(replica.nextDeadlineNanos()).isEqualTo(50_000_000);
        execute(0, FIRE);
        assertThat(replica.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void pausesAfterASkippedStep() {
        assertThat(execute(0, new Input.Skip(1, SkipKind.SKIP), FIRE)).isEmpty();
        assertThat(execute(1_000_000_000, FIRE)).isEmpty();
        assertThat(execute(replica.nextDeadlineNanos(), FIRE)).containsExactly(STEP);
        assertThat(execute(replica.nextDeadlineNanos(), FIRE)).containsExactly(STEP);
    }

    /** Returns the ids of the timers that fired. */
    private List<Long> execute(long nanos, Input... inputs) {
        List<Outcome> outcomes = new ArrayList<>();
        replica.execute(InputBatch.of(1, replica.lastIndex() + 1, nanos, List.of(inputs), new byte[0]), outcomes::add);
        return outcomes.stream()
                .filter(one -> one.kind() == OutcomeKind.TIMER_FIRED)
                .map(Outcome::number)
                .toList();
    }

    private static final class Countdown implements StateMachine, Revertible {
        private int left;
        private int marked;

        Countdown(int left) {
            this.left = left;
        }

        @Override
        public boolean hasBackgroundWork() {
            return left > 0;
        }

        @Override
        public void onTimer(InputContext context, long timerId, Outputs outputs) {
            left -= timerId == STEP ? 1 : 0;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(new byte[0]);
            outputs.scheduleTimer(7, 0);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(left);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            left = in.read();
        }

        @Override
        public long digest() {
            return left;
        }

        @Override
        public void mark(long point) {
            marked = left;
        }

        @Override
        public void revertTo(long point) {
            left = marked;
        }

        @Override
        public void forgetBefore(long point) {}
    }
}
