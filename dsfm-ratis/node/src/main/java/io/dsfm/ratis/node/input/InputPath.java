package io.dsfm.ratis.node.input;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.KeyLimits;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.Settings;
import io.dsfm.ratis.gateway.OutcomeSink;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.log.LogWriter;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.thread.DutyThread;
import io.dsfm.ratis.thread.Fatal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Batches inputs into log entries on the leader. Everything that arrives while earlier entries are in flight goes into
 * the next entry, so there is no batching timer, and batches grow with the load. The leader's own inputs go first in an
 * entry: see {@link VersionBarrier}, {@link TimerTrigger} and {@link Checkpoints}.
 *
 * <p>Threading: any thread offers inputs and then calls {@link #drain}, which appends inline unless another thread
 * already is (see {@link DutyThread}). The background thread appends due timers, and inputs that had to wait for room.
 *
 * <p>Invariants: inputs are appended in the order in which they were accepted. Timestamps never decrease. At most
 * {@code limits.entries-in-flight} entries have results that cannot be released yet.
 */
public final class InputPath {

    private static final long WAITING_BYTES_MAX = 64L << 20;

    /** Exceeded by at most one entry. Keeps a stalled disk from filling Ratis's queue, which would block the caller. */
    private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;

    /** The limit on entries that Ratis has not reported as committed: enough for a 1 s disk stall. */
    private static final int UNCOMMITTED_ENTRIES_MAX = 8_192;

    /** How long shutdown waits for an append that is blocked on the disk. */
    private static final long STOP_NANOS = 10_000_000_000L;

    private final NodeConfig.Limits limits;
    private final Settings settings;
    private final KeyLimits keyLimits;
    private final LogWriter log;
    private final ExecutionView execution;
    private final LongSupplier logTime;
    private final Supplier<Refusal> refusals;
    private final InputPathMetrics metrics;
    private final DutyThread duty;

    private final VersionBarrier versions;
    private final TimerTrigger timers;
    private final Checkpoints checkpoints;
    private final InFlightInput settingsChange = new InFlightInput();
    private final InFlightInput keyLimitsChange = new InFlightInput();
    private final BooleanSupplier hasInputs = this::hasInputs;

    private final MpscAtomicArrayQueue<PendingInput> waiting;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final UnreleasedEntries unreleased;
    /** A dequeued input that did not fit into the previous entry. */
    private volatile @Nullable PendingInput carried;

    private long lastTimestampNanos;

    /**
     * Creates the input path without starting it.
     *
     * @param settings appended to the log whenever they differ from the replicated settings
     * @param keyLimits likewise, but only in a group that uses idempotency keys
     * @param logTime the timestamp for entries, in nanoseconds since the epoch
     * @param nanoClock a monotonic clock
     * @param refusals explains to a client why its input was refused
     */
    public InputPath(
            NodeConfig.Limits limits,
            Settings settings,
            KeyLimits keyLimits,
            LogWriter log,
            ExecutionView execution,
            LongSupplier logTime,
            LongSupplier nanoClock,
            Supplier<Refusal> refusals,
            MetricRegistry registry,
            Fatal fatal) {
        this.limits = limits;
        this.unreleased = new UnreleasedEntries(limits.entriesInFlight());
        this.settings = settings;
        this.keyLimits = keyLimits;
        this.log = log;
        this.execution = execution;
        this.logTime = logTime;
        this.refusals = refusals;
        this.metrics = new InputPathMetrics(registry);
        this.versions = new VersionBarrier(execution, nanoClock);
        this.timers = new TimerTrigger(execution, logTime);
        this.checkpoints = new Checkpoints(nanoClock);
        this.waiting = new MpscAtomicArrayQueue<>(limits.pendingInputs());
        this.duty = new DutyThread(
                "input-path",
                this::doWork,
                this::drain,
                timers::sleepNanos,
                e -> fatal.onFatal("the input path failed: " + e.getMessage(), e));
    }

    public void start() {
        duty.start();
    }

    public void stop() throws InterruptedException {
        duty.stop(0, STOP_NANOS);
    }

    /** Queues an input; returns false if the queue is full. */
    public boolean offer(PendingInput input) {
        int bytes = input.bytes().size();
        if (waitingBytes.addAndGet(bytes) > WAITING_BYTES_MAX || !waiting.offer(input)) {
            waitingBytes.addAndGet(-bytes);
            metrics.onRefused();
            return false;
        }
        return true;
    }

    /**
     * Appends a change of the application's version. Later inputs wait until this node has executed it.
     *
     * @return the entry's index once it is committed; fails if it was not appended or its outcome is unknown
     */
    public CompletableFuture<Long> activate(int version) {
        CompletableFuture<Long> committed = versions.request(version);
        duty.signal();
        return committed;
    }

    /** Appends as many waiting inputs as there is room for, inline unless another thread already is. */
    public void drain() {
        duty.run();
    }

    /** Like {@link #drain}, but on the background thread. */
    public void signal() {
        duty.signal();
    }

    /** An instance has made progress, which may have scheduled a timer or unblocked a version change. */
    public void onProgress(Progress reached) {
        if (timers.needsWakeUp(reached) || versions.needsWakeUp()) {
            duty.signal();
        }
    }

    /** Whether inputs are waiting and earlier results may have made room for them. */
    public boolean mayAppend() {
        return hasWaiting() && unreleased.mayHaveRoom(execution.releasableIndex());
    }

    /** The number of queued inputs. */
    public int waiting() {
        return waiting.size();
    }

    /** The number of uncommitted entries. */
    public int entriesInFlight() {
        return inFlight.get();
    }

    /** Appends at most one entry; returns whether it made progress. */
    boolean doWork() {
        if (!log.isLeaderReady()) {
            // A new leader keeps its inputs until its first entry is committed.
            boolean isLeader = log.isLeader();
            versions.onNotReady(isLeader);
            if (!isLeader) {
                refuseWaiting();
            }
            return false;
        }
        if (!hasRoom()) {
            return false;
        }
        if (versions.hasRequest()) {
            return versions.tryActivate(input -> append(List.of(PendingInput.own(input))));
        }
        List<PendingInput> batch = new ArrayList<>();
        if (!versions.tryPass(batch, log.term(), hasInputs)) {
            return false;
        }
        addLeaderInputs(batch);
        int firstWaiting = batch.size();
        addWaitingInputs(batch);
        addKeyLimits(batch, firstWaiting);
        if (batch.isEmpty()) {
            return false;
        }
        append(batch);
        return true;
    }

    private boolean hasRoom() {
        return unreleased.count(log.term(), execution.releasableIndex()) < limits.entriesInFlight()
                && inFlight.get() < UNCOMMITTED_ENTRIES_MAX
                && inFlightBytes.get() < IN_FLIGHT_BYTES_MAX;
    }

    private boolean hasWaiting() {
        return carried != null || !waiting.isEmpty();
    }

    /** Whether there is a reason to append. An empty log counts, because its first entry defines the group id. */
    private boolean hasInputs() {
        return execution.lastIndex() == 0 || hasWaiting() || timers.isDue(execution.progress());
    }

    private void addLeaderInputs(List<PendingInput> batch) {
        Progress reached = execution.progress();
        if ((reached.index() == 0 || !reached.settings().equals(settings))
                && settingsChange.tryBegin(reached.index())) {
            batch.add(PendingInput.own(new Input.ChangeSettings(settings)));
        }
        timers.addIfDue(batch, reached);
        if (!batch.isEmpty() || !waiting.isEmpty()) { // a checkpoint never gets an entry of its own
            checkpoints.addIfDue(batch, execution.released());
        }
    }

    /** Puts the limits ahead of the waiting inputs. A log without keys gets none, so that older versions can read it. */
    private void addKeyLimits(List<PendingInput> batch, int firstWaiting) {
        Progress reached = execution.progress();
        if (!reached.keys().limits().equals(keyLimits)
                && (reached.keys().isUsed() || hasKey(batch))
                && keyLimitsChange.tryBegin(reached.index())) {
            batch.add(firstWaiting, PendingInput.own(new Input.ChangeKeyLimits(keyLimits)));
        }
    }

    private static boolean hasKey(List<PendingInput> batch) {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).input() instanceof Input.Submit submit && submit.key() != null) {
                return true;
            }
        }
        return false;
    }

    /** Fills the batch up to the entry limits, but always adds at least one waiting input. */
    private void addWaitingInputs(List<PendingInput> batch) {
        int bytes = sizeBytes(batch);
        for (int added = 0; added < limits.entryInputs(); added++) {
            PendingInput next = poll();
            if (next == null) {
                return;
            }
            bytes += InputBatchCodec.sizeBytes(next.input());
            if (bytes > limits.entryBytes() && added > 0) {
                carried = next;
                return;
            }
            batch.add(next);
            waitingBytes.addAndGet(-next.bytes().size());
        }
    }

    private @Nullable PendingInput poll() {
        PendingInput next = carried;
        if (next == null) {
            return waiting.relaxedPoll(); // poll would spin on a producer that was preempted
        }
        carried = null;
        return next;
    }

    private static int sizeBytes(List<PendingInput> batch) {
        int bytes = InputBatchCodec.HEADER_BYTES;
        for (int i = 0; i < batch.size(); i++) {
            bytes += InputBatchCodec.sizeBytes(batch.get(i).input());
        }
        return bytes;
    }

    private CompletableFuture<LogWriter.Appended> append(List<PendingInput> batch) {
        int bytes = sizeBytes(batch);
        lastTimestampNanos = Math.max(lastTimestampNanos, logTime.getAsLong());
        ByteBuffer entry = ByteBuffer.wrap(new byte[bytes]);
        InputBatchCodec.writeHeader(entry, lastTimestampNanos, batch.size());
        boolean isUrgent = false;
        for (PendingInput pending : batch) {
            InputBatchCodec.write(entry, pending.input(), pending.bytes().asReadOnlyByteBuffer());
            isUrgent |= isUrgent(pending.input());
        }
        inFlight.incrementAndGet();
        inFlightBytes.addAndGet(bytes);
        metrics.onEntry(batch.size(), bytes);
        long before = execution.lastIndex();
        CompletableFuture<LogWriter.Appended> result = log.append(entry.array(), isUrgent);
        result.thenAccept(appended -> onAppended(batch, bytes, appended));
        execution.onAppendEnded();
        long index = execution.lastIndex();
        if (index > before) {
            unreleased.add(new EntryId(log.term(), index));
        }
        return result;
    }

    /** Whether the input's result waits for replication even if the group's release level is {@code local}. */
    private static boolean isUrgent(Input input) {
        return input instanceof Input.OpenSession
                || input instanceof Input.Submit submit && submit.level() != ReleaseLevel.LOCAL;
    }

    /** Called by any thread. */
    private void onAppended(List<PendingInput> batch, int bytes, LogWriter.Appended appended) {
        inFlightBytes.addAndGet(-bytes);
        if (appended.fate() == LogWriter.Fate.REFUSED) {
            Refusal refusal = refusals.get();
            batch.forEach(pending -> refuse(pending, refusal));
        }
        boolean mayBeDueAgain = false;
        for (int i = 0; i < batch.size(); i++) {
            Input input = batch.get(i).input();
            if (input instanceof Input.FireTimers) {
                timers.onAppended(appended.index());
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeSettings) {
                settingsChange.end(appended.index());
                mayBeDueAgain = true;
            } else if (input instanceof Input.ChangeKeyLimits) {
                keyLimitsChange.end(appended.index());
            }
        }
        inFlight.decrementAndGet();
        if (mayBeDueAgain || appended.fate() != LogWriter.Fate.COMMITTED || mayAppend()) {
            duty.signal();
        }
    }

    private void refuseWaiting() {
        Refusal refusal = refusals.get();
        for (PendingInput next = poll(); next != null; next = poll()) {
            waitingBytes.addAndGet(-next.bytes().size());
            refuse(next, refusal);
        }
    }

    private static void refuse(PendingInput pending, Refusal why) {
        OutcomeSink sink = pending.sink();
        if (sink == null) {
            return;
        }
        Refusal.Builder refusal = why.toBuilder();
        if (pending.input() instanceof Input.Submit submit) {
            refusal.setClientId(submit.clientId()).setRequestNumber(submit.requestNumber());
        } else if (pending.input() instanceof Input.OpenSession open) {
            refusal.setClientId(open.clientId()).setCorrelationId(open.correlationId());
        }
        sink.onRefused(refusal.build());
    }
}
