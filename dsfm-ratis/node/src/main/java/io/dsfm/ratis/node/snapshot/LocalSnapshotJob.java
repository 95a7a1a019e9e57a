package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.JobSteps.ObsoleteException;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.node.snapshot.JobSteps.Validity;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take a local snapshot. Each instance freezes its own part as it passes the same entry, and none waits for another.
 *
 * <p>Threading: the thread of a {@link JobSteps job}.
 */
final class LocalSnapshotJob {

    /** An instance rarely passes the entry before it gets its task. */
    private static final int CAPTURES_MAX = 5;

    private final JobSteps steps;
    private final Execution execution;
    private final LocalSnapshotStore store;
    private final Plan plan;
    /** The parts whose views have yet to be released. */
    private final Deque<LocalPart> parts = new ArrayDeque<>();

    private final List<Runnable> unpins = new ArrayList<>();
    private final AtomicLong pauseNanos = new AtomicLong();
    private long writeNanos;
    private volatile boolean hasExceededCopy;

    /**
     * What to take.
     *
     * @param portableIndex the last entry of the portable snapshot that it follows, or 0
     * @param mayFreeze must accept every instance's machine, and only those that {@link LocalPart} can freeze
     * @param isDurable whether it must survive a power failure
     */
    record Plan(long portableIndex, Predicate<StateMachine> mayFreeze, boolean isDurable) {}

    /** {@code writtenBytes} excludes the files that the snapshot shares, and those of the state machines. */
    record Published(LocalSnapshotDirectory directory, long sequence, long writtenBytes) {}

    LocalSnapshotJob(JobSteps steps, Execution execution, LocalSnapshotStore store, Plan plan) {
        this.steps = steps;
        this.execution = execution;
        this.store = store;
        this.plan = plan;
    }

    /** Takes the snapshot. Returns null if it would delay results, or if a portable one must come first. */
    @Nullable
    Published run(IntToLongFunction buildOfVersion) throws IOException {
        long bytesBefore = steps.control().bytes();
        LocalSnapshotDirectory directory = null;
        boolean isPublished = false;
        try {
            List<Origin> origins;
            try {
                if (!tryCapture()) {
                    return null;
                }
                origins = parts.stream().map(LocalPart::origin).toList();
                directory = store.create(origins.get(0).entry(), steps.control(), plan.isDurable());
                write(directory, buildOfVersion);
            } finally {
                releaseParts();
            }
            Origin origin = origins.get(0);
            steps.awaitCommitted(origin.entry().index(), origin.sequence(), origin.position(), () -> worstOf(origins));
            if (followsDispute(execution, plan.portableIndex())) {
                return null;
            }
            if (plan.isDurable()) {
                execution.stream().force();
            }
            isPublished = store.tryPublish(directory, () -> unpins.forEach(Runnable::run));
            if (!isPublished) {
                throw new ObsoleteException("the node is shutting down");
            }
            return new Published(directory, origin.sequence(), steps.control().bytes() - bytesBefore);
        } finally {
            if (!isPublished) {
                if (directory != null) {
                    LocalSnapshotStore.delete(directory);
                }
                unpins.forEach(Runnable::run);
            }
        }
    }

    /** The longest time for which an instance executed nothing. */
    long pauseNanos() {
        return pauseNanos.get();
    }

    boolean hasExceededCopy() {
        return hasExceededCopy;
    }

    /** How long the writing took, without the time for which it made room for other threads. */
    long writeNanos() {
        return writeNanos;
    }

    /** A restart must not skip an operator's choice while an instance could be rebuilt from a snapshot before it. */
    static boolean followsDispute(Execution execution, long portableIndex) {
        Decisions decisions = execution.feed().decisions();
        return decisions.settledSequence() > 0 && decisions.lastIndex() > portableIndex;
    }

    private static Validity worstOf(List<Origin> origins) {
        List<Validity> all =
                origins.stream().map(origin -> origin.validity().get()).toList();
        if (all.contains(Validity.INVALID)) {
            return Validity.INVALID;
        }
        return all.contains(Validity.PENDING) ? Validity.PENDING : Validity.VALID;
    }

    private boolean tryCapture() throws IOException {
        for (Instance instance : execution.instances()) {
            if (!steps.call(instance, this::isSuitable)) {
                return false;
            }
        }
        for (int left = CAPTURES_MAX; left > 0; left--) {
            Instance first = steps.awaitExecuted(execution::mostAdvanced);
            collect(steps.call(first, replica -> startAll(first)));
            if (parts.size() < execution.instances().size()) {
                return false;
            }
            if (parts.stream().map(part -> part.origin().entry()).distinct().count() == 1) {
                return true;
            }
            releaseParts();
        }
        return false;
    }

    private boolean isSuitable(Replica replica) {
        // After a version change, only a portable snapshot frees the node from the old version.
        return plan.mayFreeze().test(replica.machine())
                && !replica.isDigestSlow()
                && !replica.hasActivatedAfter(plan.portableIndex());
    }

    /** Runs on the thread of the most advanced instance, which is the most likely to pass the log's last entry otherwise. */
    private List<JobSteps.Call<Optional<LocalPart>>> startAll(Instance first) {
        List<Instance> order = new ArrayList<>(execution.instances());
        order.sort(Comparator.comparing(first::equals));
        List<JobSteps.Call<Optional<LocalPart>>> calls = new ArrayList<>();
        long index = execution.feed().lastIndex();
        for (Instance instance : order) {
            calls.add(steps.start(instance, index, replica -> tryFreeze(instance, replica)));
        }
        return calls;
    }

    private Optional<LocalPart> tryFreeze(Instance instance, Replica replica) throws IOException {
        long startNanos = System.nanoTime();
        try {
            if (!isSuitable(replica)) {
                return Optional.empty();
            }
            LocalPart part = LocalPart.tryFreeze(instance, replica, steps.origin(instance, replica));
            if (part == null) {
                hasExceededCopy = true;
            }
            return Optional.ofNullable(part);
        } finally {
            pauseNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        }
    }

    /** Waits for every call even if one fails, because each part must be released. */
    private void collect(List<JobSteps.Call<Optional<LocalPart>>> calls) throws IOException {
        IOException failure = null;
        for (var call : calls) {
            try {
                call.await().ifPresent(part -> {
                    parts.add(part);
                    unpins.add(part.state().unpin());
                });
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void write(LocalSnapshotDirectory directory, IntToLongFunction buildOfVersion) throws IOException {
        steps.report(() -> "writing a local snapshot");
        long startNanos = System.nanoTime();
        long restedBeforeNanos = steps.control().restedNanos(); // while it wrote a portable snapshot
        for (LocalPart part : parts) {
            part.writeTo(directory.ofInstance(part.instance().ordinal()));
        }
        directory.recordBuild(buildOfVersion);
        writeNanos = System.nanoTime() - startNanos - (steps.control().restedNanos() - restedBeforeNanos);
    }

    /** Releases every part even if one fails. */
    private void releaseParts() throws IOException {
        if (!parts.isEmpty()) {
            try {
                parts.remove().release(steps);
            } finally {
                releaseParts();
            }
        }
    }
}
