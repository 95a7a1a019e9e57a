package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.outcome.ResultRun;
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
 * The results on disk: a contiguous series of segment files, of which the oldest are deleted as new ones are added.
 *
 * <p>With {@link ResultFormat#BLOCKS}, results are packed into blocks, except large ones and the first of each file.
 * That record gives the file's age.
 *
 * <p>Threading: one thread. The {@link Sealer}'s thread fsyncs the files.
 *
 * <p>Failure: any read or write error is an {@link IOException} that names the file. The caller must then discard the
 * affected data.
 */
final class DiskLog {

    private static final int BUFFER_BYTES = 256 << 10;

    private final Path directory;
    private final ResultFormat format;
    private final StoreLimits limits;
    private final Sealer sealer;
    private final Deque<Segment> segments = new ArrayDeque<>();
    /** The newest results, which no segment counts yet. */
    private final BlockWriter block = new BlockWriter();
    /** Unwritten frames, which the newest segment already counts. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    private final ByteBuffer chunk = FrameCursor.newChunk();

    /** The most log time that a segment may span, and the time at which the newest one starts. */
    long spanNanos = Long.MAX_VALUE;

    private long startedNanos;

    private DiskLog(Path directory, ResultFormat format, StoreLimits limits, Sealer sealer) {
        this.directory = directory;
        this.format = format;
        this.limits = limits;
        this.sealer = sealer;
    }

    /** Opens the results in a directory, creating it if it is missing. */
    static DiskLog open(Path directory, ResultFormat format, StoreLimits limits, Sealer sealer) throws IOException {
        Files.createDirectories(directory);
        DiskLog log = new DiskLog(directory, format, limits, sealer);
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
        segments.add(Segment.resume(files.get(files.size() - 1)));
        for (int i = files.size() - 2; i >= 0; i--) {
            segments.addFirst(Segment.found(files.get(i), first() - 1));
        }
        while (!isEmpty() && segments.getLast().results() == 0) { // continue writing the previous file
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
        return segments.size() == 1 ? last() : segments.getFirst().lastSequence();
    }

    /** Returns the newest sequence. The log must not be empty. */
    long last() {
        return segments.getLast().lastSequence() + block.results();
    }

    /** Appends the record with the next sequence, which is in the first {@code length} bytes of the array. */
    void append(byte[] record, int length) throws IOException {
        long sequence = ResultCodec.sequence(record);
        boolean isFirst = needsSegment(ResultCodec.timestampNanos(record), length);
        if (isFirst) {
            startedNanos = ResultCodec.timestampNanos(record);
            startSegment(sequence);
        }
        if (format == ResultFormat.RECORDS || isFirst || length > BlockWriter.RECORD_BYTES_MAX) {
            finishBlock();
            appendFrame(ByteBuffer.wrap(record, 0, length), sequence);
        } else {
            openBlock().add(record);
        }
    }

    /** Appends the results with the next sequences, without encoding their records. Only for a log with blocks. */
    void append(ResultRun run) throws IOException {
        for (long position = run.firstPosition(); position <= run.lastPosition(); position++) {
            if (needsSegment(run.timestampNanos(), 0)) {
                byte[] record = OutcomeCodec.encode(run.at(position));
                append(record, record.length);
            } else {
                openBlock().add(run, position);
            }
        }
    }

    private boolean needsSegment(long timestampNanos, int addedBytes) {
        Segment newest = segments.peekLast();
        return newest == null
                || newest.sizeBytes() + block.sizeBytes() + addedBytes > limits.segmentBytes()
                || newest.results() + block.results() >= limits.segmentResults()
                || timestampNanos - startedNanos > spanNanos;
    }

    /** Returns a block with room for another result. */
    private BlockWriter openBlock() throws IOException {
        if (block.isFull()) {
            finishBlock();
        }
        return block;
    }

    private void finishBlock() throws IOException {
        if (block.results() > 0) {
            long lastSequence = last();
            appendFrame(block.finish(segments.getLast().lastSequence() + 1), lastSequence);
        }
    }

    private void appendFrame(ByteBuffer frame, long lastSequence) throws IOException {
        segments.getLast().onAppended(lastSequence, frame.remaining());
        if (buffer.remaining() < frame.remaining()) {
            writeBuffer();
        }
        if (buffer.remaining() < frame.remaining()) {
            segments.getLast().write(frame, sealer);
        } else {
            buffer.put(frame);
        }
    }

    private void startSegment(long sequence) throws IOException {
        flush();
        sealer.check();
        segments.forEach(segment -> segment.seal(sealer));
        segments.add(Segment.create(directory, sequence));
        while (segments.size() > 1 && exceedsLimits()) {
            segments.removeFirst().delete();
        }
    }

    /** Writes buffered results to the operating system, so that they survive a process crash. */
    void flush() throws IOException {
        finishBlock();
        writeBuffer();
    }

    private void writeBuffer() throws IOException {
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
                block.clear();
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
        block.clear();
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
