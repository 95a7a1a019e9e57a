package io.dsfm.ratis.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnsyncedBytesTest {

    @TempDir
    private Path directory;

    private Path data;
    private Path journal;

    @BeforeEach
    void makeDirectories() throws IOException {
        data = Files.createDirectory(directory.resolve("data"));
        journal = Files.createFile(directory.resolve("journal"));
    }

    @Test
    void cutsOffWhatWasAddedAfterTheLastSync() throws Exception {
        Path file = write("log", "synced, not synced");
        synced(file, 6, 6);
        drop();
        assertThat(file).hasContent("synced");
    }

    @Test
    void zerosWhatWasWrittenIntoSpaceSetAsideBefore() throws Exception {
        Path file = write("log", "synced, not synced\0\0\0");
        synced(file, 6, 21);
        drop();
        assertThat(file).hasContent("synced" + "\0".repeat(15));
    }

    @Test
    void lastSyncCounts() throws Exception {
        Path file = write("log", "first second third");
        synced(file, 5, 5);
        synced(file, 12, 12);
        drop();
        assertThat(file).hasContent("first second");
    }

    @Test
    void renamedFileKeepsWhatWasSyncedUnderItsOldName() throws Exception {
        Path file = write("aside", "whole");
        synced(file, 5, 5);
        Path renamed = Files.move(file, data.resolve("named"));
        drop();
        assertThat(renamed).hasContent("whole");
    }

    @Test
    void newFileUnderTheNumberOfADeletedOneIsAnother() throws Exception {
        Path file = write("log", "new, and mapped");
        synced(file, 15, 15);
        synced(file, 0, 0);
        drop();
        assertThat(file).isEmptyFile();
    }

    @Test
    void fileThatNobodySyncedBecomesEmpty() throws Exception {
        Path file = write("log", "never synced");
        assertThat(new UnsyncedBytes(data, journal).drop()).isEqualTo("12 bytes of 1 files");
        assertThat(file).isEmptyFile();
    }

    @Test
    void longTailsAreDroppedWhole() throws Exception {
        Path file = write("log", "x".repeat(200_000));
        synced(file, 1, 200_000);
        drop();
        assertThat(file).hasContent("x" + "\0".repeat(199_999));
    }

    @Test
    void tearsWholeSectorsOutOfWhatWasNotSynced() throws Exception {
        String text = "s".repeat(700) + "u".repeat(5_000);
        Set<String> states = new HashSet<>();
        Random random = new Random(1);
        for (int run = 0; run < 100; run++) {
            Path file = write("log", text);
            Files.writeString(journal, ""); // without what the tear before left
            synced(file, 700, 700);
            new UnsyncedBytes(data, journal).tear(random);
            String left = Files.readString(file);
            assertThat(left).startsWith("s".repeat(700));
            for (int at = 700; at < left.length(); at = (at / 512 + 1) * 512) {
                String sector = left.substring(at, Math.min(left.length(), (at / 512 + 1) * 512));
                assertThat(sector.chars().distinct().count()).isEqualTo(1);
            }
            states.add(left);
        }
        assertThat(states).hasSizeGreaterThan(20).contains("s".repeat(700));
    }

    @Test
    void whatOnePowerCutLeavesTheNextOneLeavesToo() throws Exception {
        Path file = write("log", "s".repeat(700) + "u".repeat(5_000));
        synced(file, 700, 700);
        new UnsyncedBytes(data, journal).tear(new Random(3));
        String left = Files.readString(file);
        drop();
        assertThat(file).hasContent(left);
    }

    @Test
    void neverKeepsWhatNobodySynced() throws Exception {
        Path file = write("word-given", "of this run of the machine");
        new UnsyncedBytes(data, journal).tear(new Random(1));
        assertThat(file).isEmptyFile();
    }

    @Test
    void refusesToDropWhatItCannotKnow() throws Exception {
        Files.writeString(journal, "-1 5 5\n");
        assertThatThrownBy(this::drop).hasMessageContaining("did not see it being opened");
        assertThatThrownBy(() -> new UnsyncedBytes(data, directory.resolve("none")).drop())
                .hasMessageContaining("recorded no syncs");
    }

    private void drop() throws IOException {
        new UnsyncedBytes(data, journal).drop();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(data.resolve(name), text);
    }

    private void synced(Path file, long position, long size) throws IOException {
        Files.writeString(
                journal,
                Files.getAttribute(file, "unix:ino") + " " + position + " " + size + "\n",
                StandardOpenOption.APPEND);
    }
}
