package io.dsfm.service.disk;

import io.dsfm.service.store.Engine;
import io.dsfm.service.store.StoreContract;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class DiskStoreTest extends StoreContract {

    @TempDir
    static Path directory;

    @Override
    protected Engine engine() {
        return new DiskEngine();
    }

    /** The smallest cache, so that the tests read from files as well as from write buffers. */
    @Override
    protected Map<String, String> settings() {
        return Map.of("directory", directory.toString(), "cache", "4MiB");
    }
}
