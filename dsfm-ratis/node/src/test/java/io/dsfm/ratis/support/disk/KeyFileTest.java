package io.dsfm.ratis.support.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.key.KeyStorage.Chunk;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scratch file of idempotency keys. */
final class KeyFileTest {

    @TempDir
    private Path directory;

    @Test
    void chunksMoveToAnUnlinkedFileWhoseSlotsAreReused() {
        KeyFile file = new KeyFile(directory, false, Runnable::run);
        Chunk first = store(file, 1);
        Chunk second = store(file, 2);
        first.free();
        Chunk third = store(file, 3);

        Thread.currentThread().interrupt();
        int[] values = {read(first), read(second), read(third)};
        assertThat(Thread.interrupted()).isTrue();

        assertThat(values).containsExactly(3, 2, 3);
        assertThat(directory).isEmptyDirectory();
        file.close();
        assertThatThrownBy(() -> read(second)).hasMessageContaining("cannot read idempotency keys");
    }

    @Test
    void erasesFreedSlotsUnlessTheyWereReused() {
        KeyFile file = new KeyFile(directory, false, Runnable::run);
        Chunk first = store(file, 1);
        Chunk second = store(file, 2);
        first.free();
        second.free();
        Chunk third = store(file, 3);
        file.eraseFreed();
        assertThat(new int[] {read(second), read(third)}).containsExactly(0, 3);
        third.erase(file.chunkBytes());
        assertThat(read(third)).isZero();
        file.close();
    }

    @Test
    void aChunkIsReadableBeforeItsWriteAndAfterAFailedOne() {
        ArrayDeque<Runnable> writes = new ArrayDeque<>();
        Chunk chunk = store(new KeyFile(directory.resolve("missing"), false, writes::add), 7);

        assertThat(read(chunk)).isEqualTo(7);
        writes.remove().run();
        assertThat(read(chunk)).isEqualTo(7);
    }

    @Test
    void chunksThatCannotBeWrittenDoNotFillTheHeap() {
        KeyFile file = new KeyFile(directory.resolve("missing"), false, Runnable::run);
        store(file, 1).free();
        for (int i = 0; i < 128; i++) {
            store(file, 1);
        }

        assertThatThrownBy(() -> store(file, 1)).hasMessageContainingAll("cannot write idempotency keys", "missing");
    }

    private static Chunk store(KeyFile file, int value) {
        byte[] bytes = new byte[file.chunkBytes()];
        bytes[100] = (byte) value;
        return file.store(bytes);
    }

    private static int read(Chunk chunk) {
        byte[] bytes = new byte[2];
        chunk.read(100, bytes, 1, 1);
        return bytes[1];
    }
}
