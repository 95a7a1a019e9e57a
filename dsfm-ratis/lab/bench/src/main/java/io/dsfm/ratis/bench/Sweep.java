package io.dsfm.ratis.bench;

import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs that share a release level, durability and plain Ratis settings. The runs that differ from the first in only one
 * {@link Dimension} show how the system scales in that dimension.
 *
 * @param reports in the order measured
 */
record Sweep(List<BenchReport> reports) {

    static List<Sweep> of(List<BenchReport> reports) {
        var byKind = reports.stream()
                .collect(Collectors.groupingBy(run -> kind(run.options()), LinkedHashMap::new, Collectors.toList()));
        return byKind.values().stream().map(Sweep::new).toList();
    }

    private static List<Object> kind(BenchOptions run) {
        return List.of(run.subject().release(), run.durability(), run.baseline().settings());
    }

    /** The run that the others are compared with. */
    BenchReport base() {
        return reports.get(0);
    }

    /** The runs that differ from the base only in this dimension, ascending; empty if it was not varied. */
    List<BenchReport> along(Dimension dimension) {
        Subject base = base().options().subject();
        List<BenchReport> line = reports.stream()
                .filter(report -> Arrays.stream(Dimension.values())
                        .filter(other -> other != dimension)
                        .allMatch(other -> other.of(report.options().subject()) == other.of(base)))
                .sorted(Comparator.comparingInt(
                        report -> dimension.of(report.options().subject())))
                .toList();
        return line.size() < 2 ? List.of() : line;
    }
}
