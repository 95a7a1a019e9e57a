package io.dsfm.ratis.node.warmup;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The state machine for the {@link WarmUp}: it counts inputs and replies with the count. */
class WarmUpMachine implements StateMachine {

    long count;

    /** The variant that supports rollback, which exercises other code in the node. */
    private static final class Undoing extends WarmUpMachine implements Revertible {

        private final NavigableMap<Long, Long> marks = new TreeMap<>();

        @Override
        public void mark(long point) {
            marks.put(point, count);
        }

        @Override
        public void revertTo(long point) {
            marks.tailMap(point, false).clear();
            count = marks.get(point);
        }

        @Override
        public void forgetBefore(long point) {
            marks.headMap(point).clear();
        }
    }

    record Provider(String variant) implements StateMachineProvider {

        static final String APPLICATION = "warm-up";
        /** The variant that is restored from a snapshot after a truncation. */
        static final String RESTORED = "count";
        /** The variant that rolls back after a truncation. */
        static final String REVERTIBLE = "count-undoing";

        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return variant.equals(REVERTIBLE) ? new Undoing() : new WarmUpMachine();
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        count++;
        byte[] reply = bytes();
        outputs.reply(reply);
        outputs.event(1, reply);
        outputs.scheduleTimer(1, context.timestampNanos() + 50_000_000);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        outputs.event(2, bytes());
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return bytes();
    }

    private byte[] bytes() {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, count).array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(count);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        count = new DataInputStream(in).readLong();
    }

    @Override
    public long digest() {
        return count;
    }
}
