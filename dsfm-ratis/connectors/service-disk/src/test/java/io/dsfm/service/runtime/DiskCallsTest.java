package io.dsfm.service.runtime;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class DiskCallsTest extends CallsContract {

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

    @Override
    protected int seeds() {
        return 2;
    }
}
