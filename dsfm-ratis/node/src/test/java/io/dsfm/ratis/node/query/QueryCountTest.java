package io.dsfm.ratis.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.query.QueryCount.Voter;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueryCountTest {

    private static final QueryVote.Point POINT = new QueryVote.Point(new EntryId(1, 5), 3, 7);
    private static final Voter OWN = new Voter("n1", true, true);
    private static final Voter SECOND = new Voter("n2", false, true);
    private static final Voter THIRD = new Voter("n3", false, true);

    private final QueryCount count = new QueryCount(2, List.of(OWN, SECOND, THIRD));

    @Test
    void theFollowersAnswerWaitsUntilItsStateIsReleasable() {
        count.add(SECOND, answer(POINT, 1));
        count.add(THIRD, answer(POINT, 1));
        assertThat(count.agreed()).isNull();
        assertThat(count.mustRefuse()).isFalse();

        count.add(OWN, answer(POINT, 2));

        assertThat(count.agreed().answer()).containsExactly(1);
        assertThat(count.outvoted()).containsOnlyKeys(OWN);
    }

    @Test
    void answersFromAnotherHistoryNeitherWinNorBlame() {
        QueryVote.Point other = new QueryVote.Point(POINT.entry(), 3, 8);
        count.add(SECOND, answer(other, 1));
        count.add(THIRD, answer(other, 1));
        count.add(OWN, answer(POINT, 2));

        assertThat(count.agreed()).isNull();
        assertThat(count.outvoted()).isEmpty();
        assertThat(count.refusal()).hasMessageStartingWith("BUSY");
    }

    @Test
    void anObserverDoesNotCompleteAMajority() {
        count.add(new Voter("observer", true, false), answer(POINT, 1));
        count.add(SECOND, answer(POINT, 1));

        assertThat(count.agreed()).isNull();
    }

    @Test
    void aQueryThatThrowsOnAMajorityDoesNotWaitForTheRest() {
        Exception thrown = new IllegalArgumentException("malformed");
        count.add(SECOND, QueryVote.Failed.refused(RefusalReason.FAILED, "malformed"));
        count.add(OWN, new QueryVote.Failed(POINT, thrown));

        assertThat(count.mustRefuse()).isTrue();
        assertThat(count.refusal()).isSameAs(thrown);
    }

    @Test
    void oneAgainstOneIsRetriedWhileAVoterIsMissing() {
        count.add(OWN, answer(POINT, 1));
        count.add(SECOND, answer(POINT, 2));
        assertThat(count.mustRefuse()).isFalse();

        count.add(THIRD, QueryVote.Failed.refused(RefusalReason.BUSY, "not connected"));

        assertThat(count.refusal()).hasMessageContainingAll("BUSY", "n3: not connected", "the answers differ");
    }

    private static QueryVote answer(QueryVote.Point point, int value) {
        return new QueryVote.Answered(point, new QueryVote.Source(0, 0), new byte[] {(byte) value});
    }
}
