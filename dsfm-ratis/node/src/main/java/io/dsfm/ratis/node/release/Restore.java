package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores all instances of a node together, from a committed state. If one has that state, any that fails or hangs is left stopped, and
 * is rebuilt later.
 *
 * <p>Threading: one thread, which blocks. No other restore may run, and each object is used once.
 */
public final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /** Attempts if the host process keeps getting lost and the node has no other instance. */
    private static final int ATTEMPTS_ALONE = 6;

    private static final int ATTEMPTS_WITH_OTHERS = 2;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Execution execution;
    private final BooleanSupplier isCancelled;
    private final Map<Instance, CompletableFuture<Progress>> started = new LinkedHashMap<>();
    private final Map<Instance, Throwable> lost = new LinkedHashMap<>();

    /** Whether the instances that have not finished were left out. */
    private volatile boolean isOver;

    /** Runs once an instance has the state, and before any continues from it. */
    public interface BeforeResume {
        void run() throws IOException;
    }

    /** {@code isCancelled} makes the restore fail at its next read. */
    public Restore(Execution execution, BooleanSupplier isCancelled) {
        this.execution = execution;
        this.isCancelled = isCancelled;
    }

    /** See {@link Execution#load}. */
    Progress load(@Nullable Path file, SnapshotFile.Identity identity) throws IOException {
        int attempts = execution.instances().size() > 1 ? ATTEMPTS_WITH_OTHERS : ATTEMPTS_ALONE;
        for (Instance instance : execution.instances()) {
            start(instance, attempts, () -> !isOver, file, identity);
        }
        Progress restored = awaitAny(file, identity);
        execution.resumeAt(restored, 0, List.copyOf(lost.keySet()));
        return restored;
    }

    /**
     * Replaces the state of a running node. The feed keeps running, so the node may lead.
     *
     * @param file null for the initial state
     * @param reflectedIndex the state agrees with the choices through this entry, even those that follow it
     * @throws IOException if no instance has the state. All then stay {@linkplain Execution#isUnloaded stopped} until another restore
     */
    public void reload(
            @Nullable Path file, SnapshotFile.Identity identity, long reflectedIndex, BeforeResume beforeResume)
            throws IOException {
        try {
            execution.pause();
            for (Instance instance : execution.instances()) {
                execution.onReloading(instance);
                start(instance, ATTEMPTS_WITH_OTHERS, () -> tryBeginReload(instance), file, identity);
            }
            Progress restored = awaitAny(file, identity);
            beforeResume.run();
            execution.resumeAt(restored, reflectedIndex, List.copyOf(lost.keySet()));
        } catch (IOException | RuntimeException e) {
            execution.onUnloaded();
            throw e;
        }
    }

    private synchronized boolean tryBeginReload(Instance instance) {
        if (!isOver) {
            execution.onReloading(instance); // again, since its last entry may have stopped it
            execution.feed().restartReader(instance.ordinal());
        }
        return !isOver;
    }

    /**
     * Completes a {@linkplain Execution#deferRestore deferred restore} from a local snapshot. Each instance's task must restore the same
     * entry, which is committed and in the log.
     *
     * @throws IOException if one has failed. The caller may then still {@linkplain Execution#load load} a portable snapshot
     */
    public void loadLocal(Function<Instance, Instance.Task<@Nullable Void>> restore) throws IOException {
        for (Instance instance : execution.instances()) {
            started.put(
                    instance,
                    instance.replaceState(1, () -> !isOver, instance.store()::create, restore.apply(instance)));
        }
        List<Progress> restored = awaitAll();
        // A part may just be large, and its instance would not be quicker with the portable snapshot.
        Throwable failure = lost.values().stream()
                .filter(each -> !(each instanceof TimeoutException))
                .findFirst()
                .orElse(null);
        if (failure == null && restored.stream().map(Progress::point).distinct().count() > 1) {
            failure = new IOException("its parts are of different states: parts=" + restored);
        }
        if (failure != null) {
            // Otherwise the node would report the index of a state that it does not have.
            for (Instance instance : execution.instances()) {
                var unused = instance.replaceState(1, () -> true, instance.store()::create, replica -> null);
            }
            throw new IOException(failure.toString(), failure);
        }
        execution.feed().onCommittedThrough(restored.get(0).index());
        execution.resumeAt(restored.get(0), 0, List.copyOf(lost.keySet()));
    }

    private void start(
            Instance instance,
            int attempts,
            BooleanSupplier tryBegin,
            @Nullable Path file,
            SnapshotFile.Identity identity) {
        // The initial state may be of an earlier version than the running one.
        Callable<Replica> empty =
                file == null ? () -> instance.store().restore(-1) : () -> createEmpty(instance.store());
        BooleanSupplier isUnwanted = () -> isOver || instance.isEnded() || isCancelled.getAsBoolean();
        started.put(instance, instance.replaceState(attempts, tryBegin, empty, replica -> {
            if (file != null) {
                read(file, identity, replica, instance::onTaskStep, isUnwanted);
                instance.store().onRestored(file);
            }
            return null;
        }));
    }

    public static Replica createEmpty(ReplicaStore store) throws MachineCreationException {
        try {
            return store.create();
        } catch (VersionException | MachineLostException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            throw new MachineCreationException(e);
        }
    }

    /**
     * Restores one replica from a file.
     *
     * @throws RefusedSnapshotException if the file is intact, but does not give the state that it records
     */
    public static void read(
            Path file, SnapshotFile.Identity identity, Replica replica, Runnable onStep, BooleanSupplier isUnwanted)
            throws IOException {
        WatchedInput.Watcher watcher = bytes -> {
            onStep.run();
            if (isUnwanted.getAsBoolean()) {
                throw new IOException("the restore was cancelled");
            }
        };
        SnapshotFile.read(file, identity, (version, in) -> {
            try {
                replica.restoreSnapshot(version, new WatchedInput(in, watcher));
            } catch (VersionException | MachineLostException | IOError e) {
                throw e;
            } catch (IOException | RuntimeException | Error e) { // a misread length gives an OutOfMemoryError
                if (isUnwanted.getAsBoolean()) {
                    throw e;
                }
                throw new RefusedSnapshotException(version, e);
            }
        });
    }

    /** If this node lacks the snapshot's version, it continues with no running instance. */
    private Progress awaitAny(@Nullable Path file, SnapshotFile.Identity identity) throws IOException {
        List<Progress> restored = awaitAll();
        boolean lacksVersion = file != null && lost.values().stream().anyMatch(VersionException.class::isInstance);
        if (isCancelled.getAsBoolean()) {
            throw new IOException("the restore was cancelled");
        }
        lost.forEach((instance, failure) -> {
            if (failure instanceof RefusedSnapshotException || failure instanceof MachineCreationException) {
                execution.onRestoreFailed(instance);
            }
            if (file != null
                    && restored.isEmpty()
                    && failure instanceof RefusedSnapshotException refusal
                    && refusal.isConclusive()) {
                instance.store().onRefused(file);
            }
        });
        if (restored.isEmpty() && !lacksVersion) {
            Throwable failure = lost.values().iterator().next();
            Object why = failure instanceof RefusedSnapshotException ? failure.getMessage() : failure;
            throw new IOException("cannot restore the snapshot: file=" + file + ", " + why, failure);
        }
        lost.forEach((instance, failure) ->
                LOG.warn("an instance failed to restore the snapshot: instance={}, {}", instance, failure.toString()));
        return restored.isEmpty() ? withoutVersion(Objects.requireNonNull(file), identity) : restored.get(0);
    }

    private List<Progress> awaitAll() throws IOException {
        awaitEndOrStall();
        synchronized (this) {
            isOver = true;
        }
        List<Progress> restored = new ArrayList<>();
        started.forEach((instance, result) -> {
            try {
                result.completeExceptionally(new TimeoutException("it makes no progress")); // unless it is done
                restored.add(result.join());
            } catch (CompletionException e) {
                lost.put(instance, Objects.requireNonNull(e.getCause()));
            }
        });
        return restored;
    }

    private void awaitEndOrStall() throws IOException {
        Thread waiting = Thread.currentThread();
        CompletableFuture<?> all = CompletableFuture.allOf(started.values().toArray(CompletableFuture<?>[]::new));
        var unused = all.whenComplete((done, failure) -> LockSupport.unpark(waiting));
        Headway late = new Headway();
        while (!all.isDone()) {
            List<Instance> busy = started.entrySet().stream()
                    .filter(each -> !each.getValue().isDone())
                    .map(Map.Entry::getKey)
                    .toList();
            if (waiting.isInterrupted() && !busy.isEmpty() || busy.stream().anyMatch(Instance::isEnded)) {
                throw new IOException(
                        "cannot restore the snapshot: no reply, because the thread has stopped or the node is shutting down: instance="
                                + busy.get(0));
            }
            boolean hasState =
                    started.values().stream().anyMatch(each -> each.isDone() && !each.isCompletedExceptionally());
            boolean mayLeave = hasState || isCancelled.getAsBoolean() && busy.size() < started.size();
            long steps = busy.stream().mapToLong(Instance::taskSteps).sum();
            if (mayLeave
                    && late.idleNanos(steps, System.nanoTime())
                            > execution.release().stallNanos()) {
                return;
            }
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
    }

    private static Progress withoutVersion(Path file, SnapshotFile.Identity identity) throws IOException {
        Progress[] progress = new Progress[1];
        SnapshotFile.read(
                file,
                identity,
                (version, content) -> progress[0] = Progress.of(SnapshotHeader.readFrom(content), version));
        return progress[0];
    }
}
