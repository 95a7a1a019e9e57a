package io.dsfm.ratis.application.jar;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Loads RocksDB for all builds whose disk engines have the same RocksDB files. Its native library can never be unloaded, and neither
 * can the class loader that has loaded it. If that were the build's, every deploy would leave a loader, a library and their threads behind.
 *
 * <p>It outlives the jar that it was read from, so it keeps the class files in memory.
 *
 * <p>Threading: thread-safe.
 */
final class RocksDbLoader extends ClassLoader {

    static final String PACKAGE_PREFIX = "org.rocksdb.";

    /** Tells the disk engine that it need not pin its own loader. */
    private static final String NAME = "dsfm-rocksdb";

    private static final String DISK_ENGINE = "io/dsfm/service/disk/DiskEngine.class";
    private static final String FOLDER = "org/rocksdb/";
    private static final String NATIVE_PREFIX = "librocksdbjni";

    /** The key has the CRC of each file. Guarded by the class's lock. */
    private static final Map<Map<String, Long>, RocksDbLoader> BY_CONTENT = new HashMap<>();

    private final Map<String, byte[]> files = new HashMap<>();

    private RocksDbLoader(JarFile jar, List<JarEntry> entries) throws IOException {
        super(NAME, getPlatformClassLoader());
        for (JarEntry entry : entries) {
            if (entry.getName().startsWith(FOLDER)) {
                try (InputStream in = jar.getInputStream(entry)) {
                    files.put(entry.getName(), in.readAllBytes());
                }
            }
        }
    }

    /** Returns null unless the build has the disk engine, and has RocksDB in a jar. */
    static synchronized @Nullable RocksDbLoader of(URLClassLoader build) throws IOException {
        URL url = build.findResource(FOLDER + "RocksDB.class");
        if (url == null
                || build.findResource(DISK_ENGINE) == null
                || !(url.openConnection() instanceof JarURLConnection connection)) {
            return null;
        }
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
            List<JarEntry> entries =
                    jar.stream().filter(RocksDbLoader::isOfRocksDb).toList();
            Map<String, Long> content = entries.stream()
                    .collect(Collectors.toMap(JarEntry::getName, JarEntry::getCrc, (first, again) -> first));
            if (!BY_CONTENT.containsKey(content)) {
                BY_CONTENT.put(content, new RocksDbLoader(jar, entries));
            }
            return BY_CONTENT.get(content);
        }
    }

    private static boolean isOfRocksDb(JarEntry entry) {
        return !entry.isDirectory()
                && (entry.getName().startsWith(FOLDER) || entry.getName().startsWith(NATIVE_PREFIX));
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] bytes = files.get(name.replace('.', '/') + ".class");
        if (bytes == null) {
            throw new ClassNotFoundException(name);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    /** The native library is too large to keep, so it comes from the build that is calling RocksDB. */
    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        return name.startsWith(NATIVE_PREFIX)
                        && Thread.currentThread().getContextClassLoader() instanceof URLClassLoader build
                ? build.getResourceAsStream(name)
                : super.getResourceAsStream(name);
    }
}
