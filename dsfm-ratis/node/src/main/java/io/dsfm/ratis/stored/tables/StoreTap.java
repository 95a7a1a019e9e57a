package io.dsfm.ratis.stored.tables;

import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.TableLayout;
import io.dsfm.statemachine.internal.TableLayout.Counter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a service and its store. From {@link #start} to {@link #stop}, it records the reads, the writes and the ids, and can
 * choose the ids. At all times, it notes the message of a timer that fires.
 *
 * <p>Threading: the machine's thread.
 */
public final class StoreTap implements RowStore {

    /** The values of a row before and after a call; null where the row does not exist. */
    public record Change(byte @Nullable [] before, byte @Nullable [] after) {}

    /** What a call did. The changes include those of system tables and indexes. The reads omit scans. */
    public record Recording(Map<RowKey, Change> changes, Map<RowKey, byte[]> reads, List<TakenIds> ids) {
        public static final Recording EMPTY = new Recording(Map.of(), Map.of(), TakenIds.NEITHER);
    }

    record TimerMessage(String type, byte[] bytes) {}

    private enum Mode {
        /** Between calls. */
        IDLE,
        /** Follows only the ids. */
        IDS,
        /** Follows the ids, the reads and the writes. */
        IDS_AND_ROWS
    }

    private final RowStore store;
    private final TableLayout layout;

    private Mode mode = Mode.IDLE;
    private Map<RowKey, Change> changes = new HashMap<>();
    private Map<RowKey, byte[]> reads = new HashMap<>();
    /** The counter of ids, and then that of timer ids, as in a list of {@link TakenIds}. */
    private List<IdCounter> counters = List.of();

    private @Nullable TimerMessage firstTimerMessage;
    private boolean isClosed;

    /** Replaces an earlier tap, so that taps do not pile up as one version after another takes the store over. */
    StoreTap(RowStore store, TableLayout layout) {
        this.store = store instanceof StoreTap earlier ? earlier.store : store;
        this.layout = layout;
    }

    /** Records a call that takes its ids from the service's own counters. */
    public void start() {
        begin(Mode.IDS_AND_ROWS, null);
    }

    /** Records a call, and gives it the id that each counter's function returns for the position in the call. */
    public void start(List<IntToLongFunction> choices) {
        begin(Mode.IDS_AND_ROWS, choices);
    }

    /** For a migration, which may write every row. */
    void startWithoutChanges(List<IntToLongFunction> choices) {
        begin(Mode.IDS, choices);
    }

    /** Returns the numbers that each counter gives out now. */
    public List<IdSequence> sequences() {
        TableLayout.Place place = layout.place(store);
        return List.of(new IdSequence(place.shard(), place.shards()), IdSequence.ALL);
    }

    private void begin(Mode newMode, @Nullable List<IntToLongFunction> choices) {
        List<IdSequence> sequences = sequences();
        mode = newMode;
        counters = IntStream.range(0, TakenIds.COUNTERS)
                .mapToObj(
                        counter -> new IdCounter(sequences.get(counter), choices == null ? null : choices.get(counter)))
                .toList();
        changes = new HashMap<>();
    }

    /** Returns an empty recording if none was started. */
    public Recording stop() {
        if (mode == Mode.IDLE) {
            return Recording.EMPTY;
        }
        mode = Mode.IDLE;
        changes.values().removeIf(change -> Arrays.equals(change.before, change.after));
        Recording recording = new Recording(
                changes, reads, counters.stream().map(IdCounter::ids).toList());
        reads = new HashMap<>();
        return recording;
    }

    /** The store behind this tap, for access that must not be recorded. */
    RowStore untapped() {
        return store;
    }

    /** Whether the service has closed this store, and so no longer uses it. */
    boolean isClosed() {
        return isClosed;
    }

    void forgetTimerMessage() {
        firstTimerMessage = null;
    }

    /** The first message of a timer that the service has read or replaced since {@link #forgetTimerMessage}. */
    @Nullable
    TimerMessage firstTimerMessage() {
        return firstTimerMessage;
    }

    @Override
    public byte @Nullable [] get(String table, byte[] key) {
        byte[] value = store.get(table, key);
        noteTimerMessage(table, value);
        if (mode == Mode.IDS_AND_ROWS && value != null) {
            reads.putIfAbsent(new RowKey(table, key), value);
        }
        IdCounter counter = followedCounter(table, key);
        if (counter == null) {
            return value;
        }
        return layout.encodeCounter(counter.onRead(layout.decodeCounter(value)));
    }

    @Override
    public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
        byte[] before = store.put(table, key, value);
        noteTimerMessage(table, before);
        if (mode == Mode.IDS_AND_ROWS) {
            changes.merge(
                    new RowKey(table, key),
                    new Change(before, value),
                    (first, last) -> new Change(first.before, last.after));
        }
        IdCounter counter = followedCounter(table, key);
        if (counter != null) {
            counter.onWrite(layout.decodeCounter(value));
        }
        return before;
    }

    private @Nullable IdCounter followedCounter(String table, byte[] key) {
        if (mode == Mode.IDLE) {
            return null;
        }
        return layout.counterAt(table, key)
                .map(counter -> counters.get(counter == Counter.IDS ? 0 : 1))
                .orElse(null);
    }

    private void noteTimerMessage(String table, byte @Nullable [] stored) {
        if (firstTimerMessage == null && stored != null) {
            firstTimerMessage = layout.timerTable(table)
                    .map(timers -> new TimerMessage(timers.rowType(), stored))
                    .orElse(null);
        }
    }

    @Override
    public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
        return store.scan(table, from, end, isDescending, rowsMax);
    }

    @Override
    public RowStore freeze() {
        return store.freeze();
    }

    @Override
    public void close() {
        store.close();
        isClosed = true;
    }
}
