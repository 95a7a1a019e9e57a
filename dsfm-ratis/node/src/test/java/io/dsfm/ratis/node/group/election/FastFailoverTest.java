package io.dsfm.ratis.node.group.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Whose turn it is to stand when the primary has ended. */
final class FastFailoverTest {

    private static final List<String> MEMBERS = List.of("n1", "n2", "n3", "n4", "n5");

    @Test
    void whoHasNotHeardOfADesignatedSuccessorLeavesTheFirstTurnToIt() {
        assertThat(turns("n2", null)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void theDesignatedSuccessorIsFirstAndEverybodyElseAfterIt() {
        assertThat(turns("n2", "n4")).containsExactly(1, 2, 0, 3);
        assertThat(turns("n2", "n1")).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aPrimaryThatNamesItselfNamesNobody() {
        assertThat(turns("n2", "n2")).containsExactly(1, 2, 3, 4);
    }

    @Test
    void ofSeveralWithTheSameLogTheFirstStandsWhenAllWereAsked() {
        EntryId last = new EntryId(2, 10);
        Map<String, EntryId> others = Map.of("n2", last, "n4", last, "n5", new EntryId(2, 9));

        assertThat(FastFailover.LogRank.of("n3", MEMBERS, last, others))
                .isEqualTo(new FastFailover.LogRank(0, true, true));
        assertThat(FastFailover.LogRank.of("n2", MEMBERS, last, Map.of("n3", last, "n4", last)))
                .isEqualTo(new FastFailover.LogRank(0, false, true));
    }

    @Test
    void whoCannotWinWithoutThoseThatAreAheadDoesNotTry() {
        EntryId longer = new EntryId(2, 11);
        EntryId last = new EntryId(2, 10);

        assertThat(FastFailover.LogRank.of("n1", MEMBERS.subList(0, 3), last, Map.of("n2", longer)))
                .isEqualTo(new FastFailover.LogRank(1, false, false));
        assertThat(FastFailover.LogRank.of("n1", MEMBERS, last, Map.of("n2", longer, "n3", last)))
                .isEqualTo(new FastFailover.LogRank(1, false, true));
        assertThat(FastFailover.LogRank.of("n1", MEMBERS, last, Map.of("n2", longer, "n3", longer)))
                .isEqualTo(new FastFailover.LogRank(2, false, false));
    }

    @Test
    void whoRefusedAnotherLongAgoWaitsForItsTurn() {
        long now = 5_000_000_000L;

        assertThat(FastFailover.isRecent(now - 2_000_000, now)).isTrue();
        assertThat(FastFailover.isRecent(now - 1_000_000_000, now)).isFalse();
    }

    private static List<Integer> turns(String ended, String designated) {
        return MEMBERS.stream()
                .filter(member -> !member.equals(ended))
                .map(member -> FastFailover.turn(MEMBERS, ended, designated, member))
                .toList();
    }
}
