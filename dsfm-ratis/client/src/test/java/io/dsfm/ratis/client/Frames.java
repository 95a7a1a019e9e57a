package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.SubmitBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Shared by the tests that compare the hand-written codecs with the generated classes. */
final class Frames {

    private Frames() {}

    /** Encodes a batch, and returns the message without its length prefix. */
    static byte[] encode(SubmitFrame batch) {
        ByteBuf buffer = Unpooled.directBuffer(batch.sizeBytes(), batch.sizeBytes());
        try {
            batch.writeTo(buffer);
            assertThat(buffer.readInt()).isEqualTo(buffer.readableBytes());
            return ByteBufUtil.getBytes(buffer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            buffer.release();
        }
    }

    static SubmitBatch parse(SubmitFrame batch) {
        try {
            return ClientFrame.parseFrom(encode(batch)).getSubmit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<FieldDescriptor> fieldsOf(Descriptor... messages) {
        return Arrays.stream(messages)
                .map(Descriptor::getFields)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns zero, or a number of any varint length. */
    static long number(Random random) {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(Long.SIZE);
    }

    /** Returns no bytes, or bytes whose length takes one or two bytes. */
    static byte[] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(200)];
        random.nextBytes(bytes);
        return bytes;
    }
}
