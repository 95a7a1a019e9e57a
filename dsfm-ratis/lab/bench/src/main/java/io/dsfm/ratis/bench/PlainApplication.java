package io.dsfm.ratis.bench;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Runs one instance of a DSFM state machine in a {@link PlainStateMachine}.
 *
 * <p>A request is the client id (8 bytes) followed by the input. The leader prepends its timestamp to the log entry, so
 * that execution is deterministic.
 *
 * <p>Threading: called by Ratis, which applies entries on one thread.
 */
final class PlainApplication {

    private static final int TIMESTAMP_BYTES = 8;

    private final StateMachine machine;
    private final PlainResult result = new PlainResult();
    private long sequence;
    private long timestampNanos;

    PlainApplication(StateMachine machine) {
        this.machine = machine;
    }

    /** The log entry for a request. Called on the leader, by any thread. */
    ByteString toEntry(ByteString request) {
        Instant now = Instant.now();
        ByteBuffer timestamp = ByteBuffer.allocate(TIMESTAMP_BYTES);
        timestamp.putLong(0, now.getEpochSecond() * 1_000_000_000L + now.getNano());
        return UnsafeByteOperations.unsafeWrap(timestamp).concat(request);
    }

    /** Executes a committed entry, and returns the reply. */
    byte[] apply(long index, ByteBuffer entry) {
        timestampNanos = Math.max(timestampNanos, entry.getLong()); // a new leader's clock may be behind
        long clientId = entry.getLong();
        sequence++;
        InputContext context = new ResultCheck.Context(index, sequence, timestampNanos, clientId);
        result.begin(context);
        machine.execute(context, entry.slice(), result);
        return result.encode(index, sequence, timestampNanos);
    }
}
