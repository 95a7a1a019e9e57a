package io.dsfm.service.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.fixture.Shapes.Narrow;
import io.dsfm.service.fixture.Shapes.Wide;
import io.dsfm.service.fixture.Shapes2.Old;
import io.dsfm.service.fixture.Shapes2023.Modern;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Equal messages have equal bytes, and malformed requests have stable rejections. */
final class CanonicalTest {

    private static final Wide WIDE = Wide.getDefaultInstance();

    @Test
    void mapsAreOrderedByValueOrByUtf8Bytes() {
        Wide wide = Wide.newBuilder()
                .putByName("\ud83d\ude00", 0)
                .putByName("\uff5e", 0)
                .putByName("", 0)
                .putByNumber(1, WIDE)
                .putByNumber(-2, WIDE)
                .putByUnsigned(-1, false)
                .putByUnsigned(1, false)
                .build();

        Wide seen = Canonical.parseRequest(WIDE, wide.toByteArray());

        assertThat(seen.getByNameMap().keySet()).containsExactly("", "\uff5e", "\ud83d\ude00");
        assertThat(seen.getByNumberMap().keySet()).containsExactly(-2L, 1L);
        assertThat(seen.getByUnsignedMap().keySet()).containsExactly(1L, -1L);
        assertThat(Canonical.encode(wide)).isEqualTo(seen.toByteArray());
    }

    @Test
    void randomMessagesKeepTheirBytesThroughAnEarlierVersionAndThroughReflection() throws Exception {
        for (int seed = 0; seed < 300; seed++) {
            Wide wide = new RandomWides(seed).next(3);
            byte[] bytes = Canonical.encode(wide);

            assertThat(Wide.parseFrom(bytes)).as("seed %d", seed).isEqualTo(wide);
            assertThat(Canonical.encode(Narrow.parseFrom(bytes).toBuilder().build()))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
            assertThat(Canonical.encode(DynamicMessage.parseFrom(Wide.getDescriptor(), wide.toByteArray())))
                    .as("seed %d", seed)
                    .isEqualTo(bytes);
        }
    }

    @Test
    void concatenatedMessagesAreMergedAsTheLibraryDoes() throws Exception {
        for (int seed = 0; seed < 300; seed++) {
            RandomWides wides = new RandomWides(seed);
            byte[] bytes = wides.next(2)
                    .toByteString()
                    .concat(wides.next(2).toByteString())
                    .toByteArray();

            assertThat(Canonical.parseRequest(WIDE, bytes)).as("seed %d", seed).isEqualTo(Wide.parseFrom(bytes));
        }
    }

    @Test
    void damagedRequestsAreRejectedByTheScanOrBecomeCanonical() throws Exception {
        int accepted = 0;
        for (int seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = new RandomWides(seed)
                    .next(2).toBuilder().setFlag(true).build().toByteArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            Wide parsed;
            try {
                parsed = Canonical.parseRequest(WIDE, bytes);
            } catch (Rejection rejection) {
                assertThat(rejection).as("seed %d", seed).hasMessageStartingWith("malformed shapes.Wide: ");
                continue;
            }
            accepted++;
            byte[] canonical = Canonical.encode(parsed);
            assertThat(Canonical.encode(Canonical.parseRequest(WIDE, canonical)))
                    .as("seed %d", seed)
                    .isEqualTo(canonical);
        }
        assertThat(accepted).isBetween(300, 2_700);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fields out of order     | 120161 0801                   | 0801 120161
            a padded varint         | 088100                        | 0801
            a zero and an empty one | 0800 1200 2a00                | ''
            a repeated scalar       | 0801 0802                     | 0802
            unpacked, then packed   | 2801 2a0102                   | 2a020102
            two members of a oneof  | 4200 3801                     | 3801
            an entry without fields | 1a00                          | 1a040a001000
            a duplicate key         | 1a050a01611001 1a0510020a0161 | 1a050a01611002
            a NaN with a payload    | 21010000000000f8ff            | 21000000000000f87f
            a negative zero         | 210000000000000080            | ''
            an optional one         | 5d00000080                    | 5d00000080
            unknown among known     | f8ffffff0f01 f00107 0801      | 0801 f00107 f8ffffff0f01
            an unknown group        | f301 1001 0801 f401           | f301 0801 1001 f401
            """)
    void hasOneFormFor(String what, String sent, String canonical) throws Exception {
        assertThat(Canonical.parseRequest(WIDE, hex(sent))).as(what).isEqualTo(Wide.parseFrom(hex(canonical)));
        assertThat(Canonical.encode(Wide.parseFrom(hex(sent)))).as(what).isEqualTo(hex(canonical));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            08                       | truncated in the middle of a field
            1205 61                  | truncated in the middle of a field
            3201 0801                | truncated in the middle of a field
            12ffffffffffffffffff01   | truncated in the middle of a field
            f301                     | truncated in the middle of a field
            08ffffffffffffffffff7f   | a varint has more than 64 bits
            00                       | invalid field tag 0
            0f                       | invalid field tag 15
            f401                     | group 30 ends where none has started
            0a0161                   | field shapes.Wide.big_number is of type int64 (wire type 0), but has wire type 2
            388080808010             | field shapes.Wide.count is of type int32, but has the varint 4294967296
            1202c080                 | field shapes.Wide.text is not valid UTF-8
            1a050a03eda080           | field shapes.Wide.ByNameEntry.key is not valid UTF-8
            """)
    void rejects(String sent, String problem) {
        assertThatThrownBy(() -> Canonical.parseRequest(WIDE, hex(sent)))
                .hasToString("INVALID_ARGUMENT: malformed shapes.Wide: " + problem);
    }

