package io.dsfm.ratis.stored.tables;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.TableRow;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Answers requests from one state of a service.
 *
 * @param origin the state's sequence, chain digest and schema
 * @param timers the result of {@link #timers(Replica, TableRequest)} in that state
 */
public record FrozenTables(TablePage origin, long[] timers, RowSource rows) {
    static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    /** The service keeps the messages of timers in one table for each type, and the replica keeps their deadlines. */
    public static final String TIMER_PREFIX = "$timer:";

    private static final int TIMER_KEY_BYTES = 2 * Long.BYTES;
    private static final int PAGE_ROWS_MAX = 2_000;
    private static final int PAGE_BYTES_MAX = 256 << 10;

    public static TablePage.Builder origin(Replica replica) {
        return TablePage.newBuilder()
                .setSequence(replica.sequence())
                .setChainDigest(replica.chainDigest())
                .setVersion(replica.version());
    }

    /** Copies the deadlines that a request needs. Copying all of them could delay results. */
    public static long[] timers(Replica replica, TableRequest request) {
        ByteBuffer from = ByteBuffer.wrap(Arrays.copyOf(request.getFrom().toByteArray(), TIMER_KEY_BYTES));
        int count = request.getTable().equals(TableFormat.TIMERS) ? limit(request) + 1 : 0;
        return replica.timers(from.getLong() ^ Long.MIN_VALUE, from.getLong() ^ Long.MIN_VALUE, count);
    }

    private static int limit(TableRequest request) {
        return request.getLimit() <= 0 ? PAGE_ROWS_MAX : Math.min(request.getLimit(), PAGE_ROWS_MAX);
    }

    /** Throws {@link IllegalArgumentException} for an unknown table. */
    public TablePage read(TableRequest request) throws IOException {
        String table = request.getTable();
        if (table.isEmpty()) {
            return origin.toBuilder()
                    .setCatalog(rows.summary().getCatalog())
                    .addAllTables(tables())
                    .build();
        }
        boolean isTimers = table.equals(TableFormat.TIMERS);
        TablePage.Builder page = origin.toBuilder().clearSchema().addTables(TableFormat.find(tables(), table));
        ByteString from = Collections.max(List.of(request.getFrom(), request.getPrefix()), KEY_ORDER);
        long sizeBytes = 0;
        while (true) {
            int count = page.getRowsCount();
            List<TableRow> found = isTimers ? timer(count) : rows.scan(table, from, limit(request) + 1 - count);
            for (TableRow row : found) {
                if (!row.getKey().startsWith(request.getPrefix())) {
                    return page.build();
                }
                if (page.getRowsCount() == limit(request) || sizeBytes >= PAGE_BYTES_MAX) {
                    return page.setNext(row.getKey()).build();
                }
                page.addRows(row);
                sizeBytes += row.getSerializedSize();
            }
            if (found.isEmpty()) {
                return page.build();
            }
            from = found.get(found.size() - 1).getKey().concat(ByteString.copyFrom(new byte[1]));
        }
    }

    /** The catalog starts with its format, the names of the tables, and their types. */
    static List<TableInfo.Builder> declared(ByteString catalog) throws IOException {
        DataInputStream in = new DataInputStream(catalog.substring(1).newInput());
        List<TableInfo.Builder> all = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            all.add(TableInfo.newBuilder().setName(in.readUTF()));
        }
        for (TableInfo.Builder table : all) {
            table.setKeyType(in.readUTF()).setRowType(in.readUTF());
        }
        return all;
    }

    private List<TableInfo> tables() throws IOException {
        TablePage summary = rows.summary();
        List<TableInfo.Builder> all = declared(summary.getCatalog());
        for (TableInfo.Builder table : all) {
            summary.getTablesList().stream()
                    .filter(size -> size.getName().equals(table.getName()))
                    .forEach(table::mergeFrom);
            table.setIncomplete(table.getRowType().equals("dsfm.IndexEntry") && !isComplete(table.getName()));
        }
        return all.stream().map(TableInfo.Builder::build).toList();
    }

    /** The service's class {@code IndexRows} defines the status: a phase, from 2 on if filled, and a version. */
    private boolean isComplete(String index) throws IOException {
        return rows.scan("$unindexed:" + index, ByteString.EMPTY, 1).isEmpty()
                && rows.scan("$index:" + index, ByteString.EMPTY, 1).stream()
                        .map(row -> row.getValue().asReadOnlyByteBuffer())
                        .anyMatch(status -> status.get() >= 2 && status.getInt() == origin.getVersion());
    }

    private List<TableRow> timer(int number) throws IOException {
        if (2 * number == timers.length) {
            return List.of();
        }
        ByteString key = ByteString.copyFrom(ByteBuffer.allocate(TIMER_KEY_BYTES)
                .putLong(timers[2 * number] ^ Long.MIN_VALUE)
                .putLong(timers[2 * number + 1] ^ Long.MIN_VALUE)
                .array());
        ByteString id = key.substring(Long.BYTES);
        Any.Builder message = Any.newBuilder();
        for (TableInfo table : rows.summary().getTablesList()) {
            String name = table.getName();
            List<TableRow> found = name.startsWith(TIMER_PREFIX) ? rows.scan(name, id, 1) : List.of();
            if (!found.isEmpty() && found.get(0).getKey().equals(id)) {
                message.setTypeUrl(name.replace(TIMER_PREFIX, "type.googleapis.com/"))
                        .setValue(found.get(0).getValue());
            }
        }
        return List.of(TableRow.newBuilder()
                .setKey(key)
                .setValue(message.build().toByteString())
                .build());
    }
}
