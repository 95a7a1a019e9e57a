package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.segment.SegmentOutline;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DiskCalls;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * A division's log. A change takes effect in memory immediately, and the {@link LogWorker} then applies it to the files.
 * Each segment holds entries of one term, and only the last one can be open.
 *
 * <p>Threading: any thread. This object's monitor is the log's lock. The state machine learns of each entry under it,
 * in log order, so a thread that has heard of an entry also finds it here. The monitor is never held while waiting
 * for the disk. Callers make one append at a time.
 *
 * <p>Source: it replaces {@code SegmentedRaftLog} and {@code RaftLogBase} of Apache Ratis 3.3.0.
 */
public final class SegmentLog implements RaftLog {

    /** So many of the entries appended last are in memory, unless they are very large. */
    public static final int RECENT_ENTRIES = 128;

    /** Where tests can hold up each write of the log or the vote. */
    public static final String DISK_HOOK = "SegmentLog.disk";

    private static final long ROOM_CHECK_MILLIS = 5;
    private static final long STORING = -1;
    private static final int RECHECKED_BYTES = 256 << 10;

    private final RaftServer.Division division;
    private final Path directory;
    private final DamagedFiles damagedFiles;
    private final Object voteLock = new Object();
    private final long cutIndex;
    private final long committedAtStart;
    private final long skimmedThrough;
    private final long segmentBytesMax;
    private final int entryBytesMax;
    private final Segments segments = new Segments();
    private final FlushIndex flushIndex = new FlushIndex();
    private final LogMetrics metrics;
    private final ReadAhead files;
    private final LogWorker worker;
    private final DiskCalls voteCalls = new DiskCalls();

    private @Nullable Segment openSegment;

    /** Counts truncations and purges, either of which can spoil a concurrent read of a file. */
    private volatile long removals;

    private volatile long commitIndex = INVALID_LOG_INDEX;
    private volatile long snapshotIndex = INVALID_LOG_INDEX;
    private volatile boolean isOpen;

    /** The term last written to the vote file, or {@link #STORING}. Ratis writes that file under the division's monitor. */
    private volatile long storedTerm;

    private volatile Function<RaftStorageMetadata, CompletableFuture<?>> voteBackup =
            vote -> CompletableFuture.completedFuture(null);

    /** Creates the log of a division whose state machine is initialized. */
    public SegmentLog(RaftServer.Division division, Path directory, LogFiles others, RaftProperties properties) {
        this.division = division;
        this.directory = directory;
        this.damagedFiles = others.damaged();
        this.cutIndex = others.cutIndex();
        this.committedAtStart = others.committedIndex();
        this.skimmedThrough = others.skimmedThrough();
        this.segmentBytesMax =
                RaftServerConfigKeys.Log.segmentSizeMax(properties).getSize();
        this.entryBytesMax =
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSizeInt();
        this.metrics = new LogMetrics(division.getMemberId());
        this.files = new ReadAhead(metrics.readTime);
        this.worker = new LogWorker(division, directory, others, properties, flushIndex, metrics);
        adoptLatestSnapshot();
    }

    /** Indexes the files, which must be fsynced, and passes on only their configuration entries. */
    @Override
    public synchronized void open(long lastIndexInSnapshot, Consumer<LogEntryProto> configurations) throws IOException {
        try {
            for (SegmentName name : SegmentName.in(directory)) {
                if (name.firstIndex() < cutIndex) {
                    load(name, configurations);
                }
            }
            worker.start(openSegment);
            isOpen = true;
        } finally {
            if (!isOpen) {
                metrics.unregister();
            }
        }
        flushIndex.raiseTo(segments.lastIndex());
        if (segments.contains(committedAtStart)) {
            commitIndex = Math.max(commitIndex, committedAtStart);
        }
        if (segments.lastIndex() < lastIndexInSnapshot) {
            onSnapshotInstalled(lastIndexInSnapshot);
        }
        publishSizes();
    }

