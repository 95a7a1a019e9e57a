package io.dsfm.ratis.harness.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;
import org.agrona.collections.LongArrayList;

/**
 * Records latency and throughput over time: for the whole run, per interval, and since the last poll.
 *
 * <p>Results arrive roughly in due order, so one histogram is reused for successive intervals. A late result for an
 * interval that is already closed counts in the current one.
 *
 * <p>Threading: one thread at a time records, and one other thread may poll {@link #recent}. Call the other methods
 * after recording has finished.
 */
public final class LatencyRecorder {

    public static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int DIGITS = 3;

    /** The time that the nodes' JIT compilers need to warm up. */
    public static final Duration SETTLING = Duration.ofSeconds(5);

    private final Histogram total = new Histogram(DIGITS);
    private final Histogram settled = new Histogram(DIGITS);
    private final SingleWriterRecorder recent = new SingleWriterRecorder(DIGITS);
    private final Histogram current = new Histogram(DIGITS);
    private final List<Interval> closed = new ArrayList<>();

    /** Result counts by interval number. */
    private final LongArrayList answered = new LongArrayList();

    private final long startNanos;
    private int currentNumber;
    private long lastAnswerNanos;

    public LatencyRecorder(long startNanos) {
        this.startNanos = startNanos;
        this.lastAnswerNanos = startNanos;
    }

    public void record(long dueNanos, long nowNanos) {
        long latency = Math.max(0, nowNanos - dueNanos);
        int number = number(dueNanos);
        if (number > currentNumber) {
            closeCurrent();
            currentNumber = number;
        }
        total.recordValue(latency);
        if (dueNanos - startNanos >= SETTLING.toNanos()) {
            settled.recordValue(latency);
        }
        current.recordValue(latency);
        recent.recordValue(latency);
        int answerNumber = number(nowNanos);
        while (answered.size() <= answerNumber) {
            answered.addLong(0);
        }
        answered.setLong(answerNumber, answered.getLong(answerNumber) + 1);
        lastAnswerNanos = nowNanos;
    }

    /** The latencies since the previous call. The histogram is valid until the next call. */
    public Histogram recent() {
        return recent.getIntervalHistogram();
    }

    /** The latencies of the whole run, in nanoseconds. */
    public Histogram total() {
        return total;
    }

    /** The latencies of requests due after {@link #SETTLING}, or of all requests if the run was shorter. */
    public Histogram settled() {
        return settled.getTotalCount() == 0 ? total : settled;
    }

    /** The start of the run, as a {@link System#nanoTime()} value. */
    public long startNanos() {
        return startNanos;
    }

    /** The time from the start to the last result. */
    public long durationNanos() {
        return lastAnswerNanos - startNanos;
    }

    /** All intervals of the run, including empty ones. */
    public List<Interval> intervals() {
        closeCurrent();
        List<Interval> all = new ArrayList<>();
        int next = 0;
        for (int number = 0; number < answered.size(); number++) {
            boolean hasLatencies = next < closed.size() && closed.get(next).number() == number;
            Interval known = hasLatencies ? closed.get(next++) : new Interval(number, 0, 0, 0, 0, 0);
            all.add(new Interval(
                    number,
                    known.due(),
                    answered.getLong(number),
                    known.p50Nanos(),
                    known.p99Nanos(),
                    known.maxNanos()));
        }
        return all;
    }

    private int number(long nanos) {
        return (int) Math.max(0, (nanos - startNanos) / INTERVAL_NANOS);
    }

    private void closeCurrent() {
        if (current.getTotalCount() > 0) {
            closed.add(new Interval(
                    currentNumber,
                    current.getTotalCount(),
                    0,
                    current.getValueAtPercentile(50),
                    current.getValueAtPercentile(99),
                    current.getMaxValue()));
            current.reset();
        }
    }
}
