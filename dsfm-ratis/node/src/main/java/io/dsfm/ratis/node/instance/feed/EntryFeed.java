package io.dsfm.ratis.node.instance.feed;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.raft.LogReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the log to its readers: the instances and the release thread. Readers get each entry as soon as it is appended,
 * before it is committed, and are notified when a new leader truncates the log. Each reader advances at its own pace;
 * entries that are no longer cached are read from the log.
 *
 * <p>Entries appended before the feed is opened, or while a snapshot is being installed, are not cached. {@link #open}
 * finds them in the log.
 *
 * <p>Threading: any thread. Ratis calls {@link #onAppended} with its log lock held, so to avoid deadlock no other
 * method reads the log while holding this object's lock.
 *
 * <p>Invariants: while the feed is open, {@code recent} holds every entry with inputs above {@code logOnlyThrough} that
 * some reader has yet to execute. {@code rollbackIndex} holds, per reader, the lowest truncation index since its last
 * call.
 */
public final class EntryFeed {

    /** The rollback index if the log was not truncated. */
    public static final long NOT_TRUNCATED = Long.MAX_VALUE;
    /** The value of {@link #lastIndex} while the feed is closed, so that no reader appears caught up. */
    static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * A reader's next step.
     *
     * @param epoch incremented by each truncation and each snapshot installation
     * @param rollbackIndex the index to roll back to if the reader is past it, or {@link #NOT_TRUNCATED}
     * @param batch the entry to execute, or null
     * @param isPurged whether the next entry has been purged or is damaged, so that the reader needs a snapshot
     */
    public record Next(
            long epoch, long rollbackIndex, @Nullable InputBatch batch, boolean isPurged) {}

    private static final Next NOTHING = new Next(0, NOT_TRUNCATED, null, false);
    private static final Next PURGED = new Next(0, NOT_TRUNCATED, null, true);

    private final LogReader log;
    private final LogPins pins = new LogPins(System::nanoTime);
    private final UncommittedTail tail = new UncommittedTail();
    private final RecentEntries recent = new RecentEntries();
    private final long[] rollbackIndex;
    /** The index to which each reader is rolling back, until it reports completion. */
    private final long[] rollingBackTo;

    /** Each reader's last reported index; {@link Long#MAX_VALUE} for the reader that only watches truncations. */
    private final long[] executed;

    /** Per reader, the last index of the current log that it has executed or that was stored at startup. */
    private final long[] replayThrough;

    private boolean hasOpened;
    private long epoch;
    /** Entries up to this index, inclusive, are not cached. */
    private long logOnlyThrough;

    /** Incremented on every change, to validate reads of the log made without this object's lock. */
    private long changes;

    private boolean isOpen;
    /** Whether a snapshot is being installed. The log is ignored until execution resumes after the snapshot. */
    private boolean isSuspended;

    private long lastIndex;
    /** A copy of {@code lastIndex} for lock-free reads. */
    private volatile long knownLastIndex = UNKNOWN;

    private volatile EntryId committed = EntryId.NONE;
    private volatile Skips skips = Skips.NONE;
    private volatile Decisions decisions = Decisions.NONE;

    /** Creates a closed feed. The last of the {@code readers} only watches truncations. */
    public EntryFeed(int readers, LogReader log) {
        this.log = log;
        rollbackIndex = new long[readers];
        Arrays.fill(rollbackIndex, NOT_TRUNCATED);
        rollingBackTo = rollbackIndex.clone();
        replayThrough = new long[readers];
        executed = new long[readers];
        executed[readers - 1] = Long.MAX_VALUE;
    }

    /**
     * Stops feeding entries until {@link #restart}, because a snapshot is about to replace every reader's state. The
     * log may continue past the snapshot in the meantime.
     */
    public synchronized void suspend() {
        changes++;
        isSuspended = true;
        isOpen = false;
        knownLastIndex = UNKNOWN;
    }

    /**
     * Resets the feed to a restored snapshot that ends at {@code id}. Once reopened, it continues after that entry with
     * no rollbacks pending. This counts as a truncation, because the old state may have included uncommitted entries.
     */
    public synchronized void restart(EntryId id) {
        changes++;
        epoch++;
        isSuspended = false;
        isOpen = false;
        knownLastIndex = UNKNOWN;
        Arrays.fill(rollbackIndex, NOT_TRUNCATED);
        Arrays.fill(rollingBackTo, NOT_TRUNCATED);
        Arrays.setAll(replayThrough, reader -> Math.min(replayThrough[reader], id.index()));
        tail.restart(id);
        recent.clear();
        logOnlyThrough = id.index();
        lastIndex = id.index();
        committed = id;
    }

    /** Starts feeding, beginning with the entries already in the log. Does nothing if the feed is open or suspended. */
    public void open() throws IOException {
        while (true) {
            long seen;
            long from;
            synchronized (this) {
                if (isOpen || isSuspended) {
                    return;
                }
                seen = changes;
                from = lastIndex;
            }
            ArrayDeque<EntryId> held = scan(from, log.lastIndex());
            synchronized (this) {
                if (isOpen || isSuspended) {
                    return;
                }
                if (seen == changes) {
                    open(held);
                    return;
                }
            }
        }
    }

    private ArrayDeque<EntryId> scan(long from, long through) throws IOException {
        ArrayDeque<EntryId> held = new ArrayDeque<>();
        for (long index = from + 1; index <= through; index++) {
            long term = log.termOfInputsAt(index);
            if (term != UncommittedTail.NO_TERM) {
                held.add(new EntryId(term, index));
            }
        }
        return held;
    }

    private void open(ArrayDeque<EntryId> held) {
        changes++;
        isOpen = true;
        // The entries were all read from the current log, so the tail's check for a truncation can always pass.
        for (EntryId id : held) {
            long previousTerm = tail.newest().term();
            tail.append(id, index -> previousTerm);
        }
        lastIndex = tail.newest().index();
        knownLastIndex = lastIndex;
        logOnlyThrough = lastIndex;
        if (!hasOpened) {
            hasOpened = true;
            Arrays.fill(replayThrough, lastIndex);
        }
    }

    /** The term of the log entry at {@code index}, or {@link UncommittedTail#NO_TERM}. */
    public long termAt(long index) {
        return log.termAt(index);
    }

    /** The last index that may be unreadable, or -1. */
    public long damagedThrough() {
        return log.damagedThrough();
    }

    /** Whether no entry after {@code index} has been purged. */
    public boolean continuesFrom(long index) {
        return log.startIndex() >= 0 && log.startIndex() <= index + 1;
    }

    /** The lowest index after which the log is complete and readable, or {@link Long#MAX_VALUE} if the log is empty. */
    public long readableAfter() {
        long startIndex = log.startIndex();
        return startIndex < 0 ? Long.MAX_VALUE : Math.max(startIndex - 1, log.damagedThrough());
    }

    /** Whether the feed has this entry and it has not been truncated. */
    public synchronized boolean holds(EntryId id) {
        return isOpen && tail.holds(id);
    }

    /** An entry is being appended. Called with Ratis's log lock held, after {@link #open}. */
    public synchronized void onAppended(InputBatch batch) {
        if (!isOpen) {
            changes++; // open() will wait for the log lock and read this entry from the log
            return;
        }
        EntryId id = new EntryId(batch.term(), batch.index());
        if (tail.holds(id)) {
            return; // Ratis reports entries that existed at startup again when they commit
        }
        changes++;
        // A new leader may have truncated the log and appended entries without inputs before this one.
        truncate(tail.append(id, log::termAt));
        logOnlyThrough = Math.max(logOnlyThrough, recent.add(batch));
        lastIndex = batch.index();
        knownLastIndex = lastIndex;
    }

    /** Checks for a truncation after a leader's append. Needed because Ratis does not report entries without inputs. */
    public void verify(long leaderTerm) {
        while (true) {
            EntryId newest;
            synchronized (this) {
                newest = tail.newest();
                if (!isOpen || newest.term() == leaderTerm || tail.size() == 0) {
                    return; // a leader never truncates entries of its own term
                }
            }
            if (log.termAt(newest.index()) == newest.term()) {
                return; // by Log Matching, the log also has the rest of the tail, which is long after a restart
            }
            long seen;
            long[] indices;
            synchronized (this) {
                seen = changes;
                indices = tail.uncommittedIndices();
            }
            Map<Long, Long> terms = new HashMap<>();
            for (long index : indices) {
                terms.put(index, log.termAt(index));
            }
            synchronized (this) {
                if (seen == changes) {
                    truncate(tail.verify(terms::get));
                    return;
                }
            }
        }
    }

    /** An entry is committed. Called in log order. */
    public synchronized void onCommitted(EntryId id) {
        if (id.index() <= committed.index()) {
            return;
        }
        changes++;
        if (tail.size() == 0 && isSuspended) {
            return; // a suspended feed ignores appends, and the snapshot contains this entry
        }
        if (tail.size() == 0) {
            throw new IllegalStateException(
                    "a committed entry was never appended: entry=" + id + ", newest=" + tail.newest());
        }
        long keptIndex = tail.commit(id);
        if (keptIndex != UncommittedTail.NOTHING) {
            // The committed entry differs from the one that was fed, so readers must reread it from the log.
            truncate(keptIndex);
            tail.append(id, index -> UncommittedTail.NO_TERM);
            tail.commit(id);
            logOnlyThrough = id.index();
            lastIndex = id.index();
            knownLastIndex = isOpen ? lastIndex : UNKNOWN;
        }
        committed = id;
    }

    /** The entries through {@code index} are committed, although Ratis may not have said so since the node started. */
    public void onCommittedThrough(long index) throws IOException {
        open();
        for (EntryId held : scan(committed.index(), index)) {
            onCommitted(held);
        }
    }

    /** Whether entries after this one are already committed, so that more {@link #onCommitted} calls will follow. */
    public boolean hasMoreCommitted(long index) {
        return log.committedIndex() > index;
    }

    private void truncate(long keptIndex) {
        if (keptIndex == UncommittedTail.NOTHING) {
            return;
        }
        epoch++;
        for (int reader = 0; reader < rollbackIndex.length; reader++) {
            rollbackIndex[reader] = Math.min(rollbackIndex[reader], keptIndex);
            replayThrough[reader] = Math.min(replayThrough[reader], keptIndex);
        }
        for (int reader = 0; reader < executed.length - 1; reader++) {
            executed[reader] = Math.min(executed[reader], keptIndex);
        }
        recent.truncate(keptIndex);
        logOnlyThrough = Math.min(logOnlyThrough, keptIndex);
        lastIndex = tail.newest().index();
        knownLastIndex = isOpen ? lastIndex : UNKNOWN;
    }

    public Next next(int reader, long executedIndex) throws IOException {
        long seen;
        long through;
        synchronized (this) {
            if (isSuspended) {
                return NOTHING;
            }
            if (rollbackIndex[reader] != NOT_TRUNCATED) {
                return takeTruncation(reader);
            }
            forgetExecuted(reader, executedIndex);
            // Before the feed is open the log may not exist: Ratis creates it after restoring the state.
            if (executedIndex >= lastIndex || !isOpen) {
                return NOTHING;
            }
            if (executedIndex >= logOnlyThrough) {
                return new Next(epoch, NOT_TRUNCATED, withSkips(recent.after(executedIndex)), false);
            }
            seen = epoch;
            through = lastIndex;
        }
        if (executedIndex + 1 < log.startIndex()) {
            // Not a purge if a snapshot was installed in the meantime.
            return hasChangedSince(seen) ? NOTHING : PURGED;
        }
        InputBatch read;
        try {
            read = firstBatch(executedIndex, through);
        } catch (IOException e) {
            if (log.damagedThrough() <= executedIndex && executedIndex + 1 >= log.startIndex()) {
                throw e;
            }
            return hasChangedSince(seen) ? NOTHING : PURGED;
        }
        // The read is valid only if the log was not truncated in the meantime.
        return hasChangedSince(seen) || read == null ? NOTHING : new Next(seen, NOT_TRUNCATED, read, false);
    }

    /**
     * Reads the next entry with inputs directly from the log, for a caller that is not a registered reader.
     *
     * @param executedIndex the exclusive lower bound
     * @param through the inclusive upper bound; must be committed or executed by a reader
     * @return null if there is no such entry
     * @throws IOException if the entry has been purged or cannot be read
     */
    public @Nullable InputBatch read(long executedIndex, long through) throws IOException {
        if (executedIndex + 1 < log.startIndex()) {
            throw new IOException("the entry has been purged from the log: index=" + (executedIndex + 1)
                    + ", startIndex=" + log.startIndex());
        }
        return firstBatch(executedIndex, through);
    }

    private @Nullable InputBatch firstBatch(long executedIndex, long through) throws IOException {
        InputBatch read = null;
        for (long index = executedIndex + 1; read == null && index <= through; index++) {
            read = log.read(index);
        }
        return withSkips(read);
    }

    private @Nullable InputBatch withSkips(@Nullable InputBatch batch) {
        return batch == null ? null : skips.apply(decisions.apply(batch));
    }

    /** The decisions that this node knows to be committed. They apply to every entry that the feed returns. */
    public Decisions decisions() {
        return decisions;
    }

    /** Call it before {@link #onCommitted} for the same entry. */
    public synchronized void onDecision(long index, Input.Decision decision) {
        decisions = decisions.with(index, decision);
    }

    /** The inputs that are skipped. Every entry that the feed returns includes its skips. */
    public Skips skips() {
        return skips;
    }

    public synchronized void addSkips(Skips added) {
        skips = skips.withAll(added);
    }

    /** Returns the last checkpoint, committed or not, in the entries from {@code fromIndex} on that the log still has. */
    public Input.Checkpoint lastCheckpoint(long fromIndex) {
        try {
            for (long index = log.lastIndex(); index >= Math.max(fromIndex, log.startIndex()); index--) {
                InputBatch batch = firstBatch(index - 1, index);
                Input.Checkpoint found = batch == null ? null : InputBatchCodec.checkpoint(batch.bytes());
                if (found != null && found.sequence() > 0) {
                    return found;
                }
            }
            return Input.Checkpoint.NONE;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log: " + e.getMessage(), e);
        }
    }

    /** Whether the log has this call, and neither a checkpoint nor a known decision for it, nor one that it could displace. */
    public boolean admits(Skips.Skip skip) {
        // The term is read last, since a purge could have hidden a checkpoint.
        return !skips.covers(skip)
                && decisions.admits(skip, lastCheckpoint(skip.index()))
                && !mayDisplaceDecision(skip)
                && termAt(skip.index()) == skip.term();
    }

    /**
     * Whether failing or skipping this call could move a later one that is already decided, whose decision would then hit a
     * neighbor. Positions depend on earlier outputs only through the number of timers that fire.
     */
    public boolean mayDisplaceDecision(Skips.Skip skip) {
        long lastDecidedIndex = skips.all().stream()
                .filter(later -> later.position() > skip.position() && later.index() >= skip.index())
                .filter(later -> termAt(later.index()) == later.term())
                .mapToLong(Skips.Skip::index)
                .max()
                .orElse(0);
        try {
            for (long index = skip.index(); index <= lastDecidedIndex; index++) {
                InputBatch batch = log.read(index);
                if (batch != null && batch.inputs().stream().anyMatch(Input.FireTimers.class::isInstance)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log: " + e.getMessage(), e);
        }
    }

    /** Returns the pins of the readers that use {@link #read}. */
    public LogPins pins() {
        return pins;
    }

    /** Whether an entry or a truncation is pending for a reader that has executed up to {@code executedIndex}. */
    public synchronized boolean hasWork(int reader, long executedIndex) {
        return !isSuspended && (rollbackIndex[reader] != NOT_TRUNCATED || executedIndex < lastIndex);
    }

    private synchronized boolean hasChangedSince(long seenEpoch) {
        return isSuspended || epoch != seenEpoch;
    }

    /** Evicts the entries that all readers have executed, because long-lived objects burden the garbage collector. */
    private void forgetExecuted(int reader, long executedIndex) {
        executed[reader] = executedIndex;
        replayThrough[reader] = Math.max(replayThrough[reader], executedIndex);
        long byAll = executedIndex;
        for (long index : executed) {
            byAll = Math.min(byAll, index);
        }
        logOnlyThrough = Math.max(logOnlyThrough, recent.dropThrough(byAll));
    }

    /** Whether the entry at {@code index} was in the log at startup, or the reader has executed it before. */
    public synchronized boolean isReplay(int reader, long index) {
        return index <= replayThrough[reader];
    }

    /** Like {@link #next}, but reports only truncations. */
    public synchronized Next truncationSince(int reader) {
        return rollbackIndex[reader] == NOT_TRUNCATED ? NOTHING : takeTruncation(reader);
    }

    private Next takeTruncation(int reader) {
        Next next = new Next(epoch, rollbackIndex[reader], null, false);
        rollingBackTo[reader] = Math.min(rollingBackTo[reader], rollbackIndex[reader]);
        rollbackIndex[reader] = NOT_TRUNCATED;
        return next;
    }

    /** The reader has completed its rollback and published its new progress. */
    public synchronized void onRolledBack(int reader) {
        rollingBackTo[reader] = NOT_TRUNCATED;
    }

    /** Cancels pending rollbacks for a reader that restarts from a committed state. Returns the current epoch. */
    public synchronized long restartReader(int reader) {
        rollbackIndex[reader] = NOT_TRUNCATED;
        rollingBackTo[reader] = NOT_TRUNCATED;
        return epoch;
    }

    /**
     * The reader's executed index, excluding truncated entries that it has yet to roll back.
     *
     * @param executedIndex supplies the reader's last published index
     */
    public long executedOfLog(int reader, LongSupplier executedIndex) {
        while (true) {
            long seen;
            long limit;
            synchronized (this) {
                seen = epoch;
                limit = Math.min(rollbackIndex[reader], rollingBackTo[reader]);
            }
            // Read after the limit: a reader publishes its progress before it reports a completed rollback.
            long executed = executedIndex.getAsLong();
            synchronized (this) {
                if (seen == epoch) {
                    return Math.min(limit, executed);
                }
            }
        }
    }

    /** The index of the last entry with inputs; {@link #UNKNOWN} while the feed is closed. */
    public long lastIndex() {
        return knownLastIndex;
    }

    /** Whether entries are being fed. They are not while a snapshot is installed or restored. */
    public boolean isOpen() {
        return knownLastIndex != UNKNOWN;
    }

    /** The number of truncations and snapshot installations. */
    public synchronized long truncations() {
        return epoch;
    }

    /** Returns {@link #truncations}, or {@link #NOT_TRUNCATED} if the reader has a rollback pending. */
    public synchronized long truncationsUndoneBy(int reader) {
        return rollbackIndex[reader] == NOT_TRUNCATED && rollingBackTo[reader] == NOT_TRUNCATED ? epoch : NOT_TRUNCATED;
    }

    /** The last entry with inputs that is known to be committed. */
    public EntryId committed() {
        return committed;
    }
}
