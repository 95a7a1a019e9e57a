package io.dsfm.service.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.store.Engine;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.io.IOError;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;

@Timeout(120)
class DiskEngineTest {

    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};

    @TempDir
    Path directory;

    @Test
    void isFoundByServiceLoader() {
        assertThat(ServiceLoader.load(Engine.class)).extracting(Engine::name).contains("disk");
    }

    @Test
    void deletesItsFilesWhenTheStoreAndItsLastViewAreClosed() {
        Store store = create(directory);
        View view = store.freeze();
        store.close();
        assertThat(directory).isNotEmptyDirectory();

        view.close();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void deletesTheFilesOfAStoreThatBecameUnreachable() throws Exception {
        assertThat(create(directory).freeze().get("t", KEY)).isNull();

        while (!list(directory).isEmpty()) {
            System.gc();
            Thread.sleep(10);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void deletesOnlyWhatADeadProcessLeft(@TempDir Path elsewhere) throws IOException {
        Path abandoned = withFiles(directory.resolve("dsfm-disk-1-2-3"), ScratchDirectory.LOCK_FILE, "000001.sst");
        Path otherName = withFiles(directory.resolve("dsfm-disk-backup"), ScratchDirectory.LOCK_FILE);
        Path withoutLock = withFiles(directory.resolve("dsfm-disk-1-2-4"), "notes");
        Path link = Files.createSymbolicLink(
                directory.resolve("dsfm-disk-1-2-5"), withFiles(elsewhere, ScratchDirectory.LOCK_FILE, "notes"));
        Files.createSymbolicLink(abandoned.resolve("link"), elsewhere);

        create(directory).close();

        assertThat(list(directory)).containsExactlyInAnyOrder(otherName, withoutLock, link);
        assertThat(list(elsewhere)).hasSize(2);
    }

    @Test
    void namesADirectoryThatItCannotUse() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> create(file))
                .withMessageContaining(file + "'; set 'directory'");
    }

    @Test
    void aFailedWriteToDiskIsAnIoError() throws IOException {
        try (Store store = create(directory)) {
            Files.move(list(directory).get(0), directory.resolve("moved"));

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100_000; i++) {
                            store.put("t", ByteBuffer.allocate(4).putInt(i).array(), new byte[10_000]);
                        }
                    })
                    .isInstanceOf(IOError.class)
                    .hasMessageContaining(directory.toString());
        }
    }

    @Test
    void closingAViewThatIsBeingReadMakesTheReaderThrow() throws Exception {
        Store store = create(directory);
        store.put("t", KEY, VALUE);
        View view = store.freeze();
        store.close();
        CountDownLatch isReading = new CountDownLatch(100);
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!view.scan("t", KEY, null, false, 10).isEmpty()) {
                isReading.countDown();
            }
        });

        isReading.await();
        view.close();

        assertThatThrownBy(reader::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void runsInTwoClassLoadersAtOnce() throws Exception {
        URL[] classPath = Stream.of(DiskEngine.class, Store.class, RocksDB.class, Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (Store store = create(directory);
                URLClassLoader loader = new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
            store.put("t", KEY, VALUE);
            Object engine = loader.loadClass(DiskEngine.class.getName())
                    .getConstructor()
                    .newInstance();
            try (AutoCloseable other = (AutoCloseable)
                    engine.getClass().getMethod("create", Map.class).invoke(engine, settings(directory))) {
                Object previous = loader.loadClass(Store.class.getName())
                        .getMethod("put", String.class, byte[].class, byte[].class)
                        .invoke(other, "t", KEY, KEY);

                assertThat(previous).isNull();
                assertThat(list(directory)).hasSize(2);
            }
            assertThat(store.get("t", KEY)).isEqualTo(VALUE);
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("slow")
    void keepsTheFilesOfLiveProcessesAndDeletesThemAfterAKill() throws Exception {
        try (Store first = create(directory);
                Store second = create(directory)) {
            List<Path> own = list(directory);
            Process child = ChildJvm.start(Holder.class, directory, "-Djava.io.tmpdir=" + directory);
            try {
                assertThat(child.inputReader().lines().anyMatch("ready"::equals))
                        .isTrue();
                create(directory).close();

                assertThat(list(directory))
                        .as("no copy of the native library")
                        .containsAll(own)
                        .hasSize(3);
            } finally {
                child.destroyForcibly().waitFor();
            }
            create(directory).close();

            assertThat(list(directory)).containsExactlyInAnyOrderElementsOf(own);
            assertThat(first.put("t", KEY, VALUE)).isEqualTo(second.put("t", KEY, VALUE));
        }
    }

    /** Keeps a store open until its standard input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            try (Store store = create(Path.of(arguments[0]))) {
                store.put("t", KEY, VALUE);
                System.out.println("ready");
                System.in.transferTo(System.out);
            }
        }
    }

    private static Store create(Path directory) {
        return new DiskEngine().create(settings(directory));
    }

    private static Map<String, String> settings(Path directory) {
        return Map.of("directory", directory.toString(), "cache", "4MiB");
    }

    private static Path withFiles(Path directory, String... names) throws IOException {
        Files.createDirectories(directory);
        for (String name : names) {
            Files.createFile(directory.resolve(name));
        }
        return directory;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
