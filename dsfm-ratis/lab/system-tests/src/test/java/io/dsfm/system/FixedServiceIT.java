package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A service's deployed jar is replaced on a node process, as docs/operating/recovery.md describes. */
@ExtendWith(ColdNodes.class)
@Timeout(600)
final class FixedServiceIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CHECK = "require(request.getCents() > 0, \"cents must be positive\");";

    @TempDir
    private Path directory;

    @Test
    void aFixReplacesAJarThatHangsInAReleasedCall() throws Exception {
        LedgerJars jars = new LedgerJars(directory.resolve("jars"));
        Path armed = directory.resolve("armed");
        Path first = jars.first();
        Path hanging = second(
                jars,
                "hanging",
                "while (new java.io.File(\"" + armed
                        + "\").exists()) { java.util.concurrent.locks.LockSupport.parkNanos(10_000_000); }");
        Path wrong = second(jars, "wrong", "require(false, \"wrong\");");
        Path fixed = second(jars, "fixed", "");
        ClusterOptions options = ClusterOptions.of("ledger", directory, List.of(List.of("heap")))
                .withConfiguration(config -> config.withInstances(
                                List.of(InstanceProfile.of("heap").from(first)))
                        .with(config.network().withDeploy(true)));
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(cluster.clientAddresses(), options.group(), 1, 16, TIMEOUT))) {
            cluster.awaitReady(TIMEOUT);
            NodeProcess node = cluster.nodes().get(0);
            Path config = node.logFile().resolveSibling("node.yaml");
            client.submit(LedgerLoad.request("Open", 1, 100)).get();
            client.submit(LedgerLoad.request("Open", 2, 100)).get();
            InJvmCommand deploy = InJvmCommand.of(
                    "deploy", hanging, "--activate", "--no-shadow", "--config", config, "--deadline", "2m");
            assertThat(deploy.exitCode()).as(deploy.toString()).isZero();
            assertThat(InJvmCommand.of("snapshot", "--portable", "--config", config)
                            .exitCode())
                    .isZero();
            assertThat(transfer(client)).isEqualTo(90);

            InJvmCommand refused = InJvmCommand.of("replace-jar", wrong, "--config", config);
            assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(5);

            Files.createFile(armed);
            InJvmCommand replaced = InJvmCommand.of("replace-jar", fixed, "--config", config);
            assertThat(replaced.exitCode()).as(replaced.toString()).isZero();
            node.restart(TIMEOUT, old -> old);

            assertThat(transfer(client)).isEqualTo(80);
        }
    }

    /** Builds version 2, with statements at the start of a transfer. */
    private Path second(LedgerJars jars, String name, String statements) throws Exception {
        Path jar = jars.edited(2, messages -> messages, code -> code.replace(CHECK, statements + CHECK));
        return Files.move(jar, directory.resolve(name + ".jar"));
    }

    private static long transfer(GroupClient client) throws Exception {
        return LedgerLoad.field(
                client.submit(LedgerLoad.request("Transfer", 1, 2, 10)).get().reply(), 1);
    }
}
