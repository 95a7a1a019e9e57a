package io.dsfm.ratis.core.fault.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.fault.call.CallAnswer.Standing;
import io.dsfm.ratis.core.fault.call.CallAnswer.Trace;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallPollTest implements CallPoll.Effects {

    private static final long DECISION_INDEX = 7;
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final Skip CALL = new Skip(1, 2, 2, 2, SkipKind.FAIL);

    private final List<String> asked = new ArrayList<>();
    private final List<Input.Decision> decided = new ArrayList<>();
    private final CallPoll poll = new CallPoll(ReleasePolicy.EARLIEST, DECISION_INDEX, this);

    @Override
    public void ask(String voter, Skip proposal) {
        asked.add(voter);
    }

    @Override
    public void decide(Input.Decision decision) {
        decided.add(decision);
    }

    @ParameterizedTest
    @CsvSource({
        "STUCK, false, FAIL, false, true",
        "STUCK STUCK STUCK, false, FAIL, false, true",
        "STUCK STUCK down, false, FAIL, false, true",
        "STUCK STUCK silent, false, FAIL, false, false",
        "STUCK STUCK silent, false, FAIL, true, true",
        "STUCK STUCK RUNNING, false, FAIL, false, false",
        "STUCK STUCK RUNNING, false, FAIL, true, true",
        "STUCK STUCK FINISHED, false, FAIL, true, false",
        "STUCK STUCK FINISHED, true, FAIL, false, true",
        "STUCK RUNNING RUNNING, false, FAIL, true, false",
        "STUCK down, true, FAIL, true, false",
        "STUCK UNABLE down, false, FAIL, false, false",
        "STUCK UNABLE down, false, FAIL, true, true",
        "STUCK UNABLE RUNNING, false, FAIL, true, false",
        "STUCK STUCK FINISHED FINISHED, false, FAIL, true, false",
        "STUCK STUCK FINISHED FINISHED, true, FAIL, true, true",
        "STUCK STUCK RUNNING RUNNING, false, FAIL, true, false",
        "STUCK STUCK FINISHED FINISHED FINISHED, true, FAIL, true, false",
        "STUCK RUNNING down, false, SKIP_WITH_KEY, false, true",
        "STUCK down down, false, SKIP_WITH_KEY, false, false",
        "RUNNING RUNNING UNABLE, false, SKIP_WITH_KEY, false, false",
        "STUCK STUCK FINISHED, false, SKIP_WITH_KEY, false, false",
        "STUCK FINISHED FINISHED, true, SKIP_WITH_KEY, false, false"
    })
    void decidesOnlyAboutACallThatCannotSucceed(
            String standings, boolean needsMajority, SkipKind kind, boolean hasWaited, boolean decides) {
        CallPoll counting =
                new CallPoll(needsMajority ? new ReleasePolicy.Majority() : ReleasePolicy.EARLIEST, 0, this);
        Skip call = CALL.as(kind);
        counting.onProposal(call, 0);
        List<String> voters = new ArrayList<>();
        for (String standing : standings.split(" ", -1)) {
            String voter = "n" + voters.size();
            voters.add(voter);
            if (standing.equals("down")) {
                counting.onAnswer(voter, call, null);
            } else if (!standing.equals("silent")) {
                counting.onAnswer(voter, call, new CallAnswer(0, Standing.valueOf(standing), hasWaited, Trace.NONE));
            }
        }

        counting.tick(voters, 0);

        assertThat(decided).isEqualTo(decides ? List.of(Input.Decision.of(call)) : List.of());
    }

    @Test
    void aVoterHasOneQuestionAtATime() {
        poll.onProposal(CALL, 0);
        poll.tick(VOTERS, 0);
        poll.onAnswer("b", CALL, null);
        poll.tick(VOTERS, 1);

        assertThat(asked).containsExactly("a", "b", "c", "b");
    }

    @Test
    void aProposalExpiresUnlessItIsRepeated() {
        stuck(DECISION_INDEX, Trace.NONE, "a", "b", "c");
        poll.tick(VOTERS, CallPoll.PROPOSAL_NANOS + 1);

        assertThat(asked).isEmpty();
        assertThat(decided).isEmpty();
    }

    @Test
    void anAnswerFromBeforeTheLastDecisionDoesNotCount() {
        stuck(DECISION_INDEX - 1, Trace.NONE, "a", "b", "c");

        assertThat(decides(VOTERS)).isFalse();
    }

    @Test
    void theEarliestCallIsDecidedFirst() {
        Skip earlier = new Skip(1, 2, 1, 1, SkipKind.FAIL);
        stuck(DECISION_INDEX, Trace.NONE, "a");
        poll.onProposal(earlier, 0);
        poll.onAnswer("a", earlier, new CallAnswer(DECISION_INDEX, Standing.STUCK, true, Trace.NONE));

        poll.tick(List.of("a"), 0);

        assertThat(decided).containsExactly(Input.Decision.of(earlier));
    }

    @Test
    void onlyCurrentVotersCount() {
        stuck(DECISION_INDEX, Trace.NONE, "a", "b");

        assertThat(decides(List.of("b", "c", "d"))).isFalse();
        assertThat(decides(VOTERS)).isTrue();
    }

    @Test
    void aCallThatVersion1MayHaveReleasedIsSpared() {
        stuck(DECISION_INDEX, Trace.NONE, "a", "b");
        stuck(DECISION_INDEX, Trace.RESULT, "c");

        assertThat(decides(VOTERS)).isFalse();
    }

    @Test
    void aCallThatVersion1HasReachedNeedsEveryAnswer() {
        stuck(DECISION_INDEX, Trace.REACHED, "a", "b");
        assertThat(decides(VOTERS)).isFalse();

        stuck(DECISION_INDEX, Trace.NONE, "c");
        assertThat(decides(VOTERS)).isTrue();
    }

    private void stuck(long decisionIndex, Trace trace, String... voters) {
        poll.onProposal(CALL, 0);
        for (String voter : voters) {
            poll.onAnswer(voter, CALL, new CallAnswer(decisionIndex, Standing.STUCK, true, trace));
        }
    }

    private boolean decides(List<String> voters) {
        poll.tick(voters, 0);
        return !decided.isEmpty();
    }
}
