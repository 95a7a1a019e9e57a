package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a segment in Ratis's format: an 8-byte header, then for each entry a varint length, the entry
 * and a CRC-32C of both. Preallocated zeros may follow the last record.
 *
 * <p>Ratis's own reader is unsuitable: its public entry point deletes an empty segment, and it cannot tell a torn last
 * record, which is normal, from corruption.
 *
 * <p>Threading: one thread.
 *
 * <p>Source: {@code SegmentedRaftLogFormat}, {@code SegmentedRaftLogReader} and {@code SegmentedRaftLogOutputStream} of
 * Apache Ratis 3.3.0.
 */
public final class RecordReader {

    public static final String HEADER = "RaftLog1";
    public static final int CRC_BYTES = 4;
    private static final int VARINT_BYTES_MAX = 5;

    /** Above the largest entry size that can be configured. */
    static final int RECORD_BYTES_MAX = 65 << 20;

    /** How many times to reread a bad record in a segment that a node may be writing. */
    private static final int ATTEMPTS_MAX = 20;

    private static final long RETRY_NANOS = 10_000_000;

    private final Path path;
    private final FileWindow window;
    private final boolean mayBeWritten;
    private final Runnable pause;
    /** The file position of the next record. */
    private long position = HEADER.length();

    private String torn = "";

    /**
     * Creates a reader.
     *
     * @param path the file name, for messages
     * @param mayBeWritten whether a node may be appending to the file
     */
    RecordReader(Path path, FileChannel channel, boolean mayBeWritten) {
        this(path, channel, mayBeWritten, () -> LockSupport.parkNanos(RETRY_NANOS));
    }

    /** Creates a reader that runs {@code pause} between attempts to read a record. */
    RecordReader(Path path, FileChannel channel, boolean mayBeWritten, Runnable pause) {
        this.path = path;
        this.window = new FileWindow(channel);
        this.mayBeWritten = mayBeWritten;
        this.pause = pause;
    }

    /** Whether the segment has a complete header. Like Ratis, callers ignore a segment without one. */
    boolean hasHeader() throws IOException, DamagedSegmentException {
        Header header = Reread.confirmed(this::readHeader);
        if (header == Header.INVALID) {
            throw new DamagedSegmentException(path, "invalid segment header");
        }
        return header == Header.COMPLETE;
    }

    private enum Header {
        COMPLETE,
        UNWRITTEN,
        INVALID
    }

    private Header readHeader() throws IOException {
        for (int i = 0; i < HEADER.length(); i++) {
            if (window.at(i) != HEADER.charAt(i)) {
                Header found = window.isZeroFrom(i) ? Header.UNWRITTEN : Header.INVALID;
                window.invalidate();
                return found;
            }
        }
        return Header.COMPLETE;
    }

    /** Why there is no valid record at a position. */
    private enum Stop {
        END,
        TORN,
        BAD_LENGTH,
        BAD_CHECKSUM
    }

    /**
     * Returns the next entry, or null at the end. A checksum proves an entry, but anything else must be read twice, because a
     * caller may truncate the file there.
     *
     * @throws DamagedSegmentException if a record is damaged, as opposed to torn at the end of the log
     */
    @Nullable
    StoredEntry next() throws IOException, DamagedSegmentException {
        Stop previous = null;
        for (int attempt = 1; ; attempt++) {
            Stop stop;
            int first = window.at(position);
            int length = first <= 0 ? -1 : length();
            if (length < 0) {
                stop = first <= 0 && window.isZeroFrom(position) ? Stop.END : Stop.BAD_LENGTH;
            } else {
                int lengthBytes = CodedOutputStream.computeUInt32SizeNoTag(length);
                long end = position + lengthBytes + length + CRC_BYTES;
                byte[] bytes = window.bytes(position, lengthBytes + length + CRC_BYTES);
                if (bytes != null && hasValidChecksum(bytes, 0, bytes.length)) {
                    StoredEntry entry = parse(bytes);
                    position = end;
                    return entry;
                }
                stop = window.isZeroFrom(end) ? Stop.TORN : Stop.BAD_CHECKSUM;
            }

            boolean isDamage = stop == Stop.BAD_LENGTH || stop == Stop.BAD_CHECKSUM;
            boolean mayBeWriting = isDamage && mayBeWritten;
            if ((stop == previous && !mayBeWriting) || attempt == ATTEMPTS_MAX) {
                if (isDamage) {
                    String problem = stop == Stop.BAD_LENGTH ? "invalid record length" : "record checksum mismatch";
                    throw new DamagedSegmentException(path, problem + where());
                }
                torn = stop == Stop.TORN ? "an incompletely written entry" + where() : "";
                return null;
            }
            if (mayBeWriting) {
                pause.run();
            }
            previous = stop;
            window.invalidate();
        }
    }

    /** Returns the file position after the last complete record. */
    long position() {
        return position;
    }

    /** Describes the torn record at the end, or returns an empty string if there is none. */
    String torn() {
        return torn;
    }

    String where() {
        return ", at byte " + position;
    }

    /** Returns the length of the next record: negative if invalid, 0 if the file ends inside the length. */
    private int length() throws IOException {
        long length = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            int value = window.at(position + i);
            if (value == FileWindow.EOF) {
                return i == 0 ? -1 : 0;
            }
            length |= (long) (value & 0x7f) << 7 * i;
            if (value < 0x80) {
                return length > RECORD_BYTES_MAX ? -1 : (int) length;
            }
        }
        return -1;
    }

    /** Whether the last four bytes of a record are the checksum of the rest. */
    public static boolean hasValidChecksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length - CRC_BYTES);
        return (int) crc.getValue() == ByteBuffer.wrap(bytes).getInt(offset + length - CRC_BYTES);
    }

    /** Checks and parses a record whose extent is known. */
    public static LogEntryProto decode(byte[] bytes, int offset, int length) throws IOException {
        if (!hasValidChecksum(bytes, offset, length)) {
            throw new IOException("record checksum mismatch");
        }
        return StoredEntry.parse(bytes, offset, length);
    }

    private StoredEntry parse(byte[] record) throws DamagedSegmentException {
        try {
            return new StoredEntry(record);
        } catch (IOException e) {
            throw new DamagedSegmentException(path, "record is not a log entry (" + e.getMessage() + ")" + where());
        }
    }
}
