package io.dsfm.ratis.application.jar;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.HashMap;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Reads the class files of one loader. Like the loader, it keeps each jar open, so a jar that is replaced on disk still
 * supplies its own classes. The JDK's cache of open jars would also give them to the loader of the replacement.
 *
 * <p>Threading: thread-safe.
 */
final class ClassFiles implements Closeable {

    record ClassFile(byte[] bytes, URL location, @Nullable Manifest manifest) {}

    private final Map<String, JarFile> jars = new HashMap<>();

    synchronized ClassFile read(URL url, String path) throws IOException {
        URLConnection connection = url.openConnection();
        connection.setUseCaches(false);
        if (!(connection instanceof JarURLConnection entry)) {
            String up = "../".repeat(path.split("/", -1).length - 1);
            try (InputStream in = connection.getInputStream()) {
                return new ClassFile(
                        in.readAllBytes(),
                        URI.create(url.toString()).resolve("./" + up).toURL(),
                        null);
            }
        }
        JarFile jar = jars.get(entry.getJarFileURL().toString());
        if (jar == null) {
            jar = entry.getJarFile();
            jars.put(entry.getJarFileURL().toString(), jar);
        }
        try (InputStream in = jar.getInputStream(jar.getEntry(entry.getEntryName()))) {
            return new ClassFile(in.readAllBytes(), entry.getJarFileURL(), jar.getManifest());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (JarFile jar : jars.values()) {
            jar.close();
        }
        jars.clear();
    }
}
