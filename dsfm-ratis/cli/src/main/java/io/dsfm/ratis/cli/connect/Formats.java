package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.statemachine.TextFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The text formats of a command that talks to a group.
 *
 * <p>The active version may change while a command runs or waits: by a deploy, or because a restarting node replays an
 * activation. {@link #refresh} and {@link #parse} follow it.
 *
 * <p>Threading: thread-safe, since one thread may parse inputs while another prints results.
 */
public final class Formats implements AutoCloseable {

    private final @Nullable GroupFormats versions;
    private TextFormat active;
    private int activeVersion;

    /** After the group has failed to answer, it is not asked again for as long as that attempt took. */
    private long retryNanos = System.nanoTime();

    /** {@code versions} is null if {@code active} also covers all results. */
    public Formats(TextFormat active, @Nullable GroupFormats versions) {
        this.active = active;
        this.versions = versions;
        this.activeVersion = versions == null ? 0 : versions.activeVersion();
    }

    public static Formats of(TextFormat only) {
        return new Formats(only, null);
    }

    /** The format of requests and answers. */
    public synchronized TextFormat active() {
        return active;
    }

    /** Whether the formats depend on the version that the group runs. */
    public boolean isVersioned() {
        return versions != null;
    }

    /** Asks the group for its active version again, and returns whether that has changed. */
    public synchronized boolean refresh() {
        long startNanos = System.nanoTime();
        if (versions == null || startNanos - retryNanos < 0) {
            return false;
        }
        try {
            active = versions.active().orElseGet(() -> versions.known().get(0));
        } catch (CommandException e) {
            backOff(startNanos);
            return false;
        }
        int before = activeVersion;
        activeVersion = versions.activeVersion();
        return activeVersion != before;
    }

    /** Parses a request. If that fails, a version that was activated meanwhile gets its turn. */
    public byte[] parse(Function<TextFormat, byte[]> parser) {
        try {
            return parser.apply(active());
        } catch (IllegalArgumentException e) {
            if (!refresh()) {
                throw e;
            }
            return parser.apply(active());
        }
    }

    /** Returns the format of a version, or the active one if the group cannot tell. */
    public synchronized TextFormat ofVersion(int version) {
        try {
            return versions == null ? active : versions.formatOf(version).orElse(active);
        } catch (CommandException e) {
            return active;
        }
    }

    /** Returns the format of an entry's results. A result is printed even if the group has become unreachable. */
    public synchronized TextFormat at(long index) {
        if (versions == null) {
            return active;
        }
        long startNanos = System.nanoTime();
        try {
            return combine(startNanos - retryNanos < 0 ? versions.known() : versions.at(index));
        } catch (CommandException e) {
            backOff(startNanos);
            return combine(versions.known());
        }
    }

    private void backOff(long startNanos) {
        long nowNanos = System.nanoTime();
        retryNanos = nowNanos + (nowNanos - startNanos);
    }

    /** Parses the name of an event type of any version. */
    public synchronized int eventType(String name) throws CommandException {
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
    public synchronized void close() {
        if (versions != null) {
            versions.close();
        }
    }
}
