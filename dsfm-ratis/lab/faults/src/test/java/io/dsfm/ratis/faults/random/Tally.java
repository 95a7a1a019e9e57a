package io.dsfm.ratis.faults.random;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts what a campaign has covered and found.
 *
 * <p>Threading: any thread.
 */
final class Tally {

    private final long startNanos = System.nanoTime();
    private final long startMillis = Patience.nowMillis();
    private final Map<String, Integer> scheduled = new TreeMap<>();
    private final Map<String, Integer> effective = new TreeMap<>();
    private final Map<String, Integer> paths = new TreeMap<>();
    private final Map<String, Integer> failures = new TreeMap<>();
    private final Map<String, String> firstFinds = new HashMap<>();
    private int runs;
    private int passed;

    Tally() {
        Coverage.LOGGED_PATHS.values().forEach(path -> paths.put(path, 0));
    }

    long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }

    synchronized void add(Outcome outcome) {
        runs++;
        passed += outcome.violations().isEmpty() ? 1 : 0;
        outcome.plan().steps().forEach(step -> scheduled.merge(step.kind(), 1, Integer::sum));
        outcome.effective().steps().forEach(step -> effective.merge(step.kind(), 1, Integer::sum));
        outcome.coverage().paths().forEach((path, count) -> paths.merge(path, count, Integer::sum));
    }

    /** Counts a run's failures, and returns those that are the first of their name. */
    synchronized List<String> addFailures(Outcome outcome) {
        List<String> first = outcome.failures().stream()
                .filter(name -> !failures.containsKey(name))
                .toList();
        first.forEach(name -> firstFinds.put(
                name,
                "first after " + seconds() + " s, with seed " + outcome.plan().seed()));
        outcome.failures().forEach(name -> failures.merge(name, 1, Integer::sum));
        return first;
    }

    synchronized int runs() {
        return runs;
    }

    synchronized String progress() {
        long percent = (Patience.nowMillis() - startMillis) / 10 / Math.max(1, seconds());
        return runs + " seeds in " + seconds() + " s, of which " + passed + " passed; the test's clock ran at "
                + percent + "%";
    }

    synchronized List<String> report() {
        List<String> lines = new ArrayList<>(List.of("steps that took effect:"));
        scheduled.forEach(
                (kind, count) -> lines.add("%6d of %-5d %s".formatted(effective.getOrDefault(kind, 0), count, kind)));
        lines.add("recovery paths:");
        paths.forEach((path, count) -> lines.add("%6d %s".formatted(count, path)));
        lines.add(failures.isEmpty() ? "no failures" : "failures:");
        failures.forEach((name, count) -> lines.add("%6d %s: %s".formatted(count, name, firstFinds.get(name))));
        lines.add(progress());
        return lines;
    }
}
