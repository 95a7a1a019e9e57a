package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.load.Load;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The results of one benchmark run.
 *
 * @param machine facts about the hardware and the JVM
 * @param sides the systems under test: DSFM, then plain Ratis if it was measured
 * @param columns one per load, in the order measured
 */
public record BenchReport(
        Instant started,
        Duration took,
        BenchOptions options,
        Map<String, String> machine,
        List<Side> sides,
        List<Column> columns) {

    /**
     * One system under test.
     *
     * @param resultsVerified the number of results that matched the model, including the warm-up; a wrong result aborts
     *     the run
     * @param firstFailure the first failed request, after which results are no longer verified; null if none failed
     * @param failovers the duration of each failover, measured after all loads
     * @param state facts about the servers after the load
     */
    record Side(
            String name,
            Map<String, String> settings,
            long resultsVerified,
            @Nullable String firstFailure,
            List<Duration> failovers,
            Map<String, String> state) {

        /** Says how many results were verified, and why verification stopped if it did. */
        String verdict() {
            return (resultsVerified == 0 ? "no results verified" : resultsVerified + " results verified")
                    + (firstFailure == null ? "" : "; none after the first failure: " + firstFailure);
        }
    }

    List<Round> rounds(Side side, Column column) {
        return side.equals(sides.get(0)) ? column.group() : column.plain();
    }

    /** The highest fixed rate that a side sustained in all rounds. */
    OptionalInt highestSustainedRate(Side side) {
        return columns.stream()
                .filter(column -> Column.isSustained(rounds(side, column)))
                .flatMapToInt(column ->
                        column.load() instanceof Load.Open open ? IntStream.of(open.perSecond()) : IntStream.empty())
                .max();
    }

    public String text() {
        return BenchTables.of(this).text(false);
    }

    public String json() {
        return json(List.of(this));
    }

    public static String json(List<BenchReport> reports) {
        return BenchJson.format(reports);
    }

    /** Renders one or more runs as a self-contained HTML page with plots. */
    public static String html(List<BenchReport> reports) {
        return BenchPage.of(reports).html();
    }

    /** Renders a table that compares several runs, for the terminal. */
    public static String summary(List<BenchReport> reports) {
        return "\n" + BenchTables.summary(reports).text();
    }
}
