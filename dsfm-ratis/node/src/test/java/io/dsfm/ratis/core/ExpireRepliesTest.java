package io.dsfm.ratis.core;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

    @Test
    void erasingKeysWaitsForViewsAndCoversBytesThatAreStoredLater() {
        List<byte[]> stored = new ArrayList<>();
        ByteLog log = new ByteLog(bytes -> {
            byte[] copy = bytes.clone();
            stored.add(copy);
            return new KeyStorage.Chunk() {
                @Override
                public void read(int offset, byte[] target, int at, int length) {
                    System.arraycopy(copy, offset, target, at, length);
                }

                @Override
                public void erase(int length) {
                    Arrays.fill(copy, 0, length, (byte) 0);
                }
            };
        });
        log.append("abc".getBytes(ISO_8859_1), 0, 3);
        log.eraseBelow(1);
        log.append(new byte[256 << 10], 0, 256 << 10);
        log.view();
        log.eraseBelow(2);
        assertThat(stored.get(0)).startsWith(0, 'b', 'c');
        log.onViewReleased();
        assertThat(stored.get(0)).startsWith(0, 0, 'c');
    }
}
