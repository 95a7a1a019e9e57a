package io.dsfm.ratis.node.snapshot;

import com.google.protobuf.UnsafeByteOperations;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Serves chunks of this node's snapshots to a {@link SnapshotFetch}. The file stays open between chunks, so a transfer
 * survives its deletion.
 *
 * <p>Threading: any thread; the file is read on a dedicated thread.
 */
final class SnapshotServer implements AutoCloseable {

    static final int CHUNK_BYTES_MAX = 256 << 10;

    /** A transfer that is abandoned keeps its file for this long. */
    private static final long IDLE_SECONDS = 30;

    private final Function<EntryId, Path> files;
    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(1, Daemons.named("snapshot-server"));
    private @Nullable FileChannel file;
    private EntryId entry = EntryId.NONE;
    private @Nullable Future<?> expiry;

    /** Creates a server; {@code files} maps a snapshot's last entry to its path. */
    SnapshotServer(Function<EntryId, Path> files) {
        this.files = files;
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    CompletableFuture<Peer.SnapshotChunk> read(Peer.SnapshotRead request) {
        return CompletableFuture.supplyAsync(() -> reply(request), executor);
    }

    private synchronized Peer.SnapshotChunk reply(Peer.SnapshotRead request) {
        try {
            return chunk(request);
        } catch (IOException e) {
            closeFile();
            return Peer.SnapshotChunk.newBuilder().setError(e.toString()).build();
        }
    }

    private Peer.SnapshotChunk chunk(Peer.SnapshotRead request) throws IOException {
        FileChannel open = fileFor(request);
        long size = open.size();
        if (request.getOffset() < 0 || request.getOffset() >= size || request.getLength() <= 0) {
            throw new EOFException("no such chunk: offset=" + request.getOffset() + ", sizeBytes=" + size);
        }
        int length = (int) Math.min(Math.min(request.getLength(), CHUNK_BYTES_MAX), size - request.getOffset());
        ByteBuffer reply = ByteBuffer.allocate(length);
        while (reply.hasRemaining()) {
            if (open.read(reply, request.getOffset() + reply.position()) < 0) {
                throw new EOFException("the file was truncated while being read");
            }
        }
        if (expiry != null) {
            expiry.cancel(false);
        }
        boolean isLastChunk = request.getOffset() + length == size;
        if (isLastChunk || executor.isShutdown()) {
            closeFile();
        } else {
            expiry = executor.schedule(this::closeFile, IDLE_SECONDS, TimeUnit.SECONDS);
        }
        return Peer.SnapshotChunk.newBuilder()
                .setSizeBytes(size)
                .setData(UnsafeByteOperations.unsafeWrap(reply.array()))
                .build();
    }

    /** A new transfer reopens the file, which may have been rewritten under the same name. */
    private FileChannel fileFor(Peer.SnapshotRead request) throws IOException {
        EntryId wanted = PeerCodec.decode(request.getEntry());
        boolean isSameTransfer = request.getOffset() != 0 && wanted.equals(entry);
        if (file == null || !isSameTransfer) {
            closeFile();
            file = FileChannel.open(files.apply(wanted));
            entry = wanted;
        }
        return file;
    }

    private synchronized void closeFile() {
        CloseHelper.quietClose(file); // it was only read
        file = null;
    }

    @Override
    public synchronized void close() {
        executor.shutdown();
        closeFile();
    }
}
