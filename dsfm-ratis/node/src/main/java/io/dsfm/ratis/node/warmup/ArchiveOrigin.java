package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.application.host.JvmFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a {@link ClassArchive} was built from, as recorded in its sidecar file.
 *
 * @param program one line each for the JVM and for every jar with its size and modification time, which the JVM also
 *     checks
 * @param layout the {@linkplain JvmFlags#objectLayout object layout flags}, comma-separated
 * @param hasTls whether training used TLS
 * @param loadMillis how long training sent requests
 */
record ArchiveOrigin(String program, String layout, boolean hasTls, long loadMillis) {

    private static final Pattern TEXT =
            Pattern.compile("(.*)layout=(\\S*)\ntls=(true|false)\nloadMillis=(\\d{1,18})\n", Pattern.DOTALL);

    /** Returns the origin of an archive that this process would build. */
    static ArchiveOrigin of(Training training) throws IOException {
        StringBuilder program = new StringBuilder(
                System.getProperty("java.vm.version") + "\n" + System.getProperty("java.home") + "\n");
        for (String jar : JvmFlags.jars().toList()) {
            Path path = Path.of(jar);
            if (Files.exists(path)) {
                BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                program.append(path + " " + file.size() + " " + file.lastModifiedTime() + "\n");
            }
        }
        return new ArchiveOrigin(
                program.toString(),
                String.join(",", JvmFlags.objectLayout()),
                training.hasTls(),
                training.load().toMillis());
    }

    /** Parses {@link #text}, or returns empty if it is malformed. */
    static Optional<ArchiveOrigin> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new ArchiveOrigin(
                        parts.group(1),
                        parts.group(2),
                        Boolean.parseBoolean(parts.group(3)),
                        Long.parseLong(parts.group(4))))
                : Optional.empty();
    }

    String text() {
        return program + "layout=" + layout + "\ntls=" + hasTls + "\nloadMillis=" + loadMillis + "\n";
    }

    /**
     * Whether the wanted program's JVM accepts an archive of this origin. Its class path may have further jars at the end,
     * as that of the demo's nodes has.
     */
    boolean isUsableBy(ArchiveOrigin wanted) {
        return wanted.program.startsWith(program);
    }

    /** Whether an archive of this origin is at least as good as the wanted one. */
    boolean covers(ArchiveOrigin wanted) {
        return program.equals(wanted.program)
                && layout.equals(wanted.layout)
                && (hasTls || !wanted.hasTls)
                && loadMillis >= wanted.loadMillis;
    }
}
