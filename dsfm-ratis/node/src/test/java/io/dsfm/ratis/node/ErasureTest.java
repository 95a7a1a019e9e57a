package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ErasureTest {

    @TempDir
    private Path directory;

    @Test
    void aDeposedLeaderTruncatesASegmentThatItClosedEarly() throws Exception {
        Duration age = Duration.ofSeconds(5);
        var policy = new NodeConfig.Snapshots(1_000, 1 << 20, 9, 1 << 20, new Erasure(age.multipliedBy(2), age, age));
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")
                        .with(policy)
                        .start();
                GroupClient client = group.client()) {
            client.submit(LedgerMachine.input("first")).join();
            String old = group.awaitLeader();
            group.isolate(old);
            var second = client.submit(LedgerMachine.input("second"));
            group.awaitLeaderOtherThan(old);
            eventually(
                    "the segment is closed",
                    () -> group.raftFiles(old, "current", "log_inprogress.*").isEmpty());
            group.heal();

            assertThat(second.join().sequence()).isEqualTo(2);
            for (String node : List.of("n1", "n2", "n3")) {
                eventually(
                        "the first segment is gone",
                        () -> group.raftFiles(node, "current", "log_(inprogress_0|0-.*)")
                                .isEmpty());
            }
            assertThat(group.digestsAt(2).stream().distinct()).hasSize(1);
        }
    }

    @Test
    void refusesALimitThatWouldMakeARetryUnsafe() {
        try (TestGroup group = new TestGroup(directory, "plain")) {
            String yaml = NodeConfigWriter.format(group.config("n1")) + "erasure: {max-age: 49h}\n";
            assertThatThrownBy(() -> NodeConfigReader.parse(yaml, directory.resolve("n1.yaml")))
                    .hasMessageContainingAll("erasure.max-age", "at least 50h", "idempotency.retention");
        }
    }
}
