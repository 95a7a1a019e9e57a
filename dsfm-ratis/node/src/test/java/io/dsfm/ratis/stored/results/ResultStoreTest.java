package io.dsfm.ratis.stored.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.stored.results.ResultStore.Appended;
import io.dsfm.ratis.stream.Records;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.stream.StreamResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is kept of the stream: in memory, on disk, after restarts of all kinds. */
@Tag("slow")
final class ResultStoreTest {

    private static final long HISTORY = 1_000_000;
    private static final StoreLimits SMALL = new StoreLimits(16, 1 << 20, 160, 1 << 20);

    @TempDir
    private Path directory;

    @Test
    void keepsTheNewestInMemoryAndMoreOnDisk() {
        ResultStore store = open(SMALL);
        assertThat(store.oldest()).isEqualTo(1);
        assertThat(store.last()).isZero();

        fill(store, 1, 1_000);

        assertThat(store.last()).isEqualTo(1_000);
        assertThat(store.oldest()).isBetween(830L, 850L);
        assertAllThere(store);
        assertThat(store.chainDigest(1_000)).isEqualTo(HISTORY + 1_000);
        assertThat(store.chainDigest(900)).isEqualTo(HISTORY + 900);
        assertThat(store.chainDigest(1)).isNull();
        assertThat(store.chainDigest(1_001)).isNull();
    }

    @Test
    void dropsOldResultsButNoYoungerOneAndContinuesWhenEmpty() throws IOException {
        ResultStore store = open(new StoreLimits(16, 1 << 20, 1 << 20, 1 << 20));
        store.limitSpan(nanosOf(10) - nanosOf(1));
        fill(store, 1, 100);
        store.dropBefore(nanosOf(55), directory);
        assertThat(store.oldest()).isEqualTo(51);
        assertThat(StoredResults.oldestNanos(directory)).isEqualTo(nanosOf(51));
        assertAllThere(store);

        store.dropBefore(nanosOf(101), directory);
        assertThat(directory).isEmptyDirectory();
        assertThat(store.oldest()).isEqualTo(101);
        fill(store, 101, 102);
        reopened(store, SMALL);
    }

    private static long nanosOf(long sequence) {
        return ResultCodec.timestampNanos(Records.record(sequence, 10, HISTORY));
    }

    @Test
    void withoutADiskItKeepsWhatFitsIntoMemory() throws IOException {
        ResultStore byCount = open(new StoreLimits(20, 1 << 20, 160, 0));
        fill(byCount, 1, 100);
        assertThat(byCount.oldest()).isEqualTo(81);
        assertAllThere(byCount);

        int recordBytes = Records.record(1, 10, HISTORY).length;
        ResultStore byBytes = open(new StoreLimits(1_000, 5L * recordBytes, 160, 0));
        fill(byBytes, 1, 100);
        assertThat(byBytes.oldest()).isEqualTo(96);
        assertAllThere(byBytes);
        assertThat(directory).isEmptyDirectory();
    }

    /** Results that arrive during an fsync must not wait for it: they would be missed. */
    @Test
    void nothingWaitsForAFileThatIsForcedToTheDisk() throws Exception {
        ThreadPoolExecutor forcing = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        CountDownLatch isOver = new CountDownLatch(1);
        forcing.execute(() -> await(isOver));
        DiskLog log = DiskLog.open(directory, ResultFormat.BLOCKS, SMALL, new Sealer(forcing), SetAside.NEXT_TO_IT);

        for (int i = 1; i <= 35; i++) {
            append(log, Records.record(i, 10, HISTORY));
        }

        assertThat(forcing.getQueue())
                .as("files of ten results that are complete")
                .hasSize(3);
        List<Long> read = new ArrayList<>();
        log.read(15, record -> read.add(ResultCodec.sequence(record)));
        assertThat(read).containsExactly(15L, 16L, 17L, 18L, 19L, 20L);
        isOver.countDown();
        log.close();
        assertThat(forcing.getCompletedTaskCount()).isEqualTo(5);
    }