    private static void index(SegmentName name, Segment segment, Consumer<LogEntryProto> configurations)
            throws IOException {
        try (SegmentFile file = new SegmentFile(name)) {
            file.read(entry -> {
                segment.add(entry.term(), entry.kind(), entry.recordBytes(), null);
                if (entry.kind() == LogEntryBodyCase.CONFIGURATIONENTRY) {
                    configurations.accept(entry.parse());
                }
                return true;
            });
        } catch (DamagedDataException | DamagedSegmentException e) {
            throw new IOException("cannot read a log segment: file=" + name.path(), e);
        }
    }

    private void load(SegmentName name, Consumer<LogEntryProto> configurations) throws IOException {
        Segment segment = new Segment(name);
        SegmentOutline outline = name.endIndex() <= skimmedThrough ? SegmentOutline.tryRead(name) : null;
        if (outline == null) {
            index(name, segment, configurations);
        } else {
            segment.isSkimmed = true;
            for (int recordBytes : outline.recordBytes()) {
                segment.add(outline.term(), LogEntryBodyCase.STATEMACHINELOGENTRY, recordBytes, null);
            }
        }
        if (segment.isEmpty()) {
            segment.file.delete();
            return;
        }
        boolean isNext = segments.isEmpty() || name.firstIndex() == segments.lastIndex() + 1;
        if (openSegment != null || !isNext) {
            throw new IOException("a log segment does not continue the previous one: file=" + name.path());
        }
        segment.file.trim(segment.sizeBytes());
        segments.add(segment);
        openSegment = name.isOpen() ? segment : null;
    }

    /** Sets what the worker runs after it has changed the flush index.  */
    public void setAfterFlush(Runnable action) {
        worker.setAfterFlush(action);
    }

    @Override
    public synchronized long append(long term, TransactionContext transaction) throws StateMachineException {
        awaitRoom();
        long index = getNextIndex();
        LogEntryProto entry;
        try {
            entry = transaction.preAppendTransaction().initLogEntry(term, index);
            requireFits(entry);
        } catch (IOException e) {
            throw new StateMachineException(division.getMemberId(), e);
        }
        add(entry, null);
        return index;
    }

    /** Appends this leader's next entry. The state machine may still modify the entry's bytes when it learns of it. */
    public synchronized void appendInputs(LogEntryProto entry) throws IOException {
        requireFits(entry);
        awaitRoom();
        requireOpen();
        division.getStateMachine().startTransaction(entry, RaftPeerRole.LEADER);
        add(entry, null);
    }

    private void requireFits(LogEntryProto entry) throws IOException {
        if (entry.getSerializedSize() > entryBytesMax) {
            throw new IOException("log entry too large: bytes=" + entry.getSerializedSize() + ", max=" + entryBytesMax);
        }
    }

    @Override
    public synchronized long append(long term, RaftConfiguration members) {
        long index = getNextIndex();
        add(LogProtoUtils.toLogEntryProto(members, term, index), null);
        return index;
    }

    /** Appends a leader's entries, after skipping those that the log has, and truncating it at the first conflict. */
    @Override
    public synchronized List<CompletableFuture<Long>> append(List<LogEntryProto> entries) {
        awaitRoom();
        requireOpen();
        int next = 0;
        while (next < entries.size()
                && contains(entries.get(next).getTerm(), entries.get(next).getIndex())) {
            next++;
        }
        if (next == entries.size()) {
            return List.of();
        }
        if (segments.contains(entries.get(next).getIndex())) {
            truncate(entries.get(next).getIndex());
        }
        CompletableFuture<Long> done = new CompletableFuture<>();
        for (; next < entries.size(); next++) {
            LogEntryProto entry = entries.get(next);
            if (entry.hasStateMachineLogEntry()) {
                division.getStateMachine()
                        .startTransaction(entry, division.getInfo().getCurrentRole());
            }
            add(entry, next == entries.size() - 1 ? done : null);
        }
        return List.of(done);
    }

