package io.dsfm.ratis.core;

import static io.dsfm.ratis.core.LimitVote.Standing.FAR_OVER;
import static io.dsfm.ratis.core.LimitVote.Standing.FINISHED;
import static io.dsfm.ratis.core.LimitVote.Standing.KEPT;
import static io.dsfm.ratis.core.LimitVote.Standing.OVER;
import static io.dsfm.ratis.core.LimitVote.Standing.RUNNING;
import static io.dsfm.ratis.core.LimitVote.Standing.SKIPPED;
import static io.dsfm.ratis.core.LimitVote.Standing.WITHOUT_ENTRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.LimitVote.Report;
import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When a voter votes to keep or to fail a call, and when the votes decide. */
final class LimitVoteTest {

    private static final List<String> VOTERS = List.of("n1", "n2", "n3");

    private final Map<String, Report> reports = new HashMap<>();
    private List<String> members = VOTERS;

    private void sure(String node, Standing standing) {
        reports.put(node, new Report(standing, Vote.NONE, Set.of(node)));
    }

    private void unsure(String node, Standing standing) {
        reports.put(node, new Report(standing, Vote.NONE, Set.of()));
    }

    private void voted(String node, Vote vote) {
        reports.put(node, new Report(OVER, vote, Set.of()));
    }

    private LimitVote vote() {
        return new LimitVote("n1", VOTERS, members, reports);
    }

    @Test
    void failsAtTheLimitIfNoMemberCanHaveFinished() {
        VOTERS.forEach(node -> sure(node, OVER));

        assertThat(vote().choice(false)).isEqualTo(Vote.FAIL);
        assertThat(vote().decision()).isEqualTo(Vote.NONE);
    }

    @Test
    void needsTheMarginIfAVoterIsAbsentOrHasLostItsRecord() {
        sure("n1", FAR_OVER);
        sure("n2", OVER);
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);
        unsure("n3", OVER);
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);

        sure("n2", FAR_OVER);

        assertThat(vote().choice(false)).isEqualTo(Vote.NONE);
        assertThat(vote().choice(true)).isEqualTo(Vote.FAIL);
    }

    @Test
    void needsNoMarginForAVoterThatTheLeaderHasNeverSentTheEntry() {
        sure("n1", OVER);
        reports.put("n2", new Report(OVER, Vote.NONE, Set.of("n2", "n3")));

        assertThat(vote().choice(false)).isEqualTo(Vote.FAIL);
    }

    @Test
    void anObserverMayHaveStreamedAResultButHasNoVote() {
        members = List.of("n1", "n2", "n3", "observer");
        VOTERS.forEach(node -> sure(node, OVER));
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);

        reports.put("observer", new Report(FINISHED, Vote.KEEP, Set.of("observer")));
        assertThat(vote().choice(true)).isEqualTo(Vote.FAIL);

        unsure("observer", KEPT);
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);
        assertThat(vote().decision()).isEqualTo(Vote.KEEP);
    }

    @Test
    void aVoterThatMayYetFinishGetsTimeToDoSo() {
        sure("n1", OVER);
        sure("n2", OVER);
        sure("n3", RUNNING);
        assertThat(vote().choice(false)).isEqualTo(Vote.NONE);
        assertThat(vote().choice(true)).isEqualTo(Vote.FAIL);

        sure("n3", FINISHED);

        assertThat(vote().choice(true)).isEqualTo(Vote.KEEP);
    }

    @Test
    void aVoterWithoutTheEntryCountsOnlyBesideOneThatIsStuck() {
        sure("n1", RUNNING);
        sure("n2", WITHOUT_ENTRY);
        sure("n3", WITHOUT_ENTRY);
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);

        sure("n1", OVER);

        assertThat(vote().choice(true)).isEqualTo(Vote.FAIL);
    }

    @Test
    void aFinishedVoterWaitsForAQuorumAndFollowsAVoteToFail() {
        sure("n1", FINISHED);
        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);

        voted("n2", Vote.FAIL);

        assertThat(vote().choice(true)).isEqualTo(Vote.FAIL);
    }

    @Test
    void onlyAMajorityDecides() {
        voted("n1", Vote.KEEP);
        voted("n2", Vote.FAIL);
        assertThat(vote().decision()).isEqualTo(Vote.NONE);

        for (Vote third : List.of(Vote.KEEP, Vote.FAIL)) {
            voted("n3", third);
            assertThat(vote().decision()).isEqualTo(third);
        }
    }

    @Test
    void aFinalSkipOutranksTheTracesOfLaterResults() {
        sure("n1", FINISHED);
        unsure("n2", KEPT);
        unsure("n3", SKIPPED);

        assertThat(vote().choice(true)).isEqualTo(Vote.NONE);
        assertThat(vote().decision()).isEqualTo(Vote.NONE);
    }
}
