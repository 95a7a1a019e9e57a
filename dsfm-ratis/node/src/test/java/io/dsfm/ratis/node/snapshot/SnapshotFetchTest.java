package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot file travels from a server to a fetch in bounded chunks. */
final class SnapshotFetchTest {

    @TempDir
    Path directory;

    private final SnapshotServer server = new SnapshotServer(entry -> directory.resolve("snapshot"));
    private final ByteArrayOutputStream copy = new ByteArrayOutputStream();
    private int requests;
    private int rejections;

    @AfterEach
    void closeServer() {
        server.close();
    }

    private CompletableFuture<Peer.Reply> serve(Peer.Request.Builder request) {
        return server.read(request.getSnapshotRead())
                .thenApply(
                        chunk -> Peer.Reply.newBuilder().setSnapshotChunk(chunk).build());
    }

    private void fetch(Function<Peer.Request.Builder, CompletableFuture<Peer.Reply>> ask) throws IOException {
        new SnapshotFetch(new SnapshotTurns.Source("n2", new EntryId(1, 9)), ask, () -> rejections++).copyTo(copy);
    }

    @Test
    void survivesALostLinkAndTheDeletionOfTheFile() throws IOException {
        byte[] content = new byte[3_000_003];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("snapshot"), content);

        fetch(request -> {
            if (++requests == 2) {
                assertThat(file.toFile().delete()).isTrue();
                return CompletableFuture.failedFuture(PeerException.linkLost("injected"));
            }
            return serve(request);
        });

        assertThat(copy.toByteArray()).isEqualTo(content);
        assertThat(requests).isGreaterThan(content.length / SnapshotServer.CHUNK_BYTES_MAX);
        assertThat(rejections).isZero();
    }

    @Test
    void rejectsASourceWithoutTheFile() {
        assertThatThrownBy(() -> fetch(this::serve))
                .isInstanceOf(SnapshotSource.UnavailableException.class)
                .hasMessageContaining("n2 cannot read its snapshot");
        assertThat(rejections).isOne();
    }

    @Test
    void fewerChunksAreInFlightWhileTheyQueue() {
        int most = SnapshotFetch.IN_FLIGHT_MAX;
        assertThat(SnapshotFetch.nextWindow(1, 0)).isEqualTo(2);
        assertThat(SnapshotFetch.nextWindow(most, 0)).isEqualTo(most);
        assertThat(SnapshotFetch.nextWindow(most, 10_000_000)).isEqualTo(most / 2);
        assertThat(SnapshotFetch.nextWindow(1, 10_000_000)).isOne();
    }
}
