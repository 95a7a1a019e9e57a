package io.dsfm.ratis.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeadroomTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # limit, heap, children (MiB), training
            16384,   4096, 0,              true
            2048,    512,  0,              true
            2048,    1536, 0,              false
            2048,    512,  600,            false
            """)
    void leavesTheNodeItsMemory(long limit, long heap, long children, boolean training) {
        Headroom room = new Headroom(limit << 20, heap << 20, children << 20);

        assertThat(room.fitsTraining()).isEqualTo(training);
    }

    @Test
    void measuresThisProcess() {
        Headroom room = Headroom.ofThisProcess();

        assertThat(room.heapMaxBytes()).isPositive();
        assertThat(room.limitBytes()).isPositive();
    }
}
