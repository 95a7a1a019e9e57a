package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Series.Shape;
import io.dsfm.ratis.raft.Durability;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A system that has its own series in the plots: either DSFM at one release level or plain Ratis with one choice of settings, in each case at one
 * durability. If it was measured in several sweeps, the plots show the first; the tables show all.
 *
 * @param isGroup true for DSFM, false for plain Ratis
 * @param colour from a palette for colour-blind readers; lighter for relaxed durability
 */
record PlottedSystem(String name, boolean isGroup, String colour, Sweep sweep) {

    /** Returns the systems of these runs, DSFM first. */
    static List<PlottedSystem> of(List<BenchReport> runs) {
        Map<String, PlottedSystem> systems = new LinkedHashMap<>();
        for (Sweep sweep : Sweep.of(runs)) {
            BenchOptions options = sweep.base().options();
            boolean isSynced = options.durability() == Durability.SYNCED;
            String suffix = isSynced ? "" : ", " + options.durability().label();
            String group = "group, " + BenchTables.label(options.subject().release()) + suffix;
            String groupColour = switch (options.subject().release()) {
                case LOCAL -> isSynced ? "#0072b2" : "#56b4e9";
                case COVERED -> isSynced ? "#009e73" : "#7fcfb5";
                case COMMITTED -> isSynced ? "#d55e00" : "#e69f00";
            };
            systems.putIfAbsent(group, new PlottedSystem(group, true, groupColour, sweep));
            if (options.baseline().isMeasured()) {
                String plain =
                        "plain Ratis, " + BenchTables.label(options.baseline().settings()) + suffix;
                String plainColour = switch (options.baseline().settings()) {
                    case TUNED -> isSynced ? "#6b7280" : "#b0b5bd";
                    case DEFAULT -> isSynced ? "#a855a0" : "#d8a6d3";
                };
                systems.putIfAbsent(plain, new PlottedSystem(plain, false, plainColour, sweep));
            }
        }
        return systems.values().stream()
                .sorted(Comparator.comparing(system -> !system.isGroup()))
                .toList();
    }

    Series series(Shape shape) {
        return new Series(name, colour, shape, !isGroup);
    }

    List<Column> columns() {
        return sweep.base().columns();
    }

    List<Round> rounds(Column column) {
        return isGroup ? column.group() : column.plain();
    }

    /** Merges this system's rounds under one load. The result is empty if the run did not have that load. */
    Round merged(BenchReport run, Load load) {
        return Column.together(run.columns().stream()
                .filter(column -> column.load().equals(load))
                .findFirst()
                .map(this::rounds)
                .orElse(List.of()));
    }

    List<Duration> failovers() {
        return sweep.base().sides().get(isGroup ? 0 : 1).failovers();
    }
}
