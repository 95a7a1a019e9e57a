package io.dsfm.service.disk;

import io.dsfm.service.store.Engine;
import io.dsfm.service.store.Store;
import java.io.DataInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The engine of the {@code disk} variant. Its settings are {@code directory} and {@code cache}. RocksDB is not loaded
 * before the first store is created.
 */
public final class DiskEngine implements Engine {

    @Override
    public String name() {
        return "disk";
    }

    @Override
    public Store create(Map<String, String> settings) {
        DiskSettings parsed = DiskSettings.parse(settings);
        try {
            return new DiskStore(open(parsed, null), Map.of());
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    @Override
    public Store reopen(Map<String, String> settings, InputStream description) throws IOException {
        DataInputStream in = new DataInputStream(description);
        KeptDatabase kept = KeptDatabase.readFrom(in);
        Database database = open(DiskSettings.parse(settings), kept);
        try {
            // Damage that surfaced later would stop the instance, and again after every restart.
            database.rocks.verifyChecksum();
            LaterWrites.undo(in, database);
            return new DiskStore(database, kept.tableNumbers());
        } catch (IOException | RocksDBException | RuntimeException e) {
            database.release();
            throw new IOException("cannot use the files in " + kept.directory() + ": " + e.getMessage(), e);
        }
    }

    private static Database open(DiskSettings settings, @Nullable KeptDatabase kept) throws IOException {
        ScratchDirectory directory = scratchDirectory(settings.directory());
        Database database = null;
        try {
            NativeLibrary.load(settings.directory());
            KeptDirectories.deleteOrphans(directory.path());
            if (kept != null) {
                kept.copyTo(directory.path());
            }
            database =
                    Database.open(directory, settings, kept == null ? System.currentTimeMillis() : kept.erasedMillis());
            return database;
        } finally {
            if (database == null) {
                directory.close();
            }
        }
    }

    private static ScratchDirectory scratchDirectory(Path parent) {
        try {
            return ScratchDirectory.create(parent);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the disk engine cannot create files in '" + parent
                            + "'; set 'directory' to a writable directory with free space: " + e,
                    e);
        }
    }
}
