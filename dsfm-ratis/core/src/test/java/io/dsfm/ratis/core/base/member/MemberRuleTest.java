package io.dsfm.ratis.core.base.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.member.MemberRule.Voter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which changes would leave a group that can decide nothing. */
final class MemberRuleTest {

    /** Nodes n1, n2, ... of which those are away whose sign is '-'. */
    private static List<Voter> voters(String signs) {
        return IntStream.range(0, signs.length())
                .mapToObj(i -> new Voter("n" + (i + 1), signs.charAt(i) == '+'))
                .toList();
    }

    @Test
    void aLiveNodeIsNotRemovedWhileAnotherIsDown() {
        assertThat(MemberRule.whyNotRemove(voters("++-"), "n2")).contains("n3 is unreachable", "remove it instead");
        assertThat(MemberRule.whyNotRemove(voters("++-"), "n3")).isNull();
        assertThat(MemberRule.whyNotRemove(voters("+++"), "n2")).isNull();
    }

    @Test
    void aLargerGroupCanLoseAnotherBesides() {
        assertThat(MemberRule.whyNotRemove(voters("++++-"), "n2")).isNull();
        assertThat(MemberRule.whyNotRemove(voters("+++--"), "n2")).contains("n4, n5");
        assertThat(MemberRule.whyNotRemove(voters("+++--"), "n5")).isNull();
    }

    @Test
    void theLastOneStays() {
        assertThat(MemberRule.whyNotRemove(voters("+"), "n1")).contains("only voter");
    }

    @Test
    void aNodeGetsItsVoteWhenItIsLevel() {
        assertThat(MemberRule.whyNotPromote(voters("+++"), "n4", null)).isNull();
        assertThat(MemberRule.whyNotPromote(voters("+++"), "n4", "it is behind"))
                .contains("n4 is not level", "it is behind");
    }

    /** Those who may vote when the leader ends in the middle of it and is started again: the new node is not among them. */
    @ParameterizedTest
    @ValueSource(strings = {"+", "++", "+-", "+++", "++-", "+--", "++++", "+++-", "++--", "+++++", "++++-", "+++--"})
    void aNodeGetsItsVoteOnlyIfTheOthersCanElectALeaderMeanwhile(String now) {
        long there = now.chars().filter(sign -> sign == '+').count();
        int before = now.length();
        boolean canElect = before == 1 || 2 * there > before && 2 * there > before + 1;

        assertThat(MemberRule.whyNotPromote(voters(now), "new", null) == null).isEqualTo(canElect);
    }

    @Test
    void theRefusalNamesWhoIsAwayAndWhatToDo() {
        assertThat(MemberRule.whyNotPromote(voters("++-"), "n4", null))
                .contains("n3 is unreachable or lagging", "restart or remove it first");
        assertThat(MemberRule.whyNotPromote(voters("+++--"), "n6", null))
                .contains("n4, n5 are unreachable or lagging", "restart or remove them first");
    }

    /** Removed first, as a replacement does, a dead node is in nobody's way. */
    @ParameterizedTest
    @ValueSource(strings = {"++-", "+++-", "++++-", "+++--"})
    void withoutADeadNodeItsSuccessorGetsTheVote(String now) {
        String dead = "n" + now.length();

        assertThat(MemberRule.whyNotRemove(voters(now), dead)).isNull();
        assertThat(MemberRule.whyNotPromote(voters(now.substring(0, now.length() - 1)), "new", null))
                .isNull();
    }
}
