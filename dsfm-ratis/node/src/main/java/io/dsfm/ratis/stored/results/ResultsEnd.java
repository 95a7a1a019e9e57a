package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How a result file ends, determined without modifying it.
 *
 * @param newest the last result of the valid prefix; empty if there is none
 * @param rest what follows that prefix
 */
record ResultsEnd(Optional<NewestResult> newest, Rest rest) {

    private static final int SCAN_BYTES_MAX = 64 << 20;

    enum Rest {
        NOTHING,
        /** An incomplete frame, as left by a crash. */
        TORN,
        /** More valid frames, which means that the frame before them was corrupted. */
        RECORDS
    }

    static ResultsEnd of(Path file) throws IOException {

        long first = Segment.firstSequence(file);
        try (FileChannel in = FileChannel.open(file, READ)) {
            FrameCursor frames = FrameCursor.of(in, first);
            while (frames.next()) {
                // only the last frame matters
            }
            Optional<NewestResult> newest = frames.lastSequence() < first
                    ? Optional.empty()
                    : Optional.of(new NewestResult(frames.lastSequence(), frames.lastIndex()));
            return new ResultsEnd(newest, rest(frames));
        }
    }

    private static Rest rest(FrameCursor frames) throws IOException {
        if (frames.isAtEnd()) {
            return Rest.NOTHING;
        }
        long next = frames.lastSequence() + 1;
        ByteBuffer bytes = frames.rest(SCAN_BYTES_MAX);
        for (int at = 1; at + Frame.HEADER_BYTES <= bytes.limit(); at++) {
            long sequence = Frame.firstSequence(bytes, at);
            boolean isLikely = sequence > next && sequence - next <= bytes.limit();
            if (isLikely && Frame.isWhole(bytes, at)) {
                return Rest.RECORDS;
            }
        }
        return Rest.TORN;
    }
}
