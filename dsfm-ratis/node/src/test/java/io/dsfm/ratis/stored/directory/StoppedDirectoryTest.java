package io.dsfm.ratis.stored.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoppedDirectoryTest {

    private static final Path SLEEP = Path.of("/bin/sleep");

    @TempDir
    private Path directory;

    @Test
    void isHeldAgainstNodesAndNotWhileOneRuns() throws Exception {
        NodeConfig config = TestConfigs.config("g", "n1", "counter", List.of("fast"), directory);
        try (DataDirectory running = DataDirectory.open(config, 1)) {
            assertThat(StoppedDirectory.hold(running.path())).isEmpty();
        }
        try (StoppedDirectory held = StoppedDirectory.hold(directory).orElseThrow()) {
            assertThat(held).isNotNull();
            assertThatThrownBy(() -> DataDirectory.open(config, 1))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("is already in use in this process");
        }
        DataDirectory.open(config, 1).close();
    }

    /** Nobody can open a program that runs for writing, whatever the rights: as on a disk that is mounted read-only. */
    @Test
    void needsNoRightToWrite() throws Exception {
        assumeTrue(Files.isExecutable(SLEEP));
        Path lock = Files.copy(SLEEP, directory.resolve(DataDirectory.LOCK_FILE));
        Process running = new ProcessBuilder(lock.toString(), "60").start();
        try {
            StoppedDirectory.hold(directory).orElseThrow().close();
        } finally {
            running.destroyForcibly().waitFor();
        }
    }
}
