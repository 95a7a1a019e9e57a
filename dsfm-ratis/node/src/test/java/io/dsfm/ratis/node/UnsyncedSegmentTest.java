package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a crash, a node trusts only what it has fsynced, and misses nothing of that. */
@Tag("slow")
final class UnsyncedSegmentTest {

    @TempDir
    private Path directory;

    @Test
    void aDamagedLastEntryIsNotTakenForATornWrite() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            try (GroupClient client = group.client()) {
                client.submit(input("before")).get();
            }
            group.stop("n1");
            Path open = group.raftFiles("n1", "current", "log_inprogress_.*").get(0);
            byte[] bytes = Files.readAllBytes(open);
            Files.write(open, Arrays.copyOf(bytes, bytes.length - 2));
            FileTree.delete(directory.resolve("n1").resolve("stream")); // the results would tell too
            Files.delete(directory.resolve("n1").resolve("stopped-in-order"));

            assertThatThrownBy(() -> group.start("n1")).hasMessageContaining("log-synced");
        }
    }

    /** After a failed fsync, it may have pages that the kernel takes for written. */
    @Test
    void aStartAfterACrashCopiesTheOpenSegment() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            try (GroupClient client = group.client()) {
                client.submit(input("before")).get();
            }
            group.stop("n1");
            Path open = group.raftFiles("n1", "current", "log_inprogress_.*").get(0);
            Path suspect = Files.createLink(directory.resolve("suspect"), open);
            Path results = FileTree.list(directory.resolve("n1").resolve("stream"), "*.results")
                    .get(0);
            Path suspectResults = Files.createLink(directory.resolve("suspect-results"), results);
            Files.delete(directory.resolve("n1").resolve("stopped-in-order"));

            group.start("n1");
            group.stop("n1");

            assertThat(group.raftFiles("n1", "current", "log_.*")).isNotEmpty();
            for (Path segment : group.raftFiles("n1", "current", "log_.*")) {
                assertThat(Files.isSameFile(segment, suspect))
                        .as("the log keeps a file whose fsync may have failed")
                        .isFalse();
            }
            assertThat(Files.isSameFile(results, suspectResults))
                    .as("the results keep a file whose fsync may have failed")
                    .isFalse();
        }
    }

    @Test
    void aDiskErrorDuringTheStartIsNotReportedAsDamage() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            group.awaitLeader();
            NodeConfig config = group.config("n1");
            group.stop("n1");
            RaftDirectory raft = RaftDirectory.of(directory.resolve("n1"), config.group());

            NodeStartException failure = RaftStarter.explain(raft, config, new IOException("Input/output error"));

            assertThat(failure.kind()).isEqualTo(NodeStartException.Kind.FAILED);
        }
    }
}
