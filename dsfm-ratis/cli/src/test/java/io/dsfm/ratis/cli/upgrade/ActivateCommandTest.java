package io.dsfm.ratis.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.VersionTried;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A group changes its version only if every node that answers, and a majority, can go on with it. */
final class ActivateCommandTest {

    private static final Set<String> VOTERS = Set.of("n1", "n2", "n3");
    private static final VersionTried READY = VersionTried.getDefaultInstance();
    private static final VersionTried WITHOUT =
            VersionTried.newBuilder().setProblem("it does not have version 2").build();
    private static final VersionTried DIFFERENT = VersionTried.newBuilder()
            .setUnintended(3)
            .setCompared(50)
            .setLeftOut(7)
            .build();

    private static NodeAnswer<VersionTried> answer(String node, VersionTried tried) {
        return new NodeAnswer<>(new NodeAddress(node, new HostPort("127.0.0.1", 8101)), tried, "", ExitCode.OK);
    }

    private static NodeAnswer<VersionTried> none(String node, String reason, ExitCode code) {
        return new NodeAnswer<>(new NodeAddress(node, new HostPort("127.0.0.1", 8101)), null, reason, code);
    }

    private static NodeAnswer<VersionTried> unreachable(String node) {
        return none(node, "connection refused", ExitCode.UNREACHABLE);
    }

    @Test
    void aMajorityThatIsReadyIsEnoughIfNobodyElseAnswers() {
        assertThat(VersionSwitch.reasons(
                        List.of(answer("n1", READY), answer("n2", READY), unreachable("n3")), VOTERS, Set.of(), false))
                .isEmpty();
        assertThat(VersionSwitch.reasons(
                        List.of(answer("n1", READY), unreachable("n2"), unreachable("n3")), VOTERS, Set.of(), false))
                .containsExactly("a majority of the nodes cannot be reached: ready=1, nodes=3");
    }

    @Test
    void nodesWithoutAVoteAreNoPartOfAMajority() {
        assertThat(VersionSwitch.reasons(
                        List.of(answer("n1", READY), unreachable("n2"), unreachable("n3"), answer("n4", READY)),
                        VOTERS,
                        Set.of(),
                        false))
                .containsExactly("a majority of the nodes cannot be reached: ready=1, nodes=3");
    }

    @Test
    void aNodeThatIsThereAndDoesNotAnswerInTimeMayRefuse() {
        assertThat(VersionSwitch.reasons(
                        List.of(answer("n1", READY), answer("n2", READY), unreachable("n3")),
                        VOTERS,
                        Set.of("n3"),
                        false))
                .singleElement()
                .asString()
                .startsWith("n3 at 127.0.0.1:8101: stopped answering while it tried the version");
    }

    @Test
    void namesEachNodeThatCannotWithTheReason() {
        assertThat(VersionSwitch.reasons(
                        List.of(
                                answer("n1", READY),
                                answer("n2", WITHOUT),
                                none("n3", "it does not know that question", ExitCode.FAILED)),
                        VOTERS,
                        Set.of(),
                        true))
                .containsExactly(
                        "n2 at 127.0.0.1:8101: it does not have version 2",
                        "n3 at 127.0.0.1:8101: it does not know that question");
    }

    /** That nothing differs says something only if something was compared. */
    @Test
    void aCandidateThatHasComparedNothingHasToBeAccepted() {
        VersionTried idle = VersionTried.newBuilder()
                .setTrouble("long@next has compared no input yet")
                .build();
        List<NodeAnswer<VersionTried>> tried = List.of(answer("n1", READY), answer("n2", idle));

        assertThat(VersionSwitch.reasons(tried, VOTERS, Set.of(), false))
                .singleElement()
                .asString()
                .startsWith(
                        "n2 at 127.0.0.1:8101: the comparison is inconclusive, long@next has compared no input yet");
        assertThat(VersionSwitch.reasons(tried, VOTERS, Set.of(), true)).isEmpty();
    }

    @Test
    void saysHowManyInputsWereCompared() {
        assertThat(VersionSwitch.compared(List.of(answer("n1", DIFFERENT), unreachable("n2"), answer("n3", READY))))
                .isEqualTo("inputs compared by shadows: n1=50 (7 skipped), n3=0");
    }

    @Test
    void differencesThatAreNotIntendedHaveToBeAccepted() {
        List<NodeAnswer<VersionTried>> tried = List.of(answer("n1", READY), answer("n2", DIFFERENT));

        assertThat(VersionSwitch.reasons(tried, VOTERS, Set.of(), false))
                .singleElement()
                .asString()
                .startsWith("n2 at 127.0.0.1:8101: 3 of 50 inputs have unintended differences");
        assertThat(VersionSwitch.reasons(tried, VOTERS, Set.of(), true)).isEmpty();
    }
}
