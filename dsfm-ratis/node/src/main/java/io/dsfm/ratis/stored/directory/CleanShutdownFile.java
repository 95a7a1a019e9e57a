package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.statemachine.Digest64;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The marker file of a clean shutdown, which certifies that the node has lost nothing. It holds the node's watermark.
 * Startup deletes it, so it is absent after a crash.
 */
public final class CleanShutdownFile {

    private CleanShutdownFile() {}

    public static boolean exists(Path directory) {
        return SmallFile.CLEAN_SHUTDOWN.exists(directory);
    }

    /** Deletes the marker and returns its watermark, or null if the last shutdown was unclean. */
    public static @Nullable Watermark take(Path directory) throws IOException {
        byte[] stored = SmallFile.CLEAN_SHUTDOWN.readUnchecked(directory);
        if (stored == null) {
            return null;
        }
        Watermark known;
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(stored))) {
            known = new Watermark(in.readLong(), in.readLong(), in.readLong());
            // Older versions wrote no checksum. A corrupt watermark could make the node wait forever for an entry that
            // never existed.
            boolean isIntact = in.available() == 0 || in.readLong() == checksum(known);
            known = isIntact ? known : null;
        } catch (EOFException e) {
            known = null; // treat a truncated marker as absent
        }
        SmallFile.CLEAN_SHUTDOWN.delete(directory);
        DurableFile.force(directory);
        return known;
    }

    /** Writes the marker atomically and durably. */
    public static void write(Path directory, Watermark known) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(4 * Long.BYTES);
        bytes.putLong(known.term()).putLong(known.index()).putLong(known.sequence());
        SmallFile.CLEAN_SHUTDOWN.write(directory, bytes.putLong(checksum(known)).array());
    }

    private static long checksum(Watermark known) {
        return Digest64.append(
                Digest64.append(Digest64.append(Digest64.EMPTY, known.term()), known.index()), known.sequence());
    }
}
