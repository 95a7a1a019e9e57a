package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What goes when a directory is deleted, and what stays. */
final class FileTreeTest {

    @TempDir
    private Path folder;

    @Test
    void deletesAllBelowButNothingThatALinkPointsTo() throws IOException {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Path kept = Files.writeString(outside.resolve("kept"), "kept");
        Path below = Files.createDirectories(folder.resolve("root/below"));
        Files.writeString(below.resolve("file"), "gone");
        Files.createSymbolicLink(below.resolve("link"), outside);
        Files.createSymbolicLink(below.resolve("dangling"), folder.resolve("nowhere"));
        Path linked = Files.createSymbolicLink(folder.resolve("linked"), outside);

        FileTree.delete(folder.resolve("root"));
        FileTree.delete(linked);

        assertThat(folder.toFile().list()).containsExactly("outside");
        assertThat(kept).hasContent("kept");
    }

    @Test
    void takesAFileAndWhatIsNotThere() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "gone");

        FileTree.delete(file);
        FileTree.delete(file);

        assertThat(folder).isEmptyDirectory();
    }
}
