package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The kit catches a view that any later call changes. */
final class FreezeTrackTest {

    /** The call that forgets to copy before it writes. */
    enum Fault {
        NONE,
        INPUT,
        ROLLBACK,
        RESTORE
    }

    /** A counter in a cell, which is copied on the first write after a freeze. */
    private static final class Counter implements StateMachine, Revertible, Freezable {

        private final Fault fault;
        private final TreeMap<Long, Long> marks = new TreeMap<>();
        private long[] cell = {0};
        private boolean isShared;

        Counter(Fault fault) {
            this.fault = fault;
        }

        private void set(long value, Fault call) {
            if (isShared && call != fault) {
                cell = cell.clone();
                isShared = false;
            }
            cell[0] = value;
        }

        @Override
        public View freeze() {
            long[] frozen = cell;
            isShared = true;
            return out -> new DataOutputStream(out).writeLong(frozen[0]);
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            set(cell[0] + 1, Fault.INPUT);
            outputs.reply(new byte[1]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(cell[0]);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            set(new DataInputStream(in).readLong(), Fault.RESTORE);
            marks.clear();
        }

        @Override
        public long digest() {
            return cell[0];
        }

        @Override
        public void mark(long point) {
            marks.put(point, cell[0]);
        }

        @Override
        public void revertTo(long point) {
            marks.tailMap(point, false).clear();
            set(marks.get(point), Fault.ROLLBACK);
        }

        @Override
        public void forgetBefore(long point) {
            marks.headMap(point, false).clear();
        }
    }

    private static TestKitReport run(Fault fault) {
        return StateMachineTestKit.of(Provided.wrong(() -> new Counter(fault)))
                .inputs(Provided::inputs)
                .seed(1)
                .count(5_000)
                .inThisProcessOnly()
                .run();
    }

    @Test
    void passesCopyOnWrite() {
        assertThat(run(Fault.NONE).reverts()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(names = {"INPUT", "ROLLBACK", "RESTORE"})
    void catchesAViewThatChanges(Fault fault) {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, () -> run(fault));

        assertThat(failure).hasMessageContaining("frozen view");
        assertThat(failure.check()).isEqualTo(Check.SNAPSHOT);
    }
}
