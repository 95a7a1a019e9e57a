package io.dsfm.ratis.node.group.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The view of n1, to which n2 makes offers. */
final class OfferTrackerTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final OfferTracker tracker = new OfferTracker(Duration.ofSeconds(30));
    private Set<String> reached = Set.of("n1", "n3");
    private long nowNanos;
    private long healthySinceNanos;

    private void offerFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += SECOND;
            tracker.onOffer(
                    "n2",
                    Peer.LeaderOffer.newBuilder()
                            .setPriority(5)
                            .setHealthyNanos(nowNanos - healthySinceNanos)
                            .addAllReached(reached)
                            .build(),
                    nowNanos);
        }
    }

    private @Nullable String whyNot() {
        return tracker.whyNot("n2", ALL, nowNanos);
    }

    private int secondsUntilStable() {
        int seconds = 0;
        do {
            offerFor(1);
            seconds++;
        } while (whyNot() != null && seconds < 10_000);
        return seconds;
    }

    private void leadAndCrash(int seconds) {
        tracker.onLeader("n2", nowNanos);
        offerFor(seconds);
        tracker.onLeader("n2", nowNanos);
        tracker.onLeader("n1", nowNanos);
        healthySinceNanos = nowNanos;
    }

    @Test
    void aNodeThatRestartsWithinTheDelayIsNeverStable() {
        for (int run = 0; run < 5; run++) {
            healthySinceNanos = nowNanos;
            offerFor(29);
            assertThat(whyNot()).contains("healthy for 30s");
        }
        offerFor(1);
        assertThat(whyNot()).isNull();
    }

    @Test
    void aNodeThatKeepsCrashingAsTheLeaderEndsUpWithOneTryAnHour() {
        offerFor(30);
        List<Integer> waits = new ArrayList<>();
        for (int run = 0; run < 70; run++) {
            tracker.onTransfer("n2", nowNanos);
            leadAndCrash(5);
            waits.add(secondsUntilStable());
        }

        assertThat(waits).startsWith(60, 120, 240, 480, 960, 1_920);
        assertThat(waits.subList(6, 70)).containsOnly(3_600);
    }

    @Test
    void aFollowerCountsTriesTooAndAnHourOfLeadingClearsThem() {
        tracker.onLeader("n1", nowNanos);
        leadAndCrash(5);
        leadAndCrash(3_599);
        assertThat(secondsUntilStable()).isEqualTo(120);

        leadAndCrash(3_600);
        assertThat(secondsUntilStable()).isEqualTo(30);
    }

    /** In a rolling restart, the followers restart first, and cannot know for how long the leader has led. */
    @Test
    void theLeaderThatAVoterFindsAtItsStartHasNotFailed() {
        leadAndCrash(60);

        assertThat(secondsUntilStable()).isEqualTo(30);
    }

    @Test
    void failedTransfersBackOffAlthoughTheNodeStaysHealthy() {
        offerFor(5_000);
        for (int expected : List.of(60, 120, 240)) {
            tracker.onTransfer("n2", nowNanos);
            assertThat(secondsUntilStable()).isEqualTo(expected);
        }
    }

    @Test
    void aSilenceEndsTheOfferAndRestartsTheDelay() {
        offerFor(100);
        assertThat(tracker.priorities(nowNanos)).containsEntry("n2", 5);

        nowNanos += 4 * SECOND;
        assertThat(tracker.priorities(nowNanos)).isEmpty();
        assertThat(secondsUntilStable()).isEqualTo(31);
    }

    @Test
    void aNodeMustReplyToTheLeaderAndReachAllOthersThatDo() {
        reached = Set.of("n1");
        offerFor(100);

        assertThat(whyNot()).isEqualTo("it cannot reach n3");
        assertThat(tracker.whyNot("n2", List.of("n1", "n3"), nowNanos)).contains("does not reply");
        assertThat(tracker.whyNot("n2", List.of("n1", "n2"), nowNanos)).isNull();
    }

    @Test
    void aRemovedNodeIsForgotten() {
        offerFor(1);
        tracker.onVoters(List.of("n1", "n3"));

        assertThat(tracker.priorities(nowNanos)).isEmpty();
    }
}
