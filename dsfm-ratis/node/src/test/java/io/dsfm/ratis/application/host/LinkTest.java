package io.dsfm.ratis.application.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process says of lengths is not believed, and the memory between it and its node is found and freed. */
final class LinkTest {

    private static final OutputStream NOWHERE = OutputStream.nullOutputStream();

    @TempDir
    private Path directory;

    private static PipeLink reading(byte[] bytes) {
        return new PipeLink(new ByteArrayInputStream(bytes), NOWHERE);
    }

    @Test
    void whatIsPrintedInPlaceOfAGreetingIsNotTakenForALength() {
        byte[] printed = "2026-12-23 12:00:00 starting".getBytes(StandardCharsets.US_ASCII);

        assertThatThrownBy(() -> reading(printed).receive(new Message()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did something else write to standard output? length=842019382");
    }

    @Test
    void noMemoryIsTakenForBytesThatDoNotCome() {
        byte[] announced = ByteBuffer.allocate(5)
                .putInt(1 << 30)
                .put((byte) MessageType.OUTPUT.code)
                .array();
        Message message = new Message();

        assertThatThrownBy(() -> reading(announced).limit(Integer.MAX_VALUE).receive(message))
                .isInstanceOf(IOException.class);
        assertThat(message.array().length).isLessThan(1 << 20);
    }

    @Test
    void aMessageInPartsEndsAtTheLimit() throws IOException {
        SharedMemory memory = SharedMemory.create(directory.resolve("memory"));
        MemoryLink node = MemoryLink.ofNode(memory, InputStream.nullInputStream(), NOWHERE, 200_000, true);
        MemoryLink process = MemoryLink.ofProcess(memory, InputStream.nullInputStream(), NOWHERE);
        byte[] bytes = new byte[199_000];
        Message received = new Message();
        process.send(new Message().begin(MessageType.OUTPUT).put(bytes, 0, bytes.length));
        assertThat(node.tryReceive(received)).isTrue();
        assertThat(received.readBytes()).hasSize(bytes.length);

        process.send(new Message()
                .begin(MessageType.OUTPUT)
                .put(bytes, 0, bytes.length)
                .put(bytes, 0, bytes.length));

        assertThatThrownBy(() -> node.tryReceive(received))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("accepted: up to 200000 bytes");
        memory.unmap();
    }

    @Test
    void memoryComesFromTheFirstFolderThatHasRoomAndLeavesNoFile() throws IOException {
        Path without = directory.resolve("missing");
        Path with = Files.createDirectory(directory.resolve("with"));

        try (MemoryFile file = MemoryFile.create(List.of(without, with))) {
            assertThat(file.path()).startsWith(with).exists();
            SharedMemory.open(file.path()).unmap();
            file.memory().unmap();
        }

        assertThat(with).isEmptyDirectory();
        assertThatThrownBy(() -> MemoryFile.create(List.of(without)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(without.toString());
    }

    @Test
    void whatAKilledNodeLeftBehindLongAgoGoes() throws IOException {
        MemoryFile old = MemoryFile.create(List.of(directory));
        MemoryFile recent = MemoryFile.create(List.of(directory));
        Path other = Files.createDirectory(directory.resolve("another"));
        FileTime longAgo = FileTime.from(Instant.now().minus(Duration.ofHours(1)));
        Files.setLastModifiedTime(old.path().getParent(), longAgo);
        Files.setLastModifiedTime(other, longAgo);

        MemoryFile.create(List.of(directory)).close();

        assertThat(old.path().getParent()).doesNotExist();
        assertThat(recent.path()).exists();
        assertThat(other).exists();
    }
}
