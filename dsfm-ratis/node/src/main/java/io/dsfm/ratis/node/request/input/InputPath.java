package io.dsfm.ratis.node.request.input;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.network.gateway.Requests;
import io.dsfm.ratis.network.gateway.SubmitReader;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.LogWriter;
import io.dsfm.ratis.support.memory.HeapShare;
import io.dsfm.ratis.support.thread.DutyThread;
import io.dsfm.ratis.support.thread.Fatal;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Delegation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches inputs into log entries on the leader. Everything that arrives while earlier entries are in flight goes into
 * the next entry, so batches grow with the load; see {@link Pipeline}. The leader's own inputs go first in an
 * entry: see {@link VersionBarrier}, {@link LeaderInputs} and {@link CheckpointWriter}. {@link Admission} refuses the calls that
 * would wait too long.
 *
 * <p>Threading: any thread offers inputs and then calls {@link #drain}, which appends inline unless another thread
 * already is (see {@link DutyThread}). The background thread appends due timers, and inputs that had to wait for room.
 *
 * <p>Invariants: inputs are appended in the order in which they were accepted. Timestamps never decrease. At most
 * {@code limits.entries-in-flight} entries are being replicated, and as many are in the {@link Backlog}.
 */
public final class InputPath {

    /** Exceeded by at most one entry. Keeps a stalled disk from filling Ratis's queue, which would block the caller. */
    private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;

    /** The limit on entries that Ratis has not reported as committed: enough for a 1 s disk stall. */
    private static final int UNCOMMITTED_ENTRIES_MAX = 8_192;

    /** How long shutdown waits for an append that is blocked on the disk. */
    private static final long STOP_NANOS = 10_000_000_000L;

    /** Inputs that make no progress for this long show that the group does not serve, whatever its leader's state is. */
    private static final long STALL_NANOS = 500_000_000L;

    /** A recheck stays overdue while another thread is in an append, and the background thread must not spin meanwhile. */
    static final long RECHECK_SLEEP_NANOS_MIN = 1_000_000L;

    private final LeaderInputs leaderInputs;
    private final LogWriter log;
    private final ExecutionView execution;
    private final LongSupplier nanoClock;
    private final Supplier<Refusal> refusals;
    private final Counter appendedEntries;
    private final Counter appendedInputs;
    private final Counter appendedBytes;
    private final Counter refusedOffers;
    private final Histogram inputsPerEntry;
    private final DutyThread duty;

    private final VersionBarrier versions;
    private final TimerTrigger timers;
    private final CheckpointWriter checkpoints;
    private final BooleanSupplier hasInputs = this::hasInputs;

    private final InputQueue waiting;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong inFlightBytes = new AtomicLong();
    private final Pipeline pipeline;
    private final Backlog backlog;
    private final Admission admission;
    /** When the background thread looks again at inputs that the pipeline has held back. */
    private volatile long recheckNanos;

    private volatile boolean isRecheckPending;

    private final DowntimeTracker downtime;
    private volatile BooleanSupplier admitsInputs = () -> true;
    private volatile BooleanSupplier supportsDowntime = () -> false;
    private volatile LongSupplier slowestSyncMillis = () -> 0;

    /** When the last append began. */
    private volatile long appendedNanos;

    private long lastTimestampNanos;
    /** Whether a result of the last entry with requests waits for replication, and so for that of its checkpoint. */
    private boolean wasUrgent;

    /** {@code refusals} explains to a client why its input was refused. */
    public InputPath(
            NodeConfig.Limits limits,
            LeaderInputs leaderInputs,
            LogWriter log,
            ExecutionView execution,
            LongSupplier nanoClock,
            Supplier<Refusal> refusals,
            MetricRegistry registry,
            Fatal fatal) {
        this.pipeline = new Pipeline(limits.entriesInFlight(), new ByteWindow(this::slowestSyncNanos));
        this.nanoClock = nanoClock;
        this.leaderInputs = leaderInputs;
        this.log = log;
        this.execution = execution;
        this.refusals = refusals;
        this.appendedEntries = registry.counter("input.entries");
        this.appendedInputs = registry.counter("input.inputs");
        this.appendedBytes = registry.counter("input.bytes");
        this.refusedOffers = registry.counter("input.refused");
        this.inputsPerEntry = registry.histogram("input.inputsPerEntry");
        this.versions = new VersionBarrier(execution, nanoClock);
        this.timers = leaderInputs.timers();
        this.downtime = new DowntimeTracker(leaderInputs::forgetsExpiredIds);
        this.checkpoints = new CheckpointWriter(execution);
        this.waiting = new InputQueue(limits, HeapShare.bytes(), nanoClock);
        this.backlog = new Backlog(limits.entriesInFlight());
        this.admission = new Admission(backlog, waiting, pipeline, limits.entriesInFlight());
        this.duty = new DutyThread(
                "input-path",
                this::doWork,
                this::drain,
                this::sleepNanos,
                e -> fatal.onFatal("the input path failed: " + e.getMessage(), e));
    }

    public void start() {
        duty.start();
    }

    public void stop() throws InterruptedException {
        duty.stop(0, STOP_NANOS);
    }

    /**
     * Queues copies of the first {@code count} requests, until one is not admitted.
     *
     * @param identity the caller of the requests without a voucher
     * @param sink notified if a queued request is refused
     * @return the number of queued requests
     */
    public int offer(Requests requests, int count, Owner sender, String identity, OutcomeSink sink) {
        int callsMax = admission.room(sink, count, requests.averageBytes(), nanoClock.getAsLong());
        int taken = waiting.offer(requests, count, callsMax, sender, identity, sink);
        if (taken < count) {
            refusedOffers.inc();
        }
        return taken;
    }

    /** Returns the refusal of a request that {@link #offer} has not taken. */
    public Refusal refusal() {
        Refusal refusal = refusals.get();
        if (refusal.getReason() != RefusalReason.BUSY || !refusal.getDetail().equals(Leadership.OVERLOADED)) {
            return refusal;
        }
        // The checkpoint may need a second round trip.
        long lagNanos = admission.lagNanos(nanoClock.getAsLong()) + 2 * pipeline.baseNanos();
        return refusal.toBuilder().setLagNanos(Math.max(1, lagNanos)).build();
    }

    /**
     * Queues an input without a payload; returns false if the queue is full.
     *
     * @param sink notified if the input is refused later; null if no client is waiting
     */
    public boolean offer(Input input, @Nullable OutcomeSink sink) {
        boolean isTaken = waiting.offer(input, sink);
        if (!isTaken) {
            refusedOffers.inc();
        }
        return isTaken;
    }

    /** Returns the release level that the reader's current request asks for. */
    public static ReleaseLevel level(SubmitReader request) {
        return switch (request.release()) {
            case io.dsfm.ratis.proto.ReleaseLevel.COMMITTED_VALUE -> ReleaseLevel.COMMITTED;
            case io.dsfm.ratis.proto.ReleaseLevel.COVERED_VALUE -> ReleaseLevel.COVERED;
            default -> ReleaseLevel.LOCAL; // the loosest level, so that the group's level applies
        };
    }

    /** Returns the hash of the idempotency key of the reader's current request. */
    public static RequestKey key(SubmitReader request, Caller caller) {
        return key(request.idempotencyKey(), request, caller);
    }

    /** Takes the key's text, so that it is not decoded twice. */
    static RequestKey key(String text, SubmitReader request, Caller caller) {
        String voucher = request.voucher();
        String owner = Delegation.isVoucher(voucher) ? Delegation.caller(voucher) : request.keyOwner();
        // A forwarded key must not belong to the forwarding node, since its retry may come through another.
        return RequestKey.of(owner.isEmpty() && !request.hasVoucher() ? caller.keyOwner() : owner, text);
    }

    /** Tells a slow disk from a slow link, by the time per fsync of the slowest member. Call it before {@link #start}. */
    public void allowForSyncs(LongSupplier slowestMillis) {
        slowestSyncMillis = slowestMillis;
    }

    private long slowestSyncNanos() {
        return TimeUnit.MILLISECONDS.toNanos(slowestSyncMillis.getAsLong());
    }

    /** No timer fires while the condition holds. Call it before {@link #start}. */
    public void pauseTimersWhile(BooleanSupplier condition) {
        timers.pauseWhile(condition);
    }

    /**
     * Records downtime in the log while {@code isSupported} holds. Call it before {@link #start}.
     *
     * @param isAdmitting whether this node accepts and executes new commands
     */
    public void recordDowntime(BooleanSupplier isSupported, BooleanSupplier isAdmitting) {
        supportsDowntime = isSupported;
        admitsInputs = isAdmitting;
    }

    /**
     * Appends a change of the application's version. Later inputs wait until this node has executed it.
     *
     * @return the entry's index once it is committed; fails if it was not appended or its outcome is unknown
     */
    public CompletableFuture<Long> activate(int version, long jar) {
        CompletableFuture<Long> committed = versions.request(version, jar);
        duty.signal();
        return committed;
    }

    /** Appends a decision, unless this node does not lead or the log has another decision after {@code afterIndex}. */
    public CompletableFuture<LogWriter.Appended> decide(Input.Decision decision, long afterIndex) {
        return decide(decision, afterIndex, Long.MAX_VALUE);
    }

    /** Also refuses the decision if this leader has appended a checkpoint after {@code throughSequence}. */
    public CompletableFuture<LogWriter.Appended> decide(
            Input.Decision decision, long afterIndex, long throughSequence) {
        CompletableFuture<LogWriter.Appended> appended =
                checkpoints.request(decision, log.term(), afterIndex, throughSequence);
        duty.signal();
        return appended;
    }

    /** Precedes any use of an entry that is being appended in this term, and may overwrite its decision. */
    public void onAppending(long term, byte[] entry) {
        checkpoints.requireTerm(term, entry);
    }

    /** Whether this is the very array that is being appended, and {@link #complete} must follow. */
    public boolean isIncomplete(byte[] entry) {
        return checkpoints.isAppending(entry);
    }

    /** Lets a checkpoint cover its own entry only while the condition holds. Call it before {@link #start}. */
    public void inlineCheckpointsWhile(BooleanSupplier condition) {
        checkpoints.inlineWhile(condition);
    }

    /** Writes the checkpoint into an entry, inside {@link LogWriter#append} and before the log stores it. May wait briefly. */
    public void complete(EntryId id, byte[] entry) {
        checkpoints.complete(id, entry);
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

    /**
     * Accounts for released results, and returns whether inputs are waiting and may have room now. A caller that races
     * with an append can miss the room, but the appending thread then finds it in its next step.
     */
    public boolean mayAppend() {
        dropReleased();
        if (pipeline.isFull()) {
            return isCheckpointOverdue();
        }
        boolean isCheckpointDue = isCheckpointDue();
        return (isCheckpointDue || mayDequeue()) && !isHeldBack(isCheckpointDue);
    }

    private boolean isCheckpointDue() {
        return checkpoints.isDue(log.term());
    }

    /** Whether a checkpoint cannot wait for room in the pipeline, because no commit will make any, or because only bytes are short. */
    private boolean isCheckpointOverdue() {
        return (inFlight.get() == 0 || pipeline.isFullOnlyByBytes()) && isCheckpointDue();
    }

    public int waiting() {
        return waiting.size();
    }

    /** The number of uncommitted entries. */
    public int entriesInFlight() {
        return inFlight.get();
    }

    /** Appends at most one entry; returns whether it made progress. */
    boolean doWork() {
        if (isRecheckPending && nanoClock.getAsLong() - recheckNanos >= 0) {
            isRecheckPending = false;
        }
        checkpoints.onTerm(log.term());
        boolean isReady = log.isLeaderReady();
        CheckpointWriter.Request decision = checkpoints.poll(isReady);
        if (decision != null) {
            append(List.of(decision.decision()), null).thenAccept(decision.appended()::complete);
            return true;
        }
        if (!isReady) {
            // A new leader keeps its inputs until its first entry is committed.
            boolean isLeader = log.isLeader();
            versions.onNotReady(isLeader);
            if (!isLeader) {
                refuseWaiting();
            }
            return false;
        }
        if (downtime.tryEndQuiet(execution.progress())) {
            waiting.offer(Input.KeepAlive.NO_OP, null);
        }
        if (admission.isExcessive(nanoClock.getAsLong())) {
            shedWaiting();
        }
        if (!hasRoom()) {
            if (isCheckpointOverdue()) {
                append(List.of(checkpoints.next()), null);
            }
            return false;
        }
        if (versions.hasRequest()) {
            return versions.tryActivate(input -> append(List.of(input), null));
        }
        boolean isCheckpointDue = isCheckpointDue();
        if ((isCheckpointDue || mayDequeue()) && isHeldBack(isCheckpointDue)) {
            return false;
        }
        // Read before the barrier, so that an input that arrives in between cannot precede the term's version marker.
        boolean hasClientInputs = mayDequeue();
        List<Input> own = new ArrayList<>(2);
        if (!versions.tryPass(own, log.term(), hasInputs)) {
            return false;
        }
        leaderInputs.addDue(own);
        WaitingEntry clients = hasClientInputs ? dequeue() : null;
        boolean recordsKeyText = leaderInputs.addKeyLimits(own, clients != null && clients.hasKey());
        // Not decided on arrival: before the barrier, a new leader may not have executed the log's limits yet.
        if (clients != null && !recordsKeyText) {
            clients.dropKeyTexts();
        }
        if (own.isEmpty() && clients == null && !isCheckpointDue) {
            return false;
        }
        checkpoints.addAgreedState(own);
        own.add(checkpoints.next());
        append(own, clients);
        return true;
    }

    /**
     * Whether the {@link Pipeline} delays the next entry. If so, schedules a recheck in case no release follows. At most one
     * recheck is pending, so a hold rarely costs a wake-up.
     */
    private boolean isHeldBack(boolean isCheckpointDue) {
        long nowNanos = nanoClock.getAsLong();
        Progress reached = execution.progress();
        // If results need agreement, those of an executed entry can become due while the leader executes the next.
        boolean isForExecutedEntry = isCheckpointDue && !checkpoints.hasCovered(reached.sequence());
        boolean isEarly = !isForExecutedEntry && pipeline.awaitsExecution(reached.index(), nowNanos)
                || !isCheckpointDue && pipeline.holdsBack(waiting.size(), waiting.payloadBytes(), nowNanos);
        boolean isHeld = isEarly && !timers.isDue(reached);
        if (isHeld && !isRecheckPending) {
            recheckNanos = pipeline.holdEndNanos();
            isRecheckPending = true;
            duty.signal();
        }
        return isHeld;
    }

    /** How long the background thread may sleep. */
    long sleepNanos() {
        observe(leaderInputs.nextTimestampNanos(0));
        long timerNanos = timers.sleepNanos();
        if (!isRecheckPending) {
            return timerNanos;
        }
        return Math.min(timerNanos, Math.max(recheckNanos - nanoClock.getAsLong(), RECHECK_SLEEP_NANOS_MIN));
    }

    private void observe(long logNanos) {
        long nowNanos = nanoClock.getAsLong();
        boolean isStalled = (hasWaiting() || inFlight.get() > 0) && nowNanos - appendedNanos > STALL_NANOS;
        downtime.observe(log.term(), logNanos, nowNanos, !isStalled && admitsInputs.getAsBoolean());
    }

    private boolean hasRoom() {
        pipeline.onTerm(log.term());
        backlog.onTerm(log.term());
        dropReleased();
        return !pipeline.isFull()
                && inFlight.get() < UNCOMMITTED_ENTRIES_MAX
                && inFlightBytes.get() < IN_FLIGHT_BYTES_MAX;
    }

    private void dropReleased() {
        long index = execution.releasableIndex();
        long nowNanos = nanoClock.getAsLong(); // read second, so that no latency comes out too short
        pipeline.onReleased(index, nowNanos);
        long chosen = Math.max(checkpoints.next().sequence(), execution.releasedSequence());
        backlog.onProgress(execution.progress(), chosen, pipeline.baseNanos(), nowNanos);
    }

    private boolean mayDequeue() {
        return hasWaiting() && !backlog.isFull(nanoClock.getAsLong());
    }

    private @Nullable WaitingEntry dequeue() {
        WaitingEntry clients = waiting.poll();
        if (clients != null) {
            long nowNanos = nanoClock.getAsLong();
            admission.onDequeued(nowNanos - clients.queuedNanos, nowNanos);
        }
        return clients;
    }

    private boolean hasWaiting() {
        return waiting.size() > 0;
    }

    /** Whether there is a reason to append. An empty log counts, because its first entry defines the group id. */
    private boolean hasInputs() {
        return execution.lastIndex() == 0 || hasWaiting() || isCheckpointDue() || timers.isDue(execution.progress());
    }

    /** Appends an entry with the leader's own inputs, followed by those of clients. */
    private CompletableFuture<LogWriter.Appended> append(List<Input> planned, @Nullable WaitingEntry clients) {
        long term = log.term();
        lastTimestampNanos = leaderInputs.nextTimestampNanos(lastTimestampNanos);
        Input.Downtime outage = dueDowntime(term);
        List<Input> own = outage == null ? planned : withDowntime(planned, outage);
        byte[] entry = encode(own, clients);
        appendedEntries.inc();
        boolean hasCheckpoint = own.get(own.size() - 1) instanceof Input.Checkpoint;
        int inputs = inputs(own, clients) - (hasCheckpoint ? 1 : 0);
        appendedInputs.inc(inputs);
        appendedBytes.inc(entry.length);
        inputsPerEntry.update(inputs);
        wasUrgent = clients == null ? wasUrgent && inputs == 0 : clients.isUrgent();
        Senders senders = clients == null ? null : clients.senders();
        int calls = clients == null ? 0 : clients.calls();
        if (clients != null) {
            waiting.recycle(clients);
        }
        inFlight.incrementAndGet();
        inFlightBytes.addAndGet(entry.length);
        long before = execution.lastIndex();
        long startNanos = nanoClock.getAsLong();
        appendedNanos = startNanos;
        if (hasCheckpoint) {
            checkpoints.begin(entry, inputs > 0);
        } else if (own.get(0) instanceof Input.Decision) {
            checkpoints.beginDecision(entry);
        }
        CompletableFuture<LogWriter.Appended> result = log.append(entry, wasUrgent);
        checkpoints.end();
        execution.onAppendEnded();
        long index = execution.lastIndex();
        boolean isLogged = index > before;
        if (isLogged) {
            pipeline.add(new EntryId(log.term(), index), entry.length, inputs > 0, startNanos);
            if (senders != null) {
                backlog.add(index, calls, startNanos);
            }
            leaderInputs.onLogged(own, index);
            downtime.onLogged(term, lastTimestampNanos, outage);
            if (own.get(0) instanceof Input.Decision) {
                checkpoints.onDecisionLogged(index);
            }
        }
        // Registered last, because a failure undoes onLogged.
        result.thenAccept(appended -> onAppended(entry, own, senders, appended, isLogged));
        boolean isVoid =
                own.get(0) instanceof Input.Decision decision && !decision.equals(InputBatchCodec.decision(entry));
        return isVoid ? CompletableFuture.completedFuture(new LogWriter.Appended(LogWriter.Fate.REFUSED, 0)) : result;
    }

    /** Every kind of entry may need one, because each advances log time. */
    private Input.@Nullable Downtime dueDowntime(long term) {
        observe(lastTimestampNanos);
        Progress reached = execution.progress();
        boolean isBehind = execution.lastIndex() > reached.index();
        Input.Downtime due =
                downtime.due(term, lastTimestampNanos, leaderInputs.sessionTimeoutNanos(reached), reached, isBehind);
        return due != null && supportsDowntime.getAsBoolean() ? due : null;
    }

    /** Leaves a version marker or a decision in first place, and a checkpoint in last. */
    private List<Input> withDowntime(List<Input> planned, Input.Downtime outage) {
        List<Input> own = new ArrayList<>(planned);
        boolean hasCheckpoint = own.get(own.size() - 1) instanceof Input.Checkpoint;
        int end = hasCheckpoint ? own.size() - 1 : own.size();
        own.add(end, outage);
        // The first downtime starts the memory of expired client ids, which this entry's clients could already see.
        Progress reached = execution.progress();
        Input rule = reached.hasDowntime() ? null : leaderInputs.dueExpiredIds(reached);
        if (rule != null) {
            own.add(end, rule);
        }
        return own;
    }

    private static int inputs(List<Input> own, @Nullable WaitingEntry clients) {
        return own.size() + (clients == null ? 0 : clients.inputs());
    }

    private byte[] encode(List<Input> own, @Nullable WaitingEntry clients) {
        int bytes = InputBatchCodec.HEADER_BYTES + (clients == null ? 0 : clients.sizeBytes());
        for (int i = 0; i < own.size(); i++) {
            bytes += InputBatchCodec.sizeBytes(own.get(i));
        }
        ByteBuffer entry = ByteBuffer.allocate(bytes);
        InputBatchCodec.writeHeader(entry, lastTimestampNanos, inputs(own, clients));
        for (int i = 0; i < own.size(); i++) {
            InputBatchCodec.write(entry, own.get(i));
        }
        if (clients != null) {
            clients.copyTo(entry);
        }
        return entry.array();
    }

    /** Called by any thread. */
    private void onAppended(
            byte[] entry, List<Input> own, @Nullable Senders senders, LogWriter.Appended appended, boolean isLogged) {
        inFlightBytes.addAndGet(-entry.length);
        if (appended.fate() == LogWriter.Fate.REFUSED && senders != null) {
            senders.refuse(entry, own.size(), refusals.get());
        }
        boolean mayBeDueAgain = leaderInputs.onAppended(own, appended.index(), isLogged);
        inFlight.decrementAndGet();
        if (mayBeDueAgain || appended.fate() != LogWriter.Fate.COMMITTED || mayAppend()) {
            duty.signal();
        }
    }

    /** Refuses the waiting requests, whose clients then send them at the pace of {@link Admission}. */
    private void shedWaiting() {
        refusedOffers.inc();
        refuseWaiting().forEach(input -> waiting.offer(input, null));
    }

    /** Returns the inputs for which no client waits. */
    private List<Input> refuseWaiting() {
        List<Input> unawaited = new ArrayList<>();
        for (WaitingEntry clients = waiting.poll(); clients != null; clients = waiting.poll()) {
            unawaited.addAll(clients.senders().refuse(encode(List.of(), clients), 0, refusal()));
            waiting.recycle(clients);
        }
        return unawaited;
    }
}
