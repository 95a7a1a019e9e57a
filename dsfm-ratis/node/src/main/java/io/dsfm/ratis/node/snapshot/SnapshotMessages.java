package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.node.release.stream.StateDigests;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Phase;
import io.dsfm.ratis.peer.PeerException;
import java.nio.ByteBuffer;

/**
 * The requests and replies about snapshots, big endian. A request starts with its kind. Readers ignore trailing bytes.
 *
 * <p>They travel as requests of type {@code PROGRESS}. Older nodes reject those with {@link PeerException#UNSUPPORTED} and keep the
 * connection open, whereas an unknown message type would close it.
 */
final class SnapshotMessages {

    static final byte POLL = 1;
    static final byte READ = 2;
    static final byte SUPPLY = 27;

    private SnapshotMessages() {}

    /** Leader to member: asks for a {@link Report}. See {@link SnapshotTurns.Poll} for the grant. */
    record Poll(long term, long grantIndex) {

        byte[] encode() {
            return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                    .put(POLL)
                    .putLong(term)
                    .putLong(grantIndex)
                    .array();
        }

        /** Reads the bytes after the kind. */
        static Poll decode(ByteBuffer in) {
            return new Poll(in.getLong(), in.getLong());
        }
    }

    /** The reply to a {@link Poll}. See {@link SnapshotTurns.Report} for the fields. */
    record Report(Phase phase, long executedIndex, EntryId newest, long failures, StateDigests.Sample state) {

        @SuppressWarnings("EnumOrdinal") // the order is documented as part of the format
        byte[] encode() {
            return ByteBuffer.allocate(1 + 6 * Long.BYTES)
                    .put((byte) phase.ordinal())
                    .putLong(executedIndex)
                    .putLong(newest.term())
                    .putLong(newest.index())
                    .putLong(failures)
                    .putLong(state.sequence())
                    .putLong(state.digest())
                    .array();
        }

        static Report decode(ByteBuffer in) {
            int code = Byte.toUnsignedInt(in.get());
            Phase[] phases = Phase.values();
            return new Report(
                    code < phases.length ? phases[code] : Phase.UNABLE,
                    in.getLong(),
                    new EntryId(in.getLong(), in.getLong()),
                    in.getLong(),
                    new StateDigests.Sample(in.getLong(), in.getLong()));
        }
    }

    /**
     * Asks for a chunk of a snapshot file. The reply is the file's size (8 bytes) and the chunk, or {@link #UNREADABLE}
     * and the reason in UTF-8 if the file cannot be read.
     */
    record Read(EntryId entry, long offset, int length) {

        /** Takes the place of the size in a reply. */
        static final long UNREADABLE = -1;

        byte[] encode() {
            return ByteBuffer.allocate(1 + 3 * Long.BYTES + Integer.BYTES)
                    .put(READ)
                    .putLong(entry.term())
                    .putLong(entry.index())
                    .putLong(offset)
                    .putInt(length)
                    .array();
        }

        /** Reads the bytes after the kind. */
        static Read decode(ByteBuffer in) {
            return new Read(new EntryId(in.getLong(), in.getLong()), in.getLong(), in.getInt());
        }
    }

    /** Asks for a snapshot that includes {@code index}. The reply is its last entry, or {@link EntryId#NONE} while it is being taken. */
    record Supply(long index) {

        byte[] encode() {
            return ByteBuffer.allocate(1 + Long.BYTES)
                    .put(SUPPLY)
                    .putLong(index)
                    .array();
        }

        static byte[] encodeReply(EntryId entry) {
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(entry.term())
                    .putLong(entry.index())
                    .array();
        }

        static EntryId decodeReply(byte[] reply) {
            ByteBuffer in = ByteBuffer.wrap(reply);
            return new EntryId(in.getLong(), in.getLong());
        }
    }
}
