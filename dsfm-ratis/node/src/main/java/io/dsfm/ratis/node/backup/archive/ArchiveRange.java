package io.dsfm.ratis.node.backup.archive;

import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.node.backup.RestorePoint;
import io.dsfm.ratis.node.backup.format.BackupEntry;
import io.dsfm.ratis.node.backup.format.BackupHeader;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.backup.format.BackupWriter;
import io.dsfm.ratis.node.backup.format.DamagedBackupException;
import io.dsfm.ratis.thread.Daemons;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot and the chunks after it, which can be read as one backup.
 *
 * @param throughIndex the last entry to include
 * @param throughMillis the time that the backup claims to reach
 */
public record ArchiveRange(
        Archive archive, ArchivedSnapshot snapshot, List<LogChunk> chunks, long throughIndex, long throughMillis) {

    /** Chunks are small, so a remote store's latency would otherwise dominate. */
    public static final int READ_AHEAD = 12;

    static ArchiveRange of(Archive archive, @Nullable RestorePoint start, RestorePoint until) throws IOException {
        ArchiveHead head = archive.head(); // first, so that the listings include all that it promises
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        List<ArchivedSnapshot> starts = starts(snapshots, start, until);
        long beyondIndex = snapshots.stream()
                .filter(each -> !each.isAtOrBefore(until))
                .mapToLong(ArchivedSnapshot::index)
                .reduce(Long.MAX_VALUE, Math::min);
        Predicate<LogChunk> isBeyond =
                chunk -> chunk.index() >= beyondIndex || chunk.timestampNanos() > until.timestampNanos();
        List<LogChunk> chunks = archive.chunks(starts.get(0).index(), isBeyond);
        ArchivedSnapshot first = oldestAfterGaps(starts, chunks, head);

        ArchiveHead end = (chunks.isEmpty() ? head : head.after(chunks.get(chunks.size() - 1)))
                .through(TimeUnit.NANOSECONDS.toMillis(first.timestampNanos()));
        if (until.timestampNanos() != Long.MAX_VALUE
                && TimeUnit.NANOSECONDS.toMillis(until.timestampNanos()) > end.throughMillis()) {
            throw new IOException(
                    "the archive ends before the requested time, at " + Instant.ofEpochMilli(end.throughMillis()));
        }
        // The head reveals chunks that are missing at the end.
        long lastIndex = chunks.stream().anyMatch(isBeyond) ? end.index() : Math.max(end.index(), head.index());
        List<LogChunk> needed =
                chunks.stream().filter(chunk -> chunk.index() > first.index()).toList();
        return new ArchiveRange(archive, first, needed, Math.max(lastIndex, first.index()), end.throughMillis());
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

    /** Returns the oldest snapshot that no gap separates from the newest, which may be a moment ahead of the log. */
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

    /** Opens the backup. A failure surfaces only after everything before it has been read. */
    public InputStream open() throws IOException {
        Pipe pipe = Pipe.open();
        ExecutorService threads = Executors.newCachedThreadPool(Daemons.shared("dsfm-archive"));
        Path temporary = Files.createTempDirectory("dsfm-jars");
        Future<Boolean> written = threads.submit(() -> {
            try (OutputStream out = new BufferedOutputStream(Channels.newOutputStream(pipe.sink()), 1 << 16)) {
                write(out, temporary, threads);
                return true;
            }
        });
        return new BufferedInputStream(
                new FilterInputStream(Channels.newInputStream(pipe.source())) {
                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        int count = super.read(bytes, offset, length);
                        if (count < 0) {
                            await(written);
                        }
                        return count;
                    }

                    @Override
                    public void close() throws IOException {
                        threads.shutdownNow();
                        super.close();
                        FileTree.delete(temporary);
                    }
                },
                1 << 16);
    }

    private void write(OutputStream out, Path temporary, ExecutorService threads) throws IOException {
        long identity = archive.identity();
        List<Path> jars = new ArrayList<>();
        for (String name : archive.jars(snapshot.index(), throughIndex)) {
            jars.add(archive.fetchJar(name, temporary));
        }
        BackupWriter writer;
        try (InputStream in = archive.read(snapshot.key())) {
            BackupReader base = new BackupReader(in);
            long bytes = base.header().snapshotBytes();
            if (base.header().origin().identity() != identity) {
                throw new DamagedBackupException("it belongs to another group");
            }
            // A fixed id, because every node must derive the same group id from its restore.
            writer = new BackupWriter(
                    out, new BackupHeader(identity, throughMillis, base.header().origin(), bytes), jars);
            writer.snapshot(base.snapshot(), bytes);
        } catch (DamagedBackupException e) {
            throw new DamagedBackupException(
                    snapshot.key() + ": " + e.getMessage() + "; without that object, the previous snapshot is used");
        }
        Queue<Future<List<BackupEntry>>> ahead = new ArrayDeque<>();
        long index = snapshot.index();
        long timestampNanos = snapshot.timestampNanos();
        for (int i = 0; i < chunks.size() && chunks.get(i).afterIndex() <= index; i++) {
            for (LogChunk next : chunks.subList(i + ahead.size(), Math.min(i + READ_AHEAD, chunks.size()))) {
                ahead.add(threads.submit(() -> next.read(archive, identity)));
            }
            for (BackupEntry entry : await(ahead.remove())) {
                if (entry.index() > index && entry.index() <= throughIndex) {
                    writer.entry(entry);
                }
            }
            index = chunks.get(i).index();
            timestampNanos = chunks.get(i).timestampNanos();
        }
        if (index < throughIndex) {
            throw new DamagedBackupException("the archive has a gap after " + Instant.ofEpochSecond(0, timestampNanos)
                    + "; 'dsfm verify' lists the ranges that it covers");
        }
        writer.end();
    }

    public static <T> T await(Future<T> result) throws IOException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }
}
