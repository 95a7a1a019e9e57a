package io.dsfm.ratis.faults.random;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tells a long replay from a stuck group. An instance that executes the same inputs again and again makes no progress.
 *
 * <p>Threading: any thread; one watcher at a time.
 */
final class Backlog {

    private record Execution(String instance, long number) {}

    private final Set<Execution> executed = ConcurrentHashMap.newKeySet();
    private volatile long lastSubmitted;
    private volatile long lastWatched;

    void onSubmitted(long number) {
        lastSubmitted = number;
    }

    void onExecuting(String instance, long number) {
        if (number <= lastWatched) {
            executed.add(new Execution(instance, number));
        }
    }

    /** Returns a count that grows whenever an instance executes another of the inputs that have been submitted so far. */
    LongSupplier watch() {
        lastWatched = lastSubmitted;
        executed.clear();
        return executed::size;
    }
}
