package io.dsfm.ratis.api;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The configurations of a ledger group whose nodes have an API port. */
final class LedgerNodes {

    static final StateMachineProvider LEDGER = Services.variant(Ledger.class, "heap");

    static final int RESULTS_RETAINED = 6_100;

    private LedgerNodes() {}

    static List<NodeConfig> configs(Path directory, int nodes) {
        List<HostPort> free = FreePorts.find(3 * nodes).stream()
                .map(port -> new HostPort("127.0.0.1", port))
                .toList();
        List<NodeConfig.Member> members = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            members.add(new NodeConfig.Member("n" + (i + 1), free.get(3 * i), free.get(3 * i + 1)));
        }
        List<NodeConfig> configs = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            String node = members.get(i).node();
            configs.add(new NodeConfig(
                            "test",
                            node,
                            directory.resolve(node),
                            members,
                            "ledger",
                            List.of("heap"),
                            NodeConfig.Release.COMMITTED,
                            NodeConfig.Arbitration.DEFAULT,
                            NodeConfig.Timeouts.DEFAULT,
                            NodeConfig.Limits.DEFAULT,
                            NodeConfig.Snapshots.DEFAULT,
                            NodeConfig.SessionLimits.DEFAULT)
                    .with(new NodeConfig.Stream(RESULTS_RETAINED, 32 << 20, 16, 0, Duration.ofSeconds(1)))
                    .withApi(Api.at(free.get(3 * i + 2))));
        }
        return configs;
    }
}
