package io.dsfm.maelstrom.report;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.check.Operation;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Series.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The latency and the availability of a history over time, with faults shaded. */
final class Plots {

    private static final double MIN_MILLIS = 0.1;

    private Plots() {}

    /** One dot per completed operation at its invocation time, and the p50 and p99 of each second's successful operations. */
    static Plot latency(List<HistoryEvent> history) {
        Map<HistoryEvent.Type, Series> dots = seriesByType(Shape.DOTS);
        Map<Long, List<Double>> okBySecond = new TreeMap<>();
        for (Operation operation : Operation.of(history)) {
            if (operation.ended() != null) {
                double seconds = operation.invoked().timeNanos() / 1e9;
                double millis = Math.max(MIN_MILLIS, operation.latencyMillis());
                Objects.requireNonNull(dots.get(operation.type())).add(seconds, millis);
                if (operation.type() == HistoryEvent.Type.OK) {
                    okBySecond
                            .computeIfAbsent((long) seconds, second -> new ArrayList<>())
                            .add(millis);
                }
            }
        }
        Series p50 = new Series("p50 of ok", Series.BLUE, Shape.LINE);
        Series p99 = new Series("p99 of ok", "#a855a0", Shape.LINE);
        okBySecond.forEach((second, millis) -> {
            Collections.sort(millis);
            p50.add(second + 0.5, millis.get(millis.size() / 2));
            p99.add(second + 0.5, millis.get((int) (0.99 * millis.size())));
        });
        List<Series> all = new ArrayList<>(dots.values());
        all.addAll(List.of(p50, p99));
        return plot("Latency", history, Axis.logarithmic("latency (ms)", Series.ys(all)), all);
    }

    /** The operations that completed in each second, stacked by how they completed. */
    static Plot availability(List<HistoryEvent> history) {
        List<HistoryEvent> ends = Operation.of(history).stream()
                .map(Operation::ended)
                .filter(Objects::nonNull)
                .toList();
        Map<HistoryEvent.Type, Series> bars = seriesByType(Shape.BARS);
        bars.forEach((type, series) ->
                countBySecond(ends.stream().filter(end -> end.type() == type)).forEach(series::add));
        List<Double> totals = countBySecond(ends.stream()).values().stream()
                .map(Long::doubleValue)
                .toList();
        return plot(
                "Completed operations",
                history,
                Axis.linear("operations per second", totals),
                List.copyOf(bars.values()));
    }

    private static Map<Long, Long> countBySecond(Stream<HistoryEvent> events) {
        return events.collect(Collectors.groupingBy(
                event -> event.timeNanos() / 1_000_000_000L, TreeMap::new, Collectors.counting()));
    }

    private static Map<HistoryEvent.Type, Series> seriesByType(Shape shape) {
        Map<HistoryEvent.Type, Series> series = new EnumMap<>(HistoryEvent.Type.class);
        series.put(HistoryEvent.Type.OK, new Series("ok", "#4e9a06", shape));
        series.put(HistoryEvent.Type.INFO, new Series("info", "#c0262d", shape));
        series.put(HistoryEvent.Type.FAIL, new Series("fail", Series.ORANGE, shape));
        return series;
    }

    private static Plot plot(String title, List<HistoryEvent> history, Axis y, List<Series> series) {
        double seconds =
                history.stream().mapToLong(HistoryEvent::timeNanos).max().orElse(0) / 1e9;
        List<Plot.Marker> faults = FaultWindow.of(history).stream()
                .map(fault ->
                        new Plot.Marker(fault.fromNanos() / 1e9, fault.toNanos() / 1e9, fault.kind(), fault.detail()))
                .toList();
        return new Plot(title, Axis.seconds(Math.floor(seconds) + 1), y, series, faults, true);
    }
}
