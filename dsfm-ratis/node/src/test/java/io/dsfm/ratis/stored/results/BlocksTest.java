package io.dsfm.ratis.stored.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.stream.Records;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Results in blocks behave like a list of their records. */
final class BlocksTest {

    private static final StoreLimits LIMITS = new StoreLimits(100, 64 << 10, 10_000, 1 << 20);
    private static final long SPAN_NANOS = 30_000_000;

    @TempDir
    private Path directory;

    private ResultFormat format = ResultFormat.BLOCKS;
    private ResultStore store = new ResultStore(LIMITS);
    /** The model: the record of each sequence from 1 on, of which the store must end with {@code last}. */
    private final List<byte[]> records = new ArrayList<>();

    private long last;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theFormatIsPinned() throws IOException {
        byte[] file = Files.readAllBytes(storeThree());

        assertThat(file).startsWith(record(1));
        assertThat(HexFormat.of().formatHex(file, record(1).length, file.length))
                .isEqualTo("ffffffbdbe0bbe6c000000000000000200000000000000670002"
                        + "0fcc01d40f0e180000000000000002057265706c790101020000"
                        + "030202f2ffffffffffffffff01ffffffffffffffff00");
    }

    @Test
    void everyFlippedBitIsFound() throws IOException {
        Path file = storeThree();
        byte[] whole = Files.readAllBytes(file);
        for (int bit = 0; bit < 8 * whole.length; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, damaged, StandardOpenOption.WRITE);

            boolean isInLastFrame = bit / 8 >= record(1).length;
            ResultsEnd end = ResultsEnd.of(file);
            assertThat(end.rest()).isEqualTo(isInLastFrame ? ResultsEnd.Rest.TORN : ResultsEnd.Rest.RECORDS);
            assertThat(end.newest().map(NewestResult::sequence).orElse(0L)).isEqualTo(isInLastFrame ? 1 : 0);
        }
    }

    @Test
    void aCrashWhileABlockIsCutKeepsItsEarlierResults() throws IOException {
        Path file = storeThree();
        byte[] before = Files.readAllBytes(file);
        store.truncate(2);
        byte[] after = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOfRange(before, after.length, before.length), StandardOpenOption.APPEND);

        reopen();

        assertThat(store.last()).isEqualTo(2);
        assertReads(1, 2);
    }

    private Path storeThree() throws IOException {
        reopen();
        records.add(Records.record(1, 2, 0));
        records.add(Records.record(2, 2, 0));
        records.add(OutcomeCodec.encode(Records.outcome(3, Long.MIN_VALUE, Records.output("", new byte[0]), -1)));
        records.forEach(store::append);
        reopen();
        assertReads(1, 3);
        return DiskLog.files(directory).get(0);
    }

    @ParameterizedTest
    @CsvSource({"1, BLOCKS", "2, BLOCKS", "3, BLOCKS", "4, BLOCKS", "5, BLOCKS", "6, RECORDS", "7, RECORDS"})
    void theSameBytesComeBackWhateverHappens(long seed, ResultFormat written) throws IOException {
        format = written;
        Random random = new Random(seed);
        List<OutcomeRun> runs = RandomResults.of(random, 600);
        for (OutcomeRun run : runs) {
            for (long position = run.firstPosition(); position <= run.lastPosition(); position++) {
                records.add(OutcomeCodec.encode(run.at(position)));
            }
        }
        assertThat(records.size()).isGreaterThan(10_000);
        reopen();
        for (int step = 0; step < 150; step++) {
            append(runs, last + 1 + random.nextInt(400));
            if (store.oldest() >= last) {
                continue;
            }
            long any = random.nextLong(store.oldest(), last);
            switch (random.nextInt(12)) {
                case 0 -> reopen();
                case 1 -> store.startCaching();
                case 2 -> store.limitSpan(SPAN_NANOS);
                case 3 -> revokeAfter(Math.max(any, last - 1 - random.nextInt(700)));
                case 4 -> cutPower(random);
                case 5 -> erase(any);
                case 6, 7 -> assertReads(any, Math.min(last, any + random.nextInt(500)));
                default -> {} // the block stays open
            }
            assertThat(store.last()).isEqualTo(last);
        }
        assertReads(store.oldest(), last);
        assertThat(hasOnlyRecords()).isEqualTo(format == ResultFormat.RECORDS);
    }

    /** Offers all runs from the start, as a replay does. */
    private void append(List<OutcomeRun> runs, long through) {
        for (OutcomeRun run : runs) {
            if (last >= through) {
                return;
            }
            long end = run.sequenceAt(run.lastPosition());
            if (!(run instanceof ResultRun packed && store.tryAppend(packed))) {
                for (long sequence = run.sequenceAt(run.firstPosition()); sequence <= end; sequence++) {
                    assertThat(store.append(record(sequence)))
                            .isSameAs(sequence > last ? ResultStore.Appended.NEXT : ResultStore.Appended.KNOWN);
                }
            }
            last = Math.max(last, end);
        }
    }

    private void revokeAfter(long sequence) throws IOException {
        long oldest = store.oldest();
        store.truncate(sequence);
        last = sequence;
        assertThat(StoredResults.in(directory, true)).isEqualTo(new StoredResults(oldest, last, List.of(), List.of()));
        assertThat(NewestResult.in(directory)).contains(new NewestResult(last, ResultCodec.index(record(last))));
    }

    /** Loses the end of the newest file, or replaces it with zeros. */
    private void cutPower(Random random) throws IOException {
        store.close();
        List<Path> files = DiskLog.files(directory);
        Path file = files.get(files.size() - 1);
        byte[] bytes = Files.readAllBytes(file);
        byte[] kept = Arrays.copyOf(bytes, random.nextInt(bytes.length));
        Files.write(file, random.nextBoolean() ? kept : Arrays.copyOf(kept, bytes.length));
        assertThat(StoredResults.in(directory, false).damaged()).isEmpty();
        long found = NewestResult.in(directory).map(NewestResult::sequence).orElse(0L);
        assertThat(found).isBetween(files.size() == 1 ? 0 : Segment.firstSequence(file) - 1, last);
        last = found;
        reopen();
    }

    private void erase(long keptSequence) throws IOException {
        store.dropBefore(ResultCodec.timestampNanos(record(keptSequence)), directory);
        store.flush();
        assertThat(store.oldest()).isLessThanOrEqualTo(keptSequence);
        assertThat(StoredResults.oldestNanos(directory)).isEqualTo(ResultCodec.timestampNanos(record(store.oldest())));
    }

    /** Whether the files hold nothing but the records, as those of version 1.0 do. */
    private boolean hasOnlyRecords() throws IOException {
        store.flush();
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        records.subList((int) store.oldest() - 1, (int) last).forEach(expected::writeBytes);
        ByteArrayOutputStream found = new ByteArrayOutputStream();
        for (Path file : DiskLog.files(directory)) {
            Files.copy(file, found);
        }
        return Arrays.equals(found.toByteArray(), expected.toByteArray());
    }

    private void assertReads(long from, long through) {
        List<byte[]> read = new ArrayList<>();
        while (from + read.size() <= through) {
            assertThat(store.read(from + read.size(), record -> read.add(record) && from + read.size() <= through))
                    .isTrue();
        }
        for (int i = 0; i < read.size(); i++) {
            assertThat(read.get(i)).isEqualTo(record(from + i));
        }
    }

    private byte[] record(long sequence) {
        return records.get((int) sequence - 1);
    }

    private void reopen() {
        store.close();
        store = new ResultStore(LIMITS);
        store.open(directory, format);
    }
}
