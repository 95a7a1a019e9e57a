package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps revoked results out of the stream. A restarted node may compute them again before it learns that the operator's choice
 * is committed, so the choices are stored with the results. Version 1.1 reads only the first, which is the newest.
 *
 * <p>A node that gets another's snapshot instead of the log may miss a choice. Unless its results reach that snapshot, nothing
 * shows that they are still valid. A marker file says so until they have been compared with it, even across a restart.
 *
 * <p>Threading: the stream thread, except for {@link #onInstalling}.
 */
final class Revocation {

    private static final Logger LOG = LoggerFactory.getLogger(Revocation.class);
    private static final int CHOICE_BYTES = 3 * Long.BYTES;

    private final Path directory;
    /** Newest first. */
    private final List<Decisions.Choice> choices = new ArrayList<>();

    private Decisions.Choice last = new Decisions.Choice(0, Input.Checkpoint.NONE);
    /** Whether the arriving results continue a revoked one. */
    private boolean isLosing;
    /** Whether an installation of this run is unfinished. Otherwise a marker is from an earlier run. */
    private volatile boolean isInstalling;

    Revocation(Path directory) {
        this.directory = directory;
    }

    void load() {
        Path file = SmallFile.CHOICES.in(directory);
        try {
            if (Files.exists(file)) {
                ByteBuffer stored = withoutChecksum(Reread.allBytes(file));
                do {
                    choices.add(new Decisions.Choice(
                            stored.getLong(), new Input.Checkpoint(stored.getLong(), stored.getLong())));
                    last = choices.get(0);
                } while (stored.hasRemaining());
            }
        } catch (IOException | BufferUnderflowException e) {
            LOG.warn(
                    "cannot read the last choice, so the result stream relies on the log: file={}, {}",
                    file,
                    e.toString());
        }
    }

    long lastIndex() {
        return last.index();
    }

    /** Earlier versions write no checksum, and ignore it. */
    private static ByteBuffer withoutChecksum(byte[] bytes) throws IOException {
        int length = bytes.length - bytes.length % CHOICE_BYTES;
        boolean isIntact = length == bytes.length
                || (length + Integer.BYTES == bytes.length
                        && ByteBuffer.wrap(bytes).getInt(length) == checksum(bytes, length));
        if (!isIntact) {
            throw new IOException("checksum mismatch");
        }
        return ByteBuffer.wrap(bytes, 0, length);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Returns the choices that this node has seen, newest first. */
    List<Decisions.Choice> choices() {
        return choices;
    }

    /** Returns the entry of the last choice, or 0. */
    long index() {
        return last.index();
    }

    /** Call it once the revoked results are removed from the disk. */
    void onChosen(Decisions.Choice choice) {
        last = choice;
        choices.add(0, choice);
        ByteBuffer stored = ByteBuffer.allocate(choices.size() * CHOICE_BYTES + Integer.BYTES);
        for (Decisions.Choice each : choices) {
            stored.putLong(each.index())
                    .putLong(each.chosen().sequence())
                    .putLong(each.chosen().chainDigest());
        }
        stored.putInt(checksum(stored.array(), stored.position()));
        try {
            SmallFile.CHOICES.write(Files.createDirectories(directory), stored.array());
        } catch (IOException e) {
            LOG.warn("cannot store the last choice, so the result stream relies on the log: {}", e.toString());
        }
    }

    void onRestored() {
        isLosing = false;
    }

    void onInstalling() {
        isInstalling = true;
        onUncertain();
    }

    /** The files may keep revoked results, so the next start must not trust them across a gap. */
    void onUncertain() {
        try {
            SmallFile.UNCHECKED_RESULTS.write(Files.createDirectories(directory), new byte[0]);
        } catch (IOException e) {
            LOG.debug("cannot mark the stored results as unchecked: {}", e.toString());
        }
    }

    /** Whether this node has seen every choice up to the state that it restores. */
    boolean hasSeenAllChoices() {
        return !isInstalling && Files.notExists(SmallFile.UNCHECKED_RESULTS.in(directory));
    }

    void onInstalled() {
        isInstalling = false;
    }

    /** The results agree with a restored state. */
    void onCompared() {
        if (!isInstalling) {
            var unused = SmallFile.UNCHECKED_RESULTS
                    .in(directory)
                    .toFile()
                    .delete(); // a leftover only errs on the safe side
        }
    }

    /** Whether the next results, which start at this sequence, are valid without a call of {@link #admit}. */
    boolean admitsAllFrom(long sequence) {
        return !isLosing && sequence > last.chosen().sequence();
    }

    /** Takes the next result, and returns false if it is revoked. */
    boolean admit(long sequence, long chainDigest) {
        isLosing |= sequence == last.chosen().sequence()
                && chainDigest != last.chosen().chainDigest();
        return !isLosing;
    }
}
