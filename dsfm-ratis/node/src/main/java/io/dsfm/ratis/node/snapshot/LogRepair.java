package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.CompactedTerms;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Fatal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a running node's log after a read has found damage: it takes a snapshot past the damage, and sets aside the log
 * through the damage, with the earlier snapshots. A follower that needs the damaged entries then gets the snapshot. The node still
 * votes correctly meanwhile, because the log's index is in memory.
 *
 * <p>It first rereads the segment for a while, because a disk may fail reads only briefly, and a repair can leave a gap in an archive.
 *
 * <p>Threading: {@link #tick} on the tick thread. Each attempt has its own thread.
 */
public final class LogRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

    private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** So many attempts only reread the damage, with the shortest pause between them. */
    private static final int RECHECKS = 5;

    /** A follower that has been silent for longer does not get the leadership. */
    private static final long SILENT_MILLIS_MAX = 500;

    private final Raft log;
    private final Leadership leadership;
    private final SnapshotStore store;
    private final Snapshots snapshots;
    private final CompactedTerms compactedTerms;
    private final Fatal fatal;

    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    private long attempts;
    private long retryNanos;
    private long startedNanos;

    public LogRepair(
            Raft log,
            Leadership leadership,
            SnapshotStore store,
            Snapshots snapshots,
            CompactedTerms compactedTerms,
            Fatal fatal) {
        this.log = log;
        this.leadership = leadership;
        this.store = store;
        this.snapshots = snapshots;
        this.compactedTerms = compactedTerms;
        this.fatal = fatal;
    }

    public void tick() {
        long nowNanos = System.nanoTime();
        if (log.reader().damagedThrough() < 0) {
            attempts = 0;
        } else if (attempt.isDone() && (attempts == 0 || nowNanos - startedNanos >= retryNanos)) {
            attempts++;
            boolean isLasting = attempts > RECHECKS;
            startedNanos = nowNanos;
            retryNanos = isLasting ? Math.min(2 * retryNanos, RETRY_NANOS_MAX) : RETRY_NANOS_MIN;
            attempt = CompletableFuture.runAsync(() -> tryRepair(isLasting), task -> Daemons.start("log-repair", task));
        }
    }

    private void tryRepair(boolean isLasting) {
        try {
            log.recheckDamage();
            if (isLasting) {
                repair();
            }
        } catch (IOException | CompletionException | IllegalStateException e) { // the last if the log is closed
            LOG.warn("cannot repair the log yet, will retry: {}", e.getMessage());
            if (isLasting) {
                stepAside();
            }
        }
    }

    private void repair() throws IOException {
        long lastIndex = log.reader().lastIndex();
        if (log.reader().damagedThrough() >= lastIndex) {
            log.closeSegment(); // otherwise the damaged segment would outgrow each snapshot
        }

        long damagedIndex = log.reader().damagedThrough();
        if (damagedIndex < 0) {
            return;
        }

        SnapshotName covering = oldestIntactFrom(damagedIndex);
        if (covering == null) {
            snapshots.take().join();
            covering = oldestIntactFrom(damagedIndex);
        }

        log.recheckDamage(); // a snapshot can take long
        boolean isStillDamaged = log.reader().damagedThrough() >= damagedIndex;
        if (covering != null && isStillDamaged && log.appliedIndex() >= damagedIndex) {
            setAside(damagedIndex, covering);
        }
    }

    /** It includes what an archiver or a pin holds, since nobody can read past the damage. */
    private void setAside(long damagedIndex, SnapshotName covering) throws IOException {
        Path finding = snapshots.setAsideBefore(covering.index());
        compactedTerms.record(log.reader(), damagedIndex);
        log.setAside(damagedIndex, finding);
        LOG.warn(
                "replaced the damaged log with a snapshot, and set aside the log through the damage and the earlier"
                        + " snapshots: throughIndex={}, snapshot={}, to={}",
                damagedIndex,
                covering.file(),
                finding);
    }

    private @Nullable SnapshotName oldestIntactFrom(long index) throws IOException {
        List<SnapshotName> all = store.list();
        for (int i = all.size() - 1; i >= 0; i--) {
            SnapshotName each = all.get(i);
            if (each.index() >= index && store.maySend(each.entry()) && SnapshotFile.isIntact(each.file())) {
                return each;
            }
        }
        return null;
    }

    /** Lets another node serve the followers. A single node without a state has no good copy. */
    private void stepAside() {
        boolean isAlone = leadership.members().others(log.self()).isEmpty();
        if (isAlone
                && !leadership.execution().isFit()
                && !leadership.execution().isLoading()) {
            var damage = new DamagedDataException(
                    store.directory().segments(),
                    String.join(", ", log.findDamage()),
                    "no instance or other node has the state after it: replace the file with a good copy");
            fatal.onFatal(String.valueOf(damage.getMessage()), damage);
        } else if (log.isLeader()) {
            leadership.successors(SILENT_MILLIS_MAX).stream().findFirst().ifPresent(successor -> {
                var unused = leadership.transfer(successor); // the next attempt repeats it
            });
        }
    }
}
