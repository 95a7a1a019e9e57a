package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Watches whether a starting node gets through its own snapshot and log. It does not say whose fault a failure is.
 *
 * <p>Threading: the starting thread.
 *
 * @param restored completes once the node has restored its snapshot, or has given that up
 * @param instancesNeeded how many instances the node needs for a result
 */
public record StartWatch(
        Execution execution, SnapshotStore snapshots, CompletableFuture<?> restored, int instancesNeeded) {

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * Returns true if no instance restores the newest snapshot, or too few get through the log. The caller must then close the node.
     *
     * @param timeout the watch ends once the replay has made no progress for this long. That is no failure, because a call may only be slow
     */
    public boolean awaitFailure(Duration timeout, BooleanSupplier isStopping) {
        List<Instance> instances = execution.instances();
        long endIndex = execution.feed().lastIndex();
        long executed = 0;
        Headway headway = new Headway();
        for (; !isStopping.getAsBoolean(); LockSupport.parkNanos(CHECK_NANOS)) {
            boolean isRestored = restored.isDone();
            boolean isRefused = snapshots.isLatestRefused() && !snapshots.isLatestDamaged();
            if (restored.isCompletedExceptionally()
                    || isRefused
                    || instances.size() - count(Fault.Kind.THREW) < instancesNeeded) {
                return true;
            }
            long lastIndex = Math.min(endIndex, execution.feed().lastIndex());
            long finished = instances.stream()
                    .filter(each -> each.isTrusted() && each.progress().index() >= lastIndex)
                    .count();
            if (isRestored && finished >= instancesNeeded) {
                return false;
            }
            // Only the highest counts, because an instance that is rebuilt again and again gets nowhere.
            executed = Math.max(
                    executed,
                    instances.stream()
                            .mapToLong(each ->
                                    each.progress().sequence() + each.progress().index())
                            .sum());
            if (isRestored && headway.idleNanos(executed, System.nanoTime()) > timeout.toNanos()) {
                return false;
            }
        }
        return false;
    }

    private long count(Fault.Kind kind) {
        return execution.instances().stream()
                .map(instance -> instance.faults().current())
                .filter(fault -> fault != null && fault.kind() == kind)
                .count();
    }
}
