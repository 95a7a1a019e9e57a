package io.dsfm.service;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The key type of a {@link Table} or an {@link Index}, which defines the order of its rows.
 *
 * <p>Threading: immutable.
 *
 * <p>Invariants: encoded keys sort as unsigned bytes in the order of the keys. No encoded key is a prefix of another, so a
 * tuple is the concatenation of its parts. Names and encodings are stored in snapshots, and never change.
 *
 * @param <K> the Java type of a key
 */
public final class Keys<K> {

    /** Signed 64-bit numbers, in numeric order. */
    public static final Keys<Long> LONG = new Keys<>(
            "long",
            key -> ByteBuffer.allocate(Long.BYTES).putLong(key ^ Long.MIN_VALUE).array(),
            in -> in.getLong() ^ Long.MIN_VALUE,
            List.of());

    /** Signed 32-bit numbers, in numeric order. */
    public static final Keys<Integer> INT = new Keys<>(
            "int",
            key -> ByteBuffer.allocate(Integer.BYTES)
                    .putInt(key ^ Integer.MIN_VALUE)
                    .array(),
            in -> in.getInt() ^ Integer.MIN_VALUE,
            List.of());

    /** Unicode text, in code point order. A string with an unpaired surrogate is not a valid key. */
    public static final Keys<String> STRING = new Keys<>(
            "string", key -> escape(utf8(key)), in -> new String(unescape(in), StandardCharsets.UTF_8), List.of());

    /** Byte strings, in unsigned lexicographic order. */
    public static final Keys<ByteString> BYTES =
            new Keys<>("bytes", key -> escape(key.toByteArray()), in -> ByteString.copyFrom(unescape(in)), List.of());

    /** Strings and bytes end with two zeros. A zero in the key itself is followed by 0xff. */
    private static final int TERMINATOR_BYTES = 2;

    private final String name;
    private final Function<K, byte[]> encoder;
    private final Function<ByteBuffer, K> decoder;
    private final List<Keys<?>> parts;

    private Keys(String name, Function<K, byte[]> encoder, Function<ByteBuffer, K> decoder, List<Keys<?>> parts) {
        this.name = name;
        this.encoder = encoder;
        this.decoder = decoder;
        this.parts = parts;
    }

    /** Returns the type of keys with two parts. A part may itself be a tuple. */
    public static <A, B> Keys<Pair<A, B>> tuple(Keys<A> first, Keys<B> second) {
        List<Keys<?>> parts = List.of(first, second);
        return new Keys<>(
                tupleName(parts),
                key -> concat(first.encode(key.first()), second.encode(key.second())),
                in -> new Pair<>(first.decoder.apply(in), second.decoder.apply(in)),
                parts);
    }

    /** Returns the type of keys with three parts. A part may itself be a tuple. */
    public static <A, B, C> Keys<Triple<A, B, C>> tuple(Keys<A> first, Keys<B> second, Keys<C> third) {
        List<Keys<?>> parts = List.of(first, second, third);
        return new Keys<>(
                tupleName(parts),
                key -> concat(
                        concat(first.encode(key.first()), second.encode(key.second())), third.encode(key.third())),
                in -> new Triple<>(first.decoder.apply(in), second.decoder.apply(in), third.decoder.apply(in)),
                parts);
    }

    /** The type's name, such as {@code long} or {@code (string,long)}. */
    public String name() {
        return name;
    }

    /** Returns a key as it is stored. A service does not need to call this method. */
    public byte[] encode(K key) {
        return encoder.apply(Objects.requireNonNull(key, "the key is null"));
    }

    /** Returns the bytes with which exactly the selected keys start. A service does not need to call this method. */
    public byte[] encodePrefix(Prefix<K> prefix) {
        if (parts.isEmpty()) {
            byte[] whole = encodePart(prefix.parts().get(0));
            return Arrays.copyOf(whole, whole.length - TERMINATOR_BYTES);
        }
        byte[] bytes = new byte[0];
        for (int i = 0; i < prefix.parts().size(); i++) {
            bytes = concat(bytes, parts.get(i).encodePart(prefix.parts().get(i)));
        }
        return bytes;
    }

    /** Reverses {@link #encode}. A service does not need to call this method. */
    public K decode(byte[] bytes) {
        return decoder.apply(ByteBuffer.wrap(bytes));
    }

    @Override
    public String toString() {
        return name;
    }

    @SuppressWarnings("unchecked") // The factories of Prefix tie each part to its type.
    private byte[] encodePart(Object part) {
        return encode((K) part);
    }

    private static String tupleName(List<Keys<?>> parts) {
        return parts.stream().map(Keys::name).collect(Collectors.joining(",", "(", ")"));
    }

    private static byte[] concat(byte[] head, byte[] tail) {
        byte[] both = Arrays.copyOf(head, head.length + tail.length);
        System.arraycopy(tail, 0, both, head.length, tail.length);
        return both;
    }

    /** The JDK would encode an unpaired surrogate as '?', and so merge different keys. */
    private static byte[] utf8(String text) {
        int index = 0;
        while (index < text.length()) {
            int codePoint = text.codePointAt(index);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("a string key has an unpaired surrogate: index=" + index);
            }
            index += Character.charCount(codePoint);
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] escape(byte[] raw) {
        int zeros = 0;
        for (byte b : raw) {
            zeros += b == 0 ? 1 : 0;
        }
        byte[] escaped = new byte[raw.length + zeros + TERMINATOR_BYTES];
        int length = 0;
        for (byte b : raw) {
            escaped[length++] = b;
            if (b == 0) {
                escaped[length++] = (byte) 0xff;
            }
        }
        return escaped;
    }

    private static byte[] unescape(ByteBuffer in) {
        byte[] raw = new byte[in.remaining()];
        int length = 0;
        for (byte b = in.get(); b != 0 || in.get() != 0; b = in.get()) {
            raw[length++] = b;
        }
        return Arrays.copyOf(raw, length);
    }
}
