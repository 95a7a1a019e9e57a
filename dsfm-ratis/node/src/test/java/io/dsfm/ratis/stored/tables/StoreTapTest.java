package io.dsfm.ratis.stored.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.older.FormatOneLayout;
import io.dsfm.ratis.stored.tables.StoreTap.Recording;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.TableLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The test plays the service, and uses the store as a service does. */
final class StoreTapTest {

    private static final String IDS = "$ids";
    private static final byte[] ID_COUNTER = {0};
    private static final byte[] TIMER_COUNTER = {1};
    private static final byte[] KEY = {7};
    private static final List<IntToLongFunction> CHOICES = List.of(n -> 100 + 10L * n, n -> 500 + (long) n);

    private static final class MapStore implements RowStore {
        private final Map<RowKey, byte[]> rows = new HashMap<>();

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            return rows.get(new RowKey(table, key));
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return rows.put(new RowKey(table, key), value);
        }

        @Override
        public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            throw new UnsupportedOperationException();
        }

        @Override
        public RowStore freeze() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private final TableLayout layout = new FormatOneLayout();
    private final RowStore store = new MapStore();
    private final StoreTap tap = new StoreTap(store, layout);

    private long takeId(byte[] counter) {
        long id = layout.decodeCounter(tap.get(IDS, counter)) + 1;
        tap.put(IDS, counter, layout.encodeCounter(id));
        return id;
    }

    @Test
    void recordsTheNetChangeOfEachRow() {
        tap.put("changed", KEY, new byte[] {1});
        tap.start();
        tap.get("changed", KEY);
        tap.put("changed", KEY, new byte[] {2});
        tap.put("changed", KEY, new byte[] {3});
        tap.put("undone", KEY, new byte[] {1});
        tap.put("undone", KEY, null);
        Recording recording = tap.stop();
        tap.put("later", KEY, new byte[] {1});

        RowKey changed = new RowKey("changed", KEY);
        assertThat(recording.changes()).containsOnlyKeys(changed);
        assertThat(recording.changes().get(changed).before()).containsExactly(1);
        assertThat(recording.changes().get(changed).after()).containsExactly(3);
        assertThat(recording.reads().get(changed)).containsExactly(1);
        assertThat(tap.stop()).isEqualTo(Recording.EMPTY);
    }

    @Test
    void choosesTheIdsOfEachCounter() {
        tap.start(CHOICES);

        assertThat(List.of(takeId(ID_COUNTER), takeId(TIMER_COUNTER), takeId(ID_COUNTER)))
                .containsExactly(100L, 500L, 110L);
        assertThat(tap.stop().ids()).containsExactly(new TakenIds(100, 110, 2, 2), new TakenIds(500, 500, 1, 1));
    }

    @Test
    void aRejectedCallKeepsNoId() {
        tap.start();
        takeId(ID_COUNTER);
        tap.put(IDS, ID_COUNTER, null);

        assertThat(tap.stop().ids()).containsExactly(new TakenIds(1, 1, 1, 0), TakenIds.NONE);
    }

    @Test
    void theJumpAfterARestoreTakesNoId() {
        tap.start();
        tap.get(IDS, ID_COUNTER);
        tap.put(IDS, ID_COUNTER, layout.encodeCounter(1000));
        takeId(ID_COUNTER);

        assertThat(tap.stop().ids()).containsExactly(new TakenIds(1001, 1001, 1, 1), TakenIds.NONE);
    }

    @Test
    void aMigrationRecordsOnlyItsIds() {
        tap.startWithoutChanges(CHOICES);
        takeId(ID_COUNTER);

        assertThat(tap.stop())
                .isEqualTo(new Recording(Map.of(), Map.of(), List.of(new TakenIds(100, 100, 1, 1), TakenIds.NONE)));
    }

    @Test
    void notesTheTimerThatFiresRatherThanOneThatItCancels() {
        tap.put("$timer:Fired", KEY, new byte[] {1});
        tap.put("$timer:Canceled", KEY, new byte[] {2});

        tap.forgetTimerMessage();
        tap.put("$timer:Fired", KEY, null);
        tap.put("$timer:Canceled", KEY, null);

        assertThat(tap.firstTimerMessage().type()).isEqualTo("Fired");
    }

    @Test
    void replacesAnEarlierTap() {
        assertThat(new StoreTap(tap, layout).untapped()).isSameAs(store);
    }
}
