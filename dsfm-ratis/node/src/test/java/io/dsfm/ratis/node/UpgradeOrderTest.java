package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.peer.FeatureRequirement;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.disk.FileTree;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Audiences in a group where some members declare the feature level of version 1.0. */
@Tag("slow")
@Timeout(180)
final class UpgradeOrderTest extends VersionedGroup {

    private static final String REFUSAL =
            "version 2 is in a build that uses audiences, but n3 runs an earlier version of dsfm"
                    + " that does not support audiences: upgrade it first";
    private static final String WARNING = "feature level too low: node=n3, featureLevel=7, required=8";

    @Test
    void aVersionWithAudiencesWaitsForTheLastMembersUpgrade() throws Exception {
        try (TestGroup group = group(3, "audience")) {
            startWithEarlier(group, "n3");

            assertThat(ask(group, "n2", client -> client.tryVersion(2)).getProblem())
                    .isEqualTo(REFUSAL);
            group.stop("n3");
            assertThatThrownBy(() -> activate(group, 2)).hasMessageContaining(REFUSAL);

            group.partition().withoutAudiences.clear();
            assertThat(activate(group, 2).getVersion()).isEqualTo(2);
        }
    }

    @Test
    void aVersionWithoutAudiencesNeedNotWait() throws Exception {
        try (TestGroup group = group(3, "")) {
            startWithEarlier(group, "n3");

            assertThat(activate(group, 2).getVersion()).isEqualTo(2);
        }
    }

    @Test
    void earlierMembersCountForTheQuorumUntilAllAreUpgraded() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")) {
            startWithEarlier(group, "n2", "n3");

            try (GroupClient client = group.client()) {
                submit(client, "tell bob");
                assertThat(submit(client, "tell bob").sequence()).isEqualTo(2);
            }
            assertThat(group.status("n1").getWarningsList()).anyMatch(warning -> warning.startsWith(WARNING));

            group.partition().withoutAudiences.clear();
            assertThat(group.partition().requirementOf("n1"))
                    .isIn(FeatureRequirement.AUDIENCES, FeatureRequirement.OUTPUT_LIMIT);
        }
    }

    @Test
    void noCheckpointIsInTheEntryThatItCovers() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")) {
            startWithEarlier(group, "n3");

            try (GroupClient client = group.client()) {
                for (int i = 0; i < 100; i++) {
                    Result result = submit(client, "pay");
                    var log = group.node(group.awaitLeader()).parts().log().reader();
                    assertThat(log.read(result.index()).inputs())
                            .noneMatch(each -> each instanceof Input.Checkpoint checkpoint
                                    && checkpoint.sequence() >= result.sequence());
                }
            }
        }
    }

    @Test
    void anEarlierMemberGetsASnapshotWithAudiencesOnlyOnceItIsUpgraded() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(new NodeConfig.Snapshots(100_000, 64 << 20, 1, 64 << 10))) {
            startWithEarlier(group, "n3");
            group.stop("n3");
            FileTree.delete(directory.resolve("n3"));
            try (GroupClient client = group.client()) {
                submit(client, "tell bob");
                for (int i = 0; i < 4; i++) { // later snapshots purge the log
                    submit(client, "x".repeat(40_000));
                    ask(group, "n1", NodeClient::snapshot);
                    ask(group, "n2", NodeClient::snapshot);
                }
            }

            group.start("n3");

            eventually(
                    "the leader withholds its snapshot",
                    () -> group.status(group.awaitLeader()).getSnapshotTrouble().contains(WARNING));
            var snapshots = group.node("n2").parts().group().peers().snapshotPolls;
            assertThat(snapshots
                            .onRead("n3", Peer.SnapshotRead.getDefaultInstance())
                            .join()
                            .getError())
                    .contains(WARNING);
            assertThat(group.partition().installed()).isEmpty();

            group.partition().withoutAudiences.clear();
            List<Long> digests = group.digestsAt(5);
            assertThat(digests).hasSize(3).containsOnly(digests.get(0));
        }
    }

    private static void startWithEarlier(TestGroup group, String... nodes) throws Exception {
        group.partition().withoutAudiences.addAll(List.of(nodes));
        group.start().lead("n1");
        group.awaitCaughtUp();
        var follower = group.node("n2").parts().surroundings().network();
        eventually(
                "the follower has all handshakes",
                () -> follower.featureLevel("n1").isPresent()
                        && follower.featureLevel("n3").isPresent());
    }

    private static Result submit(GroupClient client, String text) throws Exception {
        return client.submit(input(text)).get(30, TimeUnit.SECONDS);
    }
}
