package io.dsfm.demo.report;

import io.dsfm.ratis.harness.report.Text.Tone;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Prints the progress of a run. On a terminal, the status is one line that is updated in place; elsewhere, it is printed every
 * few seconds. Events are always printed on their own lines.
 *
 * <p>Threading: any thread; the methods are synchronized.
 */
public final class Progress {

    private static final String BACK_AND_ERASE = "\r\u001b[K";
    private static final int COLUMNS = 79;
    private static final long LINE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final PrintWriter out;
    private final boolean terminal;
    private final boolean coloured;
    private final long startNanos;
    private long lastLineNanos;
    private boolean lineShown;

    /** Starts the clock that the lines show. */
    public Progress(PrintWriter out, boolean terminal, boolean coloured) {
        this.out = out;
        this.terminal = terminal;
        this.coloured = coloured;
        this.startNanos = System.nanoTime();
        this.lastLineNanos = startNanos - LINE_EVERY_NANOS; // so that the first status is printed immediately
    }

    /** Prints an event, which stays on the screen. */
    public synchronized void event(String text) {
        clear();
        out.println(Tone.QUIET.paint(clock(), coloured) + "  " + text);
        out.flush();
    }

    /** Replaces the status line. */
    public synchronized void update(String text) {
        String line = clock() + "  " + text;
        if (terminal) {
            out.print(BACK_AND_ERASE + Tone.QUIET.paint(line.substring(0, Math.min(COLUMNS, line.length())), coloured));
            lineShown = true;
        } else if (System.nanoTime() - lastLineNanos >= LINE_EVERY_NANOS) {
            out.println(line);
            lastLineNanos = System.nanoTime();
        }
        out.flush();
    }

    public synchronized void clear() {
        if (lineShown) {
            out.print(BACK_AND_ERASE);
            out.flush();
            lineShown = false;
        }
    }

    private String clock() {
        return String.format(Locale.ROOT, "%5.1f s", (System.nanoTime() - startNanos) / 1e9);
    }
}
