package io.dsfm.ratis.raft.server;

import static io.dsfm.ratis.network.gateway.FakeGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.support.disk.DeletedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class LogPurgeTest {

    @Test
    void holdsThePurgedSegmentsUntilThePurgeHasEndedEvenIfItFails(@TempDir Path directory) throws Exception {
        List<Path> segments = new ArrayList<>();
        for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
            segments.add(DeletedFiles.large(directory.resolve(name)));
        }
        CompletableFuture<Long> purged = new CompletableFuture<>();

        LogPurge.begin(directory, 19, index -> purged);
        for (Path segment : segments) {
            Files.delete(segment);
        }

        assertThat(DeletedFiles.heldIn(directory)).isEqualTo(2);
        purged.completeExceptionally(new IllegalStateException("the log is closed"));
        eventually(() -> DeletedFiles.heldIn(directory) == 0);
    }
}
