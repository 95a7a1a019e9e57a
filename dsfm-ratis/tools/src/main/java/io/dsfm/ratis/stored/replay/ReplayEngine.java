package io.dsfm.ratis.stored.replay;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the entries of a {@link History} to one replica, or to several in lockstep. It decides which inputs are executed,
 * and leaves their meaning to {@linkplain EntryListener listeners}.
 *
 * <p>A replay ends at the first of these:
 *
 * <ul>
 *   <li>the last sequence, even inside an entry. Later damage does not matter;
 *   <li>an entry after the last time;
 *   <li>with {@link Extent#COMMITTED}, an entry that may change the state and is not known to be committed. The later
 *       entries are only {@linkplain #omittedChanges counted};
 *   <li>the end of the history.
 * </ul>
 *
 * <p>Threading: one thread; single use.
 *
 * <p>Failure: {@link VersionException} if an entry needs a version that a replica has no build for.
 */
public final class ReplayEngine {

    /** The highest limit that a node can configure, so that every released output fits. */
    public static final int OUTPUT_BYTES_MAX = 16 << 20;

    /** How far to trust the end of a data directory's log. It makes no difference to a backup or an archive. */
    public enum Extent {
        /** Only the entries that are known to be committed. */
        COMMITTED,
        /** Also the entries that the group may have discarded. */
        ALL
    }

    private record Lane(Replica replica, List<EntryListener> listeners) {}

    private final History history;
    private final RestorePoint until;
    private final Extent extent;
    private final List<Lane> lanes = new ArrayList<>();
    private final ReplayWatch watch = ReplayWatch.current();
    private long omittedChanges;
    /** The latest time of an entry that was read, whether or not it was executed. */
    private long readNanos;
    /** The last entry that was executed, or the one after the last time. */
    private @Nullable InputBatch lastEntry;

    private long readIndex;
    /** Whether reading has failed after the end of the replay. */
    private boolean isDamaged;
    /** Null until a change is omitted. */
    private @Nullable CoveringCheckpoint amongOmitted;

    /** Sees the entries after the end, whoever reads them. */
    private @Nullable CoveringState laterState;

    private Decisions decisions = Decisions.NONE;

    public ReplayEngine(History history, RestorePoint until, Extent extent) {
        this.history = history;
        this.until = until;
        this.extent = extent;
    }

    /**
     * Adds a replica that is in the history's starting state. The first one's sequence decides where the replay ends.
     *
     * @param listeners called in this order
     */
    public ReplayEngine add(Replica replica, EntryListener... listeners) {
        lanes.add(new Lane(replica, List.of(listeners)));
        return this;
    }

    public void run() throws IOException, DamagedDataException {
        run(entry -> true);
    }

    /** Replays, and calls {@code afterAll} whenever all replicas have executed an entry. It may end the replay early. */
    public void run(StoredLog.BatchReader afterAll) throws IOException, DamagedDataException {
        if (!hasReachedLastSequence()) {
            read(entry -> onEntry(entry, afterAll));
        }
    }

    /** Continues after the last entry that was read. */
    private void read(StoredLog.BatchReader reader) throws IOException, DamagedDataException {
        history.readEntries(entry -> {
            if (entry.index() <= readIndex) {
                return true;
            }
            readIndex = entry.index();
            decisions = decisions.after(entry.index(), entry.bytes());
            return reader.onBatch(entry);
        });
    }

    /** Reads beyond the end of the replay, as far as the history is intact. */
    private void readOn(StoredLog.BatchReader reader) throws IOException {
        try {
            if (!isDamaged) {
                read(entry -> {
                    if (laterState != null) {
                        laterState.onBatch(entry);
                    }
                    return reader.onBatch(entry);
                });
            }
        } catch (DamagedBackupException | DamagedDataException | IllegalArgumentException e) {
            isDamaged = true;
        }
    }

    /** After the replay, finds the checkpoint for a sequence that no executed checkpoint covers. */
    CoveringCheckpoint covering(long sequence) throws IOException {
        if (amongOmitted != null) {
            return amongOmitted;
        }
        CoveringCheckpoint covering = new CoveringCheckpoint(sequence);
        if (lastEntry != null && covering.onBatch(lastEntry)) {
            readOn(covering);
        }
        return covering;
    }

    /** After the replay, starts to look for the next state digest in the entries that are read from now on. */
    CoveringState watchForState() {
        CoveringState state = new CoveringState(sequence());
        if (lastEntry != null) {
            state.onBatch(lastEntry);
        }
        laterState = state;
        return state;
    }

    /** Reads the rest of the history, and returns the sequence of the dispute that has halted it, or 0. Call it last. */
    public long haltedSequence() throws IOException {
        readOn(entry -> true);
        return decisions.haltedSequence();
    }

    /** Returns whether to read another entry. */
    private boolean onEntry(InputBatch entry, StoredLog.BatchReader afterAll) {
        lastEntry = entry;
        readNanos = Math.max(readNanos, entry.timestampNanos());
        if (readNanos > until.timestampNanos()) {
            return false;
        }
        if (extent == Extent.COMMITTED && !history.isCommitted(entry, sequence())) {
            omittedChanges += changes(entry);
        }
        // Until a change is omitted, even uncommitted entries are executed, for their checkpoints.
        if (omittedChanges > 0) {
            if (amongOmitted == null) {
                amongOmitted = new CoveringCheckpoint(sequence());
            }
            amongOmitted.onBatch(entry);
            return true;
        }
        for (Lane lane : lanes) {
            execute(lane, entry);
        }
        boolean wantsMore = afterAll.onBatch(entry);
        return wantsMore && !hasReachedLastSequence();
    }

    private void execute(Lane lane, InputBatch entry) {
        List<EntryListener> listeners = lane.listeners();
        listeners.forEach(listener -> listener.beforeEntry(entry));
        CheckpointMismatch mismatch;
        try {
            watch.enter();
            mismatch = lane.replica().execute(entry, until.sequence(), outcome -> deliver(outcome, listeners));
        } catch (ExecutionException e) {
            listeners.forEach(listener -> listener.onFailure(e));
            return;
        } finally {
            watch.leave();
        }
        if (mismatch != null) {
            listeners.forEach(listener -> listener.onMismatch(mismatch));
        } else {

            listeners.forEach(listener -> listener.afterEntry(entry));
        }
    }

    private void deliver(Outcome outcome, List<EntryListener> listeners) {
        watch.enter();
        for (int i = 0; i < listeners.size(); i++) { // no iterator, since this runs for every input
            listeners.get(i).onOutcome(outcome);
        }
    }

    private long sequence() {
        return lanes.get(0).replica().sequence();
    }

    private boolean hasReachedLastSequence() {
        return sequence() >= until.sequence();
    }

    /** Whether the replay was to reach a sequence, and has ended before it. */
    public boolean endedBeforeSequence() {
        return until.hasSequence() && !hasReachedLastSequence();
    }

    /** Whether the replay was to reach a time, and the history may lack inputs before that time. */
    public boolean endedBeforeTime() {
        return until.hasTime() && readNanos < until.timestampNanos() && !history.reaches(until.timestampNanos());
    }

    /** Returns how many {@linkplain #changes changes} were left out, because they are not known to be committed. */
    public long omittedChanges() {
        return omittedChanges;
    }

    /** Counts the inputs of an entry that may change the application's state. */
    public static long changes(InputBatch entry) {
        return entry.inputs().stream()
                .filter(input -> input instanceof Input.Submit
                        || input instanceof Input.FireTimers
                        || input instanceof Input.Activate)
                .count();
    }
}
