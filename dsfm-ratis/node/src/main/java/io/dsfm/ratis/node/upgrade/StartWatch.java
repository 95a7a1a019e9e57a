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
 * Watches whether a starting node gets through its own snapshot and log. It only reads, and does not say whose fault a failure is.
 *
 * <p>Threading: the starting thread.
 *
 * @param restored completes once the node has restored its snapshot, or has given that up
 * @param instancesNeeded how many instances the node needs for a result
 */
public record StartWatch(
        Execution execution, SnapshotStore snapshots, CompletableFuture<?> restored, int instancesNeeded) {

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    public enum Outcome {
        /** The node has executed its log, or is stopping. */
        STARTED,
        /** No instance has restored the newest snapshot, or too few get through the log. */
        FAILED,
        /** A state machine has not returned from a call. */
        HUNG
    }

    /** Waits for the outcome. The instances count as stuck once none has made progress for {@code timeout}. */
    public Outcome await(Duration timeout, BooleanSupplier isStopping) {
        List<Instance> instances = execution.instances();
        long endIndex = execution.feed().lastIndex();
        long stepsMax = 0;
        Headway headway = new Headway();
        while (!isStopping.getAsBoolean()) {
            boolean isRestored = restored.isDone();
            long healthy = instances.stream()
                    .filter(each -> !has(each, Fault.Kind.THREW))
                    .count();
            if (restored.isCompletedExceptionally()
                    || snapshots.isLatestRefused() && !snapshots.isLatestDamaged()
                    || healthy < instancesNeeded) {
                return Outcome.FAILED;
            }
            long lastIndex = Math.min(endIndex, execution.feed().lastIndex());
            long finished = instances.stream()
                    .filter(each -> each.isTrusted() && each.progress().index() >= lastIndex)
                    .count();
            if (isRestored && finished >= instancesNeeded) {
                return Outcome.STARTED;
            }
            // Only the highest counts, because an instance that is rebuilt again and again gets nowhere.
            long steps = instances.stream()
                    .mapToLong(each -> isRestored
                            ? each.progress().sequence() + each.progress().index()
                            : each.taskSteps())
                    .sum();
            stepsMax = isRestored ? Math.max(stepsMax, steps) : 0;
            if (headway.idleNanos(isRestored ? stepsMax : steps, System.nanoTime()) > timeout.toNanos()) {
                if (instances.stream().anyMatch(StartWatch::isHung)) {
                    return Outcome.HUNG;
                } else if (isRestored || instances.stream().anyMatch(Instance::isBusyWithTask)) {
                    return Outcome.FAILED;
                }
            }
            LockSupport.parkNanos(CHECK_NANOS);
        }
        return Outcome.STARTED;
    }

    private static boolean isHung(Instance instance) {
        boolean isRestoring = instance.isBusyWithTask() && Fault.isInApplication(instance.stack());
        return isRestoring || has(instance, Fault.Kind.STALLED);
    }

    private static boolean has(Instance instance, Fault.Kind kind) {
        Fault fault = instance.faults().current();
        return fault != null && fault.kind() == kind;
    }
}
