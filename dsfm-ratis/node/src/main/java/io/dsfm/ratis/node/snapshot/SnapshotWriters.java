package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which instances have failed or hung in a snapshot, so that the next attempt uses another.
 *
 * <p>Threading: any thread.
 */
final class SnapshotWriters {
    private final Execution execution;

    /** By instance: when it was last moved to the back, or 0. */
    private final long[] demotedAt;

    /** By instance: the thread of an abandoned job that may still run its code. */
    private final @Nullable Thread[] hung;

    /** The instances that have failed to write the snapshot that is needed now. */
    private final Set<Instance> failed = new HashSet<>();

    private long demotions;

    SnapshotWriters(Execution execution) {
        this.execution = execution;
        demotedAt = new long[execution.instances().size()];
        hung = new Thread[demotedAt.length];
    }

    /** Returns the instances that may write the snapshot, best first. */
    synchronized List<Instance> candidates() {
        return healthy().stream().filter(each -> !failed.contains(each)).toList();
    }

    /** Returns the best candidate for a pause. Of equally good ones, the slowest has the least effect on results. */
    synchronized Instance toPause() {
        Instance slowest = execution.leastAdvanced();
        List<Instance> all = candidates();
        boolean isBest = all.isEmpty()
                || all.contains(slowest)
                        && demotedAt[slowest.ordinal()] == demotedAt[all.get(0).ordinal()];
        return isBest ? slowest : all.get(0);
    }

    static boolean differ(Instance one, Instance other) {
        return !one.provider().variant().equals(other.provider().variant())
                || !Objects.equals(one.profile().jar(), other.profile().jar());
    }

    private List<Instance> healthy() {
        return execution.instances().stream()
                .filter(each -> each.isTrusted() && !isHung(each))
                .sorted(Comparator.comparingLong(each -> demotedAt[each.ordinal()]))
                .toList();
    }

    private boolean isHung(Instance instance) {
        Thread thread = hung[instance.ordinal()];
        return thread != null && thread.isAlive();
    }

    synchronized boolean isAnyHung() {
        return execution.instances().stream().anyMatch(this::isHung);
    }

    synchronized void onHung(Instance instance, Thread job) {
        hung[instance.ordinal()] = job;
        demote(instance);
    }

    synchronized void onFailed(Instance writer) {
        failed.add(writer);
        demote(writer);
    }

    /** Prefers the other instances from now on. */
    synchronized void demote(Instance instance) {
        demotedAt[instance.ordinal()] = ++demotions;
    }

    /** The snapshot was taken or given up, so every instance may try the next one. */
    synchronized void onSettled() {
        failed.clear();
    }
}
