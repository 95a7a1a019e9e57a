package io.dsfm.ratis.compare;

import static io.dsfm.ratis.bench.driver.Figures.P50;
import static io.dsfm.ratis.bench.driver.Figures.P99;
import static io.dsfm.ratis.bench.driver.Figures.PER_SECOND;

import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Spread;
import java.util.List;
import java.util.function.Function;

/**
 * A row of the comparison's table.
 *
 * @param figure selects the row's values from all turns of one build
 */
record Row(Workload workload, String title, Better better, Function<Results, Spread> figure) {

    /** Which values of a figure are better. */
    enum Better {
        HIGHER,
        LOWER,
        /** The figure only explains another one. */
        NEITHER
    }

    static final List<Row> ALL = List.of(
            millis(Workload.AFTER_BURST, "300/s, p99 (ms)", P99),
            millis(Workload.SNAPSHOT, "300/s, p99 (ms)", P99),
            of(Workload.LEDGER, "1,000 in flight, CPU per transfer (us)", Better.LOWER, Loads.CPU),
            of(Workload.LEDGER, "transfers/s", Better.HIGHER, PER_SECOND),
            of(Workload.HANDLER, "0.2 ms, 16 in flight, requests/s", Better.HIGHER, PER_SECOND),
            of(Workload.HANDLER, "a node's fsyncs per 1,000", Better.LOWER, Loads.FSYNCS),
            of(Workload.SLOW_HANDLER, "2 ms, 256 in flight, entries per 1,000", Better.LOWER, Loads.ENTRIES),
            of(Workload.TLS, "cold, 256 in flight, requests/s", Better.HIGHER, PER_SECOND),
            of(Workload.SHADOW, "inputs compared/s", Better.HIGHER, Loads.COMPARED),
            of(Workload.SHADOW, "inputs/s, of 10,000 due", Better.HIGHER, PER_SECOND),
            of(Workload.COUNTER, "1,024 in flight, requests/s", Better.HIGHER, PER_SECOND),
            millis(Workload.SINGLE, "p50 (ms)", P50),
            millis(Workload.SINGLE, "p99 (ms)", P99),
            millis(Workload.MAJORITY, "p50 (ms)", P50),
            millis(Workload.MAJORITY, "p99 (ms)", P99),
            majorityOverEarliest("p50 / earliest's", P50),
            majorityOverEarliest("p99 / earliest's", P99),
            of(Workload.IDLE, "three nodes, % of one core", Better.LOWER, Loads.IDLE_CPU),
            millis(Workload.DEMO, "first five seconds, p99 (ms)", Programs.COLD_P99),
            millis(Workload.DEMO, "steady state, p99 (ms)", P99),
            of(Workload.ENGINE, "ladder, ns per command", Better.LOWER, Programs.LADDER),
            new Row(Workload.ENGINE, "ladder's rate / exchange-core's", Better.NEITHER, Row::ladderOverDirect));

    private static Row of(Workload workload, String title, Better better, String figure) {
        return new Row(workload, title, better, build -> spread(build, workload, figure));
    }

    private static Row millis(Workload workload, String title, String micros) {
        return new Row(
                workload,
                title,
                Better.LOWER,
                build -> build.of(workload.toString()).millis(micros));
    }

    private static Row majorityOverEarliest(String title, String figure) {
        return new Row(
                Workload.MAJORITY,
                title,
                Better.NEITHER,
                build -> spread(build, Workload.MAJORITY, figure).dividedBy(spread(build, Workload.SINGLE, figure)));
    }

    private static Spread ladderOverDirect(Results build) {
        return spread(build, Workload.ENGINE, Programs.DIRECT)
                .dividedBy(spread(build, Workload.ENGINE, Programs.LADDER));
    }

    private static Spread spread(Results build, Workload workload, String figure) {
        return build.of(workload.toString()).spread(figure);
    }
}