    @Test
    void aRequestHasALimitedDepth() {
        Wide deepest = nested(Canonical.REQUEST_DEPTH_MAX);
        Wide packed = WIDE;
        for (int i = 0; i < 40; i++) {
            packed = Wide.newBuilder().setAny(Any.pack(packed)).build();
        }

        assertThat(Canonical.parseRequest(WIDE, deepest.toByteArray())).isEqualTo(deepest);
        for (byte[] bytes : new byte[][] {
            nested(Canonical.REQUEST_DEPTH_MAX + 1).toByteArray(), hex("f301".repeat(100_000)), packed.toByteArray()
        }) {
            assertThatThrownBy(() -> Canonical.parseRequest(WIDE, bytes))
                    .hasMessage("malformed shapes.Wide: messages are nested more than 64 levels deep");
        }
    }

    @Test
    void neverEncodesWhatCannotBeParsedAgain() throws Exception {
        assertThat(Wide.parseFrom(Canonical.encode(nested(Canonical.DEPTH_MAX))))
                .isEqualTo(nested(Canonical.DEPTH_MAX));
        for (int levels : new int[] {Canonical.DEPTH_MAX + 1, 50_000}) {
            assertThatThrownBy(() -> Canonical.encode(nested(levels)))
                    .hasToString(Code.RESOURCE_EXHAUSTED
                            + ": cannot encode shapes.Wide: messages are nested more than 96 levels deep");
        }
        assertThatThrownBy(() -> Canonical.encode(Old.newBuilder().buildPartial()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("shapes2.Old.id");
    }

    @Test
    void theContentOfAnAnyIsCanonicalIfItsTypeIsKnown() {
        Wide ab = Wide.newBuilder().putByName("a", 1).putByName("b", 2).build();
        Wide ba = Wide.newBuilder().putByName("b", 2).putByName("a", 1).build();
        Wide foreign = holding(Any.pack(ba).toBuilder().setTypeUrl("x/y.Z").build());
        Wide broken = holding(Any.pack(ab).toBuilder()
                .setValue(ByteString.copyFrom(hex("08")))
                .build());

        assertThat(Canonical.encode(holding(Any.pack(ba))))
                .isEqualTo(holding(Any.pack(ab)).toByteArray());
        assertThat(Canonical.encode(foreign)).isEqualTo(foreign.toByteArray());
        assertThat(Canonical.encode(broken)).isEqualTo(broken.toByteArray());
        assertThatThrownBy(() -> Canonical.parseRequest(WIDE, broken.toByteArray()))
                .hasMessageContaining("truncated");
    }

    @Test
    void proto2HasGroupsRequiredFieldsAndClosedEnums() throws Exception {
        Old old = Old.getDefaultInstance();
        Old withNewSize = Old.parseFrom(hex("0800 1009 2001"));

        assertThat(reencoded(old, "22020102 1b 0a0408021200 0a0408011200 1c 0800"))
                .isEqualTo(hex("0800 1b 0a0408011200 0a0408021200 1c 2001 2002"));
        assertThat(Canonical.encode(withNewSize)).isEqualTo(hex("0800 1009 2001"));
        assertThat(Canonical.encode(
                        withNewSize.toBuilder().setSize(Old.Size.LARGE).build()))
                .isEqualTo(hex("0800 1002 2001"));
        assertThatThrownBy(() -> reencoded(old, "1001"))
                .hasMessage("malformed shapes2.Old: a required field is missing; required: shapes2.Old.id");
        assertThatThrownBy(() -> reencoded(old, "0800 2a01ff")).hasMessageEndingWith("not valid UTF-8");
    }

    @Test
    void editionsChooseTheEncodingPerField() {
        assertThat(reencoded(Modern.getDefaultInstance(), "2a020801 2a00 22020102 1b 1000 0800 1c 1000 0800"))
                .isEqualTo(hex("0800 1b 0800 1c 2001 2002 2a0408001000 2a0408011000"));
    }

    @Test
    void canonicalBytesAreNotRewritten() throws Exception {
        for (int seed = 0; seed < 100; seed++) {
            byte[] bytes = Canonical.encode(new RandomWides(seed).next(0));

            assertThat(Rewriter.canonical(Layout.of(WIDE), bytes, Origin.LIBRARY, 0))
                    .as("seed %d", seed)
                    .isSameAs(bytes);
        }
    }

    private static byte[] reencoded(Message prototype, String sent) {
        return Canonical.encode(Canonical.parseRequest(prototype, hex(sent)));
    }

    private static Wide holding(Any any) {
        return Wide.newBuilder().setAny(any).build();
    }

    private static Wide nested(int levels) {
        Wide wide = WIDE;
        for (int i = 0; i < levels; i++) {
            wide = Wide.newBuilder().setChild(wide).build();
        }
        return wide;
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
