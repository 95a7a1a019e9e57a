package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.Checker;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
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
public record Matrix(MatrixOptions options, Function<String, @Nullable Checker> checkers, PrintStream out) {

    /**
     * The parameters of a matrix. {@code timeLimit}, {@code ratePerSecond} and {@code faultInterval} apply to each
     * test.
     *
     * @param duration the time budget; a test starts only if it is expected to finish within it
     * @param minRuns the number of tests to run even if the budget is exceeded
     * @param seed determines the tests and their seeds
     */
    public record MatrixOptions(
            Duration duration,
            int minRuns,
            Duration timeLimit,
            double ratePerSecond,
            Duration faultInterval,
            long seed,
            Path binary,
            Path store) {}

    /** Runs the tests and returns all results. */
    public List<RunResult> run() throws IOException, InterruptedException {
        MatrixPlan plan = new MatrixPlan(options.seed());
        long start = System.nanoTime();
        List<RunResult> results = new ArrayList<>();
        long longestNanos = options.timeLimit().toNanos();
        do {
            long runStart = System.nanoTime();
            RunOptions next = plan.next(
                    options.timeLimit(),
                    options.ratePerSecond(),
                    options.faultInterval(),
                    options.binary(),
                    options.store());
            RunResult result = new BuiltinRun(next, checkers.apply(next.workload())).run();
            results.add(result);
            out.println(line(results.size(), System.nanoTime() - runStart, result));
            if (!result.isExpected()) {
                RunReports.printFailure(out, result);
            }
            out.flush();
            RunReports.writeIndex(options.store(), results);
            longestNanos = Math.max(longestNanos, System.nanoTime() - runStart);
        } while (results.size() < options.minRuns()
                || System.nanoTime() - start + longestNanos
                        <= options.duration().toNanos());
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
