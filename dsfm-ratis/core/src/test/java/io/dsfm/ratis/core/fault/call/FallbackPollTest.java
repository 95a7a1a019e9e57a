package io.dsfm.ratis.core.fault.call;

import static io.dsfm.ratis.core.fault.call.FallbackPoll.SKIP_NANOS;
import static io.dsfm.ratis.core.fault.call.FallbackPoll.WAIT_NANOS;
import static io.dsfm.ratis.core.race.FallbackRuling.ACCEPT;
import static io.dsfm.ratis.core.race.FallbackRuling.REJECT;
import static io.dsfm.ratis.core.race.FallbackRuling.WAIT;
import static io.dsfm.ratis.core.race.FallbackVerdict.ACCEPTED;
import static io.dsfm.ratis.core.race.FallbackVerdict.FAILED;
import static io.dsfm.ratis.core.race.FallbackVerdict.NOT_YET;
import static io.dsfm.ratis.core.race.FallbackVerdict.SUCCEEDED;
import static io.dsfm.ratis.core.race.FallbackVerdict.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Outcomes;
import io.dsfm.ratis.core.fault.call.FallbackPoll.Group;
import io.dsfm.ratis.core.fault.call.FallbackPoll.Request;
import io.dsfm.ratis.core.race.FallbackRuling;
import io.dsfm.ratis.core.race.FallbackVerdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When node {@code a} accepts a fallback, given the answers of {@code b} and {@code c}. */
final class FallbackPollTest {

    private static final List<String> VOTERS = List.of("a", "b", "c");

    private final FallbackPoll poll = new FallbackPoll();
    private final Map<String, Request> inFlight = new HashMap<>();
    private Group group = new Group("a", VOTERS, "a");
    private long nowNanos;

    private static Outcome fallback(long position) {
        return Outcomes.inTerm(1, position, "error", true);
    }

    private void open(long... positions) {
        for (long position : positions) {
            poll.open(fallback(position), nowNanos);
        }
    }

    private Request take(String voter) {
        poll.requests(group, nowNanos).forEach(request -> inFlight.put(request.voter(), request));
        assertThat(inFlight).containsKey(voter);
        return inFlight.remove(voter);
    }

    private void reply(String voter, FallbackVerdict... verdicts) {
        Request request = take(voter);
        assertThat(request.questions()).hasSameSizeAs(verdicts);
        poll.onReply(request, List.of(verdicts), nowNanos);
    }

    private FallbackRuling rule(long position) {
        FallbackRuling ruling = poll.rule(fallback(position), true, false, group, nowNanos);
        if (ruling == ACCEPT) {
            poll.retain(position, Long.MAX_VALUE);
        }
        return ruling;
    }

    @Test
    void theLeaderWaitsForEveryVoterAndOneSuccessRejects() {
        open(1);
        reply("b", FAILED);
        reply("c", NOT_YET);
        assertThat(rule(1)).isEqualTo(WAIT);

        reply("c", SUCCEEDED);

        assertThat(rule(1)).isEqualTo(REJECT);
    }

    @Test
    void theLeaderSkipsAnUnreachableVoterButNeedsAQuorum() {
        open(1);
        poll.onFailure(take("b"), nowNanos);
        poll.onFailure(take("c"), nowNanos);
        assertThat(rule(1)).isEqualTo(WAIT);
        assertThat(poll.requests(group, nowNanos)).isEmpty();

        nowNanos += FallbackPoll.RETRY_NANOS;
        reply("b", UNKNOWN);

        assertThat(rule(1)).isEqualTo(ACCEPT);
    }

    @Test
    void aLateVoterDoesNotMakeAQuorumAgainstAReleasedResult() {
        poll.onReleased(1, 0);
        open(1);
        poll.onFailure(take("b"), nowNanos);
        reply("c", NOT_YET);
        nowNanos += SKIP_NANOS;
        assertThat(rule(1)).isEqualTo(WAIT);

        reply("c", SUCCEEDED);

        assertThat(rule(1)).isEqualTo(REJECT);
    }

    @Test
    void aSilentVoterDelaysOneFallbackAndIsAwaitedAgainLater() {
        open(1);
        reply("b", FAILED);
        assertThat(rule(1)).isEqualTo(WAIT);
        nowNanos += WAIT_NANOS;
        assertThat(rule(1)).isEqualTo(ACCEPT);

        open(2);
        reply("b", FAILED);
        assertThat(rule(2)).isEqualTo(ACCEPT);

        nowNanos += SKIP_NANOS;
        open(3);
        reply("b", FAILED);
        assertThat(rule(3)).isEqualTo(WAIT);
    }

    @Test
    void aSkippedVoterIsAwaitedOnceItHasCaughtUp() {
        open(1);
        reply("b", FAILED);
        nowNanos += WAIT_NANOS;
        assertThat(rule(1)).isEqualTo(ACCEPT);
        reply("c", FAILED);

        open(2);
        reply("b", FAILED);

        assertThat(rule(2)).isEqualTo(WAIT);
    }

    /** Node b cannot report its success at position 2 until this node has decided position 1. */
    @Test
    void waitingForOneVoterDoesNotUseUpAnothersTime() {
        open(1, 2);
        reply("b", FAILED, NOT_YET);
        nowNanos += WAIT_NANOS - 1;
        assertThat(rule(1)).isEqualTo(WAIT);
        nowNanos += 1;
        assertThat(rule(1)).isEqualTo(ACCEPT);

        assertThat(rule(2)).isEqualTo(WAIT);
        reply("b", SUCCEEDED);
        assertThat(rule(2)).isEqualTo(REJECT);
    }

    @Test
    void aFollowerAsksOnlyItsLeaderAndOnlyAboutReleasedCalls() {
        group = new Group("a", VOTERS, "b");
        open(1, 2);
        assertThat(poll.requests(group, nowNanos)).isEmpty();

        poll.onReleased(1, 0);
        reply("b", FAILED);
        nowNanos += SKIP_NANOS;
        assertThat(rule(1)).isEqualTo(WAIT);
        reply("b", ACCEPTED);

        assertThat(rule(1)).isEqualTo(ACCEPT);
        assertThat(inFlight).isEmpty();
    }

    @Test
    void aFollowerWhoseLeaderCannotTellLeavesItToTheCheckpoint() {
        group = new Group("a", VOTERS, "b");
        poll.onReleased(1, 0);
        open(1);
        reply("b", UNKNOWN);

        assertThat(rule(1)).isEqualTo(ACCEPT);
    }

    @Test
    void aFallbackDoesNotKeepACandidateFromExecutingItsLog() {
        group = new Group("a", VOTERS, null);

        assertThat(rule(1)).isEqualTo(WAIT);
        assertThat(poll.rule(fallback(1), true, true, group, nowNanos)).isEqualTo(ACCEPT);
    }

    @Test
    void anAnswerAboutATruncatedEntryIsIgnored() {
        open(1);
        Request stale = take("b");
        Outcome replacement = Outcomes.inTerm(2, 1, "error", true);
        poll.open(replacement, nowNanos);

        poll.onReply(stale, List.of(SUCCEEDED), nowNanos);

        assertThat(poll.rule(replacement, true, false, group, nowNanos)).isEqualTo(WAIT);
    }

    @Test
    void aNodeWithoutPeersAcceptsAtOnce() {
        group = new Group("a", List.of("a"), null);

        assertThat(rule(1)).isEqualTo(ACCEPT);
    }
}
