package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.MemberStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** In which order a node takes the place of another. */
final class ReplacementStepTest {

    /** All steps until nothing is left to do, as the group would take them. */
    private static List<ReplacementStep> steps(Optional<MemberStatus> first, boolean isNewAway) {
        boolean votes = first.map(MemberStatus::getVotes).orElse(true);
        Optional<MemberStatus> old = first;
        Optional<MemberStatus> coming = Optional.empty();
        List<ReplacementStep> steps = new ArrayList<>();
        while (steps.size() < 5) {
            ReplacementStep step = ReplacementStep.next(old, coming, votes);
            steps.add(step);
            switch (step) {
                case ADD -> coming = Optional.of(member(false, isNewAway));
                case PROMOTE -> coming = Optional.of(member(true, false));
                case REMOVE -> old = Optional.empty();
                case NONE -> {
                    return steps;
                }
            }
        }
        return steps;
    }

    private static MemberStatus member(boolean votes, boolean isAway) {
        return MemberStatus.newBuilder().setVotes(votes).setAway(isAway).build();
    }

    @Test
    void aDeadNodeGoesBeforeTheNewOneGetsItsVote() {
        assertThat(steps(Optional.of(member(true, true)), false))
                .containsExactly(
                        ReplacementStep.ADD, ReplacementStep.REMOVE, ReplacementStep.PROMOTE, ReplacementStep.NONE);
    }

    @Test
    void aLiveOneStaysUntilThen() {
        assertThat(steps(Optional.of(member(true, false)), false))
                .containsExactly(
                        ReplacementStep.ADD, ReplacementStep.PROMOTE, ReplacementStep.REMOVE, ReplacementStep.NONE);
    }

    /** If the new one died too, the group would have lost one for nothing. */
    @Test
    void nobodyGoesForANodeThatIsNotLevel() {
        assertThat(steps(Optional.of(member(true, true)), true))
                .startsWith(ReplacementStep.ADD, ReplacementStep.PROMOTE);
    }

    @Test
    void oneWithoutAVoteIsReplacedByOneWithout() {
        assertThat(steps(Optional.of(member(false, true)), false))
                .containsExactly(ReplacementStep.ADD, ReplacementStep.REMOVE, ReplacementStep.NONE);
    }

    @Test
    void aReplacementThatWasCutShortGoesOn() {
        assertThat(ReplacementStep.next(Optional.empty(), Optional.of(member(false, false)), true))
                .isEqualTo(ReplacementStep.PROMOTE);
        assertThat(ReplacementStep.next(Optional.empty(), Optional.of(member(true, false)), true))
                .isEqualTo(ReplacementStep.NONE);
    }
}
