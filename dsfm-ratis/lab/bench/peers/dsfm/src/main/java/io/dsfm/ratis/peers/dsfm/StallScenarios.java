package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.Drill;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Operator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The scenarios that only DSFM goes through. They run their events back to back, with one pause for comparison. */
record StallScenarios(DsfmOperator operator) {

    static final String SNAPSHOTS = "snapshots";
    static final String UPGRADE = "upgrade";
    static final String FAILOVER = "failover";
    static final String SHADOW = "shadow";
    static final String STEADY = "steady";

    /** More than a request takes up in the log. */
    private static final long REQUEST_BYTES = 128;
    /** More than the requests that fill a state of 1 GiB take up. */
    private static final long FILL_BYTES = 1 << 20;

    private static final long LAG_MILLIS = 100;
    private static final int NEW_VERSION = 2;
    private static final int KILLS = 3;

    /**
     * The setting that makes the first automatic snapshot due shortly after the warm-up and the pause of
     * {@link #snapshots}. For a large state, the nodes then raise the threshold, so no second one interferes.
     */
    static String snapshotThreshold(Cluster cluster) {
        long requests = Drill.rate(cluster) * Drill.duration(cluster).toSeconds() * 3 / 4;
        return "snapshots: {every-bytes: " + (FILL_BYTES + requests * REQUEST_BYTES) / 1024 + "KiB}";
    }

    void snapshots(Drill drill) throws Exception {
        Cluster cluster = drill.servers().cluster();
        pause(drill);
        drill.event("automatic snapshot", () -> {
            for (Node node : cluster.nodes()) {
                Drill.await(
                        "an automatic snapshot on " + DsfmSystem.id(node),
                        Operator.TIMEOUT.plus(Drill.duration(cluster)),
                        () -> operator.glance(node).getSnapshotIndex() > 0);
            }
        });
        drill.event("requested snapshot", () -> snapshotAndFreeOldest(drill));
        drill.event(
                "follower kill", () -> drill.servers().kill(drill.leaderLast().get(0)));
        drill.event("requested snapshot, one node down", () -> snapshotAndFreeOldest(drill));
    }

    /** The nodes free their oldest snapshot in the background. Its cost belongs to this event, not to the next. */
    private static void snapshotAndFreeOldest(Drill drill) throws IOException, InterruptedException {
        drill.snapshot();
        pause(drill);
    }

    /** Installs a version that needs no conversion by a rolling restart, and activates it. One follower is killed. */
    void upgrade(Drill drill) throws Exception {
        pause(drill);
        drill.event("requested snapshot", drill::snapshot);
        operator.install(NEW_VERSION);
        List<Node> nodes = drill.leaderLast();
        for (Node node : nodes) {
            boolean isKilled = node.equals(nodes.get(0));
            String name = node.equals(drill.leader()) ? "restart of the leader" : "restart of a follower";
            boolean isDone = drill.event(isKilled ? "kill and restart of a follower" : name, () -> {
                if (isKilled) {
                    drill.servers().kill(node);
                } else {
                    drill.servers().stop(node);
                }
                restart(drill, node);
            });
            if (!isDone) {
                return;
            }
        }
        pause(drill); // the restarted nodes are still compiling, so the comparison needs its own noise floor
        drill.event("version flip", () -> operator.command("activate", List.of(Integer.toString(NEW_VERSION))));
    }

    void failover(Drill drill) throws Exception {
        pause(drill);
        for (int kill = 1; kill <= KILLS; kill++) {
            Node leader = drill.leader();
            drill.event("leader kill", () -> drill.servers().kill(leader));
            if (kill < KILLS) {
                drill.event("restart after the kill", () -> restart(drill, leader));
                pause(drill);
            }
        }
    }

    /** The entry of {@code variants} that gives a node a shadow. Its processes do not inherit the node's options. */
    static String shadowVariant() {
        int mebibytes = CountingStateMachine.STATE_MEBIBYTES;
        return "{variant: " + TableProvider.FROZEN + ", role: shadow, process: {options: [-Xmx" + (512 + 2 * mebibytes)
                + "m, -D" + CountingStateMachine.STATE_PROPERTY + "=" + mebibytes + "]}}";
    }

    /** Times how long the first node's shadow needs to compare the inputs so far, while the load continues. */
    void shadow(Drill drill) throws Exception {
        Node node = drill.servers().cluster().nodes().get(0);
        pause(drill);
        drill.event("shadow catching up", () -> {
            long startNanos = System.nanoTime();
            long sequence = operator.glance(node).getInstances(0).getSequence();
            Drill.await("the shadow", Operator.TIMEOUT, () -> operator.comparedThrough(node) >= sequence);
            drill.note("caughtUpSeconds", (System.nanoTime() - startNanos) / 1e9);
        });
    }

    private static void pause(Drill drill) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Drill.duration(drill.servers().cluster()).toNanos() / 4);
    }

    /** Notes the time from the launch until the node stores new entries, and until the node has executed the log. */
    private void restart(Drill drill, Node node) throws Exception {
        Node leader = drill.leader();
        long launchNanos = System.nanoTime();
        drill.servers().launch(node);
        Drill.await("a node to count for the quorum", Operator.TIMEOUT, () -> keepsUpWith(leader, node));
        drill.note("quorumSeconds", (System.nanoTime() - launchNanos) / 1e9);
        drill.servers().awaitStarted(node);
        drill.awaitCaughtUp(node);
        drill.note("caughtUpSeconds", (System.nanoTime() - launchNanos) / 1e9);
    }

    /**
     * Whether the node has the entries that were committed a moment ago. A follower's commit index never exceeds what
     * it has fsynced.
     */
    private boolean keepsUpWith(Node leader, Node node) throws IOException, InterruptedException {
        long committed = operator.glance(leader).getCommitIndex();
        TimeUnit.MILLISECONDS.sleep(LAG_MILLIS);
        try {
            return operator.glance(node).getCommitIndex() >= committed;
        } catch (IOException e) {
            return false; // still starting
        }
    }
}
