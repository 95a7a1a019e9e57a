package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.support.disk.DiskFault;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Paces, counts and cancels the writing of one large file, such as a snapshot.
 *
 * <p>A paced file is fsynced in small steps. Otherwise the operating system would write it out in one burst, and an
 * fsync of the log would wait for all of it.
 *
 * <p>Threading: one thread writes; any thread may count the bytes or cancel.
 */
public final class WriteControl {

    /** A few milliseconds of disk time. */
    private static final int FSYNC_BYTES = 1 << 20;

    /** The space that a file leaves free grows with it, because the log needs that space until the file is deleted again. */
    private static final long RESERVE_DIVISOR = 16;

    private static final long RESERVE_BYTES_MAX = 64 << 20;

    private final boolean isPaced;
    private final @Nullable Rests rests;
    private long stepStartNanos = System.nanoTime();
    private volatile long bytes;
    private volatile boolean isCancelled;
    private volatile @Nullable File sharedDisk;

    /** Creates the control. Pacing slows the writer down to the speed of the disk. */
    public WriteControl(boolean isPaced) {
        this(isPaced, null);
    }

    private WriteControl(boolean isPaced, @Nullable Rests rests) {
        this.isPaced = isPaced;
        this.rests = rests;
    }

    /** Creates a paced control for a file that no result waits for. Its writer also leaves most of a core to other threads. */
    public static WriteControl inBackground() {
        return new WriteControl(true, new Rests());
    }

    /** Makes a write fail shortly before this directory's disk is full. The log is on that disk, and a node exits if it cannot write it. */
    public void leaveRoomIn(Path directory) {
        sharedDisk = directory.toFile();
    }

    /** How long the writer has slept. Only for its own thread. */
    public long restedNanos() {
        return rests == null ? 0 : rests.totalNanos();
    }

    public long bytes() {
        return bytes;
    }

    /** Makes the next write throw an {@link IOException}. */
    public void cancel() {
        isCancelled = true;
    }

    public boolean isCancelled() {
        return isCancelled;
    }

    /** Returns an unbuffered stream to the file, which the caller keeps ownership of. */
    public OutputStream to(FileChannel file) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                for (int done = 0; done < length; ) {
                    done += writeStep(file, source, offset + done, length - done);
                }
            }
        };
    }

    /** Writes up to the next fsync, and returns the number of bytes written. */
    private int writeStep(FileChannel file, byte[] source, int offset, int length) throws IOException {
        if (isCancelled) {
            throw new IOException("the snapshot was cancelled");
        }
        long before = bytes;
        if (before % FSYNC_BYTES == 0) {
            requireRoom(before);
        }
        int untilFsync = FSYNC_BYTES - (int) (before % FSYNC_BYTES);
        int written = file.write(ByteBuffer.wrap(source, offset, Math.min(length, untilFsync)));
        bytes = before + written;
        if (isPaced && written == untilFsync) {
            file.force(false);
        }
        if (rests != null) {
            rest(rests);
        }
        return written;
    }

    private void requireRoom(long writtenBytes) throws IOException {
        File disk = sharedDisk;
        if (disk == null || writtenBytes == 0) {
            return;
        }
        long freeBytes = disk.getUsableSpace();
        long reserveBytes = Math.min(writtenBytes / RESERVE_DIVISOR, RESERVE_BYTES_MAX);
        if (freeBytes < reserveBytes && disk.getTotalSpace() > 0) {
            throw DiskFault.full(
                    "the log needs the remaining space: writtenBytes=" + writtenBytes + ", freeBytes=" + freeBytes);
        }
    }

    private void rest(Rests schedule) {
        long stepEndNanos = System.nanoTime();
        LockSupport.parkNanos(this, schedule.nanosAfter(stepEndNanos - stepStartNanos));
        stepStartNanos = System.nanoTime();
        schedule.onRested(stepStartNanos - stepEndNanos);
    }
}
