package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.MetricsPage;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.network.http.HttpReply;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.time.Instant;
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
final class Archiver {

    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final long STEP_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 250;
    private static final long SNAPSHOT_RETRY_MILLIS_MAX = 300_000;
    private static final long WARN_MILLIS = 30_000;
    /** Failures that last less than this, such as an election, are not logged. */
    private static final long QUIET_MILLIS = 3_000;

    private final Archive archive;
    private final LogArchiver log;
    private final SnapshotArchiver snapshots;
    private final @Nullable RestoreTester tester;
    private final ArchiveFeed feed;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicLong errors = new AtomicLong();
    /** The last time to which the archive was known to restore. */
    private volatile long restorableMillis = System.currentTimeMillis();

    /** Whether one thread does all the work, because the archiver ends when it has caught up. */
    private volatile boolean isSingleThreaded;

    Archiver(
            Archive archive,
            GroupOptions group,
            SnapshotArchiver.Policy policy,
            boolean isSnapshotForced,
            @Nullable RestoreTester tester)
            throws ConfigException {
        this.archive = archive;
        log = new LogArchiver(archive, group.groupId());
        snapshots = new SnapshotArchiver(archive, log, this::awaitLog, policy, isSnapshotForced);
        this.tester = tester;
        feed = new ArchiveFeed(group.connector(), this::position);
        group.nodes().forEach(node -> feed.watch(node.address()));
    }

    private ArchivePosition position() {
        return log.position().setOldestMillis(snapshots.oldestMillis()).build();
    }

