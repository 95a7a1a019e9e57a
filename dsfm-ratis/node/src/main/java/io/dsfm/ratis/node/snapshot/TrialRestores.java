package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.MachineCreationException;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a snapshot is restored before it is published, and does so. A restore checks the digest that a majority has confirmed,
 * so it finds whatever the writer has left out or garbled.
 *
 * <p>Threading: {@link #run} on the thread of a {@link JobSteps job}, which blocks; the rest on any thread.
 */
final class TrialRestores {
    private static final Logger LOG = LoggerFactory.getLogger(TrialRestores.class);

    /** With a spare machine, the heap must stay below the occupancy at which a node warns. */
    private static final int HEAP_PERCENT_MAX = 60;

    /** A trial in place costs a replay, so a build that has failed this often is not tried again. */
    private static final int FAILURES_MAX = 2;

    /** Until the log is first compacted, a trial is repeated once the sequence has grown by this factor. */
    private static final int GROWTH_MAX = 4;

    enum Kind {
        NONE,
        /** On a spare machine, while all instances continue. */
        BESIDE,
        /** On an instance, which then replays its way back. It needs a turn. */
        IN_PLACE
    }

    private final Execution execution;
    private final SnapshotStore store;
    private final SnapshotWriters writers;
    private final IntToLongFunction buildOfVersion;
    /** What the members have told this node as their leader, and what its own leader has told it. */
    private final Map<String, Peer.Trials> members = new ConcurrentHashMap<>();

    private volatile List<String> leadersVariants = List.of();

    /** By build: the sequence at its last successful trial. */
    private final Map<Long, Long> tried = new ConcurrentHashMap<>();

    private final Map<Long, Integer> failures = new ConcurrentHashMap<>();
    private volatile String lastFailure = "";

    /** False once a spare machine has clashed with an instance, for example over a lock. */
    private volatile boolean allowsSpare = true;

    TrialRestores(Execution execution, SnapshotStore store, SnapshotWriters writers, IntToLongFunction buildOfVersion) {
        this.execution = execution;
        this.store = store;
        this.writers = writers;
        this.buildOfVersion = buildOfVersion;
    }

    Peer.Trials describe() {
        Peer.Trials.Builder known = Peer.Trials.newBuilder().addAllVariants(variants());
        long build = build();
        Long sequence = tried.get(build);
        if (sequence != null) {
            known.setTriedBuild(build).setTriedSequence(sequence);
        }
        return known.setRefusal(isUntried() && failures.containsKey(build) ? lastFailure : "")
                .build();
    }

    private Set<String> variants() {
        Set<String> variants = new TreeSet<>();
        execution
                .instances()
                .forEach(instance -> variants.add(instance.provider().variant()));
        members.values().forEach(member -> variants.addAll(member.getVariantsList()));
        return variants;
    }

    void onMember(String node, Peer.Trials report) {
        members.put(node, report);
        learn(report);
    }

    void onLeader(Peer.Trials poll) {
        leadersVariants = poll.getVariantsList();
        members.clear();
        learn(poll);
    }

    private void learn(Peer.Trials other) {
        if (other.hasTriedBuild()) {
            tried.merge(other.getTriedBuild(), other.getTriedSequence(), Math::max);
        }
    }

    /** Whether the group is known to run more than one variant. */
    boolean hasSeveralVariants() {
        Instance first = execution.instances().get(0);
        return variants().size() > 1
                || leadersVariants.size() > 1
                || execution.instances().stream().anyMatch(each -> SnapshotWriters.differ(each, first));
    }

    private long build() {
        int version = execution.mostAdvanced().progress().version();
        return Digest64.append(buildOfVersion.applyAsLong(version), version);
    }

    /**
     * Returns the trial that this node's next snapshot needs.
     *
     * @param isAlone whether no follower can take the snapshot, so that results would wait for a trial in place
     */
    Kind next(boolean isAlone) {
        if (hasSeveralVariants() && allowsSpare && hasRoom()) {
            return Kind.BESIDE;
        }
        return isUntried() && !isAlone ? Kind.IN_PLACE : Kind.NONE;
    }

    private boolean isUntried() {
        boolean areServices = execution.instances().stream()
                .noneMatch(each -> each.provider().callTimeLimit().isZero());
        Long sequence = tried.get(build());
        // An early snapshot proves little, because a forgotten field may still be empty.
        boolean isOutgrown = sequence != null
                && execution.feed().isOpen()
                && execution.feed().continuesFrom(0)
                && execution.mostAdvanced().progress().sequence() > GROWTH_MAX * sequence;
        return !areServices && (sequence == null || isOutgrown);
    }

    /** Whether a spare machine may run beside the instances for a while. */
    boolean allowsSpare() {
        return allowsSpare && hasHeapRoom();
    }

    /** A host process's memory is unknown. */
    private boolean hasRoom() {
        return execution.instances().stream().allMatch(each -> each.profile().process() == null) && hasHeapRoom();
    }

    /** Only the old generation counts, since the young one is mostly garbage. */
    private boolean hasHeapRoom() {
        long usedBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
        long spareBytes = Math.max(usedBytes / execution.instances().size(), store.latestBytes());
        return usedBytes + spareBytes < Runtime.getRuntime().maxMemory() / 100 * HEAP_PERCENT_MAX;
    }

    /** A rebuild has failed on another node's snapshot, which is as telling as a trial. */
    void onRefused(RefusedSnapshotException refusal) {
        lastFailure =
                "the snapshot does not restore: " + RestoreFailure.describe(Objects.requireNonNull(refusal.getCause()));
        failures.putIfAbsent(build(), 0);
    }

    /** Fails early if this build's snapshots are known not to restore. */
    void requireHope(Kind kind) throws IOException {
        if (kind == Kind.BESIDE || !isUntried()) {
            return;
        }
        if (failures.getOrDefault(build(), 0)
                >= (kind == Kind.NONE ? 1 : FAILURES_MAX * execution.instances().size())) {
            throw new IOException(lastFailure);
        }
        for (Map.Entry<String, Peer.Trials> member : members.entrySet()) {
            if (!member.getValue().getRefusal().isEmpty() && !hasSeveralVariants()) {
                throw new IOException(
                        "on " + member.getKey() + ", " + member.getValue().getRefusal());
            }
        }
    }

    /**
     * Returns once an instance's variant has restored the file.
     *
     * @param writer null if the file is another node's
     */
    void run(Kind kind, Path file, @Nullable Instance writer, JobSteps steps) throws IOException {
        if (kind == Kind.NONE) {
            return;
        }
        steps.report(() -> "trying to restore the snapshot");
        long build = build();
        long sequence = execution.mostAdvanced().progress().sequence();
        List<String> refusals = new ArrayList<>();
        List<Instance> readers = writers.readersOf(writer);
        for (Instance reader : readers) {
            String refusal = refusalOf(reader, kind, file, steps);
            if (refusal == null) {
                if (writer != null && tried.put(build, sequence) == null) {
                    LOG.info(
                            "this build's first snapshot has passed a trial restore: writer={}, reader={}",
                            writer,
                            reader);
                }
                return;
            }
            refusals.add(refusal);
        }
        if (writer != null && !readers.contains(writer) && refusalOf(writer, kind, file, steps) != null) {
            writers.onSelfRefused(writer);
        }
        if (refusals.isEmpty()) {
            throw new JobSteps.ObsoleteException("no instance can try the snapshot");
        }
        failures.merge(build, kind == Kind.IN_PLACE ? 1 : 0, Integer::sum);
        lastFailure = "the snapshot does not restore; check writeSnapshot and restoreSnapshot: writer="
                + Objects.toString(writer, "another node") + ", " + String.join("; ", refusals);
        throw new IOException(lastFailure);
    }

    /** Returns why the reader's variant does not restore the file, or null if it does. */
    private @Nullable String refusalOf(Instance reader, Kind kind, Path file, JobSteps steps) throws IOException {
        try {
            steps.inCodeOf(
                    reader, () -> kind == Kind.BESIDE ? beside(reader, file, steps) : inPlace(reader, file, steps));
            return null;
        } catch (RefusedSnapshotException | MachineCreationException e) {
            if (DiskFault.isEnvironmental(e)) {
                throw e;
            }
            return "reader=" + reader + ": " + RestoreFailure.describe(Objects.requireNonNull(e.getCause()));
        }
    }

    private boolean beside(Instance reader, Path file, JobSteps steps) throws IOException {
        ReplicaStore spare = Objects.requireNonNull(reader.store().spare());
        try {
            restore(spare, file, steps);
            return true;
        } catch (MachineCreationException | IsolationError e) {
            if (execution.instances().size() > 1 && !IsolationError.isCauseOf(e)) {
                throw e;
            }
            LOG.warn(
                    "cannot create a spare state machine, so only a build's first snapshot is tried: {}", e.toString());
            allowsSpare = false;
            throw new JobSteps.ObsoleteException("the trial needs a turn");
        } finally {
            spare.dispose();
        }
    }

    private boolean inPlace(Instance reader, Path file, JobSteps steps) throws IOException {
        CompletableFuture<Boolean> tried = reader.rewind(() -> {
            restore(reader.store(), file, steps);
            return null;
        });
        return JobSteps.await(tried, reader::isEnded);
    }

    private void restore(ReplicaStore replicas, Path file, JobSteps steps) throws IOException {
        Restore.read(file, store.identity(), Restore.createEmpty(replicas), steps::onStep, steps::isCancelled);
    }
}
