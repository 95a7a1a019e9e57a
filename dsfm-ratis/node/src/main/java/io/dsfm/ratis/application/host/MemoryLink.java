package io.dsfm.ratis.application.host;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.locks.LockSupport;

/**
 * A link over {@link SharedMemory}. A receiver spins briefly, then blocks on the pipe from the other side, which writes
 * a byte to wake it. EOF on the pipe means that the other process has exited.
 *
 * <p>Threading: see {@link Link}.
 */
final class MemoryLink implements Link {

    /** Longer messages are fragmented, so that a message may be larger than the ring. */
    private static final int PART_BYTES = 64 << 10;

    private static final int PART = MessageType.values().length + 1;
    private static final long FULL_NANOS = 20_000;
    private static final long POLL_NANOS = 5_000_000;

    /** How long the node spins before it blocks: about the cost of a wake-up. */
    private static final long NODE_SPIN_NANOS = 50_000;

    private static final int FEW_CORES = 2;
    private static final long FEW_CORES_SPIN_NANOS = 5_000;
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    /**
     * The host spins less on a small machine, since more work may not come and other threads need the core. With one
     * core, as for a shadow, it blocks immediately: on a busy machine, each yield would cost it a whole time slice.
     */
    private static final long HOST_SPIN_NANOS = hostSpinNanos();

    private static final int SPINS_PER_CLOCK_READ = 32;

    private final Ring outgoing;
    private final Ring incoming;
    private final SleepFlag self;
    private final SleepFlag other;
    private final InputStream wakes;
    private final OutputStream waker;
    private final byte[] wakeBytes = new byte[64];
    private final long spinNanos;
    private final int lengthMax;
    private Message message = new Message();

    private boolean isPartial;

    private volatile long waits;
    private volatile boolean isEnded;

    private MemoryLink(
            SharedMemory memory, boolean isNode, InputStream wakes, OutputStream waker, long spinNanos, int lengthMax) {
        this.spinNanos = spinNanos;
        this.lengthMax = lengthMax;
        this.outgoing = isNode ? memory.toProcess() : memory.toNode();
        this.incoming = isNode ? memory.toNode() : memory.toProcess();
        this.self = isNode ? memory.node() : memory.process();
        this.other = isNode ? memory.process() : memory.node();
        this.wakes = wakes;
        this.waker = waker;
    }

    /** Creates the node's end, which accepts messages of up to {@code lengthMax} bytes. */
    static MemoryLink ofNode(
            SharedMemory memory, InputStream wakes, OutputStream waker, int lengthMax, boolean shouldSpin) {
        return new MemoryLink(memory, /* isNode= */ true, wakes, waker, shouldSpin ? NODE_SPIN_NANOS : 0, lengthMax);
    }

    static MemoryLink ofProcess(SharedMemory memory, InputStream wakes, OutputStream waker) {
        return new MemoryLink(memory, /* isNode= */ false, wakes, waker, HOST_SPIN_NANOS, Integer.MAX_VALUE);
    }

    private static long hostSpinNanos() {
        if (CORES > FEW_CORES) {
            return NODE_SPIN_NANOS;
        }
        return CORES > 1 ? FEW_CORES_SPIN_NANOS : 0;
    }

    @Override
    public int pipelinedBytesMax() {
        return PART_BYTES;
    }

    @Override
    public boolean trySend(Message next) throws IOException {
        return tryWrite(next.type().code, next.array(), 0, next.length());
    }

    @Override
    public void send(Message next) throws IOException {
        int length = next.length();
        int offset = 0;
        for (; length - offset > PART_BYTES; offset += PART_BYTES) {
            write(PART, next.array(), offset, PART_BYTES);
        }
        write(next.type().code, next.array(), offset, length - offset);
    }

    private void write(int code, byte[] bytes, int offset, int length) throws IOException {
        if (tryWrite(code, bytes, offset, length)) {
            return;
        }
        onWait();
        while (!tryWrite(code, bytes, offset, length)) {
            if (isEnded) {
                throw ended();
            }
            LockSupport.parkNanos(this, FULL_NANOS);
        }
        onWait();
    }

    private boolean tryWrite(int code, byte[] bytes, int offset, int length) throws IOException {
        if (!outgoing.tryWrite(code, bytes, offset, length)) {
            return false;
        }
        if (other.tryWake()) {
            waker.write(1);
            waker.flush();
        }
        return true;
    }

    @Override
    public boolean tryReceive(Message into) throws IOException {
        if (!isPartial) {
            message = into.begin(MessageType.DONE);
        }
        while (incoming.peek()) {
            int length = incoming.length();
            if (length < 0 || length > PART_BYTES || message.isTooLong(length, lengthMax)) {
                throw new IOException("message too long: accepted: up to " + lengthMax + " bytes");
            }
            int start = message.extend(length);
            incoming.take(message.array(), start);
            isPartial = incoming.code() == PART;
            if (!isPartial) {
                into.received(MessageType.of(incoming.code()));
                return true;
            }
        }
        return false;
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // the other process may need this core
    public void receive(Message into) throws IOException {
        if (tryReceive(into)) {
            return;
        }
        long startNanos = System.nanoTime();
        for (long spunNanos = 0; spunNanos < spinNanos; spunNanos = System.nanoTime() - startNanos) {
            for (int i = 0; i < SPINS_PER_CLOCK_READ; i++) {
                Thread.onSpinWait();
                if (tryReceive(into)) {
                    return;
                }
            }
            Thread.yield();
        }
        onWait();
        self.sleep();
        while (!tryReceive(into)) {
            if (wakes.read(wakeBytes) < 0) {
                throw ended();
            }
            self.sleep();
        }
        self.awake();
        onWait();
    }

    @Override
    public void poll(Message into) throws IOException {
        if (tryReceive(into)) {
            return;
        }
        onWait();
        boolean wasEnded = false; // before the last attempt, which therefore saw all that the other process has sent
        while (!tryReceive(into)) {
            if (wasEnded) {
                throw ended();
            }
            LockSupport.parkNanos(this, POLL_NANOS);
            wasEnded = isEnded;
        }
        onWait();
    }

    private static EOFException ended() {
        return new EOFException("the other process has exited");
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void onWait() {
        waits++;
    }

    @Override
    public void onEnded() {
        isEnded = true;
    }

    @Override
    public long waits() {
        return waits;
    }
}
