package io.dsfm.statemachine.internal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;

/**
 * Maps a shard key to the number of its shard, from 0. Routers and shards share this class, so they agree.
 *
 * <p>Stored rows depend on the hash, so it can never change. Older nodes lack this class, so a service may load it only
 * once it is a shard.
 *
 * <p>Threading: stateless.
 */
public final class ShardHash {

    /** A prime near 2^32 divided by the golden ratio. CRC-32 is linear, so keys with a pattern would cluster. */
    private static final int MULTIPLIER = 0x9E3779B1;

    // The numbers of google.protobuf.FieldDescriptorProto.Type.
    private static final int INT64 = 3;
    private static final int UINT64 = 4;
    private static final int INT32 = 5;
    private static final int FIXED64 = 6;
    private static final int FIXED32 = 7;
    private static final int STRING = 9;
    private static final int BYTES = 12;
    private static final int UINT32 = 13;
    private static final int SFIXED32 = 15;
    private static final int SFIXED64 = 16;
    private static final int SINT32 = 17;
    private static final int SINT64 = 18;

    private static final int WIRE_VARINT = 0;
    private static final int WIRE_FIXED64 = 1;
    private static final int WIRE_DELIMITED = 2;
    private static final int WIRE_START_GROUP = 3;
    private static final int WIRE_END_GROUP = 4;
    private static final int WIRE_FIXED32 = 5;

    private ShardHash() {}

    /** Returns the shard of an integer. Pass an unsigned 32-bit key without its sign. */
    public static int ofInteger(long key, int shards) {
        CRC32 crc = new CRC32();
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            crc.update((int) (key >>> shift));
        }
        return scale(crc, shards);
    }

    /** Returns the first integer above {@code number} that belongs to a shard. */
    public static long nextInteger(long number, int shard, int shards) {
        if (shard < 0 || shard >= shards) {
            throw new IllegalArgumentException("no such shard: shard=" + shard + ", accepted: 0 to " + (shards - 1));
        }
        long next = number + 1;
        while (shards > 1 && ofInteger(next, shards) != shard) {
            next++;
        }
        return next;
    }

    /** Returns the shard of bytes, or of a string in UTF-8. */
    public static int ofBytes(byte[] key, int shards) {
        CRC32 crc = new CRC32();
        crc.update(key);
        return scale(crc, shards);
    }

    /** As {@link #ofRequest(ByteBuffer, int, int, int)}. */
    public static int ofRequest(byte[] request, int fieldNumber, int fieldType, int shards) {
        return ofRequest(ByteBuffer.wrap(request), fieldNumber, fieldType, shards);
    }

    /**
     * Returns the shard of an encoded request, without moving the buffer's position. As in Protobuf, the last value of the
     * field counts, and an absent field is zero or empty. A malformed request has a shard too, which will reject it.
     *
     * @param fieldType a number of {@code google.protobuf.FieldDescriptorProto.Type}
     * @throws IllegalArgumentException if a key cannot have that type
     */
    public static int ofRequest(ByteBuffer request, int fieldNumber, int fieldType, int shards) {
        int wireType = wireTypeOf(fieldType);
        ByteBuffer in = request.slice().order(ByteOrder.LITTLE_ENDIAN);
        boolean isPresent = seekLast(in, (long) fieldNumber << 3 | wireType);
        if (wireType != WIRE_DELIMITED) {
            return ofInteger(isPresent ? integer(in, fieldType) : 0, shards);
        }
        CRC32 crc = new CRC32();
        if (isPresent) {
            int length = (int) varint(in);
            crc.update(in.limit(in.position() + length));
        }
        return scale(crc, shards);
    }

    private static int scale(CRC32 crc, int shards) {
        if (shards < 1) {
            throw new IllegalArgumentException("invalid number of shards: shards=" + shards + ", accepted: from 1");
        }
        return (int) ((Integer.toUnsignedLong((int) crc.getValue() * MULTIPLIER) * shards) >>> Integer.SIZE);
    }

    private static int wireTypeOf(int fieldType) {
        return switch (fieldType) {
            case INT64, UINT64, INT32, UINT32, SINT32, SINT64 -> WIRE_VARINT;
            case FIXED64, SFIXED64 -> WIRE_FIXED64;
            case FIXED32, SFIXED32 -> WIRE_FIXED32;
            case STRING, BYTES -> WIRE_DELIMITED;
            default ->
                throw new IllegalArgumentException("invalid type of a shard key: fieldType=" + fieldType
                        + ", accepted: an integer, string or bytes");
        };
    }

    /** Moves to the last complete top-level value with this tag before any malformed field, if there is one. */
    private static boolean seekLast(ByteBuffer in, long keyTag) {
        int found = -1;
        int groupDepth = 0;
        try {
            while (in.hasRemaining()) {
                long tag = varint(in);
                int start = in.position();
                switch ((int) tag & 7) {
                    case WIRE_VARINT -> varint(in);
                    case WIRE_FIXED64 -> skip(in, Long.BYTES);
                    case WIRE_FIXED32 -> skip(in, Integer.BYTES);
                    case WIRE_DELIMITED -> skip(in, varint(in));
                    case WIRE_START_GROUP -> groupDepth++;
                    case WIRE_END_GROUP -> groupDepth--;
                    default -> in.position(in.limit());
                }
                if (tag == keyTag && groupDepth == 0) {
                    found = start;
                }
            }
        } catch (BufferUnderflowException truncated) {
            // The shard tells the caller what is wrong with the request.
        }
        in.position(Math.max(found, 0));
        return found >= 0;
    }

    private static long integer(ByteBuffer in, int fieldType) {
        return switch (fieldType) {
            case FIXED64, SFIXED64 -> in.getLong();
            case FIXED32 -> Integer.toUnsignedLong(in.getInt());
            case SFIXED32 -> in.getInt();
            case INT32 -> (int) varint(in);
            case UINT32 -> Integer.toUnsignedLong((int) varint(in));
            case SINT32 -> zigZag(Integer.toUnsignedLong((int) varint(in)));
            case SINT64 -> zigZag(varint(in));
            default -> varint(in);
        };
    }

    private static long zigZag(long encoded) {
        return (encoded >>> 1) ^ -(encoded & 1);
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static void skip(ByteBuffer in, long length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + (int) length);
    }
}
