package io.dsfm.ratis.stored.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * A small text object, whose first line is the checksum of the rest. Format 1 had no such line. It comes first so that a
 * truncated object cannot pass for one of format 1.
 */
final class CheckedText {

    static final String PREFIX = "crc32c=";

    private CheckedText() {}

    static String encode(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(UTF_8));
        return PREFIX + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n" + text;
    }

    /** Returns the text. The caller must check its syntax, because text without a checksum is returned as it is. */
    static String decode(String key, String stored) throws DamagedBackupException {
        if (!stored.startsWith(PREFIX)) {
            return stored;
        }
        String text = stored.substring(stored.indexOf('\n') + 1);
        if (!encode(text).equals(stored)) {
            throw new DamagedBackupException(key + ": checksum mismatch");
        }
        return text;
    }
}
