package io.dsfm.ratis.node.snapshot;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.FrozenReplica;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.SnapshotHeader;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to produce a snapshot file that may be published. The file comes from a frozen view, from a paused
 * instance or from another node.
 *
 * <p>Instances execute speculatively, but a snapshot must contain only committed entries. A file may therefore be
 * published only when its last entry is committed and all trusted instances agree up to that entry.
 *
 * <p>Threading: a dedicated thread runs the job and blocks in it. Any thread may cancel it or ask for its progress.
 */
final class SnapshotJob {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotJob.class);

    /** Copying this many bytes of sessions and timers takes a few milliseconds, which results can wait. */
    private static final int COPY_BYTES_MAX = 2 << 20;
    /** The same limit for a node that is allowed to pause. It bounds the memory instead. */
    private static final int COPY_BYTES_MAX_IN_TURN = 64 << 20;

    /** Bounds the wait for the result stream, which may have dropped a result. */
    private static final long STREAM_NANOS = 200_000_000L;

    private static final long CHECK_MILLIS = 5;

    private final Execution execution;
    private final SnapshotStore store;
    private final WriteControl control;
    private final long neededIndex;
    private final long startNanos = System.nanoTime();

    private volatile Supplier<CommandProgress> progress = () -> working("starting a snapshot");
    private volatile boolean isPausing;

    /**
     * A complete file that has not been fsynced.
     *
     * @param source where it came from, for the log
     * @param isValid whether the state that it holds can still become committed
     */
    record Draft(SnapshotStore.Temporary file, long sequence, long position, String source, BooleanSupplier isValid) {}

    /** The attempt has been overtaken by events. Nothing is wrong with this node, and another attempt can succeed. */
    static final class ObsoleteException extends IOException {

        private static final long serialVersionUID = 1;

        ObsoleteException(String message) {
            super(message);
        }
    }

    /** No snapshot is possible right now. Not counted as a failure. */
    static final class NothingToTakeException extends IOException {

        private static final long serialVersionUID = 1;

        NothingToTakeException(String message) {
            super(message);
        }
    }

    /** The snapshot must include {@code neededIndex}, unless the log ends before it. */
    SnapshotJob(Execution execution, SnapshotStore store, WriteControl control, long neededIndex, boolean isPausing) {
        this.execution = execution;
        this.store = store;
        this.control = control;
        this.neededIndex = neededIndex;
        this.isPausing = isPausing;
    }

    /** Whether an instance is, or is about to be, paused for this job. */
    boolean isPausing() {
        return isPausing;
    }

    CommandProgress progress() {
        return progress.get();
    }

    /** Ends the job at its next step. A state machine that is writing gets an {@link IOException} from its stream. */
    void cancel() {
        control.cancel();
    }

    boolean isCancelled() {
        return control.isCancelled();
    }

    /** Writes a frozen view. Returns null if no instance can provide one without delaying results. */
    @Nullable
    Draft freeze() throws IOException {
        requireState();
        for (Instance instance : execution.instances()) {
            if (instance.isTrusted() && call(instance, SnapshotJob::freezesQuickly)) {
                awaitExecuted(() -> instance);
                Frozen frozen = call(instance, replica -> freeze(instance, replica, COPY_BYTES_MAX));
                return frozen == null ? null : write(instance, frozen);
            }
        }
        return null;
    }

    private static boolean freezesQuickly(Replica replica) {
        return FrozenReplica.isSupported(replica) && !replica.isDigestSlow();
    }

    /** Writes the state of the slowest trusted instance, which executes nothing meanwhile unless it can freeze. */
    Draft pause() throws IOException {
        try {
            Instance instance = awaitExecuted(execution::leastAdvanced);
            Frozen frozen = call(instance, replica -> freeze(instance, replica, COPY_BYTES_MAX_IN_TURN));
            if (frozen != null || instance.progress().keys().bytes() <= COPY_BYTES_MAX) {
                return writeInTurn(instance, frozen);
            }
            Path file = Files.createTempFile(store.directory().temporary(), "state", ".tmp");
            try (FileChannel spool = FileChannel.open(file, READ, WRITE, DELETE_ON_CLOSE)) {
                return writeInTurn(instance, call(instance, replica -> spool(instance, replica, spool)));
            }
        } finally {
            isPausing = false;
        }
    }

    private Draft writeInTurn(Instance instance, @Nullable Frozen frozen) throws IOException {
        if (frozen == null) {
            return call(instance, replica -> write(origin(instance, replica), replica::writeSnapshot));
        }
        isPausing = false;
        return write(instance, frozen);
    }

    /** Writes only the state machine's part, so that the pause does not grow with the idempotency keys. */
    private @Nullable Frozen spool(Instance instance, Replica replica, FileChannel spool) throws IOException {
        Origin origin = origin(instance, replica);
        FrozenReplica state = FrozenReplica.of(replica, COPY_BYTES_MAX_IN_TURN, () -> {
            var out = new BufferedOutputStream(control.to(spool));
            replica.machine().writeSnapshot(out);
            out.flush();
            return target -> Channels.newInputStream(spool.position(0)).transferTo(target);
        });
        return state == null ? null : new Frozen(origin, state, Thread.currentThread());
    }

    /** The point at which an instance's state was captured. */
    private record Origin(EntryId entry, int version, long sequence, long position, BooleanSupplier isValid) {}

    private record Frozen(Origin origin, FrozenReplica state, Thread owner) {

        /** If the instance has abandoned the thread that froze the view, that thread may still be in the machine. */
        void release() {
            if (owner.equals(Thread.currentThread())) {
                state.release();
                return;
            }
            Daemons.start("release-view", () -> {
                try {
                    owner.join();
                    state.release();
                } catch (InterruptedException | RuntimeException e) {
                    LOG.warn("cannot release the view of an abandoned instance: {}", e.toString());
                }
            });
        }
    }

    private Origin origin(Instance instance, Replica replica) throws IOException {
        if (replica.lastIndex() == 0) {
            throw new ObsoleteException("the instance is in the initial state");
        }
        // If the instance has a rollback pending, this value keeps the snapshot from being published.
        long truncations = execution.feed().truncationsUndoneBy(instance.ordinal());
        long rebuilds = instance.rebuilds();
        return new Origin(
                new EntryId(replica.lastTerm(), replica.lastIndex()),
                replica.version(),
                replica.sequence(),
                replica.position(),
                () -> execution.feed().truncations() == truncations
                        && instance.isTrusted()
                        && instance.rebuilds() == rebuilds);
    }

    private @Nullable Frozen freeze(Instance instance, Replica replica, int copyBytesMax) throws IOException {
        Origin origin = origin(instance, replica);
        FrozenReplica state = FrozenReplica.of(replica, copyBytesMax);
        return state == null ? null : new Frozen(origin, state, Thread.currentThread());
    }

    private Draft write(Instance instance, Frozen frozen) throws IOException {
        Draft draft = null;
        try {
            draft = write(frozen.origin(), frozen.state()::writeSnapshot);
            return draft;
        } finally {
            release(instance, frozen, draft);
        }
    }

    /** Releases a view. The instance runs its tasks in order, so this precedes the next freeze. */
    private void release(Instance instance, Frozen frozen, @Nullable Draft draft) throws IOException {
        CompletableFuture<Boolean> released = instance.execute(replica -> {
            frozen.release();
            return true;
        });
        try {
            await(released, () -> instance.isEnded() || !instance.isTrusted());
        } catch (IOException e) {
            if (draft != null) { // otherwise the write's own failure is on its way up
                store.discard(draft.file());
                throw e;
            }
        }
    }

    private Draft write(Origin origin, SnapshotFile.Writer content) throws IOException {
        progress = () -> working(String.format(
                Locale.ROOT,
                "writing a snapshot: %,d MB in %d s",
                control.bytes() / 1_000_000,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)));
        SnapshotStore.Temporary file = store.writeTemporary(origin.entry(), origin.version(), content, control);
        String source = isPausing ? "paused instance" : "frozen view";
        return new Draft(file, origin.sequence(), origin.position(), source, origin.isValid());
    }

    /** Copies another node's snapshot, and checks it against this node's log and results. */
    Draft fetch(SnapshotSource source) throws IOException {
        progress = () -> working(String.format(
                Locale.ROOT,
                "fetching the snapshot of %s: %,d of %,d MB",
                source.node(),
                control.bytes() / 1_000_000,
                source.sizeBytes() / 1_000_000));
        long truncations = execution.feed().truncations();
        SnapshotStore.Temporary file;
        try {
            file = store.copyTemporary(source, control);
        } catch (SnapshotSource.UnavailableException e) {
            throw new ObsoleteException(String.valueOf(e.getMessage()));
        }
        progress = () -> working("verifying the snapshot of " + source.node());
        try {
            SnapshotHeader header = headerOf(file, source);
            BooleanSupplier isValid = () -> execution.feed().truncations() == truncations && execution.isFit();
            Draft draft = new Draft(file, header.sequence(), header.position(), source.node(), isValid);
            awaitCommitted(draft);
            String difference = differenceFrom(header, source.entry());
            if (difference != null) {
                throw rejected(source, difference);
            }
            return draft;
        } catch (IOException | RuntimeException | Error e) {
            store.discard(file);
            throw e;
        }
    }

    private SnapshotHeader headerOf(SnapshotStore.Temporary file, SnapshotSource source) throws IOException {
        SnapshotHeader[] header = new SnapshotHeader[1];
        try {
            SnapshotFile.read(file.file(), store.identity(), (version, in) -> header[0] = SnapshotHeader.readFrom(in));
        } catch (IOException e) {
            throw rejected(source, "it is damaged: " + e.getMessage());
        }
        // A snapshot with more outcomes than this node would never be reached, so reject it before waiting for that.
        var own = execution.mostAdvanced().progress();
        if (own.index() >= header[0].index() && own.position() < header[0].position()) {
            throw rejected(source, "it includes more outcomes than this node has produced");
        }
        return header[0];
    }

    private @Nullable String differenceFrom(SnapshotHeader header, EntryId entry) throws IOException {
        long term = entry.equals(store.latestEntry())
                ? entry.term()
                : execution.feed().termAt(entry.index());
        if (header.index() != entry.index() || header.term() != entry.term() || term != entry.term()) {
            return "its last entry is not in this node's log";
        }
        Long chainDigest = await(execution.stream().chainDigest(header.sequence()), this::isCancelled);
        return chainDigest == null || chainDigest == header.chainDigest()
                ? null
                : "its outputs differ from this node's results: sequence=" + header.sequence();
    }

    private static ObsoleteException rejected(SnapshotSource source, String reason) {
        LOG.warn(
                "rejected a snapshot from another node because {}: node={}, index={}",
                reason,
                source.node(),
                source.entry().index());
        source.reject();
        return new ObsoleteException(reason);
    }

    /** Fsyncs the file, and waits until it may be published. */
    SnapshotHandle seal(Draft draft) throws IOException {
        progress = () -> working("syncing and checksumming the snapshot");
        SnapshotHandle sealed = store.seal(draft.file());
        awaitCommitted(draft);
        progress = () -> working("compacting the log");
        return sealed;
    }

    private void awaitCommitted(Draft draft) throws IOException {
        long index = draft.file().stored().index();
        progress = () -> waiting(
                "waiting until the snapshot's last entry is committed and executed",
                Math.max(0, index - execution.feed().committed().index()) + Math.max(0, index - leastExecuted()));
        while (true) {
            boolean isCommitted = execution.feed().committed().index() >= index
                    && leastExecuted() >= index
                    && execution.release().comparedPosition() >= draft.position();
            // Checked second: the entry that was committed may have replaced the snapshot's.
            if (!draft.isValid().getAsBoolean() || !execution.feed().isOpen()) {
                throw new ObsoleteException("its entries were truncated, or its instance was quarantined or restored");
            }
            if (isCommitted) {
                break;
            }
            sleep();
        }
        // Restarting from a snapshot that is newer than the stored results would leave a gap in the stream.
        long sinceNanos = System.nanoTime();
        while (!execution.stream().isStored(draft.sequence()) && System.nanoTime() - sinceNanos < STREAM_NANOS) {
            sleep();
        }
    }

    private long leastExecuted() {
        return execution.instances().stream()
                .filter(Instance::isTrusted)
                .mapToLong(instance -> instance.progress().index())
                .min()
                .orElse(0);
    }

    /** Waits until each trusted instance is between two entries, and so is not restoring an older snapshot. */
    void awaitRollbacks() {
        for (Instance instance : execution.instances()) {
            try {
                call(instance, replica -> true);
            } catch (IOException e) {
                // It is not trusted. A rebuild that loses its snapshot starts again with the newer one.
            }
        }
    }

    private void requireState() throws NothingToTakeException {
        if (!execution.isFit()) {
            throw new NothingToTakeException("this node has no healthy instance");
        }
        if (execution.feed().lastIndex() == 0) {
            throw new NothingToTakeException("no entry has been executed yet");
        }
    }

    /** Waits until the chosen instance has executed the needed entries, and returns it. */
    private Instance awaitExecuted(Supplier<Instance> choice) throws IOException {
        while (true) {
            requireState();
            Instance instance = choice.get();
            long behind = Math.min(neededIndex, execution.feed().lastIndex())
                    - instance.progress().index();
            if (!instance.isTrusted()) {
                throw new ObsoleteException("the instance was quarantined");
            }
            if (behind <= 0) {
                return instance;
            }
            progress = () -> waiting("catching up before the snapshot: " + behind + " entries behind", behind);
            sleep();
        }
    }

    /** Runs a task on an instance. Withdraws the task if the instance, which may be hung, is quarantined first. */
    private <T> T call(Instance instance, Instance.Task<T> task) throws IOException {
        AtomicBoolean isClaimed = new AtomicBoolean();
        CompletableFuture<T> result = instance.execute(replica -> {
            if (isClaimed.getAndSet(true)) {
                throw new ObsoleteException("withdrawn");
            }
            return task.run(replica);
        });
        return await(
                result,
                () -> instance.isEnded() || (!instance.isTrusted() || isCancelled()) && !isClaimed.getAndSet(true));
    }

    private static <T> T await(CompletableFuture<T> result, BooleanSupplier isPointless) throws IOException {
        while (true) {
            try {
                return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (isPointless.getAsBoolean()) {
                    throw new ObsoleteException("the instance was quarantined or stopped");
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause
                        ? cause
                        : new IOException(String.valueOf(e.getCause()), e.getCause());
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
    }

    private void sleep() throws IOException {
        if (isCancelled()) {
            throw new ObsoleteException("the snapshot was cancelled");
        }
        try {
            Thread.sleep(CHECK_MILLIS);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while taking a snapshot");
    }

    static CommandProgress working(String activity) {
        return CommandProgress.newBuilder().setActivity(activity).build();
    }

    private static CommandProgress waiting(String activity, long remaining) {
        return working(activity).toBuilder().setRemaining(remaining).build();
    }
}
