package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.Skips;
import java.io.IOException;
import java.nio.file.Path;

/** The file with a node's {@link Skips}, in Ratis's directory for the group. */
public final class SkipFile {

    private static final String NAME = "skipped-inputs";

    private SkipFile() {}

    /** Reads the file, which exists only after a skip. */
    public static Skips read(Path group) throws IOException, DamagedDataException {
        return Skips.parse(CheckedText.read(group.resolve(NAME), "copy this file from another node of the group"));
    }

    public static void write(Path group, Skips skips) throws IOException {
        CheckedText.write(group, NAME, skips.toString());
    }
}
