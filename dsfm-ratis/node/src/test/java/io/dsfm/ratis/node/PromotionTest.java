package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.raft.server.RatisReplica;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that gets its vote, and what Ratis makes of it afterwards. */
@Tag("slow")
@Timeout(120)
final class PromotionTest {

    @TempDir
    private Path directory;

    /** The entries that give it the vote are appended while its timer, if it has one, waits for the same lock. */
    @Test
    void aNodeGetsItsVoteThoughItsElectionTimerWakesMeanwhileAndThenHasATimer() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            group.join("n4", "plain");
            group.change(MemberAction.ADD_MEMBER, "n4");
            RaftServer.Division division = group.node("n4").parts().log().division();
            group.partition().surroundAppends("n4", append -> {
                synchronized (division) {
                    TestGroup.eventually(
                            "its timer waits", () -> !division.getInfo().isListener() || isTimerHeldUp(division));
                    return append.get();
                }
            });

            group.promote("n4");

            TestGroup.eventually(
                    "it follows with a timer", () -> division.getInfo().isFollower() && !isTimerHeldUp(division));
            group.lead("n4");
            assertThat(group.voters("n4")).hasSize(4);
        }
    }

    /** As after an election in which it reached no other node. */
    @Test
    void aPromotedNodeInALaterTermGetsEntriesAgain() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "plain", "plain").start()) {
            group.join("n4", "plain");
            group.change(MemberAction.ADD_MEMBER, "n4");
            group.promote("n4");
            RatisReplica log = group.node("n4").parts().log();
            TestGroup.eventually("it follows", () -> log.division().getInfo().isFollower());

            long later = log.term() + 5;
            log.elections().advanceTerm(later);

            TestGroup.eventually(
                    "it has an entry of a later leader", () -> log.lastEntry().term() > later);
        }
    }

    /** Also if there is none. */
    private static boolean isTimerHeldUp(RaftServer.Division division) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> division.getThreadGroup().equals(thread.getThreadGroup()))
                .filter(thread -> thread.getClass().getSimpleName().equals("FollowerState"))
                .allMatch(timer -> timer.getState() == Thread.State.BLOCKED);
    }
}
