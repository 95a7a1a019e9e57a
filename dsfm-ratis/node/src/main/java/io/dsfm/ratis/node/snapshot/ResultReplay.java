package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.results.Gap;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refills the gaps in the stored results, by replaying the log on a spare state machine. The instances are not involved.
 *
 * <p>Threading: {@link #tick} on the tick thread. The gaps are worked through on a thread that exists only while there are some.
 */
public final class ResultReplay {

    private static final Logger LOG = LoggerFactory.getLogger(ResultReplay.class);

    private static final int ATTEMPTS = 3;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** The replay works and rests in turns of this length, because a gap may be due to overload. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int BATCH_BYTES = 256 << 10;
    private static final long STOP_MILLIS = 2_000;
    private static final long INITIAL_STATE = -1;
    private static final long NO_STATE = Long.MIN_VALUE;

    private final Execution execution;
    private final EntryFeed feed;
    private final StreamAgent stream;
    private final SnapshotStore store;
    private final Snapshots snapshots;

    /** The results that the stream has not been offered yet. */
    private final List<byte[]> batch = new ArrayList<>();

    private long batchBytes;
    private volatile @Nullable Thread thread;
    private volatile boolean isStopped;

    public ResultReplay(Execution execution, SnapshotStore store, Snapshots snapshots) {
        this.execution = execution;
        this.feed = execution.feed();
        this.stream = execution.stream();
        this.store = store;
        this.snapshots = snapshots;
    }

    public void tick() {
        Thread running = thread;
        if (stream.hasOpenGaps() && !isStopped && (running == null || !running.isAlive()) && isReady()) {
            Thread started = Daemons.named("result-replay").newThread(this::run);
            thread = started;
            started.start();
        }
    }

    /** The instances' own replay after a start may pass a gap, and then fills it for free. */
    private boolean isReady() {
        return execution.isFit()
                && !snapshots.isRestoring()
                && execution.mostAdvanced().progress().sequence() >= stream.newest();
    }

    public void stop() throws InterruptedException {
        isStopped = true;
        Thread running = thread;
        if (running != null) {
            LockSupport.unpark(running);
            running.join(STOP_MILLIS);
        }
    }

    private void run() {
        try {
            for (Gap gap : openGaps()) {
                refill(gap);
            }
        } catch (IOException | CancellationException e) {
            LOG.debug("interrupted a replay of missing results: {}", e.toString());
        }
    }

    private List<Gap> openGaps() throws IOException {
        return JobSteps.await(stream.openGaps(), () -> isStopped);
    }

    private void refill(Gap whole) throws IOException {
        String problem = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Gap gap = openGaps().stream().filter(whole::contains).findFirst().orElse(null);
            if (gap == null) {
                return;
            }
            try (LogPins.Pin pin = feed.pins().pin()) {
                long index = startIndex(gap);
                if (index == NO_STATE) {
                    problem = "the log no longer has their inputs";
                    break;
                }
                replay(gap, index, pin, attempt);
                problem = "a replay does not lead to the stored results";
            } catch (IOException | RuntimeException | Error e) { // the replay runs application code
                problem = "the replay has failed: " + e;
                rest(RETRY_NANOS);
            }
        }
        JobSteps.await(stream.giveUp(whole, problem), () -> isStopped);
    }

    /** Returns the index of the newest state before the gap, or else of the state that leaves the least of it. */
    private long startIndex(Gap gap) throws IOException {
        long inGap = NO_STATE;
        for (SnapshotName snapshot : store.list()) { // newest first
            if (store.maySend(snapshot.entry()) && feed.continuesFrom(snapshot.index())) {
                long sequence = SnapshotFile.sequenceOf(snapshot.file(), store.identity());
                if (sequence < gap.first()) {
                    return snapshot.index();
                }
                inGap = sequence < gap.last() ? snapshot.index() : inGap;
            }
        }
        return feed.continuesFrom(0) ? INITIAL_STATE : inGap;
    }

    private void replay(Gap gap, long index, LogPins.Pin pin, int attempt) throws IOException {
        List<Instance> instances = execution.instances(); // they take turns, since one may have a bug
        ReplicaStore spare = snapshots.trials.allowsSpare()
                ? instances.get(attempt % instances.size()).store().spare()
                : null;
        if (spare == null) {
            throw new IOException("the node has no room for a spare state machine");
        }
        LOG.info("replaying the log to refill missing results: sequences={}, afterIndex={}", gap, Math.max(0, index));
        batch.clear();
        batchBytes = 0;
        try {
            Replica replica = spare.restore(index);
            long restedNanos = System.nanoTime();
            // The result after the gap, if there is one, confirms the others.
            while (replica.sequence() < gap.last() + (stream.newest() > gap.last() ? 1 : 0)) {
                pin.moveTo(replica.lastIndex());
                execute(replica, gap);
                if (System.nanoTime() - restedNanos > TURN_NANOS) {
                    rest(TURN_NANOS);
                    restedNanos = System.nanoTime();
                }
            }
            offerBatch();
        } finally {
            spare.dispose();
        }
    }

    private void execute(Replica replica, Gap gap) throws IOException {
        InputBatch entry = feed.read(replica.lastIndex(), feed.committed().index());
        if (entry == null) {
            rest(POLL_NANOS); // a node that has just started does not know yet what is committed
            return;
        }
        replica.execute(entry, gap.last() + 1, outcome -> {
            if (outcome.isNewResult() && outcome.response().sequence() >= gap.first()) {
                byte[] record = OutcomeCodec.encode(outcome);
                batch.add(record);
                batchBytes += record.length;
            }
        });
        if (batchBytes >= BATCH_BYTES) {
            offerBatch();
        }
    }

    private void offerBatch() throws IOException {
        JobSteps.await(stream.refill(List.copyOf(batch)), () -> isStopped);
        batch.clear();
        batchBytes = 0;
    }

    /** Throws if the replay has become pointless. */
    private void rest(long nanos) {
        if (isStopped || !stream.hasOpenGaps()) {
            throw new CancellationException("no gap can be refilled now");
        }
        LockSupport.parkNanos(this, nanos);
    }
}
