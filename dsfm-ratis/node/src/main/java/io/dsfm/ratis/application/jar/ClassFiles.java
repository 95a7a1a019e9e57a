package io.dsfm.ratis.application.jar;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Reads the class files and resources of one build. Like its loader, it keeps each jar open, so a jar that is replaced on disk still
 * supplies its own classes. The JDK's cache of open jars would also give them to the loader of the replacement.
 *
 * <p>Threading: thread-safe.
 */
final class ClassFiles implements Closeable {

    record ClassFile(
            byte[] bytes, CodeSource source, @Nullable Manifest manifest) {}

    private final Map<Path, JarFile> jars = new HashMap<>();

    ClassFile read(URL url, String path) throws IOException {
        byte[] bytes = readBytes(url);
        if (url.openConnection() instanceof JarURLConnection entry) {
            JarFile jar = jarOf(entry);
            CodeSigner[] signers = jar.getJarEntry(entry.getEntryName()).getCodeSigners();
            return new ClassFile(bytes, new CodeSource(entry.getJarFileURL(), signers), jar.getManifest());
        }
        String up = "../".repeat(path.split("/", -1).length - 1);
        URL directory = new URL(url, "./" + up);
        return new ClassFile(bytes, new CodeSource(directory, (CodeSigner[]) null), null);
    }

    InputStream open(URL url) throws IOException {
        if (!(url.openConnection() instanceof JarURLConnection connection)) {
            return url.openStream();
        }
        JarFile jar = jarOf(connection);
        JarEntry entry = jar.getJarEntry(Objects.requireNonNullElse(connection.getEntryName(), ""));
        if (entry == null) {
            throw new NoSuchFileException(url.toString());
        }
        return jar.getInputStream(entry);
    }

    /** Returns a URL with the same text that always supplies the resource's current content. */
    URL inMemory(URL url) throws IOException {
        return new URL(url.getProtocol(), url.getHost(), url.getPort(), url.getFile(), new Content(readBytes(url)));
    }

    private byte[] readBytes(URL url) throws IOException {
        try (InputStream in = open(url)) {
            return in.readAllBytes();
        }
    }

    private synchronized JarFile jarOf(JarURLConnection entry) throws IOException {
        Path path = Fingerprint.pathOf(entry.getJarFileURL());
        JarFile jar = jars.get(path);
        if (jar == null) {
            jar = new JarFile(path.toFile());
            jars.put(path, jar);
        }
        return jar;
    }

    @Override
    public synchronized void close() throws IOException {
        for (JarFile jar : jars.values()) {
            jar.close();
        }
        jars.clear();
    }

    private static final class Content extends URLStreamHandler {
        private final byte[] bytes;

        Content(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        protected URLConnection openConnection(URL location) {
            return new URLConnection(location) {
                @Override
                public void connect() {}

                @Override
                public InputStream getInputStream() {
                    return new ByteArrayInputStream(bytes);
                }
            };
        }
    }
}
