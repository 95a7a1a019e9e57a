package io.dsfm.export.soak;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides from a run's samples whether everything has levelled off. The first third of the run fills caches and reaches the retention
 * limits. Each metric's mean over the last third is then compared with its mean over the middle third.
 */
final class Judge {

    private static final int SAMPLES_MIN = 3;

    /** The values of one metric of one subject, in the two windows. */
    private record Series(String subject, Metric metric, DoubleSummaryStatistics middle, DoubleSummaryStatistics last) {

        /** A folder that did not exist counts as empty. */
        boolean lacksSamples() {
            return !metric.isOfDisk() && Math.min(middle.getCount(), last.getCount()) < SAMPLES_MIN;
        }

        boolean grows() {
            return last.getAverage() - middle.getAverage() > metric.allowedRise(middle.getAverage());
        }

        String change() {
            return String.format(Locale.ROOT, "%.1f to %.1f", middle.getAverage(), last.getAverage());
        }
    }

    private final List<Series> all = new ArrayList<>();

    Judge(List<Sample> samples) {
        long end = samples.stream().mapToLong(Sample::second).max().orElse(0);
        Map<String, Map<Metric, List<Sample>>> bySubject =
                samples.stream().collect(groupingBy(Sample::subject, TreeMap::new, groupingBy(Sample::metric)));
        bySubject.forEach((subject, byMetric) -> new TreeMap<>(byMetric)
                .forEach((metric, values) -> all.add(new Series(
                        subject, metric, window(values, end / 3, end * 2 / 3), window(values, end * 2 / 3, end)))));
    }

    static Judge of(Path csv) throws IOException {
        return new Judge(
                Files.readAllLines(csv).stream().skip(1).map(Sample::parse).toList());
    }

    private static DoubleSummaryStatistics window(List<Sample> values, long afterSecond, long throughSecond) {
        return values.stream()
                .filter(sample -> sample.second() > afterSecond && sample.second() <= throughSecond)
                .mapToDouble(Sample::value)
                .summaryStatistics();
    }

    /** Returns nothing if the run has passed. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (all.isEmpty()) {
            problems.add("there are no samples");
        }
        for (Series series : all) {
            String name = series.subject() + " " + series.metric().label();
            if (series.lacksSamples()) {
                problems.add(name + " has too few samples");
            } else if (series.grows()) {
                problems.add(name + " grows from " + series.change());
            }
        }
        return problems;
    }

    /** Returns two Markdown tables, one for the processes and one for disk use. */
    String tables() {
        return table(false) + "\n" + table(true);
    }

    private String table(boolean isOfDisk) {
        List<Metric> columns = Stream.of(Metric.values())
                .filter(metric -> metric.isOfDisk() == isOfDisk)
                .toList();
        StringBuilder table = new StringBuilder(row("", columns.stream().map(Metric::label)));
        table.append(row("---", columns.stream().map(metric -> "---")));
        all.stream()
                .filter(series -> columns.contains(series.metric()))
                .collect(groupingBy(Series::subject, LinkedHashMap::new, toList()))
                .forEach((subject, cells) ->
                        table.append(row(subject, cells.stream().map(Series::change))));
        return table.toString();
    }

    private static String row(String subject, Stream<String> cells) {
        return cells.collect(joining(" | ", "| " + subject + " | ", " |\n"));
    }
}
