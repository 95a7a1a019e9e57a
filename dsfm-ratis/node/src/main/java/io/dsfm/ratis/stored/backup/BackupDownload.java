package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.BackupPiece;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Reads a backup, or a part for an archive, from a node. A failure's cause is the client's exception. */
public final class BackupDownload extends InputStream {

    /** The timeout for each piece. It is long because the source node may have to catch up first. */
    public static final Duration PIECE_TIMEOUT = Duration.ofSeconds(30);

    /** A follower that lags by more entries than this might not catch up before the request times out. */
    public static final long BEHIND_MAX = 10_000;

    private final NodeClient client;
    private final ByteRate.Pace pace;
    private BackupPiece piece;
    private InputStream data;

    public BackupDownload(NodeClient client, CompletableFuture<BackupPiece> first, ByteRate rate) throws IOException {
        this.client = client;
        pace = rate.new Pace(System::nanoTime);
        piece = await(first);
        data = piece.getData().newInput();
    }

    @Override
    public int read() throws IOException {
        return data().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        return length == 0 ? 0 : data().read(bytes, offset, length);
    }

    private InputStream data() throws IOException {
        while (data.available() == 0 && !piece.getLast()) {
            piece = await(client.backup(piece));
            data = piece.getData().newInput();
        }
        return data;
    }

    private BackupPiece await(CompletableFuture<BackupPiece> next) throws IOException {
        try {
            pace.awaitAfter(next.get().getData().size());
            return next.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e.getCause());
        }
    }
}
