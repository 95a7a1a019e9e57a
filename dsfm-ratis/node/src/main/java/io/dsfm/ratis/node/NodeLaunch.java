package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.node.upgrade.StartWatch;

/** Launches a node whose variants a command has already loaded. Loading a jar again would repeat its static initializers. */
public final class NodeLaunch {

    private NodeLaunch() {}

    /** Like {@link DsfmNode#launch}, on sockets. */
    public static DsfmNode launch(NodeConfig config, boolean isJoining, VariantCheck.Chosen chosen)
            throws ConfigException, DamagedDataException, NodeStartException {
        return DsfmNode.launchChosen(config, isJoining, chosen, Surroundings.ofSockets(config));
    }

    /** Returns the watch of a node that has just been launched. */
    public static StartWatch watch(DsfmNode node) {
        NodeParts parts = node.parts();
        return new StartWatch(
                parts.execution(),
                parts.storage().store(),
                parts.snapshotParts().loader().outcome(),
                ReleasePolicy.instancesNeeded(
                        ReleasePolicy.parse(node.config().arbiter().policy())));
    }
}
