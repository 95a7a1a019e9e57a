package io.dsfm.ratis.node.snapshot;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.replica.FrozenReplica;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.node.group.state.StateProtocol;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.JobSteps.ObsoleteException;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.BufferedOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to produce a snapshot file that may be published. The file comes from a frozen view, from a paused
 * instance or from another node.
 *
 * <p>Threading: a dedicated thread runs the job and blocks in it. Any thread may cancel it or ask for its progress.
 */
final class SnapshotJob {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotJob.class);

    /** Replaces {@link JobSteps#COPY_BYTES_MAX} for a node that is allowed to pause. It bounds the memory instead. */
    private static final int COPY_BYTES_MAX_IN_TURN = 64 << 20;

    private final Execution execution;
    private final SnapshotStore store;
    private final WriteControl control;
    private final JobSteps steps;
    private final long startNanos = System.nanoTime();

    private final SnapshotWriters writers;

    /** Whether the group has several variants. They take turns as the writer, so that one bug does not spoil all snapshots. */
    private final boolean takesTurns;

    private volatile boolean isPausing;
    private volatile @Nullable Instance writer;

    /**
     * A complete file that has not been fsynced.
     *
     * @param source where it came from, for the log
     * @param validity of the state that it holds
     */
    record Draft(
            SnapshotStore.Temporary file,
            long sequence,
            long position,
            String source,
            Supplier<JobSteps.Validity> validity) {}

    private record Frozen(Origin origin, FrozenReplica state, Thread owner) {}

    SnapshotJob(
            Execution execution,
            SnapshotStore store,
            JobSteps steps,
            SnapshotWriters writers,
            boolean takesTurns,
            boolean isPausing) {
        this.writers = writers;
        this.takesTurns = takesTurns;
        this.execution = execution;
        this.store = store;
        this.control = steps.control();
        this.steps = steps;
        this.isPausing = isPausing;
        control.leaveRoomIn(store.directory().path());
    }

    /** Whether an instance is, or is about to be, paused for this job. */
    boolean isPausing() {
        return isPausing;
    }

    JobSteps steps() {
        return steps;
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
        steps.requireState();
        List<Instance> candidates = writers.candidates();
        for (Instance instance : takesTurns ? candidates.stream().limit(1).toList() : candidates) {
            if (steps.call(instance, SnapshotJob::freezesQuickly)) {
                steps.awaitExecuted(() -> instance);
                Frozen frozen =
                        capture(instance, (replica, origin) -> freeze(origin, replica, JobSteps.COPY_BYTES_MAX));
                return frozen == null ? null : write(instance, frozen);
            }
        }
        return null;
    }

    private static boolean freezesQuickly(Replica replica) {
        return FrozenReplica.isSupported(replica) && !replica.isDigestSlow();
    }

    /** Writes the state of one trusted instance, which executes nothing meanwhile unless it can freeze. */
    Draft pause() throws IOException {
        try {
            return writeInTurn(steps.awaitExecuted(writers::toPause));
        } finally {
            isPausing = false;
        }
    }

    private Draft writeInTurn(Instance instance) throws IOException {
        Frozen frozen = steps.call(instance, FrozenReplica::isSupported)
                ? capture(instance, (replica, origin) -> freeze(origin, replica, copyBytesInTurn()))
                : null;
        if (frozen != null || instance.progress().keys().bytes() <= JobSteps.COPY_BYTES_MAX) {
            return writeInTurn(instance, frozen);
        }
        Path file = Files.createTempFile(store.directory().temporary(), "state", ".tmp");
        try (FileChannel spool = FileChannel.open(file, READ, WRITE, DELETE_ON_CLOSE)) {
            return writeInTurn(instance, capture(instance, (replica, origin) -> spool(origin, replica, spool)));
        }
    }

    /** Captures the state at an entry where a majority can confirm it. The votes become the draft's validity, which {@link #seal} awaits. */
    private <T> T capture(Instance instance, Confirmation.Capture<T> task) throws IOException {
        boolean followsSettlement = store.precedesSettlement();
        Confirmation.Capture<T> asWriter = (replica, origin) -> {
            writer = instance;
            return task.run(replica, origin);
        };
        StateProtocol states = steps.states();
        return states == null
                ? steps.call(instance, replica -> asWriter.run(replica, steps.origin(instance, replica)))
                : new Confirmation(execution, states, steps, instance, followsSettlement).capture(asWriter);
    }

    /** Returns the instance whose state was captured, or null. */
    @Nullable
    Instance writer() {
        return writer;
    }

    private static int copyBytesInTurn() {
        Runtime jvm = Runtime.getRuntime();
        return copyBytesInTurn(jvm.maxMemory(), jvm.totalMemory() - jvm.freeMemory());
    }

    /**
     * A copy briefly needs up to three times its size while it grows, which a nearly full heap does not have. A small
     * share of the heap is always allowed, because {@code usedBytes} includes garbage.
     */
    static int copyBytesInTurn(long heapBytes, long usedBytes) {
        long roomBytes = Math.max((heapBytes - usedBytes) / 4, heapBytes / 64);
        return (int) Math.min(COPY_BYTES_MAX_IN_TURN, Math.max(JobSteps.COPY_BYTES_MAX, roomBytes));
    }

    private Draft writeInTurn(Instance instance, @Nullable Frozen frozen) throws IOException {
        if (frozen == null) {
            return capture(instance, (replica, origin) -> write(origin, replica::writeSnapshot, "paused instance"));
        }
        isPausing = false;
        return write(instance, frozen);
    }

    /** Writes only the state machine's part, so that the pause does not grow with the idempotency keys. */
    private @Nullable Frozen spool(Origin origin, Replica replica, FileChannel spool) throws IOException {

        FrozenReplica state = FrozenReplica.of(replica, copyBytesInTurn(), () -> {
            var out = new BufferedOutputStream(control.to(spool));
            replica.machine().writeSnapshot(out);
            out.flush();
            return target -> Channels.newInputStream(spool.position(0)).transferTo(target);
        });
        return state == null ? null : new Frozen(origin, state, Thread.currentThread());
    }

    private @Nullable Frozen freeze(Origin origin, Replica replica, int copyBytesMax) throws IOException {

        FrozenReplica state = FrozenReplica.of(replica, copyBytesMax);
        return state == null ? null : new Frozen(origin, state, Thread.currentThread());
    }

    private Draft write(Instance instance, Frozen frozen) throws IOException {
        Draft draft = null;
        long rebuilds = instance.rebuilds();
        try {
            draft = steps.inCodeOf(
                    instance, () -> write(frozen.origin(), frozen.state()::writeSnapshot, "frozen view"));
            return draft;
        } catch (RuntimeException | IOError e) {
            instance.onViewFailed(rebuilds, e);
            throw e;
        } finally {
            release(instance, frozen, draft);
        }
    }

    private void release(Instance instance, Frozen frozen, @Nullable Draft draft) throws IOException {
        try {
            steps.release(instance, frozen.owner(), frozen.state()::release);
        } catch (IOException e) {
            if (draft != null) { // otherwise the write's own failure is on its way up
                store.discard(draft.file());
                throw e;
            }
        }
    }

    private Draft write(Origin origin, SnapshotFile.Writer content, String source) throws IOException {
        steps.report(() -> String.format(
                Locale.ROOT,
                "writing a snapshot: %,d MB in %d s",
                control.bytes() / 1_000_000,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos)));
        SnapshotStore.Temporary file = store.writeTemporary(origin.entry(), origin.version(), content, control);

        return new Draft(file, origin.sequence(), origin.position(), source, origin.validity());
    }

    /** Copies another node's snapshot, and checks it against this node's log and results. */
    Draft fetch(SnapshotSource source) throws IOException {
        steps.report(() -> String.format(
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
        steps.report(() -> "verifying the snapshot of " + source.node());
        try {
            SnapshotHeader header = headerOf(file, source);
            Supplier<JobSteps.Validity> validity =
                    () -> execution.feed().truncations() == truncations && execution.isFit()
                            ? JobSteps.Validity.VALID
                            : JobSteps.Validity.INVALID;
            Draft draft = new Draft(file, header.sequence(), header.position(), source.node(), validity);
            awaitCommitted(draft);
            String difference = differenceFrom(header, source);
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

    private @Nullable String differenceFrom(SnapshotHeader header, SnapshotSource source) throws IOException {
        EntryId entry = source.entry();
        long term = entry.equals(store.latestEntry())
                ? entry.term()
                : execution.feed().termAt(entry.index());
        if (header.index() != entry.index() || header.term() != entry.term() || term != entry.term()) {
            return "its last entry is not in this node's log";
        }

        Long chainDigest = JobSteps.await(execution.stream().chainDigest(header.sequence()), this::isCancelled);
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

    /** Fsyncs the file, and waits until its entries are committed and it is valid. If it is invalid, this throws, and the snapshot is tried again. */
    SnapshotHandle seal(Draft draft) throws IOException {
        steps.report(() -> "syncing and checksumming the snapshot");
        SnapshotHandle sealed = store.seal(draft.file());
        awaitCommitted(draft);
        steps.report(() -> "compacting the log");
        return sealed;
    }

    private void awaitCommitted(Draft draft) throws IOException {
        steps.awaitCommitted(draft.file().stored().index(), draft.sequence(), draft.position(), draft.validity());
        execution.stream().force();
    }
}
