package io.dsfm.ratis.cli.project;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Builds the project in the working directory for {@code dsfm dev}. */
interface DevProject {

    Path SOURCES = Path.of("src/main");
    Pattern EDITOR_FILE = Pattern.compile("[.#].*|.*(~|\\.bak|\\.tmp|___)");

    /** Returns the project in the working directory, if there is one. */
    static Optional<DevProject> find() {
        if (!Files.exists(SOURCES)) {
            return Optional.empty();
        }
        if (Files.exists(MavenDevProject.POM)) {
            return Optional.of(new MavenDevProject());
        }
        return GradleDevProject.SCRIPTS.stream().anyMatch(Files::exists)
                ? Optional.of(new GradleDevProject())
                : Optional.empty();
    }

    /** Returns the files that may define the build. */
    List<Path> buildFiles();

    /** Writes {@code classes} and {@code lib} into a new directory. */
    void build(Map<Path, Object> sources, Path out) throws IOException, InterruptedException, CommandException;

    /** Returns a value for each source file that changes when the file does. */
    default Map<Path, Object> sources() {
        Map<Path, Object> stamps = new HashMap<>();
        try {
            for (Path file : buildFiles()) {
                if (Files.exists(file)) {
                    stamps.put(file, Files.getLastModifiedTime(file));
                }
            }
            for (Path file : FileTree.files(SOURCES)) {
                if (!EDITOR_FILE.matcher(file.getFileName().toString()).matches()) {
                    stamps.put(file, Files.readAttributes(file, "lastModifiedTime,size,fileKey"));
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // Usually a rename in progress. The build reports a lasting problem.
            stamps.put(SOURCES.resolve("java"), e.toString());
        }
        return stamps;
    }
}
