package io.dsfm.ratis.stored.tables;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stands between a service and its store. From {@link #start} to {@link #stop}, it records the reads, the writes and the ids, and can
 * choose the ids.
 *
 * <p>Threading: the machine's thread.
 */
public final class StoreTap implements Function<Object[], Object> {

    /** The values of a row before and after a call; null where the row does not exist. */
    public record Change(byte @Nullable [] before, byte @Nullable [] after) {}

    /** What a call did. The changes include those of system tables and indexes. The reads omit scans. */
    public record Recording(Map<RowKey, Change> changes, Map<RowKey, byte[]> reads, List<TakenIds> ids) {
        public static final Recording EMPTY = new Recording(Map.of(), Map.of(), TakenIds.NEITHER);
    }

    final Function<Object[], Object> store;
    private @Nullable Map<RowKey, Change> changes;
    private Map<RowKey, byte[]> reads = new HashMap<>();
    private List<IdCounter> counters = List.of();

    StoreTap(Function<Object[], Object> store) {
        this.store = store;
    }

    /** Records a call that takes its ids from the service's own counters. */
    public void start() {
        changes = new HashMap<>();
        counters = List.of(new IdCounter(null), new IdCounter(null));
    }

    /** Records a call, and gives it the id that each counter's function returns for the position in the call. */
    public void start(List<IntToLongFunction> choices) {
        startWithoutChanges(choices);
        changes = new HashMap<>();
    }

    /** For a migration, which may write every row. */
    void startWithoutChanges(List<IntToLongFunction> choices) {
        changes = null;
        counters = choices.stream().map(IdCounter::new).toList();
    }

    /** Returns an empty recording if none was started. */
    public Recording stop() {
        if (counters.isEmpty()) {
            return Recording.EMPTY;
        }
        Map<RowKey, Change> written = changes == null ? new HashMap<>() : changes;
        written.values().removeIf(change -> Arrays.equals(change.before, change.after));
        Recording recording = new Recording(
                written, reads, List.of(counters.get(0).ids(), counters.get(1).ids()));
        changes = null;
        reads = new HashMap<>();
        counters = List.of();
        return recording;
    }

    @Override
    public Object apply(Object[] call) {
        Object result = store.apply(call);
        boolean isWrite = call[0].equals("put");
        if (counters.isEmpty() || !(isWrite || call[0].equals("get"))) {
            return result;
        }
        String table = (String) call[1];
        byte[] key = (byte[]) call[2];
        if (isWrite && changes != null) {
            changes.merge(
                    new RowKey(table, key),
                    new Change((byte[]) result, (byte[]) call[3]),
                    (first, last) -> new Change(first.before, last.after));
        } else if (changes != null && result != null) {
            reads.putIfAbsent(new RowKey(table, key), (byte[]) result);
        }
        if (table.equals(IdCounter.TABLE)) {
            IdCounter counter = counters.get(key[0]);
            if (!isWrite) {
                return counter.onRead((byte[]) result);
            }
            counter.onWrite((byte[]) call[3]);
        }
        return result;
    }
}
