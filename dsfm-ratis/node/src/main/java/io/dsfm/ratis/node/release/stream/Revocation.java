package io.dsfm.ratis.node.release.stream;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps revoked results out of the stream. A restarted node may compute them again before it learns that the operator's choice
 * is committed, so the choices are stored with the results. Version 1.1 reads only the first, which is the newest.
 *
 * <p>Threading: the stream thread.
 */
final class Revocation {

    private static final Logger LOG = LoggerFactory.getLogger(Revocation.class);
    private static final String FILE = "last-choice";
    private static final int CHOICE_BYTES = 3 * Long.BYTES;

    private final Path directory;
    /** Newest first. */
    private final List<Decisions.Choice> choices = new ArrayList<>();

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
        ByteBuffer stored = ByteBuffer.allocate(choices.size() * CHOICE_BYTES);
        for (Decisions.Choice each : choices) {
            stored.putLong(each.index())
                    .putLong(each.chosen().sequence())
                    .putLong(each.chosen().chainDigest());
        }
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
