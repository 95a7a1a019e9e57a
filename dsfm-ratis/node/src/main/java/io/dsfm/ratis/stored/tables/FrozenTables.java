package io.dsfm.ratis.stored.tables;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.older.FormatOneLayout;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.TableRow;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests from one state of a service. The service keeps the messages of timers in one table for each type, and
 * the replica keeps their deadlines. This class joins the two as the table {@link TableFormat#TIMERS}.
 *
 * @param origin the state's sequence, chain digest and schema
 * @param timers the result of {@link #timers(Replica, TableRequest)} in that state: a deadline and an id for each timer
 */
public record FrozenTables(TablePage origin, long[] timers, RowSource rows) {
    static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    /** The rows may come from a snapshot without its jar, or from another process, so there is no service to ask. */
    private static final FormatOneLayout LAYOUT = new FormatOneLayout();

    private static final String TYPE_URL_PREFIX = "type.googleapis.com/";
    private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);
    private static final int LONGS_PER_TIMER = 2;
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
        long fromDeadline = flipSign(from.getLong());
        long fromId = flipSign(from.getLong());
        return replica.timers(fromDeadline, fromId, count);
    }

    /** Converts a number to or from its form in a key, whose bytes sort as the numbers do. */
    private static long flipSign(long value) {
        return value ^ Long.MIN_VALUE;
    }

    private static int limit(TableRequest request) {
        return request.getLimit() <= 0 ? PAGE_ROWS_MAX : Math.min(request.getLimit(), PAGE_ROWS_MAX);
    }

    /** Throws {@link IllegalArgumentException} for an unknown table. */
    public TablePage read(TableRequest request) throws IOException {
        String table = request.getTable();
        if (table.isEmpty()) {
            return description();
        }
        boolean isTimers = table.equals(TableFormat.TIMERS);
        TablePage.Builder page = origin.toBuilder().clearSchema().addTables(TableFormat.find(tables(), table));
        if (request.hasChangedSince()) {
            if (isTimers) {
                throw new IllegalArgumentException("timers have no changes; accepted: a table");
            }
            return changes(request, page);
        }
        ByteString from = Collections.max(List.of(request.getFrom(), request.getPrefix()), KEY_ORDER);
        long sizeBytes = 0;
        while (true) {
            int count = page.getRowsCount();
            int wanted = limit(request) + 1 - count; // the extra row has the key of the next page
            List<TableRow> found = isTimers ? timer(count) : rows.scan(table, from, wanted);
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
            from = found.get(found.size() - 1).getKey().concat(ZERO_BYTE); // the lowest key above it
        }
    }

    private TablePage description() throws IOException {
        TablePage summary = rows.summary();
        TablePage.Builder page =
                origin.toBuilder().setCatalog(summary.getCatalog()).addAllTables(tables());
        if (summary.hasStateDigest()) {
            page.setStateDigest(summary.getStateDigest());
        }
        return page.build();
    }

    private TablePage changes(TableRequest request, TablePage.Builder page) throws IOException {
        if (request.getFrom().isEmpty() && !reachesBackTo(request.getChangedSince())) {
            return page.setChangesLost(true).build();
        }
        ByteString cursor = request.getFrom();
        long sizeBytes = 0;
        do {
            TablePage step = rows.changes(request.getTable(), request.getChangedSince(), cursor);
            page.addAllRows(step.getRowsList()).setChangesLost(step.getChangesLost());
            sizeBytes += step.getSerializedSize();
            cursor = step.getNext();
        } while (!cursor.isEmpty() && page.getRowsCount() < PAGE_ROWS_MAX && sizeBytes < PAGE_BYTES_MAX);
        return page.setNext(cursor).build();
    }

    /** Asks for the changes of no table, so that a client does not fetch all known writes only to discard them. */
    private boolean reachesBackTo(long digest) throws IOException {
        TablePage step = rows.changes("", digest, ByteString.EMPTY);
        while (!step.getNext().isEmpty()) {
            step = rows.changes("", digest, step.getNext());
        }
        return !step.getChangesLost();
    }

    static TableInfo describe(TableLayout.Table table) {
        return TableInfo.newBuilder()
                .setName(table.name())
                .setKeyType(table.keyType())
                .setRowType(table.rowType())
                .build();
    }

    private List<TableInfo> tables() throws IOException {
        TablePage summary = rows.summary();
        List<TableInfo> all = new ArrayList<>();
        for (TableLayout.Table declared :
                LAYOUT.declaredTables(summary.getCatalog().toByteArray())) {
            TableInfo.Builder table = describe(declared).toBuilder();
            summary.getTablesList().stream()
                    .filter(size -> size.getName().equals(declared.name()))
                    .forEach(table::mergeFrom);
            if (declared.isIndex()) {
                table.setIndex(true)
                        .setIncomplete(!LAYOUT.isIndexComplete(declared.name(), origin.getVersion(), this::firstValue));
            }
            all.add(table.build());
        }
        return all;
    }

    private byte @Nullable [] firstValue(String table) throws IOException {
        List<TableRow> first = rows.scan(table, ByteString.EMPTY, 1);
        return first.isEmpty() ? null : first.get(0).getValue().toByteArray();
    }

    /** Returns the row of one of the {@link #timers()}, counted from 0, or no row after the last. */
    private List<TableRow> timer(int number) throws IOException {
        int offset = LONGS_PER_TIMER * number;
        if (offset == timers.length) {
            return List.of();
        }
        long deadline = timers[offset];
        long id = timers[offset + 1];
        byte[] key = ByteBuffer.allocate(TIMER_KEY_BYTES)
                .putLong(flipSign(deadline))
                .putLong(flipSign(id))
                .array();
        return List.of(TableRow.newBuilder()
                .setKey(ByteString.copyFrom(key))
                .setValue(timerMessage(id).toByteString())
                .build());
    }

    /** Looks for a timer's message in the table of each type. */
    private Any timerMessage(long id) throws IOException {
        ByteString key = ByteString.copyFrom(LAYOUT.timerKey(id));
        for (TableInfo table : rows.summary().getTablesList()) {
            Optional<TableLayout.Table> timerTable = LAYOUT.timerTable(table.getName());
            if (timerTable.isEmpty()) {
                continue;
            }
            List<TableRow> found = rows.scan(table.getName(), key, 1);
            if (!found.isEmpty() && found.get(0).getKey().equals(key)) {
                return Any.newBuilder()
                        .setTypeUrl(TYPE_URL_PREFIX + timerTable.get().rowType())
                        .setValue(found.get(0).getValue())
                        .build();
            }
        }
        return Any.getDefaultInstance();
    }
}
