package io.dsfm.service.disk;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The validated settings of one instance.
 *
 * @param directory where the store creates a subdirectory of its own
 * @param cacheBytes native memory for the block cache and the write buffers together
 * @param maxAgeSeconds when a deleted row must be in no file; 0 for no limit. The node sets it
 */
record DiskSettings(Path directory, long cacheBytes, long maxAgeSeconds) {

    private static final String DIRECTORY = "directory";
    private static final String CACHE = "cache";
    private static final String MAX_AGE = "max-age";
    private static final String CACHE_DEFAULT = "64MiB";
    private static final long CACHE_MIN_BYTES = 4L << 20;
    private static final long CACHE_MAX_BYTES = 1L << 40;
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}) ?(" + String.join("|", UNITS) + ")?");

    static DiskSettings parse(Map<String, String> settings) {
        Set<String> unknown = new TreeSet<>(settings.keySet());
        unknown.removeAll(Set.of(DIRECTORY, CACHE, MAX_AGE));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown settings of the disk engine: " + unknown + "; accepted: " + CACHE + ", " + DIRECTORY);
        }
        String directory = settings.get(DIRECTORY);
        return new DiskSettings(
                directory == null ? defaultDirectory(temporaryDirectory(), Path.of("/var/tmp")) : directory(directory),
                cacheBytes(settings.getOrDefault(CACHE, CACHE_DEFAULT)),
                Long.parseLong(settings.getOrDefault(MAX_AGE, "0s").replace("s", "")));
    }

    static Path temporaryDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Prefers {@code /var/tmp} to {@code /tmp}, which many systems keep in memory. Any other choice is respected. */
    static Path defaultDirectory(Path temporary, Path varTmp) {
        boolean isPreferred =
                temporary.equals(Path.of("/tmp")) && Files.isDirectory(varTmp) && Files.isWritable(varTmp);
        return isPreferred ? varTmp : temporary;
    }

    private static Path directory(String text) {
        // A relative path would depend on the working directory, unlike the other paths in a node's configuration.
        String problem = "the disk engine's '" + DIRECTORY + "' is '" + text + "'; accepted: an absolute path";
        try {
            Path path = Path.of(text);
            if (!path.isAbsolute()) {
                throw new IllegalArgumentException(problem);
            }
            return path;
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    private static long cacheBytes(String text) {
        Matcher size = SIZE.matcher(text);
        if (size.matches()) {
            int shift = size.group(2) == null ? 0 : 10 * UNITS.indexOf(size.group(2));
            long number = Long.parseLong(size.group(1));
            if (number <= CACHE_MAX_BYTES >> shift && number << shift >= CACHE_MIN_BYTES) {
                return number << shift;
            }
        }
        throw new IllegalArgumentException("the disk engine's '" + CACHE + "' is '" + text
                + "'; accepted: a size from 4MiB to 1TiB, such as " + CACHE_DEFAULT);
    }
}
