package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The published table: the setups by durability, and DSFM's ratio to the best peer in each column. */
final class ComparisonTable {

    private static final List<Column> COLUMNS = List.of(
            new Column("single p50 us", "closed-1", Figures.P50),
            new Column("p99 us", "closed-1", Figures.P99),
            new Column("CPU us", "closed-1", "cpuMicrosPerRequest"),
            new Column("alloc B", "allocation", "leaderBytesPerRequest"),
            new Column("req/s, N=64", "window-64", Figures.PER_SECOND),
            new Column("N=256", "window-256", Figures.PER_SECOND),
            new Column("N=1024", "window-1024", Figures.PER_SECOND),
            new Column("RSS MB", "verdict", "peakResidentMegabytes"));

    private record Column(String title, String measurement, String field) {
        double of(Results setup) {
            return setup.of(measurement).spread(field).median();
        }

        double best(List<Results> setups) {
            DoubleStream values = setups.stream().mapToDouble(this::of).filter(Double::isFinite);
            return (field.equals(Figures.PER_SECOND) ? values.max() : values.min()).orElse(Double.NaN);
        }
    }

    private ComparisonTable() {}

    static Table of(Results results) {
        Table table = new Table(line("durability", "setup", column -> ">" + column.title()));
        for (Setup.Durability durability : Setup.Durability.values()) {
            List<Results> setups = Summary.bySetup(results.where("promise", durability.title()));
            List<Results> peers =
                    setups.stream().filter(setup -> !isDsfm(setup)).toList();
            for (Results setup : setups) {
                String name = setup.text("peer") + ": " + Summary.title(setup);
                table.row((Object[]) line(durability.title(), name, column -> Figures.text(column.of(setup))));
                if (isDsfm(setup) && !peers.isEmpty()) {
                    table.row((Object[]) line(
                            "", "dsfm / best peer", column -> Numbers.fixed(column.of(setup) / column.best(peers), 2)));
                }
            }
        }
        return table;
    }

    private static boolean isDsfm(Results setup) {
        return setup.text("peer").equals("dsfm");
    }

    private static String[] line(String durability, String setup, Function<Column, String> cell) {
        return Stream.concat(Stream.of(durability, setup), COLUMNS.stream().map(cell))
                .toArray(String[]::new);
    }
}
