package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.demo.drill.DrillProvider;
import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The process of an instance ends with its node. */
@ExtendWith(ColdNodes.class)
@Timeout(120)
final class InstanceProcessIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** More than any order takes. */
    private static final Duration LOOPING = Duration.ofMillis(500);

    @TempDir
    private Path directory;

    @Test
    void noProcessIsLeftOfAKilledNodeEvenIfItsStateMachineDoesNotReturn() throws Exception {
        ProcessOptions small = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx96m");
        List<InstanceProfile> instances = List.of(
                InstanceProfile.of("tree"),
                InstanceProfile.of("ladder").in(small),
                InstanceProfile.of(DrillProvider.FAULTY).in(small));
        ClusterOptions options = ClusterOptions.of(DrillProvider.APPLICATION, directory, List.of(List.of("tree")))
                .withConfiguration(config -> config.withInstances(instances));
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(cluster.clientAddresses(), options.group(), 1, 16, TIMEOUT))) {
            NodeProcess node = cluster.awaitLeader(TIMEOUT);
            List<ProcessHandle> processes = awaitProcesses(node, 2);
            assertThat(processes).hasSize(2).allMatch(ProcessHandle::isAlive);
            Duration before = processorTime(processes.get(1));
            client.submit(InjectedFault.LOOPS.order()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            while (processorTime(processes.get(1)).minus(before).compareTo(LOOPING) < 0) {
                TimeUnit.MILLISECONDS.sleep(10);
            }

            node.kill();

            for (ProcessHandle process : processes) {
                process.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    private static List<ProcessHandle> awaitProcesses(NodeProcess node, int count) throws InterruptedException {
        while (true) {
            List<ProcessHandle> processes = node.status().stream()
                    .flatMap(status -> status.getInstancesList().stream())
                    .filter(instance -> instance.getProcessId() != 0)
                    .map(instance -> ProcessHandle.of(instance.getProcessId()).orElseThrow())
                    .toList();
            if (processes.size() >= count) {
                return processes;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private static Duration processorTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }
}
