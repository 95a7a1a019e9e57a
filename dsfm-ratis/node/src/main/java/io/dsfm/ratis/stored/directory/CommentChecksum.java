package io.dsfm.ratis.stored.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.support.disk.DamagedFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** A checksum in the first line of a text file. It is a comment, which earlier versions ignore and do not write. */
public final class CommentChecksum {
    private static final String PREFIX = "# checksum ";

    private CommentChecksum() {}

    public static byte[] prepend(String text) {
        return (lineFor(text) + text).getBytes(UTF_8);
    }

    /** Reads a file whose bytes may not be valid text. */
    public static String readText(Path file) throws IOException {
        return new String(DamagedFiles.readOrEmpty(file), UTF_8);
    }

    /** Throws {@link IllegalArgumentException} if the text has a checksum that does not match. */
    public static void check(String text) {
        if (text.startsWith(PREFIX) && !matches(text)) {
            throw new IllegalArgumentException("a wrong checksum");
        }
    }

    /** Whether a file exists and has a correct checksum. One that cannot be opened for another reason counts as intact. */
    static boolean isIntact(Path file) {
        try {
            return matches(readText(file));
        } catch (IOException e) {
            return e instanceof FileSystemException && !(e instanceof NoSuchFileException);
        }
    }

    /** Whether the text has a checksum, and it is correct. */
    static boolean matches(String text) {
        return text.startsWith(lineFor(text.substring(text.indexOf('\n') + 1)));
    }

    private static String lineFor(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(UTF_8));
        return PREFIX + Long.toHexString(checksum.getValue()) + "\n";
    }
}
