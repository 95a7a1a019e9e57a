package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a node's files within the configured ages. {@link ErasureSchedule} defines the steps, and adds them up.
 *
 * <pre>
 * every step        close the open segment; the leader appends an entry, so that log time passes in an idle group
 * after two steps   take a new snapshot
 * after four steps  delete a snapshot, and the log up to the next one
 * </pre>
 *
 * <p>Threading: a thread of its own.
 */
public final class Eraser {

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("erasure"));
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final OldestData data;
    private final Snapshots snapshots;
    private final Raft log;
    private final Runnable expireReplies;
    private long rolledNanos;
    private long appendedNanos;
    private long compactedIndex;

    public Eraser(OldestData data, Snapshots snapshots, Raft log, Runnable expireReplies) {
        this.data = data;
        this.snapshots = snapshots;
        this.log = log;
        this.expireReplies = expireReplies;
    }

    public void start(Erasure limits) {
        ErasureSchedule schedule = new ErasureSchedule(limits);
        var unused = thread.scheduleWithFixedDelay(() -> poll(schedule), 0, schedule.pollNanos(), TimeUnit.NANOSECONDS);
    }

    public void stop() throws InterruptedException {
        thread.shutdown();
        thread.awaitTermination(ErasureSchedule.POLL_NANOS_MAX, TimeUnit.NANOSECONDS);
    }

    private void poll(ErasureSchedule schedule) {
        long stepNanos = schedule.stepNanos();
        try {
            long nowNanos = data.logTime().getAsLong();
            data.execution().stream().expire(nowNanos);
            if (Math.abs(nowNanos - rolledNanos) >= stepNanos) { // a follower's time may go back to the leader's
                log.closeSegment();
                rolledNanos = nowNanos;
                compactedIndex = 0; // a reader may have held back the last purge
            }
            if (log.isLeaderReady() && nowNanos - appendedNanos >= stepNanos) {
                expireReplies.run();
                appendedNanos = nowNanos;
            }
            new EvidenceStore(data.store()).deleteOlderThan(nowNanos - schedule.evidenceNanos());
            deleteDamagedResults();
            snapshots.retention.eraseBefore(nowNanos - schedule.retentionNanos());
            if (snapshots.isIdle() && !snapshots.isRestoring()) {
                renewSnapshots(nowNanos, schedule);
            }
            RestoredCalls calls = data.restoredCalls();
            if (calls.oldestNanos() < nowNanos - schedule.evidenceNanos()) {
                Files.deleteIfExists(calls.file());
            }
        } catch (IOException | RuntimeException e) {
            warning.log(
                    LoggerFactory.getLogger(Eraser.class), Level.WARN, "", "cannot erase old data, will retry: " + e);
        }
    }

    /** Nothing shows the age of such a file's results, because a repair may have written it. */
    private void deleteDamagedResults() throws IOException {
        for (Path file : data.setAside()) {
            if (file.toString().endsWith(".results")) {
                Files.deleteIfExists(file);
            }
        }
    }

    private void renewSnapshots(long nowNanos, ErasureSchedule schedule) throws IOException {
        long keptIndex = 0;
        boolean hasRecent = false;
        for (SnapshotName each : data.store().list()) { // newest first
            long ageNanos = nowNanos
                    - SnapshotFile.timestampOf(each.file(), data.store().identity());
            hasRecent |= ageNanos < schedule.snapshotIntervalNanos();
            if (schedule.mayBeOldest(ageNanos)) {
                keptIndex = each.index();
            }
        }
        if (keptIndex > compactedIndex && !snapshots.retention.isHolding()) {
            snapshots.deleteBefore(keptIndex);
            compactedIndex = keptIndex;
            for (Path file : data.setAside()) {
                if (OldestData.modifiedNanos(file) < nowNanos - schedule.retentionNanos()) {
                    Files.deleteIfExists(file);
                }
            }
        }
        if (!hasRecent && hasEntriesAfterSnapshot()) {
            var unused = snapshots.take(); // it reports its own failure
        }
    }

    private boolean hasEntriesAfterSnapshot() {
        long committedIndex = data.execution().feed().committed().index();
        return committedIndex > Math.max(0, data.store().latestIndex());
    }
}
