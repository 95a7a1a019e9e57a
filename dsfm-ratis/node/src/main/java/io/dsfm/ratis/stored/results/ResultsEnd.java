package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.READ;

import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a result file ends, determined without modifying it.
 *
 * @param newest the last record of the valid prefix; empty if there is none
 * @param rest what follows that prefix
 */
record ResultsEnd(Optional<NewestResult> newest, Rest rest) {

    private static final int SCAN_BYTES_MAX = 64 << 20;

    enum Rest {
        NOTHING,
        /** An incomplete record, as left by a crash. */
        TORN,
        /** More valid records, which means that the record before them was corrupted. */
        RECORDS
    }

    static ResultsEnd of(Path file) throws IOException {
        @Nullable NewestResult[] newest = {null};
        long first = Segment.firstSequence(file);
        try (FileChannel in = FileChannel.open(file, READ)) {
            long sizeBytes = in.size(); // a running node may append to the file
            long[] validBytes = {0};
            Segment.scan(in, Segment.newChunk(), 0, first, sizeBytes, record -> {
                newest[0] = new NewestResult(ResultCodec.sequence(record), ResultCodec.index(record));
                validBytes[0] += record.length;
                return true;
            });
            NewestResult last = newest[0];
            long next = last == null ? first : last.sequence() + 1;
            return new ResultsEnd(Optional.ofNullable(last), rest(in, validBytes[0], sizeBytes, next));
        }
    }

    private static Rest rest(FileChannel in, long from, long end, long next) throws IOException {
        if (from == end) {
            return Rest.NOTHING;
        }
        int length = (int) Math.min(end - from, SCAN_BYTES_MAX);
        ByteBuffer bytes = Segment.load(in, from, end, ByteBuffer.allocate(length), length);
        for (int at = 1; at + 2 * ResultCodec.PREFIX_BYTES <= bytes.limit(); at++) {
            if (isRecord(bytes, at, next)) {
                return Rest.RECORDS;
            }
        }
        return Rest.TORN;
    }

    private static boolean isRecord(ByteBuffer bytes, int at, long next) {
        long sizeBytes = ResultCodec.sizeBytes(bytes, at);
        long sequence = bytes.getLong(at + ResultCodec.PREFIX_BYTES);
        boolean isLikely = sizeBytes > ResultCodec.PREFIX_BYTES
                && sizeBytes <= bytes.limit() - at
                && sequence > next
                && sequence - next <= bytes.limit();
        if (!isLikely) {
            return false;
        }
        byte[] record = new byte[(int) sizeBytes];
        bytes.get(at, record);
        return ResultCodec.isWhole(record);
    }
}