    @Override
    public synchronized CompletableFuture<Long> appendEntry(LogEntryProto entry) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        add(entry, done);
        return done;
    }

    /** Declines, because the commit index is not stored. */
    @Override
    public long appendMetadata(long term, long committedIndex) {
        return INVALID_LOG_INDEX;
    }

    /** Waits without the monitor, so that a stalled disk blocks no reader. */
    private void awaitRoom() {
        try {
            while (isOpen && worker.isFull()) {
                wait(ROOM_CHECK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void add(LogEntryProto entry, @Nullable CompletableFuture<Long> done) {
        requireOpen();
        long lastIndex = segments.isEmpty() ? snapshotIndex : segments.lastIndex();
        long lastTerm = segments.isEmpty() ? 0 : termAt(lastIndex);
        if (entry.getIndex() != lastIndex + 1 || entry.getTerm() < lastTerm) {
            throw new IllegalStateException("an entry does not continue the log: term=" + entry.getTerm() + ", index="
                    + entry.getIndex() + ", lastTerm=" + lastTerm + ", lastIndex=" + lastIndex);
        }
        int recordBytes = SegmentWriter.recordBytes(entry);
        boolean isFull = openSegment != null && openSegment.sizeBytes() + recordBytes > segmentBytesMax;
        if (isFull || entry.getTerm() != lastTerm) {
            closeSegment();
        }
        if (openSegment == null) {
            openSegment = new Segment(SegmentName.open(directory, entry.getIndex()));
            segments.add(openSegment);
            worker.create(openSegment.file);
        }
        segments.append(entry, recordBytes);
        segments.evictThrough(flushIndex.get());
        metrics.openBytes = openSegment.sizeBytes();
        worker.write(entry, done);
    }

    /** Closes the open segment, if any, so that it can be purged. */
    public synchronized void closeSegment() {
        if (isOpen && openSegment != null) {
            worker.finish(openSegment.file, openSegment.lastIndex());
            openSegment = null;
            publishSizes();
        }
    }

    @Override
    public synchronized CompletableFuture<Long> truncate(long index) {
        requireOpen();
        if (!segments.contains(index)) {
            return CompletableFuture.completedFuture(index);
        }
        List<SegmentPath> emptied = segments.truncate(index);
        openSegment = null;
        onRemoved();
        return worker.truncate(index - 1, emptied, segments.isEmpty() ? null : segments.last())
                .thenApply(done -> index - 1);
    }

    /** Deletes the closed segments that end at or before {@code index}. */
    @Override
    public CompletableFuture<Long> purge(long index) {
        return purge(index, RetainedFiles.NONE);
    }

    /** Like {@link #purge(long)}, but the segments with entries after {@code retainedAfter} become {@link RetainedFiles}. */
    public CompletableFuture<Long> purge(long index, long retainedAfter) {
        return removeThrough(index, removed -> worker.purge(removed, retainedAfter));
    }

    /** Like {@link #purge}, but moves the segments to a directory of {@link DamagedFiles}. */
    public void setAside(long index, Path finding) {
        var unused = removeThrough(index, removed -> worker.setAside(removed, finding));
    }

    private synchronized CompletableFuture<Long> removeThrough(
            long index, Function<List<SegmentPath>, CompletableFuture<Void>> removal) {
        adoptLatestSnapshot();
        List<SegmentPath> purged =
                segments.purge(openSegment == null ? index : Math.min(index, openSegment.firstIndex - 1));
        if (purged.isEmpty()) {
            return CompletableFuture.completedFuture(index);
        }
        onRemoved();
        return removal.apply(purged).thenApply(done -> index);
    }

    /**
     * Moves retained segments back to the start of the log, as far as they are intact and continue it. The newest moves first, so
     * a crash leaves no gap. It blocks while it reads them.
     */
    public void putBack(RetainedFiles retained) throws IOException {
        // An earlier purge may still be moving files. A worker that has failed never answers.
        worker.purge(List.of(), RetainedFiles.NONE)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
        List<SegmentName> names = retained.segments();
        for (int i = names.size() - 1; i >= 0 && precedesLog(names.get(i)); i--) {
            SegmentName name = names.get(i);
            Path target = directory.resolve(name.path().getFileName());
            Segment segment = new Segment(new SegmentName(target, name.firstIndex(), name.endIndex()));
            index(name, segment, configuration -> {});
            if (segment.lastIndex() != name.endIndex()) {
                throw new IOException("a retained log segment is incomplete: file=" + name.path());
            }
            prepend(name, segment);
        }
    }

    private synchronized boolean precedesLog(SegmentName name) {
        return isOpen && name.endIndex() + 1 == (segments.isEmpty() ? getNextIndex() : segments.firstIndex());
    }

    private synchronized void prepend(SegmentName name, Segment segment) throws IOException {
        if (precedesLog(name)) {
            Files.move(name.path(), segment.file.path(), StandardCopyOption.ATOMIC_MOVE);
            segments.addFirst(segment);
            publishSizes();
        }
    }

    /** Keeps a log that is longer than the snapshot, even if the two conflict. */
    @Override
    public synchronized CompletableFuture<Long> onSnapshotInstalled(long index) {
        updateSnapshotIndex(index);
        if (segments.lastIndex() <= index) {
            closeSegment();
            flushIndex.raiseTo(index);
        }
        return purge(index);
    }

    private synchronized void onRemoved() {
        removals++;
        files.clear();
        publishSizes();
    }

    private void publishSizes() {
        metrics.openBytes = openSegment == null ? 0 : openSegment.sizeBytes();
        metrics.closedBytes = segments.sizeBytes() - metrics.openBytes;
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        while (true) {
            ReadAhead.Place place;
            long removalsBefore;
            synchronized (this) {
                requireOpen();
                if (!segments.contains(index)) {
                    return null;
                }
                Segment segment = segments.of(index);
                LogEntryProto cached = segment.cached(index);
                if (cached != null) {
                    return cached;
                }
                int writtenEnd = segment.position(Math.min(segment.lastIndex(), flushIndex.get()) + 1);
                place = new ReadAhead.Place(
                        segment.file, segment.position(index), segment.recordBytes(index), writtenEnd);
                removalsBefore = removals;
            }
            try {
                LogEntryProto entry = Reread.retrying(() -> removals == removalsBefore ? files.read(place) : null);
                if (removals == removalsBefore) {
                    return entry;
                }
            } catch (IOException e) {
                if (removals == removalsBefore) {
                    place.file().onUnreadable(e);
                    markIfSkimmed(index, e);
                    throw new RaftLogIOException(
                            "cannot read a log entry: index=" + index + ", file="
                                    + place.file().path(),
                            e);
                }
            }
        }
    }

    /** Returns the size of an entry in a {@linkplain SegmentOutline skimmed} segment, and 0 for any other. */
    public int skimmedBytes(long index) {
        if (index > skimmedThrough) {
            return 0;
        }
        synchronized (this) {
            boolean isSkimmed = segments.contains(index) && segments.of(index).isSkimmed;
            return isSkimmed ? segments.of(index).recordBytes(index) : 0;
        }
    }

    /** The node exits if the reader is Ratis's apply thread. The next start must then find the damage, so that it can repair the log. */
    private void markIfSkimmed(long index, IOException failure) {
        if (index <= skimmedThrough) {
            try {
                SmallFile.UNREADABLE_LOG.write(Objects.requireNonNull(directory.getParent()), "");
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    /** Rereads flushed records of one segment, bypassing the caches. Returns the next index, or -1 at the end. */
    public long verify(long fromIndex, int bytesMax) throws IOException {
        SegmentPath file;
        List<Integer> bounds = new ArrayList<>();
        long nextIndex;
        long removalsBefore;
        synchronized (this) {
            nextIndex = Math.max(fromIndex, segments.firstIndex());
            if (!isOpen || !segments.contains(nextIndex) || nextIndex > flushIndex.get()) {
                return INVALID_LOG_INDEX;
            }

            Segment segment = segments.of(nextIndex);
            long lastIndex = Math.min(segment.lastIndex(), flushIndex.get());
            int start = segment.position(nextIndex);
            bounds.add(start);
            do {
                nextIndex++;
                bounds.add(segment.position(nextIndex));
            } while (nextIndex <= lastIndex && segment.position(nextIndex) - start < bytesMax);
            file = segment.file;
            removalsBefore = removals;
        }

        try {
            Reread.retrying(() -> {
                if (removals == removalsBefore) {
                    file.verify(bounds);
                }
                return null;
            });
        } catch (IOException e) {
            if (removals == removalsBefore && !file.onUnreadable(e)) {
                throw e;
            }
        }
        return nextIndex;
    }

    /** Rereads the damaged segments. One that is intact now no longer counts as damaged. */
    public void recheckDamage() throws IOException {
        List<Segment> damaged;
        synchronized (this) {
            damaged = segments.damaged();
        }

        for (Segment segment : damaged) {
            long failures = segment.file.failures();
            long next = segment.firstIndex;
            while (segment.file.failures() == failures && holds(segment, next)) {
                next = verify(next, RECHECKED_BYTES);
            }
            if (holds(segment, segment.firstIndex)) { // otherwise it is being removed
                segment.file.onReread(failures);
            }
        }
    }

    private synchronized boolean holds(Segment segment, long index) {
        return segments.contains(index) && segments.of(index) == segment;
    }

    /** The last index of the newest segment that a read has found damaged, or -1. */
    public synchronized long damagedThrough() {
        return segments.damagedThrough();
    }

    @Override
    public EntryWithData getEntryWithData(long index) {
        throw new UnsupportedOperationException("only Ratis's own log appenders read entries with their data");
    }

    @Override
    public synchronized @Nullable TermIndex getTermIndex(long index) {
        requireOpen();
        return segments.contains(index) ? new PlainTermIndex(termAt(index), index) : null;
    }

    @Override
    public synchronized @Nullable TermIndex getLastEntryTermIndex() {
        return getTermIndex(segments.lastIndex());
    }

    @Override
    public synchronized LogEntryHeader[] getEntries(long firstIndex, long nextIndex) {
        requireOpen();
        if (firstIndex < Math.max(0, segments.firstIndex()) || firstIndex > nextIndex) {
            throw new IndexOutOfBoundsException(
                    "entries are not in the log: firstIndex=" + firstIndex + ", nextIndex=" + nextIndex);
        }
        long count = Math.min(nextIndex, segments.lastIndex() + 1) - firstIndex;
        LogEntryHeader[] headers = new LogEntryHeader[Math.toIntExact(Math.max(0, count))];
        for (int i = 0; i < headers.length; i++) {
            long index = firstIndex + i;
            Segment segment = segments.of(index);
            headers[i] = LogEntryHeader.valueOf(new PlainTermIndex(segment.term(index), index), segment.kind(index));
        }
        return headers;
    }

    private boolean contains(long term, long index) {
        return segments.contains(index) && termAt(index) == term;
    }

    private long termAt(long index) {
        return segments.of(index).term(index);
    }

    @Override
    public long getStartIndex() {
        return segments.firstIndex();
    }

    @Override
    public synchronized long getNextIndex() {
        requireOpen();
        return (segments.isEmpty() ? commitIndex : segments.lastIndex()) + 1;
    }

    @Override
    public long getFlushIndex() {
        return flushIndex.get();
    }

    @Override
    public long getLastCommittedIndex() {
        return commitIndex;
    }

    /** Commits no further than the flush index. A leader commits only entries of its own term (Raft §5.4.2). */
    @Override
    public synchronized boolean updateCommitIndex(long majorityIndex, long term, boolean isLeader) {
        long index = Math.min(majorityIndex, flushIndex.get());
        boolean advances = index > commitIndex && (!isLeader || contains(term, index));
        if (advances) {
            commitIndex = index;
        }
        return advances;
    }

    @Override
    public long getSnapshotIndex() {
        return snapshotIndex;
    }

    @Override
    public synchronized void updateSnapshotIndex(long index) {
        snapshotIndex = Math.max(snapshotIndex, index);
        commitIndex = Math.max(commitIndex, index);
    }

    private void adoptLatestSnapshot() {
        SnapshotInfo latest = division.getStateMachine().getLatestSnapshot();
        if (latest != null) {
            updateSnapshotIndex(latest.getIndex());
        }
    }

    /** Sets what runs beside each write of the term and vote, so that both fsyncs overlap. Its result must not fail. */
    public void setVoteBackup(Function<RaftStorageMetadata, CompletableFuture<?>> backup) {
        voteBackup = backup;
    }

    @Override
    public void persistMetadata(RaftStorageMetadata vote) throws IOException {
        storedTerm = STORING;
        voteCalls.begin();
        try {
            CodeInjectionForTesting.execute(DISK_HOOK, division.getId(), null);
            CompletableFuture<?> backedUp = voteBackup.apply(vote);
            try {
                synchronized (voteLock) {
                    division.getRaftStorage().getMetadataFile().persist(vote);
                }
            } finally {
                backedUp.join();
            }
        } finally {
            storedTerm = vote.getTerm(); // even after a failure, since no append waits for the disk any more
            voteCalls.end();
        }
    }

    /** Rewrites the vote's file if it differs from what was last written, which Ratis caches. Returns whether it did. */
    public boolean repairVote() throws IOException {
        synchronized (voteLock) {
            RaftStorageMetadata written =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            StoredVote vote =
                    new StoredVote(written.getTerm(), written.getVotedFor().toString());
            if (vote.equals(StoredVote.readIfIntact(directory))) {
                return false;
            }

            damagedFiles.keepCopy(directory.resolve(StoredVote.FILE));
            vote.write(directory);
            return true;
        }
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        RaftStorageMetadata vote = division.getRaftStorage().getMetadataFile().getMetadata();
        storedTerm = vote.getTerm();
        return vote;
    }

    /** Whether an append from a leader of this term may wait for the disk: for room, or for the term or a vote to be stored. */
    public boolean mayBlock(long leaderTerm) {
        return worker.isFull() || Math.max(leaderTerm, division.getInfo().getCurrentTerm()) > storedTerm;
    }

    /** The writes of the log, its reads, and the writes of the vote. */
    public List<DiskCalls> diskCalls() {
        return List.of(worker.diskCalls, files.diskCalls, voteCalls);
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return metrics;
    }

    /** Also false after a failed write, when the flush index no longer advances. */
    @Override
    public boolean isOpened() {
        return isOpen && !worker.hasFailed();
    }

    private void requireOpen() {
        if (!isOpen) {
            throw new IllegalStateException("the log is closed: directory=" + directory);
        }
    }

    /** Drops the entries that the worker has not begun to write. */
    @Override
    public void close() throws IOException {
        synchronized (this) {
            if (!isOpen) {
                return;
            }
            isOpen = false;
            segments.purge(Long.MAX_VALUE); // only frees the memory
            files.clear();
        }
        metrics.unregister();
        worker.close();
    }

    @Override
    public String toString() {
        return "SegmentLog[commitIndex=" + commitIndex + ", flushIndex=" + flushIndex.get() + "]";
    }
}
