package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.raft.SnapshotListener;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The sender with the receiver, and a network between them that loses, holds up and breaks. */
@Timeout(60)
final class SnapshotTransferTest implements SnapshotTransfer.Receiver {

    private static final int PIECES = 100;

    private final List<Integer> taken = new ArrayList<>();
    private final List<String> troubles = new ArrayList<>();
    private final SnapshotReceiver receiver = new SnapshotReceiver(this::install, listener());
    private int sent;
    private int forced;
    private boolean isConnected = true;
    private int failsAt = -1;
    private Network network = answer -> answer;

    /** What becomes of the answer to a piece. */
    private interface Network {
        CompletableFuture<InstallSnapshotReplyProto> pass(CompletableFuture<InstallSnapshotReplyProto> answer);
    }

    /** Ratis would reject the chunk if an earlier leader's call ids were higher. */
    @Test
    void aChunkReachesRatisWithoutItsCallId() throws IOException {
        List<Long> callIds = new ArrayList<>();
        SnapshotReceiver recording = new SnapshotReceiver(
                chunk -> {
                    callIds.add(chunk.getServerRequest().getCallId());
                    return install(chunk);
                },
                listener());
        InstallSnapshotRequestProto.Builder first = pieces().iterator().next().toBuilder();
        first.getServerRequestBuilder().setCallId(7);

        recording.take("leader", first.build());

        assertThat(callIds).containsExactly(0L);
    }

    @Test
    void allPiecesArriveInOrder() throws IOException {
        assertThat(transfer().run()).isNotNull();

        assertThat(taken).isEqualTo(all());
        assertThat(sent).isEqualTo(PIECES);
        assertThat(forced).as("once before the last piece").isEqualTo(1);
    }

    @Test
    void afterALostLinkItGoesOnWhereItWas() throws IOException {
        Random random = new Random(7);
        network = answer -> random.nextInt(5) > 0
                ? answer // else the piece was taken, and the answer is lost
                : CompletableFuture.failedFuture(PeerException.linkLost("lost"));

        assertThat(transfer().run()).isNotNull();

        assertThat(taken).as("none twice").isEqualTo(all());
        assertThat(troubles).isEmpty();
    }

    @Test
    void aPieceThatComesTooEarlyComesAgain() throws IOException {
        List<InstallSnapshotRequestProto> overtaken = new ArrayList<>();
        SnapshotTransfer transfer = new SnapshotTransfer(pieces().iterator(), new SnapshotTransfer.Receiver() {
            @Override
            public CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto piece) {
                if (piece.getSnapshotChunk().getRequestIndex() == 10 && overtaken.isEmpty()) {
                    overtaken.add(piece);
                    return CompletableFuture.failedFuture(new PeerException("lost on the way"));
                }
                return SnapshotTransferTest.this.send(piece);
            }

            @Override
            public boolean awaitLink() {
                return true;
            }

            @Override
            public void onAnswered() {}
        });

        assertThat(transfer.run()).isNotNull();
        assertThat(overtaken).hasSize(1);
        assertThat(taken).isEqualTo(all());
        assertThat(troubles).isEmpty();
    }

    @Test
    void whatTheFollowerFailsAtEndsItAndIsTold() {
        failsAt = 20;

        assertThatThrownBy(() -> transfer().run()).hasMessageContaining("no space left");

        assertThat(taken).isEqualTo(all().subList(0, 20));
        assertThat(troubles).containsExactly("no space left");
    }

    @Test
    void itEndsWhenTheLinkStaysAway() throws IOException {
        isConnected = false;
        assertThat(transfer().run()).isNull();
    }

    /** Ratis builds a chunk under the lock that a leader holds while it steps down and waits for the transfer to end. */
    @Test
    void anInterruptEndsItWhileTheNextChunkWaitsForALock() throws Exception {
        Object division = new Object();
        CountDownLatch isReading = new CountDownLatch(1);
        Iterator<InstallSnapshotRequestProto> chunks = new Iterator<>() {
            @Override
            public boolean hasNext() {
                return true;
            }

            @Override
            public InstallSnapshotRequestProto next() {
                isReading.countDown();
                synchronized (division) {
                    return pieces().get(0);
                }
            }
        };
        FutureTask<InstallSnapshotReplyProto> transfer = new FutureTask<>(new SnapshotTransfer(chunks, this)::run);
        Thread appender = new Thread(transfer);
        appender.setDaemon(true);

        synchronized (division) {
            appender.start();
            isReading.await();
            appender.interrupt();

            assertThatThrownBy(() -> transfer.get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(InterruptedIOException.class);
        }
        assertThat(sent).isZero();
    }

    private SnapshotTransfer transfer() {
        return new SnapshotTransfer(pieces().iterator(), this);
    }

    private static List<InstallSnapshotRequestProto> pieces() {
        return IntStream.range(0, PIECES)
                .mapToObj(index -> InstallSnapshotRequestProto.newBuilder()
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setRequestId("one")
                                .setRequestIndex(index)
                                .setDone(index == PIECES - 1))
                        .build())
                .toList();
    }

    private static List<Integer> all() {
        return IntStream.range(0, PIECES).boxed().toList();
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto piece) throws IOException {
        int index = piece.getSnapshotChunk().getRequestIndex();
        if (index == failsAt) {
            throw new IOException("no space left");
        }
        taken.add(index);
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(true))
                .build();
    }

    private SnapshotListener listener() {
        return Stub.of(
                SnapshotListener.class,
                java.util.Map.of(
                        "onReceiving",
                        args -> null,
                        "onChunksReceived",
                        args -> ++forced,
                        "onReceived",
                        args -> null,
                        "onNotReceived",
                        args -> troubles.add((String) args[1])));
    }

    @Override
    public CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto piece) {
        sent++;
        try {
            return network.pass(CompletableFuture.completedFuture(receiver.take("leader", piece)));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new PeerException("the node failed at it: " + e.getMessage()));
        }
    }

    @Override
    public boolean awaitLink() {
        return isConnected;
    }

    @Override
    public void onAnswered() {}
}
