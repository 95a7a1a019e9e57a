package io.dsfm.ratis.support.thread;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Lowers the CPU priority of child processes. */
public final class Nice {

    private Nice() {}

    /** Returns the words to put before a command, or an empty list if {@code nice} is not on the PATH. */
    public static List<String> prefix(int niceness) {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            Path nice = Path.of(directory, "nice");
            if (!directory.isEmpty() && Files.isExecutable(nice)) {
                return List.of(nice.toString(), "-n", Integer.toString(niceness));
            }
        }
        return List.of();
    }
}
