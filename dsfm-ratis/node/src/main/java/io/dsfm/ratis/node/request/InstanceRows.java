package io.dsfm.ratis.node.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRow;
import io.dsfm.ratis.stored.tables.RowSource;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view that a running service holds, and reads between two entries. Its class {@code OpenViews} has the protocol. */
record InstanceRows(Instance instance, int version, long view, TablePage summary) implements RowSource {
    private static final int OPEN = 1;
    private static final int SCAN = 2;
    private static final int CLOSE = 3;
    private static final int DIGEST = 4;
    private static final int CHANGES = 5;

    private static final long NO_CURSOR = -1;
    private static final long LOST = -2;

    /** Fewer than for a scan, because each is a lookup of its own. */
    private static final int CHANGED_ROWS_MAX = 256;

    /** Results wait for one scan. */
    private static final int SCAN_ROWS_MAX = 512;

    /** Opens a view, on the instance's thread. Returns null if the service's library is too old for that. */
    static @Nullable InstanceRows open(Instance instance, Replica replica, long view) throws IOException {
        CodedInputStream in = call(replica, OPEN, view, "", ByteString.EMPTY, 0);
        if (in.isAtEnd()) {
            return null;
        }
        TablePage.Builder summary = TablePage.newBuilder().setCatalog(in.readBytes());
        while (!in.isAtEnd()) {
            summary.addTablesBuilder()
                    .setName(in.readString())
                    .setRows(in.readInt64())
                    .setSizeBytes(in.readInt64());
        }
        CodedInputStream digest = call(replica, DIGEST, view, "", ByteString.EMPTY, 0);
        if (!digest.isAtEnd()) {
            summary.setStateDigest(digest.readInt64());
        }
        return new InstanceRows(instance, replica.version(), view, summary.build());
    }

    @Override
    public List<TableRow> scan(String table, ByteString from, int rowsMax) throws IOException {
        CodedInputStream in = ask(SCAN, table, from, Math.min(rowsMax, SCAN_ROWS_MAX));
        List<TableRow> rows = new ArrayList<>();
        while (!in.isAtEnd()) {
            rows.add(RowSource.readRow(in));
        }
        return rows;
    }

    @Override
    public TablePage changes(String table, long sinceDigest, ByteString cursor) throws IOException {
        if (!cursor.isEmpty() && cursor.size() != Long.BYTES) {
            throw new IllegalArgumentException("invalid start of changes: bytes=" + cursor.size()
                    + ", accepted: none, or the previous page's next");
        }
        if (!summary.hasStateDigest()) {
            return RowSource.super.changes(table, sinceDigest, cursor);
        }
        ByteString position = bytes(sinceDigest).concat(cursor.isEmpty() ? bytes(NO_CURSOR) : cursor);
        CodedInputStream in = ask(CHANGES, table, position, CHANGED_ROWS_MAX);
        TablePage.Builder page = TablePage.newBuilder();
        while (in.readBool()) {
            page.addRowsBuilder()
                    .setKey(in.readBytes())
                    .setValue(in.readBytes())
                    .setDeleted(in.readBool());
        }
        long next = in.readInt64();
        return page.setChangesLost(next == LOST)
                .setNext(next == LOST || next == NO_CURSOR ? ByteString.EMPTY : bytes(next))
                .build();
    }

    private static ByteString bytes(long value) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    private CodedInputStream ask(int operation, String table, ByteString from, int rowsMax) {
        return TableViews.await(instance.execute(replica -> {
            // Another machine may have an older library, whose empty answer would look like the end of the table.
            if (!instance.isTrusted() || replica.version() != version) {
                throw new IOException("the instance was quarantined, or another version was activated");
            }
            return call(replica, operation, view, table, from, rowsMax);
        }));
    }

    @Override
    public void close() {
        var unused = instance.execute(replica -> call(replica, CLOSE, view, "", ByteString.EMPTY, 0));
    }

    private static CodedInputStream call(
            Replica replica, int operation, long view, String table, ByteString from, int rowsMax) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(request);
        out.writeInt32NoTag(operation);
        out.writeInt64NoTag(view);
        out.writeStringNoTag(table);
        out.writeBytesNoTag(from);
        out.writeInt32NoTag(rowsMax);
        out.flush();
        return CodedInputStream.newInstance(
                MachineInternals.of(replica.machine()).readTables(ByteBuffer.wrap(request.toByteArray())));
    }
}
