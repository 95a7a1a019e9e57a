package io.dsfm.ratis.harness.process;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Suspends processes for 200 ms in every second, to imitate garbage collection pauses.
 *
 * <p>Threading: runs its own thread until closed.
 */
public final class PeriodicPauses implements AutoCloseable {

    private static final long PERIOD_MILLIS = 1_000;
    private static final long STOPPED_MILLIS = 200;
    /** One shell sends both signals and ignores termination signals, so that no process is left suspended. */
    private static final String COMMAND = "trap '' INT TERM HUP; kill -STOP PIDS; sleep 0.2; kill -CONT PIDS";

    private final Supplier<List<Long>> processes;
    private final List<Span> spans = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "periodic-pauses");

    /** One pause, which began shortly after {@code beginNanos} and ended shortly before {@code endNanos}. */
    public record Span(long beginNanos, long endNanos) {}

    private PeriodicPauses(Supplier<List<Long>> processes) {
        this.processes = processes;
    }

    /** Starts pausing. {@code processes} is asked for the current pids before each pause. */
    public static PeriodicPauses start(Supplier<List<Long>> processes) {
        PeriodicPauses started = new PeriodicPauses(processes);
        started.thread.setDaemon(true);
        started.thread.start();
        return started;
    }

    private void run() {
        try {
            while (true) {
                TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS - STOPPED_MILLIS);
                String ids = processes.get().stream().map(String::valueOf).collect(Collectors.joining(" "));
                long beginNanos = System.nanoTime();
                Process shell = new ProcessBuilder("sh", "-c", COMMAND.replace("PIDS", ids))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
                if (shell.waitFor() == 0) {
                    spans.add(new Span(beginNanos, System.nanoTime()));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        } catch (IOException e) {
            spans.clear(); // no shell is available; an empty list marks the measurement as invalid
        }
    }

    public int count() {
        return spans.size();
    }

    /** The pauses so far, timed by {@link System#nanoTime()}. */
    public List<Span> spans() {
        return List.copyOf(spans);
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
