package io.dsfm.ratis.config;

import java.nio.file.Path;

/**
 * A node's stored data is unusable: a file is corrupt or was modified, or the data belongs to a group that {@code dsfm
 * recover} has abandoned. The node refuses to start and leaves the data untouched.
 *
 * <p>Failure: fatal for this node; the rest of the group is unaffected.
 */
public final class DamagedDataException extends Exception {

    /**
     * The remedy of last resort: rebuild the node from its peers. The operator should keep the old data, because an
     * empty node rejoins only when that is safe, and the data may be needed otherwise.
     */
    public static final String FROM_THE_OTHERS =
            "if the group has other nodes and all of them are running with their data, this node can be rebuilt from them:"
                    + " move its data directory aside, keep it, and start the node with an empty one";

    private static final long serialVersionUID = 1;

    private final transient Path file;
    private final String found;
    private final String remedy;

    /**
     * Creates an exception for a damaged file.
     *
     * @param file the damaged file
     * @param found what is wrong with the file
     * @param remedy what the operator can do
     */
    public DamagedDataException(Path file, String found, String remedy) {
        this("stored data is damaged: file=" + file + ", found=" + found + "; " + remedy, file, found, remedy);
    }

    private DamagedDataException(String message, Path file, String found, String remedy) {
        super(message);
        this.file = file;
        this.found = found;
        this.remedy = remedy;
    }

    /** Internal: creates an exception for the data of an abandoned group; {@code mark} is the marker file. */
    public static DamagedDataException abandoned(Path mark, String found, String remedy) {
        return new DamagedDataException(found + "; " + remedy, mark, found, remedy);
    }

    /** Returns the damaged file. */
    public Path file() {
        return file;
    }

    /** Returns what is wrong with the file. */
    public String found() {
        return found;
    }

    /** Returns what the operator can do. */
    public String remedy() {
        return remedy;
    }
}
