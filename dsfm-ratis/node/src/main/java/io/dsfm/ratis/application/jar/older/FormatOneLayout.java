package io.dsfm.ratis.application.jar.older;

import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a service's rows in snapshot format 1. It answers where the service cannot: for an older library, and for
 * frozen rows, which may come from a snapshot without its jar, or from another process.
 *
 * <pre>
 * $ids             0 for ids, 1 for timer ids   the last id
 * $timer:TYPE      timer id                     the timer's message
 * $index:NAME      1                            byte phase, int version, progress
 * $unindexed:NAME  key of a row                 nothing; the index function has failed for that row
 * </pre>
 *
 * <p>Threading: stateless.
 */
public final class FormatOneLayout implements TableLayout {

    static final String IDS_TABLE = "$ids";

    private static final String TIMER_PREFIX = "$timer:";
    private static final String INDEX_STATUS_PREFIX = "$index:";
    private static final String UNINDEXED_PREFIX = "$unindexed:";
    private static final String INDEX_ROW_TYPE = "dsfm.IndexEntry";

    private static final int STATUS_PHASE_OFFSET = 0;
    private static final int STATUS_VERSION_OFFSET = 1;
    /** From this phase on, an index has been filled. */
    private static final byte PHASE_CHECKING = 2;

    /** Reads frozen rows. */
    @FunctionalInterface
    public interface FirstRows {
        /** Returns the value of a table's first row, or null if the table is empty. */
        byte @Nullable [] firstValue(String table) throws IOException;
    }

    /** A catalog starts with a byte for its format, the names of the tables, and then their types. */
    @Override
    public List<Table> declaredTables(byte[] catalog) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(catalog));
        in.skipNBytes(1);
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        List<Table> tables = new ArrayList<>();
        for (String name : names) {
            String keyType = in.readUTF();
            String rowType = in.readUTF();
            tables.add(new Table(name, keyType, rowType, rowType.equals(INDEX_ROW_TYPE)));
        }
        return tables;
    }

    @Override
    public Optional<Table> timerTable(String name) {
        if (!name.startsWith(TIMER_PREFIX)) {
            return Optional.empty();
        }
        return Optional.of(new Table(name, "long", name.substring(TIMER_PREFIX.length()), false));
    }

    /** Returns the key of a timer's message in its {@link #timerTable}. */
    public byte[] timerKey(long timerId) {
        return encodeLong(timerId);
    }

    @Override
    public Optional<Counter> counterAt(String table, byte[] key) {
        if (!table.equals(IDS_TABLE)) {
            return Optional.empty();
        }
        return Optional.of(key[0] == 0 ? Counter.IDS : Counter.TIMER_IDS);
    }

    static byte[] counterKey(Counter counter) {
        return counter == Counter.IDS ? new byte[] {0} : new byte[] {1};
    }

    @Override
    public long decodeCounter(byte @Nullable [] row) {
        return row == null ? 0 : ByteBuffer.wrap(row).getLong() ^ Long.MIN_VALUE;
    }

    @Override
    public byte[] encodeCounter(long lastId) {
        return encodeLong(lastId);
    }

    @Override
    public long lastId(RowStore store) {
        return decodeCounter(store.get(IDS_TABLE, counterKey(Counter.IDS)));
    }

    @Override
    public byte[] asWrittenBy(int version, String table, byte[] row) {
        if (!table.startsWith(INDEX_STATUS_PREFIX)) {
            return row;
        }
        return ByteBuffer.wrap(row.clone())
                .putInt(STATUS_VERSION_OFFSET, version)
                .array();
    }

    /** Whether an index has an entry for every row, and the active version has kept it up to date. */
    public boolean isIndexComplete(String index, int activeVersion, FirstRows rows) throws IOException {
        if (rows.firstValue(UNINDEXED_PREFIX + index) != null) {
            return false;
        }
        byte[] status = rows.firstValue(INDEX_STATUS_PREFIX + index);
        if (status == null) {
            return false;
        }
        boolean isFilled = status[STATUS_PHASE_OFFSET] >= PHASE_CHECKING;
        return isFilled && ByteBuffer.wrap(status).getInt(STATUS_VERSION_OFFSET) == activeVersion;
    }

    /** With the sign bit flipped, the bytes sort as the numbers do. */
    private static byte[] encodeLong(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value ^ Long.MIN_VALUE).array();
    }
}
