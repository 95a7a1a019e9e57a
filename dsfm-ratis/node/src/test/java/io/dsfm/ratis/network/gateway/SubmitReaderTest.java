package io.dsfm.ratis.network.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.SubmitBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Holds the flyweight against the generated parser. */
final class SubmitReaderTest {

    private final Random random = new Random(43);
    private final SubmitReader reader = new SubmitReader();

    /** The requests are generated from the descriptor, so this fails if the reader misses a new field. */
    @Test
    void readsEveryFieldOfAnOrdinaryBatchInPlace() {
        assertThat(SubmitBatch.getDescriptor().getFields()).hasSize(1);
        for (int i = 0; i < 200; i++) {
            ClientFrame frame = frame();

            assertThat(tryWrap(frame.toByteArray())).as("%s", frame).isTrue();

            assertThat(Submits.messages(reader)).isEqualTo(frame.getSubmit().getRequestsList());
        }
    }

    @Test
    void agreesWithTheParserOnDamagedFrames() {
        int inPlace = 0;
        for (int i = 0; i < 100; i++) {
            byte[] bytes = frame().toByteArray();
            assertAgrees(Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            for (int j = 0; j < 30; j++) {
                byte[] damaged = bytes.clone();
                damaged[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                inPlace += assertAgrees(damaged) ? 1 : 0;
            }
        }
        assertThat(inPlace).as("both ways were taken").isBetween(300, 2_700);
    }

    @Test
    void theLastOfRepeatedFieldsWinsInAnyOrder() {
        for (int i = 0; i < 100; i++) {
            byte[] bytes = nested(
                            3,
                            nested(1, request().toByteString().concat(request().toByteString())))
                    .toByteArray();

            assertThat(assertAgrees(bytes)).isTrue();
        }
    }

    @Test
    void leavesUnusualFramesToTheParserAndLosesNothing() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        List<ByteString> frames = List.of(
                frame().toByteString().concat(frame().toByteString()),
                frame().toBuilder().setReportProgress(true).build().toByteString(),
                nested(3, nested(1, request().toByteString().concat(unknown.toByteString()))),
                nested(3, nested(1, request().toByteString()).concat(unknown.toByteString())),
                nested(
                        3,
                        nested(
                                1,
                                request().toBuilder()
                                        .setKeyOwner("Zo\u00eb")
                                        .build()
                                        .toByteString())),
                nested(3, nested(1, nested(8, ByteString.copyFrom(new byte[] {-1})))),
                nested(3, nested(1, ByteString.copyFrom(HexFormat.of().parseHex("08ffffffffffffffffff7f")))),
                ByteString.EMPTY);

        for (ByteString frame : frames) {
            assertThat(assertAgrees(frame.toByteArray())).as("%s", frame).isFalse();
        }
    }

    @Test
    void checksAndReadsABatchThatExceedsTheTable() {
        for (int size : new int[] {1_024, 1_025, 2_500}) {
            SubmitBatch.Builder batch = SubmitBatch.newBuilder();
            for (int i = 0; i < size; i++) {
                batch.addRequests(request());
            }
            ByteString bytes = batch.build().toByteString();
            ByteString truncated = nested(1, ByteString.copyFrom(new byte[] {8}));

            assertThat(assertAgrees(nested(3, bytes).toByteArray())).isTrue();
            assertThat(assertAgrees(nested(3, bytes.concat(truncated)).toByteArray()))
                    .isFalse();
        }
    }

    @Test
    void acceptedRequestsOutliveTheirFrames() {
        Requests requests = new Requests(new UnpooledByteBufAllocator(false, true));
        List<Submit> accepted = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            ClientFrame frame = frame();
            assertThat(tryWrap(frame.toByteArray())).isTrue();
            for (Submit request : frame.getSubmit().getRequestsList()) {
                reader.next();
                if (random.nextInt(3) > 0) {
                    requests.add(reader);
                    accepted.add(request);
                }
            }
            requests.copyBorrowed();
            reader.buffer().setZero(0, reader.buffer().capacity());
        }

        assertThat(Submits.messages(requests.rewind())).isEqualTo(accepted);
        assertThat(Submits.messages(requests.rewind())).as("a second pass").isEqualTo(accepted);
    }

    /** Returns whether the frame was read in place. */
    private boolean assertAgrees(byte[] bytes) {
        String hex = HexFormat.of().formatHex(bytes);
        boolean isInPlace = tryWrap(bytes);
        ClientFrame parsed;
        try {
            parsed = ClientFrame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            assertThat(isInPlace).as(hex).isFalse();
            return false;
        }
        assertThat(!isInPlace || parsed.hasSubmit()).as(hex).isTrue();
        List<Submit> expected = parsed.getSubmit().getRequestsList().stream()
                .map(request -> request.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build())
                .toList();
        assertThat(Submits.messages(isInPlace ? reader : SubmitReader.of(parsed.getSubmit())))
                .as(hex)
                .isEqualTo(expected);
        return isInPlace;
    }

    /** The frame ends with its buffer, so that reading beyond it throws. */
    private boolean tryWrap(byte[] bytes) {
        ByteBuf in = Unpooled.wrappedBuffer(new byte[3 + bytes.length]).setBytes(3, bytes);
        return reader.tryWrapFrame(in, 3, bytes.length);
    }

    private static ByteString nested(int field, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        field,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(content)
                                .build())
                .build()
                .toByteString();
    }

    private ClientFrame frame() {
        SubmitBatch.Builder batch = SubmitBatch.newBuilder();
        for (int left = random.nextInt(4); left > 0; left--) {
            batch.addRequests(request());
        }
        return ClientFrame.newBuilder().setSubmit(batch).build();
    }

    private Submit request() {
        Submit.Builder request = Submit.newBuilder().setReleaseValue(random.nextInt(7) - 1);
        for (FieldDescriptor field : Submit.getDescriptor().getFields()) {
            if (field.getNumber() != Submit.RELEASE_FIELD_NUMBER && random.nextInt(3) > 0) {
                request.setField(field, value(field));
            }
        }
        return request.build();
    }

    private Object value(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case LONG -> random.nextLong() >>> random.nextInt(Long.SIZE);
            case BOOLEAN -> true;
            case STRING -> "k" + random.nextInt(1_000);
            case BYTE_STRING -> {
                byte[] bytes = new byte[random.nextInt(10) == 0 ? 130 : random.nextInt(6)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            default -> throw new AssertionError("SubmitReader and this test must learn the field " + field.getName());
        };
    }
}
