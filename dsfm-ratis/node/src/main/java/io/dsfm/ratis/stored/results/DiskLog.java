package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result records on disk: a contiguous series of segment files, of which the oldest are deleted as new ones are
 * added.
 *
 * <p>Threading: one thread. The {@link Sealer}'s thread fsyncs the files.
 *
 * <p>Failure: any read or write error is an {@link IOException} that names the file. The caller must then discard the
 * affected data.
 */
final class DiskLog {

    private static final int BUFFER_BYTES = 256 << 10;

    private final Path directory;
    private final StoreLimits limits;
    private final Sealer sealer;
    private final Deque<Segment> segments = new ArrayDeque<>();
    /** Unwritten records, which the newest segment already counts. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    private final ByteBuffer chunk = Segment.newChunk();

    /** The most log time that a segment may span, and the time at which the newest one starts. */
    long spanNanos = Long.MAX_VALUE;

    private long startedNanos;

    private DiskLog(Path directory, StoreLimits limits, Sealer sealer) {
        this.directory = directory;
        this.limits = limits;
        this.sealer = sealer;
    }

    /** Opens the results in a directory, creating it if it is missing. */
    static DiskLog open(Path directory, StoreLimits limits, Sealer sealer) throws IOException {
        Files.createDirectories(directory);
        DiskLog log = new DiskLog(directory, limits, sealer);
        List<Path> files = files(directory);
        if (!files.isEmpty()) {
            log.load(files);
        }
        return log;
    }

    /** Lists the result files, oldest first. */
    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return files.filter(file -> Segment.firstSequence(file) > 0)
                    .sorted(Comparator.comparingLong(Segment::firstSequence))
                    .toList();
        }
    }

    /**
     * Loads existing files. Only the newest is scanned now, since it may end in a torn write. The others are scanned on
     * first read.
     */
    private void load(List<Path> files) throws IOException {
        Segment newest = Segment.resume(files.get(files.size() - 1));
        segments.add(newest);
        for (int i = files.size() - 2; i >= 0; i--) {
            segments.addFirst(Segment.found(files.get(i), first() - 1));
        }
        if (newest.results() == 0) { // it has no complete record, so continue writing the previous file
            segments.removeLast().delete();
            if (!segments.isEmpty()) {
                segments.add(Segment.resume(segments.removeLast().file()));
            }
        }
    }

    private boolean exceedsLimits() {
        return segments.stream().mapToLong(Segment::sizeBytes).sum() > limits.diskBytes()
                || last() - first() + 1 > limits.diskResults();
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns the oldest sequence. The log must not be empty. */
    long first() {
        return segments.getFirst().firstSequence();
    }

    long lastOfFirstFile() {
        return segments.getFirst().lastSequence();
    }

    /** Returns the newest sequence. The log must not be empty. */
    long last() {
        return segments.getLast().lastSequence();
    }

    /** Appends the record with the next sequence, which is in the first {@code length} bytes of the array. */
    void append(byte[] record, int length) throws IOException {
        long sequence = ResultCodec.sequence(record);
        Segment newest = segments.peekLast();
        boolean isFull = newest == null
                || newest.sizeBytes() + length > limits.segmentBytes() && newest.results() > 0
                || newest.results() >= limits.segmentResults();
        if (isFull || ResultCodec.timestampNanos(record) - startedNanos > spanNanos) {
            startedNanos = ResultCodec.timestampNanos(record);
            newest = startSegment(sequence);
        }
        newest.onAppended(sequence, length);

        if (buffer.remaining() < length) {
            flush();
        }
        if (buffer.remaining() < length) {
            newest.write(ByteBuffer.wrap(record, 0, length), sealer);
        } else {
            buffer.put(record, 0, length);
        }
    }

    private Segment startSegment(long sequence) throws IOException {
        flush();
        sealer.check();
        segments.forEach(segment -> segment.seal(sealer));
        segments.add(Segment.create(directory, sequence));
        while (segments.size() > 1 && exceedsLimits()) {
            segments.removeFirst().delete();
        }
        return segments.getLast();
    }

    /** Writes buffered records to the operating system, so that they survive a process crash. */
    void flush() throws IOException {
        if (buffer.position() > 0) {
            segments.getLast().write(buffer.flip(), sealer);
            buffer.clear();
        }
    }

    /**
     * Passes records to the reader, from a stored sequence to at most the end of its file, until the reader returns
     * false.
     */
    void read(long from, Predicate<byte[]> reader) throws IOException {
        flush();
        for (Segment segment : segments) {
            if (from <= segment.lastSequence()) {
                segment.read(from, chunk, reader);
                return;
            }
        }
    }

    /** Deletes the file that contains this sequence, and all older files. */
    void dropThrough(long sequence) throws IOException {
        while (!segments.isEmpty() && segments.getFirst().firstSequence() <= sequence) {
            if (segments.size() == 1) {
                buffer.clear();
            }
            segments.removeFirst().delete();
        }
    }

    /** Removes the records after {@code sequence}. */
    void truncate(long sequence) throws IOException {
        flush();
        segments.forEach(segment -> segment.seal(sealer)); // the sealer may be using the open file
        while (!isEmpty() && segments.getLast().firstSequence() > sequence) {
            segments.removeLast().delete();
        }
        if (!isEmpty()) {
            Segment cut = segments.removeLast();
            cut.abandon();
            segments.add(Segment.resume(cut.file(), sequence));
            DurableFile.force(cut.file());
            if (last() != sequence) {
                clear(); // the file was damaged
            }
        }
    }

    void clear() throws IOException {
        buffer.clear();
        while (!segments.isEmpty()) {
            segments.removeLast().delete(); // newest first, so that an interruption leaves no gap
        }
        for (Path file : files(directory)) {
            Files.delete(file);
        }
    }

    /** Closes the files without flushing. */
    void abandon() {
        segments.forEach(Segment::abandon);
        sealer.abandon();
    }

    /** Flushes, fsyncs and closes the files. */
    void close() throws IOException {
        flush();
        segments.forEach(segment -> segment.seal(sealer));
        segments.forEach(Segment::abandon);
        sealer.close();
    }
}
