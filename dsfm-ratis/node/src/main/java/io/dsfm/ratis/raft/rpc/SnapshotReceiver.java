package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.raft.SnapshotListener;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.jspecify.annotations.Nullable;

/**
 * Passes a leader's snapshot chunks to this node's Ratis server. A chunk that is resent after a lost link is
 * acknowledged here, because Ratis would reject it and abort the whole transfer.
 *
 * <p>Threading: one thread.
 */
final class SnapshotReceiver {

    /** 16 MiB with chunks of 128 KiB. */
    private static final int CHUNKS_PER_FSYNC = 128;

    private final Server server;
    private final SnapshotListener listener;
    /** The current or most recent transfer. */
    private String transferId = "";

    private int nextChunk;
    private @Nullable InstallSnapshotReplyProto lastReply;
    /** The last failed transfer. Its remaining chunks are rejected with the same {@code failure}. */
    private String failedId = "";

    private String failure = "";

    interface Server {
        InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto chunk) throws IOException;
    }

    SnapshotReceiver(Server server, SnapshotListener listener) {
        this.server = server;
        this.listener = listener;
    }

    InstallSnapshotReplyProto take(String from, InstallSnapshotRequestProto request) throws IOException {
        SnapshotChunkProto chunk = request.getSnapshotChunk();
        int index = chunk.getRequestIndex();
        int expected = chunk.getRequestId().equals(transferId) ? nextChunk : 0;
        InstallSnapshotReplyProto known = lastReply;
        if (index < expected && known != null) {
            return known.toBuilder().setRequestIndex(index).build();
        }
        if (index > 0 && chunk.getRequestId().equals(failedId)) {
            throw new PeerException(failure);
        }
        if (index > expected) {
            // The chunk overtook earlier ones, or this node restarted. The sender will retry.
            throw new PeerException("snapshot chunk out of order: chunk=" + index + ", expected=" + expected);
        }
        InstallSnapshotReplyProto reply;
        try {
            if (index > 0 && (index % CHUNKS_PER_FSYNC == 0 || chunk.getDone())) {
                listener.onChunksReceived();
            }
            reply = server.installSnapshot(withoutCallId(request));
        } catch (IOException | RuntimeException e) {
            transferId = "";
            failedId = chunk.getRequestId();
            failure = String.valueOf(e.getMessage());
            listener.onNotReceived(from, failure);
            throw e;
        }
        if (reply.getServerReply().getSuccess()) {
            if (index == 0) {
                listener.onReceiving(from, chunk.getRequestId());
            }
            transferId = chunk.getRequestId();
            nextChunk = index + 1;
            lastReply = reply;
            if (chunk.getDone()) {
                listener.onReceived(from);
            }
        }
        return reply;
    }

    /**
     * Ratis considers a chunk stale if its call id is below the first call id of an earlier transfer, even if that
     * transfer came from another leader with its own counter. This class distinguishes transfers by their id instead.
     */
    private static InstallSnapshotRequestProto withoutCallId(InstallSnapshotRequestProto request) {
        return request.toBuilder()
                .setServerRequest(request.getServerRequest().toBuilder().setCallId(0))
                .build();
    }
}
