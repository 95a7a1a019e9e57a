package io.dsfm.ratis.bench.driver;

import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.report.Numbers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * What one turn has measured, by name. A name ends with its unit.
 *
 * <p>Threading: one thread.
 */
public final class Figures {

    public static final String PER_SECOND = "perSecond";
    public static final String P50 = "p50Micros";
    public static final String P99 = "p99Micros";
    public static final String P999 = "p999Micros";
    public static final String MAX = "maxMicros";

    /** All latencies in nanoseconds, in HdrHistogram's compressed encoding and Base64. */
    static final String HISTOGRAM = "histogram";

    private final Map<String, Object> values = new TreeMap<>();

    /** The rate, the latency and the failures of a load. */
    public static Figures of(Measurement measured) {
        return of(measured.latencies(), measured.perSecond()).add("failures", measured.failed());
    }

    /** The rate and the latency of a load. */
    public static Figures of(Histogram nanos, double perSecond) {
        return new Figures()
                .add(PER_SECOND, perSecond)
                .add(P50, nanos.getValueAtPercentile(50) / 1e3)
                .add(P99, nanos.getValueAtPercentile(99) / 1e3)
                .add(P999, nanos.getValueAtPercentile(99.9) / 1e3)
                .add(MAX, nanos.getMaxValue() / 1e3)
                .add("answers", nanos.getTotalCount());
    }

    /** Adds a number or a text. A number that is not finite counts as not measured. */
    public Figures add(String name, Object value) {
        if (!(value instanceof Double number)) {
            values.put(name, value);
        } else if (Double.isFinite(number)) {
            values.put(name, Numbers.rounded(number));
        }
        return this;
    }

    public Figures addAll(Map<String, ?> more) {
        more.forEach(this::add);
        return this;
    }

    /** Keeps every latency, so that {@link Results#latencies} can merge the rounds. */
    public Figures addHistogram(Histogram nanos) {
        ByteBuffer buffer = ByteBuffer.allocate(nanos.getNeededByteBufferCapacity());
        int length = nanos.encodeIntoCompressedByteBuffer(buffer);
        return add(HISTOGRAM, Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length)));
    }

    static Histogram decodeHistogram(String encoded) {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(encoded)), 0);
        } catch (DataFormatException e) {
            throw new IllegalStateException("a histogram in the results file is damaged; delete the file", e);
        }
    }

    Map<String, Object> values() {
        return values;
    }

    /** Formats a figure with fewer decimals the larger it is, a whole number with none, and NaN as a dash. */
    public static String text(double value) {
        if (Math.abs(value) >= 100 || value == Math.rint(value)) {
            return Numbers.fixed(value, 0);
        }
        return Numbers.fixed(value, Math.abs(value) >= 10 ? 1 : 2);
    }

    /** The figures as {@code name=value}, without the histogram. */
    @Override
    public String toString() {
        StringJoiner line = new StringJoiner(" ");
        values.forEach((name, value) -> {
            if (!name.equals(HISTOGRAM)) {
                line.add(name + "=" + (value instanceof Double number ? text(number) : value));
            }
        });
        return line.toString();
    }
}
