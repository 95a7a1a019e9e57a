package io.dsfm.ratis.stored.results;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.FileCopy;
import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One file of consecutive results in {@linkplain Frame frames}, named after its first sequence.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: the file's first {@code sizeBytes} bytes are the results {@code firstSequence} to
 * {@code lastSequence}. {@code offsets} and {@code sequences} are a sparse index of where frames start. For an existing
 * file, all this is unverified until it has been scanned.
 */
final class Segment {

    private static final Pattern NAME = Pattern.compile("([0-9]{19})\\.results");
    private static final int INDEX_INTERVAL_BYTES = 8 << 10;
    private static final int REWRITTEN_BYTES = 64 << 10;

    private final Path file;
    private final long firstSequence;
    private final LongArrayList offsets = new LongArrayList();
    private final LongArrayList sequences = new LongArrayList();
    private long lastSequence;
    private long sizeBytes;
    private boolean isSurveyed;
    /** Whether the file has more than the results through {@code lastSequence}, or none at all. */
    private boolean isDamaged;
    /** Where the frames end that have reached the operating system. */
    private long writtenBytes;

    private long writtenSequence;
    /** Whether a write or an fsync has failed. The page cache may then have data that the disk will never get. */
    private volatile boolean isSuspect;
    /** Whether it was an fsync, after which the file's blocks cannot be trusted either. */
    private volatile boolean hasSyncFailed;

    private final Runnable onSyncFailed = this::distrust;
    /** Open while the file is being written. */
    private @Nullable FileChannel channel;
    /** Opened on the first read. */
    private @Nullable FileChannel reading;

