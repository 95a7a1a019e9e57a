package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchiveHead;
import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import io.dsfm.ratis.stored.archive.SnapshotStart;
import io.dsfm.ratis.stored.archiver.ArchiveFeed.Source;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds snapshots to an archive, and deletes the history that has expired.
 *
 * <p>Threading: its own thread, so that a large snapshot does not hold up the log. Any thread may call the getters.
 */
final class SnapshotArchiver {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotArchiver.class);
    private static final long LOG_BYTES_MIN = 256 << 20;
    /** A snapshot is due once the log after the last one is this many times as large. */
    private static final int LOG_PER_SNAPSHOT = 4;

    private static final long LIST_MILLIS = 60_000;

    private final Archive archive;
    private final LogArchiver log;
    private final LogWait logWait;
    private final SnapshotPolicy policy;
    private final @Nullable RestoreTester tester;
    private volatile List<ArchivedSnapshot> snapshots = List.of();
    private volatile long oldestMillis;
    /** The end of the last part of the log that was written, but is gone. */
    private volatile long holeIndex;

    private long listedMillis;
    private long dueBytes = LOG_BYTES_MIN;
    private long deletedIndex;
    private boolean isForced;

    /**
     * Waits until the archived log reaches an entry. A snapshot ahead of the log could stay so for ever if the site is
     * lost, and nothing would tie it to the archive's history.
     */
    interface LogWait {
        void await(long index) throws IOException;
    }

    private enum Choice {
        /** The oldest state from which the node's builds have executed its log. That may be the initial state. */
        OLDEST,
        /** The newest snapshot that the node already has. */
        NEWEST,
        /** A snapshot that the node takes for the archive. */
        NEW
    }

    SnapshotArchiver(
            Archive archive, LogArchiver log, LogWait logWait, SnapshotPolicy policy, @Nullable RestoreTester tester) {
        this.tester = tester;
        this.logWait = logWait;
        this.archive = archive;
        this.log = log;
        this.policy = policy;
        this.isForced = policy.isForcedAtStart();
    }

    /** Whether the log continues from a snapshot to its end. */
    boolean isRestorable() {
        return snapshots.stream().anyMatch(snapshot -> snapshot.index() >= startIndex());
    }

    private long startIndex() {
        return Math.max(log.head.startIndex(), holeIndex);
    }

    /** The log time of the oldest data in the archive; 0 if it is unknown. */
    long oldestMillis() {
        return oldestMillis;
    }

    /** Ages are measured from the archive's end, so nothing expires while the group is down. */
    void step(ArchiveFeed feed, boolean mayWrite) throws IOException {
        ArchiveHead head = log.head;
        long nowMillis = Math.min(head.throughMillis(), System.currentTimeMillis());
        boolean isSettled = isRestorable() && oldestMillis > 0; // until then, any step may find what is missing
        if (nowMillis - listedMillis > (isSettled ? LIST_MILLIS : 0)) {
            list();
        }
        if (!mayWrite || feed.leader().isEmpty()) {
            return;
        }
        Source source = source(feed);
        if (!isRestorable()) {
            boolean hasCopied = copyExisting(feed, source);
            if (!hasCopied) {
                copy(feed, source, Choice.NEW);
                return;
            }
        }
        addAfterChangedBuild(feed);
        addIfDue(feed, source, head, nowMillis);
        Duration retain = policy.retain();
        if (retain != null) {
            deleteBefore(nowMillis - retain.toMillis(), head);
        }
    }

    /** Starts a restorable range as early as the node's snapshots allow. Returns false if none of them will do. */
    private boolean copyExisting(ArchiveFeed feed, Source source) throws IOException {
        boolean hasCopied = copy(feed, source, Choice.OLDEST);
        return hasCopied || copy(feed, source, Choice.NEWEST);
    }

    /** A build that has replaced another of its version may not reproduce the log after the archive's newest snapshot. */
    private void addAfterChangedBuild(ArchiveFeed feed) throws IOException {
        for (Source node : feed.sources()) {
            for (Choice choice : List.of(Choice.OLDEST, Choice.NEW)) {
                long newestIndex = snapshots.get(snapshots.size() - 1).index();
                if (node.status().getReady() && node.offer().getReproducedAfterIndex() > newestIndex) {
                    copy(feed, node, choice);
                }
            }
        }
    }

    private void addIfDue(ArchiveFeed feed, Source source, ArchiveHead head, long nowMillis) throws IOException {
        ArchivedSnapshot newest = snapshots.get(snapshots.size() - 1);
        // The initial state has no time, so it counts as old as the first chunk.
        long ageMillis = nowMillis - Math.max(oldestMillis, millis(newest));
        boolean isOld = oldestMillis > 0 && ageMillis >= policy.interval().toMillis();
        boolean isDueByTime = isOld && head.index() > newest.index();
        boolean isDueBySize = log.bytes.get() >= dueBytes && source.status().getSnapshotIndex() > newest.index();
        if (isForced || isDueByTime) {
            boolean hasCopied = copy(feed, source, Choice.NEW);
            if (hasCopied) {
                isForced = false;
            }
        } else if (isDueBySize) {
            boolean hasCopied = copy(feed, source, Choice.NEWEST);
            if (!hasCopied) {
                copy(feed, source, Choice.NEW);
            }
        }
    }

    /** Deletes the history that no restore to this time or a later one needs, but not the last snapshot that passed a test. */
    private void deleteBefore(long timeMillis, ArchiveHead head) throws IOException {
        long wantedIndex = snapshots.stream()
                .filter(snapshot -> millis(snapshot) <= timeMillis && snapshot.index() <= head.index())
                .mapToLong(ArchivedSnapshot::index)
                .max()
                .orElse(0);
        long allowedIndex = tester == null ? wantedIndex : tester.requestDeletionBefore(wantedIndex);
        ArchivedSnapshot oldestNeeded = snapshots.stream()
                .filter(snapshot -> snapshot.index() <= allowedIndex)
                .reduce((older, newer) -> newer)
                .orElse(null);
        if (oldestNeeded != null && oldestNeeded.index() > deletedIndex) {
            archive.deleteBefore(oldestNeeded);
            deletedIndex = oldestNeeded.index();
            LOG.info("deleted the history before {}", oldestNeeded);
            list();
        }
    }

    /** Prefers a follower that has caught up. */
    private Source source(ArchiveFeed feed) throws IOException {
        Source leader = feed.leader().orElseThrow(feed::unavailable);
        long neededIndex = Math.max(startIndex(), leader.readyIndex() - BackupDownload.BEHIND_MAX);
        return feed.sources().stream()
                .filter(node -> isHealthyFollower(node.status()) && node.readyIndex() >= neededIndex)
                .findFirst()
                .orElse(leader);
    }

    private static boolean isHealthyFollower(Status node) {
        return !node.getLeaderReady()
                && node.getReady()
                && node.getSnapshotTrouble().isEmpty();
    }

    /** Copies one of the node's snapshots. Returns false if a restore to the archive's end could not start from it. */
    private boolean copy(ArchiveFeed feed, Source source, Choice choice) throws IOException {
        try (NodeClient client = feed.connect(source)) {
            // A download that waits for long times out, so wait before it starts if possible.
            if (choice == Choice.NEW) {
                logWait.await(
                        client.onProgress(progress -> true).snapshot().join().getIndex());
            } else if (choice == Choice.NEWEST) {
                logWait.await(source.status().getSnapshotIndex());
            }
            BackupRequest.Builder request = feed.request().setSnapshot(true).setFromOldest(choice == Choice.OLDEST);
            InputStream in = new BufferedInputStream(new BackupDownload(client, client.backup(request), policy.rate()));
            SnapshotStart start = SnapshotStart.peek(in);
            ArchivedSnapshot snapshot = start.snapshot();
            logWait.await(snapshot.index());
            if (snapshot.index() < startIndex() || !isUsable(start, choice)) {
                return false;
            }
            long sizeBytes = Math.max(0, start.header().snapshotBytes());
            LOG.info(
                    "archiving a snapshot of {}: from={}, sizeBytes={}",
                    snapshot,
                    source.status().getNode(),
                    sizeBytes);
            archive.store().put(snapshot.key(), in, sizeBytes);
            dueBytes = log.bytes.get() + Math.max(LOG_BYTES_MIN, LOG_PER_SNAPSHOT * sizeBytes);
        }
        list();
        return true;
    }

    /** Whether the archive has the snapshot's jar. Throws if no other snapshot would do either. */
    private boolean isUsable(SnapshotStart start, Choice choice) throws IOException {
        if (isContradicted(start)) {
            throw new IOException("the node's snapshot is from another history than the archived log");
        }
        boolean hasJar = archive.jars().hasJarOf(start);
        if (!hasJar && choice == Choice.NEW) {
            throw new IOException("the jar of the running version is not archived: version="
                    + start.needed().version());
        }
        return hasJar;
    }

    private boolean isContradicted(SnapshotStart start) throws IOException {
        try {
            return archive.contradicts(start.last());
        } catch (DamagedBackupException e) {
            return false; // a damaged log needs a new snapshot all the more
        }
    }

    private void list() throws IOException {
        ArchiveHead head = log.head; // first, so that the listings include all that it promises
        List<ArchivedSnapshot> listed = archive.snapshots();
        if (!listed.isEmpty()) {
            findHole(Math.max(listed.get(listed.size() - 1).index(), startIndex()), head);
        }
        snapshots = listed;
        listedMillis = log.head.throughMillis();
        oldestMillis = LongStream.concat(
                        snapshots.stream()
                                .filter(snapshot -> snapshot.index() > 0)
                                .mapToLong(SnapshotArchiver::millis),
                        archive.chunks(0, first -> true).stream()
                                .mapToLong(chunk -> TimeUnit.NANOSECONDS.toMillis(chunk.timestampNanos())))
                .min()
                .orElse(0);
    }

    /** Notices objects that something else has deleted, such as a bucket's lifecycle rule. */
    private void findHole(long afterIndex, ArchiveHead head) throws IOException {
        long index = afterIndex < head.index() ? archive.completeAfter(afterIndex, head.index()) : afterIndex;
        if (index > afterIndex) {
            holeIndex = index;
            log.gaps.incrementAndGet();
            LOG.warn(
                    "the archive has a gap, because objects of its log are missing; starting again from a snapshot: index={}",
                    index);
        }
    }

    private static long millis(ArchivedSnapshot snapshot) {
        return TimeUnit.NANOSECONDS.toMillis(snapshot.timestampNanos());
    }
}
