package io.dsfm.ratis.node.release;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.snapshot.SnapshotProblems;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides when to take a snapshot, and takes it on the slowest trusted instance. The instance only writes its state and
 * later renames the file; another thread does the fsync.
 *
 * <p>Threading: Ratis's apply thread calls {@link #onCommitted}; any thread may call {@link #take}.
 */
public final class Snapshots {

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    private static final long STREAM_NANOS = 200_000_000L;
    private static final String OWN = "this node's own snapshot";

    private final NodeConfig.Snapshots policy;
    private final SnapshotStore store;
    private final Execution execution;
    private final DataVersion version;
    private final LongConsumer purge;
    private final SnapshotProblems problems;
    private final Executor sealing;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** The snapshot in progress, or the last one. */
    private final AtomicReference<CompletableFuture<Taken>> current =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** An fsynced snapshot whose last entry is not yet known to be committed, or null. */
    private volatile @Nullable OnDisk onDisk;

    private long entriesSince;
    private long bytesSince;
    private volatile long lastSizeBytes;
    /** The snapshot that is waiting for the result stream to be stored. */
    private @Nullable Written awaitingStream;

    private long awaitingSinceNanos;

    /**
     * Creates the snapshot scheduler.
     *
     * @param policy when to take snapshots and how many to keep
     * @param purge called with the last index that the log no longer needs
     * @param problems records failed snapshots
     * @param sealing runs the fsync, one snapshot at a time
     */
    public Snapshots(
            NodeConfig.Snapshots policy,
            SnapshotStore store,
            Execution execution,
            DataVersion version,
            LongConsumer purge,
            SnapshotProblems problems,
            Executor sealing) {
        this.policy = policy;
        this.store = store;
        this.execution = execution;
        this.version = version;
        this.purge = purge;
        this.problems = problems;
        this.sealing = sealing;
    }

    /** Seals a snapshot on a daemon thread, which shutdown does not wait for. */
    public static void sealInBackground(Runnable seal) {
        Daemons.start("snapshot-seal", seal);
    }

    /**
     * A snapshot that has been written but not fsynced.
     *
     * @param truncations the number of truncations that the instance had rolled back at the time
     * @param rebuilds the instance's rebuild count at the time
     */
    private record Written(
            Instance instance,
            SnapshotStore.Temporary temporary,
            long sequence,
            long position,
            long truncations,
            long rebuilds,
            CompletableFuture<Taken> taking) {}

    /** An fsynced snapshot that waits for its last entry to be committed. */
    private record OnDisk(Written written, SnapshotStore.Sealed sealed) {}

    /** No snapshot is possible right now. Not reported as a failure. */
    private static final class NothingToTakeException extends IllegalStateException {

        private static final long serialVersionUID = 1;

        NothingToTakeException(String message) {
            super(message);
        }
    }

    /** A published snapshot. */
    public record Taken(SnapshotStore.Stored stored, long sequence, long sizeBytes) {}

    /** Counts a committed entry, takes a snapshot if one is due, and publishes one that was waiting for this commit. */
    public void onCommitted(int sizeBytes) {
        entriesSince++;
        bytesSince += sizeBytes;
        if (onDisk != null) {
            publishIfCommitted();
        }
        if ((entriesSince >= policy.everyEntries() || bytesSince >= everyBytes(policy.everyBytes(), lastSizeBytes))
                && current.get().isDone()
                && !execution.isRestoring()) {
            entriesSince = 0;
            bytesSince = 0;
            take().whenComplete((taken, failure) -> {
                if (failure != null) {
                    String text = "snapshot failed, keeping the log until the next one: " + failure;
                    warning.log(LOG, Level.WARN, "not taken", text);
                }
            });
        }
    }

    /**
     * The log bytes between snapshots. The interval grows with the last snapshot's size, up to a limit, because an
     * instance executes nothing while it writes its state.
     */
    static long everyBytes(long configured, long lastSizeBytes) {
        return Math.max(configured, Math.min(4 * lastSizeBytes, 16 * configured));
    }

