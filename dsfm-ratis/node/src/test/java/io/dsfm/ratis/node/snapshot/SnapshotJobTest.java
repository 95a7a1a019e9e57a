package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SnapshotJobTest {

    @Test
    void theCopyOfTheSessionsFitsIntoWhatIsLeftOfTheHeap() {
        assertThat(copyMebibytes(512, 100)).isEqualTo(64);
        assertThat(copyMebibytes(256, 216)).isEqualTo(10);
        assertThat(copyMebibytes(8_192, 8_190)).isEqualTo(64);
        assertThat(copyMebibytes(64, 63)).isEqualTo(2);
    }

    private static int copyMebibytes(long heap, long used) {
        return SnapshotJob.copyBytesInTurn(heap << 20, used << 20) >> 20;
    }
}
