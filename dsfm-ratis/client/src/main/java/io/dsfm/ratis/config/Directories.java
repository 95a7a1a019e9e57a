package io.dsfm.ratis.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates directories whose paths users choose. */
public final class Directories {

    private Directories() {}

    /** Like {@link Files#createDirectories}, which in early JDK 17 releases rejects a symbolic link to a directory. */
    public static Path create(Path directory) throws IOException {
        return Files.isDirectory(directory) ? directory : Files.createDirectories(directory);
    }
}
