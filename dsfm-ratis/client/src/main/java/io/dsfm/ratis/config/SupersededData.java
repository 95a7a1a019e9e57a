package io.dsfm.ratis.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Marks the data of a group that was bootstrapped by mistake, beside an established group of the same name. Without the
 * marker, a restarted node would serve this data again until it hears from that group.
 *
 * <p>Threading: stateless; reads and writes a small file.
 */
public final class SupersededData {

    /** The name of the marker file. Deleting it lets the node start. */
    public static final String FILE = "second-group";

    private SupersededData() {}

    /**
     * Marks a directory, and returns the failure with which the node must stop, even if the marker cannot be written.
     *
     * @param evidence describes the established group
     */
    public static DamagedDataException mark(Path directory, String evidence) {
        DamagedDataException failure = failure(directory, evidence);
        try {
            DurableFile.write(directory, FILE, (evidence + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** Internal: throws if the directory is marked. */
    public static void requireNone(Path directory) throws IOException, DamagedDataException {
        Path file = directory.resolve(FILE);
        if (Files.exists(file)) {
            throw failure(directory, new String(Files.readAllBytes(file), UTF_8).strip());
        }
    }

    private static DamagedDataException failure(Path directory, String evidence) {
        Path file = directory.resolve(FILE);
        return DamagedDataException.abandoned(
                file,
                "this node started a second group of the same name, and does not serve it: " + evidence,
                "to rejoin the established group, move " + directory + " aside, list that group's voters under"
                        + " 'members', and start the node again; to keep this data instead, stop that group's nodes"
                        + " and delete " + file);
    }
}
