package io.dsfm.ratis.application.host;

import io.dsfm.ratis.support.memory.HeapUsage;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file mapped by both a node and a host process: control words and one ring buffer per direction. The
 * control words use the machine's native byte order.
 */
final class SharedMemory {

    private static final int RING_BYTES = 1 << 20;
    private static final int PAGE = 4_096;
    private static final int RING_SPACE = RING_BYTES + PAGE;
    /** The two control pages tell this layout from that of earlier versions, which had one. */
    private static final int CONTROL_BYTES = 2 * PAGE;

    private static final int SIZE = CONTROL_BYTES + 2 * RING_SPACE;

    /** Offsets of the control words. The two sleep flags are on separate cache lines. */
    private static final int NODE_SLEEPS = 128;

    private static final int PROCESS_SLEEPS = 256;
    private static final int HEAP_USED = 384;
    private static final int HEAP_MAX = 392;
    private static final int HEAP_LIVE = 400;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final MappedByteBuffer mapped;

    private SharedMemory(MappedByteBuffer mapped) {
        this.mapped = mapped;
    }

    /**
     * Creates and maps the file. It is filled with zeros because touching a page of a sparse file that cannot be
     * allocated would kill the process with SIGBUS.
     */
    static SharedMemory create(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(SIZE);
            while (zeros.hasRemaining()) {
                channel.write(zeros);
            }
            return new SharedMemory(channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE));
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    /** Maps the file that the node created. */
    static SharedMemory open(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (channel.size() != SIZE) {
                throw new IOException("unexpected shared memory size; the node runs another version: file=" + file
                        + ", bytes=" + channel.size() + ", accepted: " + SIZE);
            }
            return new SharedMemory(channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE));
        }
    }

    Ring toProcess() {
        return ring(0);
    }

    Ring toNode() {
        return ring(1);
    }

    private Ring ring(int number) {
        return new Ring(mapped.slice(CONTROL_BYTES + number * RING_SPACE, RING_BYTES + Ring.TRAILER_BYTES));
    }

    SleepFlag node() {
        return new SleepFlag(mapped, NODE_SLEEPS);
    }

    SleepFlag process() {
        return new SleepFlag(mapped, PROCESS_SLEEPS);
    }

    /**
     * Unmaps the memory. Any later access crashes the JVM. Java 17 has no public API for this, and waiting for the
     * garbage collector could fill a container's small {@code /dev/shm}.
     */
    void unmap() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("invokeCleaner", ByteBuffer.class).invoke(instance.get(null), mapped);
        } catch (ReflectiveOperationException e) {
            // This JVM forbids it, so the garbage collector unmaps the memory.
        }
    }

    void heap(long usedBytes, long maxBytes) {
        LONGS.set(mapped, HEAP_MAX, maxBytes);
        LONGS.setVolatile(mapped, HEAP_USED, usedBytes);
    }

    void liveHeap(HeapUsage usage) {
        LONGS.setVolatile(mapped, HEAP_LIVE, usage.encode());
    }

    HeapUsage liveHeap() {
        return HeapUsage.decode((long) LONGS.getVolatile(mapped, HEAP_LIVE));
    }

    /** Returns the host's heap usage in percent, or 0 before its first report. */
    int heapPercent() {
        long used = (long) LONGS.getVolatile(mapped, HEAP_USED);
        long max = (long) LONGS.get(mapped, HEAP_MAX);
        return max == 0 ? 0 : (int) (used * 100 / max);
    }
}
