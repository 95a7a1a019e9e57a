package io.dsfm.service.disk;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * One reference to a {@link Database}, for its current rows or for a snapshot. All native calls go through a handle,
 * because RocksDB crashes the JVM if an object is used after it was closed. An unreachable handle closes itself.
 *
 * <p>Threading: thread-safe. {@link #close} waits for a call in progress.
 */
final class Handle {

    /** Native calls that need the database and the read options to stay open. */
    interface Call<T extends @Nullable Object> {
        T run(Database database, ReadOptions options) throws RocksDBException;
    }

    private static final Cleaner CLEANER = Cleaner.create();

    private final Database database;
    private final ReadOptions options;
    private final Cleaner.Cleanable cleanable;
    private boolean isClosed;

    /** Takes over one reference to the database, and the snapshot. */
    Handle(Database database, @Nullable Snapshot snapshot) {
        this.database = database;
        // A snapshot is read once from end to end, which should not evict the rows in use.
        this.options = new ReadOptions().setSnapshot(snapshot).setFillCache(snapshot == null);
        this.cleanable = CLEANER.register(this, cleanup(database, options, snapshot));
    }

    private static Runnable cleanup(Database database, ReadOptions options, @Nullable Snapshot snapshot) {
        return () -> {
            options.close();
            if (snapshot != null) {
                database.rocks.releaseSnapshot(snapshot);
            }
            database.release();
        };
    }

    synchronized <T extends @Nullable Object> T call(Call<T> call) {
        if (isClosed) {
            throw new IllegalStateException("the store or view is closed");
        }
        try {
            return call.run(database, options);
        } catch (RocksDBException e) {
            throw database.failure(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /** Returns a handle for the rows as they are now. */
    Handle snapshot() {
        return call((open, unused) -> {
            Snapshot snapshot = open.rocks.getSnapshot();
            open.retain();
            return new Handle(open, snapshot);
        });
    }

    /** Returns another handle for the current rows, whose calls do not wait for this one's. */
    Handle share() {
        return call((open, unused) -> {
            open.retain();
            return new Handle(open, null);
        });
    }

    synchronized void close() {
        isClosed = true;
        cleanable.clean();
    }
}
