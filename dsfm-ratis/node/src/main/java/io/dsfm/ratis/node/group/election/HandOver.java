package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.support.disk.DiskWatch;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership while this node works, but it is full or its disk is slow. A majority of the voters must be
 * clearly better off, so leadership never circles. For a disk that hangs, see {@link StepAside}.
 *
 * <p>Threading: the tick thread.
 */
public final class HandOver {

    private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);

    /** Another disk is clearly faster by this factor. */
    private static final int FASTER = 4;

    /** How long a disk must be slow. It also spaces the attempts. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Leadership leadership;
    private final FollowerTracker followers;
    private final DiskWatch disk;
    private final Predicate<String> isFull;

    /** When this node last had no reason to hand over, or no better voters. */
    private long contentNanos = System.nanoTime();

    private long attemptedNanos = contentNanos - LASTING_NANOS;

    /** {@code isFull} tells whether a member's heap or disk is full. */
    public HandOver(Leadership leadership, DiskWatch disk, Predicate<String> isFull) {
        this.leadership = leadership;
        this.followers = leadership.followers();
        this.disk = disk;
        this.isFull = isFull;
    }

    /** Runs on each slow tick. */
    public void tick() {
        long nowNanos = System.nanoTime();
        boolean lacksRoom = isFull.test(leadership.log().self());
        boolean hasReason = lacksRoom || disk.syncMillis() >= DiskWatch.SLOW_SYNC_MILLIS;
        List<String> better = hasReason && leadership.log().isLeaderReady() ? better(lacksRoom, nowNanos) : List.of();
        List<String> voters = leadership.members().voters();
        // A full leader refuses all calls, so a voter with room counts even if it could not lead right now.
        long betterOff = lacksRoom ? voters.stream().filter(isFull.negate()).count() : better.size();
        if (better.isEmpty() || betterOff <= voters.size() / 2) {
            contentNanos = nowNanos;
        } else if (nowNanos - attemptedNanos >= LASTING_NANOS
                && (lacksRoom || nowNanos - contentNanos >= LASTING_NANOS)) {
            attemptedNanos = nowNanos;
            transfer(
                    better.get(0),
                    lacksRoom ? (disk.lacksSpace() ? "disk is nearly full" : "heap is full") : "disk is slow");
        }
    }

    private List<String> better(boolean lacksRoom, long nowNanos) {
        return followers.inOrder(leadership.members().voters()).stream()
                .filter(node -> followers.hasWorkingDisk(node, nowNanos) && followers.whyNot(node) == null)
                .filter(node ->
                        !isFull.test(node) && !node.equals(leadership.log().self()))
                .filter(node -> lacksRoom || isClearlySlower(disk.syncMillis(), followers.syncMillis(node)))
                .toList();
    }

    /** Whether a leader with the first time per fsync would hand over to nodes with the second, which is 0 if it is unknown. */
    static boolean isClearlySlower(long millis, long otherMillis) {
        return millis >= DiskWatch.SLOW_SYNC_MILLIS && otherMillis > 0 && millis >= FASTER * otherMillis;
    }

    private void transfer(String node, String reason) {
        LOG.warn("this node's {}, transferring leadership: to={}", reason, node);
        leadership.transfer(node).exceptionally(failure -> {
            LOG.warn("could not transfer leadership, will retry: {}", failure.getMessage());
            return null;
        });
    }

    /** Whether the node would hand over again if this one gave it the leadership. */
    public boolean isWorseOff(String node) {
        return isClearlySlower(followers.syncMillis(node), disk.syncMillis() + 1)
                || (isFull.test(node) && !isFull.test(leadership.log().self()));
    }
}
