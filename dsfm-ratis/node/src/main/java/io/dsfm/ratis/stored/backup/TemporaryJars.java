package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory for the jars of a backup, which is deleted when it is closed. */
public record TemporaryJars(Path directory) implements Closeable {

    public static TemporaryJars create() throws IOException {
        return new TemporaryJars(Files.createTempDirectory("dsfm-jars"));
    }

    @Override
    public void close() throws IOException {
        FileTree.delete(directory);
    }
}
