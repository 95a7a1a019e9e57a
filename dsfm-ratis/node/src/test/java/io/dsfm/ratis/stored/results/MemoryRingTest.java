package io.dsfm.ratis.stored.results;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records that share blocks come back as they went in. */
final class MemoryRingTest {

    private static final int RECORDS = 12_000;

    @ParameterizedTest
    @CsvSource({"1, 16, 65536", "2, 3000, 33554432", "3, 4096, 33554432", "4, 65536, 65536"})
    void keepsWhatAMapWithTheSameBoundsKeeps(long seed, int resultsMax, long bytesMax) {
        SplittableRandom random = new SplittableRandom(seed);
        MemoryRing ring = new MemoryRing(resultsMax, bytesMax);
        TreeMap<Long, byte[]> model = new TreeMap<>();
        long last = 0;
        long bytes = 0;
        for (int i = 0; i < RECORDS; i++) {
            if (i == 500 || i == RECORDS / 2) { // so that it grows while its sequences wrap around
                last += random.nextInt(100_000);
                ring.restart(last);
                model.clear();
                bytes = 0;
            }
            byte[] record = record(random);
            ring.append(Arrays.copyOf(record, record.length + 3), record.length);
            model.put(++last, record);
            bytes += record.length;
            while (model.size() > resultsMax || bytes > bytesMax && model.size() > 1) {
                bytes -= model.pollFirstEntry().getValue().length;
            }

            long first = model.firstKey();
            long any = random.nextLong(first, last + 1);
            assertThat(ring.first()).isEqualTo(first);
            assertThat(ring.find(any)).isEqualTo(model.get(any));
            assertThat(ring.find(first - 1)).isNull();
            assertThat(ring.find(last + 1)).isNull();
        }
    }

    @Test
    void freesSharedBlocksWhoseRecordsAreEvictedByLargeOnes() {
        int bytesMax = 8 * MemoryRing.BLOCK_BYTES;
        MemoryRing ring = new MemoryRing(RECORDS, bytesMax);
        byte[] small = new byte[MemoryRing.SHARED_BYTES_MAX];
        for (int bytes = 0; bytes < bytesMax; bytes += small.length) {
            ring.append(small, small.length);
        }
        assertThat(ring.fullBlocks()).isEqualTo(7);

        ring.append(new byte[bytesMax], bytesMax);

        assertThat(ring.fullBlocks()).isZero();
    }

    @Test
    void keepsALargeRecordWithoutCopyingIt() {
        MemoryRing ring = new MemoryRing(RECORDS, MemoryRing.BLOCK_BYTES);
        byte[] record = new byte[MemoryRing.SHARED_BYTES_MAX + 1];

        ring.append(record, record.length);

        assertThat(ring.find(1)).isSameAs(record);
    }

    /** Mostly short; some at the limit of what shares a block, some longer than a block. */
    private static byte[] record(SplittableRandom random) {
        int length = switch (random.nextInt(50)) {
            case 0 -> MemoryRing.BLOCK_BYTES + random.nextInt(-1, 2);
            case 1, 2, 3 -> MemoryRing.SHARED_BYTES_MAX + random.nextInt(-1, 2);
            default -> random.nextInt(1, 200);
        };
        byte[] record = new byte[length];
        random.nextBytes(record);
        return record;
    }
}
