package com.example.counter;

import java.nio.ByteBuffer;

/**
 * The wire format that both variants share. An input is the number to add (8 bytes, big-endian). A reply or query
 * answer is a status code (1 byte) and the counter's value (8 bytes).
 */
final class CounterBytes {

    /** Success. */
    static final byte OK = 0;
    /** The input is not 8 bytes long, or the query is not empty. */
    static final byte MALFORMED = 1;
    /** The sum does not fit in 64 bits. */
    static final byte OVERFLOW = 2;

    /** The event type for a changed value. The event holds the new value (8 bytes). */
    static final int CHANGED = 1;

    /** The event type for a fee. The event holds the total of all fees (8 bytes). New in version 2. */
    static final int FEE = 2;

    private CounterBytes() {}

    static byte[] result(byte code, long value) {
        return ByteBuffer.allocate(9).put(code).putLong(value).array();
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(8).putLong(value).array();
    }
}
