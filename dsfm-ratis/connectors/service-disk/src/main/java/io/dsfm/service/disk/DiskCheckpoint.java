package io.dsfm.service.disk;

import io.dsfm.service.store.Checkpoint;
import java.io.DataOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import org.rocksdb.RocksDBException;

/**
 * A RocksDB checkpoint: hard links to the database's immutable files, and copies of its few small ones. Its description
 * is a {@link KeptDatabase}, followed by the {@link LaterWrites}.
 *
 * @param stopRecording ends the recording of {@code later}; may run more than once
 */
record DiskCheckpoint(Handle handle, Map<String, Integer> tableNumbers, LaterWrites later, Runnable stopRecording)
        implements Checkpoint {

    @Override
    public Path write(Path owner, OutputStream description) throws IOException {
        Path live = handle.call((database, options) -> database.path());
        KeptDirectories.deleteOrphans(live);
        Path directory = KeptDirectories.create(live, owner);
        try {
            long erasedMillis = handle.call((database, options) -> capture(database, directory));
            stopRecording.run();
            DataOutputStream out = new DataOutputStream(description);
            KeptDatabase.of(directory, erasedMillis, tableNumbers).writeTo(out);
            later.writeTo(out);
            return directory;
        } catch (IOException | IOError e) {
            KeptDirectories.delete(directory);
            throw new IOException("cannot keep the disk engine's files: " + e.getMessage(), e);
        }
    }

    /** Flushes and links the files, which RocksDB also fsyncs. Returns {@link Database#erasedMillis} for them. */
    private static long capture(Database database, Path directory) throws RocksDBException {
        long erasedMillis = database.erasedMillis(); // first, because a compaction may end during the capture
        try (var checkpoint = org.rocksdb.Checkpoint.create(database.rocks)) {
            checkpoint.createCheckpoint(KeptDatabase.filesIn(directory).toString());
        }
        return erasedMillis;
    }

    @Override
    public void close() {
        stopRecording.run();
        handle.close();
    }
}
