package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.key.KeyFiles;
import io.dsfm.ratis.core.base.key.KeyTable;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link Replica} at one entry, in a form that only the same node can restore. Unlike a portable snapshot,
 * it leaves the idempotency keys where they are, and the state machine may do the same with its files.
 *
 * <pre>
 * format(200) hasSeenCaller preamble keys machine     the preamble is that of a portable snapshot, with its digest
 * </pre>
 *
 * <p>Threading: {@link #tryFreeze} and {@link #restore} on the replica's thread; the rest on any one thread.
 */
public final class LocalSnapshot implements AutoCloseable {

    /** No portable snapshot starts with this number, so one kind is never taken for the other. */
    private static final int FORMAT = 200;

    private final boolean hasSeenCaller;
    private final ByteArrayOutputStream preamble;
    private final KeyTable.Shared keys;
    private final Runnable unpin;

    /** Reads the state machine's part. */
    public interface MachineReader {
        void restore(StateMachine machine, DataInputStream in) throws IOException;
    }

    private LocalSnapshot(Replica replica, ByteArrayOutputStream preamble) {
        this.hasSeenCaller = replica.hasSeenCaller();
        this.preamble = preamble;
        this.keys = replica.keys().share();
        this.unpin = replica.keys().pin();
    }

    /**
     * Freezes all but the state machine.
     *
     * @return null if the copy of the sessions and timers would exceed {@code copyBytesMax}
     */
    public static @Nullable LocalSnapshot tryFreeze(Replica replica, int copyBytesMax) throws IOException {
        ByteArrayOutputStream preamble = FrozenReplica.copyPreamble(replica, copyBytesMax);
        return preamble == null ? null : new LocalSnapshot(replica, preamble);
    }

    /** Writes all that precedes the state machine's part. */
    public void writeTo(DataOutputStream out, KeyFiles files) throws IOException {
        out.writeInt(FORMAT);
        out.writeBoolean(hasSeenCaller);
        preamble.writeTo(out);
        keys.writeTo(files, out);
    }

    /** Returns the action to run once the snapshot is deleted or abandoned. Until then, the replica preserves its keys. */
    public Runnable unpin() {
        return unpin;
    }

    /** Ends the view of the keys. Call it exactly once. */
    @Override
    public void close() {
        keys.close();
    }

    /**
     * Restores a replica that is in the initial state, and checks its digest.
     *
     * @return as {@link #unpin}
     */
    public static Runnable restore(
            Replica replica, int writtenBy, DataInputStream in, KeyFiles files, MachineReader machine)
            throws IOException {
        int ownFormat = in.readInt();
        if (ownFormat != FORMAT) {
            throw new IOException("unknown format of a local snapshot: format=" + ownFormat + ", accepted: " + FORMAT);
        }
        replica.cursor.hasSeenCaller = in.readBoolean();
        replica.restore(writtenBy, in, format -> {
            replica.keys().readShared(files, in, format);
            machine.restore(replica.machine(), in);
        });
        return replica.keys().pin();
    }
}
