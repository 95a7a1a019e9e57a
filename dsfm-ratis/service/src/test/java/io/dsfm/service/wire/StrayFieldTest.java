package io.dsfm.service.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.fixture.Shapes.Narrow;
import io.dsfm.service.fixture.Shapes.Wide;
import io.dsfm.service.fixture.Shapes2.Old;
import io.dsfm.service.schema.Sketch;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A row that {@link Narrow} stored with a client's unknown fields stays usable once {@link Wide} declares their numbers. */
final class StrayFieldTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a string for an integer     | 0a0178 120161             | 120161
            an integer for a message    | 120161 4001               | 120161
            a group for a double        | 23 0801 24                | ''
            inside a nested message     | 3206 0a0178 120161        | 3203 120161
            beside a valid value        | 0805 0a0178               | 0805
            a truncated message         | 120161 420108             | 120161
            the end of no group         | 120161 42010c             | 120161
            a truncated packed field    | 120161 2a0180             | 120161
            invalid UTF-8 in a message  | 4205 0807 1201ff          | 4202 0807
            one element of several      | 72020801 720108           | 72020801
            beside a true unknown field | 420108 f00107             | f00107
            """)
    void aValueThatContradictsItsTypeIsDropped(String what, String sent, String kept) throws Exception {
        byte[] stored = Canonical.encode(Canonical.parseRequest(Narrow.getDefaultInstance(), hex(sent)));

        assertThat(rewritten(Wide.getDefaultInstance(), stored)).as(what).isEqualTo(hex(kept));
    }

    @Test
    void aMessageWithoutItsRequiredFieldIsDroppedFromARowButNeverFromAHandlersMessage() throws Exception {
        Message outer = DynamicMessage.getDefaultInstance(
                Sketch.of("message Outer: int32 id 1, Inner inner 2", "message Inner: required int32 id 1")
                        .message("Outer"));
        Message incomplete = outer.getParserForType().parsePartialFrom(hex("0a00 1200"));

        assertThat(rewritten(outer, hex("0801 1200"))).isEqualTo(hex("0801"));
        assertThatThrownBy(() -> Canonical.encode(incomplete)).hasMessageContaining("required: Inner.id");
    }

    @Test
    void aRowThatIsNoMessageIsStillAnError() {
        assertThatThrownBy(() -> Canonical.parseStored(Wide.getDefaultInstance(), hex("1205 61")))
                .isInstanceOf(InvalidProtocolBufferException.class);
        assertThatThrownBy(() -> Canonical.parseStored(Old.getDefaultInstance(), hex("1001")))
                .isInstanceOf(InvalidProtocolBufferException.class);
    }

    @Test
    void noUnknownFieldBlocksARowOrChangesItsKnownFields() throws Exception {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            byte[] content = new RandomWides(seed).next(1).toByteArray();
            if (content.length > 0) {
                content[random.nextInt(content.length)] = (byte) random.nextInt();
            }
            UnknownFieldSet.Field.Builder stray = UnknownFieldSet.Field.newBuilder();
            switch (random.nextInt(5)) {
                case 0 -> stray.addVarint(random.nextLong());
                case 1 -> stray.addFixed32(random.nextInt());
                case 2 -> stray.addFixed64(random.nextLong());
                default -> stray.addLengthDelimited(ByteString.copyFrom(content));
            }
            int number = 1 + random.nextInt(21);
            if (Narrow.getDescriptor().findFieldByNumber(number) != null) {
                continue;
            }
            Narrow child = Narrow.newBuilder()
                    .setText("kept")
                    .setUnknownFields(UnknownFieldSet.newBuilder()
                            .addField(number, stray.build())
                            .build())
                    .build();
            byte[] stored = Canonical.encode(child.toBuilder().setChild(child).build());

            Wide row = Wide.parseFrom(rewritten(Wide.getDefaultInstance(), stored));

            assertThat(row.getText() + row.getChild().getText())
                    .as("seed %d", seed)
                    .isEqualTo("keptkept");
        }
    }

    private static byte[] rewritten(Message prototype, byte[] stored) throws InvalidProtocolBufferException {
        return Canonical.encode(Canonical.parseStored(prototype, stored));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
