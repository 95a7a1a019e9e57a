package io.dsfm.service.runtime;

import io.dsfm.statemachine.Digest64;
import java.util.random.RandomGenerator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * A generator whose numbers are the same on every JDK. It overrides every method of {@link RandomGenerator} that derives a
 * number, since the JDK may change its algorithms.
 *
 * <p>Determinism: these numbers reach outputs, so no algorithm here may ever change.
 *
 * <p>Source: SplitMix64 (Steele, Lea, Flood, 2014); the Box-Muller transform.
 */
final class StableRandom implements RandomGenerator {

    private final Runnable guard;
    private long state;

    /** Runs {@code guard} before each number. */
    StableRandom(Runnable guard) {
        this.guard = guard;
    }

    void seed(long seed) {
        state = seed;
    }

    @Override
    public long nextLong() {
        guard.run();
        long value = Digest64.mix(state);
        state += Digest64.EMPTY;
        return value;
    }

    @Override
    public long nextLong(long bound) {
        return nextLong(0, bound);
    }

    @Override
    public long nextLong(long origin, long bound) {
        requireRange(origin < bound, origin, bound);
        long size = bound - origin;
        // Skipping the lowest 2^64 mod size values makes all remainders equally likely.
        long skipped = Long.remainderUnsigned(-size, size);
        long value = nextLong();
        while (Long.compareUnsigned(value, skipped) < 0) {
            value = nextLong();
        }
        return origin + Long.remainderUnsigned(value, size);
    }

    @Override
    public int nextInt() {
        return (int) (nextLong() >>> 32);
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(0, bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return (int) nextLong(origin, bound);
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    @Override
    public void nextBytes(byte[] bytes) {
        long bits = 0;
        for (int i = 0; i < bytes.length; i++) {
            bits = i % Long.BYTES == 0 ? nextLong() : bits >>> 8;
            bytes[i] = (byte) bits;
        }
    }

    @Override
    public double nextDouble() {
        return (double) (nextLong() >>> 11) * 0x1p-53;
    }

    @Override
    public double nextDouble(double bound) {
        return nextDouble(0, bound);
    }

    @Override
    public double nextDouble(double origin, double bound) {
        requireRange(origin < bound && Double.isFinite(origin) && Double.isFinite(bound), origin, bound);
        double share = nextDouble();
        // A weighted mean, since bound - origin may overflow.
        return Math.max(origin, Math.min(origin * (1 - share) + bound * share, Math.nextDown(bound)));
    }

    @Override
    public float nextFloat() {
        return (float) (nextLong() >>> 40) * 0x1p-24f;
    }

    @Override
    public float nextFloat(float bound) {
        return nextFloat(0, bound);
    }

    @Override
    public float nextFloat(float origin, float bound) {
        return Math.min((float) nextDouble(origin, bound), Math.nextDown(bound));
    }

    @Override
    public double nextGaussian() {
        return StrictMath.sqrt(2 * nextExponential()) * StrictMath.cos(2 * Math.PI * nextDouble());
    }

    @Override
    public double nextGaussian(double mean, double stddev) {
        if (stddev < 0) {
            throw new IllegalArgumentException("the standard deviation is negative: stddev=" + stddev);
        }
        return mean + stddev * nextGaussian();
    }

    @Override
    public double nextExponential() {
        return -StrictMath.log1p(-nextDouble());
    }

    @Override
    public IntStream ints() {
        return IntStream.generate(this::nextInt);
    }

    @Override
    public IntStream ints(int origin, int bound) {
        requireRange(origin < bound, origin, bound);
        return IntStream.generate(() -> nextInt(origin, bound));
    }

    @Override
    public LongStream longs() {
        return LongStream.generate(this::nextLong);
    }

    @Override
    public LongStream longs(long origin, long bound) {
        requireRange(origin < bound, origin, bound);
        return LongStream.generate(() -> nextLong(origin, bound));
    }

    @Override
    public DoubleStream doubles() {
        return DoubleStream.generate(this::nextDouble);
    }

    @Override
    public DoubleStream doubles(double origin, double bound) {
        requireRange(origin < bound, origin, bound);
        return DoubleStream.generate(() -> nextDouble(origin, bound));
    }

    @Override
    public IntStream ints(long size) {
        return ints().limit(size);
    }

    @Override
    public IntStream ints(long size, int origin, int bound) {
        return ints(origin, bound).limit(size);
    }

    @Override
    public LongStream longs(long size) {
        return longs().limit(size);
    }

    @Override
    public LongStream longs(long size, long origin, long bound) {
        return longs(origin, bound).limit(size);
    }

    @Override
    public DoubleStream doubles(long size) {
        return doubles().limit(size);
    }

    @Override
    public DoubleStream doubles(long size, double origin, double bound) {
        return doubles(origin, bound).limit(size);
    }

    private static void requireRange(boolean isValid, Number origin, Number bound) {
        if (!isValid) {
            throw new IllegalArgumentException(
                    "the range of a random number is empty or infinite: origin=" + origin + ", bound=" + bound);
        }
    }
}
