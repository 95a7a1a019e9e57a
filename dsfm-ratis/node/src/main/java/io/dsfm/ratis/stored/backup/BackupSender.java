package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.proto.BackupPiece;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Serves backups of a running node. The receiver pulls one chunk at a time, which provides backpressure and reveals
 * when it has gone.
 *
 * <p>Threading: any thread; non-blocking. Each backup runs on its own thread.
 */
public final class BackupSender implements AutoCloseable {

    /** More than one, so that a new backup need not wait for an abandoned one to time out. */
    private static final int TRANSFERS_MAX = 4;

    /** Higher, because backups must not stall an archive. */
    private static final int TRANSFERS_MAX_FOR_ARCHIVE = 4 * TRANSFERS_MAX;

    private static final int WAITING_OFFERS_MAX = 256;
    private static final long CHECK_NANOS = 5_000_000;

    private final ArchiveSource source;
    private final Restorability restorability;
    private final Supplier<Origin> origin;
    private final LongSupplier settledIndex;
    private final LongPredicate mayYetFail;
    private final BooleanSupplier isDisputed;
    private final Duration timeout;
    private final Map<Long, BackupTransfer> transfers = new HashMap<>();
    private final ExecutorService offers = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(WAITING_OFFERS_MAX),
            Daemons.named("dsfm-archive-offers"));
    private long lastId;

    /**
     * Creates a sender.
     *
     * @param settledIndex the highest index that is both committed and fsynced
     * @param mayYetFail whether the group may still fail a call in the entries up to an index
     * @param isDisputed whether this node's state may be on the losing side of a dispute
     * @param timeout how long a backup waits for the next request, and for the log to reach the requested index
     */
    public BackupSender(
            ArchiveSource source,
            Restorability restorability,
            Supplier<Origin> origin,
            LongSupplier settledIndex,
            LongPredicate mayYetFail,
            BooleanSupplier isDisputed,
            Duration timeout) {
        this.isDisputed = isDisputed;
        this.source = source;
        this.restorability = restorability;
        this.origin = origin;
        this.settledIndex = settledIndex;
        this.mayYetFail = mayYetFail;
        this.timeout = timeout;
        this.lastId = System.nanoTime() & Long.MAX_VALUE >> 1; // avoids the ids of earlier runs
    }

    /** Returns the next chunk of a backup, or starts a new backup. The future fails with {@link IOException}. */
    public synchronized CompletableFuture<BackupPiece> next(BackupRequest request) {
        boolean asksForOffer = request.hasArchive() && request.getPartCase() == BackupRequest.PartCase.PART_NOT_SET;
        if (asksForOffer) {
            return CompletableFuture.completedFuture(request.getArchive())
                    .thenApplyAsync(source::offer, offers)
                    .thenApply(offer -> BackupPiece.newBuilder()
                            .setOffer(offer)
                            .setLast(true)
                            .build());
        }
        CompletableFuture<BackupPiece> piece = new CompletableFuture<>();
        try {
            transfer(request).ask(piece);
        } catch (IOException e) {
            piece.completeExceptionally(e);
        }
        return piece;
    }

    private BackupTransfer transfer(BackupRequest request) throws IOException {
        if (request.getBackupId() != 0) {
            BackupTransfer known = transfers.get(request.getBackupId());
            if (known == null) {
                throw new IOException("unknown backup: it timed out after " + timeout.toSeconds()
                        + " s without a request, or the node was restarted");
            }
            return known;
        }
        boolean hasState = !request.hasArchive() || request.getPartCase() == BackupRequest.PartCase.SNAPSHOT;
        if (hasState && isDisputed.getAsBoolean()) {
            throw new IOException(
                    "this node's state is disputed; see 'dsfm dispute', or back up another node with --from");
        }
        int limit = request.hasArchive() ? TRANSFERS_MAX_FOR_ARCHIVE : TRANSFERS_MAX;
        if (transfers.size() >= limit) {
            throw new IOException("too many concurrent backups: limit=" + TRANSFERS_MAX);
        }
        long id = ++lastId;
        BackupTransfer started = new BackupTransfer(id, timeout, out -> {
            try {
                write(request, out);
            } catch (DamagedDataException | IOException e) {
                if (e instanceof DamagedDataException || e.getCause() instanceof DamagedSegmentException) {
                    verifyLog();
                }
                throw e;
            }
        });
        transfers.put(id, started);
        started.start(() -> remove(id));
        return started;
    }

    private void write(BackupRequest request, OutputStream out) throws IOException, DamagedDataException {
        if (request.hasArchive()) {
            source.write(request, origin.get(), out);
            return;
        }

        restorability.awaitCheck();
        long throughIndex = awaitSettled(request.getThroughIndex());
        awaitDecided(throughIndex);
        StoredBackup.write(
                source.group(),
                SnapshotAndLog.Extent.of(request),
                source.isRefused(),
                restorability,
                request.getWithJars(),
                origin.get(),
                throughIndex,
                out);
    }

    /** A backup reads the files directly. The node repairs damage once its log has come across it too. */
    private void verifyLog() throws IOException {
        long lastIndex = source.log().lastIndex();
        long index = 0;
        while (index >= 0 && index <= lastIndex) {
            index = source.log().verify(index, ArchiveSource.CHUNK_BYTES);
        }
    }

    /** Waits until {@code wantedIndex} is committed and fsynced, and returns the highest such index. */
    private long awaitSettled(long wantedIndex) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            long settled = settledIndex.getAsLong();
            if (settled >= wantedIndex) {
                return settled;
            }
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                throw new IOException("this node has not caught up with the group's commit index: committedIndex="
                        + settled + ", wantedIndex=" + wantedIndex + ", waited=" + timeout.toSeconds() + " s");
            }
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
    }

    /**
     * Waits for the decision about a call that exceeds a limit, without which a restore could not get past it. The backup of
     * a group that cannot decide is still worth having.
     */
    private void awaitDecided(long index) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (mayYetFail.test(index)
                && System.nanoTime() - deadlineNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, CHECK_NANOS);
        }
    }

    private synchronized void remove(long id) {
        transfers.remove(id);
    }

    /** Aborts all backups in progress. */
    @Override
    public synchronized void close() {
        offers.shutdown();
        transfers.values().forEach(BackupTransfer::end);
    }
}
