package io.dsfm.ratis.stored.tables;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRow;
import java.io.IOException;
import java.util.List;

/** The frozen rows of a service. Threading: thread-safe; methods block. */
public interface RowSource {
    /** The catalog, and the name and size of each table that has rows. It has a digest if {@link #changes} works. */
    TablePage summary();

    /** Returns the first rows from a key on. Only an empty list means that there are none. */
    List<TableRow> scan(String table, ByteString from, int rowsMax) throws IOException;

    /**
     * Returns some of the rows that were written since the state with this digest, with {@code next} or
     * {@code changes_lost}. A page that has a successor may be empty.
     *
     * @param cursor empty, or the previous page's {@code next}
     */
    default TablePage changes(String table, long sinceDigest, ByteString cursor) throws IOException {
        return TablePage.newBuilder().setChangesLost(true).build();
    }

    void close();

    static TableRow readRow(CodedInputStream in) throws IOException {
        return TableRow.newBuilder()
                .setKey(in.readBytes())
                .setValue(in.readBytes())
                .build();
    }
}
