package io.dsfm.ratis.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the paths in a configuration. A path is relative to the file, or to the working directory if it was given on
 * the command line or to a builder.
 *
 * @param node replaces {@code ${node}}
 */
record ConfigPaths(Path file, String node) {

    private static final Pattern ANY = Pattern.compile(".+");

    /** Reads a required path. Records a problem and returns null if it is missing or invalid. */
    @Nullable
    Path read(YamlSection section, String key, String accepted) {
        String text = section.text(key, ANY, accepted);
        if (text == null) {
            return null;
        }
        try {
            Path beside = section.isWithoutFile(key) ? Path.of("any") : file;
            return PathText.inFile(beside, text.replace("${node}", node));
        } catch (InvalidPathException e) {
            section.reject(key, text, accepted + ": " + e.getReason());
            return null;
        }
    }
}
