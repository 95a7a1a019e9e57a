package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.SupersededData;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that come back with another disk, or a part of their data. */
@Tag("slow")
final class EmptiedNodeTest {

    @TempDir
    private Path directory;

    @Test
    void anEmptiedNodeElectsNobodyWhoLacksWhatItHasForgotten() throws Exception {
        try (TestGroup group = group().start();
                GroupClient client = group.client()) {
            submit(client, 5);
            group.awaitCaughtUp();
            String holder = group.awaitLeader();
            String behind = group.othersThan(holder).get(0);
            String emptied = group.othersThan(holder).get(1);
            group.stop(behind);
            submit(client, 5);
            group.stop(emptied);
            group.stop(holder);
            empty(emptied);

            group.start(behind);
            group.start(emptied);

            TestGroup.eventually(
                    "both say for whom they wait",
                    () -> group.status(emptied).getWarningsList().stream()
                                    .anyMatch(warning -> warning.contains(holder + " does not answer")
                                            && warning.contains("start the nodes that do not answer"))
                            && group.status(behind).getWarningsList().stream()
                                    .anyMatch(warning -> warning.contains("node " + emptied + " has no data")));
            assertThat(group.node(behind).isLeaderReady()).isFalse();
            assertThat(group.node(emptied).isLeaderReady()).isFalse();
            group.start(holder);
            submit(client, 5);
            List<Long> digests = group.digestsAt(15);
            assertThat(digests).hasSize(3).containsOnly(digests.get(0));
        }
    }

    @Test
    void aRestoredNodeIsNotOverruledByEmptyOnes() throws Exception {
        try (TestGroup group = group().start();
                GroupClient client = group.client()) {
            submit(client, 5);
            group.awaitCaughtUp();
            List.of("n1", "n2", "n3").forEach(group::stop);
            empty("n2");
            empty("n3");

            group.start("n1");
            group.start("n2");
            group.start("n3");

            TestGroup.eventually(
                    "all say what is wrong",
                    () -> Stream.of("n1", "n2", "n3")
                            .allMatch(node -> group.status(node).getWarningsList().stream()
                                    .anyMatch(warning -> warning.contains("has no data"))));
            TestGroup.eventually(
                    "n2 does not advise starting nodes that answer",
                    () -> group.status("n2").getWarningsList().stream()
                            .anyMatch(warning ->
                                    warning.contains("does not vote until") && !warning.contains("start the nodes")));
            assertThat(group.status("n1").getReleasedSequence()).isGreaterThanOrEqualTo(0);
            assertThat(Stream.of("n1", "n2", "n3").map(group::node)).noneMatch(DsfmNode::isLeaderReady);
        }
    }

    @Test
    @Tag("extended")
    void aNodeThatWasAwayWhenItsGroupWasBegunAnewIsTurnedAwayInWordsOnBothSides() throws Exception {
        try (TestGroup group = group().start()) {
            try (GroupClient client = group.client()) {
                submit(client, 5);
            }
            group.awaitCaughtUp();
            List.of("n1", "n2", "n3").forEach(group::stop);
            empty("n2");
            empty("n3");
            group.start("n2");
            group.start("n3");
            group.awaitLeader();
            TestGroup.eventually(
                    "the new group has an identity",
                    () -> !identity("n2").isEmpty() && !identity("n3").isEmpty());

            group.start("n1");

            TestGroup.eventually(
                    "all say what is wrong",
                    () -> Stream.of("n1", "n2", "n3")
                            .allMatch(node -> group.status(node).getWarningsList().stream()
                                    .anyMatch(warning -> warning.contains("group id mismatch"))));
            assertThat(group.status("n1").getGroupIdentity()).isNotEqualTo(identity("n2"));
            for (String node : List.of("n2", "n3")) {
                assertThatThrownBy(group.node(node)::awaitTermination).hasMessageContaining("started a second group");
            }
            assertThat(directory.resolve("n1").resolve(SupersededData.FILE)).doesNotExist();
        }
    }

    @Test
    void twoOfThreeBeginTheGroupAndTheThirdJoinsWhenItComes() throws Exception {
        try (TestGroup group = group();
                GroupClient client = group.client()) {
            group.start("n1");
            group.start("n3");
            submit(client, 5);

            group.start("n2");

            submit(client, 5);
            List<Long> digests = group.digestsAt(10);
            assertThat(digests).hasSize(3).containsOnly(digests.get(0));
        }
    }

    @Test
    void dataWithoutTheLogAreRefused() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain")) {
            group.start();
            try (GroupClient client = group.client()) {
                submit(client, 5);
            }
            group.stop("n1");
            FileTree.delete(directory.resolve("n1").resolve("raft"));

            assertThatThrownBy(() -> group.start("n1"))
                    .isInstanceOf(DamagedDataException.class)
                    .hasMessageContaining("restore the directory 'raft'");

            // As a node of the first format has left it.
            Files.delete(directory.resolve("n1").resolve("membership"));
            assertThatThrownBy(() -> group.start("n1")).hasMessageContaining("restore the directory 'raft'");
        }
    }

    @Test
    void aNodeStopsBeforeALeaderTruncatesWhatIsCommittedThere() throws Exception {
        try (TestGroup group = group().start()) {
            try (GroupClient client = group.client()) {
                submit(client, 5);
            }
            group.awaitCaughtUp();
            String identity = identity("n1");
            List.of("n1", "n2", "n3").forEach(group::stop);
            empty("n2");
            empty("n3");
            group.start("n2");
            group.start("n3");
            group.awaitLeader();
            TestGroup.eventually(
                    "the new group has an identity",
                    () -> !identity("n2").isEmpty() && !identity("n3").isEmpty());
            List.of("n2", "n3").forEach(group::stop);
            for (String node : List.of("n2", "n3")) { // as if nothing told them apart
                Files.writeString(
                        directory.resolve(node).resolve("membership"),
                        membership(node).replaceFirst("# checksum .*\n", "").replace(identity(node), identity));
            }
            group.start("n2");
            group.start("n3");
            for (int election = 0; election < 4; election++) { // so that their log is the newer one
                group.stop(group.awaitLeader());
                group.startAllOf("n2", "n3");
            }
            group.awaitLeader();

            DsfmNode whole = group.start("n1");

            assertThatThrownBy(whole::awaitTermination)
                    .isInstanceOf(NodeFailedException.class)
                    .hasMessageContaining("the leader's log would overwrite committed entries");
        }
    }

    private TestGroup group() {
        return TestGroup.withTimers(directory, "plain", "other", "plain");
    }

    private String membership(String node) {
        try {
            return Files.readString(directory.resolve(node).resolve("membership"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private String identity(String node) {
        return membership(node)
                .lines()
                .filter(line -> line.startsWith("identity=") && !line.endsWith("=" + "0".repeat(16)))
                .findFirst()
                .orElse("");
    }

    private void empty(String node) throws IOException {
        FileTree.delete(directory.resolve(node));
    }

    private static void submit(GroupClient client, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            client.submit(input("input " + i)).get(30, TimeUnit.SECONDS);
        }
    }
}
