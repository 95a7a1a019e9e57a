package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.support.disk.FileCopy;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The results on disk: a series of segment files, of which the oldest are deleted as new ones are added. Each file has consecutive
 * results, so a {@link Gap} is always between files.
 *
 * <p>With {@link ResultFormat#BLOCKS}, results are packed into blocks, except large ones and the first of each file.
 * That record gives the file's age.
 *
 * <p>Threading: one thread. The {@link Sealer}'s thread fsyncs the files.
 *
 * <p>Failure: after an {@link IOException} from a write, the caller must call {@link #onFailed}, and append nothing until
 * {@link #recover} has succeeded.
 */
final class DiskLog {

    private static final Logger LOG = LoggerFactory.getLogger(DiskLog.class);
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long NONE = Long.MAX_VALUE;

    // Subdirectories for files that are not part of the log yet.
    private static final String REFILL = "refill";
    private static final String SALVAGE = "salvage";

    private final Path directory;
    private final ResultFormat format;
    private final StoreLimits limits;
    private final Sealer sealer;
    private final SetAside setAside;
    private final Deque<Segment> segments = new ArrayDeque<>();
    /** The newest results, which no segment counts yet. */
    private final BlockWriter block = new BlockWriter();
    /** Unwritten frames, which the newest segment already counts. */
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    private final ByteBuffer chunk = FrameCursor.newChunk();

    /** The most log time that a segment may span, and the time at which the newest one starts. */
    long spanNanos = Long.MAX_VALUE;

    private long startedNanos;
    /** The start of a gap before the first file, or {@link #NONE}. */
    private long missingFrom = NONE;

    private int repairs;

    private DiskLog(Path directory, ResultFormat format, StoreLimits limits, Sealer sealer, SetAside setAside) {
        this.directory = directory;
        this.format = format;
        this.limits = limits;
        this.sealer = sealer;
        this.setAside = setAside;
    }

    /** Opens the results in a directory, creating it if it is missing. */
    static DiskLog open(Path directory, ResultFormat format, StoreLimits limits, Sealer sealer, SetAside setAside)
            throws IOException {
        Files.createDirectories(directory);
        FileTree.delete(directory.resolve(REFILL));
        FileTree.delete(directory.resolve(SALVAGE));
        Files.deleteIfExists(directory.resolve(FileCopy.TEMPORARY));
        DiskLog log = new DiskLog(directory, format, limits, sealer, setAside);
        log.load(files(directory));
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
        for (int i = 0; i < files.size(); i++) {
            long next = i + 1 < files.size() ? Segment.firstSequence(files.get(i + 1)) : Long.MAX_VALUE;
            segments.add(Segment.found(files.get(i), next - 1));
        }
        while (!isEmpty()) {
            Segment newest = segments.getLast();
            if (isDamagedBeforeEnd(newest.file())) {
                newest.check();
                repair(newest);
                return;
            }
            segments.add(Segment.resume(segments.removeLast().file()));
            if (segments.getLast().results() > 0) {
                return;
            }
            segments.removeLast().delete(); // continue writing the previous file
        }
    }

    private static boolean isDamagedBeforeEnd(Path file) throws IOException {
        try {
            return ResultsEnd.of(file).rest() == ResultsEnd.Rest.RECORDS;
        } catch (FileSystemException e) {
            throw e; // a file that cannot be opened is not necessarily damaged
        } catch (IOException e) {
            return true;
        }
    }

    private boolean exceedsLimits() {
        return segments.stream().mapToLong(Segment::sizeBytes).sum() > limits.diskBytes()
                || last() - segments.getFirst().firstSequence() + 1 > limits.diskResults();
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Returns the oldest sequence, which may be in a gap; {@link Long#MAX_VALUE} if there is none. */
    long first() {
        return isEmpty()
                ? missingFrom
                : Math.min(missingFrom, segments.getFirst().firstSequence());
    }

    /** Returns the lowest stored sequence from this one on, or {@link Long#MAX_VALUE}. */
    long nextStored(long sequence) {
        for (Segment segment : segments) {
            long last = segment == segments.getLast() ? last() : segment.lastSequence();
            if (sequence <= last && segment.firstSequence() <= last) {
                return Math.max(sequence, segment.firstSequence());
            }
        }
        return Long.MAX_VALUE;
    }

    /** Lists the gaps that are known so far, including one at the end if the log should reach {@code lastSequence}. */
    List<Gap> gaps(long lastSequence) {
        List<Gap> gaps = new ArrayList<>();
        long next = first();
        for (Segment segment : segments) {
            if (next < segment.firstSequence()) {
                gaps.add(new Gap(next, segment.firstSequence() - 1));
            }
            next = segment.lastSequence() + 1;
        }
        next = isEmpty() ? next : last() + 1;
        if (next <= lastSequence) {
            gaps.add(new Gap(next, lastSequence));
        }
        return gaps;
    }

    /** Counts the results from this sequence to the first file as a gap. */
    void expectFrom(long sequence) {
        missingFrom = Math.min(missingFrom, sequence);
    }

    /** A gap before the first file then only means that the log starts later. */
    void onLost(Gap gap) {
        if (gap.first() == missingFrom) {
            missingFrom = NONE;
        }
    }

    /** Describes the files. Call {@link #flush} first. */
    List<ResultFile> describe() {
        return segments.stream().map(Segment::describe).toList();
    }

    /** Returns the number of damaged files that have been replaced. */
    int repairs() {
        return repairs;
    }

    long modifiedNanosOfFirstFile() {
        return isEmpty() ? Long.MAX_VALUE : segments.getFirst().file().toFile().lastModified() * 1_000_000;
    }

    long lastOfFirstFile() {
        return segments.size() == 1 ? last() : segments.getFirst().lastSequence();
    }

    /** Returns the newest sequence. The log must not be empty. */
    long last() {
        return segments.getLast().lastSequence() + block.results();
    }

    /** Appends a record with a higher sequence than the last, which is in the first {@code length} bytes of the array. */
    void append(byte[] record, int length) throws IOException {
        long sequence = ResultCodec.sequence(record);
        boolean isFirst = needsSegment(sequence, ResultCodec.timestampNanos(record), length);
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
            if (needsSegment(run.sequenceAt(position), run.timestampNanos(), 0)) {
                byte[] record = OutcomeCodec.encode(run.at(position));
                append(record, record.length);
            } else {
                openBlock().add(run, position);
            }
        }
    }

    private boolean needsSegment(long sequence, long timestampNanos, int addedBytes) {
        Segment newest = segments.peekLast();
        return newest == null
                || !newest.isWritable()
                || sequence != newest.lastSequence() + block.results() + 1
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
            makeRoom(block.sizeBytes()); // first, so that a failure leaves the block as it is
            long lastSequence = last();
            appendFrame(block.finish(segments.getLast().lastSequence() + 1), lastSequence);
        }
    }

    private void makeRoom(int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            writeBuffer();
        }
    }

    private void appendFrame(ByteBuffer frame, long lastSequence) throws IOException {
        makeRoom(frame.remaining());
        segments.getLast().onAppended(lastSequence, frame.remaining());
        if (buffer.remaining() < frame.remaining()) {
            segments.getLast().write(frame, sealer);
        } else {
            buffer.put(frame);
        }
    }

    private void startSegment(long sequence) throws IOException {
        flush();
        segments.forEach(segment -> segment.seal(sealer));
        segments.add(Segment.create(directory, sequence));
        while (segments.size() > 1 && exceedsLimits()) {
            missingFrom = NONE;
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
            segments.getLast().write(buffer.duplicate().flip(), sealer);
            buffer.clear();
        }
    }

    /** Throws if an fsync has failed in the background. */
    void requireSynced() throws IOException {
        sealer.check();
    }

    /** Treats the newest files as if their fsync had failed. */
    void distrustNewest(int files) {
        segments.stream().skip(Math.max(0, segments.size() - files)).forEach(Segment::distrust);
    }

    /** Ends writing to the newest file, and returns the records that are not in it. They are no longer part of the log. */
    List<byte[]> onFailed() {
        List<byte[]> unwritten = new ArrayList<>();
        ByteBuffer frames = ByteBuffer.allocate(buffer.position()).put(buffer.flip());
        buffer.clear();
        for (int at = 0; at < frames.limit(); at += (int) Frame.sizeBytes(frames, at)) {
            unwritten.addAll(Frame.records(frames, at));
        }
        if (block.results() > 0) {
            unwritten.addAll(Frame.records(block.finish(segments.getLast().lastSequence() + 1), 0));
        }
        if (!isEmpty() && segments.getLast().isWritable()) {
            segments.getLast().onWriteFailed();
            if (segments.getLast().results() == 0) {
                var unused = segments.removeLast().file().toFile().delete(); // an empty file does no harm
            }
        }
        return unwritten;
    }

    /** Rewrites the files that may not be on the disk, and repairs the damaged ones. */
    void recover() throws IOException {
        for (Segment segment : List.copyOf(segments)) {
            segment.rewriteIfSuspect();
            if (segment.isDamaged()) {
                repair(segment);
            }
        }
    }

    /**
     * Passes records to the reader, from a sequence to at most the end of its file, until the reader returns false. It gets none if
     * that result is not stored.
     */
    void read(long from, Predicate<byte[]> reader) throws IOException {
        flush();
        Segment segment = find(from);
        if (segment == null) {
            return;
        }
        if (!segment.isSurveyed()) {
            segment.check();
        }
        if (segment.isDamaged()) {
            throw new IOException("damaged result file: file=" + segment.file());
        }
        if (segment.has(from)) {
            segment.read(from, chunk, reader);
        }
    }

    /** Returns the last file that starts at or before this sequence, or null. */
    private @Nullable Segment find(long sequence) {
        Segment found = null;
        for (Segment segment : segments) {
            found = segment.firstSequence() <= sequence ? segment : found;
        }
        return found;
    }

    /** Scans the file that should have this sequence, and repairs it if it is damaged. */
    void check(long sequence) throws IOException {
        flush();
        Segment segment = find(sequence);
        if (segment != null) {
            segment.seal(sealer);
            segment.check();
            if (segment.isDamaged()) {
                repair(segment);
            }
        }
    }

    /** Replaces a damaged file with files of its intact results. */
    private void repair(Segment damaged) throws IOException {
        long first = damaged.firstSequence();
        long next = segments.stream()
                .mapToLong(Segment::firstSequence)
                .filter(each -> each > first)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        boolean exists = Files.exists(damaged.file());
        DiskLog intact = stage(SALVAGE);
        try {
            if (exists) {
                Salvage.copy(damaged.file(), next - 1, intact);
            }
            intact.close();
            // The first file needs the damaged one's name. It goes last, so that an interruption loses nothing.
            moveIn(intact, first + 1);
            if (exists) {
                setAside.keepCopy(damaged.file());
            }
            if (intact.isEmpty()) {
                Files.deleteIfExists(damaged.file());
            }
            if (damaged == segments.getFirst()) {
                expectFrom(first);
            }
            segments.remove(damaged);
            damaged.abandon();
            moveIn(intact, first);
        } finally {
            intact.erase();
        }
        repairs++;
        LOG.warn(
                "a result file is {}, keeping all intact results: file={}",
                exists ? "damaged" : "missing",
                damaged.file());
    }

    /** Returns an empty log for results that {@link #adopt} may add to this one. The caller must {@link #erase} it. */
    DiskLog stageRefill() throws IOException {
        return stage(REFILL);
    }

    private DiskLog stage(String name) throws IOException {
        FileTree.delete(directory.resolve(name));
        DiskLog staged = open(directory.resolve(name), format, limits, Sealer.start(), setAside);
        staged.spanNanos = spanNanos;
        return staged;
    }

    /** Durably adds results that are all in one gap. */
    void adopt(DiskLog staged) throws IOException {
        staged.close();
        moveIn(staged, 0);
    }

    /** Takes over the files that start at or after a sequence, from a closed log. */
    private void moveIn(DiskLog staged, long fromSequence) throws IOException {
        flush();
        while (!staged.isEmpty() && staged.segments.getLast().firstSequence() >= fromSequence) {
            Segment moved = staged.segments.removeLast();
            if (!isEmpty() && segments.getLast().firstSequence() < moved.firstSequence()) {
                segments.getLast().seal(sealer);
            }
            Path file = directory.resolve(String.valueOf(moved.file().getFileName()));
            Files.move(moved.file(), file, StandardCopyOption.ATOMIC_MOVE);
            List<Segment> sorted = new ArrayList<>(segments);
            sorted.add(Segment.found(file, moved.lastSequence()));
            sorted.sort(Comparator.comparingLong(Segment::firstSequence));
            segments.clear();
            segments.addAll(sorted);
        }
        DurableFile.force(directory);
    }

    /** Deletes a staged log with its directory. */
    void erase() {
        abandon();
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            LOG.debug("cannot delete staged results, the next start will retry: {}", e.toString());
        }
    }

    void dropFirstFile() throws IOException {
        if (segments.size() == 1) {
            block.clear();
            buffer.clear();
        }
        missingFrom = NONE;
        segments.removeFirst().delete();
    }

    /** Removes the records after {@code sequence}. */
    void truncate(long sequence) throws IOException {
        flush();
        segments.forEach(segment -> segment.seal(sealer)); // the sealer may be using the open file
        while (!isEmpty() && segments.getLast().firstSequence() > sequence) {
            segments.removeLast().delete();
        }
        missingFrom = missingFrom > sequence ? NONE : missingFrom;
        if (!isEmpty()) {
            Segment cut = segments.removeLast();
            cut.abandon();
            segments.add(Segment.resume(cut.file(), sequence));
            DurableFile.force(cut.file());
            if (segments.getLast().results() == 0) {
                segments.removeLast().delete(); // the file was damaged
            }
        }
    }

    void clear() throws IOException {
        missingFrom = NONE;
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
