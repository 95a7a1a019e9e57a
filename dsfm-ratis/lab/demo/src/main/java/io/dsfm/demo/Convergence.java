package io.dsfm.demo;

import io.dsfm.demo.check.DigestCheck;
import io.dsfm.demo.check.DigestCheck.InstanceState;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The final state of the nodes, once all live nodes have executed every order or a timeout has passed.
 *
 * @param statuses the statuses of the nodes that responded
 * @param findings the problems found; empty if all instances have the same state
 */
record Convergence(Map<NodeProcess, Status> statuses, List<String> findings) {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long POLL_MILLIS = 50;

    /**
     * Polls the nodes until they agree or the timeout passes. Followers learn of the last commit slightly later than
     * the leader.
     *
     * @param lastSequence the highest sequence that a client has seen
     */
    static Convergence await(LocalCluster cluster, long lastSequence, boolean isDivergenceExpected)
            throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Map<NodeProcess, Status> statuses = cluster.statuses();
            List<String> findings = new ArrayList<>(DigestCheck.compare(lastSequence, states(statuses)));
            cluster.nodes().stream()
                    .filter(node -> node.isAlive() && !statuses.containsKey(node))
                    .forEach(node -> findings.add("a node does not respond to status requests: node=" + node.id()));
            statuses.forEach((node, status) -> {
                if (status.getDivergences() > 0 && !isDivergenceExpected) {
                    findings.add("a node detected a divergence: node=" + node.id() + ", " + status.getLastDivergence());
                }
            });
            if (findings.isEmpty() || System.nanoTime() - deadline > 0) {
                return new Convergence(statuses, findings);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static List<InstanceState> states(Map<NodeProcess, Status> statuses) {
        List<InstanceState> states = new ArrayList<>();
        statuses.forEach((node, status) -> {
            for (InstanceStatus instance : status.getInstancesList()) {
                if (!instance.hasCandidate()) { // a shadow lags behind, and may run another version
                    states.add(new InstanceState(
                            node.id(),
                            instance.getOrdinal(),
                            instance.getVariant(),
                            instance.getSequence(),
                            instance.getDigest()));
                }
            }
        });
        return states;
    }
}
