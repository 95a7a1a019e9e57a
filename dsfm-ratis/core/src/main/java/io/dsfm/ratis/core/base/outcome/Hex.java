package io.dsfm.ratis.core.base.outcome;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Formats up to 256 bytes as hexadecimal for messages. */
public final class Hex {

    private static final int BYTES_SHOWN = 256;

    private Hex() {}

    public static String of(byte[] bytes) {
        return of(ByteBuffer.wrap(bytes));
    }

    public static String of(ByteBuffer bytes) {
        byte[] shown = new byte[Math.min(bytes.remaining(), BYTES_SHOWN)];
        bytes.duplicate().get(shown);
        String more = bytes.remaining() > BYTES_SHOWN ? "... (" + bytes.remaining() + " bytes)" : "";
        return HexFormat.of().formatHex(shown) + more;
    }
}
