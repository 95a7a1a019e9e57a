package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps revoked results out of the stream. A restarted node may compute them again before it learns that the operator's choice
 * is committed, so the last choice is stored with the results.
 *
 * <p>Threading: the stream thread.
 */
final class Revocation {

    private static final Logger LOG = LoggerFactory.getLogger(Revocation.class);
    private static final String FILE = "last-choice";

    private final Path directory;
    private Decisions.Choice last = new Decisions.Choice(0, Input.Checkpoint.NONE);
    /** Whether the arriving results continue a revoked one. */
    private boolean isLosing;

    Revocation(Path directory) {
        this.directory = directory;
    }

    void load() {
        Path file = directory.resolve(FILE);
        try {
            if (Files.exists(file)) {
                ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(file));
                last = new Decisions.Choice(stored.getLong(), new Input.Checkpoint(stored.getLong(), stored.getLong()));
            }
        } catch (IOException | BufferUnderflowException e) {
            LOG.warn(
                    "cannot read the last choice, so the result stream relies on the log: file={}, {}",
                    file,
                    e.toString());
        }
    }

    Decisions.Choice last() {
        return last;
    }

    /** Returns the entry of the last choice, or 0. */
    long index() {
        return last.index();
    }

    /** Call it once the revoked results are removed from the disk. */
    void onChosen(Decisions.Choice choice) {
        last = choice;
        ByteBuffer stored = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(choice.index())
                .putLong(choice.chosen().sequence())
                .putLong(choice.chosen().chainDigest());
        try {
            DurableFile.write(Files.createDirectories(directory), FILE, stored.array());
        } catch (IOException e) {
            LOG.warn("cannot store the last choice, so the result stream relies on the log: {}", e.toString());
        }
    }

    void onRestored() {
        isLosing = false;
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
