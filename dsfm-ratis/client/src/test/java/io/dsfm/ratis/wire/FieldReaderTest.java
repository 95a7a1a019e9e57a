package io.dsfm.ratis.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class FieldReaderTest {

    private final FieldReader reader = new FieldReader();

    @Test
    void readsVarintsOfEveryLengthAtAnyOffsetAndAgainAfterASeek() throws IOException {
        Random random = new Random(1);
        long[] values = LongStream.generate(() -> random.nextLong() >> random.nextInt(Long.SIZE))
                .limit(20_000)
                .toArray();
        byte[] bytes = new byte[10 * values.length];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (long value : values) {
            out.writeUInt64NoTag(value);
        }
        int end = out.getTotalBytesWritten();
        reader.wrap(Unpooled.wrappedBuffer(bytes, 0, end), 0);

        for (int pass = 0; pass < 2; pass++) {
            reader.seek(0);
            assertThat(LongStream.of(values).map(value -> reader.varint(end)).toArray())
                    .isEqualTo(values);
        }
    }

    @Test
    void theBytesOfAnEarlierBufferDoNotCompleteATruncatedVarint() {
        reader.wrap(Unpooled.wrappedBuffer(new byte[] {1, 1, 1}), 0);
        assertThat(reader.varint(3)).isEqualTo(1);

        reader.wrap(Unpooled.wrappedBuffer(new byte[] {-1, -1}), 0);

        assertThatThrownBy(() -> reader.varint(2)).isInstanceOf(FieldReader.UnusualEncoding.class);
    }
}
