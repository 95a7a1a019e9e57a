package io.dsfm.sample.matching.domain;

import java.nio.charset.StandardCharsets;

/** Encodes a symbol name as a length and a fixed-size, zero-padded field. */
final class SymbolName {

    private SymbolName() {}

    static boolean isValid(String name) {
        boolean fits = !name.isEmpty() && name.length() <= Limits.MAX_NAME_BYTES;
        return fits && name.chars().allMatch(SymbolName::isPrintable);
    }

    static boolean isPrintable(int character) {
        return character > ' ' && character <= '~';
    }

    /** Writes the name and returns its length. */
    static int put(byte[] bytes, int offset, String name) {
        byte[] encoded = name.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(encoded, 0, bytes, offset, encoded.length);
        return encoded.length;
    }

    static String get(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.US_ASCII);
    }

    /** Checks that the field holds a valid name of the given length, followed by zeros. */
    static RejectCode check(byte[] bytes, int offset, int length) {
        if (length < 1 || length > Limits.MAX_NAME_BYTES) {
            return RejectCode.INVALID_NAME;
        }
        for (int i = length; i < Limits.MAX_NAME_BYTES; i++) {
            if (bytes[offset + i] != 0) {
                return RejectCode.NOT_ZERO;
            }
        }
        for (int i = 0; i < length; i++) {
            if (!isPrintable(bytes[offset + i])) {
                return RejectCode.INVALID_NAME;
            }
        }
        return RejectCode.NONE;
    }
}
