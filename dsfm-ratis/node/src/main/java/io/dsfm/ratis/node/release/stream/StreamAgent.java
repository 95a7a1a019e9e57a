package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.proto.StreamEndReason;
import io.dsfm.ratis.proto.StreamEnded;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.stored.results.Gap;
import io.dsfm.ratis.stored.results.OutcomeCodec;
import io.dsfm.ratis.stored.results.ResultFile;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stored.results.SetAside;
import io.dsfm.ratis.stored.results.StoreLimits;
import io.dsfm.ratis.stored.results.StoredResults;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Wake;
import io.dsfm.ratis.tls.Caller;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's result stream: it retains committed results for a while and sends them to subscribers.
 *
 * <p>Threading: the release thread calls {@link #onCommitted}, {@link #onRestored} and {@link #flush}, which never
 * block. Any thread may call the subscription methods. A dedicated thread does the rest; the release thread wakes it
 * after each batch only while there are subscribers.
 *
 * <p>Invariants: only results that this node knows to be committed are sent, in sequence order and without gaps. At a gap
 * in the store, the subscriber is sent to another node.
 */
public final class StreamAgent implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(StreamAgent.class);

    private static final int RESULTS_PER_TURN = 4_096;
    private static final long IDLE_NANOS = 50_000_000L;
    private static final long STOP_MILLIS = 5_000;

    private static final String UNAVAILABLE = "the result stream has stopped on this node";
    private static final String BLOCKED = "this node's result stream is blocked, check its disk";
    private static final String DIFFERS_FROM_LEADER = "this node sent results that differ from the leader's";

    private final NodeConfig.Stream config;
    private final Path directory;
    private final ResultFormat format;
    private final LongSupplier nanoClock;
    private final ResultStore store;
    private final StreamQueue queue = new StreamQueue();
    /** The record of an ordinary result while it is being stored. */
    private final byte[] scratch = new byte[OutcomeCodec.RUN_RECORD_BYTES_MAX];

    private final Revocation revocation;
    private final GapRecord gapRecord;
    private final StateDigests stateDigests = new StateDigests();
    private final Wake wake = new Wake();
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final Subscribers subscriptions;
    /** Increases while the stream thread makes progress. */
    private final AtomicLong steps = new AtomicLong();

    private final Thread thread = Daemons.named("stream").newThread(this);
    /** Written by the stream thread. */
    private volatile int subscribers;

    private final CompletableFuture<Long> foundIndex = new CompletableFuture<>();
    /** Written before {@link #foundIndex} completes. */
    private long foundSequence;

    private final AtomicInteger gaps = new AtomicInteger();

    private volatile long oldest = 1;
    private volatile long newest;
    private volatile boolean hasOpenGaps;
    private volatile boolean isIncomplete;
    private volatile boolean hasUnopenedFiles;
    /** Whether {@link #force} has failed, and the store does not know it yet. */
    private volatile boolean isSyncFailed;

    private volatile long oldestNanosInMemory = Long.MAX_VALUE;
    private volatile long ageNanosMax;
    private volatile boolean isStopped;
    /** Why no further results arrive, or null. The {@link StreamWatch} writes this field and the next. */
    private volatile @Nullable String stall;

    private volatile boolean isBlocked;

    /** Whether the queue has delivered a result or a restore. Confined to the stream thread. */
    private boolean hasTakenAny;

    /** Whether a result was added since the last flush. Confined to the release thread. */
    private boolean isAnyAdded;

    /** The entry of the last choice that was passed on. Confined to the release thread. */
    private long choiceIndex;

    private BooleanSupplier hasLostHistory = () -> false;

    public StreamAgent(NodeConfig.Stream config, Path directory, ResultFormat format, LongSupplier nanoClock) {
        this.config = config;
        this.directory = directory;
        this.format = format;
        this.revocation = new Revocation(directory);
        this.nanoClock = nanoClock;
        this.store = new ResultStore(new StoreLimits(
                config.memoryResults(), config.memoryBytes(), config.diskResults(), config.diskBytes()));
        this.subscriptions = new Subscribers(store);
        this.gapRecord = new GapRecord(directory, store);
    }

    /** Returns the index of the last choice that is stored with the results in a directory, or 0. */
    public static long lastChoiceIndex(Path directory) {
        Revocation stored = new Revocation(directory);
        stored.load();
        return stored.lastIndex();
    }

    /** Says where damaged files go. Call it before {@link #start}. */
    public void setAsideWith(SetAside keeper) {
        store.setAsideWith(keeper);
    }

    /** Says whether the group was restored or recovered by force. Call it before {@link #start}. */
    public void doubtHistoryWhile(BooleanSupplier condition) {
        hasLostHistory = condition;
    }

    public void start() {
        thread.start();
    }

    /**
     * Returns the log index of the newest result stored before the restart, which is known to be committed. Blocks
     * until the stored results have been opened.
     */
    public long foundIndex() {
        return foundIndex.join();
    }

    /** Like {@link #foundIndex}, but returns that result's sequence, or 0. */
    public long foundSequence() {
        foundIndex.join();
        return foundSequence;
    }

    /** Stops the thread once it has fsynced the stored results. */
    public void stop() throws InterruptedException {
        isStopped = true;
        wake.signal();
        thread.join(STOP_MILLIS);
    }

    /** Adds committed results. They must arrive in sequence order. */
    public void onCommitted(OutcomeRun run) {
        if (run.isNewResult() && !isStopped) {
            queue.add(run);
            isAnyAdded = true;
        }
    }

    /** Records that the node's state was restored to this sequence, so that later results continue from there. */
    public void onRestored(long sequence, long chainDigest) {
        queue.restart(sequence, chainDigest);
        isAnyAdded = true;
    }

    /** Another node's state is about to replace this node's. Blocks. */
    public void onInstalling() {
        revocation.onInstalling();
    }

    /** That state has been {@linkplain #onRestored restored}. */
    public void onInstalled() {
        command(() -> {
            takeWaitingResults();
            revocation.onInstalled();
            onCompared();
        });
    }

    /** Wakes the thread if results were added and there are subscribers or the queue is half full. */
    public void flush() {
        if (isAnyAdded) {
            isAnyAdded = false;
            if (subscribers > 0 || queue.isHalfFull()) {
                wake.signal();
            }
        }
    }

    public void subscribe(Subscribe request, StreamSink sink) {
        if (isStopped || isBlocked) {
            redirect(request, sink, isStopped ? UNAVAILABLE : BLOCKED);
            return;
        }
        command(() -> onSubscribe(request, sink));
    }

    /** Rejects a subscription with the reason that makes a client try another node. */
    public void redirect(Subscribe request, StreamSink sink, String detail) {
        reject(request, sink, StreamEndReason.STREAM_TOO_MANY, detail);
    }

    /** While there is a reason, subscribers are redirected once they have read the retained results. */
    void onStall(@Nullable String reason) {
        stall = reason;
    }

    /** While the stream thread is blocked, the calling thread redirects all subscribers. */
    void onBlocked(boolean isNowBlocked) {
        isBlocked = isNowBlocked;
        if (isNowBlocked) {
            subscriptions.redirectAll(oldest, BLOCKED);
        }
    }

    long steps() {
        return steps.get();
    }

    public void credit(long subscriptionId, long bytes, long maxBytes, StreamSink sink) {
        command(() -> subscriptions.credit(sink, subscriptionId, bytes, maxBytes));
    }

    public void unsubscribe(long subscriptionId, StreamSink sink) {
        command(() -> subscriptions.unsubscribe(sink, subscriptionId));
    }

    public void unsubscribe(StreamSink sink) {
        command(() -> subscriptions.unsubscribe(sink));
    }

    /** This node's results contradict a checkpoint. Only under a leader of version 1.0 can they have been streamed. */
    public void onMismatch(long sequence, long leaderChainDigest) {
        command(() -> {
            takeWaitingResults();
            // After a choice there is no such leader, and the checkpoint may be a revoked one.
            if (revocation.index() == 0 && store.contradicts(sequence, leaderChainDigest)) {
                discard(store.last(), DIFFERS_FROM_LEADER);
            }
        });
    }

    /** Removes the results that a choice revokes, unless it is known. The release thread calls it before the replay. */
    public void onChosen(Decisions.Choice choice) {
        if (choice.index() > choiceIndex) {
            choiceIndex = choice.index();
            command(() -> revoke(choice));
        }
    }

    private void revoke(Decisions.Choice choice) {
        if (choice.index() <= revocation.index()) {
            return;
        }
        takeWaitingResults();
        long sequence = choice.chosen().sequence();
        if (store.last() >= sequence
                && !Objects.equals(store.chainDigest(sequence), choice.chosen().chainDigest())) {
            LOG.warn("removing revoked results from the stream: from={}, through={}", sequence, store.last());
            store.truncate(sequence - 1);
            newest = store.last();
            subscriptions.endFrom(
                    sequence,
                    StreamEndReason.STREAM_CONTRADICTED,
                    "an operator has revoked results: fromSequence=" + sequence);
        }
        if (store.hasUnopenedFiles()) {
            revocation.onUncertain();
        }
        revocation.onChosen(choice);
    }

    /** Looks up the chain digest at a sequence. The result is null if that result is not retained. */
    public CompletableFuture<@Nullable Long> chainDigest(long sequence) {
        CompletableFuture<@Nullable Long> found = new CompletableFuture<>();
        command(() -> found.complete(store.chainDigest(sequence)));
        return found.completeOnTimeout(null, isStopped ? 0 : STOP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Looks up at most {@code count} of the newest records, oldest first. Never completes once the stream has stopped. */
    public CompletableFuture<List<byte[]>> latest(int count) {
        return CompletableFuture.supplyAsync(
                () -> records(Math.max(store.oldest(), store.last() - count + 1), count), this::command);
    }

    /** Looks up at most {@code count} records from a sequence on; none if that result is not retained. */
    public CompletableFuture<List<byte[]>> read(long from, int count) {
        if (isStopped) {
            return CompletableFuture.completedFuture(List.of());
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    takeWaitingResults();
                    return records(from, count);
                },
                this::command);
    }

    private List<byte[]> records(long from, int count) {
        List<byte[]> records = new ArrayList<>();
        // One read may stop early, at the end of a file.
        for (int reads = 0; reads < count && records.size() < count && from + records.size() <= store.last(); reads++) {
            if (!store.read(from + records.size(), record -> records.add(record) && records.size() < count)) {
                break;
            }
        }
        return records;
    }

    /** Sets the age by which a result must be gone. Call it before {@link #start}. */
    public void limitAge(long nanos) {
        ageNanosMax = nanos;
        command(() -> store.limitSpan(ResultErasure.fileSpanNanos(nanos)));
    }

    /** Drops old results early enough for the oldest one in each file to meet the limit. */
    public void expire(long nowNanos) {
        command(() -> store.dropBefore(nowNanos - ResultErasure.retentionNanos(ageNanosMax), directory));
    }

    public long oldestNanos() throws IOException {
        return Math.min(oldestNanosInMemory, StoredResults.oldestNanos(directory));
    }

    public StateDigests stateDigests() {
        return stateDigests;
    }

    private void command(Runnable command) {
        if (isStopped) {
            return; // the thread has exited
        }
        commands.add(command);
        wake.signal();
    }

    /**
     * Whether the results through {@code sequence} are stored; if not, wakes the thread. A snapshot waits for this,
     * because restarting from a snapshot newer than the stored results would leave a gap in the stream. That wait must
     * be bounded, since a result may have been dropped.
     */
    public boolean isStored(long sequence) {
        if (newest >= sequence || isStopped) {
            return true;
        }
        wake.signal();
        return false;
    }

    /** Makes the {@linkplain #isStored stored} results survive a power failure, for the same reason. Blocks. */
    public void force() {
        try {
            StoredResults.force(directory);
        } catch (NoSuchFileException e) {
            LOG.debug("a result file was deleted during an fsync: {}", e.toString());
        } catch (IOException e) {
            isSyncFailed = true;
            command(() -> {
                store.onSyncFailed(e);
                publish();
                isSyncFailed = false;
            });
        }
    }

    /** Whether results are missing from the disk that a replay of the log may bring back. */
    public boolean needsLog() {
        return (isSyncFailed || isIncomplete) && !isStopped;
    }

    /** While it {@link #needsLog}: the first sequence that retention would still keep. */
    public long neededFrom() {
        return Math.max(hasUnopenedFiles ? 1 : oldest, newest - config.diskResults());
    }

    public boolean hasOpenGaps() {
        return hasOpenGaps && !isStopped;
    }

    /** Looks up the gaps that wait for a replay. Like the next two, it never completes once the stream has stopped. */
    public CompletableFuture<List<Gap>> openGaps() {
        return ask(() -> {
            takeWaitingResults();
            return store.openGaps();
        });
    }

    /** Offers consecutive records from a replay. */
    public CompletableFuture<Boolean> refill(List<byte[]> records) {
        return ask(() -> {
            records.forEach(record -> store.refill(record, record.length));
            return true;
        });
    }

    /** Counts what remains of a gap as lost. */
    public CompletableFuture<Boolean> giveUp(Gap gap, String why) {
        return ask(() -> {
            store.giveUp(gap).forEach(lost -> onLost(lost, why));
            return true;
        });
    }

    private void onLost(Gap gap, String why) {
        if (gapRecord.recordLost(gap)) {
            gaps.incrementAndGet();
        }
        LOG.warn("gap in the result stream, whose subscribers need another node: sequences={}, {}", gap, why);
    }

    /** Rereads the result files on the caller's thread, has the damaged ones repaired, and returns their number. */
    public int scrub(LongConsumer onRead) throws IOException {
        int damaged = 0;
        for (ResultFile file : await(store::files)) {
            if (!file.isAsExpected() && await(() -> store.check(file))) {
                damaged++;
            }
            onRead.accept(file.sizeBytes());
        }
        return damaged;
    }

    private <T> T await(Supplier<T> question) throws IOException {
        try {
            return ask(question).orTimeout(STOP_MILLIS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            throw new IOException("the result stream does not answer", e);
        }
    }

    private <T> CompletableFuture<T> ask(Supplier<T> question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    T answer = question.get();
                    publish();
                    return answer;
                },
                this::command);
    }

    /** Returns the number of gaps so far that could not be refilled. */
    public int gaps() {
        return gaps.get();
    }

    public int subscribers() {
        return subscribers;
    }

    /** Returns the oldest retained sequence, or {@link #newest} + 1 if nothing is retained. */
    public long oldest() {
        return oldest;
    }

    public long newest() {
        return newest;
    }

    @Override
    public void run() {
        try {
            revocation.load();
            store.open(directory, format);
            foundSequence = store.last();
            gapRecord.load();
            publish();
            foundIndex.complete(store.foundIndex());
            while (!isStopped) {
                if (!doWork()) {
                    wake.await(IDLE_NANOS);
                }
            }
            while (takeResults()) {
                // drain everything committed before the stop
            }
        } catch (RuntimeException | Error e) {
            // Not fatal: submitters get their results without the stream, and subscribers can use another node.
            LOG.error(UNAVAILABLE + ": {}", e.toString(), e);
            endAll(StreamEndReason.STREAM_TOO_OLD, UNAVAILABLE);
            isStopped = true;
            revocation.onUncertain();
        } finally {
            foundIndex.complete(0L);
            store.close();
        }
    }

    /** Runs one duty cycle, and returns whether more work may be ready. */
    private boolean doWork() {
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            command.run();
            steps.incrementAndGet();
        }
        steps.incrementAndGet();
        boolean isBusy = takeResults();
        store.flush();
        store.maintain(nanoClock.getAsLong());
        isBusy |= gapRecord.searchNextFile();
        isBusy |= subscriptions.serve(nanoClock.getAsLong(), stall, this::afterRead);
        store.flush();
        subscribers = subscriptions.count();
        publish();
        newest = store.last(); // last, since a snapshot that sees it then compacts the log
        if (config.diskBytes() == 0) {
            oldestNanosInMemory = store.oldestNanosInMemory();
        }
        return isBusy;
    }

    private void publish() {
        hasOpenGaps = !store.openGaps().isEmpty();
        hasUnopenedFiles = store.hasUnopenedFiles();
        isIncomplete = hasOpenGaps || gapRecord.isSearching() || store.isFailed();
        oldest = store.oldest();
        gapRecord.record(hasOpenGaps);
    }

    private boolean takeResults() {
        for (int taken = 0; taken < RESULTS_PER_TURN; taken++) {
            Object next = queue.poll();
            if (next == null) {
                return false;
            }
            if (next instanceof StreamQueue.Restart restart) {
                revocation.onRestored();
                if (store.contradicts(restart.sequence(), restart.chainDigest())) {
                    discard(restart.sequence(), "this node sent results that differ from the restored snapshot");
                }
                // A later restore skips inputs that this node has failed on, or has never had. No replay can confirm
                // those.
                boolean isSameHistory = !hasTakenAny && revocation.hasSeenAllChoices();
                if (!store.restart(restart.sequence(), restart.chainDigest(), isSameHistory)) {
                    LOG.info(
                            "restored a state newer than the retained results, discarding them: sequence={}",
                            restart.sequence());
                }
                onCompared();
            } else if (next instanceof ResultRun run) {
                take(run);
                taken += run.size() - 1;
            } else {
                take((Outcome) next);
            }
            hasTakenAny = true;
        }
        return true;
    }

    private void onCompared() {
        if (!store.hasUnopenedFiles()) {
            revocation.onCompared();
        }
    }

    /** Takes all that was queued before now, since a restore among it decides where the stream starts and ends. */
    private void takeWaitingResults() {
        boolean isMore = true;
        for (int taken = 0; isMore && taken <= StreamQueue.RESULTS_MAX; taken += RESULTS_PER_TURN) {
            isMore = takeResults();
        }
    }

    private void take(Outcome outcome) {
        Response response = outcome.response();
        if (response == null) {
            return;
        }
        long sequence = response.sequence();
        if (outcome.stateDigest() != 0) {
            stateDigests.add(sequence, outcome.stateDigest());
        }
        if (accept(sequence, outcome.chainDigest())) {
            onStored(sequence, store.append(OutcomeCodec.encode(outcome)));
        }
    }

    private void take(ResultRun run) {
        if (revocation.admitsAllFrom(run.sequenceAt(run.firstPosition())) && store.tryAppend(run)) {
            return;
        }
        for (long position = run.firstPosition(); position <= run.lastPosition(); position++) {
            long sequence = run.sequenceAt(position);
            if (accept(sequence, run.chainDigestAt(position))) {
                onStored(sequence, store.append(scratch, OutcomeCodec.encode(run, position, scratch)));
            }
        }
    }

    /** Checks the next result, and returns whether it has to be stored. */
    private boolean accept(long sequence, long chainDigest) {
        return revocation.admit(sequence, chainDigest) && store.isWanted(sequence);
    }

    private void onStored(long sequence, ResultStore.Appended appended) {
        if (appended == ResultStore.Appended.AFTER_GAP) {
            LOG.warn(
                    "the result stream has missed results, because the disk or CPU did not keep up: before={}",
                    sequence);
            if (store.oldest() == sequence) { // otherwise a replay may refill them
                gaps.incrementAndGet();
            }
        } else if (appended == ResultStore.Appended.CONTRADICTED) {
            discard(sequence, "this node sent results that differ from its re-execution");
        }
    }

    /** Discards all results through {@code sequence} and ends all subscriptions, because sent results may be wrong. */
    private void discard(long sequence, String why) {
        if (store.discard(sequence) || subscriptions.count() > 0) {
            LOG.error("THE RESULT STREAM WAS WRONG on this node and has been reset: {}: sequence={}", why, sequence);
        }
        endAll(StreamEndReason.STREAM_CONTRADICTED, why);
    }

    private void endAll(StreamEndReason reason, String detail) {
        subscriptions.endFrom(Long.MIN_VALUE, reason, detail);
        subscribers = 0;
    }

    /** Keeps the queue from overflowing while subscribers catch up from disk, or many get the same results. */
    private void afterRead() {
        steps.incrementAndGet();
        for (int taken = 0; queue.isFilling() && taken <= StreamQueue.RESULTS_MAX; taken += RESULTS_PER_TURN) {
            takeResults();
        }
    }

    private void onSubscribe(Subscribe request, StreamSink sink) {
        String problem = validate(request, sink.subscriber());
        if (!problem.isEmpty()) {
            reject(request, sink, StreamEndReason.STREAM_INVALID, problem);
            return;
        }
        takeWaitingResults();
        oldest = store.oldest();
        long from = StreamStart.of(request, store, TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
        if (from <= store.last() && !store.isRetained(from)) {
            MissingResult missing = MissingResult.at(from, store);
            reject(request, sink, missing.reason(), missing.nextRetained(), missing.detail());
            return;
        }
        if (mayHaveOtherHistory(request, from)) {
            reject(
                    request,
                    sink,
                    MissingResult.at(from - 1, store).reason(),
                    "the subscriber's last result is no longer retained, and may be from a history that the group has lost: sequence="
                            + (from - 1));
            return;
        }
        String stalled = stall;
        if (stalled != null && from > store.last()) {
            // A confirmation would reset the client's backoff, and its list of nodes that no longer retain the results.
            redirect(request, sink, stalled);
            return;
        }
        Subscription subscription = new Subscription(
                request.getSubscriptionId(),
                sink,
                StreamView.of(request, sink.subscriber(), revocation::choices),
                from,
                request.hasPreviousChainDigest() ? request.getPreviousChainDigest() : null,
                request.getCreditBytes(),
                config.stall().toNanos());
        if (subscription.endIfUncheckable(store)) {
            return; // without a confirmation, for the same reason
        }
        if (!subscriptions.tryMakeRoom(subscription)) {
            redirect(request, sink, "too many subscriptions on this node: accepted: " + Subscribers.SUBSCRIPTIONS_MAX);
            return;
        }
        store.startCaching();
        subscriptions.add(subscription);
        subscribers = subscriptions.count();
        subscription.begin(store);
    }

    /**
     * Whether a resuming subscriber's history cannot be compared, although it may differ. Until a restore or a forced
     * recovery, the group id names one history.
     */
    private boolean mayHaveOtherHistory(Subscribe request, long from) {
        if (!request.hasPreviousChainDigest() || from <= 1 || from > store.last() || !hasLostHistory.getAsBoolean()) {
            return false;
        }
        return store.chainDigest(from - 1) == null
                && records(from, 1).stream()
                        .noneMatch(first -> OutcomeCodec.follows(first, request.getPreviousChainDigest()));
    }

    private static String validate(Subscribe request, Caller subscriber) {
        if (request.getFromSequence() < 0) {
            return "invalid sequence: fromSequence=" + Long.toUnsignedString(request.getFromSequence())
                    + ", accepted: 0 to " + Long.MAX_VALUE;
        }
        if (request.hasRecipient() && request.getClientsCount() > 0) {
            return "a recipient cannot filter by the sender of an input";
        }
        boolean isOwn =
                request.hasRecipient() && request.getRecipient().getCaller().equals(subscriber.identity());
        if (request.getDelegated() && !isOwn) {
            return "invalid recipient of a delegated subscription: accepted: an empty one";
        }
        boolean isTooLarge = request.getClientsCount() > ResultFilter.NAMES_MAX
                || request.getEventTypesCount() > ResultFilter.NAMES_MAX;
        return isTooLarge
                ? "too many names in a filter: accepted: up to " + ResultFilter.NAMES_MAX + " of each kind"
                : "";
    }

    private void reject(Subscribe request, StreamSink sink, StreamEndReason reason, String detail) {
        reject(request, sink, reason, oldest, detail);
    }

    private static void reject(
            Subscribe request, StreamSink sink, StreamEndReason reason, long oldestSequence, String detail) {
        sink.onEnded(StreamEnded.newBuilder()
                .setSubscriptionId(request.getSubscriptionId())
                .setReason(reason)
                .setResumeSequence(request.getFromSequence())
                .setOldestSequence(oldestSequence)
                .setDetail(detail)
                .build());
    }
}
