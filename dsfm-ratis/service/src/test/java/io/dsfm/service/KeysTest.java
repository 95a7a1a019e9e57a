package io.dsfm.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeysTest {

    private static final List<Long> LONGS = List.of(Long.MIN_VALUE, -256L, -1L, 0L, 1L, 255L, 256L, Long.MAX_VALUE);
    private static final List<Integer> INTS = List.of(Integer.MIN_VALUE, -1, 0, 128, Integer.MAX_VALUE);
    private static final List<String> STRINGS =
            List.of("", "\0", "\0\0", "\1", "a", "a\0", "a\0b", "ab", "é", "\uffff", "\ud83d\ude00");
    private static final List<ByteString> BYTES = Stream.of("", "00", "0000", "00ff", "01", "7f", "80", "ff", "ff00")
            .map(ByteString::fromHex)
            .toList();

    @Test
    void encodingsKeepTheOrder() {
        assertAscending(Keys.LONG, LONGS);
        assertAscending(Keys.INT, INTS);
        assertAscending(Keys.STRING, STRINGS);
        assertAscending(Keys.BYTES, BYTES);
    }

    @Test
    void tuplesAreOrderedPartByPart() {
        List<Triple<Pair<String, ByteString>, Integer, String>> keys = new ArrayList<>();
        for (String text : STRINGS) {
            for (ByteString bytes : BYTES) {
                for (int number : INTS) {
                    keys.add(Triple.of(Pair.of(text, bytes), number, ""));
                    keys.add(Triple.of(Pair.of(text, bytes), number, "z"));
                }
            }
        }

        assertAscending(Keys.tuple(Keys.tuple(Keys.STRING, Keys.BYTES), Keys.INT, Keys.STRING), keys);
    }

    @Test
    void namesAndEncodingsNeverChange() {
        var keys = Keys.tuple(Keys.tuple(Keys.STRING, Keys.BYTES), Keys.INT, Keys.LONG);

        assertThat(keys.name()).isEqualTo("((string,bytes),int,long)");
        assertThat(HexFormat.of().formatHex(keys.encode(Triple.of(Pair.of("a", ByteString.fromHex("00")), -1, 1L))))
                .isEqualTo("610000" + "00ff0000" + "7fffffff" + "8000000000000001");
    }

    @Test
    void refusesTextThatUtf8CannotHold() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Keys.STRING.encode("a\ud83d"))
                .withMessageContaining("unpaired surrogate: index=1");
    }

    private static <K> void assertAscending(Keys<K> type, List<K> keys) {
        List<byte[]> encoded = keys.stream().map(type::encode).toList();
        assertThat(encoded).isSortedAccordingTo(Arrays::compareUnsigned);
        assertThat(encoded.stream().map(type::decode).toList()).isEqualTo(keys);
    }
}
