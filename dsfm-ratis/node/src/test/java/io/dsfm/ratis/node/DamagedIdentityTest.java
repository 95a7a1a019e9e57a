package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.support.disk.SmallFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class DamagedIdentityTest {

    @TempDir
    private Path directory;

    @Test
    void aNodeThatHasNoLogYetRejoins() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain")
                        .start();
                GroupClient client = group.client()) {
            long sequence =
                    client.submit(input("before")).get(30, TimeUnit.SECONDS).sequence();
            group.awaitCaughtUp();
            String node = group.othersThan(group.awaitLeader()).get(0);
            group.stop(node);
            Path data = directory.resolve(node);
            String identity = Files.readString(data.resolve("dsfm.properties"));
            Files.move(data, directory.resolve("lost"));
            Files.writeString(
                    Files.createDirectory(data).resolve("dsfm.properties"), identity.replace("group=", "grouq="));

            group.start(node);

            group.awaitCaughtUp();
            assertThat(group.status(node).getReleasedSequence()).isGreaterThanOrEqualTo(sequence);
            assertThat(SmallFile.IDENTITY.isIntact(data)).isTrue();
        }
    }
}
