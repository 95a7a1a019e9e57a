package io.dsfm.service.runtime;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.service.Table;
import io.dsfm.service.store.View;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;

/**
 * The snapshot of a service, which is the same for every engine. Numbers are varints, and bytes follow their length.
 *
 * <pre>
 * snapshot = "DSFS" format(1) catalog tableCount table* digest(8 bytes, little-endian)
 * table    = name rowCount (key value)*     tables and keys ascend; empty tables are left out
 * </pre>
 */
final class SnapshotFormat {

    /** A state, as far as it is not in the store. */
    record Summary(byte[] catalog, SortedMap<String, Long> rowCounts, long digest) {}

    private static final byte[] MAGIC = "DSFS".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT = 1;
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int CATALOG_BYTES_MAX = 64 << 20;
    private static final int NAME_BYTES_MAX = 65_536;

    private SnapshotFormat() {}

    /** Writes a snapshot. Fails if the store has not returned the rows that were written to it. */
    static void write(Summary summary, View view, OutputStream stream) throws IOException {
        CodedOutputStream out = CodedOutputStream.newInstance(stream, BUFFER_BYTES);
        out.writeRawBytes(MAGIC);
        out.writeUInt32NoTag(FORMAT);
        out.writeByteArrayNoTag(summary.catalog());
        out.writeUInt32NoTag(summary.rowCounts().size());
        long digest = 0;
        for (Map.Entry<String, Long> entry : summary.rowCounts().entrySet()) {
            TableSlot table = new TableSlot(entry.getKey(), entry.getValue());
            out.writeStringNoTag(table.name());
            out.writeUInt64NoTag(table.rowCount());
            RowCursor cursor = new RowCursor(view, table.name());
            while (cursor.next()) {
                out.writeByteArrayNoTag(cursor.key());
                out.writeByteArrayNoTag(cursor.value());
                digest += table.hash(cursor.key(), cursor.value());
            }
        }
        if (digest != summary.digest()) {
            throw new IOError(new IOException("the storage engine has lost or changed rows: digest mismatch"));
        }
        out.writeFixed64NoTag(digest);
        out.flush();
    }

    /** Checks a snapshot's catalog before its rows are read. */
    @FunctionalInterface
    interface CatalogCheck {
        /** Returns the catalog to continue with. */
        byte[] accept(byte[] catalog) throws IOException;
    }

    /** Reads a snapshot into empty rows, and returns the result of {@code check}. */
    static byte[] read(InputStream stream, Rows rows, CatalogCheck check) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(stream, BUFFER_BYTES);
        try {
            if (!Arrays.equals(in.readRawBytes(MAGIC.length), MAGIC)) {
                throw new IOException("not the snapshot of a service: it does not start with 'DSFS'");
            }
            int format = in.readUInt32();
            if (format != FORMAT) {
                throw new IOException("unknown snapshot format: format=" + format + ", accepted: " + FORMAT
                        + "; use a newer version of dsfm-service");
            }
            byte[] catalog = check.accept(readBytes(in, "catalog", CATALOG_BYTES_MAX));
            readTables(in, rows);
            require(in.readFixed64() == rows.digest(), "digest mismatch");
            require(in.isAtEnd(), "there are bytes after its end");
            return catalog;
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("corrupt snapshot: it is truncated or has a malformed number", e);
        }
    }

    private static void readTables(CodedInputStream in, Rows rows) throws IOException {
        String previous = "";
        for (long tablesLeft = in.readUInt64(); tablesLeft != 0; tablesLeft--) {
            String name = new String(readBytes(in, "table name", NAME_BYTES_MAX), StandardCharsets.UTF_8);
            require(name.compareTo(previous) > 0, "tables are out of order");
            readRows(in, rows, rows.table(name));
            previous = name;
        }
    }

    private static void readRows(CodedInputStream in, Rows rows, TableSlot table) throws IOException {
        long count = in.readUInt64();
        require(count > 0, "a table has an invalid row count");
        byte[] previous = Rows.FIRST_KEY;
        for (long row = 0; row < count; row++) {
            // The stream would otherwise end at 2 GiB.
            in.resetSizeCounter();
            byte[] key = readBytes(in, "key", Table.KEY_BYTES_MAX);
            require(Arrays.compareUnsigned(key, previous) > 0, "keys are out of order");
            rows.put(table, key, readBytes(in, "row", Table.ROW_BYTES_MAX));
            previous = key;
        }
    }

    private static byte[] readBytes(CodedInputStream in, String what, int bytesMax) throws IOException {
        long length = in.readUInt64();
        if (length < 0 || length > bytesMax) {
            throw new IOException("corrupt snapshot: a " + what + " is too large: bytes="
                    + Long.toUnsignedString(length) + ", accepted: up to " + bytesMax);
        }
        return in.readRawBytes((int) length);
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException("corrupt snapshot: " + problem);
        }
    }
}
