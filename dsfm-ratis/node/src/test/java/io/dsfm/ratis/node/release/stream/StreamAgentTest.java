package io.dsfm.ratis.node.release.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.proto.Subscribed;
import io.dsfm.ratis.stored.results.RandomResults;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stream.Records;
import io.dsfm.statemachine.Digest64;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which a node's stream takes results and serves subscribers. */
@Timeout(60)
final class StreamAgentTest {

    private static final NodeConfig.Stream CONFIG =
            new NodeConfig.Stream(1 << 20, 1L << 30, 1_000_000, 0, Duration.ofMinutes(1));
    private static final int SUBSCRIBERS = 100;
    /** As many results come while one subscriber is served. */
    private static final int RESULTS_EACH = 2_000;

    @TempDir
    private Path directory;

    private long sequence;
    private long chain = Digest64.EMPTY;

    /** All that comes while a hundred are served would not fit into the queue. */
    @Test
    void resultsAreTakenWhileManyAreServed() throws InterruptedException {
        StreamAgent stream = new StreamAgent(CONFIG, directory, ResultFormat.BLOCKS, () -> 0L);
        Queue<StreamEnded> ended = new ConcurrentLinkedQueue<>();
        CountDownLatch served = new CountDownLatch(SUBSCRIBERS);
        stream.onRestored(0, Digest64.EMPTY);
        commit(stream, 1);
        for (int i = 0; i < SUBSCRIBERS; i++) {
            stream.subscribe(request(i), new StreamSink() {
                @Override
                public void onSubscribed(Subscribed subscribed) {}

                @Override
                public void onResults(long id, ByteString records, long throughSequence, long chainDigest) {
                    if (throughSequence == 1) {
                        commit(stream, RESULTS_EACH); // nobody else adds, and it is this thread that takes
                        served.countDown();
                    }
                }

                @Override
                public void onEnded(StreamEnded end) {
                    ended.add(end);
                }
            });
        }
        stream.start();
        served.await();
        // What was dropped at the end would show with what comes behind it.
        while (stream.newest() < sequence && ended.isEmpty()) {
            commit(stream, 1);
            for (int i = 0; i < 1_000 && !stream.isStored(sequence) && ended.isEmpty(); i++) {
                LockSupport.parkNanos(1_000_000);
            }
        }
        stream.stop();

        assertThat(ended).isEmpty();
        assertThat(stream.oldest()).isEqualTo(1);
        assertThat(stream.newest()).isGreaterThan((long) SUBSCRIBERS * RESULTS_EACH);
    }

    /** The thread finds both the restore and the subscription waiting, as it does when a restored node has just started. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSubscriptionThatFollowsARestoreStartsAfterTheRestoredState(boolean isFromOldest) throws Exception {
        StreamAgent stream = new StreamAgent(CONFIG, directory, ResultFormat.BLOCKS, () -> 0L);
        CompletableFuture<Subscribed> confirmed = new CompletableFuture<>();
        stream.onRestored(4, Digest64.EMPTY);
        stream.subscribe(Subscribe.newBuilder().setFromOldest(isFromOldest).build(), new StreamSink() {
            @Override
            public void onSubscribed(Subscribed subscribed) {
                confirmed.complete(subscribed);
            }

            @Override
            public void onResults(long id, ByteString records, long throughSequence, long chainDigest) {}

            @Override
            public void onEnded(StreamEnded end) {
                confirmed.completeExceptionally(new AssertionError(end));
            }
        });

        stream.start();
        try {
            assertThat(confirmed.get().getFirstSequence()).isEqualTo(5);
        } finally {
            stream.stop();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 70, 300})
    void revokedResultsDoNotReturnAfterARestart(int revokedFrom) throws Exception {
        StreamAgent stream = startOnDisk();
        commit(stream, revokedFrom - 1);
        long validChain = chain;
        Outcome chosen = Records.next(revokedFrom, "chosen", chain);
        commit(stream, 300);
        stream.onChosen(new Decisions.Choice(999, new Input.Checkpoint(revokedFrom, chosen.chainDigest())));
        assertThat(stream.read(1, 999).get()).hasSize(revokedFrom - 1);
        stream.stop();

        stream = startOnDisk();
        commit(stream, revokedFrom + 1); // the node has not seen the choice again yet
        assertThat(stream.read(1, 999).get()).hasSize(revokedFrom - 1);
        stream.onRestored(revokedFrom - 1, validChain);
        stream.onCommitted(chosen);
        stream.onMismatch(revokedFrom, chain); // a revoked checkpoint

        assertThat(stream.read(1, 999).get()).hasSize(revokedFrom);
        assertThat(stream.chainDigest(revokedFrom).get()).isEqualTo(chosen.chainDigest());
        stream.stop();
    }

    @Test
    void revokedResultsDoNotArriveInRuns() throws Exception {
        List<OutcomeRun> runs = RandomResults.of(new Random(1), 20);
        OutcomeRun revoked =
                runs.stream().filter(run -> run.size() > 2).findFirst().orElseThrow();
        long revokedFrom = revoked.sequenceAt(revoked.lastPosition() - 1);
        StreamAgent stream = startOnDisk();
        stream.onChosen(new Decisions.Choice(999, new Input.Checkpoint(revokedFrom, 77)));
        assertThat(stream.read(1, 999).get()).isEmpty();

        runs.forEach(stream::onCommitted);

        assertThat(stream.read(1, 999).get()).hasSize((int) revokedFrom - 1);
        stream.stop();
    }

    @Test
    void aSnapshotOfAnotherHistoryReplacesTheResultsAndItsDigestIsKept() throws Exception {
        StreamAgent stream = startOnDisk();
        commit(stream, 5);

        stream.onRestored(5, 77);
        stream.onCommitted(Records.next(6, "", 77));

        assertThat(stream.read(5, 1).get()).isEmpty();
        assertThat(stream.chainDigest(5).get()).isEqualTo(77);
        stream.stop();
    }

    @Test
    void aLateCheckpointDiscardsOnlyResultsThatContradictIt() throws Exception {
        StreamAgent stream = startOnDisk();
        commit(stream, 5);

        stream.onMismatch(5, chain);
        assertThat(stream.read(1, 9).get()).hasSize(5);
        stream.onMismatch(4, chain);
        assertThat(stream.read(5, 9).get()).isEmpty();
        stream.stop();
    }

    private StreamAgent startOnDisk() {
        StreamAgent stream = new StreamAgent(
                new NodeConfig.Stream(400, 1L << 20, 1_000, 1L << 30, Duration.ofMinutes(1)),
                directory,
                ResultFormat.BLOCKS,
                () -> 0L);
        sequence = 0;
        chain = Digest64.EMPTY;
        stream.onRestored(sequence, chain);
        stream.start();
        return stream;
    }

    private void commit(StreamAgent stream, int results) {
        for (int i = 0; i < results; i++) {
            Outcome next = Records.next(++sequence, "", chain);
            chain = next.chainDigest();
            stream.onCommitted(next);
        }
    }

    /** With credit for the first result alone. */
    private static Subscribe request(long id) {
        return Subscribe.newBuilder()
                .setSubscriptionId(id)
                .setFromSequence(1)
                .setCreditBytes(1)
                .build();
    }
}
