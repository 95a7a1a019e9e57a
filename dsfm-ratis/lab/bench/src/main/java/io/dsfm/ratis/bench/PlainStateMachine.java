package io.dsfm.ratis.bench;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Runs the application on plain Ratis: one instance, executed at commit on the apply thread.
 *
 * <p>A request is the client id (8 bytes) followed by the input. The leader prepends its timestamp to the log entry, so
 * that execution is deterministic.
 *
 * <p>Threading: called by Ratis, which applies entries on one thread.
 */
final class PlainStateMachine extends BaseStateMachine {

    private static final int TIMESTAMP_BYTES = 8;

    private final StateMachine application;
    private final PlainResult answer = new PlainResult();
    private long sequence;
    private long timestampNanos;

    PlainStateMachine(StateMachine application) {
        this.application = application;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Instant now = Instant.now();
        ByteBuffer timestamp = ByteBuffer.allocate(TIMESTAMP_BYTES);
        timestamp.putLong(0, now.getEpochSecond() * 1_000_000_000L + now.getNano());
        ByteString entry = UnsafeByteOperations.unsafeWrap(timestamp)
                .concat(request.getMessage().getContent());
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setServerRole(RaftPeerRole.LEADER)
                .setLogData(entry)
                .build();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        ByteBuffer bytes = data.asReadOnlyByteBuffer();
        timestampNanos = Math.max(timestampNanos, bytes.getLong());
        InputContext context = new ResultCheck.Context(entry.getIndex(), ++sequence, timestampNanos, bytes.getLong());
        answer.begin();
        application.execute(context, bytes.slice(), answer);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        byte[] encoded = answer.encode(entry.getIndex(), sequence, timestampNanos);
        return CompletableFuture.completedFuture(Message.valueOf(UnsafeByteOperations.unsafeWrap(encoded)));
    }

    /** Returns an empty reply. Clients use it only to check that there is a leader. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }
}
