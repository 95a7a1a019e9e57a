package io.dsfm.ratis.node.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Whose answers a node may count that may have forgotten something. */
final class MembershipVersionTest {

    private static final MembershipVersion OLD = mark(5, "n1", "n2", "n3");

    @Test
    void answersByANewerListDoNotCountAndThoseByAnOlderOneDo() {
        MembershipVersion changed = mark(9, "n1", "n2", "n3", "n4");

        assertThat(changed.isNewerThan(OLD)).isTrue();
        assertThat(OLD.isNewerThan(changed)).isFalse();
        assertThat(mark(9, "n3", "n2", "n1").isNewerThan(OLD))
                .as("the same members, named again by a later leader")
                .isFalse();
    }

    @Test
    void whoeverHasAskedTheOldMembersNeedNotKnowThatOthersAreOnTheirWay() {
        List<String> old = List.of("n1", "n2", "n3");
        List<String> all = List.of("n1", "n2", "n3", "n4");
        MembershipVersion changing = MembershipVersion.of(9, all, old);
        MembershipVersion changed = mark(10, "n1", "n2", "n3", "n4");

        assertThat(changing.isBeyond(OLD, old)).isFalse();
        assertThat(changed.isBeyond(OLD, old)).isTrue();
        assertThat(changed.isBeyond(changing, all)).isFalse();
        assertThat(OLD.isBeyond(changed, all)).isFalse();
    }

    private static MembershipVersion mark(long index, String... voters) {
        return MembershipVersion.of(index, List.of(voters), List.of(voters));
    }

    @Test
    void survivesEncoding() {
        MembershipVersion version = new MembershipVersion(1, -2, 3);

        assertThat(MembershipVersion.decode(version.encode())).isEqualTo(version);
    }
}
