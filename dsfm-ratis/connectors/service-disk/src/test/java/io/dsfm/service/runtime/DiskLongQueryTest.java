package io.dsfm.service.runtime;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class DiskLongQueryTest extends LongQueryContract {

    @TempDir
    static Path directory;

    @Override
    protected String engine() {
        return "disk";
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("directory", directory.toString(), "cache", "4MiB");
    }
}
