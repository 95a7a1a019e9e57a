package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.stored.directory.DataDirectory;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.support.thread.Termination;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the {@link MemberListFile} current. It writes in the background, because the members change on threads that also carry
 * heartbeats, and a few slow fsyncs there would cause an election.
 *
 * <p>Threading: any thread. Only {@link #awaitWritten}, {@link #repair} and {@link #close} block.
 */
final class MemberListStore {
    private static final Logger LOG = LoggerFactory.getLogger(MemberListStore.class);

    private final Path directory;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Daemons.named("members"));
    private final RateLimitedWarning warning = new RateLimitedWarning();

    /** Orders the writes. */
    private final Object fileLock = new Object();

    /** The members in the file, with their latest index. */
    private @Nullable MemberList stored;

    /** The members that are about to be written, or null. */
    private @Nullable MemberList pending;

    MemberListStore(Path directory, @Nullable MemberList stored) {
        this.directory = directory;
        this.stored = stored;
    }

    /** Every leader appends the same members again. That index is left to {@link #repair}, so that a failover costs no fsync. */
    synchronized void store(MemberList list) {
        if (pending != null) {
            pending = list;
        } else if (stored != null && stored.hasMembersOf(list)) {
            stored = list.index() > stored.index() ? list : stored;
        } else if (!writer.isShutdown()) {
            pending = list;
            writer.execute(() -> writeFrom(list));
        }
    }

    /** Waits until the members that were stored before are written, or have failed to be. */
    void awaitWritten() {
        CompletableFuture<Void> written;
        synchronized (this) {
            written = writer.isShutdown()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.runAsync(() -> {}, writer);
        }
        written.join();
    }

    private void writeFrom(MemberList first) {
        MemberList list = first;
        try {
            while (list != null) {
                synchronized (fileLock) {
                    MemberListFile.write(directory, list);
                    list = onWritten(list);
                }
            }
        } catch (IOException | DamagedDataException | RuntimeException e) {
            // Not fatal: without the file, the next start uses the configuration until it has read the log.
            String what = "could not persist the group's members, will retry";
            warning.log(LOG, Level.WARN, what, what + ": " + e);
            synchronized (this) {
                pending = null;
            }
        }
    }

    /** Returns the members to write next, if they have changed again. */
    private synchronized @Nullable MemberList onWritten(MemberList list) {
        stored = list;
        pending = pending == null || pending.hasMembersOf(list) ? null : pending;
        return pending;
    }

    private synchronized @Nullable MemberList stored() {
        return stored;
    }

    /**
     * Rewrites the file if it is damaged or missing, and returns whether it was. Also stores a new index of the same
     * members, which lets a start check Ratis's copy of that entry.
     */
    boolean repair() throws IOException {
        synchronized (fileLock) {
            MemberList current = stored();
            MemberList found = readIfIntact();
            if (current == null || (found != null && found.index() >= current.index())) {
                return false;
            }
            if (found == null) {
                new DamagedFiles(directory).keepCopy(directory.resolve(DataDirectory.MEMBERS_FILE));
            }
            try {
                MemberListFile.write(directory, current);
            } catch (DamagedDataException e) {
                throw new IOException(e.getMessage(), e);
            }
            return found == null;
        }
    }

    private @Nullable MemberList readIfIntact() throws IOException {
        try {
            return MemberListFile.read(directory);
        } catch (DamagedDataException e) {
            return null;
        }
    }

    /** Finishes a pending write. */
    void close() {
        synchronized (this) {
            writer.shutdown();
        }
        Termination.await("members", writer);
    }
}
