package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archiver.ArchiverException.Kind;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link LogArchiver}, a {@link SnapshotArchiver} and any {@link RestoreTester}, retries their failures, and reports on them.
 *
 * <p>Threading: one thread calls {@link #run}. Any thread may call the other methods.
 */
public final class Archiver {

    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final long STEP_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 250;
    private static final long SNAPSHOT_RETRY_MILLIS_MAX = 300_000;
    private static final long TEST_RETRY_MILLIS = 30_000;
    /** An archive that lags this much is reported as not current. */
    private static final long LAG_MILLIS_MAX = 30_000;

    private final Archive archive;
    private final LogArchiver log;
    private final SnapshotArchiver snapshots;
    private final @Nullable RestoreTester tester;
    private final ArchiveFeed feed;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicLong errors = new AtomicLong();
    /** The last time to which the archive was known to restore. */
    private volatile long restorableMillis = System.currentTimeMillis();

    /** Whether the archiver ends when it has caught up. One thread does all the work then. */
    private volatile boolean isOnce;
    /** The leader's time at its first offer. An archive that is complete through this time has caught up. */
    private long goalMillis = Long.MAX_VALUE;
    /** Whether it was ever active. Until then, a failure may be a wrong setting, and can end the archiver. */
    private boolean hasStarted;

    /**
     * Creates an archiver, which starts to poll the nodes immediately.
     *
     * @param nodes the addresses to start with; the other members are learned from these nodes
     * @param expectedId the id that the group must have; empty for any
     * @param tester null to test no restores
     */
    public Archiver(
            Archive archive,
            NodeConnector connector,
            List<HostPort> nodes,
            String expectedId,
            SnapshotPolicy policy,
            @Nullable RestoreTester tester) {
        this.archive = archive;
        log = new LogArchiver(archive, expectedId);
        snapshots = new SnapshotArchiver(archive, log, this::awaitLog, policy, tester);
        this.tester = tester;
        feed = new ArchiveFeed(connector, this::position);
        nodes.forEach(feed::watch);
    }

    private ArchivePosition position() {
        return log.position().setOldestMillis(snapshots.oldestMillis()).build();
    }

    private void awaitLog(long index) throws IOException {
        try {
            while (log.head.index() < index) {
                long pauseMillis = RETRY_MILLIS;
                if (isOnce) { // no other thread advances the log
                    boolean isBehind = log.step(feed, millis());
                    pauseMillis = isBehind ? 0 : RETRY_MILLIS;
                }
                if (log.head.index() >= index) {
                    return;
                }
                if (awaitStop(pauseMillis)) {
                    throw new InterruptedIOException("the archiver is stopping");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ArchiverException e) {
            throw new IOException(e.getMessage(), e); // the next step of the log ends the archiver
        }
    }

    /**
     * Archives until {@link #stop}.
     *
     * @param isOnce whether to return once the archive has all that was acknowledged before this call
     * @param deadline how long failures may last at the start, or at any time with {@code isOnce}; null for no limit
     */
    public void run(boolean isOnce, @Nullable Duration deadline) throws ArchiverException, InterruptedException {
        this.isOnce = isOnce;
        if (!isOnce) {
            Daemons.start("dsfm-archive-snapshots", this::archiveSnapshots);
            if (tester != null) {
                Daemons.start("dsfm-archive-tests", () -> testRestores(tester));
            }
        }
        try (feed) {
            archiveLog(deadline);
            log.stop();
        } catch (IOException e) {
            LOG.warn("cannot give up the lease, so it will expire: {}", e.getMessage());
        } finally {
            stop();
        }
    }

    private void archiveLog(@Nullable Duration deadline) throws ArchiverException, InterruptedException {
        Outage outage = new Outage(millis());
        long dueMillis = millis() + RETRY_MILLIS;
        while (!awaitStop(dueMillis - millis())) {
            try {
                dueMillis = stepLog();
                if (isOnce && hasStarted && log.head.throughMillis() >= goalMillis) {
                    snapshots.step(feed, true);
                    if (snapshots.isRestorable()) {
                        return;
                    }
                }
                onSuccess(outage);
            } catch (IOException | GroupClientException | CompletionException e) {
                onFailure(e, outage, deadline);
                dueMillis = millis() + RETRY_MILLIS;
            }
        }
    }

    /** Returns when the next step is due. */
    private long stepLog() throws IOException, ArchiverException {
        long startMillis = millis();
        feed.leader()
                .ifPresent(leader ->
                        goalMillis = Math.min(goalMillis, leader.offer().getTimeMillis()));
        boolean isBehind = log.step(feed, startMillis);
        if (!log.isActive()) {
            return startMillis + RETRY_MILLIS; // a standby looks often, to take over quickly
        }
        hasStarted = true;
        return isBehind ? startMillis : startMillis + STEP_MILLIS;
    }

    private void onSuccess(Outage outage) {
        if (snapshots.isRestorable()) {
            restorableMillis = log.head.throughMillis();
        }
        if (outage.hasWarned()) {
            LOG.info("archiving works again: archive={}", archive);
        }
        outage.onSuccess(millis());
    }

    private void onFailure(Exception failure, Outage outage, @Nullable Duration deadline) throws ArchiverException {
        long nowMillis = millis();
        boolean mayGiveUp = isOnce || !hasStarted;
        if (mayGiveUp) {
            boolean isOverdue = deadline != null && outage.lengthMillis(nowMillis) > deadline.toMillis();
            requireRetriable(failure, isOverdue);
        }
        if (hasStarted) {
            errors.incrementAndGet();
        }
        if (outage.isWarningDue(nowMillis)) {
            outage.onWarned(nowMillis);
            LOG.warn("archiving failed, retrying: archive={}, {}", archive, DiskFault.describe(failure));
        }
    }

    private void requireRetriable(Exception failure, boolean isOverdue) throws ArchiverException {
        if (failure instanceof DamagedBackupException) {
            String remedy = "; run it with --snapshot to start a new restorable range";
            throw cannotArchive(Kind.DAMAGED, failure.getMessage() + remedy, failure);
        }
        if (failure.getCause() instanceof RefusedException refused
                && refused.reason() == RefusedException.Reason.NOT_PERMITTED) {
            throw cannotArchive(Kind.NOT_PERMITTED, String.valueOf(refused.getMessage()), failure);
        }
        if (isOverdue) {
            throw cannotArchive(Kind.UNREACHABLE, DiskFault.describe(failure), failure);
        }
        if (failure instanceof FileSystemException) { // how a store says that a retry is unlikely to help
            throw cannotArchive(Kind.FAILED, DiskFault.describe(failure), failure);
        }
    }

    private ArchiverException cannotArchive(Kind kind, String reason, Exception cause) {
        return new ArchiverException(kind, "cannot archive to " + archive + ": " + reason, cause);
    }

    private void archiveSnapshots() {
        try {
            for (long pauseMillis = RETRY_MILLIS; !awaitStop(pauseMillis); ) {
                try {
                    snapshots.step(feed, log.isActive());
                    pauseMillis = RETRY_MILLIS;
                } catch (IOException | RuntimeException e) {
                    errors.incrementAndGet();
                    pauseMillis = Math.min(SNAPSHOT_RETRY_MILLIS_MAX, 2 * pauseMillis + STEP_MILLIS);
                    LOG.warn("cannot add a snapshot or delete expired history, retrying: {}", DiskFault.describe(e));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void testRestores(RestoreTester periodic) {
        try {
            for (long pauseMillis = RETRY_MILLIS; !awaitStop(pauseMillis); ) {
                try {
                    if (log.isBound()) {
                        periodic.step(log.isActive() && snapshots.isRestorable());
                    }
                    pauseMillis = RETRY_MILLIS;
                } catch (IOException | ArchiverException | RuntimeException e) {
                    pauseMillis = TEST_RETRY_MILLIS;
                    if (stopped.getCount() > 0) {
                        errors.incrementAndGet();
                        LOG.warn("the archive is not known to be restorable: {}", DiskFault.describe(e));
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes {@link #run} return, and ends any test of a restore. */
    public void stop() {
        stopped.countDown();
        if (tester != null) {
            tester.stop();
        }
    }

    /** Describes the end of the archived log. */
    public String progress() {
        return "index=" + log.head.index() + ", through=" + Instant.ofEpochMilli(log.head.throughMillis());
    }

    public ArchiverStatus status() {
        long lagMillis = Math.max(0, System.currentTimeMillis() - restorableMillis);
        boolean isCurrent = snapshots.isRestorable() && lagMillis < LAG_MILLIS_MAX;
        return new ArchiverStatus(log.isActive(), isCurrent, lagMillis, log.gaps.get(), errors.get());
    }

    /** Pauses, and returns whether the archiver was stopped. */
    private boolean awaitStop(long pauseMillis) throws InterruptedException {
        return stopped.await(pauseMillis, TimeUnit.MILLISECONDS);
    }

    private static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
