package io.dsfm.service.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The disk engine on a small file system of its own. A write that blocks in RocksDB cannot be interrupted. */
@Tag("slow")
@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
final class FullDiskTest {

    private static final byte[] KEY = {1};

    @TempDir
    private Path disk;

    private final Random random = new Random(1);
    private boolean isMounted;

    @AfterEach
    void unmount() throws Exception {
        assertThat(!isMounted || run("umount", "--lazy", disk.toString())).isTrue();
    }

    @Test
    void aCompactionWithoutRoomFailsTheWritesThatFollowButNoReads() throws Exception {
        Database database = open("130m");
        try (Store store = new DiskStore(database, Map.of())) {
            store.put("t", KEY, KEY);
            try (View view = store.freeze()) {
                while (database.rocks.getLongProperty("rocksdb.background-errors") == 0) {
                    store.put("t", bytes(8), bytes(256 << 10));
                    awaitBackgroundWork(database.rocks); // so that no flush is the first to fail
                }
                // These writes need no flush, so RocksDB itself would accept all of them.
                assertFillsUp(() -> {
                    Thread.sleep(1);
                    return store.put("t", KEY, KEY);
                });
                assertThat(view.get("t", KEY)).isEqualTo(KEY);
            }
        }
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void aFlushWithoutRoomFailsTheWriteThatWaitsForIt() throws Exception {
        try (Store store = new DiskStore(open("24m"), Map.of())) {
            // Each row exceeds a write buffer, and is written faster than it is flushed.
            byte[] row = bytes(16 << 20);
            assertFillsUp(() -> store.put("t", bytes(8), row));
        }
        assertThat(disk).isEmptyDirectory();
    }

    private void assertFillsUp(Callable<?> write) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10_000; i++) {
                        write.call();
                    }
                })
                .isInstanceOf(IOError.class)
                .hasMessageContaining("directory=" + disk)
                .hasMessageFindingMatch("No space left on device|the disk is full");
    }

    private static void awaitBackgroundWork(RocksDB rocks) throws RocksDBException, InterruptedException {
        while (rocks.getLongProperty("rocksdb.background-errors") == 0
                && rocks.getLongProperty("rocksdb.num-immutable-mem-table")
                                + rocks.getLongProperty("rocksdb.num-running-compactions")
                                + rocks.getLongProperty("rocksdb.compaction-pending")
                        > 0) {
            Thread.sleep(1);
        }
    }

    private Database open(String size) throws Exception {
        NativeLibrary.load(DiskSettings.temporaryDirectory());
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", disk.toString());
        assumeTrue(isMounted, "no file system can be mounted here");
        return Database.open(ScratchDirectory.create(disk), new DiskSettings(disk, 4 << 20, 0), 0);
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
