package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.jvm.IsolationError;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.MachineCreationException;
import io.dsfm.ratis.node.release.Restore;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a snapshot is restored before it is published, and does so. A restore checks the digest that a majority has confirmed,
 * so it finds whatever the writer has left out or garbled.
 *
 * <p>Threading: {@link #tryOwn} and {@link #tryFetched} on the thread of a {@link JobSteps job}, which blocks; the rest on any thread.
 */
final class TrialRestores {
    private static final Logger LOG = LoggerFactory.getLogger(TrialRestores.class);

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

    /** By instance: the build in which its last tried snapshot has passed. */
    private final Map<Instance, Long> provenWriters = new ConcurrentHashMap<>();

    private final Map<Long, Integer> failures = new ConcurrentHashMap<>();
    private volatile String lastFailure = "";

    /** False once a spare machine has clashed with an instance, for example over a lock. */
    private volatile boolean allowsSpare = true;

    /** Whether the last trial of this node's snapshot has failed here, so that its refusal of another's would prove nothing. */
    private volatile boolean refusesOwn;

    final AtomicInteger spares = new AtomicInteger();
    private volatile @Nullable PeerTrials peers;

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

    void consult(PeerTrials voters) {
        peers = voters;
    }

    /** Forgets the reports of removed members. */
    void onMembers(Collection<String> others) {
        members.keySet().retainAll(others);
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
                || leadersVariants.stream()
                        .anyMatch(each -> !each.equals(first.provider().variant()))
                || execution.instances().stream().anyMatch(each -> SnapshotWriters.differ(each, first));
    }

    private long build() {
        int version = execution.mostAdvanced().progress().version();
        return Digest64.append(buildOfVersion.applyAsLong(version), version);
    }

    /** Returns the trial that this node's next snapshot needs. */
    Kind next(boolean allowsInPlace) {
        if (hasSeveralVariants() && canCreateSpare()) {
            return Kind.BESIDE;
        }
        return allowsInPlace && (isUntried() || hasUnprovenWriter()) ? Kind.IN_PLACE : Kind.NONE;
    }

    boolean mayTryForOthers() {
        return !refusesOwn && canCreateSpare();
    }

    /** A host process's memory is unknown. */
    boolean canCreateSpare() {
        List<Instance> instances = execution.instances();
        return allowsSpare
                && instances.stream().allMatch(each -> each.profile().process() == null)
                && SpareMemory.hasRoom(instances.size(), spares.get() + 1, store.latestBytes());
    }

    /** A service has no snapshot code of its own. */
    private boolean areServices() {
        return execution.instances().stream()
                .noneMatch(each -> each.provider().callTimeLimit().isZero());
    }

    private boolean isUntried() {
        Long sequence = tried.get(build());
        // An early snapshot proves little, because a forgotten field may still be empty.
        boolean isOutgrown = sequence != null
                && execution.feed().isOpen()
                && execution.feed().continuesFrom(0)
                && execution.mostAdvanced().progress().sequence() > GROWTH_MAX * sequence;
        return !areServices() && (sequence == null || isOutgrown || store.isLatestRefused());
    }

    /** Without spare machines, the variants take turns as the writer, and each has its own snapshot code. */
    private boolean hasUnprovenWriter() {
        Long build = build();
        return hasSeveralVariants()
                && !areServices()
                && writers.candidates().stream().anyMatch(each -> !build.equals(provenWriters.get(each)));
    }

    /** A rebuild has failed on another node's snapshot, which is as telling as a trial. */
    void onRefused(RefusedSnapshotException refusal) {
        lastFailure =
                "the snapshot does not restore: " + RestoreFailure.describe(Objects.requireNonNull(refusal.getCause()));
        failures.putIfAbsent(build(), 0);
    }

    /** Whether a member cannot restore a snapshot although the build has passed its trial, so that one node's writer is suspect. */
    boolean hasRefusedUntried(String node) {
        Peer.Trials report = members.get(node);
        return report != null && !report.getRefusal().isEmpty() && !hasSeveralVariants() && !isUntried();
    }

    /** Fails early if this build's snapshots are known not to restore. */
    void requireHope(Kind kind) throws IOException {
        if (kind == Kind.BESIDE || !isUntried()) {
            return;
        }
        if (failures.getOrDefault(build(), 0)
                >= FAILURES_MAX * execution.instances().size()) {
            throw new IOException(lastFailure);
        }
        for (Map.Entry<String, Peer.Trials> member : members.entrySet()) {
            if (!member.getValue().getRefusal().isEmpty() && !hasSeveralVariants()) {
                throw new IOException(
                        "on " + member.getKey() + ", " + member.getValue().getRefusal());
            }
        }
    }

    /** Returns once the draft has passed the trial of this kind and, if this node has no second variant, another voter's. */
    void tryOwn(Kind planned, SnapshotStore.Temporary draft, Instance writer, JobSteps steps) throws IOException {
        Kind kind = planned == Kind.IN_PLACE && !canReplay() ? Kind.NONE : planned;
        long build = build();
        long sequence = execution.mostAdvanced().progress().sequence();
        Instance reader = kind == Kind.NONE ? writer : findReader(kind, draft.file(), writer, steps);
        PeerTrials voters = peers;
        boolean isOnlyVariant = execution.instances().stream().noneMatch(each -> SnapshotWriters.differ(each, writer));
        if (voters != null && isOnlyVariant && hasSeveralVariants() && !areServices()) {
            List<String> refusals = voters.refusalsOf(draft, writer.provider().variant(), steps);
            if (!refusals.isEmpty()) {
                throw refused(kind, writer, refusals);
            }
        }
        if (kind == Kind.NONE) {
            return;
        }
        provenWriters.put(writer, build);
        failures.remove(build);
        if (tried.put(build, sequence) == null) {
            LOG.info("this build's first snapshot has passed a trial restore: writer={}, reader={}", writer, reader);
        }
    }

    /** Whether the stored files can give an instance its state back. Otherwise a failed trial in place would lose the only copy. */
    private boolean canReplay() {
        try {
            SnapshotName previous =
                    store.newestThrough(execution.feed().committed().index());
            long index = previous == null ? 0 : previous.index();
            return index == store.latestIndex() || execution.feed().continuesFrom(index);
        } catch (IOException e) {
            LOG.warn("skipping a trial restore, because the previous snapshot is unreadable: {}", e.getMessage());
            return false;
        }
    }

    /** Returns once a spare machine has restored another node's file. */
    void tryFetched(Path file, JobSteps steps) throws IOException {
        findReader(Kind.BESIDE, file, null, steps);
    }

    /**
     * Returns the instance whose variant has restored the file.
     *
     * @param writer null if the file is another node's
     */
    private Instance findReader(Kind kind, Path file, @Nullable Instance writer, JobSteps steps) throws IOException {
        steps.report(() -> "trying to restore the snapshot");
        List<String> refusals = new ArrayList<>();
        List<Instance> readers = writers.readersOf(writer, spares.get() > 0);
        for (Instance reader : readers) {
            boolean isForeign = writer == null || SnapshotWriters.differ(reader, writer);
            String refusal = writer != null && writers.isHungReading(reader, writer)
                    ? "reader=" + reader + ": it hangs in an earlier snapshot"
                    : refusalOf(reader, kind, file, isForeign, steps);
            if (writer != null) {
                refusesOwn = refusal != null;
            }
            if (refusal == null) {
                return reader;
            }
            refusals.add(refusal);
        }
        if (writer != null
                && !readers.contains(writer)
                && !writers.isHungReading(writer)
                && refusalOf(writer, kind, file, false, steps) != null) {
            writers.onSelfRefused(writer);
        }
        if (refusals.isEmpty()) {
            throw new JobSteps.ObsoleteException("no instance can try the snapshot");
        }
        throw refused(kind, writer, refusals);
    }

    private IOException refused(Kind kind, @Nullable Instance writer, List<String> refusals) {
        if (writer != null) {
            provenWriters.remove(writer);
        }
        failures.merge(build(), kind == Kind.IN_PLACE ? 1 : 0, Integer::sum);
        lastFailure = "the snapshot does not restore; check writeSnapshot and restoreSnapshot: writer="
                + Objects.toString(writer, "another node") + ", " + String.join("; ", refusals);
        return new IOException(lastFailure);
    }

    /**
     * Returns why the reader's variant does not restore the file, or null if it does.
     *
     * @param isForeign whether another variant may have written the file
     */
    @Nullable
    String refusalOf(Instance reader, Kind kind, Path file, boolean isForeign, JobSteps steps) throws IOException {
        try {
            steps.inCodeOf(
                    reader,
                    () -> kind == Kind.BESIDE ? beside(reader, file, isForeign, steps) : inPlace(reader, file, steps));
            return null;
        } catch (RefusedSnapshotException | MachineCreationException e) {
            if (DiskFault.isEnvironmental(e)) {
                throw e;
            }
            return "reader=" + reader + ": " + RestoreFailure.describe(Objects.requireNonNull(e.getCause()));
        }
    }

    private boolean beside(Instance reader, Path file, boolean isForeign, JobSteps steps) throws IOException {
        ReplicaStore spare = Objects.requireNonNull(reader.store().spare());
        spares.incrementAndGet();
        try {
            restore(spare, file, steps);
            return true;
        } catch (RefusedSnapshotException e) {
            // In another variant's file, it may have misread a length.
            if (!isForeign && e.getCause() instanceof OutOfMemoryError exhaustion) {
                throw stopUsingSpares(exhaustion);
            }
            throw e;
        } catch (MachineCreationException | IsolationError | OutOfMemoryError e) {
            boolean isClash = IsolationError.isCauseOf(e) || e instanceof OutOfMemoryError;
            if (execution.instances().size() > 1 && !isClash) {
                throw e;
            }
            throw stopUsingSpares(e);
        } finally {
            spares.decrementAndGet();
            spare.dispose();
        }
    }

    private JobSteps.ObsoleteException stopUsingSpares(Throwable cause) {
        LOG.warn(
                "cannot create a spare state machine, so only a build's first snapshot is tried: {}", cause.toString());
        allowsSpare = false;
        provenWriters.clear(); // the file may be the cause
        return new JobSteps.ObsoleteException("the trial needs a turn");
    }

    /**
     * The instance replays its way back within the task. A leader's requests therefore wait, and never see an earlier state.
     */
    private boolean inPlace(Instance reader, Path file, JobSteps steps) throws IOException {
        AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
        CompletableFuture<Boolean> back = reader.rewind(() -> {
            try {
                restore(reader.store(), file, steps);
            } catch (IOException e) {
                failure.set(e);
            }
            Replica start;
            try {
                start = reader.store().restore(execution.feed().committed().index(), () -> {
                    steps.onStep();
                    reader.onTaskStep();
                });
            } catch (IOException | RuntimeException e) {
                // The draft then holds the node's only state.
                LOG.warn("cannot restore the previous snapshot: instance={}, {}", reader, e.toString());
                if (failure.get() instanceof RefusedSnapshotException) {
                    return null;
                }
                start = restoreForGood(reader, file);
            }
            return catchUp(reader, start, steps);
        });
        JobSteps.await(back, reader::isEnded);
        IOException refusal = failure.get();
        if (refusal != null) {
            throw refusal;
        }
        return true;
    }

    private Replica restoreForGood(Instance reader, Path file) throws IOException {
        Replica replica = Restore.createEmpty(reader.store());
        Restore.read(file, store.identity(), replica, reader::onTaskStep, reader::isEnded);
        return replica;
    }

    /** Stops before an uncommitted entry, or when the job is cancelled. The instance executes the rest as usual. */
    private Replica catchUp(Instance reader, Replica replica, JobSteps steps) throws IOException {
        long index =
                Math.min(reader.progress().index(), execution.feed().committed().index());
        replica.replay(true);
        while (!steps.isCancelled() && !reader.isEnded()) {
            InputBatch batch = execution.feed().read(replica.lastIndex(), index);
            if (batch == null) {
                break;
            }
            if (replica.execute(batch, outcome -> {}) != null) {
                throw new IOException("a replay gives other results: index=" + batch.index());
            }
            steps.onStep();
            reader.onTaskStep();
        }
        return replica;
    }

    private void restore(ReplicaStore replicas, Path file, JobSteps steps) throws IOException {
        Restore.read(file, store.identity(), Restore.createEmpty(replicas), steps::onStep, steps::isCancelled);
    }
}
