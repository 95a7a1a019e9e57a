package io.dsfm.service.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes that clients in other languages rely on. */
final class EnvelopeTest {

    @Test
    void theBytesAreFixed() {
        Envelope input = new Envelope("Open", new byte[] {8, 1});
        Reply ok = Reply.ok("Open", new byte[] {8, 1});
        Reply rejected = Reply.rejected("Open", new Rejection(Code.NOT_FOUND, "é"));

        assertThat(input.encode()).asHexString().isEqualToIgnoringCase("0a044f70656e12020801");
        assertThat(ok.encode()).isEqualTo(input.encode());
        assertThat(rejected.encode()).asHexString().isEqualToIgnoringCase("0a044f70656e18052202c3a9");
        assertThat(Envelope.eventType("123456789")).isEqualTo(0x3926); // the check value of CRC-32 is cbf43926
        assertThat(Reply.decode(ByteBuffer.wrap(ok.encode()))).isEqualTo(ok);
        assertThat(Reply.decode(ByteBuffer.wrap(rejected.encode()))).isEqualTo(rejected);
    }

    @Test
    void anyOrderAndUnknownFieldsAreAccepted() {
        ByteBuffer bytes = buffer("ff7801120208010a044f70656e").position(1);

        assertThat(Envelope.decode(bytes)).isEqualTo(new Envelope("Open", new byte[] {8, 1}));
        assertThat(bytes.position()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0a00", "0a05", "0801", "0a01ff", "0a01610a0162", "0a01611b", "1200"})
    void aMalformedInputIsRejected(String hex) {
        assertThatThrownBy(() -> Envelope.decode(buffer(hex)))
                .isInstanceOf(Rejection.class)
                .hasMessageStartingWith("malformed input: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0a05", "0801"})
    void aMalformedReplyIsNotARejection(String hex) {
        assertThatThrownBy(() -> Reply.decode(buffer(hex))).isInstanceOf(IllegalArgumentException.class);
    }

    private static ByteBuffer buffer(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asReadOnlyBuffer();
    }
}
