package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.stored.results.Gap;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * One attempt of the {@link ResultReplay}: it computes a gap's results on a spare state machine, and offers them to the stream.
 *
 * <p>Threading: a thread of its own, since application code may hang. One other thread starts, watches and abandons it.
 */
final class SpareReplay {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The replay works and rests in turns of this length, because a gap may be due to overload. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int BATCH_BYTES = 256 << 10;

    private final EntryFeed feed;
    private final StreamAgent stream;
    private final ReplicaStore spare;
    private final Gap gap;
    private final LogPins.Pin pin;
    private final AtomicLong steps = new AtomicLong();
    private final Headway headway = new Headway();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** The results that the stream has not been offered yet. */
    private final List<byte[]> batch = new ArrayList<>();

    private long batchBytes;
    private volatile boolean isAbandoned;

    SpareReplay(Execution execution, ReplicaStore spare, Gap gap, LogPins.Pin pin) {
        this.feed = execution.feed();
        this.stream = execution.stream();
        this.spare = spare;
        this.gap = gap;
        this.pin = pin;
    }

    /** Starts from the state at an index. The result completes once the spare machine is disposed of. */
    CompletableFuture<Boolean> start(long index) {
        Daemons.start("result-replay-machine", () -> {
            try {
                replayAndDispose(index);
                ended.complete(true);
            } catch (IOException | RuntimeException | Error e) { // it runs application code
                ended.completeExceptionally(e);
            }
        });
        return ended;
    }

    /** Returns for how long the replay has made no progress. Call it periodically. */
    long idleNanos() {
        return headway.idleNanos(steps.get(), System.nanoTime());
    }

    void abandon() {
        isAbandoned = true;
        spare.abandon("its replay is abandoned");
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    private void replayAndDispose(long index) throws IOException {
        try {
            Replica replica = spare.restore(index, this::onStep);
            long restedNanos = System.nanoTime();
            // The result after the gap, if there is one, confirms the others.
            while (replica.sequence() < gap.last() + (stream.newest() > gap.last() ? 1 : 0)) {
                pin.moveTo(replica.lastIndex());
                executeNext(replica);
                if (System.nanoTime() - restedNanos > TURN_NANOS) {
                    LockSupport.parkNanos(this, TURN_NANOS);
                    restedNanos = System.nanoTime();
                }
            }
            offerBatch();
        } finally {
            spare.dispose();
        }
    }

    private void executeNext(Replica replica) throws IOException {
        InputBatch entry = feed.read(replica.lastIndex(), feed.committed().index());
        if (entry == null) {
            awaitCommit();
            return;
        }

        replica.execute(entry, gap.last() + 1, outcome -> {
            onStep();
            if (outcome.isNewResult() && outcome.response().sequence() >= gap.first()) {
                byte[] record = OutcomeCodec.encode(outcome);
                batch.add(record);
                batchBytes += record.length;
            }
        });
        onStep();
        if (batchBytes >= BATCH_BYTES) {
            offerBatch();
        }
    }

    /** A node that has just started does not know yet what is committed. A faulty variant may also have too few results. */
    private void awaitCommit() {
        if (feed.committed().index() < feed.lastIndex() || isAbandoned) {
            onStep();
        }
        LockSupport.parkNanos(this, POLL_NANOS);
    }

    private void offerBatch() throws IOException {
        onStep();
        JobSteps.await(stream.refill(List.copyOf(batch)), () -> {
            onStep(); // a slow disk is not the variant's fault
            return false;
        });
        batch.clear();
        batchBytes = 0;
    }

    private void onStep() {
        if (isAbandoned) {
            throw new CancellationException("the replay is abandoned");
        }
        steps.incrementAndGet();
    }
}
