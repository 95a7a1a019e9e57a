package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.results.Gap;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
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
    /** So many failures on a full disk do not count as attempts. The replay itself may be what fills it. */
    private static final int FULL_DISKS_MAX = 6;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long STOP_MILLIS = 2_000;
    private static final long INITIAL_STATE = -1;
    private static final long NO_STATE = Long.MIN_VALUE;

    private final Execution execution;
    private final EntryFeed feed;
    private final StreamAgent stream;
    private final SnapshotStore store;
    private final Snapshots snapshots;

    /** The replays that were left behind in a call. While one lasts, its variant gets no other. */
    private final Map<Instance, SpareReplay> abandoned = new HashMap<>();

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
        if (execution.instances().stream().noneMatch(ResultReplay::allowsSpare)) {
            String why =
                    "a replay needs a second state machine, and the provider's allowsSecondMachine() returns false";
            JobSteps.await(stream.giveUp(whole, why), () -> isStopped);
            return;
        }

        String problem = "";
        int fullDisks = 0;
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
            } catch (IOException | RuntimeException e) {
                problem = "the replay has failed: " + e.getMessage();
                if (DiskFault.isFull(e) && fullDisks < FULL_DISKS_MAX) {
                    fullDisks++;
                    attempt--;
                }
                rest(RETRY_NANOS << fullDisks);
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
        Instance instance = chooseVariant(attempt);
        if (!hasRoomForSpare()) {
            throw new IOException("the node has no room for a spare state machine");
        }
        ReplicaStore spare = Objects.requireNonNull(instance.store().spare());
        LOG.info("replaying the log to refill missing results: sequences={}, afterIndex={}", gap, Math.max(0, index));
        SpareReplay replay = new SpareReplay(execution, spare, gap, pin);
        CompletableFuture<?> ended = replay.start(index);
        long hangNanos = Snapshots.HANG_STALLS * execution.release().stallNanos();
        try {
            JobSteps.await(ended, () -> isPointless() || replay.idleNanos() > hangNanos);
        } catch (JobSteps.ObsoleteException e) {
            replay.abandon();
            abandoned.put(instance, replay);
            throw new IOException("it makes no progress: instance=" + instance, e);
        }
    }

    /** A host process's memory is unknown. */
    private boolean hasRoomForSpare() {
        List<Instance> instances = execution.instances();
        return instances.stream().allMatch(each -> each.profile().process() == null)
                && SpareMemory.hasRoom(instances.size(), abandoned.size() + 1, store.latestBytes());
    }

    /** Any other machine may share a file or a database with the instance. */
    private static boolean allowsSpare(Instance instance) {
        return Builds.isService(instance.provider()) || instance.provider().allowsSecondMachine();
    }

    /** The variants take turns, since one may have a bug. */
    private Instance chooseVariant(int attempt) throws IOException {
        abandoned.values().removeIf(SpareReplay::hasEnded);
        List<Instance> able = execution.instances().stream()
                .filter(each -> each.isTrusted() && allowsSpare(each) && !abandoned.containsKey(each))
                .toList();
        if (able.isEmpty()) {
            throw new IOException("every variant hangs in it, or is quarantined");
        }
        return able.get(attempt % able.size());
    }

    private boolean isPointless() {
        return isStopped || !stream.hasOpenGaps();
    }

    /** Throws if the replay has become pointless. */
    private void rest(long nanos) {
        if (isPointless()) {
            throw new CancellationException("no gap can be refilled now");
        }
        LockSupport.parkNanos(this, nanos);
    }
}
