package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.proto.MemberAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A damaged node has missed a change of the voters. */
@Tag("slow")
@Timeout(120)
final class RejoinAfterMemberChangeTest {

    @TempDir
    private Path directory;

    @Test
    void itRejoinsOnItsOwnAfterARemoval() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain", "plain").start()) {
            stopAndDamage(group, "n1");
            Files.delete(directory.resolve("n1").resolve("membership"));
            group.remove("n4");
            group.stop("n4");

            group.start("n1");

            assertRejoins(group, "n1", List.of("n1", "n2", "n3"));
        }
    }

    @Test
    void itWaitsUntilItsConfigurationListsAnUnknownVoter() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain", "plain").start()) {
            NodeConfig outdated = group.config("n1");
            stopAndDamage(group, "n1");
            group.join("n5", "plain");
            group.change(MemberAction.ADD_MEMBER, "n5");
            group.promote("n5");

            JoinCoordinator join = group.start("n1", outdated).parts().group().join();
            eventually(
                    "n1 has decided",
                    () -> join.isParticipating() || join.warnings().toString().contains("have changed"));
            assertThat(join.isParticipating())
                    .as("it has counted replies against the old voters")
                    .isFalse();
            group.stop("n1");
            group.start("n1");

            assertRejoins(group, "n1", List.of("n1", "n2", "n3", "n4", "n5"));
        }
    }

    private static void stopAndDamage(TestGroup group, String node) throws IOException {
        submit(group);
        group.awaitCaughtUp();
        group.stop(node);
        Path open = group.raftFiles(node, "current", "log_inprogress_.*").get(0);
        Files.write(open, new byte[(int) Files.size(open)]);
    }

    private static void assertRejoins(TestGroup group, String node, List<String> voters) {
        eventually(node + " may lead", group.node(node)::isFitToLead);
        group.lead(node);
        List<Long> digests = group.digestsAt(submit(group));
        assertThat(digests).containsOnly(digests.get(0));
        assertThat(group.voters(node)).containsExactlyInAnyOrderElementsOf(voters);
    }

    private static long submit(TestGroup group) {
        try (GroupClient client = group.client()) {
            return client.submit(input("next")).join().sequence();
        }
    }
}
