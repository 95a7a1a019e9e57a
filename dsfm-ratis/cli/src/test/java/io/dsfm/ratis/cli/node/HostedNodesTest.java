package io.dsfm.ratis.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.cli.EchoProvider;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeFailedException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, where each {@link HostedNodes} stands for a process. */
@Tag("slow")
@Timeout(300)
final class HostedNodesTest {

    private static final int SIZE = 3;

    private final List<Integer> ports = FreePorts.find(2 * SIZE * SIZE);
    private final List<HostedNodes> hosts = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void closeHosts() {
        hosts.forEach(HostedNodes::close);
    }

    @Test
    void prioritiesSpreadTheLeadersAndOnlyAFailureEndsAHost() throws Exception {
        for (int host = 0; host < SIZE; host++) {
            hosts.add(HostedNodes.launch(List.of(launch(host, 0), launch(host, 1), launch(host, 2)), () -> false));
            assertThat(hosts.get(host).awaitRestored(node -> {})).isTrue();
        }
        await(() -> node(0, 0).isLeaderReady()
                && node(1, 1).isLeaderReady()
                && node(2, 2).isLeaderReady());

        FutureTask<Boolean> lastHost = new FutureTask<>(() -> {
            hosts.get(2).awaitTermination();
            return true;
        });
        new Thread(lastHost).start();
        CommandRun removal = CommandRun.of("member", "remove", "n2", "--deadline=2m", "--config=" + file(0, 0));
        assertThat(removal.exitCode()).as(removal.err()).isZero();
        node(2, 0).awaitTermination();
        await(() -> node(2, 1).isReady() && node(2, 2).isReady());
        assertThat(lastHost).as("a removed node stops alone").isNotDone();

        node(2, 1).fail("injected", new IllegalStateException());
        assertThatThrownBy(lastHost::get).cause().isInstanceOf(NodeFailedException.class);
        hosts.get(2).close();
        node(2, 1).close(); // the host does not wait for a node that has failed
        assertThat(folder.resolve("2-2/stopped-in-order")).exists();
        assertThat(folder.resolve("2-1/stopped-in-order")).doesNotExist();
    }

    @Test
    void closesTheStartedNodesIfAnotherCannotStart() throws Exception {
        List<HostedNodes.Launch> launches = List.of(launch(0, 0), launch(0, 1));
        Files.writeString(folder.resolve("0-1"), "a file in place of the data directory");

        assertThatThrownBy(() -> HostedNodes.launch(launches, () -> false)).isInstanceOf(ConfigException.class);

        hosts.add(HostedNodes.launch(launches.subList(0, 1), () -> false));
        assertThat(hosts.get(0).awaitRestored(node -> {}))
                .as("its ports and directory were free")
                .isTrue();
    }

    private DsfmNode node(int host, int shard) {
        return hosts.get(host).nodes().get(shard);
    }

    private Path file(int host, int shard) {
        return folder.resolve(host + "-" + shard + ".yaml");
    }

    /** Each shard prefers the host with its own number. */
    private HostedNodes.Launch launch(int host, int shard) throws Exception {
        StringBuilder text = new StringBuilder("""
                group: shard-%2$d
                node: n%1$d
                data-directory: %1$d-%2$d
                application: echo
                variants: [plain]
                timeouts: {election-min: 1s, election-max: 2s}
                leader-return-delay: 100ms
                members:
                """.formatted(host, shard));
        for (int member = 0; member < SIZE; member++) {
            int first = 2 * (shard * SIZE + member);
            text.append(
                    "  - {node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d', leader-priority: %d}%n"
                            .formatted(member, ports.get(first), ports.get(first + 1), member == shard ? 1 : 0));
        }
        NodeConfig config = NodeConfigReader.read(Files.writeString(file(host, shard), text));
        StateMachineCatalog catalog = new StateMachineCatalog(List.of(new EchoProvider()));
        return new HostedNodes.Launch(
                config, () -> DsfmNode.launch(config, false, catalog, Surroundings.ofSockets(config)));
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(20);
        }
    }
}
