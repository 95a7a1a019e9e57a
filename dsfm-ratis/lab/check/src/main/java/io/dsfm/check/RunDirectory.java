package io.dsfm.check;

import io.dsfm.ratis.cli.CommandException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Creates the folder of a run, with the nodes' files and the report. An earlier run's folder is never reused. */
final class RunDirectory {

    private static final Path MAVEN_OUTPUT = Path.of("target");
    private static final String NAME = "dsfm-check";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

    private RunDirectory() {}

    /** Creates the folder in {@code parent}, or in the default place if that is null. */
    static Path create(@Nullable Path parent, long seed) throws CommandException {
        Path chosen = parent == null ? defaultParent() : parent;
        String name = TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + "-seed-" + seed;
        try {
            Files.createDirectories(chosen);
            for (int attempt = 1; ; attempt++) {
                try {
                    return Files.createDirectory(chosen.resolve(attempt == 1 ? name : name + "-" + attempt));
                } catch (FileAlreadyExistsException e) {
                    // Another run with this seed has started in the same second.
                }
            }
        } catch (IOException e) {
            throw CommandException.usage(
                    "cannot create a folder in '" + chosen + "' (" + e + "); set --directory to a writable directory",
                    e);
        }
    }

    private static Path defaultParent() {
        return Files.isDirectory(MAVEN_OUTPUT) ? MAVEN_OUTPUT.resolve(NAME) : Path.of(NAME);
    }
}
