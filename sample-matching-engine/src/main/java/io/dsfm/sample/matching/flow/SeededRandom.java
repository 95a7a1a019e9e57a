package io.dsfm.sample.matching.flow;

import io.dsfm.statemachine.Digest64;

/** A SplitMix64 generator, which produces the same sequence on every machine. */
final class SeededRandom {

    private long state;

    SeededRandom(long seed) {
        state = seed;
    }

    private long next() {
        long value = Digest64.mix(state);
        state += Digest64.EMPTY;
        return value;
    }

    /** A number from 0 to {@code bound - 1}, with negligible bias. */
    int below(int bound) {
        return (int) ((next() >>> 32) * bound >>> 32);
    }

    boolean chance(int times, int outOf) {
        return below(outOf) < times;
    }

    int oneOf(int[] values) {
        return values[below(values.length)];
    }
}
