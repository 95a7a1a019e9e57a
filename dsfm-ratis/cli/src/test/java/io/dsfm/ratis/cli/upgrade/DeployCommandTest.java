package io.dsfm.ratis.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
final class DeployCommandTest {
    @Test
    void findsADifferenceAtTheEndOfALongBacklog(@TempDir Path folder) throws Exception {
        List<Integer> ports = FreePorts.find(2);
        LedgerRelease.make(folder.resolve("1.jar"), "");
        String next =
                LedgerRelease.make(folder.resolve("2.jar"), 2, "slow wrong").toString();
        String address = "127.0.0.1:" + ports.get(1);
        Path file = Files.writeString(folder.resolve("n1.yaml"), """
                group: ledger
                node: n1
                data-directory: data
                application: ledger
                variants: [{variant: plain, jar: 1.jar}]
                deploy: on
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(ports.get(0), address));
        DsfmNode node = DsfmNode.start(NodeConfigReader.read(file), new StateMachineCatalog(List.of()));
        try (node;
                var client = GroupClient.connect(ClientOptions.builder(address)
                        .deadline(Duration.ofMinutes(1))
                        .build())) {
            client.submit(new byte[1]).join();
            CommandRun staged = CommandRun.of("deploy", next, "--dry-run", "--config=" + file, "--deadline=2m");
            assertThat(staged.exitCode()).as(staged.err()).isZero();
            for (int i = 0; i < 300; i++) {
                client.submit(new byte[1]).join();
            }
            client.submit("odd".getBytes(StandardCharsets.UTF_8)).join();

            CommandRun run = CommandRun.of("deploy", next, "--activate", "--config=" + file, "--deadline=2m");

            assertThat(run.out()).contains("odd", "count 302", "count 303").doesNotContain("the group runs version 2");
            assertThat(run.exitCode()).isNotZero();
        }
    }
}
