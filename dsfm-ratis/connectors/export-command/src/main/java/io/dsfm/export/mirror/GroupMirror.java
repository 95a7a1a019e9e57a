package io.dsfm.export.mirror;

import io.dsfm.export.ExportException;
import io.dsfm.export.ExportException.Reason;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.SinkException;
import io.dsfm.export.mirror.MirrorProgress.Part;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.RefusedException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Mirrors the rows of one group or shard, until it is stopped. While {@link LeaseKeeper} holds the lease, it
 * lets {@link MirrorWriter} commit a newer state twice a second. Otherwise it only watches both sides. After any failure
 * it starts from the position in the database.
 *
 * <p>Threading: one thread calls {@link #run}.
 */
final class GroupMirror {

    /** Each view makes the leader's engine copy the pages that are written while it is open. */
    private static final long INTERVAL_MILLIS = 500;

    /** The oldest libraries copy all rows to a file for each view. */
    private static final long TOO_OLD_MILLIS = 15_000;

    private final Shared shared;
    private final GroupViews views;
    private final MirrorProgress progress;
    private final Backoff backoff = new Backoff();

    /** Whether {@link MirrorRow#prepare} has run since the last failure or takeover. */
    private boolean isPrepared;

    /** Whether a step has succeeded with a role, so that the settings were right once. */
    private boolean hasWorked;

    /**
     * What the groups of a mirror have in common.
     *
     * @param id this exporter's id in the lease
     * @param databases the idle connections
     */
    record Shared(
            String name,
            String id,
            Selection selection,
            LeaseKeeper lease,
            BlockingQueue<Database> databases,
            CountDownLatch stopped) {}

    private interface Work<T> {
        T run(Database database, MirrorRow row) throws SinkException;
    }

    GroupMirror(Shared shared, GroupViews views, MirrorProgress progress) {
        this.shared = shared;
        this.views = views;
        this.progress = progress;
    }

    void run() throws ExportException, InterruptedException {
        try {
            long waitMillis = 0;
            while (!shared.stopped().await(waitMillis, TimeUnit.MILLISECONDS)) {
                waitMillis = step();
            }
        } finally {
            views.release();
            views.disconnect();
        }
    }

    private boolean isActive() {
        return shared.lease().role() == Role.ACTIVE && shared.stopped().getCount() > 0;
    }

    /** Returns the time until the next step. */
    private long step() throws ExportException, InterruptedException {
        long startMillis = MirrorProgress.nowMillis();
        try {
            Role role = shared.lease().role();
            if (role == Role.ACTIVE) {
                write();
            } else {
                watch();
            }
            hasWorked |= role != Role.CONNECTING;
            backoff.onSuccess();
            return Math.max(0, INTERVAL_MILLIS - (MirrorProgress.nowMillis() - startMillis));
        } catch (SinkException e) {
            onSinkFailure(e);
        } catch (GroupClientException e) {
            onGroupFailure(e);
        } catch (SourceIdentity.UnknownException e) {
            views.release();
            progress.onFailure(Part.GROUP, String.valueOf(e.getMessage()));
        } catch (GroupViews.TooOldException e) {
            if (!hasWorked) {
                throw new ExportException(Reason.INVALID, views.source.label() + e.getMessage());
            }
            progress.onFailure(Part.GROUP, String.valueOf(e.getMessage()));
            isPrepared = false;
            return TOO_OLD_MILLIS;
        } catch (IllegalArgumentException e) {
            throw new ExportException(Reason.INVALID, views.source.label() + e.getMessage(), e);
        }
        isPrepared = false;
        return backoff.nextWaitMillis();
    }

    private void write() throws SinkException, InterruptedException {
        if (!isPrepared) {
            // The group is asked first, so that its outage ends before a long copy, and not after it.
            Origin origin = compare();
            isPrepared = withDatabase((database, row) -> {
                database.begin();
                row.prepare(origin);
                database.commit();
                return true;
            });
        }
        withDatabase((database, row) -> {
            new MirrorWriter(database, row, views, progress, shared.name(), this::isActive).advance();
            return true;
        });
        views.release();
        progress.onWorks(Part.TABLES);
    }

    /** Finds out whether this exporter could take over, and how far the active one is behind. */
    private void watch() throws SinkException, InterruptedException {
        isPrepared = false;
        compare();
        progress.onWorks(Part.TABLES);
    }

    /** Checks the group against the stored position. It holds no connection while it waits for a group that is down. */
    private Origin compare() throws SinkException, InterruptedException {
        MirrorRow.Position stored = withDatabase((database, row) -> {
            database.begin();
            row.hasLeaseTable(); // throws before this exporter can take another schema's lease
            MirrorRow.Position position = row.read();
            database.commit();
            return position;
        });
        GroupViews.View view = views.next();
        views.release();
        views.identity.requireSuccessor(stored, view);
        progress.onCompared(stored.isOfAnotherGroup(view.tables().groupId()));
        progress.onWorks(Part.GROUP);
        progress.onPosition(stored.sequence());
        return view.origin();
    }

    private <T> T withDatabase(Work<T> work) throws SinkException, InterruptedException {
        Database database = shared.databases().take();
        try {
            return work.run(
                    database, new MirrorRow(database, views.source, shared.selection(), shared.name(), shared.id()));
        } catch (SinkException | RuntimeException | Error e) {
            database.disconnect();
            throw e;
        } finally {
            shared.databases().add(database);
        }
    }

    private void onSinkFailure(SinkException failure) throws ExportException {
        views.release();
        if (backoff.isFinal(failure, hasWorked)) {
            throw new ExportException(Reason.SINK, views.source.label() + failure.getMessage(), failure);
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
                throw new ExportException(Reason.NOT_PERMITTED, views.source.label() + message);
            }
            if (refused.reason() == RefusedException.Reason.INVALID && !hasWorked) {
                throw new ExportException(Reason.INVALID, views.source.label() + message);
            }
        }
        progress.onFailure(Part.GROUP, "the group is unavailable: " + message);
    }
}
