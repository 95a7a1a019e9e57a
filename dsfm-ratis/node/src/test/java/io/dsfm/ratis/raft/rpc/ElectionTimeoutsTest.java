package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

final class ElectionTimeoutsTest {

    private record Configured(
            TimeDuration minRpcTimeout,
            TimeDuration maxRpcTimeout,
            TimeDuration rpcSleepTime,
            TimeDuration rpcSlownessTimeout)
            implements DivisionProperties {}

    private boolean isCandidate = true;
    private long lastTerm = 1;
    private final ElectionTimeouts timeouts = new ElectionTimeouts(
            new Configured(millis(400), millis(800), millis(1), millis(1)), () -> isCandidate, () -> lastTerm);

    @Test
    void onlyACandidateWaitsForSlowDisks() {
        timeouts.onCampaign(2, TimeUnit.MILLISECONDS.toNanos(300));

        assertThat(timeouts.minRpcTimeoutMs()).isEqualTo(1_300);
        assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(1_700);
        isCandidate = false;
        assertThat(timeouts.minRpcTimeoutMs()).isEqualTo(400);
        assertThat(timeouts.maxRpcTimeoutMs()).isEqualTo(800);
    }

    @Test
    void aCandidateBacksOffUntilThereHasBeenALeader() {
        assertThat(new int[] {campaign(2, 1), campaign(3, 1), campaign(4, 1), campaign(5, 1), campaign(6, 1)})
                .containsExactly(400, 800, 1_200, 2_000, 2_400);
        lastTerm = 7;
        assertThat(timeouts.minRpcTimeoutMs()).as("the next pre-vote").isEqualTo(400);
        assertThat(campaign(8, 7)).isEqualTo(400);
    }

    private int campaign(long term, long lastLogTerm) {
        lastTerm = lastLogTerm;
        timeouts.onCampaign(term, 0);
        return timeouts.minRpcTimeoutMs();
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
