package io.dsfm.ratis.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.group.StopRule.Outcome;
import io.dsfm.ratis.cli.group.StopRule.Verdict;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The leader is n1, and the question is about n2. */
final class StopRuleTest {

    private final StopRule rule = new StopRule("n2", false);

    @Test
    void isSafeOnceTheOthersHaveWhatTheLeaderHadBefore() {
        assertThat(rule.judge(group(3, 100, n3 -> n3)).outcome()).isEqualTo(Outcome.NOT_YET);

        assertThat(rule.judge(group(3, 200, n3 -> n3.setCommitIndex(100).setAppliedIndex(100))))
                .isEqualTo(new Verdict(Outcome.SAFE, "n1, n3 are caught up and form a quorum"));
    }

    @Test
    void aVoterThatAnswersDoesNotAlwaysCount() {
        assertWaits(n3 -> n3.setCommitIndex(99), "n3 has not caught up");
        assertWaits(n3 -> n3.setAppliedIndex(99), "n3 has not caught up");
        assertWaits(n3 -> n3.setReady(false).setReadyReason("restoring"), "n3 is not ready (restoring)");
        assertWaits(n3 -> n3.setStopAnnounced(true), "n3 is about to be stopped");
        assertWaits(n3 -> n3.clearReady().clearLeader(), "n3 does not follow leader n1");
        assertWaits(n3 -> n3.clearReady().clearInstances(), "n3 has no healthy instance");
        assertWaits(n3 -> n3.setGroupIdentity("b"), "n3 has another group id");
    }

    @Test
    void fiveVotersTolerateAnotherOneBehind() {
        rule.judge(group(5, 100, n3 -> n3));

        assertThat(rule.judge(group(5, 100, n3 -> n3.setCommitIndex(0))).outcome())
                .isEqualTo(Outcome.SAFE);
    }

    @Test
    void twoVotersAreNeverSafeAndAStrangerIsNoMember() {
        assertThat(rule.judge(group(2, 100, n3 -> n3)).outcome()).isEqualTo(Outcome.NEVER);
        assertThat(rule.judge(group(1, 100, n3 -> n3)).outcome()).isEqualTo(Outcome.NOT_A_MEMBER);
    }

    @Test
    void anObserverCanStopEvenWithoutALeader() {
        Status alone = Status.newBuilder()
                .setNode("n2")
                .addMembers(MemberStatus.newBuilder().setNode("n1").setVotes(true))
                .addMembers(MemberStatus.newBuilder().setNode("n2").setObserver(true))
                .build();

        assertThat(rule.judge(List.of(answer(alone))).outcome()).isEqualTo(Outcome.SAFE);
    }

    @Test
    void refusesWhileNoVariantRestoresTheSnapshotsUnlessAFixIsBeingRolledOut() {
        rule.judge(group(3, 100, n3 -> n3));
        Verdict verdict = rule.judge(group(3, 100, n3 -> n3.addUnrestoringVariants("a")));
        assertThat(verdict.outcome()).isEqualTo(Outcome.NEVER);
        assertThat(verdict.reason()).endsWith("pass --ignore-snapshots");

        StopRule rollingOut = new StopRule("n2", true);
        rollingOut.judge(group(3, 100, n3 -> n3));
        assertThat(rollingOut
                        .judge(group(3, 100, n3 -> n3.addUnrestoringVariants("a")))
                        .outcome())
                .isEqualTo(Outcome.SAFE);
    }

    @Test
    void oneFaultyReaderAmongSeveralVariantsDoesNotMatter() {
        UnaryOperator<Status.Builder> faulty = n3 -> n3.addUnrestoringVariants("b")
                .addInstances(InstanceStatus.newBuilder().setVariant("b").setState("trusted"));
        rule.judge(group(3, 100, faulty));

        assertThat(rule.judge(group(3, 100, faulty)).outcome()).isEqualTo(Outcome.SAFE);
    }

    private void assertWaits(UnaryOperator<Status.Builder> third, String reason) {
        rule.judge(group(3, 100, third));
        Verdict verdict = rule.judge(group(3, 100, third));

        assertThat(verdict.outcome()).isEqualTo(Outcome.NOT_YET);
        assertThat(verdict.reason()).endsWith(reason);
    }

    private static List<NodeAnswer<Status>> group(int voters, long index, UnaryOperator<Status.Builder> third) {
        Status.Builder common = Status.newBuilder()
                .setGroupIdentity("a")
                .setTerm(2)
                .setReady(true)
                .setLeader(Leader.newBuilder().setNode("n1"))
                .setLastLogIndex(index)
                .setCommitIndex(index)
                .setAppliedIndex(index)
                .addInstances(InstanceStatus.newBuilder().setVariant("a").setState("trusted"));
        for (int i = 1; i <= voters; i++) {
            common.addMembers(MemberStatus.newBuilder().setNode("n" + i).setVotes(true));
        }
        List<NodeAnswer<Status>> answers = new ArrayList<>();
        for (int i = 1; i <= voters; i++) {
            Status.Builder status = common.build().toBuilder().setNode("n" + i).setLeaderReady(i == 1);
            answers.add(answer((i == 3 ? third.apply(status) : status).build()));
        }
        return answers;
    }

    private static NodeAnswer<Status> answer(Status status) {
        return new NodeAnswer<>(
                new NodeAddress(status.getNode(), new HostPort("127.0.0.1", 1)), status, "", ExitCode.OK);
    }
}
