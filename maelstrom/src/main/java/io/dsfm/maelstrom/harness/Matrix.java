package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.Checker;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs random tests for a given time, and prints a line per test and a summary table.
 *
 * <p>Threading: one thread.
 */
record Matrix(Series series, Function<String, @Nullable Checker> checkers, PrintStream out) {

    /** Runs at least {@code minRuns} tests, and then each test that is expected to finish within the duration. */
    List<RunResult> run(Duration duration, int minRuns) throws IOException, InterruptedException {
        MatrixPlan plan = new MatrixPlan(series.seed());
        long start = System.nanoTime();
        List<RunResult> results = new ArrayList<>();
        long longestNanos = series.timeLimit().toNanos();
        do {
            long runStart = System.nanoTime();
            RunOptions next = plan.next(series);
            RunResult result = new BuiltinRun(next, checkers.apply(next.workload())).run();
            results.add(result);
            out.println(line(results.size(), System.nanoTime() - runStart, result));
            out.println("      " + RunReports.coverage(result));
            if (!result.isExpected()) {
                RunReports.printFailure(out, result);
            }
            out.flush();
            RunReports.writeIndex(series.store(), results);
            longestNanos = Math.max(longestNanos, System.nanoTime() - runStart);
        } while (results.size() < minRuns || System.nanoTime() - start + longestNanos <= duration.toNanos());
        out.println();
        out.print(RunReports.table(results));
        return results;
    }

    private static String line(int number, long nanos, RunResult result) {
        return String.format(
                Locale.ROOT,
                "%4d  %-22s %5.1f s  %6d ops %6d ok  %s",
                number,
                result.verdict(),
                nanos / 1e9,
                result.operations(),
                result.okCounts().values().stream().mapToInt(Integer::intValue).sum(),
                result.options().summary());
    }
}
