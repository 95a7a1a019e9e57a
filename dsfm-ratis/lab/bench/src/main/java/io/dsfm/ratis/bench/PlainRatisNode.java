package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.NodeStartException;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.server.RatisSettings;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/**
 * The main class of a plain Ratis server, which runs until its standard input is closed.
 *
 * <p>Arguments: a DSFM node configuration file (for the members, the first variant and the data directory), then the
 * names of a {@link PlainSettings}, a {@link PlainTransport}, a {@link Durability} and a Ratis startup option.
 */
public final class PlainRatisNode {

    private PlainRatisNode() {}

    public static void main(String[] arguments) {
        System.setProperty("dsfm.log.level", "INFO"); // the same level as a DSFM node
        int exitStatus = 0;
        try (RaftServer server = start(
                NodeConfigReader.read(Path.of(arguments[0])),
                PlainSettings.valueOf(arguments[1]),
                PlainTransport.valueOf(arguments[2]),
                Durability.valueOf(arguments[3]),
                RaftStorage.StartupOption.valueOf(arguments[4]))) {
            System.out.println("node " + server.getId() + " started");
            while (System.in.read() >= 0) {
                // The parent never writes; end of input means that it has exited.
            }
        } catch (ConfigException | NodeStartException | IOException | RuntimeException e) {
            e.printStackTrace();
            exitStatus = 1;
        }
        Runtime.getRuntime().halt(exitStatus); // Ratis may leave threads behind
    }

    private static RaftServer start(
            NodeConfig config,
            PlainSettings settings,
            PlainTransport transport,
            Durability durability,
            RaftStorage.StartupOption startup)
            throws ConfigException, NodeStartException, IOException {
        StateMachineProvider provider = VariantCheck.choose(
                        config, "configuration", StateMachineCatalog.load().providers())
                .full()
                .get(0);
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(config.node()))
                .setGroup(RatisSettings.group(config))
                .setProperties(settings.server(config, transport, config.dataDirectory(), durability))
                .setParameters(PlainSettings.tls(config))
                .setOption(startup)
                .setStateMachine(new PlainStateMachine(new PlainApplication(provider.create())))
                .build();
        server.start();
        return server;
    }
}
