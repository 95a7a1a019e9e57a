package io.dsfm.export;

import io.dsfm.export.ExportException.Reason;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.Lease;
import io.dsfm.ratis.stream.StreamResult;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty cycle of an exporter. It has no threads, clocks or I/O of its own.
 *
 * <pre>
 * CONNECTING -> ACTIVE      at the start, or after an error if the lease is still its own
 * CONNECTING -> STANDBY     another exporter took over during the error
 * STANDBY    -> ACTIVE      the lease was given up, or the checkpoint has not changed for the length of a lease
 * ACTIVE     -> STANDBY     it was fenced, or has lost the group, which the other exporter may still reach
 * any        -> CONNECTING  the sink failed
 * </pre>
 *
 * <p>Invariants: a subscription always starts after a position that the sink has confirmed under this exporter's fence.
 * The lease affects only who writes, never what is written.
 *
 * <p>Threading: the exporter's thread, except for {@link #status} and {@link #hasStarted}.
 */
final class ExportLoop {

    /** How long an active exporter keeps its lease without a leader and without results. */
    static final long ISOLATED_MILLIS = 10_000;

    /** How long an exporter that has started retries while the sink denies access. */
    static final long DENIED_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(Exporter.class);

    private static final int RENEWALS_PER_LEASE = 4;
    private static final long STEP_MILLIS = 100;
    private static final long STANDBY_MILLIS = 200;
    private static final long BACKOFF_MILLIS_MAX = 2_000;

    private final Feed feed;
    private final Sink sink;
    private final StreamOptions options;
    private final String id;
    private final long leaseMillis;
    private final Lease lease;
    private final Subscription subscription;
    private final VersionGate versions;
    private final HistoryCheck history = new HistoryCheck();
    private final Progress progress;

    private Role role = Role.CONNECTING;
    /** Whether the exporter has yet to take the lease that a new exporter takes from any other. */
    private volatile boolean isNew = true;
    /** Whether it was fenced since it was last active. The checkpoint may still name it, but the lease is lost. */
    private boolean isFenced;
    /** Whether its takeover failed, and no other exporter has written since. A sink that only reads is unavailable. */
    private boolean isTakeoverPending;
    /** The last checkpoint that was read or written; null until the sink has answered. */
    private @Nullable Checkpoint checkpoint;
    /** When a node last knew a leader, or sent a result. */
    private long contactMillis;

    /** Since when the sink has denied every attempt; null if it did not deny the last. */
    private @Nullable Long deniedMillis;

    private long backoffMillis;
    private long retryMillis;

    ExportLoop(Feed feed, Sink sink, StreamOptions options, @Nullable VersionCheck check, String id, long leaseMillis) {
        this.feed = feed;
        this.sink = sink;
        this.options = options;
        this.id = id;
        this.leaseMillis = leaseMillis;
        this.lease = new Lease(leaseMillis);
        this.subscription =
                new Subscription(feed, options.from(), leaseMillis / RENEWALS_PER_LEASE, this::otherHistory);
        this.versions = new VersionGate(check);
        this.progress = new Progress(feed, leaseMillis);
        this.contactMillis = feed.millis();
        this.retryMillis = feed.millis();
    }

    ExportStatus status() {
        return progress.status();
    }

    boolean hasStarted() {
        return !isNew;
    }

    /** Does one unit of work, and waits briefly if there is none. */
    void step() throws ExportException, InterruptedException {
        GroupView group = observe();
        try {
            if (role == Role.ACTIVE) {
                export(group);
            } else if (feed.millis() - retryMillis < 0) {
                feed.sleep(STEP_MILLIS);
            } else {
                awaitLease();
            }
        } catch (SinkException e) {
            onFailure(e);
        } catch (RuntimeException | Error e) {
            become(Role.CONNECTING); // a transaction may be open, so nothing more is written
            throw e;
        }
        progress.log();
    }

    /** Gives up the lease, so that a standby takes over immediately, and disconnects. */
    void stop() {
        try {
            if (role == Role.ACTIVE) {
                write(List.of(), "");
            }
        } catch (SinkException e) {
            LOG.warn("cannot give up the lease, so it will expire: {}", e.getMessage());
        } finally {
            become(Role.STOPPED);
            sink.disconnect();
        }
    }

    /** Checks the nodes' latest answers, and returns those of the exported group. */
    private GroupView observe() throws ExportException {
        if (feed.isTokenRefused()) {
            throw new ExportException(Reason.NOT_PERMITTED, "no node accepts the token: " + feed.lastFailure());
        }
        GroupView all = feed.view();
        Position position = position();
        String groupId = position == null || position.groupId().isEmpty() ? options.groupId() : position.groupId();
        if (!options.groupId().isEmpty() && !options.groupId().equals(groupId)) {
            throw otherHistory("the sink holds another group: groupId=" + groupId + ", expected: " + options.groupId());
        }
        GroupView own = all.of(options.group(), groupId);
        if (checkpoint != null) {
            String difference = history.difference(all, options.group(), groupId, sequence(), feed.millis());
            if (difference != null) {
                throw position == null
                        ? new ExportException(Reason.INVALID, "cannot start the export: " + difference)
                        : otherHistory(difference);
            }
            if (!history.isSuspicious()) {
                versions.onView(own);
            }
        }
        if (own.hasLeader()) {
            contactMillis = feed.millis();
        }
        progress.onGroup(own, history.unconfirmed());
        return own;
    }