    @Test
    void aGrowingFileIsForcedInStepsThatDoNotPileUp() throws Exception {
        ThreadPoolExecutor forcing = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
        CountDownLatch isOver = new CountDownLatch(1);
        forcing.execute(() -> await(isOver));
        DiskLog log = DiskLog.open(
                directory,
                ResultFormat.BLOCKS,
                new StoreLimits(16, 1 << 20, 160, 1 << 30),
                new Sealer(forcing),
                SetAside.NEXT_TO_IT);
        append(log, Records.record(1, Sealer.STEP_BYTES / 2, HISTORY));
        log.flush();
        assertThat(forcing.getQueue()).isEmpty();

        append(log, Records.record(2, Sealer.STEP_BYTES, HISTORY));
        append(log, Records.record(3, Sealer.STEP_BYTES, HISTORY));
        assertThat(forcing.getQueue()).hasSize(1);

        log.clear(); // closes the file under the step, which is no failure
        isOver.countDown();
        forcing.submit(() -> {}).get();
        append(log, Records.record(4, Sealer.STEP_BYTES, HISTORY));
        log.close();
        assertThat(forcing.getCompletedTaskCount())
                .as("two of this test, two steps, one seal")
                .isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"16, 1", "128, 8", "1024, 8", "2048, 16", "1000000, 64"})
    void filesAreSmallUnlessThereWouldBeTooMany(long diskMebibytes, long fileMebibytes) {
        assertThat(new StoreLimits(16, 1 << 20, 160, diskMebibytes << 20).segmentBytes())
                .isEqualTo(fileMebibytes << 20);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theNewestIsKeptHoweverLongItIs() {
        ResultStore store = open(new StoreLimits(16, 64 << 10, 160, 1 << 20));
        fill(store, 1, 10);
        byte[] large = Records.record(11, 3 << 20, HISTORY);
        assertThat(store.append(large)).isEqualTo(Appended.NEXT);
        assertThat(read(store, 11)).containsExactly(11L);
        fill(store, 12, 40);
        assertAllThere(store);
        reopened(store, new StoreLimits(16, 64 << 10, 160, 1 << 20));
    }

    @Test
    void theBytesOnDiskAreBoundedToWithinASegment() throws IOException {
        StoreLimits limits = new StoreLimits(16, 1 << 20, 1_000_000, 1 << 20);
        ResultStore store = open(limits);
        for (int i = 1; i <= 4_000; i++) {
            store.append(Records.record(i, 1_000, HISTORY));
        }
        store.flush();
        assertThat(diskBytes()).isBetween((1L << 20) - (64 << 10), (1L << 20) + (64 << 10));
        assertAllThere(store);
        store.close();
        assertThat(open(limits).last()).isEqualTo(4_000);
    }

    @Test
    void goesOnBehindWhatWasHandedOverWhenTheProcessIsKilled() {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 333);
        killed.flush();

        ResultStore store = open(SMALL);

        assertThat(store.last()).isEqualTo(333);
        assertThat(store.oldest()).isEqualTo(killed.oldest());
        assertAllThere(store);
        assertThat(store.chainDigest(333)).isEqualTo(HISTORY + 333);
        fill(store, 334, 1_000);
        assertAllThere(store);
        reopened(store, SMALL);
    }

    @Test
    void aTornEndIsCutOffWhereverItIsTorn() throws IOException {
        ResultStore before = open(SMALL);
        fill(before, 1, 3);
        before.flush();
        Path file = newest();
        long blockEnd = Files.size(file);
        fill(before, 4, 5);
        before.close();
        byte[] bytes = Files.readAllBytes(file);
        for (int kept = Records.record(1, 10, HISTORY).length; kept < bytes.length; kept++) {
            Files.write(file, Arrays.copyOf(bytes, kept));

            ResultStore store = open(SMALL);

            int whole = kept < blockEnd ? 1 : 3;
            assertThat(store.last()).as("kept %d", kept).isEqualTo(whole);
            fill(store, whole + 1, 9);
            assertAllThere(store);
            reopened(store, SMALL);
        }
    }

    @Test
    void garbageAtTheEndIsCutOff() throws IOException {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 5);
        killed.flush();
        Files.write(newest(), new byte[500], StandardOpenOption.APPEND);

        ResultStore store = open(SMALL);

        assertThat(store.last()).isEqualTo(5);
        fill(store, 6, 9);
        reopened(store, SMALL);
    }

    @Test
    void aNewestFileWithoutAWholeRecordIsNone() throws IOException {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 40); // ten to a file
        killed.flush();
        Files.write(directory.resolve("0000000000000000041.results"), new byte[] {0, 0, 1});

        ResultStore store = open(SMALL);

        assertThat(store.last()).isEqualTo(40);
        fill(store, 41, 60);
        assertAllThere(store);
        reopened(store, SMALL);
    }

    @Test
    void theNewestWholeResultIsFoundBeforeAnythingIsCutOff() throws IOException {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 39);
        killed.flush();
        fill(killed, 40, 40);
        killed.flush();
        Path torn = newest();
        Files.write(torn, Arrays.copyOf(Files.readAllBytes(torn), (int) Files.size(torn) - 1));
        Files.write(directory.resolve("0000000000000000041.results"), new byte[] {0, 0, 1});

        StreamResult expected = ResultCodec.decode(ByteBuffer.wrap(Records.record(39, 10, HISTORY)));
        assertThat(NewestResult.in(directory)).contains(new NewestResult(39, expected.index()));
        assertThat(NewestResult.in(directory.resolve("none"))).isEmpty();
    }

    @Test
    void aDamagedFileIsSetAsideAndOnlyItsDamagedBlockNeedsAReplay() throws IOException {
        ResultStore before = open(SMALL);
        for (long first = 1; first < 100; first += 2) { // ten to a file
            fill(before, first, first + 1);
            before.flush();
        }
        before.close();
        for (long first : new long[] {51, 91}) {
            Path file = directory.resolve("%019d.results".formatted(first));
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }

        ResultStore store = open(SMALL);

        assertThat(store.last()).isEqualTo(100);
        assertThat(read(store, 51)).startsWith(51L, 52L).doesNotContain(60L);
        assertThat(read(store, 60)).containsExactly(60L);
        assertThat(directory.resolve("0000000000000000051.results.damaged")).exists();
        assertThat(store.openGaps()).hasSize(2).allMatch(gap -> gap.last() == gap.first() + 1);
        assertThat(store.read(store.openGaps().get(0).first(), record -> true)).isFalse();

        replay(store, 1, 99, HISTORY + 1);
        assertThat(store.openGaps()).as("after a replay of another history").hasSize(2);
        replay(store, 1, 99, HISTORY);
        assertThat(store.openGaps()).isEmpty();
        assertThat(store.oldest()).isEqualTo(1);
        fill(store, 101, 120);
        reopened(store, SMALL);
    }

    @Test
    void aCheckFindsFilesThatWereDamagedOrDeletedWhileInUse() throws IOException {
        ResultStore store = open(SMALL);
        fill(store, 1, 45);
        List<ResultFile> files = store.files();
        fill(store, 46, 47);
        assertThat(files).allMatch(ResultFile::isAsExpected).noneMatch(store::check);

        Files.write(files.get(0).path(), new byte[200]);
        Files.delete(files.get(2).path());
        Files.write(files.get(4).path(), new byte[0]);

        assertThat(files).filteredOn(store::check).hasSize(3);
        store.maintain(0); // the newest are still in memory
        assertThat(store.openGaps()).containsExactly(new Gap(1, 10), new Gap(21, 30));
        assertThat(store.isLost(25)).isFalse();
        assertThat(store.giveUp(new Gap(21, 30))).containsExactly(new Gap(21, 30));
        assertThat(store.isLost(25)).isTrue();
        assertThat(store.nextRetained(25)).isEqualTo(31);
        replay(store, 1, 11, HISTORY);
        assertThat(store.openGaps()).isEmpty();
        store.close();
        assertThat(StoredResults.in(directory, true))
                .isEqualTo(new StoredResults(1, 47, List.of(), List.of(new Gap(21, 30))));
    }

    @ParameterizedTest
    @CsvSource({"40, 0", "70, 1"})
    void resumesAfterAFailedWriteAndFillsTheHoleFromMemoryAsFarAsItReaches(long last, int gaps) {
        ResultStore store = open(SMALL);
        fill(store, 1, 32);
        store.flush();
        fill(store, 33, 35);
        Thread.currentThread().interrupt(); // makes the write fail
        store.flush();
        assertThat(Thread.interrupted()).isTrue();
        fill(store, 36, last);
        assertThat(store.isFailed()).isTrue();
        assertThat(read(store, 31)).startsWith(31L, 32L);

        store.maintain(TimeUnit.SECONDS.toNanos(1));

        assertThat(store.isFailed()).isFalse();
        assertThat(store.openGaps()).hasSize(gaps);
        replay(store, 1, last, HISTORY);
        assertThat(store.oldest()).isEqualTo(1);
        fill(store, last + 1, 100);
        reopened(store, SMALL);
    }

    @Test
    void movesAFileToNewBlocksAfterAFailedFsync(@TempDir Path elsewhere) throws IOException {
        ResultStore store = open(SMALL);
        fill(store, 1, 5);
        Path file = store.files().get(0).path();
        Path suspect = Files.createLink(elsewhere.resolve("suspect"), file);

        store.onSyncFailed(new IOException("Input/output error"));
        store.maintain(TimeUnit.SECONDS.toNanos(1));

        assertThat(store.isFailed()).isFalse();
        assertThat(Files.isSameFile(file, suspect)).isFalse();
        fill(store, 6, 100);
        reopened(store, SMALL);
    }

    @Test
    void theStoredResultAfterAGapDoesNotConfirmAReplay() {
        ResultStore store = open(SMALL);
        fill(store, 1, 100);
        store.append(Records.record(103, 10, HISTORY));
        store.flush();

        for (long sequence = 101; sequence <= 102; sequence++) {
            byte[] wrong = Records.record(sequence, 10, HISTORY + 1);
            store.refill(wrong, wrong.length);
        }
        store.maintain(0);

        assertThat(store.openGaps()).containsExactly(new Gap(101, 102));
    }

    private static void replay(ResultStore store, long from, long to, long history) {
        for (long sequence = from; sequence <= to; sequence++) {
            assertThat(store.append(Records.record(sequence, 10, history))).isEqualTo(Appended.KNOWN);
        }
    }

    @Test
    void resultsThatComeAgainAfterARestartArePassedOver() {
        for (long restored : new long[] {0, 20, 50, 99, 100}) {
            ResultStore killed = open(SMALL);
            killed.discard(0);
            fill(killed, 1, 100);
            killed.flush();
            ResultStore store = open(SMALL);
            assertThat(store.restart(restored, HISTORY + restored, true)).isTrue();
            for (long sequence = restored + 1; sequence <= 100; sequence++) {
                assertThat(store.append(Records.record(sequence, 10, HISTORY))).isEqualTo(Appended.KNOWN);
            }
            assertThat(store.append(Records.record(101, 10, HISTORY))).isEqualTo(Appended.NEXT);
            assertThat(store.oldest()).isEqualTo(1);
            assertAllThere(store);
        }
    }

    @Test
    void aLaterSnapshotOfAnUnknownHistoryDiscardsTheResults() {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 100);
        killed.flush();

        ResultStore store = open(SMALL);
        assertThat(store.restart(101, 5, false)).isFalse();

        assertThat(store.oldest()).isEqualTo(102);
        assertThat(store.last()).isEqualTo(101);
        assertThat(store.chainDigest(101)).isEqualTo(5);
        fill(store, 102, 130);
        assertAllThere(store);
        reopened(store, SMALL);
    }

    @Test
    void missedResultsAndALaterSnapshotLeaveGapsThatAReplayFills() {
        ResultStore store = open(SMALL);
        fill(store, 1, 100);
        assertThat(store.append(Records.record(102, 10, HISTORY))).isEqualTo(Appended.AFTER_GAP);
        assertThat(store.restart(110, HISTORY + 110, true)).isTrue();
        assertThat(store.oldest()).isEqualTo(1);
        assertThat(store.openGaps()).containsExactly(new Gap(101, 101), new Gap(103, 110));

        replay(store, 90, 110, HISTORY);

        assertThat(store.openGaps()).isEmpty();
        fill(store, 111, 200);
        reopened(store, SMALL);
    }

    @Test
    void anotherHistoryThanThatWhichIsKeptIsFoundOut() {
        ResultStore killed = open(SMALL);
        fill(killed, 1, 100);
        killed.flush();

        ResultStore store = open(SMALL);
        store.restart(90, HISTORY + 90, true);
        for (long sequence = 91; sequence < 100; sequence++) {
            store.append(Records.record(sequence, 10, HISTORY + 1));
        }
        assertThat(store.append(Records.record(100, 10, HISTORY + 1))).isEqualTo(Appended.CONTRADICTED);

        assertThat(store.oldest()).isEqualTo(101);
        assertThat(store.append(Records.record(101, 10, HISTORY + 1))).isEqualTo(Appended.NEXT);
        assertThat(read(store, 101)).containsExactly(101L);
    }

    @Test
    void aDiskThatFailsIsDoneWithout() throws IOException {
        Path file = directory.resolve("not-a-directory");
        Files.write(file, new byte[1]);
        ResultStore store = new ResultStore(SMALL);
        store.open(file, ResultFormat.BLOCKS);
        fill(store, 1, 100);
        assertThat(store.oldest()).isEqualTo(85);
        assertAllThere(store);
    }

    @Test
    void whateverHappensWhatIsKeptHasNoGapAndIsWhatWasGiven() {
        for (long seed = 1; seed <= 30; seed++) {
            Random random = new Random(seed);
            StoreLimits limits = new StoreLimits(
                    1 + random.nextInt(50), 200 + random.nextInt(5_000), 16 + random.nextInt(400), 1 << 20);
            ResultStore store = open(limits);
            store.discard(0);
            long last = 0;
            for (int step = 0; step < 60; step++) {
                switch (random.nextInt(6)) {
                    case 0, 1 -> {
                        boolean isAnyKept = store.oldest() <= store.last();
                        if (random.nextBoolean()) {
                            store.close();
                        } else {
                            store.flush(); // and the process is killed
                        }
                        store = open(limits);
                        last = isAnyKept ? last : 0;
                    }
                    case 2 -> {
                        long restored = Math.max(0, last + 3 - random.nextInt(40));
                        boolean isAnyKept = store.oldest() <= store.last();
                        boolean isContinued = store.restart(restored, HISTORY + restored, false);
                        if (restored > last || !isAnyKept) {
                            last = restored;
                            assertThat(store.oldest()).isEqualTo(restored + 1);
                            assertThat(isContinued).isEqualTo(!isAnyKept);
                        }
                    }
                    default -> {
                        int count = random.nextInt(40);
                        for (int i = 0; i < count; i++) {
                            last++;
                            store.append(Records.record(last, random.nextInt(60), HISTORY));
                        }
                    }
                }
                assertThat(store.last()).as("seed %d", seed).isEqualTo(last);
                assertAllThere(store);
            }
        }
    }

    private ResultStore open(StoreLimits limits) {
        ResultStore store = new ResultStore(limits);
        store.open(directory, ResultFormat.BLOCKS);
        return store;
    }

    private void reopened(ResultStore store, StoreLimits limits) {
        store.close();
        ResultStore again = open(limits);
        assertThat(again.last()).isEqualTo(store.last());
        assertAllThere(again);
    }

    private static void fill(ResultStore store, long from, long to) {
        for (long sequence = from; sequence <= to; sequence++) {
            assertThat(store.append(Records.record(sequence, 10, HISTORY))).isEqualTo(Appended.NEXT);
        }
    }

    private static List<Long> read(ResultStore store, long from) {
        List<Long> read = new ArrayList<>();
        assertThat(store.read(from, record -> {
                    assertThat(ResultCodec.isWhole(record)).isTrue();
                    return read.add(ResultCodec.sequence(record));
                }))
                .isTrue();
        return read;
    }

    private static void assertAllThere(ResultStore store) {
        long next = store.oldest();
        while (next <= store.last()) {
            for (long sequence : read(store, next)) {
                assertThat(sequence).isEqualTo(next++);
            }
        }
        assertThat(next).isEqualTo(store.last() + 1);
    }

    private Path newest() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.max(java.util.Comparator.naturalOrder()).orElseThrow();
        }
    }

    private long diskBytes() throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }

    private static void append(DiskLog log, byte[] record) throws IOException {
        log.append(record, record.length);
    }
}
