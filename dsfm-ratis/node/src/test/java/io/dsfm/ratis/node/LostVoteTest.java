package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.raft.storage.StoredVote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose disk was full when they voted: Ratis then leaves an empty file in place of the one with term and vote. */
@Tag("slow")
final class LostVoteTest {

    @TempDir
    private Path directory;

    @Test
    void aGroupGoesOnAfterAllItsDisksWereFull() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start()) {
            submit(group, 10);
            group.awaitCaughtUp();
            List<String> nodes = List.of("n1", "n2", "n3");
            StoredVote before = StoredVote.read(vote("n1").getParent());
            for (String node : nodes) {
                Files.write(vote(node), new byte[0]);
            }
            nodes.forEach(group::stop);

            group.startAllOf("n1", "n2", "n3");

            submit(group, 10);
            assertThat(group.digestsAt(20))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(20).get(0));
            assertThat(StoredVote.read(vote("n1").getParent()).term()).isGreaterThan(before.term());
        }
    }

    @Test
    void aFileThatWasEmptiedAfterAnOrderlyStopIsDamage() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            submit(group, 1);
            group.stop("n1");
            Files.write(vote("n1"), new byte[0]);

            assertThatThrownBy(() -> group.start("n1")).hasMessageContaining(StoredVote.FILE);
        }
    }

    @Test
    void aNodeAsksTheOthersIfItsMachineWasBootedSince() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start()) {
            submit(group, 10);
            group.awaitCaughtUp();
            String victim = group.othersThan(group.awaitLeader()).get(0);
            group.stop(victim);
            forgetVote(victim);
            submit(group, 10);

            group.isolate(victim); // so that it cannot recover yet
            DsfmNode back = group.start(victim);

            assertThat(Files.readString(directory.resolve(victim).resolve("membership")))
                    .contains("standing=joining");
            group.heal();
            assertThat(group.digestsAt(20))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(20).get(0));
            TestGroup.eventually("it may lead", back::isFitToLead);
        }
    }

    @Test
    void aNodeThatIsAloneHasNobodyToAsk() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            submit(group, 10);
            group.stop("n1");
            forgetVote("n1");

            group.start("n1");

            submit(group, 10);
        }
    }

    private void forgetVote(String node) throws IOException {
        Files.write(vote(node), new byte[0]);
        Files.delete(directory.resolve(node).resolve("vote-given"));
    }

    private Path vote(String node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(node))) {
            return files.filter(file -> file.getFileName().toString().equals(StoredVote.FILE))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void submit(TestGroup group, int inputs) throws Exception {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < inputs; i++) {
                client.submit(input("input " + i)).get(60, TimeUnit.SECONDS);
            }
        }
    }
}
