package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.agent.DiskControl;
import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.Healer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Injects disk faults: full, slow, failing or replaced disks, torn writes and bit flips.
 *
 * <p>After a fault that can destroy acknowledged data, healing waits until the node has recovered it, because a group
 * of three does not tolerate the loss of two disks simultaneously.
 */
record DiskFaults(NodeCluster cluster, Targets targets, FaultListener listener) {

    private static final int MIN_SYNC_MILLIS = 10;
    private static final int MAX_SYNC_MILLIS = 300;
    /** Slows fsync enough that a write is likely to be in flight when the power is cut. */
    private static final int TORN_SYNC_MILLIS = 400;

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    Healer slow(String node) throws IOException {
        int millis = (int) targets.between(MIN_SYNC_MILLIS, MAX_SYNC_MILLIS);
        cluster.disk(node).set(DiskControl.Fault.SLOW, millis);
        listener.onFault("start-disk-slow", node + " " + millis + " ms");
        return () -> {
            cluster.disk(node).set(DiskControl.Fault.NONE, 0);
            listener.onFault("stop-disk-slow", node);
        };
    }

    /**
     * A node exits when a write fails. Healing repairs the disk and restarts the node, as an operator would. After a failed
     * fsync, any part of the unsynced data may be lost.
     */
    Healer failWrites(String node, DiskControl.Fault fault, String name) throws IOException {
        cluster.allowExit(node);
        cluster.disk(node).set(fault, 0);
        listener.onFault("start-" + name, node);
        return () -> {
            if (!cluster.disk(node).hasFailed() || !cluster.awaitExit(node)) {
                cluster.kill(List.of(node)); // no essential write failed, so it is still running
            }
            if (fault == DiskControl.Fault.ERROR) {
                listener.onFault("dropped", node + ": " + cluster.disk(node).tear(targets.random()));
            }
            cluster.disk(node).set(DiskControl.Fault.NONE, 0);
            restart(node, name);
        };
    }

    Healer tear(String node) throws IOException, InterruptedException {
        cluster.disk(node).set(DiskControl.Fault.SLOW, TORN_SYNC_MILLIS);
        TimeUnit.MILLISECONDS.sleep(targets.random().nextInt(2 * TORN_SYNC_MILLIS));
        listener.onFault("start-torn-write", node);
        cluster.kill(List.of(node));
        listener.onFault("dropped", node + ": " + cluster.disk(node).tear(targets.random()));
        cluster.disk(node).set(DiskControl.Fault.NONE, 0);
        return () -> restart(node, "torn-write");
    }

    Healer replace(String node) throws IOException, InterruptedException {
        listener.onFault("start-disk-lost", node);
        cluster.kill(List.of(node));
        cluster.disk(node).replace();
        return () -> restart(node, "disk-lost");
    }

    Healer flipBit(String node) throws IOException, InterruptedException {
        listener.onFault("start-bit-flip", node);
        cluster.kill(List.of(node));
        String flipped = cluster.disk(node).flipBit(targets.random());
        listener.onFault("flipped", node + ": " + flipped);
        return () -> restart(node, "bit-flip");
    }

    /** Restarts the node. If it rejects its data as damaged, replaces the disk, as an operator would. */
    private void restart(String node, String fault) throws IOException, InterruptedException {
        String refusal = cluster.recoverUnlessRefused(node, RECOVERY_TIMEOUT);
        if (refusal != null) {
            listener.onFault("refused", node + ": " + refusal);
            cluster.disk(node).replace();
            refusal = cluster.recoverUnlessRefused(node, RECOVERY_TIMEOUT);
            if (refusal != null) {
                throw new IOException("node did not start on an empty disk: node=" + node + ", answer=" + refusal);
            }
        }
        listener.onFault("stop-" + fault, node);
    }
}
