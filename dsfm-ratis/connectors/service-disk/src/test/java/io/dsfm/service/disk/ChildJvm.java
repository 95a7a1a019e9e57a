package io.dsfm.service.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a test's main class in a JVM of its own, with no flag that the engine could depend on. Use it to test the engine
 * alone: it starts neither a node nor the launcher.
 */
public final class ChildJvm {

    private ChildJvm() {}

    /** Starts the class with {@code directory} as its argument. Standard error is merged into standard output. */
    public static Process start(Class<?> main, Path directory, String... options) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName(), directory.toString()));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }
}
