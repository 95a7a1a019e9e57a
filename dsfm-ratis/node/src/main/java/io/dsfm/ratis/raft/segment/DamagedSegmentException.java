package io.dsfm.ratis.raft.segment;

import java.nio.file.Path;

/** A log segment is damaged. The caller decides on the remedy. */
public final class DamagedSegmentException extends Exception {

    private static final long serialVersionUID = 1;

    private final transient Path file;
    private final String found;

    DamagedSegmentException(Path file, String found) {
        super("damaged log segment: file=" + file + ", found=" + found);
        this.file = file;
        this.found = found;
    }

    public Path file() {
        return file;
    }

    /** Describes the damage and its position. */
    public String found() {
        return found;
    }
}
