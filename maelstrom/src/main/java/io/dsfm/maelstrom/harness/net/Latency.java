package io.dsfm.maelstrom.harness.net;

import java.util.Random;

/** The latency distribution of messages between nodes. */
public record Latency(Shape shape, double meanMillis) {

    public static final Latency NONE = new Latency(Shape.CONSTANT, 0);

    /** Caps the exponential distribution at this multiple of the mean, so that tests terminate. */
    private static final int MAX_MEANS = 20;

    private static final double NANOS_PER_MILLI = 1e6;

    /** The distributions that Maelstrom supports. */
    public enum Shape {
        /** Always the mean, so each link preserves order. */
        CONSTANT,
        /** Uniform between 0 and twice the mean. */
        UNIFORM,
        /** Exponentially distributed, and capped at 20 times the mean. */
        EXPONENTIAL
    }

    public Latency {
        if (!(meanMillis >= 0 && meanMillis <= 60_000)) {
            throw new IllegalArgumentException("invalid latency: meanMillis=" + meanMillis + ", accepted: 0 to 60000");
        }
    }

    long sampleNanos(Random random) {
        double mean = meanMillis * NANOS_PER_MILLI;
        return (long)
                switch (shape) {
                    case CONSTANT -> mean;
                    case UNIFORM -> 2 * mean * random.nextDouble();
                    case EXPONENTIAL -> Math.min(-mean * Math.log(1 - random.nextDouble()), MAX_MEANS * mean);
                };
    }
}
