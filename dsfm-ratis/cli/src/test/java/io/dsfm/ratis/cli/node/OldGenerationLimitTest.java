package io.dsfm.ratis.cli.node;

import static io.dsfm.ratis.cli.node.OldGenerationLimit.MIN_GROWTH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class OldGenerationLimitTest {

    private static final long GIB = 1L << 30;

    private final OldGenerationLimit limit = new OldGenerationLimit();

    @Test
    void aSmallHeapGrowsByTheMinimumBeforeItIsCollected() {
        assertThat(limit.isExceededBy(1_000)).isFalse();
        assertThat(limit.isExceededBy(999 + MIN_GROWTH_BYTES)).isFalse();
        assertThat(limit.isExceededBy(1_000 + MIN_GROWTH_BYTES)).isTrue();
    }

    @Test
    void aLargeStateIsNotCollectedAgainUntilItHasDoubled() {
        assertThat(limit.isExceededBy(0)).isFalse();
        assertThat(limit.isExceededBy(4 * GIB)).isTrue();

        limit.onCollected();

        assertThat(limit.isExceededBy(4 * GIB)).isFalse();
        assertThat(limit.isExceededBy(8 * GIB - 1)).isFalse();
        assertThat(limit.isExceededBy(8 * GIB)).isTrue();
    }

    @Test
    void garbageThatIsFreedLaterLowersTheLimit() {
        assertThat(limit.isExceededBy(2 * GIB)).isFalse();
        assertThat(limit.isExceededBy(GIB)).isFalse();
        assertThat(limit.isExceededBy(2 * GIB)).isTrue();
    }
}
