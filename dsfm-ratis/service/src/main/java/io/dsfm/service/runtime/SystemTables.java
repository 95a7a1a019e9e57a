package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Table;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The id counters and the pending timers. They are rows like any other, so transactions, digests and snapshots cover them.
 *
 * <p>The table {@code $ids} holds the last id and the last timer id. Each timer type has a table {@code $timer:NAME} from
 * id to message, whose row count tells a new version whether it needs a handler for that type.
 */
final class SystemTables {

    /** A timer that is due. */
    record Timer(Handler handler, byte[] message) {}

    static final String IDS_TABLE = "$ids";
    static final String TIMER_PREFIX = "$timer:";
    static final String CALLS_PREFIX = "$calls:";
    static final byte[] ID_KEY = {0};

    /**
     * Has one row once the state has calls or a founding, which older libraries would ignore. They take the row for a timer
     * without a handler, refuse the state, and print this name.
     */
    private static final String MARK_TABLE = TIMER_PREFIX + "$needs-a-newer-dsfm-service";
    /** No timer has this key. */
    private static final byte[] MARK_KEY = {0};

    private static final byte[] TIMER_ID_KEY = {1};

    private final Rows rows;
    private final TableSlot ids;
    private final Map<String, Handler> handlers;
    private final Map<String, TableSlot> timers = new LinkedHashMap<>();

    /** Takes the timer handlers by the full name of their message. */
    SystemTables(Rows rows, Map<String, Handler> handlers) {
        this.rows = rows;
        this.ids = rows.table(IDS_TABLE);
        this.handlers = handlers;
        handlers.keySet().forEach(type -> timers.put(type, rows.table(TIMER_PREFIX + type)));
    }

    /** Refuses a state with pending timers of a type that is not among {@code handledTypes}. */
    static void requireHandlers(Map<String, Long> rowCounts, Set<String> handledTypes) throws IOException {
        StringBuilder problems = new StringBuilder();
        rowCounts.forEach((table, count) -> {
            if (isTimerTable(table) && !handledTypes.contains(table.substring(TIMER_PREFIX.length()))) {
                problems.append("timer=" + table.substring(TIMER_PREFIX.length()) + ", pending=" + count + "; ");
            }
        });
        if (!problems.isEmpty()) {
            throw new IOException("this version has no @OnTimer handler for pending timers: " + problems
                    + "add the handler, or wait until they have fired");
        }
    }

    static boolean isSystem(String table) {
        return table.startsWith("$");
    }

    static boolean isTimerTable(String table) {
        return table.startsWith(TIMER_PREFIX) && !table.equals(MARK_TABLE);
    }

    /** Whether a table belongs to calls between groups, or is the mark. */
    static boolean isCallTable(String table) {
        return table.startsWith(CALLS_PREFIX) || table.equals(MARK_TABLE);
    }

    /** Makes the libraries that know neither calls nor shards refuse this state. */
    void mark() {
        TableSlot mark = rows.table(MARK_TABLE);
        if (mark.rowCount() == 0) {
            rows.put(mark, MARK_KEY, new byte[0]);
        }
    }

    /** {@code dsfm impact} chooses ids by answering this read, so it must directly precede {@link #takeId}. */
    long lastId() {
        return last(ID_KEY);
    }

    void takeId(long id) {
        rows.put(ids, ID_KEY, Keys.LONG.encode(id));
    }

    /** Raises both counters, even if they were never used, in a transaction of its own. */
    void raiseIds(long floor) {
        rows.begin();
        for (byte[] key : new byte[][] {ID_KEY, TIMER_ID_KEY}) {
            rows.put(ids, key, Keys.LONG.encode(Math.max(last(key), floor)));
        }
        rows.commit();
    }

    long addTimer(String type, byte[] message) {
        TableSlot table = timers.get(type);
        if (table == null) {
            throw new IllegalArgumentException(
                    "no @OnTimer handler takes this message: type=" + type + ", accepted: " + timers.keySet());
        }
        if (message.length > Table.ROW_BYTES_MAX) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    "timer too large: type=" + type + ", bytes=" + message.length + ", accepted: up to "
                            + Table.ROW_BYTES_MAX);
        }
        long id = increment(TIMER_ID_KEY);
        rows.put(table, Keys.LONG.encode(id), message);
        return id;
    }

    /** Deletes a timer, and returns it if it was pending. */
    @Nullable
    Timer removeTimer(long id) {
        byte[] key = Keys.LONG.encode(id);
        for (Map.Entry<String, TableSlot> type : timers.entrySet()) {
            byte[] message = type.getValue().rowCount() == 0 ? null : rows.put(type.getValue(), key, null);
            if (message != null) {
                return new Timer(handlers.get(type.getKey()), message);
            }
        }
        return null;
    }

    private long last(byte[] key) {
        return decodeCounter(rows.get(ids, key));
    }

    static long decodeCounter(byte @Nullable [] row) {
        return row == null ? 0 : Keys.LONG.decode(row);
    }

    /** {@code dsfm impact} chooses ids by answering the read, so it must directly precede the write. */
    private long increment(byte[] key) {
        long next = last(key) + 1;
        rows.put(ids, key, Keys.LONG.encode(next));
        return next;
    }
}
