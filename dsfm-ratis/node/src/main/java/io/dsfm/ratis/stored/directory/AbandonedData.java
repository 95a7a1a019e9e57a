package io.dsfm.ratis.stored.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Marks the data of a group that lost its quorum permanently and was recovered into a backup for a new group. If enough
 * old nodes came back, the old group would run beside the new one and contradict it, so no node starts on marked data.
 *
 * <p>Threading: stateless; reads and writes a small file.
 */
public final class AbandonedData {

    /** The name of the marker file. Deleting it revives the old group. */
    public static final String FILE = SmallFile.ABANDONED.fileName();

    private static final String COMMENT = "#";

    private AbandonedData() {}

    /**
     * Marks a directory, and returns once the marker is durable.
     *
     * @param backup the backup that holds the recovered data
     */
    public static void mark(Path directory, Path backup) throws IOException {
        List<String> backups = new ArrayList<>(backups(directory));
        String name = backup.toAbsolutePath().normalize().toString();
        backups.remove(name);
        backups.add(name);
        String text = COMMENT + " This group was abandoned. 'dsfm recover' wrote its remaining data to:\n"
                + String.join("\n", backups) + "\n";
        SmallFile.ABANDONED.write(directory, text);
    }

    /** Returns the backups that hold the recovered data, newest last; empty if the directory is not marked. */
    public static List<String> backups(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file)
                ? new String(Files.readAllBytes(file), UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank() && !line.startsWith(COMMENT))
                        .toList()
                : List.of();
    }

    static void requireNone(Path directory) throws IOException, DamagedDataException {
        if (Files.exists(directory.resolve(FILE))) {
            throw DamagedDataException.abandoned(directory.resolve(FILE), describe(directory), remedy(directory));
        }
    }

    public static String describe(Path directory) throws IOException {
        return "this group was abandoned, and its remaining data is in a backup for a new group: directory=" + directory
                + ", backup=" + String.join(", ", backups(directory));
    }

    public static String remedy(Path directory) {
        return "to revive the old group, and only if no new group was restored from the backup, delete "
                + directory.resolve(FILE) + " and the same file on the other nodes";
    }
}
