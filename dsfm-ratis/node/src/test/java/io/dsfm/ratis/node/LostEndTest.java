package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.node.NodeStartException.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose disk has lost some of the log: at its end, where a power cut may do that, and elsewhere. */
@Tag("slow")
final class LostEndTest {

    /** So that there are several segments. */
    private static final Limits SMALL_ENTRIES =
            new Limits(1 << 10, 4 << 10, 4 << 10, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20);

    private static final Snapshots SMALL_SEGMENTS = new Snapshots(1_000_000, 1L << 30, 2, 64 << 10);

    private final List<GroupClient> clients = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void aNodeThatLostAnAnsweredResultHelpsNobodyToLeadUntilItHasItAgain() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start()) {
            submit(group, 10);
            group.awaitCaughtUp();
            String victim = group.othersThan(group.awaitLeader()).get(0);
            stopAsByPowerCut(group, victim);
            tearLastRecord(victim);
            group.othersThan(victim).forEach(group::isolate); // so that it cannot get anything back

            DsfmNode back = group.start(victim);

            long lastIndex = back.parts().log().lastEntry().index();
            assertThat(back.parts().group().peers().guard.appliedIndex()).isEqualTo(VoteRule.UNFIT);
            assertThat(back.parts().group().peers().guard.judge("another", lastIndex, 100, lastIndex))
                    .isGreaterThan(lastIndex);
            group.heal();
            submit(group, 10);
            List<Long> digests = group.digestsAt(20);
            assertThat(digests).hasSize(3).containsOnly(digests.get(0));
            TestGroup.eventually("it may lead", back::isFitToLead);
        }
    }

    @Test
    void aNodeThatIsAloneDoesNotStartWithoutAResultThatHadLeft() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            submit(group, 10);
            stopAsByPowerCut(group, "n1");
            Path last = tearLastRecord("n1");
            byte[] torn = Files.readAllBytes(last);

            assertThatThrownBy(() -> group.start("n1"))
                    .isInstanceOfSatisfying(
                            NodeStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.DAMAGED))
                    .hasMessageContaining("missing at the end of the log, although their results were released");
            assertThat(Files.readAllBytes(last)).isEqualTo(torn);
        }
    }

    @Test
    void aNodeThatHasResultsAndNoLogRejoins() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain").start()) {
            submit(group, 10);
            group.awaitCaughtUp();
            group.stop("n2");
            Path raft = directory.resolve("n2").resolve("raft");
            Files.move(raft, directory.resolve("elsewhere"));

            group.isolate("n1");
            group.start("n2");
            assertThat(directory.resolve("n2/membership")).content().contains("standing=joining");
            group.heal();
            assertThat(group.digestsAt(10)).hasSize(2);
        }
    }

    @Test
    void aNodeThatIsAloneRefusesALogWithoutOneOfItsFilesAndNamesThePlace() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                .with(SMALL_SEGMENTS)
                .with(SMALL_ENTRIES)
                .start()) {
            submit(group, 300);
            group.stop("n1");
            List<Path> segments = segments("n1");
            assertThat(segments).hasSizeGreaterThan(2);
            byte[] kept = Files.readAllBytes(segments.get(1));
            Files.delete(segments.get(1));

            assertRefused(group, "are missing before " + segments.get(2));
            Files.write(segments.get(1), new byte[0]);
            assertRefused(group, segments.get(1).toString());
            Files.write(segments.get(1), kept);
            Path vote = segments.get(0).resolveSibling("raft-meta");
            byte[] voted = Files.readAllBytes(vote);
            for (String damaged :
                    List.of("term=\nvotedFor=n1\n", "torm=7\n", "term=1\nvotedFob=n1\n", "term=-1\nvotedFor=\n")) {
                Files.writeString(vote, damaged);
                assertRefused(group, "raft-meta (the node's term and vote)");
            }
            Files.delete(vote);
            assertVoteMissing(group);
            Files.write(vote, voted);

            group.start("n1");
            List<Long> digests = group.digestsAt(300);
            assertThat(digests).hasSize(1);
        }
    }

    private static void assertVoteMissing(TestGroup group) {
        assertThatThrownBy(() -> group.start("n1"))
                .isInstanceOf(DamagedDataException.class)
                .hasMessageContaining("no file raft-meta in it, although the node has voted in its group");
    }

    private static void assertRefused(TestGroup group, String named) {
        assertThatThrownBy(() -> group.start("n1"))
                .isInstanceOfSatisfying(
                        NodeStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.DAMAGED))
                .hasMessageContaining(named);
    }

    private void stopAsByPowerCut(TestGroup group, String node) throws IOException {
        group.stop(node);
        Files.delete(directory.resolve(node).resolve("stopped-in-order"));
    }

    /** As if its last bytes had not been written, in the file that is written to. */
    private Path tearLastRecord(String node) throws IOException {
        List<Path> segments = segments(node);
        Path last = segments.get(segments.size() - 1);
        byte[] bytes = Files.readAllBytes(last);
        // Inside the last input, which an entry with its checkpoint may follow.
        int end = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("input ");
        byte[] torn = Arrays.copyOf(Arrays.copyOf(bytes, end), bytes.length + 1_000);
        String first = last.getFileName().toString().replaceAll("log_(inprogress_)?(\\d+).*", "$2");
        Path open = last.resolveSibling("log_inprogress_" + first);
        Files.delete(last);
        return Files.write(open, torn);
    }

    /** The client stays open, so that results are the last that is in the log. */
    private void submit(TestGroup group, int count) throws Exception {
        GroupClient client = group.client();
        clients.add(client);
        for (int i = 0; i < count; i++) {
            client.submit(input("input ".repeat(100) + i)).get(30, TimeUnit.SECONDS);
        }
    }

    @AfterEach
    void closeClients() {
        clients.forEach(GroupClient::close);
    }

    private List<Path> segments(String node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(node))) {
            return files.filter(path -> path.getFileName().toString().matches("log_.*"))
                    .sorted(Comparator.comparingLong((Path path) -> Long.parseLong(
                            path.getFileName().toString().replaceAll("log_(inprogress_)?(\\d+).*", "$2"))))
                    .toList();
        }
    }
}
