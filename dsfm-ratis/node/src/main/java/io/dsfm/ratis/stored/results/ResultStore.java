package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The results that a node retains: the newest in memory, and more on disk. Most nodes have no subscribers, so
 * runs of results bypass the memory until {@link #startCaching}.
 *
 * <p>After a restart, results are produced again from the node's snapshot on. Results that are already stored are
 * skipped, and the chain digest of the last one verifies that the stored history matches the re-execution. After a gap,
 * all older results are discarded.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: {@code oldest} to {@code last} are retained without gaps; empty if {@code oldest > last}. While the
 * disk is in use, the records in memory are the newest of those on disk.
 *
 * <p>Failure: after a disk error, the store logs a warning and continues in memory only. The node keeps running.
 */
public final class ResultStore {

    private static final Logger LOG = LoggerFactory.getLogger(ResultStore.class);

    private final StoreLimits limits;
    private final MemoryRing memory;
    private @Nullable DiskLog disk;
    private boolean isCaching;
    private long last;
    /** The chain digest of the last record, if {@code hasLastChain}. */
    private long lastChain;

    private boolean hasLastChain;
    /** The log index of the last record found on disk at startup; 0 for none. */
    private long foundIndex;

    /** The last restored state, against which a subscriber is checked even if that result is not retained. */
    private Input.@Nullable Checkpoint restored;

    public enum Appended {
        /** The record was the next one. */
        NEXT,
        /** The record was already stored. */
        KNOWN,
        /** Earlier results were missed, so all older records were discarded. */
        AFTER_GAP,
        /** The record differs from the stored one, so all stored records were discarded. */
        CONTRADICTED
    }

    /** Creates a store that is in memory only until {@link #open}. */
    public ResultStore(StoreLimits limits) {
        this.limits = limits;
        this.isCaching = !limits.diskCoversMemory();
        this.memory = new MemoryRing(limits.memoryResults(), limits.memoryBytes());
    }

    /** Loads the results in a directory and stores new ones there, unless the disk limit is 0. Call this first. */
    public void open(Path directory, ResultFormat format) {
        if (limits.diskBytes() == 0) {
            return;
        }
        if (format == ResultFormat.RECORDS) {
            startCaching(); // only blocks can take a run without its records
        }
        try {
            DiskLog opened = DiskLog.open(directory, format, limits, Sealer.start());
            disk = opened;
            if (!opened.isEmpty()) {
                last = opened.last();
                memory.restart(last);
                readDisk(opened, last, record -> {
                    lastChain = ResultCodec.chainDigest(record);
                    hasLastChain = true;
                    foundIndex = ResultCodec.index(record);
                    return false;
                });
            }
        } catch (IOException e) {
            abandonDisk(e);
        }
    }

    /** Returns the log index of the last result that {@link #open} found, or 0. */
    public long foundIndex() {
        return foundIndex;
    }

    /**
     * Continues from a restored state, after which results start at {@code sequence + 1}.
     *
     * @return false if this left a gap, so that the stored results were discarded
     */
    public boolean restart(long sequence, long chainDigest) {
        restored = sequence == 0 ? null : new Input.Checkpoint(sequence, chainDigest);
        boolean isContinued = oldest() <= sequence + 1 && sequence <= last || sequence == last;
        boolean isBehind = sequence < oldest() - 1 && oldest() <= last;
        if (isContinued || isBehind) {
            return true;
        }
        boolean wasEmpty = !discard(sequence);
        lastChain = chainDigest;
        hasLastChain = true;
        return wasEmpty;
    }

    /** Keeps all new results in memory too, so that subscribers need not read and decode blocks. */
    public void startCaching() {
        isCaching = true;
    }

    /** Appends or skips a whole run if that needs no records. Otherwise the caller must {@link #append} each result. */
    public boolean tryAppend(ResultRun run) {
        long through = run.sequenceAt(run.lastPosition());
        if (!isWanted(through)) {
            return true;
        }
        if (isCaching || disk == null || run.sequenceAt(run.firstPosition()) != last + 1) {
            return false;
        }
        try {
            disk.append(run);
        } catch (IOException e) {
            abandonDisk(e);
            return false;
        }
        last = through;
        lastChain = run.chainDigestAt(run.lastPosition());
        hasLastChain = true;
        memory.restart(through);
        return true;
    }

    /** Appends a record, which may repeat a stored one. The store may keep the array. */
    public Appended append(byte[] record) {
        return append(record, record.length);
    }

    /** Like {@link #append(byte[])}, for the first {@code length} bytes of an array. A longer array is never kept. */
    public Appended append(byte[] record, int length) {
        long sequence = ResultCodec.sequence(record);
        long chain = ResultCodec.chainDigest(record);
        if (sequence < last || sequence == last && (!hasLastChain || chain == lastChain)) {
            return Appended.KNOWN;
        }
        if (sequence == last) {
            discard(last);
            lastChain = chain;
            hasLastChain = true;
            return Appended.CONTRADICTED;
        }
        boolean isNext = sequence == last + 1;
        if (!isNext) {
            discard(sequence - 1);
        }
        last = sequence;
        lastChain = chain;
        hasLastChain = true;
        memory.append(record, length);
        try { // not through onDisk, which would allocate a lambda per record
            if (disk != null) {
                disk.append(record, length);
            }
        } catch (IOException e) {
            abandonDisk(e);
        }
        return isNext ? Appended.NEXT : Appended.AFTER_GAP;
    }

    /**
     * Discards all results and continues after {@code sequence}.
     *
     * @return whether there were any
     */
    public boolean discard(long sequence) {
        boolean wasEmpty = oldest() > last;
        last = sequence;
        hasLastChain = false;
        memory.restart(sequence);
        onDisk(DiskLog::clear);
        return !wasEmpty;
    }

    /** Durably removes the results after {@code sequence}, which is below {@link #last}. */
    public void truncate(long sequence) {
        restored = null;
        Long chain = chainDigest(sequence);
        if (chain == null) {
            discard(sequence);
            return;
        }
        last = sequence;
        lastChain = chain;
        hasLastChain = true;
        memory.truncate(sequence);
        onDisk(log -> log.truncate(sequence));
    }

    /** Whether {@link #append} needs the record with this sequence. If not, the caller can skip encoding it. */
    public boolean isWanted(long sequence) {
        return sequence >= last;
    }

    /** Returns the lowest retained sequence, or {@code last() + 1} if the store is empty. */
    public long oldest() {
        return disk == null || disk.isEmpty() ? memory.first() : Math.min(disk.first(), memory.first());
    }

    /** Returns the highest sequence seen, or 0. */
    public long last() {
        return last;
    }

    /**
     * Passes some or all of the records from a retained sequence on to the reader, until it returns false.
     *
     * @return false if the record turned out to be unreadable and was discarded
     */
    public boolean read(long from, Predicate<byte[]> reader) {
        if (from < oldest() || from > last) {
            throw new IllegalArgumentException(
                    "result not retained: sequence=" + from + ", oldest=" + oldest() + ", last=" + last);
        }
        if (from >= memory.first()) {
            byte[] record = memory.find(from);
            for (long next = from + 1; record != null && reader.test(record); next++) {
                record = memory.find(next);
            }
            return true;
        }
        return disk != null && readDisk(disk, from, reader);
    }

    private boolean readDisk(DiskLog open, long from, Predicate<byte[]> reader) {
        try {
            open.read(from, reader);
            return true;
        } catch (IOException e) {
            LOG.warn("discarding unreadable results: through={}, {}", from, e.toString());
            onDisk(log -> {
                log.dropThrough(from);
                if (log.isEmpty() || log.last() < last) {
                    log.clear();
                }
            });
            return false;
        }
    }

    /** Returns the chain digest at a sequence, or null if it is unknown. */
    public @Nullable Long chainDigest(long sequence) {
        if (sequence == last && hasLastChain) {
            return lastChain;
        }
        if (sequence >= oldest() && sequence <= last) {
            return field(sequence, ResultCodec::chainDigest);
        }
        return restored != null && restored.sequence() == sequence ? restored.chainDigest() : null;
    }

    /** Whether another chain digest is known at this sequence. */
    public boolean contradicts(long sequence, long chainDigest) {
        Long known = chainDigest(sequence);
        return known != null && known != chainDigest;
    }

    private @Nullable Long field(long sequence, ToLongFunction<byte[]> field) {
        long[] found = new long[1];
        boolean isRead = read(sequence, record -> {
            found[0] = field.applyAsLong(record);
            return false;
        });
        return isRead ? found[0] : null;
    }

    /** Limits the log time that a new file may span. */
    public void limitSpan(long nanos) {
        onDisk(log -> log.spanNanos = nanos);
    }

    /** Drops the results before a log time, except those that share a file with a later one. */
    public void dropBefore(long nanos, Path directory) {
        while (memory.firstNanos() < nanos) {
            memory.dropFirst();
        }
        while (disk != null && !disk.isEmpty()) {
            long end = disk.lastOfFirstFile();
            Long endNanos = field(end, ResultCodec::timestampNanos);
            if (endNanos == null || endNanos >= nanos) {
                return;
            }
            onDisk(log -> log.dropThrough(end));
        }
        try { // files from before a disk error, or before the disk limit became 0
            for (Path file : DiskLog.files(directory)) {
                if (file.toFile().lastModified() < nanos / 1_000_000) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot delete unused result files: {}", e.toString());
        }
    }

    public long oldestNanosInMemory() {
        return memory.firstNanos();
    }

    /** Writes buffered records to the operating system. */
    public void flush() {
        onDisk(DiskLog::flush);
    }

    /** Fsyncs and closes the files. */
    public void close() {
        onDisk(DiskLog::close);
        disk = null;
    }

    private interface DiskOperation {
        void run(DiskLog log) throws IOException;
    }

    private void onDisk(DiskOperation operation) {
        try {
            if (disk != null) {
                operation.run(disk);
            }
        } catch (IOException e) {
            abandonDisk(e);
        }
    }

    private void abandonDisk(IOException e) {
        LOG.warn("disk error, keeping results in memory only from now on: {}", e.toString());
        DiskLog failed = disk;
        disk = null;
        if (failed != null) {
            failed.abandon();
        }
    }
}
