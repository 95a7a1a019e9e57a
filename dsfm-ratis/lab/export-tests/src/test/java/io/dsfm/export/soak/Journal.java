package io.dsfm.export.soak;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Prints the progress of a run, and remembers its failures, so that one failure does not end it.
 *
 * <p>Threading: any thread.
 */
final class Journal {

    private final long startNanos = System.nanoTime();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    void note(String text) {
        Duration elapsed = elapsed();
        System.out.printf("%3d:%02d %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), text);
    }

    void fail(String text) {
        failures.add(text);
        note("FAILED: " + text);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }
}
