package io.dsfm.ratis.core.base.member;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How old a node without a vote says that its answers may be. */
final class StalenessTrackerTest {

    private final StalenessTracker age = new StalenessTracker();

    @Test
    void nothingIsSaidBeforeALeaderHasAnswered() {
        assertThat(age.asOfNanos(100)).isNull();
    }

    /** The leader may have been replaced since a majority heard it, and the answer may have been on its way for long. */
    @Test
    void aStateIsAsOldAsTheQuestionAndTheLeadersLastProofTogether() {
        age.onReply(1_000, 30, 7, 9);

        assertThat(age.asOfNanos(9)).isEqualTo(970);
    }

    @Test
    void aNodeThatIsBehindGetsOlderUntilItHasCaughtUp() {
        age.onReply(1_000, 0, 7, 7);
        age.onReply(2_000, 0, 50, 8);
        age.onReply(3_000, 0, 60, 9);

        assertThat(age.asOfNanos(10)).as("50 is missing").isEqualTo(1_000);
        assertThat(age.asOfNanos(50)).isEqualTo(2_000);

        age.onReply(4_000, 0, 70, 55);
        assertThat(age.asOfNanos(55)).isEqualTo(2_000);
        assertThat(age.asOfNanos(70)).isEqualTo(4_000);
    }

    @Test
    void anAnswerThatWasOvertakenByANewerOneCountsForNothing() {
        age.onReply(2_000, 0, 9, 9);
        age.onReply(1_000, 0, 8, 9);

        assertThat(age.asOfNanos(9)).isEqualTo(2_000);
    }
}
