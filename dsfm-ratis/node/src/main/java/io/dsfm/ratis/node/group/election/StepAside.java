package io.dsfm.ratis.node.group.election;

import io.dsfm.ratis.node.group.membership.FollowerTracker;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.support.thread.Daemons;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up leadership while this node's disk is blocked. This node cannot store a vote, so it stays in office unless a
 * majority of the voters have just reported a working disk. Leadership therefore does not circle if all disks are slow.
 *
 * <p>It tries a transfer first. That is impossible while the leader's first entry or a membership change waits for the
 * disk, or while a blocked thread holds Ratis's lock. The leader then falls silent, and the followers hold an election.
 *
 * <p>Threading: {@link #run} on the thread of the {@link DiskWatch}, because the tick thread may be blocked on the disk.
 */
public final class StepAside implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StepAside.class);
    private static final long TRANSFER_MILLIS = 750;
    private static final long NO_TERM = -1;

    /** For the steps that may block, which even logging can. */
    private static final Executor NEW_THREAD = task -> Daemons.start("step-aside", task);

    private final DiskWatch disk;
    private final Leadership leadership;
    private final Raft log;
    private final FollowerTracker followers;

    /** The term whose leadership this node is giving up, or has given up. */
    private volatile long endingTerm = NO_TERM;

    public StepAside(DiskWatch disk, Leadership leadership) {
        this.disk = disk;
        this.leadership = leadership;
        this.log = leadership.log();
        this.followers = leadership.followers();
    }

    @Override
    public void run() {
        long term = log.term();
        if (term != endingTerm) {
            successor().ifPresent(node -> transfer(node, term));
        }
    }

    /** Returns the node that should take over, or nothing if this node should stay as it is. */
    private Optional<String> successor() {
        if (!disk.isBlocked() || !log.isLeader()) {
            return Optional.empty();
        }
        long nowNanos = System.nanoTime();
        List<String> voters = leadership.members().voters();
        List<String> working = voters.stream()
                .filter(node -> followers.hasWorkingDisk(node, nowNanos))
                .toList();
        if (working.size() <= voters.size() / 2) {
            return Optional.empty();
        }
        return followers.inOrder(working).stream()
                .filter(node -> followers.whyNot(node) == null)
                .findFirst();
    }

    private void transfer(String node, long term) {
        endingTerm = term;
        CompletableFuture<Void> unused = CompletableFuture.supplyAsync(() -> startTransfer(node), NEW_THREAD)
                .thenCompose(transferred -> transferred)
                .orTimeout(TRANSFER_MILLIS, TimeUnit.MILLISECONDS)
                .whenCompleteAsync((done, failure) -> afterTransfer(term), NEW_THREAD);
    }

    private CompletableFuture<Void> startTransfer(String node) {
        LOG.warn("this node's disk does not work, transferring leadership: to={}", node);
        return leadership.transfer(node, TRANSFER_MILLIS);
    }

    /** The transfer's outcome says little, because a node that cannot store the next term never learns its leader. */
    private void afterTransfer(long term) {
        if (log.term() == term && successor().isPresent()) {
            log.elections().fallSilent(term);
            LOG.warn("leadership was not transferred, leaving it to an election: term={}", term);
        } else {
            endingTerm = NO_TERM;
        }
    }
}
