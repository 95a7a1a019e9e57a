package io.dsfm.service.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EmptyRangesTest {

    private final EmptyRanges ranges = new EmptyRanges();

    @Test
    void mergesRangesThatTouchOrOverlap() {
        ranges.add(key(1), key(3));
        ranges.add(key(6), key(9));
        ranges.add(key(4), key(5));
        ranges.add(key(3), key(7));

        assertThat(ranges.narrowFrom(key(0))).isEqualTo(key(0));
        assertThat(ranges.narrowFrom(key(1))).isEqualTo(key(9));
        assertThat(ranges.narrowEnd(key(9))).isEqualTo(key(1));
        assertThat(ranges.narrowEnd(key(10))).isEqualTo(key(10));
    }

    @Test
    void anInsertedRowSplitsItsRange() {
        ranges.add(key(1), key(9));
        ranges.onInserted(key(5));

        assertThat(ranges.narrowFrom(key(1))).isEqualTo(key(5));
        assertThat(ranges.narrowFrom(key(5))).isEqualTo(key(5));
        assertThat(ranges.narrowEnd(key(9))).containsExactly(5, 0);
    }

    @Test
    void forgetsRangesToBoundItsMemory() {
        for (int i = 0; i < 200; i++) {
            ranges.add(key(i), EmptyRanges.successor(key(i)));
        }

        assertThat(ranges.narrowFrom(key(0))).isEqualTo(key(0));
        assertThat(ranges.narrowFrom(key(199))).isEqualTo(EmptyRanges.successor(key(199)));
    }

    private static byte[] key(int value) {
        return new byte[] {(byte) value};
    }
}
