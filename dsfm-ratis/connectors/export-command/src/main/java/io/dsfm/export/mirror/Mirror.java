package io.dsfm.export.mirror;

import io.dsfm.export.ExportException;
import io.dsfm.export.ExportException.Reason;
import io.dsfm.export.ExportStatus;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.JdbcSink;
import io.dsfm.export.mirror.MirrorProgress.Part;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.RefusedException;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps PostgreSQL tables equal to a service's tables, until it is stopped. While {@link LeaseKeeper} holds the lease, it
 * lets {@link MirrorWriter} commit a newer state twice a second. Otherwise it only watches both sides. After any failure
 * it starts from the position in the database.
 *
 * <p>Threading: one thread calls {@link #run}. Any thread may call the other methods.
 */
public final class Mirror {

    /** Each view makes the leader's engine copy the pages that are written while it is open. */
    private static final long INTERVAL_MILLIS = 500;

    /** The oldest libraries copy all rows to a file for each view. */
    private static final long TOO_OLD_MILLIS = 15_000;

    private final String name;
    private final MirrorProgress progress = new MirrorProgress();
    private final Backoff backoff = new Backoff();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Database database;
    private final MirrorRow row;
    private final GroupViews views;
    private final MirrorWriter writer;
    private final LeaseKeeper lease;

    /** Whether {@link MirrorRow#prepare} has run since the last failure or takeover. */
    private boolean isPrepared;

    /** Whether a step has succeeded with a role, so that the settings were right once. */
    private boolean hasWorked;

    /**
     * Creates a mirror without connecting. Throws {@link IllegalArgumentException} for an invalid name.
     *
     * @param group returns options with a new client id
     * @param password returns the text to remove from the driver's messages
     */
    public Mirror(
            Supplier<ClientOptions> group,
            JdbcSink.Connector connector,
            Supplier<String> password,
            String name,
            Selection selection) {
        String id = UUID.randomUUID().toString();
        JdbcSink leaseSink = JdbcSink.builder(connector)
                .name(name)
                .redactCurrent(password)
                .readModel(LeaseKeeper.MODEL, (connection, results) -> {});
        this.name = name;
        this.lease = new LeaseKeeper(leaseSink, id, progress, finished);
        this.database = new Database(connector, password);
        this.row = new MirrorRow(database, name, id);
        this.views = new GroupViews(group, selection, progress);
        this.writer = new MirrorWriter(database, row, views, progress, name, this::isActive);
    }

    /**
     * Mirrors until {@link #stop} is called.
     *
     * @throws ExportException if the mirror cannot continue without an operator
     */
    public void run() throws ExportException, InterruptedException {
        Thread keeper = new Thread(lease, "dsfm-mirror-lease");
        keeper.setDaemon(true);
        keeper.start();
        try {
            long waitMillis = 0;
            while (!stopped.await(waitMillis, TimeUnit.MILLISECONDS)) {
                requireLeaseKeeper();
                waitMillis = step();
            }
        } finally {
            database.disconnect(); // first, so that a successor finds no lock
            finished.countDown();
            views.release();
            views.disconnect();
            keeper.join();
        }
    }

    /** Makes {@link #run} roll back, give up the lease and return. Does not wait for that. */
    public void stop() {
        stopped.countDown();
    }

    /** Whether the mirror has reached both the database and the group. */
    public boolean hasStarted() {
        return lease.role() != Role.CONNECTING;
    }

    /** Returns the current state. Its events are the rows that this exporter has written. */
    public ExportStatus status() {
        return progress.status(lease.role());
    }

    @Override
    public String toString() {
        return "dsfm_mirror/" + name;
    }

    private boolean isActive() {
        return lease.role() == Role.ACTIVE && stopped.getCount() > 0;
    }

    private void requireLeaseKeeper() throws ExportException {
        Throwable failure = lease.failure();
        if (failure instanceof SinkException) {
            throw new ExportException(Reason.SINK, String.valueOf(failure.getMessage()), failure);
        }
        if (failure != null) {
            throw new IllegalStateException("the lease's thread failed", failure);
        }
    }

    /** Returns the time until the next step. */
    private long step() throws ExportException {
        long startMillis = MirrorProgress.nowMillis();
        try {
            Role role = lease.role();
            if (role == Role.ACTIVE) {
                write();
            } else {
                watch();
            }
            hasWorked |= role != Role.CONNECTING;
            backoff.onSuccess();
            return Math.max(0, INTERVAL_MILLIS - (MirrorProgress.nowMillis() - startMillis));
        } catch (SinkException e) {
            abandon();
            onSinkFailure(e);
        } catch (GroupClientException e) {
            abandon();
            onGroupFailure(e);
        } catch (GroupViews.TooOldException e) {
            abandon();
            if (!hasWorked) {
                throw new ExportException(Reason.INVALID, String.valueOf(e.getMessage()));
            }
            progress.onFailure(Part.GROUP, String.valueOf(e.getMessage()));
            return TOO_OLD_MILLIS;
        } catch (IllegalArgumentException e) {
            throw new ExportException(Reason.INVALID, String.valueOf(e.getMessage()), e);
        }
        return backoff.nextWaitMillis();
    }

    private void write() throws SinkException {
        if (!isPrepared) {
            // The group is asked first, so that its outage ends before a long copy, and not after it.
            views.next();
            views.release();
            progress.onWorks(Part.GROUP);
            database.begin();
            row.prepare();
            database.commit();
            isPrepared = true;
        }
        writer.advance();
        views.release();
        progress.onWorks(Part.TABLES);
    }

    /** Finds out whether this exporter could take over, and how far the active one is behind. */
    private void watch() throws SinkException {
        isPrepared = false;
        views.next();
        views.release();
        progress.onWorks(Part.GROUP);
        database.begin();
        row.hasLeaseTable(); // throws before this exporter can take another schema's lease
        progress.onPosition(row.sequence());
        database.commit();
        progress.onWorks(Part.TABLES);
    }

    private void abandon() {
        isPrepared = false;
        database.disconnect();
    }

    private void onSinkFailure(SinkException failure) throws ExportException {
        views.release();
        if (backoff.isFinal(failure, hasWorked)) {
            throw new ExportException(Reason.SINK, String.valueOf(failure.getMessage()), failure);
        }
        if (failure.kind() != SinkException.Kind.FENCED) {
            progress.onFailure(Part.TABLES, "the sink failed: " + failure.getMessage());
        }
    }

    private void onGroupFailure(GroupClientException failure) throws ExportException {
        boolean isSilent =
                failure instanceof RefusedException late && late.reason() == RefusedException.Reason.DEADLINE;
        if (!isSilent) {
            views.release(); // the leader allows only a few
        }
        views.disconnect();
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof RefusedException refused) {
            if (refused.reason() == RefusedException.Reason.NOT_PERMITTED && backoff.isDenialFinal(hasWorked)) {
                throw new ExportException(Reason.NOT_PERMITTED, message);
            }
            if (refused.reason() == RefusedException.Reason.INVALID && !hasWorked) {
                throw new ExportException(Reason.INVALID, message);
            }
        }
        progress.onFailure(Part.GROUP, "the group is unavailable: " + message);
    }
}
