package io.dsfm.ratis.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeDiskTest {

    @TempDir
    private Path directory;

    private NodeDisk disk;

    @BeforeEach
    void openDisk() {
        disk = new NodeDisk(directory, directory.resolveSibling("journal"));
    }

    @Test
    void flipsOneBitOfWhatIsWrittenInEachKindOfFile() throws Exception {
        Path log = write("raft/log_0-17", "entries\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0");
        Path open = write("raft/log_inprogress_18", "entries");
        Path vote = write("raft/raft-meta", "vote");
        Path lock = write("in_use.lock", "");
        Set<Path> flipped = new TreeSet<>();
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            byte[][] before = {Files.readAllBytes(log), Files.readAllBytes(open), Files.readAllBytes(vote)};
            disk.flipBit(random);
            int bits = 0;
            for (Path file : new Path[] {log, open, vote}) {
                int different = differentBits(before[file == log ? 0 : file == open ? 1 : 2], Files.readAllBytes(file));
                if (different > 0) {
                    flipped.add(file);
                }
                bits += different;
            }
            assertThat(bits).isEqualTo(1);
        }
        assertThat(flipped).containsExactlyInAnyOrder(log, open, vote);
        assertThat(lock).isEmptyFile();
        assertThat(Files.readString(log, StandardCharsets.ISO_8859_1)).endsWith("\0".repeat(20));
    }

    @Test
    void anotherDiskIsEmpty() throws Exception {
        write("raft/current/log_0-17", "entries");
        disk.replace();
        assertThat(directory).isEmptyDirectory();
    }

    private Path write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private static int differentBits(byte[] before, byte[] after) {
        int bits = 0;
        for (int i = 0; i < before.length; i++) {
            bits += Integer.bitCount((before[i] ^ after[i]) & 0xff);
        }
        return bits;
    }
}
