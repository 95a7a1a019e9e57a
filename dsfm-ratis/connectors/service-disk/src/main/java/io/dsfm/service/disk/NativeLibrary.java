package io.dsfm.service.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library, once per class loader. By default, RocksDB would leave a copy in the temporary
 * directory after every crash. Here the copy is deleted as soon as it is loaded.
 */
final class NativeLibrary {

    /** The name of the loader in which a node keeps RocksDB for all versions of a service. It is never unloaded. */
    private static final String SHARED_LOADER = "dsfm-rocksdb";

    private static boolean isLoaded;

    private NativeLibrary() {}

    /** Extracts the library below {@code directory}, or below the temporary directory if the first is mounted noexec. */
    static synchronized void load(Path directory) throws IOException {
        if (isLoaded) {
            return;
        }
        StringBuilder problems = new StringBuilder();
        for (Path parent : new LinkedHashSet<>(List.of(directory, DiskSettings.temporaryDirectory()))) {
            try (ScratchDirectory scratch = ScratchDirectory.create(parent)) {
                NativeLibraryLoader.getInstance().loadLibrary(scratch.path().toString());
                pinClassLoader();
                RocksDB.loadLibrary();
                isLoaded = true;
                return;
            } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
                problems.append("; ").append(parent).append(": ").append(e);
            }
        }
        throw new IOException("cannot load RocksDB's native library, which must be in the application's jar and needs a"
                + " directory that is not mounted noexec" + problems);
    }

    /**
     * The JVM unloads a library along with its class loader, but RocksDB's background threads and thread-local
     * destructors would outlive their code. A shutdown hook keeps the loader reachable, without a running thread.
     */
    private static void pinClassLoader() {
        ClassLoader loader = RocksDB.class.getClassLoader();
        if (loader == null || !SHARED_LOADER.equals(loader.getName())) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {}, "dsfm-disk-library"));
        }
    }
}
