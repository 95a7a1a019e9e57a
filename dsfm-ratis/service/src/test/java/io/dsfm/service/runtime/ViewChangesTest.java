package io.dsfm.service.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.dsfm.service.store.HeapStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A copy that applies a view's changes equals that view, or learns that it cannot. */
final class ViewChangesTest {

    private static final int JOURNAL_BYTES = 64 << 10;
    private static final int ROWS_PER_STEP = 7;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Rows rows = new Rows(HeapStore::new);
    private final Map<String, String> copy = new TreeMap<>();
    private long copiedDigest;

    ViewChangesTest() {
        rows.journal = new WriteJournal(JOURNAL_BYTES);
    }

    @AfterEach
    void close() {
        rows.close();
    }

    @Test
    void followsWritesDeletesAndRollbacksAroundTheRing() throws IOException {
        for (long point = 0; point < 200; point++) {
            rows.mark(point);
            write(random.nextInt(100));
            if (random.nextBoolean()) {
                assertFollows(); // a state that the rollback leaves
            }
            if (random.nextBoolean()) {
                rows.revertTo(point);
            }
            ViewChanges view = rows.freezeWithChanges();
            Map<String, String> expected = contents();
            write(10); // not in the view
            assertThat(apply(view)).isTrue();
            assertThat(copy).isEqualTo(expected);
        }
    }

    @Test
    void changesAreLostOnceTheRingHasOverwrittenThemEvenWhileTheViewIsOpen() throws IOException {
        write(10);
        assertFollows();
        write(10);
        ViewChanges early = rows.freezeWithChanges();
        write(JOURNAL_BYTES / Long.BYTES);

        assertThat(apply(early)).isFalse();
        assertThat(apply(rows.freezeWithChanges())).isFalse();
    }

    @Test
    void aStateOfAnotherHistoryIsLost() throws IOException {
        write(10);
        copiedDigest = 42;

        assertThat(apply(rows.freezeWithChanges())).isFalse();
    }

    @Test
    void anotherVersionContinuesTheJournalAndItsFormerViewsDoNot() throws IOException {
        write(50);
        ViewChanges former = rows.freezeWithChanges();
        rows.journal = WriteJournal.from(rows.giveAwayJournal());
        write(50);

        assertThat(apply(former)).isFalse();
        assertFollows();
    }

    /** The keys have all lengths around a word's, and bytes with the highest bit. */
    private void write(int count) {
        rows.begin();
        for (int i = 0; i < count; i++) {
            String key =
                    String.valueOf((char) (0xfe + random.nextInt(2))).repeat(random.nextInt(20)) + random.nextInt(3);
            byte[] value = random.nextInt(4) == 0 ? null : new byte[random.nextInt(100)];
            rows.put(rows.table(random.nextBoolean() ? "copied" : "other"), key.getBytes(ISO_8859_1), value);
        }
        rows.commit();
    }

    private void assertFollows() throws IOException {
        assertThat(apply(rows.freezeWithChanges())).isTrue();
        assertThat(copy).isEqualTo(contents());
    }

    private Map<String, String> contents() {
        Map<String, String> contents = new TreeMap<>();
        RowCursor cursor = new RowCursor(rows.current(), "copied");
        while (cursor.next()) {
            contents.put(new String(cursor.key(), ISO_8859_1), new String(cursor.value(), ISO_8859_1));
        }
        return contents;
    }

    /** Closes the view, and returns whether its changes were known. */
    private boolean apply(ViewChanges view) throws IOException {
        long cursor = ViewChanges.NONE;
        do {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            view.write("copied", copiedDigest, cursor, ROWS_PER_STEP, out);
            out.flush();
            CodedInputStream in = CodedInputStream.newInstance(bytes.toByteArray());
            while (in.readBool()) {
                String key = new String(in.readByteArray(), ISO_8859_1);
                copy.put(key, new String(in.readByteArray(), ISO_8859_1));
                if (in.readBool()) {
                    copy.remove(key);
                }
            }
            cursor = in.readInt64();
        } while (cursor >= 0);
        view.view().close();
        if (cursor == ViewChanges.NONE) {
            copiedDigest = view.digest();
        }
        return cursor == ViewChanges.NONE;
    }
}
