package io.dsfm.service.disk;

import io.dsfm.service.store.Engine;
import io.dsfm.service.store.Store;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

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
        ScratchDirectory directory = scratchDirectory(parsed.directory());
        Database database = null;
        try {
            NativeLibrary.load(parsed.directory());
            database = Database.open(directory, parsed);
            return new DiskStore(database);
        } catch (IOException e) {
            throw new IOError(e);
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
