package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.raft.log.SegmentLog;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slow disk delays every write of a node's log. The randomized test covers elections on slow disks. */
@Tag("slow")
final class SlowDiskTest {

    @TempDir
    private Path directory;

    @AfterEach
    void heal() {
        CodeInjectionForTesting.remove(SegmentLog.DISK_HOOK);
    }

    @Test
    void aSlowLeaderSaysSoAndHandsOver() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start();
                GroupClient client = group.client()) {
            group.lead("n1");
            CodeInjectionForTesting.put(SegmentLog.DISK_HOOK, (node, other, more) -> {
                if (String.valueOf(node).equals("n1")) {
                    // Unlike parking, this does not end when the log worker is woken for more work.
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(true, 300, TimeUnit.MILLISECONDS)
                            .join();
                }
                return true;
            });

            eventually("another node leads", () -> {
                client.submit("a".getBytes(UTF_8)).join();
                return !group.node("n1").parts().log().isLeader();
            });

            assertThat(group.awaitLeader()).isNotEqualTo("n1");
            assertThat(group.status("n1").getWarningsList()).anyMatch(text -> text.contains("the disk is slow"));
            heal();
        }
    }
}
