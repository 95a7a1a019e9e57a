package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.raft.segment.RecordReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the open segment, in the format that {@link RecordReader} describes. It never asks for the file's
 * size, because on Linux an {@code fstat} makes the next write update the inode's timestamps.
 *
 * <p>Threading: the log worker. {@link #force} and {@link #abandon} on any thread.
 */
final class SegmentWriter {

    private static final int BUFFER_BYTES = 256 << 10;

    /** An fsync that does not grow the file needs no journal commit. Few, because clients wait while they are written. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(256 << 10);

    /** From this average size of a flush, zeros would save few journal commits, and still double the bytes written. */
    static final int LARGE_FLUSH_BYTES = 64 << 10;

    /** The last flush's share of the moving average is one in this many. */
    private static final int AVERAGED_FLUSHES = 8;

    private final long segmentBytesMax;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final CRC32C checksum = new CRC32C();
    private final CodedOutputStream encoder = CodedOutputStream.newInstance(new Sink());

    private volatile @Nullable FileChannel channel;

    /** The end of the records in the file. */
    private long position;

    /** The position after the previous flush. */
    private long flushedPosition;

    /** The end of the preallocated zeros. */
    private long zerosEnd;

    private long averageFlushBytes;

    SegmentWriter(long segmentBytesMax) {
        this.segmentBytesMax = segmentBytesMax;
    }

    static int recordBytes(LogEntryProto entry) {
        int length = entry.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(length) + length + RecordReader.CRC_BYTES;
    }

    /** Starts a segment. The header is fsynced first, because recovery takes records without a header for damage. */
    void create(Path file) throws IOException {
        use(FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), 0);
        buffer.put(RecordReader.HEADER.getBytes(StandardCharsets.US_ASCII));
        flush();
        force();
    }

    /** Continues a segment that ends with its last record. */
    void resume(Path file, long sizeBytes) throws IOException {
        use(FileChannel.open(file, StandardOpenOption.WRITE), sizeBytes);
    }

    private void use(FileChannel file, long sizeBytes) throws IOException {
        channel = file;
        file.position(sizeBytes);
        position = sizeBytes;
        flushedPosition = sizeBytes;
        zerosEnd = sizeBytes;
    }

    void write(LogEntryProto entry) throws IOException {
        checksum.reset();
        encoder.writeMessageNoTag(entry);
        encoder.flush();
        if (buffer.remaining() < RecordReader.CRC_BYTES) {
            drain();
        }
        buffer.putInt((int) checksum.getValue());
    }

    /** Passes the records to the operating system. */
    void flush() throws IOException {
        drain();
        averageFlushBytes += (position - flushedPosition - averageFlushBytes) / AVERAGED_FLUSHES;
        flushedPosition = position;
        if (position > zerosEnd && position < segmentBytesMax && averageFlushBytes < LARGE_FLUSH_BYTES) {
            ByteBuffer zeros = ZEROS.slice(0, (int) Math.min(ZEROS.capacity(), segmentBytesMax - position));
            zerosEnd = position;
            while (zeros.hasRemaining()) {
                zerosEnd += channel().write(zeros, zerosEnd);
            }
        }
    }

    void force() throws IOException {
        channel().force(false);
    }

    /** Closes the file, if one is open, and removes its zeros and the remains of a failed write. */
    void close() throws IOException {
        try (FileChannel file = channel) {
            channel = null;
            if (file != null) {
                file.truncate(flushedPosition);
            }
        }
    }

    /** Closes the file as it is, so that a stalled worker cannot write to it later. */
    void abandon() throws IOException {
        FileChannel file = channel;
        if (file != null) {
            file.close();
        }
    }

    private void drain() throws IOException {
        buffer.flip();
        while (buffer.hasRemaining()) {
            position += channel().write(buffer);
        }
        buffer.clear();
    }

    private FileChannel channel() throws ClosedChannelException {
        FileChannel file = channel;
        if (file == null) {
            throw new ClosedChannelException();
        }
        return file;
    }

    /** Checksums and buffers the encoder's bytes, so that an entry of any size passes through the same buffer. */
    private final class Sink extends OutputStream {

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            checksum.update(bytes, offset, length);
            for (int done = 0; done < length; ) {
                if (!buffer.hasRemaining()) {
                    drain();
                }
                int piece = Math.min(length - done, buffer.remaining());
                buffer.put(bytes, offset + done, piece);
                done += piece;
            }
        }
    }
}