    /** Takes a snapshot, or returns the one in progress. */
    public CompletableFuture<Taken> take() {
        CompletableFuture<Taken> next = new CompletableFuture<>();
        CompletableFuture<Taken> taking = current.updateAndGet(last -> last.isDone() ? next : last);
        if (taking == next) {
            next.whenComplete((taken, failure) -> {
                if (failure == null) {
                    problems.onSucceeded(OWN);
                } else if (!(failure instanceof NothingToTakeException)) {
                    problems.onFailed(OWN, failure.toString());
                }
            });
            write(next);
        }
        return taking;
    }

    private void write(CompletableFuture<Taken> taking) {
        Instance instance = execution.leastAdvanced();
        if (!instance.isTrusted()) {
            taking.completeExceptionally(new NothingToTakeException("this node has no healthy instance"));
            return;
        }
        instance.execute(replica -> {
                    if (replica.lastIndex() == 0) {
                        throw new NothingToTakeException("no entry has been executed yet");
                    }
                    // If the instance has a rollback pending, this value keeps the snapshot from being published.
                    long truncations = execution.feed().truncationsUndoneBy(instance.ordinal());
                    SnapshotStore.Temporary temporary = store.writeTemporary(replica);
                    return new Written(
                            instance,
                            temporary,
                            replica.sequence(),
                            replica.position(),
                            truncations,
                            instance.rebuilds(),
                            taking);
                })
                .thenApplyAsync(this::seal, sealing)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        taking.completeExceptionally(causeOf(failure));
                    } else {
                        onDisk = done;
                        publishIfCommitted();
                    }
                });
    }

    private OnDisk seal(Written written) {
        try {
            return new OnDisk(written, store.seal(written.temporary()));
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /**
     * Publishes the pending snapshot if possible. Instances execute speculatively, but a snapshot must contain only
     * committed entries. Its file therefore gets its final name only when its last entry is committed and all trusted
     * instances agree up to that entry.
     */
    public synchronized void publishIfCommitted() {
        OnDisk ready = onDisk;
        if (ready == null) {
            return;
        }
        Written waiting = ready.written();
        if (execution.feed().committed().index() < waiting.temporary().stored().index()) {
            return;
        }
        // The snapshot may include truncated entries, or come from an instance that has since been quarantined.
        boolean isInvalid = execution.feed().truncations() != waiting.truncations()
                || !waiting.instance().isTrusted()
                || waiting.instance().rebuilds() != waiting.rebuilds();
        if (!isInvalid && execution.release().comparedPosition() < waiting.position()) {
            return;
        }
        if (!isInvalid && !isStreamKept(waiting)) {
            return; // housekeeping will retry
        }
        onDisk = null;
        if (isInvalid) {
            store.discard(waiting.temporary());
            write(waiting.taking());
            return;
        }
        waiting.instance().execute(replica -> publish(ready)).whenComplete((taken, failure) -> {
            if (failure != null) {
                waiting.taking().completeExceptionally(failure);
            } else {
                onTaken(taken);
                waiting.taking().complete(taken);
            }
        });
    }

    private boolean isStreamKept(Written waiting) {
        long nowNanos = System.nanoTime();
        if (!waiting.equals(awaitingStream)) {
            awaitingStream = waiting;
            awaitingSinceNanos = nowNanos;
        }
        return execution.stream().isStored(waiting.sequence()) || nowNanos - awaitingSinceNanos > STREAM_NANOS;
    }

    private Taken publish(OnDisk ready) throws IOException {
        SnapshotStore.Stored stored = store.publish(ready.sealed());
        version.update();
        return new Taken(stored, ready.written().sequence(), Files.size(stored.file()));
    }

    private void onTaken(Taken taken) {
        LOG.info(
                "snapshot taken: index={}, sequence={}, bytes={}",
                taken.stored().index(),
                taken.sequence(),
                taken.sizeBytes());
        lastSizeBytes = taken.sizeBytes();
        try {
            long obsoleteIndex = store.prune(policy.kept());
            if (obsoleteIndex > 0) {
                purge.accept(obsoleteIndex);
            }
        } catch (IOException e) {
            warning.log(LOG, Level.WARN, "not removed", "could not delete old snapshots: " + e);
        }
    }
}
