package io.dsfm.ratis.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class OutputFileTest {

    @TempDir
    private Path directory;

    @Test
    void takesItsPlaceWhenItIsWhole() throws Exception {
        Path file = Files.writeString(directory.resolve("results"), "before");
        try (OutputFile results = OutputFile.open(OutputTarget.of(file))) {
            results.out().write("after".getBytes(UTF_8));
            results.finish();
        }
        assertThat(file).hasContent("after");
        assertThat(directory).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void deletesWhatKilledCommandsLeftButNotTheFileOfARunningOne() throws Exception {
        Path file = directory.resolve("results");
        try (OutputFile running = OutputFile.open(OutputTarget.of(file))) {
            Files.createFile(directory.resolve("results.dsfm-0000abcd.part"));
            Files.setLastModifiedTime(
                    Files.createFile(directory.resolve("earlier.dsfm-0000abcd.part")), FileTime.fromMillis(0));

            OutputFile.write(file, "");
            running.finish();
        }
        assertThat(directory).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void leavesWhatIsThereIfItIsNot() throws Exception {
        Path file = Files.writeString(directory.resolve("results"), "before");
        try (OutputFile results = OutputFile.open(OutputTarget.of(file))) {
            results.out().write(1);
        }
        assertThat(file).hasContent("before");
        assertThat(directory).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void isDeletedThoughItCannotBeWrittenToItsEnd() throws Exception {
        Path file = directory.resolve("results");
        OutputFile results = OutputFile.open(OutputTarget.of(file));
        results.out().write(1);
        Thread.currentThread().interrupt(); // writing fails, as on a full disk
        try {
            assertThatThrownBy(results::close).isInstanceOf(IOException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void twoThatAreWrittenAtOnceAreBothWhole() throws Exception {
        Path file = directory.resolve("results");
        try (OutputFile first = OutputFile.open(OutputTarget.of(file));
                OutputFile second = OutputFile.open(OutputTarget.of(file))) {
            first.out().write("first, and longer".getBytes(UTF_8));
            second.out().write("second".getBytes(UTF_8));
            first.finish();
            assertThat(file).hasContent("first, and longer");
            second.finish();
        }
        assertThat(file).hasContent("second");
    }

    @Test
    void nobodyElseReadsWhatIsPrivate() throws Exception {
        Path file = directory.resolve("results");
        assumeTrue(file.getFileSystem().supportedFileAttributeViews().contains("posix"));
        try (OutputFile results = OutputFile.openPrivate(OutputTarget.of(file))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(results.temporary())))
                    .isEqualTo("rw-------");
            results.finish();
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void writesThroughAChainOfLinksAndKeepsThem() throws Exception {
        Path volume = Files.createDirectories(directory.resolve("volume/backups"));
        Path file = Files.writeString(volume.resolve("../results"), "before");
        Files.createSymbolicLink(volume.resolve("latest"), Path.of("../results"));
        Files.createSymbolicLink(directory.resolve("mounted"), volume);
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("mounted/latest"));

        OutputFile.write(link, "after");

        assertThat(file).hasContent("after");
        assertThat(link).isSymbolicLink();
        assertThat(volume.resolve("latest")).isSymbolicLink();
    }

    @Test
    void createsTheFileThatADanglingLinkNames() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("results"));

        OutputFile.write(link, "new");

        assertThat(directory.resolve("results")).hasContent("new");
        assertThat(link).isSymbolicLink();
    }

    @Test
    void rejectsLoopsDirectoriesAndLinksIntoUnmountedVolumes() throws Exception {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        Path away = Files.createSymbolicLink(directory.resolve("away"), Path.of("volume/results"));

        assertThatThrownBy(() -> OutputFile.write(loop, "")).hasMessageContaining("form a loop");
        assertThatThrownBy(() -> OutputFile.write(directory, "")).hasMessageContaining("is a directory");
        assertThatThrownBy(() -> OutputFile.write(away, "")).hasMessageContaining("there is no directory");
        assertThatThrownBy(() -> OutputFile.requireWritable("--html", away)).hasMessageContaining("--html=" + away);
        assertThat(away).isSymbolicLink();
    }

    @Test
    void writesIntoANamedPipe() throws Exception {
        Path pipe = directory.resolve("pipe");
        assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0);
        Process reader = new ProcessBuilder("cat", pipe.toString()).start();

        OutputFile.write(Files.createSymbolicLink(directory.resolve("link"), pipe), "results");

        assertThat(reader.getInputStream()).hasContent("results");
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void recognizesStandardOutputUnderEveryName() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/proc/self/fd/1"));

        for (Path name : List.of(link, Path.of("/dev/stdout"), Path.of("/dev/fd/1"))) {
            assertThat(OutputTarget.of(name).isStandardOutput()).as("%s", name).isTrue();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void appendsToAnInheritedDescriptorOnlyIfItIsOpenForWriting() throws Exception {
        Path file = Files.writeString(directory.resolve("results"), "before");
        try (FileChannel reading = FileChannel.open(file)) {
            assertThatThrownBy(() -> OutputFile.write(descriptorOf(file), "x"))
                    .hasMessageContaining("not open for writing");
            assertThat(reading.size()).isEqualTo("before".length());
        }
        try (FileChannel appending = FileChannel.open(file, StandardOpenOption.APPEND)) {
            OutputFile.write(descriptorOf(file), " after");
            assertThat(appending.size()).isEqualTo("before after".length());
        }
    }

    private static Path descriptorOf(Path file) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path entry : entries) {
                if (entry.toFile().getCanonicalFile().equals(file.toFile().getCanonicalFile())) {
                    return entry;
                }
            }
        }
        throw new AssertionError("not open: " + file);
    }
}
