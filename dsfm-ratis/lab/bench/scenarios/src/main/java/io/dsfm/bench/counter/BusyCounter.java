package io.dsfm.bench.counter;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** Counts and hashes 64-byte inputs, like the peer benchmark's counter. An input's first word is the CPU time to spend on it. */
public final class BusyCounter implements StateMachineProvider {

    public static final String APPLICATION = "busy-counter";
    public static final String VARIANT = "words";

    private static final int INPUT_BYTES = 64;

    /** The input that takes this much CPU time on every node. */
    public static byte[] input(int workMicros) {
        return ByteBuffer.allocate(INPUT_BYTES).putLong(workMicros).array();
    }

    @Override
    public String application() {
        return APPLICATION;
    }

    @Override
    public String variant() {
        return VARIANT;
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    @Override
    public StateMachine create() {
        return new Machine();
    }

    private record Mark(long point, long count, long hash) {}

    private static final class Machine implements StateMachine, Revertible {
        private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        private final Deque<Mark> marks = new ArrayDeque<>();
        private final ByteBuffer reply = ByteBuffer.allocate(2 * Long.BYTES);
        private long count;
        private long hash;

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            long workMicros = input.remaining() == INPUT_BYTES ? input.getLong(input.position()) : 0;
            if (workMicros > 0) {
                spin(TimeUnit.MICROSECONDS.toNanos(workMicros));
            }
            while (input.remaining() >= Long.BYTES) {
                hash = hash * 31 + input.getLong();
            }
            count++;
            outputs.reply(state());
        }

        /** Uses the thread's CPU clock, so that being preempted saves no work. */
        private void spin(long nanos) {
            long endNanos = threads.getCurrentThreadCpuTime() + nanos;
            while (threads.getCurrentThreadCpuTime() < endNanos) {
                Thread.onSpinWait();
            }
        }

        private byte[] state() {
            return reply.putLong(0, count).putLong(Long.BYTES, hash).array();
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return state().clone();
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(state());
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            count = data.readLong();
            hash = data.readLong();
            marks.clear();
        }

        @Override
        public long digest() {
            return Digest64.append(Digest64.mix(count), hash);
        }

        @Override
        public void mark(long point) {
            marks.addLast(new Mark(point, count, hash));
        }

        @Override
        public void revertTo(long point) {
            while (marks.getLast().point() > point) {
                marks.removeLast();
            }
            count = marks.getLast().count();
            hash = marks.getLast().hash();
        }

        @Override
        public void forgetBefore(long point) {
            while (!marks.isEmpty() && marks.getFirst().point() < point) {
                marks.removeFirst();
            }
        }
    }
}
