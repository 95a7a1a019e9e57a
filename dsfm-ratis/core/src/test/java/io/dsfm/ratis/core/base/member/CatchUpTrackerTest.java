package io.dsfm.ratis.core.base.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The leader appends one entry per step of 200 ms, and the tolerance is 25 steps. */
final class CatchUpTrackerTest {

    private static final long STEP = Duration.ofMillis(200).toNanos();

    private final CatchUpTracker tracker =
            new CatchUpTracker(Duration.ofSeconds(5).toNanos(), 0);
    private long now;
    private long leader = 1_000;
    private long own;

    @Test
    void aRestartedNodeIsNotCaughtUpUntilItHasReachedTheLeader() {
        assertThat(tracker.isCaughtUp(now)).isFalse();
        for (own = 0; own < leader - 2; own += 3) {
            assertThat(step(true)).as("at entry %s of %s", own, leader).isFalse();
        }
        own = leader;
        assertThat(step(true)).isTrue();
    }

    @Test
    void anElectionIsToleratedButALongSilenceIsNot() {
        catchUp();
        for (int i = 0; i < 20; i++) {
            assertThat(step(false)).isTrue();
        }
        catchUp();
        for (int i = 0; i < 26; i++) {
            step(false);
        }
        assertThat(tracker.isCaughtUp(now)).isFalse();
    }

    @Test
    void aSteadyLagWithinTheToleranceNeverFlaps() {
        catchUp();
        for (int i = 0; i < 200; i++) {
            own = Math.max(own, leader - 15);
            assertThat(step(true)).isTrue();
        }
    }

    @Test
    void aRestartedNodeWithSuchALagIsCaughtUpEventually() {
        for (int i = 0; i < 100; i++) {
            own = leader - 15;
            step(true);
        }
        assertThat(tracker.isCaughtUp(now)).isTrue();
    }

    @Test
    void aNodeThatFellBehindMustComeCloseAgain() {
        catchUp();
        for (int i = 0; i < 40; i++) {
            step(true);
        }
        assertThat(tracker.isCaughtUp(now)).isFalse();

        own = leader - 15;
        assertThat(step(true)).isFalse();
    }

    @Test
    void aReplyThatWasQueuedDuringAPauseProvesNothing() {
        catchUp();
        long probe = tracker.probe(now);
        now += 50 * STEP;
        assertThat(tracker.isCaughtUp(now)).isFalse();

        tracker.onReply(probe, new EntryId(1, own));

        assertThat(step(false)).isFalse();
    }

    private void catchUp() {
        step(true);
        own = leader;
        assertThat(step(true)).isTrue();
    }

    private boolean step(boolean isAnswered) {
        now += STEP;
        tracker.update(now, entry -> entry.index() <= own);
        long probe = tracker.probe(now);
        if (isAnswered) {
            tracker.onReply(probe, new EntryId(1, ++leader));
        }
        return tracker.isCaughtUp(now);
    }
}