    private void awaitLease() throws SinkException, ExportException, InterruptedException {
        Checkpoint read = progress.await(sink::read);
        if (isRenewedByAnother(read)) {
            isTakeoverPending = false;
        }
        if (role == Role.CONNECTING || !read.equals(checkpoint)) {
            lease.onRenewed(feed.millis());
        }
        onCheckpoint(read);
        GroupView group = observe(); // now with the position
        boolean isOwn = isNew || (!isFenced && read.owner().equals(id));
        boolean isFree = lease.isFree(read.owner(), feed.millis());
        // An exporter that could not export must not displace one that can.
        boolean isAble = versions.isKnown()
                && !history.isSuspicious()
                && (isNew ? group.mostAdvanced() != null : group.hasLeader());
        if (isAble && (isOwn || isFree)) {
            isTakeoverPending = true;
            onCheckpoint(progress.await(sink::fence));
            write(List.of(), id);
            isTakeoverPending = false;
            isNew = false;
            isFenced = false;
            contactMillis = feed.millis();
            become(Role.ACTIVE);
            LOG.info("this {} is active: sink={}, sequence={}", sink.holderName(), sink, sequence());
            return;
        }
        if (!isOwn && role != Role.STANDBY) {
            become(Role.STANDBY);
            LOG.info("this {} is the standby: sink={}", sink.holderName(), sink);
        }
        if (!isTakeoverPending) {
            onSinkWorks();
        }
        feed.sleep(isNew ? STEP_MILLIS : STANDBY_MILLIS);
    }

    /** A takeover that fails halfway may itself change the revision, but only while the exporter is connecting. */
    private boolean isRenewedByAnother(Checkpoint read) {
        if (checkpoint == null || read.owner().equals(id)) {
            return false;
        }
        if (role == Role.STANDBY) {
            return !read.equals(checkpoint);
        }
        return !read.owner().equals(checkpoint.owner());
    }

    private void export(GroupView group) throws SinkException, ExportException, InterruptedException {
        subscription.fill(position(), group, STEP_MILLIS);
        List<StreamResult> batch = subscription.upTo(versions.checkedSequence());
        if (!batch.isEmpty() && sink.isFull()) {
            batch = List.of();
            progress.onRole(role); // the group is not the cause of this wait
            feed.sleep(STEP_MILLIS);
        }
        long startMillis = feed.millis();
        if (!batch.isEmpty()) {
            write(batch, id);
            contactMillis = feed.millis();
            progress.onWritten(batch);
            subscription.onWritten(batch.size(), feed.millis() - startMillis);
            backoffMillis = 0;
        } else if (startMillis - contactMillis >= ISOLATED_MILLIS) {
            write(List.of(), "");
            become(Role.STANDBY);
            LOG.warn("gave up the lease, because the group is unreachable or has no leader: sink={}", sink);
        } else if (lease.ageMillis(startMillis) >= leaseMillis / RENEWALS_PER_LEASE) {
            write(List.of(), id);
            backoffMillis = 0;
        }
        if (backoffMillis == 0) {
            onSinkWorks();
        }
        if (subscription.lastSequence() > versions.checkedSequence()) {
            feed.refreshView();
            feed.sleep(STEP_MILLIS / 20);
        }
    }

    private void write(List<StreamResult> batch, String owner) throws SinkException {
        Position position = position();
        if (!batch.isEmpty()) {
            StreamResult last = batch.get(batch.size() - 1);
            position = new Position(feed.groupId(), last.sequence(), last.chainDigest());
        }
        Checkpoint next = new Checkpoint(position, owner, checkpoint == null ? 1 : checkpoint.revision() + 1);
        progress.await(() -> {
            sink.write(batch, next);
            return next;
        });
        lease.onRenewed(feed.millis());
        onCheckpoint(next);
    }

    private void onCheckpoint(Checkpoint confirmed) {
        checkpoint = confirmed;
        progress.onPosition(confirmed.position() == null ? 0 : sequence(), sequence());
    }

    private void onSinkWorks() {
        deniedMillis = null;
        progress.onSinkWorks();
    }

    private void onFailure(SinkException failure) throws ExportException {
        become(Role.CONNECTING);
        sink.disconnect();
        // A denial at the start is a wrong setting. A later one may be an expired token, or an outage of its issuer.
        if (isNew || !failure.isDenied()) {
            deniedMillis = null;
        } else if (deniedMillis == null) {
            deniedMillis = feed.millis();
        }
        boolean mayPass = deniedMillis != null && feed.millis() - deniedMillis < DENIED_MILLIS;
        if (failure.kind() == SinkException.Kind.PERMANENT && !mayPass) {
            throw new ExportException(Reason.SINK, String.valueOf(failure.getMessage()), failure);
        }
        if (failure.kind() == SinkException.Kind.FENCED) {
            isNew = false;
            isFenced = true;
            LOG.info("another {} has taken over: sink={}", sink.holderName(), sink);
            if (isTakeoverPending) {
                progress.onSinkProblem(
                        "this " + sink.holderName() + " was fenced, but no other has written yet: sink=" + sink);
            }
            return;
        }
        progress.onSinkError("the sink failed: sink=" + sink + ", " + failure.getMessage());
        backoffMillis = Math.min(BACKOFF_MILLIS_MAX, Math.max(STEP_MILLIS, 2 * backoffMillis));
        retryMillis = feed.millis() + backoffMillis;
    }

    private void become(Role next) {
        role = next;
        progress.onRole(next);
        subscription.close();
    }

    private @Nullable Position position() {
        return checkpoint == null ? null : checkpoint.position();
    }

    /** Returns the last sequence that needs no export. */
    private long sequence() {
        Position position = position();
        return position == null ? Math.max(0, options.from() - 1) : position.sequence();
    }

    private ExportException otherHistory(String difference) {
        return new ExportException(
                Reason.OTHER_HISTORY,
                "the group's history differs from the exported one, as after a restore from a backup: sink=" + sink
                        + ", position=" + sequence() + "; " + difference);
    }
}
