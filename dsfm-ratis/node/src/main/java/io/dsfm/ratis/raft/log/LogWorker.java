package io.dsfm.ratis.raft.log;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.DeferredDeletion;
import io.dsfm.ratis.support.disk.DiskCalls;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the log's changes to its files, in order. Consecutive entries share one write and one fsync.
 *
 * <p>Threading: tasks are queued under the log's monitor, and run on the worker's thread.
 *
 * <p>Failure: the first failure is reported to the state machine, and fails all later tasks.
 */
final class LogWorker {

    private static final Logger LOG = LoggerFactory.getLogger(LogWorker.class);

    /** A last resort. Flow control normally keeps the queue far shorter. */
    private static final int QUEUED_BYTES_MAX = 64 << 20;

    private static final long STOP_MILLIS = 3_000;

    final DiskCalls diskCalls = new DiskCalls();

    private final RaftServer.Division division;
    private final Path directory;
    private final SyncedEntryFile synced;
    private final DamagedFiles damaged;
    private final RetainedFiles retained;
    private final SegmentWriter writer;
    private final LogMetrics metrics;
    private final Thread thread;
    private final FlushIndex flushIndex;
    private final Queue<Task> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final List<Write> batch = new ArrayList<>();
    private final FileAction writeBatch = this::writeBatch;

    /** Runs the fsyncs if entries do not wait for them. */
    private final @Nullable ExecutorService background;

    private volatile Runnable afterFlush = () -> {};
    private volatile boolean isIdle;
    private volatile boolean isStopped;
    private volatile @Nullable Throwable failure;

    private sealed interface Task {}

    private record Write(
            LogEntryProto entry, long queuedNanos, @Nullable CompletableFuture<Long> done) implements Task {}

    private record Change(FileAction action, CompletableFuture<Void> done) implements Task {}

    private interface FileAction {
        void run() throws IOException;
    }

    LogWorker(
            RaftServer.Division division,
            Path directory,
            LogFiles files,
            RaftProperties properties,
            FlushIndex flushIndex,
            LogMetrics metrics) {
        this.division = division;
        this.retained = new RetainedFiles(new RaftDirectory(Objects.requireNonNull(directory.getParent())));
        this.directory = directory;
        this.synced = files.synced();
        this.damaged = files.damaged();
        this.writer = new SegmentWriter(
                RaftServerConfigKeys.Log.segmentSizeMax(properties).getSize());
        this.flushIndex = flushIndex;
        this.metrics = metrics;
        this.thread = new Thread(this::run, division.getMemberId() + "-LogWorker");
        this.background = RaftServerConfigKeys.Log.unsafeFlushEnabled(properties)
                ? Executors.newSingleThreadExecutor(Daemons.named("log-fsync"))
                : null;
        metrics.watchQueue(queue);
    }

    void start(@Nullable Segment open) throws IOException {
        if (open != null) {
            writer.resume(open.file.path(), open.sizeBytes());
        }
        thread.start();
    }

    void setAfterFlush(Runnable action) {
        afterFlush = action;
    }

    boolean isFull() {
        return queuedBytes.get() > QUEUED_BYTES_MAX;
    }

    boolean hasFailed() {
        return failure != null;
    }

    /** Queues an entry. {@code done} completes once it is durable, with everything before it. */
    void write(LogEntryProto entry, @Nullable CompletableFuture<Long> done) {
        queuedBytes.addAndGet(entry.getSerializedSize());
        add(new Write(entry, System.nanoTime(), done));
    }

    void create(SegmentPath file) {
        change(() -> {
            writer.create(file.path());
            DurableFile.force(directory);
        });
    }

    void finish(SegmentPath file, long lastIndex) {
        change(() -> {
            if (background != null) {
                writer.force();
            }
            writer.close();
            file.endAt(lastIndex);
        });
    }

    /**
     * Queues a truncation. A crash after any of its steps leaves a valid log.
     *
     * @param emptied the files to delete, newest first
     * @param last the segment that now ends the log, if any
     */
    CompletableFuture<Void> truncate(long keptIndex, List<SegmentPath> emptied, @Nullable Segment last) {
        int keptBytes = last == null ? 0 : last.sizeBytes();
        EntryId kept = new EntryId(last == null ? 0 : last.term(keptIndex), keptIndex);
        flushIndex.onTruncating(keptIndex);
        return change(() -> {
            synced.resetTo(kept);
            writer.close();
            for (SegmentPath file : emptied) {
                remove(file);
                DurableFile.force(directory);
            }
            if (last != null) {
                // Readers ignore what follows the last entry in a file's name, but a file that is too short is damaged.
                last.file.endAt(keptIndex);
                DurableFile.force(directory);
                last.file.trim(keptBytes);
            }
            flushIndex.onTruncated(keptIndex);
            afterFlush.run();
        });
    }

    /**
     * Deletes the files, except that those with entries after {@code retainedAfter} become {@link RetainedFiles}. All nodes purge at
     * about the same index, so a quorum would stall if their workers had to free the space.
     */
    @SuppressWarnings("try")
    CompletableFuture<Void> purge(List<SegmentPath> files, long retainedAfter) {
        return change(() -> {
            try (var timed = metrics.purgeTime.time();
                    var held = DeferredDeletion.of(
                            files.stream().map(SegmentPath::path).toList())) {
                for (SegmentPath file : files) {
                    if (file.endIndex() <= retainedAfter || !tryRetain(file)) {
                        remove(file);
                    }
                }
            }
        });
    }

