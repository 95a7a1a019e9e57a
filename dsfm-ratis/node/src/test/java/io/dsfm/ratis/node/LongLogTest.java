package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node does not read the old part of a long log when it starts. */
@Timeout(120)
@Tag("slow")
final class LongLogTest {

    private static final int INPUTS = 1_200;
    private static final int INPUT_BYTES = 60_000;

    @Test
    void damageInAnOldSegmentIsLeftToTheScrubber(@TempDir Path directory) throws Exception {
        RaftDirectory raft = RaftDirectory.of(directory.resolve("n1"), "test");
        var policy = new NodeConfig.Snapshots(1_000_000, 1L << 40, 2, 1 << 20);
        try (TestGroup group = new TestGroup(directory, "plain").with(policy).start()) {
            submitAndSnapshot(group, 1); // the log stays from here on
            submitAndSnapshot(group, INPUTS);
            List<Long> digests = group.digestsAt(1 + INPUTS);
            group.stop("n1");
            SegmentName damaged = SegmentName.in(raft.segments()).get(2);
            byte[] bytes = Files.readAllBytes(damaged.path());
            bytes[INPUT_BYTES / 2] ^= 1;
            Files.write(damaged.path(), bytes);

            group.start("n1");

            assertThat(group.digestsAt(1 + INPUTS)).isEqualTo(digests);
            assertThat(raft.damagedFiles().count()).isZero();
            LogReader log = group.node("n1").parts().log().reader();
            group.node("n1").parts().scrubber().scrubNow();
            eventually("the scrubber finds the damage", () -> log.damagedThrough() == damaged.endIndex());
        }
    }

    private static void submitAndSnapshot(TestGroup group, int inputs) {
        try (GroupClient client = group.client()) {
            Stream.generate(() -> client.submit(new byte[INPUT_BYTES]))
                    .limit(inputs)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        group.node("n1").parts().snapshotParts().snapshots().take().join();
    }
}
