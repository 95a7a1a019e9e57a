package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class StepwiseTruncationTest {

    private static final long SIZE = 2L * StepwiseTruncation.STEP_BYTES + 1;

    private Path file;
    private StepwiseTruncation truncation;

    @BeforeEach
    void createFile(@TempDir Path directory) throws IOException {
        file = directory.resolve("snapshot");
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(SIZE);
        }
        truncation = StepwiseTruncation.of(file);
    }

    @AfterEach
    void closeFile() throws IOException {
        truncation.channel().close();
    }

    @Test
    void emptiesADeletedFileThatNobodyUses() throws IOException {
        assertThat(sizeAfterDeletion()).isZero();
    }

    @Test
    void sparesAFileThatCouldNotBeDeleted() throws IOException {
        truncation.run();

        assertThat(Files.size(file)).isEqualTo(SIZE);
    }

    @Test
    void sparesAFileWithAHardLink() throws IOException {
        Files.createLink(file.resolveSibling("copy"), file);

        assertThat(sizeAfterDeletion()).isEqualTo(SIZE);
    }

    @Test
    void sparesAFileThatThisProcessIsReading() throws IOException {
        try (FileChannel reader = FileChannel.open(file)) {
            assertThat(sizeAfterDeletion()).isEqualTo(SIZE);
        }
    }

    @Test
    void sparesAFileThatAnotherProcessIsReading() throws IOException {
        Process reader =
                new ProcessBuilder("sleep", "60").redirectInput(file.toFile()).start();
        try {
            assertThat(sizeAfterDeletion()).isEqualTo(SIZE);
        } finally {
            reader.destroyForcibly();
        }
    }

    private long sizeAfterDeletion() throws IOException {
        Files.delete(file);
        truncation.run();
        return truncation.channel().size();
    }
}
