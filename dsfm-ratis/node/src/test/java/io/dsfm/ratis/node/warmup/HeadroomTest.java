package io.dsfm.ratis.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeadroomTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # limit, heap, used, children (MiB), warm-up, training
            16384,   4096,  100,    0,           true,    true
            2048,    512,   100,    0,           true,    true
            2048,    1536,  100,    0,           true,    false
            2048,    512,   100,    600,         true,    false
            512,     384,   100,    0,           false,   false
            16384,   1024,  1000,   0,           false,   true
            16384,   128,   20,     0,           false,   true
            """)
    void leavesTheNodeItsMemory(long limit, long heap, long used, long children, boolean warmUp, boolean training) {
        Headroom room = new Headroom(limit << 20, heap << 20, used << 20, children << 20);

        assertThat(room.fitsWarmUp()).isEqualTo(warmUp);
        assertThat(room.fitsTraining()).isEqualTo(training);
    }

    @Test
    void measuresThisProcess() {
        Headroom room = Headroom.ofThisProcess();

        assertThat(room.heapUsedBytes()).isBetween(1L, room.heapMaxBytes());
        assertThat(room.limitBytes()).isGreaterThan(room.heapUsedBytes());
    }
}
