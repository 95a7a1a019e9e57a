package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemporaryDirectoryTest {
    @Test
    void deletesItselfAndWhatDeadProcessesLeftButNothingElse(@TempDir Path parent) throws IOException {
        Path dead =
                Files.createDirectories(parent.resolve("dsfm-jars-1-2-3/files")).getParent();
        Path alive = Files.createDirectory(parent.resolve("dsfm-jars-1-2-4"));
        Path data = Files.createDirectory(parent.resolve("dsfm-data"));
        Files.createFile(dead.resolve(ProcessLock.FILE));
        Files.createFile(data.resolve(ProcessLock.FILE));

        try (ProcessLock held = ProcessLock.tryLock(alive, ProcessLock.FILE);
                TemporaryDirectory first = TemporaryDirectory.create(parent, "jars")) {
            TemporaryDirectory.create(parent, "jars").close();
            assertThat(held).isNotNull();
            assertThat(first.path()).isEmptyDirectory();
        }

        assertThat(FileTree.list(parent, "*")).containsExactlyInAnyOrder(alive, data);
    }
}
