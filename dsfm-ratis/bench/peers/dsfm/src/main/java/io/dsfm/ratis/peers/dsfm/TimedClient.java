package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.peers.ClusterClient;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Records the send and completion time of each request for {@link SlowRequests}, as two {@link System#nanoTime}
 * values.
 *
 * <p>Threading: see {@link ClusterClient}.
 */
final class TimedClient implements ClusterClient {

    private final DsfmClient connection;
    private final DataOutputStream times;

    TimedClient(DsfmClient connection, Path file) throws IOException {
        this.connection = connection;
        this.times = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] request) {
        long sentNanos = System.nanoTime();
        return connection.submit(request).whenComplete((reply, failure) -> record(sentNanos, System.nanoTime()));
    }

    private synchronized void record(long sentNanos, long answeredNanos) {
        try {
            times.writeLong(sentNanos);
            times.writeLong(answeredNanos);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int leader() {
        return connection.leader();
    }

    @Override
    public void close() throws IOException {
        connection.close();
        times.close();
    }
}
