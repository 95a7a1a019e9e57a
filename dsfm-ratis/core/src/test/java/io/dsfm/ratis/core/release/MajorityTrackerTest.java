package io.dsfm.ratis.core.release;

import static io.dsfm.ratis.core.base.outcome.Outcomes.chained;
import static io.dsfm.ratis.core.base.outcome.Outcomes.checkpoint;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MajorityTrackerTest {

    private static final List<String> VOTERS = List.of("leader", "a", "b");

    private final ResultCheck own = new ResultCheck();
    private final MajorityTracker tracker = new MajorityTracker(own);

    MajorityTrackerTest() {
        own.onDecided(chained(1, 11));
        own.onDecided(chained(2, 22));
    }

    private long agreed() {
        return tracker.agreed(VOTERS, 2).sequence();
    }

    @Test
    void theLeaderCountsTowardsTheMajority() {
        tracker.onComputed("a", checkpoint(2, 2, 22));
        tracker.onComputed("b", checkpoint(1, 1, 11));

        assertThat(agreed()).isEqualTo(2);
        assertThat(tracker.agreed(List.of("leader", "a", "b", "c"), 2)).isEqualTo(checkpoint(1, 1, 11));
        tracker.clear();
        assertThat(agreed()).isZero();
        assertThat(tracker.agreed(List.of("leader"), 2).sequence()).isEqualTo(2);
    }

    @Test
    void otherOutputsOtherEntriesAndLearnersDoNotCount() {
        tracker.onComputed("a", checkpoint(2, 2, 99));
        tracker.onComputed("b", checkpoint(7, 2, 22));
        tracker.onComputed("learner", checkpoint(2, 2, 22));

        assertThat(agreed()).isZero();
        assertThat(VOTERS).filteredOn(tracker::differs).containsExactly("a");
    }

    @Test
    void anEarlyReportCountsOnceTheLeaderHasCaughtUp() {
        tracker.onComputed("a", checkpoint(3, 3, 33));
        assertThat(agreed()).isZero();

        own.onDecided(chained(3, 33));

        assertThat(agreed()).isEqualTo(3);
    }

    @Test
    void aFollowerWithMoreResultsForTheSameEntryDiffers() {
        tracker.onComputed("a", checkpoint(2, 3, 33));

        assertThat(agreed()).isZero();
        assertThat(tracker.differs("a")).isTrue();
    }

    @Test
    void aReportFromBeforeATruncationDoesNotHoldUpLaterOnes() {
        tracker.onComputed("a", checkpoint(2, 50, 99));
        tracker.onComputed("a", checkpoint(2, 2, 22));

        assertThat(agreed()).isEqualTo(2);
        assertThat(tracker.differs("a")).isFalse();
    }
}
