package io.dsfm.ratis.raft.segment;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.SegmentSurvey.TornWrite;
import io.dsfm.ratis.raft.segment.TailScan.Tail;
import io.dsfm.ratis.support.disk.Reread;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * One log segment, held open so that it stays readable if a running node renames or deletes it.
 *
 * <p>Threading: one thread.
 */
public final class SegmentFile implements Closeable {

    /** The end index of a segment to which a node may still append. */
    public static final long OPEN_END = Long.MAX_VALUE;

    /** The log is fsynced at least every this many entries, which limits the extent of a torn write. */
    public static final int UNSYNCED_ENTRIES_MAX = 128;

    private final SegmentName name;
    private final FileChannel channel;

    /** Opens a segment. Throws {@code NoSuchFileException} if the node renamed or deleted it after it was listed. */
    public SegmentFile(SegmentName name) throws IOException {
        this.name = name;
        this.channel = FileChannel.open(name.path(), StandardOpenOption.READ);
    }

    @FunctionalInterface
    public interface EntryReader {
        /** Called for each entry; returns false to stop reading. */
        boolean onEntry(StoredEntry entry) throws IOException, DamagedDataException;
    }

    /**
     * Reads all entries in order.
     *
     * @return where reading ended
     * @throws DamagedSegmentException if an entry is damaged, or its index is not the next one
     */
    public SegmentEnd read(EntryReader reader) throws IOException, DamagedDataException, DamagedSegmentException {
        RecordReader records = new RecordReader(name.path(), channel, name.isOpen());
        long next = name.firstIndex();
        if (records.hasHeader()) {
            for (StoredEntry entry = records.next(); entry != null; entry = records.next()) {
                requireNext(next, entry, records);
                next++;
                if (!reader.onEntry(entry)) {
                    return new SegmentEnd(next - 1, "", true);
                }
                if (entry.index() == name.endIndex()) { // ignore any bytes after the last entry
                    return new SegmentEnd(name.endIndex(), "", false);
                }
            }
        }
        if (!name.isOpen()) {
            throw new DamagedSegmentException(
                    name.path(), "entries " + next + " to " + name.endIndex() + " are missing at its end");
        }
        return new SegmentEnd(next - 1, records.torn(), false);
    }

    /**
     * Reads the segment that was open when a node stopped or crashed.
     *
     * @return the torn write after the last complete entry; empty if there is none or the reader returned false
     * @throws DamagedSegmentException if a completely written entry is damaged or out of sequence
     */
    Optional<TornWrite> readAfterCrash(EntryReader reader)
            throws IOException, DamagedDataException, DamagedSegmentException {
        RecordReader records = new RecordReader(name.path(), channel, false);
        if (!records.hasHeader()) {
            return Optional.empty();
        }
        long next = name.firstIndex();
        DamagedSegmentException damage = null;
        while (true) {
            StoredEntry entry;
            try {
                entry = records.next();
            } catch (DamagedSegmentException e) {
                damage = e; // thrown below, unless it turns out to be a torn write
                break;
            }
            if (entry == null) {
                break;
            }
            requireNext(next, entry, records);
            if (!reader.onEntry(entry)) {
                return Optional.empty();
            }
            next++;
        }
        Scanned scan = scanTail(records.position(), next);
        Tail tail = scan.tail();
        if (tail == Tail.CORRUPT || tail == Tail.CLEAN && damage != null) {
            throw damage != null
                    ? damage
                    : new DamagedSegmentException(name.path(), "the last record is corrupt" + records.where());
        }
        return tail == Tail.CLEAN
                ? Optional.empty()
                : Optional.of(new TornWrite(
                        name.path(), records.position(), next, scan.lastIndex(), tail == Tail.OUT_OF_ORDER));
    }

    private record Scanned(Tail tail, long lastIndex) {}

    private Scanned scanTail(long position, long nextIndex) throws IOException {
        return Reread.confirmed(() -> {
            TailScan scan = new TailScan(new FileWindow(channel), position, nextIndex);
            return new Scanned(scan.classify(), scan.lastIndex());
        });
    }

    /** Returns the position of an entry's intact record, which may follow damage; or -1. */
    public long search(long term, long index) throws IOException {
        return Reread.confirmed(
                () -> new TailScan(new FileWindow(channel), RecordReader.HEADER.length(), index).search(term));
    }

    private void requireNext(long next, StoredEntry entry, RecordReader records) throws DamagedSegmentException {
        if (entry.index() != next) {
            throw new DamagedSegmentException(
                    name.path(), "found entry " + entry.index() + " instead of entry " + next + records.where());
        }
    }

    /**
     * Where reading a segment ended.
     *
     * @param lastIndex the last entry read; one below the segment's first index if there was none
     * @param torn describes a torn write at the end; empty if there is none
     * @param wasStopped whether the reader returned false
     */
    public record SegmentEnd(long lastIndex, String torn, boolean wasStopped) {}

    SegmentName name() {
        return name;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
