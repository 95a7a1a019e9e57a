package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.process.NodeAdmin;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.fault.FaultyGroup;
import io.dsfm.ratis.harness.fault.NodeDisk;
import io.dsfm.ratis.harness.fault.Partition;
import java.io.IOException;
import java.util.List;

/** Node processes whose messages cross the simulated network. */
record SimulatedGroup(NodeCluster cluster, Network network, NodeAdmin admin) implements FaultyGroup {

    @Override
    public void kill(List<String> nodes) throws IOException, InterruptedException {
        cluster.kill(nodes);
    }

    @Override
    public void restart(List<String> nodes) throws IOException, InterruptedException {
        cluster.startAll(nodes);
    }

    @Override
    public void suspend(List<String> nodes) throws IOException, InterruptedException {
        cluster.suspend(nodes);
    }

    @Override
    public void resume(List<String> nodes) throws IOException, InterruptedException {
        cluster.resume(nodes);
    }

    @Override
    public NodeDisk disk(String node) {
        return cluster.disk(node);
    }

    @Override
    public void partition(Partition partition, boolean isClosed) {
        network.partition(partition);
        if (isClosed) {
            admin.closeLinks(partition);
        }
    }
}
