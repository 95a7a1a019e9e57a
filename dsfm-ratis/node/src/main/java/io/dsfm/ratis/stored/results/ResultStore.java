package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.stored.results.Refill.Source;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The results that a node retains: the newest in memory, and more on disk. Most nodes have no subscribers, so
 * runs of results bypass the memory until {@link #startCaching}.
 *
 * <p>After a restart, results are produced again from the node's snapshot on. Results that are already stored are
 * skipped, and the chain digest of the last one verifies that the stored history matches the re-execution.
 *
 * <p>Results that were missed or damaged leave a {@link Gap}, and all others stay. A gap is refilled from memory, or from any replay
 * that passes it, until the caller {@linkplain #giveUp gives up} on it.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: {@code oldest} to {@code last} are retained, except for the gaps; empty if {@code oldest > last}. The records in
 * memory are consecutive, and end with {@code last}.
 *
 * <p>Failure: after a disk error, new results stay in memory until {@link #maintain} finds that the disk works again. The node keeps
 * running.
 */
public final class ResultStore {

    private static final Logger LOG = LoggerFactory.getLogger(ResultStore.class);
    private static final long RETRY_NANOS = 500_000_000L;
    private static final long NO_CUT = Long.MAX_VALUE;

    private final StoreLimits limits;
    private final MemoryRing memory;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** The gaps that will not be refilled. */
    private final List<Gap> lost = new ArrayList<>();

    private SetAside setAside = SetAside.NEXT_TO_IT;
    /** Null if the store does not use the disk. */
    private @Nullable Path directory;

    private ResultFormat format = ResultFormat.RECORDS;
    private long spanNanos = Long.MAX_VALUE;
    /** Null unless the files are open. */
    private @Nullable DiskLog disk;
    /** Whether nothing may be written until the disk has recovered. */
    private boolean isFailed;

    private long retriedNanos;
    /** The results after this sequence are invalid, and could not be removed from the disk yet. */
    private long pendingCut = NO_CUT;
    /** The disk's gaps, as of the last {@link #flush} or repair. */
    private List<Gap> gaps = List.of();

    private @Nullable Refill refill;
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
        /** Earlier results were missed. Without a disk, all older records were discarded. */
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

    /** Says where damaged files go. Call it before {@link #open}. */
    public void setAsideWith(SetAside keeper) {
        setAside = keeper;
    }

    /** Loads the results in a directory and stores new ones there, unless the disk limit is 0. Call this first. */
    public void open(Path directory, ResultFormat format) {
        if (limits.diskBytes() == 0) {
            return;
        }
        if (format == ResultFormat.RECORDS) {
            startCaching(); // only blocks can take a run without its records
        }
        this.directory = directory;
        this.format = format;
        try {
            openDisk(directory);
        } catch (IOException e) {
            onFailed(e);
        }
        findGaps();
    }

    private void openDisk(Path files) throws IOException {
        DiskLog opened = DiskLog.open(files, format, limits, Sealer.start(), setAside);
        try {
            if (pendingCut != NO_CUT) {
                opened.truncate(pendingCut);
            }
        } catch (IOException e) {
            opened.abandon();
            throw e;
        }
        pendingCut = NO_CUT;
        opened.spanNanos = spanNanos;
        disk = opened;
        if (!opened.isEmpty() && opened.last() > last) {
            last = opened.last();
            hasLastChain = false;
            memory.restart(last);
            readDisk(last, record -> {
                lastChain = ResultCodec.chainDigest(record);
                hasLastChain = true;
                foundIndex = ResultCodec.index(record);
                return false;
            });
        }
    }

    /** Returns the log index of the last result that {@link #open} found, or 0. */
    public long foundIndex() {
        return foundIndex;
    }

    /**
     * Continues from a restored state, after which results start at {@code sequence + 1}.
     *
     * @param isSameHistory whether the stored results are known to precede that state, so that they may stay before a gap
     * @return false if this left a gap, and the stored results were discarded
     */
    public boolean restart(long sequence, long chainDigest, boolean isSameHistory) {
        restored = sequence == 0 ? null : new Input.Checkpoint(sequence, chainDigest);
        boolean isContinued = oldest() <= sequence + 1 && sequence <= last || sequence == last;
        boolean isBehind = sequence < oldest() - 1 && oldest() <= last;
        if (isContinued || isBehind) {
            return true;
        }
        boolean wasEmpty = oldest() > last;
        boolean keepsFiles = isSameHistory && directory != null;
        if (keepsFiles) {
            skipTo(sequence);
        } else {
            discard(sequence);
        }
        lastChain = chainDigest;
        hasLastChain = true;
        return wasEmpty || keepsFiles;
    }

    /** Continues after {@code sequence}, and leaves the files as they are. */
    private void skipTo(long sequence) {
        flush();
        last = sequence;
        memory.restart(sequence);
        findGaps();
    }

    /** Keeps all new results in memory too, so that subscribers need not read and decode blocks. */
    public void startCaching() {
        isCaching = true;
    }

    /** Appends or skips a whole run if that needs no records. Otherwise the caller must {@link #append} each result. */
    public boolean tryAppend(ResultRun run) {
        long through = run.sequenceAt(run.lastPosition());
        if (through < last && gaps.isEmpty()) {
            return true;
        }
        if (isCaching || isFailed || disk == null || run.sequenceAt(run.firstPosition()) != last + 1) {
            return false;
        }
        try {
            disk.append(run);
        } catch (IOException e) {
            onFailed(e);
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
            refill(Source.INSTANCES, record, length);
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
            skipTo(sequence - 1);
        }
        try { // not through onDisk, which would allocate a lambda per record
            if (disk != null && !isFailed) {
                disk.append(record, length);
            }
        } catch (IOException e) {
            onFailed(e);
        }
        last = sequence;
        lastChain = chain;
        hasLastChain = true;
        memory.append(record, length);
        return isNext ? Appended.NEXT : Appended.AFTER_GAP;
    }

    /**
     * Offers a result that a spare machine has computed again. Consecutive ones fill a gap from the first of them on, once the result after the
     * gap has confirmed them. All others are ignored.
     */
    public void refill(byte[] record, int length) {
        refill(Source.SPARE_MACHINE, record, length);
    }

    private void refill(Source source, byte[] record, int length) {
        long sequence = ResultCodec.sequence(record);
        DiskLog open = disk;
        if (open == null || isFailed) {
            return;
        }
        try {
            if (refill == null || !refill.expects(source, sequence)) {
                Gap gap = gapAt(sequence);
                if (gap == null) {
                    return;
                }
                endRefill();
                refill = new Refill(source, gap, sequence, open.stageRefill());
            }
            refill.add(record, length);
            if (sequence >= Math.min(refill.gap().last() + 1, last)) {
                completeRefill(open, sequence, ResultCodec.chainDigest(record));
            }
        } catch (IOException e) {
            onFailed(e);
        }
    }

    private void completeRefill(DiskLog open, long sequence, long chainDigest) throws IOException {
        boolean isConfirmed = Objects.equals(chainDigest(sequence), chainDigest);
        findGaps();
        Refill complete = refill; // null if that read has failed, or the gap is gone
        if (isConfirmed && complete != null) {
            Gap filled = new Gap(complete.staged().first(), complete.gap().last());
            open.adopt(complete.staged());
            LOG.info("refilled missing results: sequences={}", filled);
        }
        endRefill();
        findGaps();
    }

    private void endRefill() {
        if (refill != null) {
            refill.staged().erase();
            refill = null;
        }
    }

    private @Nullable Gap gapAt(long sequence) {
        for (int i = 0; i < gaps.size(); i++) {
            if (gaps.get(i).contains(sequence)) {
                return gaps.get(i);
            }
        }
        return null;
    }

    private void findGaps() {
        gaps = disk == null ? List.of() : disk.gaps(last);
        if (refill != null && gapAt(refill.gap().last()) == null) {
            endRefill(); // retention or erasure has passed the gap
        }
    }

    /** Counts any results from this sequence to the first file as a gap. */
    public void expectFrom(long sequence) {
        if (sequence <= last) {
            onDisk(log -> log.expectFrom(sequence));
            findGaps();
        }
    }

    /** Lists the gaps that wait for a replay. There are none while the disk cannot take the results. */
    public List<Gap> openGaps() {
        return isFailed || gaps.isEmpty()
                ? List.of()
                : gaps.stream().filter(gap -> !isLost(gap)).toList();
    }

    private boolean isLost(Gap gap) {
        return lost.stream().anyMatch(each -> each.contains(gap));
    }

    /** Stops waiting for what remains of an {@linkplain #openGaps open gap}, and returns that. */
    public List<Gap> giveUp(Gap gap) {
        endRefill();
        findGaps();
        List<Gap> remaining = openGaps().stream().filter(gap::contains).toList();
        lost.removeIf(each -> each.last() < oldest());
        lost.addAll(remaining);
        remaining.forEach(each -> onDisk(log -> log.onLost(each)));
        findGaps();
        return remaining;
    }

    /** Whether a result that cannot be read now is unlikely to come back. */
    public boolean isLost(long sequence) {
        return sequence < oldest() || !isRetained(sequence) && isLost(new Gap(sequence, sequence));
    }

    /** Whether the files could not be opened, so that they may still have results that are no longer valid. */
    public boolean hasUnopenedFiles() {
        return directory != null && disk == null;
    }

    /** Whether the last write has failed, so that the newest results are only in memory. */
    public boolean isFailed() {
        return isFailed;
    }

    /** Retries a failed disk from time to time, and fills gaps from memory. */
    public void maintain(long nowNanos) {
        boolean wasFailed = isFailed;
        if (!isFailed) {
            retriedNanos = nowNanos; // so that the next failure lasts long enough for a replay to notice it
        } else if (Math.abs(nowNanos - retriedNanos) >= RETRY_NANOS) {
            retriedNanos = nowNanos;
            recover();
        }
        for (Gap gap : openGaps()) {
            long through = Math.min(gap.last() + 1, last);
            for (long next = Math.max(gap.first(), memory.first()); next <= through && !isFailed; next++) {
                byte[] record = Objects.requireNonNull(memory.find(next));
                refill(Source.MEMORY, record, record.length);
            }
        }
        if (wasFailed && !isFailed) {
            LOG.info("the disk stores results again");
        }
    }

    private void recover() {
        isFailed = false;
        try {
            if (disk == null) {
                openDisk(Objects.requireNonNull(directory));
            }
            onDisk(DiskLog::recover);
            if (disk != null && disk.isEmpty()) {
                disk.expectFrom(memory.first());
            }
        } catch (IOException e) {
            onFailed(e);
        }
        findGaps();
    }

    /** Describes the files, so that another thread can read them. */
    public List<ResultFile> files() {
        flush();
        return disk == null ? List.of() : disk.describe();
    }

    /** Scans a file that seemed not to be {@linkplain ResultFile#isAsExpected as expected}, and returns whether it is damaged. */
    public boolean check(ResultFile suspect) {
        ResultFile current = files().stream()
                .filter(each -> each.path().equals(suspect.path()))
                .findFirst()
                .orElse(null);
        if (current == null || current.isAsExpected()) {
            return false; // it was deleted or truncated on purpose
        }
        int before = damagedFiles();
        onDisk(log -> log.check(current.firstSequence()));
        findGaps();
        return isFailed || damagedFiles() > before;
    }

    private int damagedFiles() {
        return disk == null ? 0 : disk.repairs();
    }

    /** An fsync of the newest files has failed on another thread. */
    public void onSyncFailed(IOException failure) {
        if (disk != null) {
            disk.distrustNewest(StoredResults.FORCED_FILES);
            onFailed(failure);
        }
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
        cutDisk(0, DiskLog::clear);
        return !wasEmpty;
    }

    /** Durably removes the results after {@code sequence}, which is below {@link #last}. */
    public void truncate(long sequence) {
        restored = null;
        if (sequence < oldest()) {
            discard(sequence);
            return;
        }
        Long chain = chainDigest(sequence);
        flush();
        last = sequence;
        lastChain = chain == null ? 0 : chain;
        hasLastChain = chain != null;
        memory.truncate(sequence);
        cutDisk(sequence, log -> log.truncate(sequence));
    }

    /** Removes the results after a sequence from the disk. If that fails, no file is read until it has succeeded. */
    private void cutDisk(long sequence, DiskOperation cut) {
        endRefill();
        lost.clear();
        try {
            if (disk != null) {
                cut.run(disk);
            }
        } catch (IOException e) {
            Objects.requireNonNull(disk).abandon();
            disk = null;
            onFailed(e);
        }
        pendingCut = disk == null ? Math.min(pendingCut, sequence) : NO_CUT;
        findGaps();
    }

    /** Whether {@link #append} needs the record with this sequence. If not, the caller can skip encoding it. */
    public boolean isWanted(long sequence) {
        return sequence >= last
                || gapAt(sequence) != null
                || refill != null && refill.expects(Source.INSTANCES, sequence);
    }

    /** Returns the lowest sequence that is retained or may be refilled, or {@code last() + 1} if the store is empty. */
    public long oldest() {
        return disk == null ? memory.first() : Math.min(disk.first(), memory.first());
    }

    /** Returns the lowest retained sequence from this one on, or {@code last() + 1}. A file that was not read yet counts as intact. */
    public long nextRetained(long sequence) {
        long inMemory = Math.max(sequence, memory.first());
        return inMemory == sequence || disk == null ? inMemory : Math.min(inMemory, disk.nextStored(sequence));
    }

    public boolean isRetained(long sequence) {
        return sequence <= last && nextRetained(sequence) == sequence;
    }

    /** Returns the highest sequence seen, or 0. */
    public long last() {
        return last;
    }

    /**
     * Passes some or all of the records from a sequence on to the reader, until it returns false or a gap follows.
     *
     * @return false if that result is not retained, or cannot be read
     */
    public boolean read(long from, Predicate<byte[]> reader) {
        if (!isRetained(from)) {
            return false;
        }
        if (from >= memory.first()) {
            byte[] record = memory.find(from);
            for (long next = from + 1; record != null && reader.test(record); next++) {
                record = memory.find(next);
            }
            return true;
        }
        return readDisk(from, reader);
    }

    private boolean readDisk(long from, Predicate<byte[]> reader) {
        flush();
        boolean[] hasRead = {false};
        Predicate<byte[]> noting = record -> {
            hasRead[0] = true;
            return reader.test(record);
        };
        for (int attempt = 0; attempt < 2 && disk != null && !hasRead[0]; attempt++) {
            try {
                disk.read(from, noting);
                break;
            } catch (IOException e) {
                LOG.debug("cannot read results: from={}, {}", from, e.toString());
                if (!isFailed) {
                    onDisk(log -> log.check(from));
                }
            }
        }
        findGaps();
        return hasRead[0];
    }

    /** Returns the chain digest at a sequence, or null if it is unknown. */
    public @Nullable Long chainDigest(long sequence) {
        if (sequence == last && hasLastChain) {
            return lastChain;
        }
        if (isRetained(sequence)) {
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
        spanNanos = nanos;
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
            // Without room on the disk, a damaged file stays unreadable.
            long newestNanos = endNanos == null ? disk.modifiedNanosOfFirstFile() : endNanos;
            if (newestNanos >= nanos) {
                return;
            }
            onDisk(DiskLog::dropFirstFile);
            findGaps();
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
        onDisk(DiskLog::requireSynced);
        findGaps();
    }

    /** Fsyncs and closes the files. */
    public void close() {
        maintain(retriedNanos + RETRY_NANOS); // the last chance for the results in memory
        endRefill();
        onDisk(DiskLog::close);
        if (disk != null) {
            disk.abandon();
        }
        disk = null;
        directory = null;
        isFailed = false;
        findGaps();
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
            onFailed(e);
        }
    }

    private void onFailed(IOException e) {
        warning.log(LOG, Level.WARN, "", "disk error, keeping new results in memory until the disk works again: " + e);
        isFailed = true;
        endRefill();
        if (disk == null) {
            return;
        }
        List<byte[]> unwritten = disk.onFailed();
        unwritten.removeIf(record -> ResultCodec.sequence(record) > last); // the caller appends those again
        if (!unwritten.isEmpty() && ResultCodec.sequence(unwritten.get(0)) < memory.first()) {
            memory.restart(ResultCodec.sequence(unwritten.get(0)) - 1);
            unwritten.forEach(record -> memory.append(record, record.length));
        }
        if (disk.isEmpty()) {
            disk.expectFrom(memory.first());
        }
    }
}
