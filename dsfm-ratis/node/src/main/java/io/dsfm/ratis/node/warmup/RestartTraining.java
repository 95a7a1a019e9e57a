package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and restarts one node, so that a {@link ClassArchive} includes the classes that the {@link WarmUp} never loads:
 * those of the configuration parser, the HTTP and API ports, the status, and recovery from stored data.
 *
 * <p>Threading: any thread may call {@link #run}, which blocks.
 *
 * <p>Failure: only logged, because an archive is useful without these classes.
 */
public final class RestartTraining {

    private static final Logger LOG = LoggerFactory.getLogger(RestartTraining.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private RestartTraining() {}

    /** Runs the node in a scratch directory, which is created and deleted here. */
    public static void run(Path directory) throws IOException {
        try {
            NodeConfig config = config(directory);
            serve(config);
            serve(config);
        } catch (ConfigException | DamagedDataException | NodeStartException | RuntimeException e) {
            LOG.warn("the training's restart failed, so the archive will lack some classes: {}", e.toString());
        } finally {
            FileTree.delete(directory);
        }
    }

    private static NodeConfig config(Path directory) throws ConfigException, IOException {
        List<HostPort> free = WarmUp.members().stream()
                .flatMap(member -> Stream.of(member.raftAddress(), member.clientAddress()))
                .toList();
        String text = """
                group: warm-up
                node: n1
                data-directory: data
                application: warm-up
                variants: [count]
                timeouts: {election-min: 50ms, election-max: 100ms}
                members:
                  - {node: n1, raft-address: '%s', client-address: '%s', http-address: '%s'}
                api: {address: '%s'}
                """.formatted(free.get(0), free.get(1), free.get(2), free.get(3));
        NodeConfig config = NodeConfigReader.parse(text, directory.resolve("node.yaml"));
        try {
            ApiPorts.check(config);
            return config;
        } catch (ConfigException notInstalled) {
            return config.withApi(null);
        }
    }

    private static void serve(NodeConfig config) throws ConfigException, DamagedDataException, NodeStartException {
        HostPort address = config.self().clientAddress();
        ClientOptions options =
                ClientOptions.builder(List.of(address)).deadline(TIMEOUT).build();
        try (DsfmNode node = DsfmNode.start(config, WarmUp.CATALOG);
                GroupClient client = GroupClient.connect(options);
                NodeClient admin = NodeClient.connect(address, config.group(), TIMEOUT)) {
            client.submit(new byte[1]).join();
            admin.status().join();
            node.snapshot().join();
        }
    }
}
