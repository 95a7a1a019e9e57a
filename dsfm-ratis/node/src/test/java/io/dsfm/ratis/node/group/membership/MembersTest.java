package io.dsfm.ratis.node.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.raft.MemberList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a node's configuration has to name once the group has changed its members. */
final class MembersTest {

    private static final MemberList THREE_AND_ONE_WITHOUT_A_VOTE = new MemberList(7, of("n1", "n2", "n3"), of("n4"));

    /** By these it counts when it loses its disk. */
    @Test
    void aFileNamesThoseThatVoteAndTheNodeItself() {
        assertThat(configured("n1", "n2", "n3").difference("n1")).isNull();
        assertThat(configured("n1", "n2", "n3", "n4").difference("n4")).isNull();
        assertThat(configured("n1", "n2", "n3", "n4").difference("n1")).contains("are [n1, n2, n3]");
        assertThat(configured("n1", "n2").difference("n1")).contains("lists the members [n1, n2]");
    }

    private static Members configured(String... nodes) {
        return new Members(of(nodes), THREE_AND_ONE_WITHOUT_A_VOTE);
    }

    private static List<Member> of(String... nodes) {
        return Stream.of(nodes)
                .map(node -> new Member(node, new HostPort("127.0.0.1", 7_000), new HostPort("127.0.0.1", 8_000)))
                .toList();
    }
}
