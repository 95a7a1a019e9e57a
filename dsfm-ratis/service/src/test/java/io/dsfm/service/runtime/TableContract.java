package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.commit;
import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.service.Code;
import io.dsfm.service.Pair;
import io.dsfm.service.Prefix;
import io.dsfm.service.Rejection;
import io.dsfm.service.Row;
import io.dsfm.service.Scan;
import io.dsfm.service.Services;
import io.dsfm.service.Table;
import io.dsfm.service.Triple;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service sees of its tables, which must be the same on every engine. */
public abstract class TableContract {

    private static final int KEY_COUNT = 600;
    private static final StateMachineProvider REFERENCE = Services.variant(Probe.class, "heap");

    private Driver driver;

    /** The name of the engine under test. */
    protected abstract String engine();

    /** The settings of each instance. */
    protected Map<String, String> settings() {
        return Map.of();
    }

    @BeforeEach
    void start() {
        driver = create();
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    @Test
    void storesReplacesAndDeletesRows() {
        commit(driver, (probe, context) -> {
            probe.longs.put(1L, note("a"));
            probe.longs.put(1L, note("b"));
            probe.longs.put(2L, Note.getDefaultInstance());

            assertThat(probe.longs.get(1L)).isEqualTo(note("b"));
            assertThat(probe.longs.get(2L)).isEqualTo(Note.getDefaultInstance());
            assertThat(probe.longs.get(3L)).isNull();
            assertThat(probe.longs.size()).isEqualTo(2);
            assertThat(probe.strings.size()).isZero();
            assertThat(probe.longs.delete(2L)).isTrue();
            assertThat(probe.longs.delete(2L)).isFalse();
            assertThat(probe.longs.contains(2L)).isFalse();
            assertThat(probe.longs.contains(1L)).isTrue();
        });
    }

    @Test
    void scansRangesInBothDirections() {
        commit(driver, (probe, context) -> {
            Table<Long, Note> table = probe.longs;
            List.of(5L, Long.MAX_VALUE, -1L, 0L, Long.MIN_VALUE).forEach(key -> table.put(key, note("")));

            assertThat(keys(table.scan())).containsExactly(Long.MIN_VALUE, -1L, 0L, 5L, Long.MAX_VALUE);
            assertThat(keys(table.scan(-1L, 5L))).containsExactly(-1L, 0L);
            assertThat(keys(table.scan(-1L, 5L).reversed())).containsExactly(0L, -1L);
            assertThat(keys(table.scanFrom(1L))).containsExactly(5L, Long.MAX_VALUE);
            assertThat(keys(table.scan().limit(2).reversed().limit(3))).containsExactly(Long.MAX_VALUE, 5L);
            assertThat(keys(table.scan().limit(0))).isEmpty();
            assertThat(keys(table.scan(5L, -1L))).isEmpty();
            assertThat(table.scan(5L, 5L).first()).isNull();
            assertThat(table.scan().reversed().first()).isEqualTo(new Row<>(Long.MAX_VALUE, note("")));
            assertThatThrownBy(() -> table.scan().limit(-1)).hasMessageContaining("rows=-1");
        });
    }

    @Test
    void scansPrefixes() {
        commit(driver, (probe, context) -> {
            for (String first : List.of("", "a", "a\0", "ab", "b")) {
                probe.strings.put(first, note(""));
                probe.triples.put(Triple.of(first, -1L, "x"), note(""));
                probe.triples.put(Triple.of(first, Long.MAX_VALUE, "y"), note(""));
            }
            ByteString high = ByteString.fromHex("ffff");
            probe.pairs.put(Pair.of(high, 1), note(""));
            probe.pairs.put(Pair.of(ByteString.fromHex("ffff00"), 2), note(""));

            assertThat(keys(probe.triples.scan(Triple.prefix("a"))))
                    .containsExactly(Triple.of("a", -1L, "x"), Triple.of("a", Long.MAX_VALUE, "y"));
            assertThat(keys(probe.triples
                            .scan(Triple.prefix("", Long.MAX_VALUE))
                            .reversed()))
                    .containsExactly(Triple.of("", Long.MAX_VALUE, "y"));
            assertThat(keys(probe.pairs.scan(Pair.prefix(high)))).containsExactly(Pair.of(high, 1));
            assertThat(keys(probe.strings.scan(Prefix.of("a")))).containsExactly("a", "a\0", "ab");
            assertThat(keys(probe.strings.scan(Prefix.of("")))).hasSize(5);
        });
    }

    @Test
    void aScanSeesWritesAheadOfItButNotBehind() {
        commit(driver, (probe, context) -> {
            List.of(10L, 20L, 30L, 40L).forEach(key -> probe.longs.put(key, note("old")));
            List<String> seen = new ArrayList<>();
            for (Row<Long, Note> row : probe.longs.scan()) {
                seen.add(row.key() + row.value().getText());
                if (row.key() == 10) {
                    probe.longs.put(5L, note("new"));
                    probe.longs.put(15L, note("new"));
                    probe.longs.delete(20L);
                } else if (row.key() == 30) {
                    probe.longs.put(40L, note("new"));
                }
            }

            assertThat(seen).containsExactly("10old", "15new", "30old", "40new");
        });
    }

    @Test
    void acceptsKeysUpToTheLimitAndRejectsLargerOnes() throws IOException {
        String longest = "k".repeat(Table.KEY_BYTES_MAX - 2);
        commit(driver, (probe, context) -> {
            probe.strings.put(longest, note("x".repeat(1 << 20)));

            assertThat(probe.strings.get(longest + "k")).isNull();
            assertThat(probe.strings.delete(longest + "k")).isFalse();
            assertThat(keys(probe.strings.scan("", longest + longest))).containsExactly(longest);
        });
        driver.restore(driver.snapshot());

        var key = Probe.submit(driver, (probe, context) -> probe.strings.put(longest + "k", note("")));
        var row = Probe.submit(driver, (probe, context) -> probe.longs.put(1L, note("x".repeat(Table.ROW_BYTES_MAX))));

        assertThat(key.reply().code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(key.reply().message()).isEqualTo("key too large: table=strings, bytes=4097, accepted: up to 4096");
        assertThat(row.reply().message()).startsWith("row too large: table=longs");
    }

    @Test
    void theDigestAndSnapshotDependOnlyOnTheRows() throws IOException {
        byte[] empty = driver.snapshot();
        commit(driver, (probe, context) -> probe.longs.put(1L, note("a")));
        long first = driver.digest();
        commit(driver, (probe, context) -> probe.longs.put(1L, note("b")));
        long otherValue = driver.digest();
        commit(driver, (probe, context) -> {
            probe.longs.delete(1L);
            probe.longs.put(2L, note("a"));
        });
        long otherKey = driver.digest();
        commit(driver, (probe, context) -> probe.longs.delete(2L));

        assertThat(List.of(0L, first, otherValue, otherKey)).doesNotHaveDuplicates();
        assertThat(driver.digest()).isZero();
        assertThat(driver.snapshot()).isEqualTo(empty);
    }

    @Test
    void aFrozenViewOutlivesARestoreAndTheInstance() throws IOException {
        byte[] empty = driver.snapshot();
        commit(driver, (probe, context) -> probe.longs.put(1L, note("a")));
        byte[] expected = driver.snapshot();
        Freezable.View view = driver.freeze();

        driver.restore(empty);
        driver.close();

        assertThat(Driver.write(view)).isEqualTo(expected);
    }

    /** Snapshots and digests are compared with those of a heap instance that is filled from the map. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void behavesLikeATreeMap(long seed) throws IOException {
        Random random = new Random(seed);
        TreeMap<Long, String> model = new TreeMap<>();
        TreeMap<Long, Map<Long, String>> marks = new TreeMap<>();
        for (long step = 1; step <= 400; step++) {
            int dice = random.nextInt(100);
            if (dice < 70) {
                transact(random, model);
            } else if (dice < 82) {
                driver.revertible().mark(step);
                marks.put(step, Map.copyOf(model));
            } else if (dice < 94 && !marks.isEmpty()) {
                long point = List.copyOf(marks.keySet()).get(random.nextInt(marks.size()));
                if (dice < 88) {
                    driver.revertible().revertTo(point);
                    marks.tailMap(point, false).clear();
                    model.clear();
                    model.putAll(marks.get(point));
                } else {
                    driver.revertible().forgetBefore(point);
                    marks.headMap(point).clear();
                }
            } else if (dice < 99) {
                snapshotDuringWrites(random, model);
            } else {
                long digest = driver.digest();
                driver.restore(snapshotOf(model));
                marks.clear();
                assertThat(driver.digest()).as("seed %d, step %d", seed, step).isEqualTo(digest);
            }
        }
        assertThat(driver.snapshot()).isEqualTo(snapshotOf(model));
    }

    private void snapshotDuringWrites(Random random, NavigableMap<Long, String> model) throws IOException {
        byte[] expected = snapshotOf(model);
        Freezable.View view = driver.freeze();
        transact(random, model);
        CompletableFuture<byte[]> written = CompletableFuture.supplyAsync(() -> {
            try {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                view.writeSnapshot(out);
                return out.toByteArray();
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        });
        transact(random, model);
        transact(random, model);
        assertThat(written.join()).isEqualTo(expected);
        view.release();
    }

    private void transact(Random random, NavigableMap<Long, String> model) {
        TreeMap<Long, String> draft = new TreeMap<>(model);
        boolean isRejected = random.nextInt(4) == 0;
        Probe.submit(driver, (probe, context) -> {
            for (int left = random.nextInt(20); left > 0; left--) {
                long key = key(random);
                switch (random.nextInt(10)) {
                    case 0 -> scan(random, probe.longs, draft);
                    case 1, 2 -> {
                        Note row = probe.longs.get(key);
                        assertThat(row == null ? null : row.getText()).isEqualTo(draft.get(key));
                    }
                    default -> write(random, key, probe.longs, draft);
                }
            }
            assertThat(probe.longs.size()).isEqualTo(draft.size());
            if (isRejected) {
                throw new Rejection(Code.ABORTED, "undo");
            }
        });
        if (!isRejected) {
            model.clear();
            model.putAll(draft);
        }
    }

    /** Scans a range, and now and then writes the current row or one nearby. */
    private static void scan(Random random, Table<Long, Note> table, NavigableMap<Long, String> model) {
        long from = key(random);
        long end = from + random.nextInt(KEY_COUNT / 4);
        boolean isReversed = random.nextBoolean();
        int limit = random.nextInt(100);
        NavigableMap<Long, String> range = model.subMap(from, true, end, false);
        range = isReversed ? range.descendingMap() : range;
        Scan<Long, Note> scan = table.scan(from, end).limit(limit);
        Iterator<Row<Long, Note>> rows = (isReversed ? scan.reversed() : scan).iterator();
        Map.Entry<Long, String> expected = range.firstEntry();
        for (int count = 0; expected != null && count < limit; count++) {
            long key = expected.getKey();
            assertThat(rows.next()).isEqualTo(new Row<>(key, note(expected.getValue())));
            for (int writes = random.nextInt(8) - 5; writes > 0; writes--) {
                write(random, random.nextBoolean() ? key : key + random.nextInt(11) - 5, table, model);
            }
            expected = range.higherEntry(key);
        }
        assertThat(rows.hasNext()).isFalse();
    }

    private static void write(Random random, long key, Table<Long, Note> table, NavigableMap<Long, String> model) {
        if (random.nextInt(3) == 0) {
            assertThat(table.delete(key)).isEqualTo(model.remove(key) != null);
        } else {
            String text = String.valueOf(random.nextInt(10)).repeat(random.nextInt(12));
            table.put(key, note(text));
            model.put(key, text);
        }
    }

    private static long key(Random random) {
        return (long) random.nextInt(KEY_COUNT) - KEY_COUNT / 2;
    }

    private static byte[] snapshotOf(Map<Long, String> model) throws IOException {
        try (Driver reference = new Driver(REFERENCE.create())) {
            commit(reference, (probe, context) -> model.forEach((key, text) -> probe.longs.put(key, note(text))));
            return reference.snapshot();
        }
    }

    private static <K> List<K> keys(Scan<K, Note> scan) {
        return scan.stream().map(Row::key).toList();
    }

    private Driver create() {
        return new Driver(Services.variant(Probe.class, engine()).create(settings()));
    }
}
