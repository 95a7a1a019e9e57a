package io.dsfm.service.runtime;

import com.google.protobuf.CodedOutputStream;
import io.dsfm.service.store.Page;
import io.dsfm.service.store.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the rows of a frozen view that were written since an earlier state, newest first. It answers in steps, because
 * results wait for each. {@link OpenViews} has the protocol.
 *
 * @param end the journal's end when the view was frozen
 * @param digest the view's digest
 */
record ViewChanges(View view, WriteJournal journal, long end, long digest) {

    /** As a cursor, the first step. In an answer, there is no further step. */
    static final long NONE = -1;

    /** The journal does not reach back to the state, or the rows were never in it. */
    static final long LOST = -2;

    private static final int STEP_ENTRIES_MAX = 16_384;

    /** Writes one step's answer. A later step may repeat a row. */
    void write(String table, long since, long cursor, int rowsMax, CodedOutputStream out) throws IOException {
        long nameHash = TableSlot.hashOf(table);
        Page page = new Page(rowsMax);
        Set<ByteBuffer> seen = new HashSet<>();
        long start = cursor == NONE ? end : cursor;
        long position = since == digest ? NONE : start;
        for (int left = STEP_ENTRIES_MAX; left > 0 && position != NONE && !page.isFull(); left--) {
            if (position > end || !journal.hasEntry(position)) {
                position = LOST;
                break;
            }
            if (journal.isOfTable(position, nameHash)) {
                byte[] key = journal.key(position);
                if (seen.add(ByteBuffer.wrap(key))) {
                    byte[] value = view.get(table, key);
                    byte[] sent = value == null ? new byte[0] : value;
                    page.add(key, sent);
                    out.writeBoolNoTag(true);
                    out.writeByteArrayNoTag(key);
                    out.writeByteArrayNoTag(sent);
                    out.writeBoolNoTag(value == null);
                }
            }
            position = journal.digestBefore(position) == since ? NONE : journal.start(position);
        }
        out.writeBoolNoTag(false);
        out.writeInt64NoTag(position);
    }
}
