package io.dsfm.ratis.node.monitoring;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.NodeRebuild;
import io.dsfm.ratis.node.snapshot.RebuildBackoff;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Periodic maintenance: rebuilds a quarantined instance once there is a snapshot from after its failure, and
 * transfers leadership if no instance is trusted, or if all are stuck in an input that a follower has finished.
 *
 * <p>Threading: one thread; nothing blocks.
 */
public final class Housekeeping implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final Execution execution;
    private final NodeRebuild nodeRebuild;
    private final Snapshots snapshots;
    private final Leadership leadership;
    private final ToLongFunction<String> executedIndex;

    private long transferredNanos = System.nanoTime() - RETRY_NANOS;
    private int transfers;
    private final Map<Instance, RebuildBackoff> retries = new HashMap<>();
    private boolean isHangReported;
    private volatile boolean isSnapshotRequested;

    public Housekeeping(
            Execution execution,
            NodeRebuild nodeRebuild,
            Snapshots snapshots,
            Leadership leadership,
            ToLongFunction<String> executedIndex) {
        this.execution = execution;
        this.nodeRebuild = nodeRebuild;
        this.snapshots = snapshots;
        this.leadership = leadership;
        this.executedIndex = executedIndex;
    }

    @Override
    public void run() {
        for (Instance instance : execution.instances()) {
            if (instance.state() == State.STOPPED && mayRebuild(instance)) {
                rebuild(instance);
            }
        }
        nodeRebuild.tick();
        boolean isHung = execution.isHung();
        isHangReported &= isHung;
        MachineCall stuck = execution.stuckCall();
        if (execution.release().checkpoints().needsReplay() || execution.isLoading()) {
            // The others may be replaying too. But their snapshots need a leader that writes checkpoints.
            transferLeadership(node -> nodeRebuild.needsPeer() && executedIndex.applyAsLong(node) > 0);
        } else if (stuck != null && !execution.release().dissents().hasLostAll()) {
            // If no follower can finish the call either, the group needs this leader to decide about it.
            transferLeadership(node -> executedIndex.applyAsLong(node) >= stuck.index());
        } else if ((!execution.isFit() || execution.isRepairing()) && !awaitsSettledResult()) {
            // A node without a healthy instance reports index 0, and a caretaker gains nothing from another.
            // Before the first input, the healthy ones report 0 too.
            boolean isCaretaker = execution.release().dissents().hasLostAll()
                    || (execution.isStuck() && execution.feed().lastIndex() > 0);
            transferLeadership(node -> !isCaretaker || executedIndex.applyAsLong(node) > 0);
        } else if (isHung) {
            reportHang();
            // If only queries wait, the next leader's first entry shows whether it hangs too.
            long least =
                    Math.min(execution.executedOfLog() + 1, execution.feed().lastIndex());
            transferLeadership(node -> executedIndex.applyAsLong(node) >= least);
        }
    }

    private void reportHang() {
        if (!isHangReported) {
            isHangReported = true;
            Instance instance = execution.mostAdvanced();
            LOG.warn("instance makes no progress outside an input: instance={}", instance, instance.stack());
        }
    }

    /**
     * Whether no voter is known yet to have computed the operator's choice. Their last reports may predate it, and a transfer to
     * a node that cannot win would leave the group without a leader to pass on the log.
     */
    private boolean awaitsSettledResult() {
        long settled = execution.feed().decisions().settledSequence();
        // Read first: the release thread opens the dissent before it replaces this value.
        boolean isOpening = execution.instances().stream()
                .anyMatch(each -> each.life().unsoundThrough() == InstanceLife.DISSENTING);
        return settled > 0 && isOpening
                || execution.release().dissents().open().stream()
                        .anyMatch(each -> each.result().sequence() <= settled);
    }

    private boolean mayRebuild(Instance instance) {
        CheckpointAgent checkpoints = execution.release().checkpoints();
        return !execution.release().dissents().isOpen(instance)
                && !execution.isLoading()
                && !execution.isUnloaded()
                && !checkpoints.isContradicted()
                && !checkpoints.needsReplay();
    }

    private void rebuild(Instance instance) {
        if (!nodeRebuild.tryKeepEvidence()) {
            return;
        }
        long neededIndex = instance.life().unsoundThrough();
        switch (instance.life().need(nodeRebuild.ownIndex())) {
            case RESTORE -> instance.rebuild(neededIndex);
            case RETRY -> retry(instance, neededIndex);
            case LATER_STATE -> requestSnapshot(neededIndex);
            case NOTHING, VERDICT, VERSION -> {}
        }
    }

    private void retry(Instance instance, long neededIndex) {
        RebuildBackoff backoff = retries.computeIfAbsent(instance, key -> new RebuildBackoff());
        long nowNanos = System.nanoTime();
        if (backoff.isDue(nowNanos)) {
            backoff.onAttempt(nowNanos, nowNanos);
            if (instance.life().failures() > 1) {
                requestSnapshot(neededIndex); // the last one may be at fault
            }
            instance.rebuild(neededIndex);
        }
    }

    private void requestSnapshot(long neededIndex) {
        if (execution.isFit() && execution.feed().committed().index() >= neededIndex && !isSnapshotRequested) {
            isSnapshotRequested = true;
            snapshots.take().whenComplete((taken, failure) -> isSnapshotRequested = false);
        }
    }

    private void transferLeadership(Predicate<String> isSuitable) {
        long nowNanos = System.nanoTime();
        if (nowNanos - transferredNanos < RETRY_NANOS) {
            return;
        }
        List<String> successors = leadership.successors(TimeUnit.NANOSECONDS.toMillis(RETRY_NANOS)).stream()
                .filter(isSuitable)
                .filter(node -> !leadership.followers().isRestoring(node))
                .toList();
        if (!successors.isEmpty()) {
            transferredNanos = nowNanos;
            // Rotate, since the previous successor may be unhealthy too.
            String successor = successors.get(transfers++ % successors.size());
            String text = "this node has no healthy instance, transferring leadership: to=" + successor;
            warning.log(LOG, Level.WARN, "unfit", text);
            leadership.transferDespitePause(successor).exceptionally(failure -> {
                String why = "leadership transfer failed, will try another node: " + failure.getMessage();
                warning.log(LOG, Level.WARN, "transfer failed", why);
                return null;
            });
        }
    }
}
