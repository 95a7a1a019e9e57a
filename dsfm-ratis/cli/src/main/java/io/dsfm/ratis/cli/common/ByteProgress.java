package io.dsfm.ratis.cli.common;

import io.dsfm.ratis.core.base.machine.WatchedInput;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Prints a byte count every few seconds during a long transfer.
 *
 * <p>Threading: any thread may count bytes.
 */
public final class ByteProgress {

    private static final long SHOWN_NANOS = 5_000_000_000L;
    private static final double MEGABYTE = 1e6;

    private final PrintWriter err;
    private final String done;
    private final LongSupplier nanoClock;
    private long shownNanos;
    private long bytes;

    /** Creates a reporter; {@code done} is the verb to print, such as "received". */
    public ByteProgress(PrintWriter err, String done, LongSupplier nanoClock) {
        this.err = err;
        this.done = done;
        this.nanoClock = nanoClock;
        this.shownNanos = nanoClock.getAsLong();
    }

    public synchronized void add(long more) {
        bytes += more;
        show(() -> String.format(Locale.ROOT, "%,.0f MB %s", bytes / MEGABYTE, done));
    }

    /** Prints a line, if one is due. */
    public void show(Supplier<String> line) {
        long now = nanoClock.getAsLong();
        if (now - shownNanos > SHOWN_NANOS) {
            shownNanos = now;
            err.println(line.get());
        }
    }

    public InputStream of(InputStream stream) {
        return new WatchedInput(stream, this::add);
    }
}
