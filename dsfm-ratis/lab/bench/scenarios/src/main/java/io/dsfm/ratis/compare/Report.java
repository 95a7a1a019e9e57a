package io.dsfm.ratis.compare;

import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Spread;
import io.dsfm.ratis.harness.report.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * The results of a comparison. Its setups are the names of the builds, and its measurements those of the workloads.
 *
 * @param baselines the names of the builds that {@link #CURRENT} is compared with
 */
record Report(Results results, List<String> baselines) {

    /** The name of this checkout's build. */
    static final String CURRENT = "this";

    /** A figure has regressed if it is worse by this factor in every round. */
    private static final double NOISE = 1.1;

    private static final int ROUNDS_FOR_VERDICT = 3;

    Table table() {
        List<String> headings = new ArrayList<>(List.of("workload", "figure", ">" + CURRENT));
        baselines.forEach(baseline -> headings.addAll(List.of(">" + baseline, ">" + CURRENT + " / " + baseline)));
        Table table = new Table(headings.toArray(String[]::new));
        for (Row row : rows()) {
            List<Object> cells = new ArrayList<>(
                    List.of(row.workload(), row.title(), values(row, CURRENT).text()));
            for (String baseline : baselines) {
                cells.add(values(row, baseline).text());
                cells.add(ratios(row, baseline).text());
            }
            table.row(cells.toArray());
        }
        return table;
    }

    /** Describes each figure that is worse than a baseline's, beyond the noise. */
    List<String> regressions() {
        List<String> found = new ArrayList<>();
        for (Row row : rows()) {
            for (String baseline : baselines) {
                if (isWorse(row, ratios(row, baseline))) {
                    found.add("worse than " + baseline + " in every round: " + row.workload() + ", " + row.title());
                }
            }
        }
        return found;
    }

    private static boolean isWorse(Row row, Spread ratios) {
        if (ratios.values().stream().filter(ratio -> !ratio.isNaN()).count() < ROUNDS_FOR_VERDICT) {
            return false;
        }
        return switch (row.better()) {
            case HIGHER -> ratios.most() < 1 / NOISE;
            case LOWER -> ratios.least() > NOISE;
            case NEITHER -> false;
        };
    }

    private List<Row> rows() {
        return Row.ALL.stream()
                .filter(row -> !results.of(row.workload().toString()).isEmpty())
                .toList();
    }

    private Spread values(Row row, String build) {
        return row.figure().apply(results.ofSetup(build));
    }

    private Spread ratios(Row row, String baseline) {
        return values(row, CURRENT).dividedBy(values(row, baseline));
    }
}