    private void awaitLog(long index) throws IOException {
        try {
            while (log.head.index() < index) {
                boolean isBehind = isSingleThreaded && log.step(feed, millis());
                if (log.head.index() < index && stopped.await(isBehind ? 0 : RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                    throw new InterruptedIOException("the archiver is stopping");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (CommandException e) {
            throw new IOException(e.getMessage(), e); // the next step of the log ends the archiver
        }
    }

    /**
     * Archives until {@link #stop}.
     *
     * @param isOnce whether to return once the archive has all that was acknowledged before this call
     * @param deadline how long failures may last at the start, or at any time with {@code isOnce}; null for no limit
     */
    void run(boolean isOnce, @Nullable Duration deadline) throws CommandException, InterruptedException {
        isSingleThreaded = isOnce;
        if (!isOnce) {
            Daemons.start("dsfm-archive-snapshots", this::archiveSnapshots);
            if (tester != null) {
                Daemons.start("dsfm-archive-tests", () -> testRestores(tester));
            }
        }
        long goalMillis = Long.MAX_VALUE;
        long workedMillis = millis();
        long warnMillis = workedMillis + QUIET_MILLIS;
        boolean hasStarted = false;
        try (feed) {
            for (long dueMillis = millis() + RETRY_MILLIS;
                    !stopped.await(dueMillis - millis(), TimeUnit.MILLISECONDS); ) {
                try {
                    long startMillis = millis();
                    goalMillis = Math.min(
                            goalMillis,
                            feed.leader()
                                    .map(node -> node.offer().getTimeMillis())
                                    .orElse(goalMillis));
                    boolean isBehind = log.step(feed, startMillis);
                    dueMillis = startMillis + (!log.isActive ? RETRY_MILLIS : isBehind ? 0 : STEP_MILLIS);
                    hasStarted |= log.isActive;
                    if (isOnce && hasStarted && log.head.throughMillis() >= goalMillis) {
                        snapshots.step(feed, true);
                        if (snapshots.isRestorable()) {
                            break;
                        }
                    }
                    restorableMillis = snapshots.isRestorable() ? log.head.throughMillis() : restorableMillis;
                    if (warnMillis - workedMillis > QUIET_MILLIS) {
                        LOG.info("archiving works again: archive={}", archive);
                    }
                    workedMillis = millis();
                    warnMillis = workedMillis + QUIET_MILLIS;
                } catch (IOException | GroupClientException | CompletionException e) {
                    if (isOnce || !hasStarted) {
                        requireRetriable(e, deadline != null && millis() - workedMillis > deadline.toMillis());
                    }
                    errors.addAndGet(hasStarted ? 1 : 0);
                    dueMillis = millis() + RETRY_MILLIS;
                    if (millis() - warnMillis >= 0) {
                        warnMillis = millis() + WARN_MILLIS;
                        LOG.warn("archiving failed, retrying: archive={}, {}", archive, FailureReport.describe(e));
                    }
                }
            }
            log.stop();
        } catch (IOException e) {
            LOG.warn("cannot give up the lease, so it will expire: {}", e.getMessage());
        } finally {
            stop();
        }
    }

    private void requireRetriable(Exception failure, boolean isOverdue) throws CommandException {
        if (failure instanceof DamagedBackupException) {
            throw new CommandException(
                    ExitCode.DAMAGED_DATA,
                    "cannot archive to " + archive + ": " + failure.getMessage()
                            + "; run it with --snapshot to start a new restorable range",
                    failure);
        }
        boolean isDenied = failure.getCause() instanceof RefusedException refused
                && refused.reason() == RefusedException.Reason.NOT_PERMITTED;
        if (isDenied || isOverdue || failure instanceof FileSystemException) {
            throw new CommandException(
                    isDenied ? ExitCode.NOT_PERMITTED : isOverdue ? ExitCode.UNREACHABLE : ExitCode.FAILED,
                    "cannot archive to " + archive + ": "
                            + (isDenied ? failure.getCause().getMessage() : FailureReport.describe(failure)),
                    failure);
        }
    }

    private void archiveSnapshots() {
        try {
            for (long pauseMillis = RETRY_MILLIS; !stopped.await(pauseMillis, TimeUnit.MILLISECONDS); ) {
                try {
                    snapshots.step(feed, log.isActive);
                    pauseMillis = RETRY_MILLIS;
                } catch (IOException | RuntimeException e) {
                    errors.incrementAndGet();
                    pauseMillis = Math.min(SNAPSHOT_RETRY_MILLIS_MAX, 2 * pauseMillis + STEP_MILLIS);
                    LOG.warn(
                            "cannot add a snapshot or delete expired history, retrying: {}", FailureReport.describe(e));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void testRestores(RestoreTester periodic) {
        try {
            for (long pauseMillis = RETRY_MILLIS; !stopped.await(pauseMillis, TimeUnit.MILLISECONDS); ) {
                try {
                    if (!log.groupId.isEmpty()) {
                        periodic.step(log.isActive && snapshots.isRestorable());
                    }
                    pauseMillis = RETRY_MILLIS;
                } catch (IOException | CommandException | RuntimeException e) {
                    pauseMillis = WARN_MILLIS;
                    if (stopped.getCount() > 0) {
                        errors.incrementAndGet();
                        LOG.warn("the archive is not known to be restorable: {}", FailureReport.describe(e));
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void stop() {
        stopped.countDown();
        if (tester != null) {
            tester.stop();
        }
    }

    String progress() {
        return "index=" + log.head.index() + ", through=" + Instant.ofEpochMilli(log.head.throughMillis());
    }

    HttpReply readiness() {
        boolean isReady = snapshots.isRestorable() && System.currentTimeMillis() - restorableMillis < WARN_MILLIS;
        return HttpReply.text(
                isReady ? 200 : 503, !isReady ? "the archive lags; see the log" : log.isActive ? "active" : "standby");
    }

    String metrics() {
        long nowMillis = System.currentTimeMillis();
        MetricsPage page = new MetricsPage("dsfm_archive_", "archive", archive.toString())
                .add("active", "1 if this archiver holds the lease.", log.isActive ? 1 : 0)
                .add(
                        "lag_seconds",
                        "Age of the last moment that can be restored.",
                        Math.max(0, nowMillis - restorableMillis) / 1e3)
                .add("gaps_total", "Times that this archiver started again from a snapshot.", log.gaps.get())
                .add("errors_total", "Failed attempts to archive.", errors.get());
        if (tester != null) {
            page.add("restore_test_age_seconds", "Age of the last successful test of a restore.", tester.ageSeconds());
            page.add(
                    "restore_test_interval_seconds",
                    "The interval between tests of a restore.",
                    tester.interval().toMillis() / 1e3);
        }
        return page.toString();
    }

    private static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
