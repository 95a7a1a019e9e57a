package io.dsfm.ratis.stored.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.support.disk.DamagedFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** A small text file whose last line is a checksum. */
public final class CheckedText {

    private static final String CHECKSUM = "checksum=";

    private CheckedText() {}

    /**
     * Returns the lines before the checksum. A missing file has none.
     *
     * @param remedy what to do if the file is damaged
     */
    public static String read(Path file, String remedy) throws IOException, DamagedDataException {
        String text;
        try {
            text = new String(DamagedFiles.readOrEmpty(file), ISO_8859_1);
        } catch (NoSuchFileException e) {
            return "";
        }
        String lines = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(withChecksum(lines))) {
            throw new DamagedDataException(file, "a wrong checksum", remedy);
        }
        return lines;
    }

    public static void write(Path directory, String name, String lines) throws IOException {
        DurableFile.write(directory, name, withChecksum(lines).getBytes(ISO_8859_1));
    }

    private static String withChecksum(String lines) {
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(ISO_8859_1));
        return lines + CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
    }
}
