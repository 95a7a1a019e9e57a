package io.dsfm.export.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A CDS archive for a program that is restarted many times, which halves the cost of a start. It is built from the list of
 * classes that one run has loaded, because a killed JVM cannot write an archive itself.
 */
final class ClassCache {

    private final Path list;
    private final Path archive;
    private final Path log;

    ClassCache(Path directory, String name) {
        list = directory.resolve(name + ".classlist");
        archive = directory.resolve(name + ".jsa");
        log = directory.resolve(name + "-archive.log");
    }

    /** Returns the flags for the run that is recorded. */
    List<String> recording() {
        return with("-XX:DumpLoadedClassList=" + list);
    }

    /** Returns the flags for any other run. */
    List<String> flags() {
        return Files.exists(archive) ? with("-XX:SharedArchiveFile=" + archive) : Launcher.QUICK_START;
    }

    /**
     * Builds the archive once the recorded run has ended. If that fails, later runs just start more slowly.
     *
     * @param program returns the program's command with the given JVM flags
     */
    void build(Function<List<String>, ProcessBuilder> program) throws IOException, InterruptedException {
        String classes = Files.readString(list);
        Files.writeString(list, classes.substring(0, classes.lastIndexOf('\n') + 1));
        List<String> flags =
                with("-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + archive);
        try (Child dump = new Child(program.apply(flags), log)) {
            if (dump.awaitExit() != 0) {
                System.out.println("continuing without a CDS archive: " + dump.log());
                Files.deleteIfExists(archive);
            }
        }
    }

    private static List<String> with(String... flags) {
        return Stream.concat(Launcher.QUICK_START.stream(), Stream.of(flags)).toList();
    }
}
