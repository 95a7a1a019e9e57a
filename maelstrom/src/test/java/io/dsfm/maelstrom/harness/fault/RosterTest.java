package io.dsfm.maelstrom.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.harness.fault.MemberFaults.Action;
import io.dsfm.ratis.harness.fault.Partition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RosterTest {

    private final Roster roster = new Roster(List.of("n0", "n1", "n2"));

    @Test
    void removalNeedsAMajorityOfTheOldAndOfTheNewVoters() {
        assertThat(hasQuorum("n0", "n2")).isTrue();
        roster.begin(Action.REMOVE, "n2");
        assertThat(hasQuorum("n0", "n2")).isFalse();
        assertThat(hasQuorum("n0", "n1")).isTrue();
        roster.commit();

        roster.begin(Action.REMOVE, "n1");
        assertThat(hasQuorum("n0")).isFalse();
        roster.commit();
        assertThat(hasQuorum("n0")).isTrue();
    }

    @Test
    void learnerCountsFromItsPromotion() {
        roster.begin(Action.ADD, "n3");
        roster.commit();
        assertThat(roster.members()).contains("n3");
        assertThat(hasQuorum("n0", "n1")).isTrue();
        assertThat(hasQuorum("n0", "n3")).isFalse();

        roster.begin(Action.PROMOTE, "n3");
        assertThat(hasQuorum("n0", "n1")).isFalse();
        assertThat(hasQuorum("n0", "n1", "n3")).isTrue();
    }

    @Test
    void toleranceIsThatOfTheSmallerConfiguration() {
        assertThat(roster.tolerance()).isOne();
        roster.begin(Action.REMOVE, "n0");
        assertThat(roster.tolerance()).isZero();
    }

    private boolean hasQuorum(String... connected) {
        return roster.hasQuorum((one, other) -> List.of(connected).containsAll(List.of(one, other)));
    }

    @Test
    void theLinksOfARemovedNodeAreNotLinksOfTheGroup() {
        Roster shrinking = new Roster(List.of("n0", "n1", "n2"));
        Partition partition = Partition.around(List.of("n2"), shrinking.members());

        shrinking.begin(MemberFaults.Action.REMOVE, "n2");
        assertThat(shrinking.hasLink(partition::cuts)).isTrue();

        shrinking.commit();
        assertThat(shrinking.hasLink(partition::cuts)).isFalse();
    }
}
