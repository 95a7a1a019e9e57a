package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.key.KeyTable;
import io.dsfm.statemachine.Freezable;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link Replica} at one entry, which another thread can write while the replica continues. It consists
 * of the frozen views of the state machine and the idempotency keys, and a copy of the sessions and timers.
 *
 * <p>Threading: {@link #writeSnapshot} on any thread; the rest on the replica's thread.
 */
public final class FrozenReplica {

    private final ByteArrayOutputStream preamble;
    private final KeyTable.Frozen keys;
    private final Freezable.View view;

    private FrozenReplica(ByteArrayOutputStream preamble, KeyTable.Frozen keys, Freezable.View view) {
        this.keys = keys;
        this.preamble = preamble;
        this.view = view;
    }

    public static boolean isSupported(Replica replica) {
        return replica.machine() instanceof Freezable;
    }

    /**
     * Freezes a replica.
     *
     * @param copyBytesMax limits the copy of the sessions and timers, and so the time that this call takes
     * @return null if the state machine is not {@link Freezable}, or the copy would exceed the limit
     */
    public static @Nullable FrozenReplica of(Replica replica, int copyBytesMax) throws IOException {
        return replica.machine() instanceof Freezable machine ? of(replica, copyBytesMax, machine::freeze) : null;
    }

    /** Captures the state machine's part of a snapshot. */
    public interface Capture {
        Freezable.View view() throws IOException;
    }

    /** Freezes a replica with any state machine. Returns null if the copy would exceed the limit. */
    public static @Nullable FrozenReplica of(Replica replica, int copyBytesMax, Capture machine) throws IOException {
        ByteArrayOutputStream preamble = copyPreamble(replica, copyBytesMax);
        if (preamble == null) {
            return null;
        }
        Freezable.View view = Objects.requireNonNull(machine.view(), "freeze() returned null");
        return new FrozenReplica(preamble, replica.keys().freeze(), view);
    }

    /** Returns null if the copy would exceed the limit. */
    static @Nullable ByteArrayOutputStream copyPreamble(Replica replica, int copyBytesMax) throws IOException {
        Copy preamble = new Copy(copyBytesMax);
        try {
            replica.writePreamble(new DataOutputStream(preamble));
            return preamble.bytes;
        } catch (TooLargeException e) {
            return null;
        }
    }

    /** Writes the bytes that {@link Replica#writeSnapshot} would have written at the freeze. */
    public void writeSnapshot(OutputStream out) throws IOException {
        preamble.writeTo(out);
        keys.writeTo(new DataOutputStream(out));
        view.writeSnapshot(out);
        out.flush();
    }

    /** Releases the views. Call it exactly once, after any write has returned. */
    public void release() {
        keys.close();
        view.release();
    }

    private static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private static final class Copy extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private long left;

        Copy(int bytesMax) {
            left = bytesMax;
        }

        @Override
        public void write(int value) throws IOException {
            reserve(1);
            bytes.write(value);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            reserve(length);
            bytes.write(source, offset, length);
        }

        private void reserve(int length) throws TooLargeException {
            left -= length;
            if (left < 0) {
                throw new TooLargeException();
            }
        }
    }
}
