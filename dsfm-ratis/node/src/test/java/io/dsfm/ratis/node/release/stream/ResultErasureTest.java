package io.dsfm.ratis.node.release.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ResultErasureTest {

    @ParameterizedTest
    @ValueSource(strings = {"PT5S", "PT7.001S", "PT1H", "P30D", "P3650D"})
    void aResultStaysForThreeQuartersOfTheLimitAndIsGoneWithinIt(Duration limit) {
        long limitNanos = limit.toNanos();
        long retentionNanos = ResultErasure.retentionNanos(limitNanos);

        long oldestNanos =
                ResultErasure.fileSpanNanos(limitNanos) + retentionNanos + ResultErasure.pollNanos(limitNanos);

        assertThat(retentionNanos).isEqualTo(limit.multipliedBy(3).dividedBy(4).toNanos());
        assertThat(oldestNanos).isLessThan(limitNanos);
    }
}
