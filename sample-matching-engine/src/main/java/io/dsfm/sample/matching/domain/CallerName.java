package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A caller's name in a message: its length in one unsigned byte, and then its UTF-16 code units. */
public final class CallerName {

    private static final int MAX_ENCODED_CHARS = 255;

    private CallerName() {}

    /** Whether a command or query may contain this name. A leading {@code #} is how tools write a client id. */
    public static boolean isValid(String caller) {
        return !caller.isEmpty()
                && caller.length() <= Limits.MAX_CALLER_CHARS
                && caller.charAt(0) != '#'
                && caller.chars().allMatch(unit -> unit >= ' ');
    }

    static int sizeBytes(String caller) {
        return 1 + Character.BYTES * caller.length();
    }

    /** The size of the encoded name that starts at an index. */
    static int sizeBytesAt(ByteBuffer bytes, int index) {
        return 1 + Character.BYTES * Byte.toUnsignedInt(bytes.get(index));
    }

    /** Encodes a message that consists of a code and a name. */
    static byte[] message(byte code, String caller) {
        return put(ByteBuffer.allocate(1 + sizeBytes(caller)).put(code), caller).array();
    }

    /** Whether the buffer's remaining bytes have the length of a {@link #message}. */
    static boolean isMessage(ByteBuffer bytes) {
        return bytes.remaining() >= 2 && bytes.remaining() == 1 + sizeBytesAt(bytes, bytes.position() + 1);
    }

    static ByteBuffer put(ByteBuffer bytes, String caller) {
        if (caller.length() > MAX_ENCODED_CHARS) {
            throw new IllegalArgumentException("the name of a caller is too long: length=" + caller.length()
                    + ", accepted: up to " + Limits.MAX_CALLER_CHARS);
        }
        bytes.put((byte) caller.length());
        caller.chars().forEach(unit -> bytes.putChar((char) unit));
        return bytes;
    }

    static String get(ByteBuffer bytes, int index) {
        char[] units = new char[Byte.toUnsignedInt(bytes.get(index))];
        for (int i = 0; i < units.length; i++) {
            units[i] = bytes.getChar(index + 1 + Character.BYTES * i);
        }
        return new String(units);
    }

    static long appendTo(long earlierDigest, String caller) {
        long digest = Digest64.append(earlierDigest, caller.length());
        for (int i = 0; i < caller.length(); i++) {
            digest = Digest64.append(digest, caller.charAt(i));
        }
        return digest;
    }

    static void write(DataOutputStream out, String caller) throws IOException {
        out.writeByte(caller.length());
        out.writeChars(caller);
    }

    static String read(DataInputStream in) throws IOException {
        int length = in.readUnsignedByte();
        SnapshotInput.check(length >= 1 && length <= Limits.MAX_CALLER_CHARS, "length of caller", length);
        StringBuilder name = new StringBuilder();
        while (name.length() < length) {
            name.append(in.readChar());
        }
        return name.toString();
    }
}
