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
    private static final int READ_AHEAD = 12;

    static ArchiveRange of(Archive archive, @Nullable RestorePoint start, RestorePoint until) throws IOException {
        ArchiveHead head = archive.head(); // first, so that the listings include all that it promises
        List<ArchivedSnapshot> snapshots = archive.snapshots();
        RestorePoint latest = start == null ? until : start;
        List<ArchivedSnapshot> early =
                snapshots.stream().filter(each -> each.isAtOrBefore(latest)).toList();
        if (early.isEmpty()) {
            throw new IOException(
                    snapshots.isEmpty()
                            ? "the archive has no snapshot yet; see the archiver's log"
                            : "the archive starts after the requested moment, at " + snapshots.get(0));
        }
        long endIndex = snapshots.stream()
                .filter(each -> !each.isAtOrBefore(until))
                .mapToLong(ArchivedSnapshot::index)
                .min()
                .orElse(Long.MAX_VALUE);
        ArchivedSnapshot nearest = early.get(early.size() - 1);
        List<LogChunk> chunks = archive.chunks(
                (start == null ? early.get(0) : nearest).index(),
                chunk -> chunk.index() >= endIndex || chunk.timestampNanos() > until.timestampNanos());
        // The newest snapshot may be a moment ahead of the log.
        long completeIndex = start == null && !chunks.isEmpty()
                ? Math.min(nearest.index(), chunks.get(chunks.size() - 1).index())
                : nearest.index();
        for (int i = chunks.size() - 1; start == null && i >= 0 && chunks.get(i).index() >= completeIndex; i--) {
            completeIndex = Math.min(completeIndex, chunks.get(i).afterIndex());
        }
        long firstIndex = completeIndex;
        ArchivedSnapshot first = early.stream()
                .filter(each -> each.index() >= firstIndex)
                .findFirst()
                .orElseThrow();
        long throughIndex = Math.max(head.index(), first.index());
        head = head.through(TimeUnit.NANOSECONDS.toMillis(first.timestampNanos()));
        if (!chunks.isEmpty()) {
            LogChunk end = chunks.get(chunks.size() - 1);
            head = head.after(end);
            boolean isCut = end.index() >= endIndex || end.timestampNanos() > until.timestampNanos();
            throughIndex = isCut ? end.index() : Math.max(throughIndex, end.index());
        }
        if (until.timestampNanos() != Long.MAX_VALUE
                && TimeUnit.NANOSECONDS.toMillis(until.timestampNanos()) > head.throughMillis()) {
            throw new IOException(
                    "the archive ends before the requested time, at " + Instant.ofEpochMilli(head.throughMillis()));
        }
        return new ArchiveRange(
                archive,
                first,
                chunks.stream().filter(chunk -> chunk.index() > first.index()).toList(),
                throughIndex,
                head.throughMillis());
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
        try (InputStream in = new BufferedInputStream(archive.store().get(snapshot.key()))) {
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
                ahead.add(threads.submit(() -> next.read(archive.store(), identity)));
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

    private static <T> T await(Future<T> result) throws IOException {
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
