package io.dsfm.ratis.core.base.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinRule.Bootstrap;
import io.dsfm.ratis.core.base.member.JoinRule.Founders;
import io.dsfm.ratis.core.base.member.JoinRule.Rejoin;
import io.dsfm.ratis.core.base.member.JoinRule.Reply;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How a node without data takes part: number 0 of its group, with life 10. */
final class JoinRuleTest {

    private static final long GROUP = 77;
    private static final EntryId LAST = new EntryId(4, 30);

    @Test
    void aGroupStartsOnceAMajorityHasNoDataAtTheSameTime() {
        JoinRule admission = admission(3);

        answer(admission, 1, fresh(11));
        assertThat(admission.decide(false, Founders.MAJORITY))
                .as("the third may have data")
                .isNull();
        assertThat(admission.decide(true, Founders.MAJORITY)).as("asked once").isNull();
        answer(admission, 1, fresh(11));

        assertThat(admission.decide(true, Founders.MAJORITY))
                .isEqualTo(new Bootstrap(JoinState.NO_IDENTITY, Set.of(10L, 11L)));
    }

    @Test
    void aNodeThatHadNoDataOnlyForAWhileDoesNotStartTheGroupAnew() {
        JoinRule admission = admission(3);

        answer(admission, 1, fresh(11));
        admission.decide(true, Founders.MAJORITY);
        answer(admission, 1, fresh(12)); // its disk was lost again

        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
    }

    @Test
    void aGroupOfOneStartsAtOnce() {
        assertThat(admission(1).decide(false, Founders.MAJORITY))
                .isEqualTo(new Bootstrap(JoinState.NO_IDENTITY, Set.of(10L)));
    }

