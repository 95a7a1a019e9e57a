package io.dsfm.ratis.variants;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * One measurement, as it is stored in the results file.
 *
 * @param setup the title of the {@link Setup}
 * @param histogram the waits in nanoseconds, in HdrHistogram's compressed encoding and Base64
 */
record Run(String setup, Conditions conditions, String histogram, Pauses pauses) {

    static Run of(Setup setup, Conditions conditions, Histogram waits, Pauses pauses) {
        ByteBuffer buffer = ByteBuffer.allocate(waits.getNeededByteBufferCapacity());
        int length = waits.encodeIntoCompressedByteBuffer(buffer);
        String histogram = Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
        return new Run(setup.title(), conditions, histogram, pauses);
    }

    Waits waits() {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(histogram));
            return new Waits(Histogram.decodeFromCompressedByteBuffer(bytes, 0));
        } catch (DataFormatException e) {
            throw new IllegalStateException("a stored histogram is damaged: setup=" + setup, e);
        }
    }
}
