package io.dsfm.ratis.cli;

import io.dsfm.statemachine.TextFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The text formats of a command that talks to a group.
 *
 * <p>Threading: one thread at a time.
 */
final class Formats implements AutoCloseable {

    /** After the group has failed to answer, results are printed for this long without asking it. */
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TextFormat active;
    private final @Nullable GroupFormats versions;
    private long retryNanos = System.nanoTime();

    /** {@code versions} is null if {@code active} also covers all results. */
    Formats(TextFormat active, @Nullable GroupFormats versions) {
        this.active = active;
        this.versions = versions;
    }

    static Formats of(TextFormat only) {
        return new Formats(only, null);
    }

    /** The format of requests and answers. */
    TextFormat active() {
        return active;
    }

    /** Returns the format of an entry's results. A result is printed even if the group has become unreachable. */
    TextFormat at(long index) {
        if (versions == null) {
            return active;
        }
        try {
            return combine(System.nanoTime() - retryNanos < 0 ? versions.known() : versions.at(index));
        } catch (CommandException e) {
            retryNanos = System.nanoTime() + BACKOFF_NANOS;
            return combine(versions.known());
        }
    }

    /** Parses the name of an event type of any version. */
    int eventType(String name) throws CommandException {
        try {
            return active.parseEventType(name);
        } catch (IllegalArgumentException e) {
            if (versions == null) {
                throw e;
            }
            return combine(versions.all()).parseEventType(name);
        }
    }

    private static TextFormat combine(List<TextFormat> formats) {
        return formats.size() == 1 ? formats.get(0) : new VersionedResults(formats);
    }

    @Override
    public void close() {
        if (versions != null) {
            versions.close();
        }
    }
}
