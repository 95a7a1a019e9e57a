package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.node.group.election.DivisionMonitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node does when its Ratis division has given up. */
@Tag("slow")
final class DivisionWatchTest {

    @TempDir
    private Path directory;

    @Test
    void aNodeEndsWithAMessageWhenItsDivisionHasClosed() throws Exception {
        try (TestGroup group =
                TestGroup.withTimers(directory, "plain", "other", "plain").start()) {
            String leader = group.awaitLeader();
            DsfmNode node = group.node(group.othersThan(leader).get(0));

            node.parts().log().division().close(); // as Ratis does when its log cannot be read

            assertThatThrownBy(node::awaitTermination)
                    .isInstanceOf(NodeFailedException.class)
                    .hasMessageContaining("Apache Ratis has closed this node's Raft division");
        }
    }

    @Test
    @Tag("extended")
    void candidatesThatCouldNotWriteDownTheirVotesStandAgain() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "other", "plain")
                        .start();
                LoggedLines lines = new LoggedLines(DivisionMonitor.class, Level.WARN)) {
            group.awaitCaughtUp();
            String leader = group.awaitLeader();
            List<Path> obstacles = new ArrayList<>();
            for (String node : group.othersThan(leader)) {
                obstacles.add(obstructVotes(node));
            }

            group.stop(leader);
            TestGroup.eventually(
                    "both have given up",
                    () -> group.othersThan(leader).stream()
                            .allMatch(node -> lines.lines().stream()
                                    .anyMatch(line -> line.contains("will campaign again: node=" + node))));
            assertThat(group.othersThan(leader))
                    .noneMatch(node -> group.node(node).isLeaderReady());
            for (Path obstacle : obstacles) {
                Files.delete(obstacle.resolve("file"));
                Files.delete(obstacle);
            }

            group.awaitLeader();
            try (GroupClient client = group.client()) {
                client.submit(input("after")).get(30, TimeUnit.SECONDS);
            }
        }
    }

    /** Where Ratis writes a vote before it gives it its name, it cannot write now. */
    private Path obstructVotes(String node) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(node))) {
            Path vote =
                    files.filter(path -> path.endsWith("raft-meta")).findFirst().orElseThrow();
            Path obstacle = vote.resolveSibling("raft-meta.tmp");
            TestGroup.eventually("nothing is written there just now", () -> isCreated(obstacle));
            Files.createFile(obstacle.resolve("file"));
            return obstacle;
        }
    }

    private static boolean isCreated(Path directory) {
        try {
            Files.createDirectory(directory);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
