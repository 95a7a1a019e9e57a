package com.example.rocks;

import java.nio.ByteBuffer;

/**
 * An input: an opcode (1 byte), followed by its fields. Each field is its length (2 bytes) and its bytes. A query is just a key.
 *
 * @param expected the value that the key must have, or null for a put
 */
record Command(byte[] key, byte[] expected, byte[] value) {

    static final int KEY_BYTES_MAX = 255;
    static final int VALUE_BYTES_MAX = 0xffff;

    private static final byte PUT = 1;
    private static final byte COMPARE_AND_SET = 2;

    static Command put(byte[] key, byte[] value) {
        return new Command(key, null, value);
    }

    static boolean isKey(byte[] bytes) {
        return bytes != null && bytes.length >= 1 && bytes.length <= KEY_BYTES_MAX;
    }

    /** Decodes an input; returns null if it is malformed. */
    static Command read(ByteBuffer input) {
        byte opcode = input.hasRemaining() ? input.get() : 0;
        byte[] key = readField(input);
        byte[] expected = opcode == COMPARE_AND_SET ? readField(input) : null;
        byte[] value = readField(input);
        boolean isKnown = opcode == PUT || expected != null;
        return isKnown && isKey(key) && value != null && !input.hasRemaining() ? new Command(key, expected, value) : null;
    }

    private static byte[] readField(ByteBuffer input) {
        int length = input.remaining() < 2 ? Integer.MAX_VALUE : input.getChar();
        if (length > input.remaining()) {
            return null;
        }
        byte[] field = new byte[length];
        input.get(field);
        return field;
    }

    byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(5 + key.length + value.length + (expected == null ? 0 : 2 + expected.length));
        out.put(expected == null ? PUT : COMPARE_AND_SET);
        writeField(key, out);
        if (expected != null) {
            writeField(expected, out);
        }
        writeField(value, out);
        return out.array();
    }

    private static void writeField(byte[] field, ByteBuffer out) {
        if (field.length > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("too long: bytes=" + field.length + ", accepted: up to " + VALUE_BYTES_MAX);
        }
        out.putChar((char) field.length).put(field);
    }
}
