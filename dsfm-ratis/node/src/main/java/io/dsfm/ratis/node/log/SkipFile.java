package io.dsfm.ratis.node.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.Skips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** The file with a node's {@link Skips}, in Ratis's directory for the group. Its last line is a checksum. */
public final class SkipFile {

    private static final String NAME = "skipped-inputs";
    private static final String CHECKSUM = "checksum=";

    private SkipFile() {}

    /** Reads the file, which exists only after a skip. */
    public static Skips read(Path group) throws IOException, DamagedDataException {
        Path file = group.resolve(NAME);
        String text;
        try {
            text = Files.readString(file, ISO_8859_1);
        } catch (NoSuchFileException e) {
            return Skips.NONE;
        }
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(withChecksum(lines))) {
            throw new DamagedDataException(file, "a wrong checksum", "copy this file from another node of the group");
        }
        return Skips.parse(lines);
    }

    public static void write(Path group, Skips skips) throws IOException {
        DurableFile.write(group, NAME, withChecksum(skips.toString()).getBytes(ISO_8859_1));
    }

    private static String withChecksum(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(ISO_8859_1));
        return lines + CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
    }
}
