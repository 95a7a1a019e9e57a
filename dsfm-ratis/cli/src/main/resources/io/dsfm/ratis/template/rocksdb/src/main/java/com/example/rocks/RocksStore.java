package com.example.rocks;

import io.dsfm.statemachine.Checkpointable;
import io.dsfm.statemachine.Freezable;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.Checkpoint;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteOptions;

/** Keeps the rows in RocksDB. DSFM's log makes them durable, so RocksDB needs no log of its own. */
final class RocksStore extends Store implements Checkpointable, Freezable, AutoCloseable {

    /** Holds the digest in a checkpoint. No row has an empty key. */
    private static final byte[] DIGEST_KEY = {};

    private static final byte[] FIRST_KEY = {0};

    /** The instance pauses while a checkpoint flushes this buffer. */
    private static final long WRITE_BUFFER_BYTES = 8 << 20;

    private final Options options;
    private final WriteOptions writeOptions;
    private final RocksDB rocks;

    /** Opens a directory that is empty, or has the files of a checkpoint. */
    RocksStore(Path directory) throws IOException {
        loadLibrary(directory);
        options = new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setAvoidFlushDuringShutdown(true);
        writeOptions = new WriteOptions().setDisableWAL(true);
        try {
            rocks = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        byte[] saved = get(DIGEST_KEY);
        digest = saved == null ? 0 : ByteBuffer.wrap(saved).getLong();
    }

    /** Unpacks the native library where DSFM cleans up. In the temporary directory, each crash would leave a copy. */
    private static void loadLibrary(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (UnsatisfiedLinkError e) {
            // The volume may be mounted noexec. The next call tries the temporary directory.
        }
        RocksDB.loadLibrary();
    }

    @Override
    byte[] get(byte[] key) {
        try {
            return rocks.get(key);
        } catch (RocksDBException e) {
            throw new IOError(e); // tells DSFM that the store has failed, and not the input
        }
    }

    @Override
    void put(byte[] key, byte[] value) {
        try {
            rocks.put(writeOptions, key, value);
        } catch (RocksDBException e) {
            throw new IOError(e);
        }
    }

    @Override
    void clear() {
        byte[] afterLastKey = new byte[Command.KEY_BYTES_MAX + 1];
        Arrays.fill(afterLastKey, (byte) 0xff);
        try {
            rocks.deleteRange(writeOptions, FIRST_KEY, afterLastKey);
        } catch (RocksDBException e) {
            throw new IOError(e);
        }
    }

    @Override
    public void checkpoint(Path target) throws IOException {
        put(DIGEST_KEY, ByteBuffer.allocate(Long.BYTES).putLong(digest).array());
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public boolean isImmutable(Path file) {
        return file.toString().endsWith(".sst");
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        write(null, out);
    }

    @Override
    public View freeze() {
        Snapshot snapshot = rocks.getSnapshot();
        return new View() {
            @Override
            public void writeSnapshot(OutputStream out) throws IOException {
                write(snapshot, out);
            }

            @Override
            public void release() {
                rocks.releaseSnapshot(snapshot);
            }
        };
    }

    /** Writes the rows of a RocksDB snapshot, or the current ones if it is null. */
    private void write(Snapshot snapshot, OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        try (ReadOptions read = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
                RocksIterator rows = rocks.newIterator(read)) {
            for (rows.seek(FIRST_KEY); rows.isValid(); rows.next()) {
                writeRow(rows.key(), rows.value(), out);
            }
            rows.status(); // otherwise a damaged file would look like the last row
        } catch (RocksDBException e) {
            throw new IOError(e);
        }
        writeEnd(out);
    }

    @Override
    public void close() {
        rocks.close();
        writeOptions.close();
        options.close();
    }
}
