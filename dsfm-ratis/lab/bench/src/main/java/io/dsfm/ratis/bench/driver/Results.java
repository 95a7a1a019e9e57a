package io.dsfm.ratis.bench.driver;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.harness.report.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * A selection of the turns that a {@link Recorder} has stored.
 *
 * @param turns in the order measured
 */
public record Results(List<JsonNode> turns) {

    /** The field that names the configuration under test. */
    public static final String SETUP = "setup";
    /** The field that names the load or the step. */
    public static final String MEASUREMENT = "measurement";

    /** A line of percentiles ends at 99.99%. */
    private static final int NINES = 4;

    private static final int POINTS_PER_NINE = 10;

    /** Reads a results file. A missing file has no turns. */
    public static Results read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return new Results(List.of());
        }
        try {
            return new Results(new ObjectMapper()
                    .readerFor(JsonNode.class)
                    .<JsonNode>readValues(Files.readString(file))
                    .readAll());
        } catch (JsonProcessingException e) {
            throw new IOException("a line of the results is not JSON; delete the line or the file: file=" + file, e);
        }
    }

    public Results where(Predicate<JsonNode> condition) {
        return new Results(turns.stream().filter(condition).toList());
    }

    public Results where(String field, String value) {
        return where(turn -> turn.path(field).asText().equals(value));
    }

    public Results ofSetup(String setup) {
        return where(SETUP, setup);
    }

    public Results of(String measurement) {
        return where(MEASUREMENT, measurement);
    }

    /** Groups the turns that agree in all these fields, in the order of each group's first turn. */
    public List<Results> groupBy(String... fields) {
        Map<List<String>, List<JsonNode>> groups = new LinkedHashMap<>();
        for (JsonNode turn : turns) {
            List<String> key =
                    Stream.of(fields).map(field -> turn.path(field).asText()).toList();
            groups.computeIfAbsent(key, absent -> new ArrayList<>()).add(turn);
        }
        return groups.values().stream().map(Results::new).toList();
    }

    public int size() {
        return turns.size();
    }

    public boolean isEmpty() {
        return turns.isEmpty();
    }

    /** The distinct values of a field. */
    public List<String> texts(String field) {
        return turns.stream()
                .filter(turn -> turn.has(field))
                .map(turn -> turn.get(field).asText())
                .distinct()
                .toList();
    }

    /** The distinct values of a field, for a table's cell. */
    public String text(String field) {
        return String.join("; ", texts(field));
    }

    public String setup() {
        return text(SETUP);
    }

    public String measurement() {
        return text(MEASUREMENT);
    }

    public Spread spread(String figure) {
        return Spread.of(turns, turn -> turn.path(figure).asDouble(Double.NaN));
    }

    /** Converts a figure from microseconds, such as {@link Figures#P50}. */
    public Spread millis(String figure) {
        return spread(figure).times(1e-3);
    }

    /** The latencies of all turns together, in nanoseconds. Each turn must have {@linkplain Figures#addHistogram its histogram}. */
    public Histogram latencies() {
        Histogram all = new Histogram(3);
        turns.forEach(turn ->
                all.add(Figures.decodeHistogram(turn.path(Figures.HISTOGRAM).asText())));
        return all;
    }

    /** Returns the {@link #latencies} in milliseconds by percentile, as a line for a plot. */
    public Series percentiles(String name, String colour) {
        return percentiles(name, colour, false);
    }

    public Series percentiles(String name, String colour, boolean isDashed) {
        Histogram nanos = latencies();
        Series line = new Series(name, colour, Series.Shape.LINE, isDashed);
        IntStream.rangeClosed(1, NINES * POINTS_PER_NINE)
                .mapToDouble(point -> 100 - Math.pow(10, 2 - (double) point / POINTS_PER_NINE))
                .forEach(percentile -> line.add(percentile, nanos.getValueAtPercentile(percentile) / 1e6));
        return line;
    }
}