    @Test
    void oneNodeWithDataIsEnoughForTheOthersNotToStartTheGroupAnew() {
        JoinRule admission = admission(3);
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            answer(admission, 2, full(4, LAST, false));
            assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        }
    }

    /** A pause of the node with data, or a slow link, must not cost what it alone has. */
    @Test
    void aNodeWithDataCountsAlsoWhileItIsSilent() {
        JoinRule admission = admission(3);
        answer(admission, 1, fresh(11));
        answer(admission, 2, full(4, LAST, false));
        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();

        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        }

        answer(admission, 2, fresh(12)); // its disk is lost too
        for (int round = 0; round < 2; round++) {
            answer(admission, 1, fresh(11));
            if (admission.decide(true, Founders.MAJORITY) instanceof Bootstrap begin) {
                assertThat(begin.founders()).contains(10L, 11L);
                return;
            }
        }
        throw new AssertionError("nobody has data, and the group does not begin");
    }

    /** It turns this node away, since their files differ, and so never answers. */
    @Test
    void aNodeThatShowsDataWithoutAnAnswerKeepsTheOthersFromStartingTheGroupAnew() {
        JoinRule admission = admission(3);
        admission.onData(2);
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        }
    }

    @Test
    void thoseOfAnOldConfigurationDoNotStartAGroupAnewThatHasOtherMembers() {
        JoinRule admission = admission(3);
        admission.onOtherMembers();
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            answer(admission, 2, fresh(12));
            assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        }
    }

    @Test
    void aNodeWithWhoseLifeTheGroupBeganHasForgottenNothing() {
        JoinRule admission = admission(3);

        answer(admission, 1, new Reply(JoinStatus.FULL, 11, GROUP, true, 4, LAST, false));

        assertThat(admission.decide(false, Founders.MAJORITY)).isEqualTo(new Bootstrap(GROUP, Set.of()));
    }

    @Test
    void anEmptiedNodeJoinsOnTheWordOfTheLeaderAndOfOneInEachMajority() {
        JoinRule admission = admission(3);

        answer(admission, 1, full(4, LAST, true));
        assertThat(admission.decide(true, Founders.MAJORITY))
                .as("the other may have had its vote")
                .isNull();
        answer(admission, 2, full(3, new EntryId(3, 20), false));

        assertThat(admission.decide(true, Founders.MAJORITY)).isEqualTo(new Rejoin(GROUP, 4, LAST));
    }

    @Test
    void aLeaderOfAnEarlierTermIsNotBelieved() {
        JoinRule admission = admission(3);

        answer(admission, 1, full(4, LAST, true));
        answer(admission, 2, full(5, LAST, false));

        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
    }

    @Test
    void withoutALeaderAllOthersAreAskedTwice() {
        JoinRule admission = admission(2);

        answer(admission, 1, full(4, LAST, false));
        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        answer(admission, 1, full(6, new EntryId(6, 31), false));

        assertThat(admission.decide(true, Founders.MAJORITY)).isEqualTo(new Rejoin(GROUP, 6, new EntryId(6, 31)));
    }

    @Test
    void ofFiveThreeAnswerWhileAnotherIsAwayOnceOldElectionsAreOver() {
        JoinRule admission = admission(5);
        answer(admission, 1, full(4, LAST, true));
        answer(admission, 2, full(4, LAST, false));
        answer(admission, 3, full(4, LAST, false));

        assertThat(admission.decide(false, Founders.MAJORITY)).isNull();
        assertThat(admission.decide(true, Founders.MAJORITY)).isEqualTo(new Rejoin(GROUP, 4, LAST));
    }

    @Test
    void anAnswerToAnEarlierQuestionDoesNotCount() {
        JoinRule admission = admission(2);
        long first = admission.pollId();
        answer(admission, 1, fresh(11));
        admission.decide(true, Founders.MAJORITY);

        admission.onReply(1, first, fresh(11));

        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
    }

    @Test
    void aNodeThatKnowsThatTheGroupHasLivedDoesNotBeginIt() {
        JoinState joining = JoinState.empty(10).withStatus(JoinStatus.JOINING).withIdentity(GROUP);
        JoinRule admission = new JoinRule(3, 0, joining, 1);
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            answer(admission, 2, fresh(12));
            assertThat(admission.decide(true, Founders.MAJORITY)).isNull();
        }
    }

    @Test
    void aLoneNodeThatKnowsOfItsGroupOrMustNotBootstrapKeepsWaiting() {
        JoinRule outdated = admission(1);
        outdated.onOtherMembers();

        assertThat(outdated.decide(true, Founders.MAJORITY)).isNull();
        assertThat(admission(1).decide(true, Founders.FORBIDDEN)).isNull();
    }

    @Test
    void anExplicitBootstrapWaitsForEveryMember() {
        JoinRule admission = admission(3);
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            assertThat(admission.decide(true, Founders.ALL)).isNull();
        }
        for (int round = 0; round < 5; round++) {
            answer(admission, 1, fresh(11));
            answer(admission, 2, fresh(12));
            assertThat(admission.decide(true, Founders.FORBIDDEN)).isNull();
        }
        answer(admission, 1, fresh(11));
        answer(admission, 2, fresh(12));

        assertThat(admission.decide(true, Founders.ALL))
                .isEqualTo(new Bootstrap(JoinState.NO_IDENTITY, Set.of(10L, 11L, 12L)));
    }

    @Test
    void aSlowNodeIsAFounderIfItWasEmptyBeforeTheLastRound() {
        JoinRule admission = admission(5);
        long late = admission.pollId() - 1;
        admission.onReply(3, late, fresh(13));
        answer(admission, 1, fresh(11));
        answer(admission, 2, fresh(12));
        assertThat(admission.decide(true, Founders.MAJORITY)).isNull();

        admission.onReply(4, late, fresh(14)); // by now it may have joined this group and lost its disk
        answer(admission, 1, fresh(11));
        answer(admission, 2, fresh(12));

        assertThat(admission.decide(true, Founders.MAJORITY))
                .isEqualTo(new Bootstrap(JoinState.NO_IDENTITY, Set.of(10L, 11L, 12L, 13L)));
    }

    private static JoinRule admission(int nodes) {
        return new JoinRule(nodes, 0, JoinState.empty(10), 1);
    }

    private static void answer(JoinRule admission, int node, Reply answer) {
        admission.onReply(node, admission.pollId(), answer);
    }

    private static Reply fresh(long life) {
        return new Reply(JoinStatus.NEW, life, JoinState.NO_IDENTITY, false, 0, EntryId.NONE, false);
    }

    private static Reply full(long term, EntryId last, boolean isLeader) {
        return new Reply(JoinStatus.FULL, 9, GROUP, false, term, last, isLeader);
    }
}
