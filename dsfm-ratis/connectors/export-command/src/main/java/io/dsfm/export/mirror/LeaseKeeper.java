package io.dsfm.export.mirror;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.mirror.MirrorProgress.Part;
import io.dsfm.ratis.stream.Lease;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes and renews the exporter's lease. It has its own thread and connection, because a copy is one long transaction.
 *
 * <pre>
 * CONNECTING -> ACTIVE   once both sides have answered: a new exporter takes the lease from any other
 * ACTIVE     -> STANDBY  another exporter has taken the lease, or this one has lost the group
 * STANDBY    -> ACTIVE   the lease was given up, or has not been renewed
 * </pre>
 *
 * <p>One lease covers all shards, so that all are written with the same options. One reachable shard suffices to hold it.
 *
 * <p>An active exporter stays so while the database fails, so that a lost renewal does not end a copy.
 *
 * <p>Threading: its own thread, except for the accessors.
 */
final class LeaseKeeper implements Runnable {

    /** The name of a read model without contents. Only its position table exists. */
    static final String MODEL = "dsfm_lease";

    static final String TABLE = MODEL + "_position";

    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    private static final long LEASE_MILLIS = 4_000;
    private static final long RENEWAL_MILLIS = 1_000;
    private static final long STEP_MILLIS = 200;

    /** How long an active exporter keeps its lease without the group, which a standby may still reach. */
    private static final long ISOLATED_MILLIS = 10_000;

    /** How long a new exporter waits for the remaining shards, so that it finds a wrong address before it writes. */
    private static final long GRACE_MILLIS = 3_000;

    /** The exporter of a lost group gives up its lease within this time, which includes the deadline of its last request. */
    static final long RESIGNATION_MILLIS = 10_000 + ISOLATED_MILLIS + LEASE_MILLIS;

    private final Sink sink;
    private final String id;
    private final List<MirrorProgress> groups;
    private final CountDownLatch stopped;
    private final long resignationMillis;
    private final Lease lease = new Lease(LEASE_MILLIS);
    private final Backoff backoff = new Backoff();

    private volatile Role role = Role.CONNECTING;
    private volatile @Nullable Throwable failure;

    /** The last checkpoint that was read or written; null after an error. */
    private @Nullable Checkpoint checkpoint;

    /** When a group could first be mirrored. */
    private @Nullable Long ableMillis;

    /** Runs until the latch opens, and then gives up the lease. */
    LeaseKeeper(Sink sink, String id, List<MirrorProgress> groups, CountDownLatch stopped, long resignationMillis) {
        this.sink = sink;
        this.id = id;
        this.groups = groups;
        this.stopped = stopped;
        this.resignationMillis = resignationMillis;
    }

    Role role() {
        return role;
    }

    /** Returns what has ended this thread early, if anything. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    @Override
    public void run() {
        try {
            long waitMillis = 0;
            while (!stopped.await(waitMillis, TimeUnit.MILLISECONDS)) {
                waitMillis = step();
            }
            if (role == Role.ACTIVE && checkpoint != null) {
                write(checkpoint, "");
            }
        } catch (SinkException | InterruptedException | RuntimeException | Error e) {
            failure = e;
        } finally {
            role = Role.STOPPED;
            sink.disconnect();
        }
    }

    /** Returns the time until the next step. */
    private long step() throws SinkException {
        try {
            if (role == Role.ACTIVE && checkpoint != null) {
                renew(checkpoint);
            } else {
                await();
            }
            backoff.onSuccess();
            groups.forEach(group -> group.onWorks(Part.LEASE));
            return STEP_MILLIS;
        } catch (SinkException e) {
            sink.disconnect();
            checkpoint = null;
            if (backoff.isFinal(e, role != Role.CONNECTING)) {
                throw e;
            }
            if (e.kind() == SinkException.Kind.FENCED) {
                becomeStandby();
            } else {
                groups.forEach(group -> group.onFailure(Part.LEASE, "the sink failed: " + e.getMessage()));
            }
            return backoff.nextWaitMillis();
        }
    }

    private void renew(Checkpoint own) throws SinkException {
        if (groups.stream().allMatch(group -> group.outageMillis(Part.GROUP) >= ISOLATED_MILLIS)) {
            write(own, "");
            LOG.warn("gave up the lease, because the group is unavailable");
            becomeStandby();
        } else if (lease.ageMillis(MirrorProgress.nowMillis()) >= RENEWAL_MILLIS) {
            write(own, id);
        }
    }

    private void await() throws SinkException {
        Checkpoint read = sink.read();
        if (!read.equals(checkpoint)) {
            lease.onRenewed(MirrorProgress.nowMillis());
        }
        checkpoint = read;
        boolean isOwn =
                role == Role.CONNECTING || (role == Role.ACTIVE && read.owner().equals(id));
        boolean isFree = lease.isFree(read.owner(), MirrorProgress.nowMillis());
        // An exporter that could not mirror, as with a misspelled table, must not displace one that can.
        boolean isAble = canMirror();
        if (isAble && role == Role.CONNECTING && !isFree && groups.stream().anyMatch(MirrorProgress::replacesGroup)) {
            refuseIfStillHeld();
        } else if ((isOwn || isFree) && isAble) {
            write(sink.fence(), id);
            if (role != Role.ACTIVE) {
                role = Role.ACTIVE;
                LOG.info("this exporter is active");
            }
        } else if (role == Role.ACTIVE) {
            becomeStandby();
        }
    }

    private boolean canMirror() {
        long able = groups.stream().filter(MirrorProgress::canMirror).count();
        return able > 0 && (millisSinceAble() >= GRACE_MILLIS || able == groups.size() || role != Role.CONNECTING);
    }

    /** Counts from the first call. */
    private long millisSinceAble() {
        if (ableMillis == null) {
            ableMillis = MirrorProgress.nowMillis();
        }
        return MirrorProgress.nowMillis() - ableMillis;
    }

    /** A restored group must not replace a group that is still mirrored, as it would in a restore drill. */
    private void refuseIfStillHeld() throws SinkException {
        groups.stream()
                .filter(MirrorProgress::replacesGroup)
                .forEach(group ->
                        group.warnOnce("the tables hold another group; waiting for its exporter to give up the lease"));
        if (millisSinceAble() >= resignationMillis) {
            throw new SinkException(
                    SinkException.Kind.PERMANENT,
                    "the tables hold another group, whose exporter is still active; use another schema or,"
                            + " if this restored group replaces that group, stop the other exporters first");
        }
    }

    private void write(Checkpoint previous, String owner) throws SinkException {
        Checkpoint next = new Checkpoint(null, owner, previous.revision() + 1);
        sink.write(List.of(), next);
        checkpoint = next;
        lease.onRenewed(MirrorProgress.nowMillis());
    }

    private void becomeStandby() {
        if (role != Role.STANDBY) {
            role = Role.STANDBY;
            LOG.info("this exporter is the standby");
        }
    }
}
