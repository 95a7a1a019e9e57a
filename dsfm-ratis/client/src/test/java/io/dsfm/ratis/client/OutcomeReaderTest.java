package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.proto.EventMessage;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutcomeReaderTest {

    @Test
    void knowsEveryFieldOfTheProtocol() {
        assertThat(Frames.fieldsOf(OutcomeBatch.getDescriptor(), Outcome.getDescriptor(), EventMessage.getDescriptor()))
                .as("a new field must be added to OutcomeReader and to the comparison in this test")
                .extracting(FieldDescriptor::getName)
                .containsExactlyInAnyOrder(
                        "outcomes",
                        "client_id",
                        "request_number",
                        "kind",
                        "index",
                        "sequence",
                        "timestamp_nanos",
                        "reply",
                        "events",
                        "expected_request_number",
                        "session_id",
                        "provisional",
                        "settlement",
                        "type",
                        "payload");
    }

    @Test
    void readsInPlaceWhateverTheOrderRepetitionOrUnknownFields() throws IOException {
        for (int seed = 0; seed < 300; seed++) {
            byte[] frame = frame(new Random(seed));

            OutcomeReader reader = tryRead(frame);

            assertThat(reader).as("seed %d", seed).isNotNull();
            assertThat(values(reader)).as("seed %d", seed).isEqualTo(values(NodeFrame.parseFrom(frame)));
        }
    }

    @Test
    void agreesWithTheGeneratedParserOnDamagedFrames() throws IOException {
        int accepted = 0;
        int rejected = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            byte[] frame = frame(random);
            for (int left = random.nextInt(3); left >= 0; left--) {
                frame[random.nextInt(Math.min(frame.length, 1 + random.nextInt(300)))] = (byte) random.nextInt();
            }
            frame = random.nextInt(10) == 0 ? Arrays.copyOf(frame, random.nextInt(frame.length + 3)) : frame;

            OutcomeReader reader = tryRead(frame);

            NodeFrame parsed = tryParse(frame);
            if (parsed == null || !parsed.hasOutcomes()) {
                assertThat(reader).as("seed %d", seed).isNull();
                rejected++;
            } else {
                assertThat(values(reader == null ? OutcomeReader.of(parsed.getOutcomes()) : reader))
                        .as("seed %d", seed)
                        .isEqualTo(values(parsed));
                accepted++;
            }
        }
        assertThat(accepted).isGreaterThan(200);
        assertThat(rejected).isGreaterThan(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1a04 0a021001 1a04 0a021002", // two batches, which are merged
                "4a00 1a04 0a021001", // a pong, which the batch replaces
                "1a04 0a021001 f80701", // an unknown field after the batch
                "1a08 0a06 7b08017c 1001", // a group in an outcome
                "1a0a 0a08 4204 7b7c0805 1001", // a group in an event
                "1a0d 0a0b 10 80808080808080808000", // a padded value
                "1a09 0a07 908080808000 01" // a padded tag
            })
    void readsUnusualFramesThroughTheGeneratedParser(String hex) throws IOException {
        byte[] frame = HexFormat.of().parseHex(hex.replace(" ", ""));
        NodeFrame parsed = NodeFrame.parseFrom(frame);

        assertThat(tryRead(frame)).isNull();
        assertThat(values(OutcomeReader.of(parsed.getOutcomes()))).isNotEmpty().isEqualTo(values(parsed));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_024, 1_025, 2_500})
    void checksAndReadsABatchThatExceedsTheTable(int size) {
        Random random = new Random(size);
        OutcomeBatch.Builder batch = OutcomeBatch.newBuilder();
        for (int i = 0; i < size; i++) {
            batch.addOutcomesBuilder()
                    .setClientId(Frames.number(random))
                    .setReply(ByteString.copyFromUtf8("r" + i))
                    .setSessionId(1);
        }
        NodeFrame frame = NodeFrame.newBuilder().setOutcomes(batch).build();
        byte[] bytes = frame.toByteArray();

        assertThat(values(tryRead(bytes))).isEqualTo(values(frame));
        bytes[bytes.length - 1] = -1;
        assertThat(tryRead(bytes)).isNull();
    }

    /** The frame starts inside its buffer and ends with it, so that reading beyond it throws. */
    private static @Nullable OutcomeReader tryRead(byte[] frame) {
        ByteBuf in = Unpooled.wrappedBuffer(new byte[3 + frame.length]).setBytes(3, frame);
        return OutcomeReader.tryRead(in, 3, frame.length);
    }

    private static @Nullable NodeFrame tryParse(byte[] frame) {
        try {
            return NodeFrame.parseFrom(frame);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static List<Object> values(OutcomeReader reader) {
        List<Object> values = new ArrayList<>();
        while (reader.next()) {
            Result result = reader.result();
            values.add(List.of(
                    reader.clientId(),
                    reader.requestNumber(),
                    result.requestNumber(),
                    reader.kind(),
                    result.index(),
                    result.sequence(),
                    result.timestampNanos(),
                    ByteString.copyFrom(result.reply()),
                    result.events().stream()
                            .map(event -> List.of(event.type(), ByteString.copyFrom(event.payload())))
                            .toList(),
                    reader.expectedRequestNumber(),
                    reader.sessionId(),
                    reader.isProvisional(),
                    reader.settlement()));
        }
        return values;
    }

    private static List<Object> values(NodeFrame frame) {
        List<Object> values = new ArrayList<>();
        for (Outcome outcome : frame.getOutcomes().getOutcomesList()) {
            values.add(List.of(
                    outcome.getClientId(),
                    outcome.getRequestNumber(),
                    outcome.getRequestNumber(),
                    outcome.getKind(),
                    outcome.getIndex(),
                    outcome.getSequence(),
                    outcome.getTimestampNanos(),
                    outcome.getReply(),
                    outcome.getEventsList().stream()
                            .map(event -> List.of(event.getType(), event.getPayload()))
                            .toList(),
                    outcome.getExpectedRequestNumber(),
                    outcome.getSessionId(),
                    outcome.getProvisional(),
                    outcome.getSettlement()));
        }
        return values;
    }

    private static byte[] frame(Random random) throws IOException {
        ByteString batch = message(OutcomeBatch.getDescriptor(), random);
        byte[] frame = new byte[CodedOutputStream.computeBytesSize(NodeFrame.OUTCOMES_FIELD_NUMBER, batch)];
        CodedOutputStream.newInstance(frame).writeBytes(NodeFrame.OUTCOMES_FIELD_NUMBER, batch);
        return frame;
    }

    /** Returns a valid message whose fields are in random order, and may be absent, repeated or unknown. */
    private static ByteString message(Descriptor type, Random random) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        List<FieldDescriptor> fields = type.getFields();
        for (int left = random.nextInt(2 * fields.size() + 3); left > 0; left--) {
            FieldDescriptor field = fields.get(random.nextInt(fields.size()));
            int number = field.getNumber();
            switch (random.nextInt(20)) {
                case 0 -> out.writeUInt64(100 + random.nextInt(10_000), Frames.number(random));
                case 1 -> out.writeByteArray(100, Frames.bytes(random));
                // A known number with another wire type is an unknown field too.
                case 2 -> out.writeFixed32(number, random.nextInt());
                case 3 -> out.writeFixed64(number, random.nextLong());
                default -> write(out, field, random);
            }
        }
        out.flush();
        return bytes.toByteString();
    }

    private static void write(CodedOutputStream out, FieldDescriptor field, Random random) throws IOException {
        int number = field.getNumber();
        switch (field.getType()) {
            case MESSAGE -> out.writeBytes(number, message(field.getMessageType(), random));
            case BYTES -> out.writeByteArray(number, Frames.bytes(random));
            case ENUM -> out.writeEnum(number, random.nextInt(14) - 2);
            case UINT64, UINT32, BOOL -> out.writeUInt64(number, Frames.number(random));
            default -> throw new AssertionError("OutcomeReader cannot read this type: field=" + field.getFullName());
        }
    }
}
