package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.MemberAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The members that travel with a snapshot never replace newer ones. */
@Tag("slow")
@Timeout(120)
final class SnapshotMembersTest {

    @TempDir
    private Path directory;

    @Test
    void aLateChunkFromTheLeaderOrADeposedOneLeavesTheMembersAlone() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain").start();
                GroupClient client = group.client()) {
            client.submit("one".getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);
            group.digestsAt(1);
            for (String node : List.of("n1", "n2")) {
                try (NodeClient admin = NodeClient.connect(
                        group.config(node).self().clientAddress(),
                        group.config(node).group(),
                        Duration.ofSeconds(30))) {
                    admin.snapshot().get(30, TimeUnit.SECONDS);
                }
            }
            changeLeader(group); // appends a configuration after the snapshot
            group.join("n3", "plain");
            group.change(MemberAction.ADD_MEMBER, "n3");

            InstallSnapshotRequestProto chunk = group.partition().lastChunk();
            assertThat(chunk.getLastRaftConfigurationLogEntryProto().getIndex())
                    .as("the first append after the snapshot would discard a newer configuration")
                    .isLessThanOrEqualTo(chunk.getSnapshotChunk().getTermIndex().getIndex());

            group.promote("n3");
            TestGroup.eventually(
                    "n3 knows that it votes", () -> group.voters("n3").contains("n3"));
            long promoted = configurationIndex(group);
            assertThat(group.partition().resendLastChunk("late"))
                    .isIn(InstallSnapshotResult.ALREADY_INSTALLED, InstallSnapshotResult.NOT_LEADER);
            assertThat(configurationIndex(group)).isGreaterThanOrEqualTo(promoted);

            changeLeader(group);
            client.submit("two".getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);
            group.digestsAt(2);
            assertThat(group.partition().resendLastChunk("deposed")).isEqualTo(InstallSnapshotResult.NOT_LEADER);
            assertThat(configurationIndex(group)).isGreaterThanOrEqualTo(promoted);
        }
    }

    private static long configurationIndex(TestGroup group) {
        return group.node("n3").parts().log().division().getRaftConf().getLogEntryIndex();
    }

    private static void changeLeader(TestGroup group) {
        group.lead(group.awaitLeader().equals("n1") ? "n2" : "n1");
    }
}
