package io.dsfm.ratis.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.LimitVote.Report;
import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two voters must reach the same vote while the third is down, although each sees an older report of the other. */
final class SplitVoteTest {

    private static final List<String> VOTERS = List.of("a", "b", "down");
    private static final Report FAR_OVER = new Report(Standing.FAR_OVER, Vote.NONE, Set.of());
    private static final Report FINISHED = new Report(Standing.FINISHED, Vote.NONE, Set.of());

    @Test
    void voterThatHasFinishedWaitsWhileTheOtherMayVoteToFail() {
        assertThat(choice(FAR_OVER, FAR_OVER)).isEqualTo(Vote.FAIL);
        assertThat(choice(FINISHED, FAR_OVER)).isEqualTo(Vote.NONE);
    }

    @Test
    void voterThatHasFinishedFollowsTheOther() {
        for (Vote vote : List.of(Vote.KEEP, Vote.FAIL)) {
            assertThat(choice(FINISHED, new Report(Standing.FAR_OVER, vote, Set.of())))
                    .isEqualTo(vote);
        }
    }

    @Test
    void votesToKeepACallThatTheOtherHasFinished() {
        assertThat(choice(FAR_OVER, FINISHED)).isEqualTo(Vote.KEEP);
        assertThat(choice(FINISHED, FINISHED)).isEqualTo(Vote.KEEP);
    }

    @Test
    void soleVoterKeepsACallThatItHasFinished() {
        assertThat(new LimitVote("a", List.of("a"), List.of("a"), Map.of("a", FINISHED)).choice(true))
                .isEqualTo(Vote.KEEP);
    }

    private static Vote choice(Report own, Report other) {
        return new LimitVote("a", VOTERS, VOTERS, Map.of("a", own, "b", other)).choice(true);
    }
}
