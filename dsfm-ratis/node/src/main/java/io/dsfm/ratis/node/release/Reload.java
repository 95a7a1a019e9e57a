package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores all instances of a running node together, from a committed state. The feed keeps running, so the node may lead.
 * An instance that cannot restore the state is left stopped.
 *
 * <p>Threading: one thread, which blocks. No other restore may run.
 */
public final class Reload {

    private static final Logger LOG = LoggerFactory.getLogger(Reload.class);

    private final Execution execution;
    private final SnapshotFile.Identity identity;
    private final BooleanSupplier isCancelled;

    /** Runs once an instance has the state, and before any continues from it. */
    public interface BeforeResume {
        void run() throws IOException;
    }

    public Reload(Execution execution, SnapshotFile.Identity identity, BooleanSupplier isCancelled) {
        this.execution = execution;
        this.identity = identity;
        this.isCancelled = isCancelled;
    }

    /**
     * Restores a snapshot, or the initial state if {@code file} is null.
     *
     * @throws IOException if no instance has the state. All then stay {@linkplain Execution#isUnloaded stopped} until another restore
     */
    public void run(@Nullable Path file, BeforeResume beforeResume) throws IOException {
        try {
            execution.pause();
            List<CompletableFuture<Progress>> started = execution.instances().stream()
                    .map(instance -> start(instance, file))
                    .toList();
            List<Instance> lost = new ArrayList<>();
            Progress restored = awaitAll(started, file, lost);
            if (isCancelled.getAsBoolean()) {
                throw new IOException("the restore was cancelled");
            }
            beforeResume.run();
            execution.resumeAt(restored, lost);
        } catch (IOException | ExecutionException | RuntimeException e) {
            execution.onUnloaded();
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while restoring a snapshot: file=" + file, e);
        }
    }

    private CompletableFuture<Progress> start(Instance instance, @Nullable Path file) {
        instance.quarantine().onReloading();
        BooleanSupplier isOver = () -> instance.isEnded() || isCancelled.getAsBoolean();
        // The initial state may be of an earlier version than the running one.
        Callable<Replica> empty = file == null ? () -> instance.store().restore(-1) : instance.store()::create;
        return instance.replaceState(Execution.ATTEMPTS_WITH_OTHERS, empty, replica -> {
            instance.quarantine().onReloading(); // again, since its last entry may have stopped it
            execution.feed().restartReader(instance.ordinal());
            if (file != null) {
                SnapshotFile.read(
                        file, identity, (version, in) -> Execution.restoreVerified(replica, version, in, isOver));
            }
            return null;
        });
    }

    private Progress awaitAll(List<CompletableFuture<Progress>> started, @Nullable Path file, List<Instance> lost)
            throws IOException, InterruptedException {
        Progress restored = null;
        boolean lacksVersion = false;
        for (Instance instance : execution.instances()) {
            try {
                restored = Execution.await(started.get(instance.ordinal()), instance::isEnded, "instance=" + instance);
            } catch (ExecutionException e) {
                lost.add(instance);
                lacksVersion |= e.getCause() instanceof VersionException;
                if (!isCancelled.getAsBoolean()) {
                    LOG.warn("an instance failed to restore the snapshot: instance={}, {}", instance, e.getMessage());
                }
            }
        }
        if (restored != null) {
            return restored;
        }
        if (lacksVersion && file != null) {
            return Execution.withoutVersion(file, identity);
        }
        throw new IOException("no instance could restore the snapshot");
    }
}
