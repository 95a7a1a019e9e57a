package io.dsfm.ratis.application.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A reusable buffer for writing or reading one message. All numbers are big endian.
 *
 * <p>Threading: one thread.
 */
final class Message {

    private static final int INITIAL_BYTES = 512;
    /** A body that has grown beyond this is dropped at the next message. */
    private static final int RETAINED_BYTES_MAX = 1 << 20;

    private MessageType type = MessageType.DONE;
    private ByteBuffer body = ByteBuffer.allocate(INITIAL_BYTES);

    /** Starts writing a message with an empty body. */
    Message begin(MessageType newType) {
        type = newType;
        body = body.capacity() > RETAINED_BYTES_MAX ? ByteBuffer.allocate(INITIAL_BYTES) : body.clear();
        return this;
    }

    MessageType type() {
        return type;
    }

    /** Returns the body. In a received message, it is positioned at the next unread byte. */
    ByteBuffer body() {
        return body;
    }

    Message putLong(long value) {
        reserve(Long.BYTES);
        body.putLong(value);
        return this;
    }

    Message putInt(int value) {
        reserve(Integer.BYTES);
        body.putInt(value);
        return this;
    }

    /** Appends the lowest byte of {@code value}. */
    Message putByte(int value) {
        reserve(1);
        body.put((byte) value);
        return this;
    }

    /** Appends bytes without a length prefix. */
    Message put(byte[] bytes, int offset, int length) {
        reserve(length);
        body.put(bytes, offset, length);
        return this;
    }

    /** Appends UTF-8 text without a length prefix. */
    Message putText(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return put(bytes, 0, bytes.length);
    }

    /** Appends a count, then each key and value as length-prefixed UTF-8. */
    Message putPairs(Map<String, String> pairs) {
        putInt(pairs.size());
        pairs.forEach((name, text) -> putPrefixedText(name).putPrefixedText(text));
        return this;
    }

    Message putPrefixedText(String text) {
        return putPrefixed(text.getBytes(StandardCharsets.UTF_8));
    }

    Message putPrefixed(byte[] bytes) {
        return putInt(bytes.length).put(bytes, 0, bytes.length);
    }

    byte[] readPrefixed() throws IOException {
        byte[] bytes = new byte[readLength()];
        body.get(bytes);
        return bytes;
    }

    String readPrefixedText() throws IOException {
        return readText(readLength());
    }

    Map<String, String> readPairs() throws IOException {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (int left = readLength(); left > 0; left--) {
            pairs.put(readPrefixedText(), readPrefixedText());
        }
        return pairs;
    }

    private int readLength() throws IOException {
        int length = body.remaining() < Integer.BYTES ? -1 : body.getInt();
        if (length < 0 || length > body.remaining()) {
            throw new IOException("truncated message: type=" + type + ", length=" + length);
        }
        return length;
    }

    /** Reads the remaining bytes as UTF-8. */
    String readText() {
        return readText(body.remaining());
    }

    private String readText(int length) {
        String text = new String(body.array(), body.position(), length, StandardCharsets.UTF_8);
        body.position(body.position() + length);
        return text;
    }

    byte[] readBytes() {
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return bytes;
    }

    boolean isTooLong(int more, int max) {
        return more > max - body.position();
    }

    /** Returns the number of bytes written. */
    int length() {
        return body.position();
    }

    byte[] array() {
        return body.array();
    }

    /** Extends the body and returns the offset in {@link #array} at which the caller writes the new bytes. */
    int extend(int length) {
        reserve(length);
        int start = body.position();
        body.position(start + length);
        return start;
    }

    /** Switches from writing to reading. */
    Message received(MessageType receivedType) {
        type = receivedType;
        body.flip();
        return this;
    }

    private void reserve(int length) {
        if (body.remaining() < length) {
            int capacity = Math.max(body.capacity() * 2, Math.addExact(body.position(), length));
            body = ByteBuffer.allocate(capacity).put(body.flip());
        }
    }
}
