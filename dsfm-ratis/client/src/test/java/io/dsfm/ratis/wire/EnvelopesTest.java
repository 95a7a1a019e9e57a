package io.dsfm.ratis.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvelopesTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0a022441 120107", // as libraries write it
                "120107 0a022441", // the body first
                "1801 2500000000 290000000000000000 3200 0a022441 120107", // behind unknown fields
                "8a00 8200 2441 120107", // padded varints
                "8a808080808080808000 82808080808080808000 2441 120107"
            })
    void findsAReservedNameInEveryEncoding(String hex) {
        assertThat(Envelopes.isReserved(bytes(hex))).isTrue();
        assertThat(Envelopes.name(bytes(hex))).isEqualTo("$A");
        assertThat(Envelopes.body(bytes(hex))).containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "0a", "0a00", "0a00 2400", "0a0524", "0a024124", "12040a022441", "0affffffffffffffffff0124"})
    void findsNoneElsewhere(String hex) {
        assertThat(Envelopes.isReserved(bytes(hex))).isFalse();
    }

    @Test
    void readsArbitraryBytesWithinTheirBounds() {
        byte[] alphabet = {0, 1, 2, 0x0a, 0x12, 0x18, 0x1d, 0x19, '$', (byte) 0x80, (byte) 0x8a, (byte) 0xff};
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 50_000; i++) {
            ByteBuffer call = ByteBuffer.allocate(random.nextInt(16));
            for (int at = 0; at < call.limit(); at++) {
                call.put(at, alphabet[random.nextInt(alphabet.length)]);
            }
            assertThat(Envelopes.isReserved(call))
                    .isEqualTo(Envelopes.name(call).startsWith("$"));
        }
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
