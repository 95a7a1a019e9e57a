package io.dsfm.statemachine.internal;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Explains the rows of a service, which also keeps its id counters, timers and indexes in tables. The names and encodings
 * of those tables are the service's own.
 *
 * <p>Threading: stateless.
 */
public interface TableLayout {

    /** A table and its types. An index has entries that the service derives from another table. */
    record Table(String name, String keyType, String rowType, boolean isIndex) {}

    /** A group's number among the shards of its service, from 0, and their count. */
    record Place(int shard, int shards) {
        /** Of a group that is not a shard. */
        public static final Place ONLY = new Place(0, 1);
    }

    /** The id counters of a service. */
    enum Counter {
        /** Counts the ids that handlers take. */
        IDS,
        /** Counts the ids of timers. */
        TIMER_IDS
    }

    /** Returns the tables and indexes in a {@linkplain ServiceTables#catalog catalog}, by name. */
    List<Table> declaredTables(byte[] catalog) throws IOException;

    /** Describes a table if it holds the messages of pending timers. A timer that fires first deletes its message. */
    Optional<Table> timerTable(String name);

    /**
     * Returns the counter that a row holds, if any. A service takes an id by reading that row and writing its successor.
     * It undoes that by writing the row without reading it.
     */
    Optional<Counter> counterAt(String table, byte[] key);

    /** Returns the last id that a counter has given out, or 0 if its row is null. */
    long decodeCounter(byte[] row);

    /** Returns the row of a counter that has given out {@code lastId}. */
    byte[] encodeCounter(long lastId);

    /** Returns the last id of {@link Counter#IDS}, or 0. */
    long lastId(RowStore store);

    /** Returns the group's place. {@link Counter#IDS} gives out only the numbers that belong to that shard. */
    default Place place(RowStore store) {
        return Place.ONLY;
    }

    /**
     * Returns a row as if {@code version} had written it. This changes only the status of an index, which names the
     * version that may use the index.
     */
    byte[] asWrittenBy(int version, String table, byte[] row);
}
