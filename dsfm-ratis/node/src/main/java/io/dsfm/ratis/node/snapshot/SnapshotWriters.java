package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

    private record Reading(Instance reader, Instance writer) {}

    /** The thread in which the reader's variant may still be restoring the writer's snapshot on a spare machine. */
    private final Map<Reading, Thread> hungReading = new HashMap<>();

    /** The instances that have failed to write the snapshot that is needed now. */
    private final Set<Instance> failed = new HashSet<>();

    /** The instances that cannot restore their own snapshot. Their refusal of another's proves nothing. */
    private final Set<Instance> selfRefused = new HashSet<>();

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

    /**
     * Returns the instances that may try a writer's snapshot: those of other variants or, if there are none, all.
     *
     * @param isSpareInUse whether an earlier trial is still running, and may be the call that hangs
     */
    synchronized List<Instance> readersOf(@Nullable Instance writer, boolean isSpareInUse) {
        List<Instance> others = healthy().stream()
                .filter(each -> (writer == null || differ(each, writer)) && !selfRefused.contains(each))
                .sorted(Comparator.comparing((Instance each) -> isHungReading(each)))
                .toList();
        List<Instance> readers = others.isEmpty() ? healthy() : others;
        // Another node's file is tried on a spare machine, which does not need the instance whose write hangs.
        return readers.isEmpty() && writer == null && !isSpareInUse
                ? execution.instances().stream().filter(Instance::isTrusted).toList()
                : readers;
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

    /** The fault may be the writer's, so the reader may still write, and refuses only that writer's snapshots. */
    synchronized void onHungReading(Instance reader, Instance writer, Thread job) {
        hungReading.put(new Reading(reader, writer), job);
    }

    synchronized boolean isHungReading(Instance reader, Instance writer) {
        Thread thread = hungReading.get(new Reading(reader, writer));
        return thread != null && thread.isAlive();
    }

    boolean isHungReading(Instance reader) {
        return execution.instances().stream().anyMatch(writer -> isHungReading(reader, writer));
    }

    synchronized void onFailed(Instance writer) {
        failed.add(writer);
        demote(writer);
    }

    /** Gives the writers that this instance may have refused another attempt. */
    synchronized void onSelfRefused(Instance instance) {
        if (selfRefused.add(instance)) {
            failed.clear();
        }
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
