package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The libraries that a project used before its update. They cannot be downloaded again.
 *
 * <p>Threading: immutable.
 */
record PreviousLibraries(Path project, String version) {

    static final String FOLDER = "repository/io/dsfm";

    /** Only some builds of DSFM write these. */
    private static final List<String> PARENTS = List.of("dsfm-parent", "dsfm-shaded-parent");

    private static final int DEEPEST_BUILD_FILE = 5;

    /** Returns the build files other than the project's {@link BuildFile} that name this version, such as the POMs of modules. */
    List<Path> users() throws IOException {
        Pattern whole = Pattern.compile("(?<![\\w.-])" + Pattern.quote(version) + "(?![\\w.-])");
        List<Path> users = new ArrayList<>();
        Path root = project.toRealPath();
        Files.walkFileTree(root, Set.of(), DEEPEST_BUILD_FILE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path name = root.relativize(file);
                if (isOtherBuildFile(name)
                        && Files.isRegularFile(file)
                        && whole.matcher(Files.readString(file, ISO_8859_1)).find()) {
                    users.add(name);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                return FileVisitResult.CONTINUE; // such as the data of a node that runs as another user
            }
        });
        return users;
    }

    private static boolean isOtherBuildFile(Path name) {
        return name.toString()
                .matches(
                        "(?!target/).+/pom\\.xml|\\.mvn/[^/]+\\.config|(?![.]).*\\.gradle(\\.kts)?|gradle/[^/]+\\.toml");
    }

    /** Deletes this version of the artifacts, and returns whether there was any. The user may have added other files. */
    boolean delete(Collection<String> artifacts) throws IOException {
        boolean isDeleted = false;
        for (Path artifact : FileTree.list(project.resolve(FOLDER), "*")) {
            String name = artifact.getFileName().toString();
            if (!artifacts.contains(name) && !PARENTS.contains(name)) {
                continue;
            }
            for (Path folder : FileTree.list(artifact, "*")) {
                if (folder.getFileName().toString().equals(version)) {
                    FileTree.delete(folder);
                    isDeleted = true;
                }
            }
            if (FileTree.list(artifact, "*").isEmpty()) {
                Files.delete(artifact);
            }
        }
        return isDeleted;
    }
}
