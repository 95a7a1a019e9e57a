package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFileTest {

    /** The JDK's zip file system stands in for Windows: it is not POSIX, and cannot open a directory either. */
    @Test
    void worksWhereDirectoriesCannotBeOpened(@TempDir Path folder) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(folder.resolve("a.zip"), Map.of("create", "true"))) {
            Path directory = Files.createDirectory(files.getPath("/data"));
            assertThatIOException().isThrownBy(() -> FileChannel.open(directory).close());

            DurableFile.write(directory, "vote", "n1".getBytes(UTF_8));
            DurableFile.force(directory.resolve("vote"));

            assertThat(Files.readString(directory.resolve("vote"))).isEqualTo("n1");
        }
    }
}