    private Segment(Path file, long firstSequence, long lastSequence) {
        this.file = file;
        this.firstSequence = firstSequence;
        this.lastSequence = lastSequence;
        this.writtenSequence = lastSequence;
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

    /** Opens an existing file for appending, and truncates anything after its last valid frame. */
    static Segment resume(Path file) throws IOException {
        return resume(file, Long.MAX_VALUE);
    }

    /** Like {@link #resume(Path)}, and also truncates the results after {@code throughSequence}. */
    static Segment resume(Path file, long throughSequence) throws IOException {
        Segment segment = new Segment(file, firstSequence(file), firstSequence(file) - 1);
        segment.channel = FileChannel.open(file, READ, WRITE);
        try {
            segment.survey(segment.channel, throughSequence);
            segment.channel.truncate(segment.sizeBytes);
            segment.channel.position(segment.sizeBytes);
            segment.onAllWritten();
            return segment;
        } catch (IOException | RuntimeException | Error e) {
            segment.abandon();
            throw e;
        }
    }

    /** Writes all the frames that {@link #onAppended} has counted since the last call. */
    void write(ByteBuffer frames, Sealer sealer) throws IOException {
        FileChannel open = channel;
        if (open == null) {
            throw new IllegalStateException("result file is sealed: file=" + file);
        }
        int bytes = frames.remaining();
        while (frames.hasRemaining()) {
            open.write(frames);
        }
        onAllWritten();
        sealer.onWritten(open, bytes, onSyncFailed);
    }

    private void onAllWritten() {
        writtenBytes = sizeBytes;
        writtenSequence = lastSequence;
    }

    boolean isWritable() {
        return channel != null;
    }

    /** Ends writing after a failure, and forgets the frames that may not be in the file. */
    void onWriteFailed() {
        if (channel == null) {
            return;
        }
        abandon();
        isSuspect = true;
        sizeBytes = writtenBytes;
        lastSequence = writtenSequence;
        while (!offsets.isEmpty() && offsets.getLong(offsets.size() - 1) >= sizeBytes) {
            offsets.removeAt(offsets.size() - 1);
            sequences.removeAt(sequences.size() - 1);
        }
    }

    /** Has the file {@linkplain #rewriteIfSuspect written again}, after a failed fsync. Any thread. */
    void distrust() {
        hasSyncFailed = true;
        isSuspect = true;
    }

    /** Writes the same bytes again, since a second fsync alone would report success without writing them. Only a failed fsync makes it need free space. */
    void rewriteIfSuspect() throws IOException {
        if (!isSuspect || isDamaged) {
            return;
        }
        try {
            rewrite();
        } catch (NoSuchFileException e) {
            // The check below finds it.
        } catch (IOException e) {
            if (DiskFault.isEnvironmental(e)) {
                throw e;
            }
            isDamaged = true; // its blocks may be bad, so its results move to a new file
            return;
        }
        check();
        isSuspect = false;
    }

    private void rewrite() throws IOException {
        if (hasSyncFailed) {
            try (FileChannel open = FileChannel.open(file, WRITE)) {
                open.truncate(sizeBytes);
            }
            FileCopy.rewrite(file);
        } else {
            rewriteInPlace();
        }
        hasSyncFailed = false;
    }

    private void rewriteInPlace() throws IOException {
        try (FileChannel open = FileChannel.open(file, READ, WRITE)) {
            open.truncate(sizeBytes);
            for (long at = 0; at < sizeBytes; at += REWRITTEN_BYTES) {
                ByteBuffer chunk = Reread.range(open, at, REWRITTEN_BYTES);
                while (chunk.hasRemaining()) {
                    open.write(chunk, at + chunk.position());
                }
            }
            hasSyncFailed = true; // unless this one succeeds
            open.force(true);
        }
    }

    /** Scans a file that is no longer written. It may turn out to end early, or to be {@linkplain #isDamaged damaged}. */
    void check() throws IOException {
        long expected = lastSequence;
        abandon();
        try (FileChannel in = FileChannel.open(file, READ)) {
            survey(in, Long.MAX_VALUE);
            isDamaged = sizeBytes != in.size() || lastSequence > expected || results() == 0;
        } catch (NoSuchFileException e) {
            isDamaged = true;
            lastSequence = firstSequence - 1;
        } catch (FileSystemException e) {
            throw e; // a file that cannot be opened is not necessarily damaged
        } catch (IOException e) {
            isDamaged = true;
        }
        lastSequence = Math.min(lastSequence, expected);
        isSurveyed = true;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    boolean isSurveyed() {
        return isSurveyed;
    }

    boolean has(long sequence) {
        return firstSequence <= sequence && sequence <= lastSequence;
    }

    ResultFile describe() {
        return new ResultFile(file, firstSequence, lastSequence, sizeBytes);
    }

    /** Counts a frame that is about to be written, and ends with this sequence. */
    void onAppended(long sequence, int frameBytes) {
        if (offsets.isEmpty() || sizeBytes - offsets.getLong(offsets.size() - 1) >= INDEX_INTERVAL_BYTES) {
            offsets.addLong(sizeBytes);
            sequences.addLong(lastSequence + 1);
        }
        lastSequence = sequence;
        sizeBytes += frameBytes;
    }

    /** Ends writing, and has the file fsynced and closed. */
    void seal(Sealer sealer) {
        if (channel != null) {
            sealer.seal(channel, onSyncFailed);
            channel = null;
        }
    }

    /**
     * Passes records to the reader, from a sequence in this file on, until it returns false. The file must have been surveyed.
     *
     * @param chunk a buffer from {@link FrameCursor#newChunk}
     * @throws IOException if the file cannot be read, or is damaged before the reader stops
     */
    void read(long from, ByteBuffer chunk, Predicate<byte[]> reader) throws IOException {
        if (reading == null) {
            reading = FileChannel.open(file, READ);
        }
        FileChannel in = reading;
        int found = Collections.binarySearch(sequences, from);
        int slot = found >= 0 ? found : -found - 2;
        FrameCursor frames = new FrameCursor(in, chunk, offsets.getLong(slot), sequences.getLong(slot), sizeBytes);
        while (frames.next()) {
            if (!frames.read(from, reader)) {
                return;
            }
        }
        if (!frames.isAtEnd()) {
            throw new IOException("damaged result file: file=" + file + ", from=" + from);
        }
    }

    /** Indexes the valid frames. If a block continues after {@code throughSequence}, it is shortened in the file. */
    private void survey(FileChannel in, long throughSequence) throws IOException {
        offsets.clear();
        sequences.clear();
        lastSequence = firstSequence - 1;
        sizeBytes = 0;
        FrameCursor frames = FrameCursor.of(in, firstSequence);
        while (lastSequence < throughSequence && frames.next()) {
            if (frames.lastSequence() <= throughSequence) {
                onAppended(frames.lastSequence(), frames.frameBytes());
            } else {
                // In place and before the truncation, so that a crash does not lose the block's earlier results.
                ByteBuffer block = frames.block().cutAfter(throughSequence);
                while (block.hasRemaining()) {
                    in.write(block, sizeBytes + block.position());
                }
                in.force(false);
                onAppended(throughSequence, block.limit());
            }
        }
        isSurveyed = true;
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
