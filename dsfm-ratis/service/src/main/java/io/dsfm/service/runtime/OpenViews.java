package io.dsfm.service.runtime;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The frozen views from which a node reads tables. The node limits their number and age. Nodes of other versions speak
 * this protocol too. Numbers are varints, and bytes follow their length.
 *
 * <pre>
 * 1 view                          opens:  catalog (name rowCount sizeBytes)*
 * 2 view table fromKey rowsMax    scans:  (key value)*
 * 3 view                          closes
 * 4 view                          names:  digest
 * 5 view table position rowsMax   diffs:  (1 key value isDeleted)* 0 cursor
 * 16 0                            sizes:  (name rowCount sizeBytes)*, without system tables
 * </pre>
 *
 * <p>A position is the digest of an earlier state and a {@linkplain ViewChanges cursor}, with eight bytes each. Earlier
 * versions of this library answer 4 and 5 with no bytes.
 */
final class OpenViews {
    private static final int OPEN = 1;
    private static final int SCAN = 2;
    private static final int CLOSE = 3;
    private static final int DIGEST = 4;
    private static final int CHANGES = 5;
    private static final int SIZES = 16;

    private final Map<Long, ViewChanges> views = new HashMap<>();

    byte[] serve(ByteBuffer request, Rows rows, byte[] catalog) {
        CodedInputStream in = CodedInputStream.newInstance(request);
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(response);
        try {
            int operation = in.readInt32();
            long id = in.readInt64();
            ViewChanges open = views.get(id);
            if (operation == OPEN) {
                views.put(id, rows.freezeWithChanges());
                out.writeByteArrayNoTag(catalog);
                for (String name : rows.rowCounts().keySet()) {
                    writeSize(out, rows.table(name));
                }
            } else if (operation == SIZES) {
                for (TableSlot table : rows.tables()) {
                    if (!SystemTables.isSystem(table.name())) {
                        writeSize(out, table);
                    }
                }
            } else if (open == null) {
                throw new IllegalStateException("the instance was rebuilt, or another version was activated");
            } else if (operation == SCAN) {
                for (byte[] part : open.view().scan(in.readString(), in.readByteArray(), null, false, in.readInt32())) {
                    out.writeByteArrayNoTag(part);
                }
            } else if (operation == CLOSE) {
                views.remove(id).view().close();
            } else if (operation == DIGEST) {
                out.writeInt64NoTag(open.digest());
            } else if (operation == CHANGES) {
                String table = in.readString();
                ByteBuffer position = ByteBuffer.wrap(in.readByteArray());
                open.write(table, position.getLong(), position.getLong(), in.readInt32(), out);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response.toByteArray();
    }

    private static void writeSize(CodedOutputStream out, TableSlot table) throws IOException {
        out.writeStringNoTag(table.name());
        out.writeInt64NoTag(table.rowCount());
        out.writeInt64NoTag(table.sizeBytes);
    }

    void close() {
        views.values().forEach(open -> open.view().close());
    }
}
