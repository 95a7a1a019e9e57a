package io.dsfm.ratis.config;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Parses paths that no shell has expanded. An unexpanded {@code ~} or {@code $HOME} is almost certainly a mistake, and
 * a directory named {@code ~} is dangerous to remove. Such paths are rejected unless they already exist.
 *
 * <p>Threading: stateless; reads the file system.
 *
 * <p>Failure: {@link InvalidPathException}, whose reason says what is accepted.
 */
public final class PathText {

    private static final Pattern VARIABLE = Pattern.compile("\\$[A-Za-z_{(]|%[A-Za-z_]\\w*%");

    private PathText() {}

    /**
     * Parses a path that appears in a configuration file. A relative path is resolved against that file's directory.
     */
    static Path inFile(Path file, String text) {
        Path directory = file.toAbsolutePath().resolveSibling("");
        requireNoHome(directory, text);
        Path path = Path.of(text);
        for (int names = 1; names <= path.getNameCount(); names++) {
            Path part = path.isAbsolute() ? path.getRoot().resolve(path.subpath(0, names)) : path.subpath(0, names);
            String mistake = mistake(part.getFileName().toString());
            if (!mistake.isEmpty() && !Files.exists(directory.resolve(part))) {
                throw new InvalidPathException(text, mistake);
            }
        }
        return directory.resolve(path).normalize();
    }

    /**
     * Parses a command-line path. The shell has expanded variables, but not a {@code ~} that is quoted or follows
     * {@code =}.
     */
    public static Path onCommandLine(String text) {
        requireNoHome(Path.of(""), text);
        return Path.of(text);
    }

    /** Says why a file name is probably not what its author meant; empty if it looks fine. */
    private static String mistake(String name) {
        if (VARIABLE.matcher(name).find()) {
            return "variables such as $HOME are not expanded here; write ${env:HOME}, or ${node} for the node's name";
        }
        return IntStream.concat(
                        name.codePoints().limit(1).filter(OddCharacters::isQuote),
                        name.codePoints().filter(OddCharacters::isInvisible))
                .mapToObj(odd -> "the path contains " + OddCharacters.name(odd))
                .findFirst()
                .orElse("");
    }

    private static void requireNoHome(Path directory, String text) {
        if (text.startsWith("~")
                && !Files.exists(directory.resolve(Path.of(text).getName(0)))) {
            throw new InvalidPathException(
                    text, "'~' is not expanded here; for a name that starts with it, write './~'");
        }
    }
}
