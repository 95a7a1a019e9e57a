package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.stream.ResultCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The checksummed unit of a result file: either one {@linkplain ResultCodec record}, or a block of consecutive results.
 * Versions up to 1.0 wrote only records, and take a block for damage.
 *
 * <pre>
 * bytes  record                 block
 *     4  length of the body     the same, inverted
 *     4  CRC-32C of the body    the same, inverted, so that no damaged length turns one kind into the other
 *     8  sequence               first sequence
 *     8  log index              last log index
 *        the other fields       count (2), and the results as {@link BlockWriter} describes them
 * </pre>
 *
 * <p>The methods take a heap buffer and the frame's offset in it.
 */
final class Frame {

    private static final int CRC_AT = 4;
    private static final int SEQUENCE_AT = ResultCodec.PREFIX_BYTES;
    private static final int INDEX_AT = SEQUENCE_AT + 8;
    private static final int COUNT_AT = INDEX_AT + 8;

    /** The size of a block's header. Every frame is longer. */
    static final int HEADER_BYTES = COUNT_AT + 2;

    private Frame() {}

    static boolean isBlock(ByteBuffer bytes, int at) {
        return bytes.get(at) < 0;
    }

    static long sizeBytes(ByteBuffer bytes, int at) {
        int length = bytes.getInt(at);
        return ResultCodec.PREFIX_BYTES + (long) (length < 0 ? ~length : length);
    }

    static long firstSequence(ByteBuffer bytes, int at) {
        return bytes.getLong(at + SEQUENCE_AT);
    }

    static long lastIndex(ByteBuffer bytes, int at) {
        return bytes.getLong(at + INDEX_AT);
    }

    static int results(ByteBuffer bytes, int at) {
        return isBlock(bytes, at) ? bytes.getChar(at + COUNT_AT) : 1;
    }

    /** Whether the frame ends within the buffer, and its checksum is valid. */
    static boolean isWhole(ByteBuffer bytes, int at) {
        long sizeBytes = sizeBytes(bytes, at);
        if (sizeBytes <= HEADER_BYTES || sizeBytes > bytes.limit() - at) {
            return false;
        }
        int crc = crc(bytes, at, (int) sizeBytes);
        return bytes.getInt(at + CRC_AT) == (isBlock(bytes, at) ? ~crc : crc);
    }

    /** Decodes a whole frame. */
    static List<byte[]> records(ByteBuffer bytes, int at) {
        byte[] frame = new byte[(int) sizeBytes(bytes, at)];
        bytes.get(at, frame);
        if (!isBlock(bytes, at)) {
            return List.of(frame);
        }
        List<byte[]> records = new ArrayList<>();
        new BlockReader(ByteBuffer.wrap(frame), ByteBuffer.allocate(BlockWriter.RECORD_BYTES_MAX))
                .read(0, records::add);
        return records;
    }

    /** Writes the header of a block that fills the buffer from 0 to its limit. */
    static void sealBlock(ByteBuffer block, long firstSequence, long lastSequence, long lastIndex) {
        block.putLong(SEQUENCE_AT, firstSequence);
        block.putLong(INDEX_AT, lastIndex);
        block.putChar(COUNT_AT, (char) (lastSequence - firstSequence + 1));
        block.putInt(0, ~(block.limit() - ResultCodec.PREFIX_BYTES));
        block.putInt(CRC_AT, ~crc(block, 0, block.limit()));
    }

    private static int crc(ByteBuffer bytes, int at, int sizeBytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), bytes.arrayOffset() + at + SEQUENCE_AT, sizeBytes - SEQUENCE_AT);
        return (int) crc.getValue();
    }
}
