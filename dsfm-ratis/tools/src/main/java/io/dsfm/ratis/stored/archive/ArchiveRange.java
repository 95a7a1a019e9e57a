package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.stored.backup.LoggedDecisions;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot and the chunks after it, which can be read as one backup.
 *
 * @param throughIndex the last entry to include
 * @param throughMillis the time that the backup claims to reach
 */
public record ArchiveRange(
        Archive archive, ArchivedSnapshot snapshot, List<LogChunk> chunks, long throughIndex, long throughMillis) {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRange.class);

    /** An entry is archived only after its execution, so its checkpoint follows soon. */
    private static final int CHUNKS_TO_CHECKPOINT = 8;

    /** Chooses the range that {@link Archive#backup} describes. */
    public static ArchiveRange of(Archive archive, @Nullable RestorePoint start, RestorePoint until)
            throws IOException {
        ArchiveHead head = archive.head(); // first, so that the listings include all that it promises
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        List<ArchivedSnapshot> starts = starts(snapshots, start, until);
        // A chunk's key has no sequence, so the first snapshot after the point bounds the chunks to read.
        long beyondIndex = snapshots.stream()
                .filter(each -> !each.isAtOrBefore(until))
                .mapToLong(ArchivedSnapshot::index)
                .reduce(Long.MAX_VALUE, Math::min);
        Predicate<LogChunk> isBeyond =
                chunk -> chunk.index() >= beyondIndex || chunk.timestampNanos() > until.timestampNanos();
        List<LogChunk> chunks = archive.chunks(starts.get(0).index(), isBeyond);
        ArchivedSnapshot first = oldestAfterGaps(starts, chunks, head);

        ArchiveHead logEnd = chunks.isEmpty() ? head : head.after(chunks.get(chunks.size() - 1), EntryMark.UNKNOWN);
        ArchiveHead end = logEnd.through(TimeUnit.NANOSECONDS.toMillis(first.timestampNanos()));
        boolean isUntilATime = until.timestampNanos() != Long.MAX_VALUE;
        if (isUntilATime && TimeUnit.NANOSECONDS.toMillis(until.timestampNanos()) > end.throughMillis()) {
            throw new IOException(
                    "the archive ends before the requested time, at " + Instant.ofEpochMilli(end.throughMillis()));
        }
        // The head reveals chunks that are missing at the end.
        long lastIndex = chunks.stream().anyMatch(isBeyond) ? end.index() : Math.max(end.index(), head.index());
        List<LogChunk> needed = new ArrayList<>(chunks);
        if (chunks.stream().anyMatch(isBeyond)) {
            long lastSequence = snapshots.stream()
                    .filter(each -> !each.isAtOrBefore(until))
                    .mapToLong(ArchivedSnapshot::sequence)
                    .reduce(until.sequence(), Math::min);
            for (LogChunk chunk : following(archive, lastIndex, lastSequence)) {
                if (chunk.afterIndex() <= lastIndex) {
                    needed.add(chunk);
                    lastIndex = chunk.index();
                }
            }
        }
        needed.removeIf(chunk -> chunk.index() <= first.index());
        return new ArchiveRange(archive, first, needed, Math.max(lastIndex, first.index()), end.throughMillis());
    }

    /** Lists the later chunks that may have the checkpoint of the results through a sequence, or a dispute about them. */
    private static List<LogChunk> following(Archive archive, long afterIndex, long sequence) throws IOException {
        long disputeIndex = lastDecisionAbout(archive, sequence);
        AtomicInteger count = new AtomicInteger();
        return archive.chunks(
                afterIndex, chunk -> count.incrementAndGet() >= CHUNKS_TO_CHECKPOINT && chunk.index() >= disputeIndex);
    }

    /** Returns the entry of the last halt at or before a sequence, or of the decision that ended it; 0 if there is none. */
    private static long lastDecisionAbout(Archive archive, long sequence) throws IOException {
        long index = 0;
        boolean wasHalted = false;
        for (ArchivedDecision each : archive.listDecisions()) {
            boolean halts = each.decision().kind().isHalt() && each.decision().sequence() <= sequence;
            index = halts || wasHalted ? each.index() : index;
            wasHalted = halts;
        }
        return index;
    }

    /** Returns the snapshots at which the range may start; at least one. */
    private static List<ArchivedSnapshot> starts(
            List<ArchivedSnapshot> all, @Nullable RestorePoint start, RestorePoint until) throws IOException {
        RestorePoint latest = start == null ? until : start;
        int count = (int) all.stream().filter(each -> each.isAtOrBefore(latest)).count();
        if (all.isEmpty()) {
            throw new IOException("the archive has no snapshot yet; see the archiver's log");
        } else if (count == 0) {
            throw new IOException("the archive starts after the requested moment, at " + all.get(0));
        }
        return all.subList(start == null ? 0 : count - 1, count);
    }

    /** Returns the oldest snapshot that no gap separates from the newest, which an older archiver may have put ahead of the log. */
    private static ArchivedSnapshot oldestAfterGaps(
            List<ArchivedSnapshot> starts, List<LogChunk> chunks, ArchiveHead head) {
        long newestIndex = starts.get(starts.size() - 1).index();
        LongStream gapEnds = IntStream.range(0, chunks.size())
                .filter(i ->
                        i == 0 || chunks.get(i).afterIndex() > chunks.get(i - 1).index())
                .mapToLong(i -> chunks.get(i).afterIndex());
        long gapEnd = LongStream.concat(gapEnds, LongStream.of(head.startIndex()))
                .filter(index -> index <= newestIndex)
                .reduce(0, Math::max);
        return starts.get(
                (int) starts.stream().filter(each -> each.index() < gapEnd).count());
    }

    /** Returns the range with the same end that starts one snapshot earlier, unless there is none or the log has a gap. */
    public Optional<ArchiveRange> fromEarlierSnapshot() throws IOException {
        ArchivedSnapshot earlier = archive.snapshots().stream()
                .filter(each -> each.index() < snapshot.index())
                .reduce((older, newer) -> newer)
                .orElse(null);
        if (earlier == null || archive.completeAfter(earlier.index(), snapshot.index()) > earlier.index()) {
            return Optional.empty();
        }
        List<LogChunk> log = archive.chunks(earlier.index(), chunk -> chunk.index() >= throughIndex);
        return Optional.of(new ArchiveRange(archive, earlier, log, throughIndex, throughMillis));
    }

    /** Opens the backup. A failure surfaces only after everything before it has been read. */
    public InputStream open() throws IOException {
        Pipe pipe = Pipe.open();
        ExecutorService threads = Executors.newSingleThreadExecutor(Daemons.shared("dsfm-archive"));
        TemporaryDirectory temporary = TemporaryDirectory.create("jars");
        Future<Boolean> written = threads.submit(() -> {
            try (OutputStream out = new BufferedOutputStream(Channels.newOutputStream(pipe.sink()), 1 << 16)) {
                write(out, temporary.path());
                return true;
            }
        });
        return new BufferedInputStream(
                new FilterInputStream(Channels.newInputStream(pipe.source())) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        int count = super.read(bytes, offset, length);
                        if (count < 0) {
                            ChunkReader.await(written);
                        }
                        return count;
                    }

                    @Override
                    public void close() throws IOException {
                        threads.shutdownNow();
                        super.close();
                        temporary.close();
                    }
                },
                1 << 16);
    }

    private void write(OutputStream out, Path temporary) throws IOException {
        try {
            long identity = archive.identity();
            List<Path> jars = fetchJars(temporary);
            BackupWriter writer;
            SnapshotStart start;
            try (InputStream in = archive.read(snapshot.key())) {
                start = SnapshotStart.peek(in);
                start.require(snapshot, identity);
                long bytes = start.header().snapshotBytes();
                // A fixed id, because every node must derive the same group id from its restore.
                var header =
                        new BackupHeader(identity, throughMillis, start.header().origin(), bytes);
                writer = new BackupWriter(out, header, jars);
                writer.snapshot(new BackupReader(in).snapshot(), bytes);
            } catch (DamagedBackupException e) {
                throw new DamagedBackupException(snapshot.key() + ": " + e.getMessage()
                        + "; without that object, the previous snapshot is used");
            }
            writeLog(start.last(), identity, writer);
        } catch (NoSuchFileException e) {
            requireUnexpired();
            throw new DamagedBackupException("an object is missing: " + e.getFile());
        }
    }

    /** Leaves out a jar that is damaged or missing. The replay may not need it, or may have its own build. */
    private List<Path> fetchJars(Path temporary) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String name : archive.jars().withFixes(archive.jars().toReplay(snapshot.index(), throughIndex))) {
            try {
                jars.add(archive.jars().fetch(name, temporary).file());
            } catch (DamagedBackupException | NoSuchFileException e) {
                requireUnexpired();
                LOG.warn("continuing without an archived jar, which is damaged or missing: jar={}", name);
            }
        }
        return jars;
    }

    private void writeLog(EntryMark start, long identity, BackupWriter writer) throws IOException {
        EntryMark last = start;
        LoggedDecisions decisions = new LoggedDecisions(archive.decisions(), archive.skips());
        try (ChunkReader reader = new ChunkReader(archive, identity, chunks)) {
            for (int i = 0; i < chunks.size() && chunks.get(i).afterIndex() <= last.index(); i++) {
                ChunkContent content = reader.next();
                for (BackupEntry entry : content.after(last)) {
                    if (entry.index() <= throughIndex) {
                        writer.entry(new BackupEntry(
                                entry.term(),
                                entry.index(),
                                decisions.apply(entry.term(), entry.index(), entry.inputs())));
                    }
                }
                last = content.last();
            }
        }
        if (last.index() < throughIndex) {
            requireUnexpired();
            throw new DamagedBackupException("the archive has a gap after "
                    + Instant.ofEpochSecond(0, last.timestampNanos())
                    + "; 'dsfm verify' lists the ranges that it covers");
        }
        writer.end();
    }

    /** Tells retention from damage. Retention deletes the snapshot first. */
    private void requireUnexpired() throws IOException {
        List<ArchivedSnapshot> left = archive.snapshots();
        if (!left.isEmpty() && left.get(0).index() > snapshot.index()) {
            throw new ExpiredHistoryException(snapshot, left.get(0));
        }
    }
}
