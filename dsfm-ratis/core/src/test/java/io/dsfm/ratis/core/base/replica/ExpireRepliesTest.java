package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import org.junit.jupiter.api.Test;

final class ExpireRepliesTest {

    @Test
    void aRetryOfAnExpiredReplyIsNotExecutedAgain() {
        Driver driver = new Driver();
        byte[] add = Counters.add(7, 1);
        driver.submit(1, driver.open(1), 1, add);
        driver.advance(5);
        driver.submit(1, 1, 2, add);
        driver.advance(9);
        Batches expire = new Batches().add(new Input.ExpireReplies(9));
        driver.execute(expire);

        assertThat(expire.build(1, 0).bytes()).endsWith(13, 0, 0, 0, 0, 0, 0, 0, 9);
        assertThat(driver.replica.oldestReplyNanos()).isEqualTo(5);
        assertThat(driver.submit(1, 1, 1, add).kind()).isEqualTo(OutcomeKind.ANSWER_FORGOTTEN);
        assertThat(driver.submit(1, 1, 2, add).kind()).isEqualTo(OutcomeKind.REPEATED);
        assertThat(driver.counter(7)).isEqualTo(2);
    }
}
