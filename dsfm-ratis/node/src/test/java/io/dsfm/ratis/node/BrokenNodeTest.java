package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.peer.PeerMessage;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node with a permanent fault stops, instead of leading with a dead component. */
@Tag("slow")
final class BrokenNodeTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(
            value = PeerMessage.class,
            names = {"PROGRESS", "APPEND_ENTRIES"})
    void aLeaderThatCannotTellTheOthersAnythingAnyMoreGoesDown(PeerMessage message) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String leader = group.awaitLeader();
            DsfmNode node = group.node(leader);
            CompletableFuture<Void> end = CompletableFuture.runAsync(() -> {
                try {
                    node.awaitTermination();
                } catch (Exception e) {
                    throw new IllegalStateException(e.getMessage(), e);
                }
            });

            group.partition().plantError(leader, message);

            assertThatThrownBy(() -> end.get(30, TimeUnit.SECONDS))
                    .hasRootCauseInstanceOf(NoClassDefFoundError.class)
                    .hasRootCauseMessage("injected");
        }
    }
}
