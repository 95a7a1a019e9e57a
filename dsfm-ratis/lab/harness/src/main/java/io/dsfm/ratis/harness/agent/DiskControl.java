package io.dsfm.ratis.harness.agent;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets the harness inject a disk fault into a node through a small memory-mapped file. The file holds a control word
 * (fault code and delay) and a count of failed operations.
 *
 * <p>Threading: any thread.
 */
public final class DiskControl {

    /** The allocation unit of the simulated file system. */
    private static final int BLOCK_BYTES = 4096;

    private static final int BYTES = 2 * Long.BYTES;

    private static final int FAILURES_AT = Long.BYTES;

    private static final AtomicLong FAILURES = new AtomicLong();

    /** The mapped control file. Without an agent, it never shows a fault. */
    private static volatile ByteBuffer control = ByteBuffer.allocate(BYTES);

    private DiskControl() {}

    public enum Fault {
        NONE(0),
        /** Writes that need a new block fail. */
        FULL(1),
        /** Every fsync fails. */
        ERROR(2),
        /** Every fsync is delayed. */
        SLOW(3);

        private final int code;

        Fault(int code) {
            this.code = code;
        }

        /** Decodes the high half of a control word. The low half is the delay in milliseconds. */
        private static Fault of(long word) {
            for (Fault fault : values()) {
                if (fault.code == word >> Integer.SIZE) {
                    return fault;
                }
            }
            throw new IllegalArgumentException("unknown fault: word=" + word);
        }
    }

    public static Path of(Path journal) {
        return journal.resolveSibling(journal.getFileName() + ".disk");
    }

    /** Activates a fault in the process that has mapped the file. */
    public static void set(Path file, Fault fault, int millis) throws IOException {
        map(file).putLong(FAILURES_AT, 0).putLong(0, (long) fault.code << Integer.SIZE | millis);
    }

    /** The number of operations that have failed since the fault was set. */
    public static long failures(Path file) throws IOException {
        return map(file).getLong(FAILURES_AT);
    }

    static void open(Path file) throws IOException {
        control = map(file);
    }

    private static ByteBuffer map(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
        }
    }

    /** Applies the active fault. Call before each fsync. */
    static void beforeForce() throws IOException {
        long set = control.getLong(0);
        switch (Fault.of(set)) {
            case ERROR -> throw failure("Input/output error");
            case SLOW -> {
                try {
                    TimeUnit.MILLISECONDS.sleep(set & 0xffff_ffffL);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            case NONE, FULL -> {}
        }
    }

    static boolean isFull() {
        return Fault.of(control.getLong(0)) == Fault.FULL;
    }

    /** Returns how many bytes of a write at {@code position} fit on a full disk. */
    static int room(FileChannel file, long position, ByteBuffer bytes) throws IOException {
        long blocks = (file.size() + BLOCK_BYTES - 1) / BLOCK_BYTES;
        return (int) Math.min(bytes.remaining(), Math.max(0, blocks * BLOCK_BYTES - position));
    }

    /** Counts a failed operation, and returns the exception to throw. */
    static IOException failure(String message) {
        control.putLong(FAILURES_AT, FAILURES.incrementAndGet());
        return new IOException(message);
    }
}
