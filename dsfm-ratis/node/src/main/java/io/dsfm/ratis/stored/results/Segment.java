package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One file of consecutive result records, named after its first sequence.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: the file's first {@code sizeBytes} bytes are the records {@code firstSequence} to
 * {@code lastSequence}, and {@code offsets} is a sparse index of every {@link #INDEX_INTERVAL}th record. For an
 * existing file, both are unverified until it has been scanned.
 */
final class Segment {

    private static final Pattern NAME = Pattern.compile("([0-9]{19})\\.results");
    private static final int INDEX_INTERVAL = 64;
    private static final int CHUNK_BYTES = 256 << 10;

    private final Path file;
    private final long firstSequence;
    private final LongArrayList offsets = new LongArrayList();
    private long lastSequence;
    private long sizeBytes;
    private boolean isSurveyed;
    /** Open while the file is being written. */
    private @Nullable FileChannel channel;
    /** Opened on the first read. */
    private @Nullable FileChannel reading;

    private Segment(Path file, long firstSequence, long lastSequence) {
        this.file = file;
        this.firstSequence = firstSequence;
        this.lastSequence = lastSequence;
    }

    static Segment create(Path directory, long firstSequence) throws IOException {
        Path file = directory.resolve(String.format(Locale.ROOT, "%019d.results", firstSequence));
        Segment segment = new Segment(file, firstSequence, firstSequence - 1);
        Files.deleteIfExists(file);
        segment.channel = FileChannel.open(file, CREATE_NEW, READ, WRITE);
        segment.isSurveyed = true;
        return segment;
    }

    /** Returns the sequence in a file's name, or -1 if it is not a result file. */
    static long firstSequence(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        return name.matches() ? Long.parseLong(name.group(1)) : -1;
    }

    /** Refers to an existing file that should end at {@code lastSequence}, without reading it. */
    static Segment found(Path file, long lastSequence) throws IOException {
        Segment segment = new Segment(file, firstSequence(file), lastSequence);
        segment.sizeBytes = Files.size(file);
        return segment;
    }

    /** Opens an existing file for appending, and truncates anything after its last valid record. */
    static Segment resume(Path file) throws IOException {
        return resume(file, Long.MAX_VALUE);
    }

    /** Like {@link #resume(Path)}, and also truncates the records after {@code throughSequence}. */
    static Segment resume(Path file, long throughSequence) throws IOException {
        Segment segment = new Segment(file, firstSequence(file), firstSequence(file) - 1);
        segment.channel = FileChannel.open(file, READ, WRITE);
        try {
            segment.survey(segment.channel, throughSequence);
            segment.channel.truncate(segment.sizeBytes);
            segment.channel.position(segment.sizeBytes);
            return segment;
        } catch (IOException | RuntimeException | Error e) {
            segment.abandon();
            throw e;
        }
    }

    /** Writes records that {@link #onAppended} has already counted. */
    void write(ByteBuffer records, Sealer sealer) throws IOException {
        FileChannel open = channel;
        if (open == null) {
            throw new IllegalStateException("result file is sealed: file=" + file);
        }
        int bytes = records.remaining();
        while (records.hasRemaining()) {
            open.write(records);
        }
        sealer.onWritten(open, bytes);
    }

    /** Counts a record that is about to be written. */
    void onAppended(long sequence, int recordBytes) {
        if ((sequence - firstSequence) % INDEX_INTERVAL == 0) {
            offsets.addLong(sizeBytes);
        }
        lastSequence = sequence;
        sizeBytes += recordBytes;
    }

    /** Ends writing, and has the file fsynced and closed. */
    void seal(Sealer sealer) {
        if (channel != null) {
            sealer.seal(channel);
            channel = null;
        }
    }

    /**
     * Passes records to the reader, from a sequence in this file on, until it returns false.
     *
     * @param chunk a buffer from {@link #newChunk}
     * @throws IOException if the file cannot be read, or is damaged before the reader stops
     */
    void read(long from, ByteBuffer chunk, Predicate<byte[]> reader) throws IOException {
        if (reading == null) {
            reading = FileChannel.open(file, READ);
        }
        FileChannel in = reading;
        if (!isSurveyed) {
            long expected = lastSequence;
            survey(in, Long.MAX_VALUE);
            if (lastSequence != expected) {
                throw new IOException("damaged result file: file=" + file + ", lastSequence=" + lastSequence
                        + ", expected=" + expected);
            }
        }
        int slot = (int) ((from - firstSequence) / INDEX_INTERVAL);
        long sequence = firstSequence + (long) slot * INDEX_INTERVAL;
        Predicate<byte[]> fromOn = record -> ResultCodec.sequence(record) < from || reader.test(record);
        if (!scan(in, chunk, offsets.getLong(slot), sequence, sizeBytes, fromOn)) {
            throw new IOException("damaged result file: file=" + file + ", from=" + from);
        }
    }

    static ByteBuffer newChunk() {
        return ByteBuffer.allocateDirect(CHUNK_BYTES);
    }

    private void survey(FileChannel in, long throughSequence) throws IOException {
        offsets.clear();
        lastSequence = firstSequence - 1;
        sizeBytes = 0;
        scan(in, newChunk(), 0, firstSequence, in.size(), record -> {
            onAppended(lastSequence + 1, record.length);
            return lastSequence < throughSequence;
        });
        isSurveyed = true;
    }

    /** Reads consecutive records from a file offset, and returns false if it meets an invalid one. */
    static boolean scan(
            FileChannel in, ByteBuffer buffer, long from, long firstSequence, long end, Predicate<byte[]> reader)
            throws IOException {
        ByteBuffer chunk = buffer.clear().limit(0);
        long at = from; // the file offset of the chunk's position
        long sequence = firstSequence;
        while (at < end) {
            if (chunk.remaining() < ResultCodec.PREFIX_BYTES) {
                chunk = load(in, at, end, chunk, CHUNK_BYTES);
            }
            if (chunk.remaining() < ResultCodec.PREFIX_BYTES) {
                return false;
            }
            long recordBytes = ResultCodec.sizeBytes(chunk, chunk.position());
            if (recordBytes < ResultCodec.PREFIX_BYTES || recordBytes > end - at) {
                return false;
            }
            if (chunk.remaining() < recordBytes) {
                chunk = load(in, at, end, chunk, (int) Math.max(CHUNK_BYTES, recordBytes));
                if (chunk.remaining() < recordBytes) {
                    return false;
                }
            }
            byte[] record = new byte[(int) recordBytes];
            chunk.get(record);
            if (!ResultCodec.isWhole(record) || ResultCodec.sequence(record) != sequence) {
                return false;
            }
            at += recordBytes;
            sequence++;
            if (!reader.test(record)) {
                return true;
            }
        }
        return true;
    }

    /**
     * Reads the file from {@code at} up to {@code end} into {@code reused}, or into a new buffer if {@code reused} is
     * smaller than {@code bytes}.
     */
    static ByteBuffer load(FileChannel in, long at, long end, ByteBuffer reused, int bytes) throws IOException {
        ByteBuffer chunk = reused.capacity() < bytes ? ByteBuffer.allocate(bytes) : reused;
        chunk.clear().limit((int) Math.min(chunk.capacity(), end - at));
        while (chunk.hasRemaining() && in.read(chunk, at + chunk.position()) >= 0) {
            // read until the chunk is full or the file ends
        }
        return chunk.flip();
    }

    /** Closes the file, ignoring errors. */
    void abandon() {
        CloseHelper.quietCloseAll(channel, reading);
        channel = null;
        reading = null;
    }

    void delete() throws IOException {
        abandon();
        Files.deleteIfExists(file);
    }

    Path file() {
        return file;
    }

    long firstSequence() {
        return firstSequence;
    }

    long lastSequence() {
        return lastSequence;
    }

    long results() {
        return lastSequence - firstSequence + 1;
    }

    long sizeBytes() {
        return sizeBytes;
    }
}