    private boolean tryRetain(SegmentPath file) {
        if (file.isDamaged()) {
            return false;
        }
        try {
            retained.add(file.path());
            return true;
        } catch (IOException e) { // a full disk needs the purge
            LOG.warn("cannot retain a log segment, deleting it: file={}, {}", file.path(), e.toString());
            return false;
        }
    }

    /** A file that cannot be moved stays, and the next start deals with it. */
    CompletableFuture<Void> setAside(List<SegmentPath> files, Path finding) {
        return change(() -> {
            for (SegmentPath file : files) {
                try {
                    Files.move(file.path(), finding.resolve(file.path().getFileName()));
                } catch (IOException e) {
                    LOG.warn("cannot set a log segment aside: file={}, {}", file.path(), e.toString());
                }
            }
        });
    }

    private void remove(SegmentPath file) throws IOException {
        if (file.isDamaged()) {
            try {
                damaged.setAside(file.path());
            } catch (IOException e) { // a full disk needs the purge
                LOG.warn("cannot set a damaged segment aside, deleting it: file={}, {}", file.path(), e.toString());
            }
        }
        file.delete();
    }

    /** Stops after the current task, and drops the others. */
    void close() throws IOException {
        isStopped = true;
        LockSupport.unpark(thread);
        // Ratis may close the division on a thread that it has just interrupted.
        boolean isInterrupted = Thread.interrupted();
        try {
            thread.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            isInterrupted = true;
        }
        try {
            if (thread.isAlive()) {
                LOG.warn("timed out waiting for the log worker: directory={}", directory);
                writer.abandon();
            } else {
                writer.close();
                if (failure == null && background == null) {
                    synced.onClosed();
                }
                synced.close();
            }
        } finally {
            if (background != null) {
                background.shutdown();
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private CompletableFuture<Void> change(FileAction action) {
        Change change = new Change(action, new CompletableFuture<>());
        add(change);
        return change.done;
    }

    private void add(Task task) {
        queue.add(task);
        if (isIdle) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        CodeInjectionForTesting.execute("LogWorker.run", division.getId(), null);
        FileAction flush = this::flushBatch;
        while (!isStopped && !thread.isInterrupted()) {
            Task task = queue.poll();
            if (task instanceof Write first) {
                batch.add(first);
                while (batch.size() < SegmentFile.UNSYNCED_ENTRIES_MAX && queue.peek() instanceof Write) {
                    batch.add((Write) queue.remove());
                }
                long takenNanos = System.nanoTime();
                attempt(flush, first.entry);
                completeBatch(takenNanos);
            } else if (task instanceof Change change) {
                attempt(() -> useDisk(change.action), null);
                complete(change.done, null);
            } else {
                awaitTask();
            }
        }
    }

    private void awaitTask() {
        isIdle = true;
        if (queue.isEmpty()) {
            LockSupport.park(this);
        }
        isIdle = false;
    }

    private void attempt(FileAction action, @Nullable LogEntryProto entry) {
        try {
            if (failure == null) {
                action.run();
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
            if (!isStopped) {
                division.getStateMachine().event().notifyLogFailed(e, entry);
            }
        }
    }

    private void flushBatch() throws IOException {
        long lastIndex = batch.get(batch.size() - 1).entry.getIndex();
        division.getStateMachine().data().flush(lastIndex).join();
        useDisk(writeBatch);
        metrics.syncedEntries = batch.size();
        flushIndex.onFlushed(lastIndex);
        afterFlush.run();
    }

    private void useDisk(FileAction action) throws IOException {
        diskCalls.begin();
        try {
            CodeInjectionForTesting.execute(SegmentLog.DISK_HOOK, division.getId(), null);
            action.run();
        } finally {
            diskCalls.end();
        }
    }

    private void writeBatch() throws IOException {
        long startNanos = System.nanoTime();
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            writer.write(write.entry);
        }
        writer.flush();
        if (background == null) {
            force(startNanos);
            LogEntryProto last = batch.get(batch.size() - 1).entry;
            synced.onSynced(new EntryId(last.getTerm(), last.getIndex()));
        } else {
            background.execute(() -> forceQuietly(startNanos));
        }
    }

    private void force(long startNanos) throws IOException {
        writer.force();
        metrics.syncTime.update(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }

    private void forceQuietly(long startNanos) {
        try {
            force(startNanos);
        } catch (IOException e) {
            LOG.debug("background fsync failed: {}", e.toString());
        }
    }

    private void completeBatch(long takenNanos) {
        long nowNanos = System.nanoTime();
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            queuedBytes.addAndGet(-write.entry.getSerializedSize());
            if (write.done != null) {
                complete(write.done, write.entry.getIndex());
            }
        }
        for (int i = 0; i < batch.size(); i++) {
            Write write = batch.get(i);
            metrics.queueTime.update(takenNanos - write.queuedNanos, TimeUnit.NANOSECONDS);
            metrics.appendTime.update(nowNanos - write.queuedNanos, TimeUnit.NANOSECONDS);
        }
        batch.clear();
    }

    private <T> void complete(CompletableFuture<T> done, @Nullable T value) {
        if (failure == null) {
            done.complete(value);
        } else {
            done.completeExceptionally(new RaftLogIOException("cannot write the log", failure));
        }
    }
}
