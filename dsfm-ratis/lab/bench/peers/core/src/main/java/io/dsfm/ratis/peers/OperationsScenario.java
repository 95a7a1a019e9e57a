package io.dsfm.ratis.peers;

import java.util.List;

/**
 * The schedule that every system goes through: five snapshots at equal intervals, a leader kill, and a rolling restart.
 * An event that is due while another is in progress waits for it.
 */
final class OperationsScenario {

    private OperationsScenario() {}

    static void run(Drill drill) throws Exception {
        snapshot(drill, 0.1);
        snapshot(drill, 0.3);
        drill.idleUntil(0.35);
        killLeader(drill);
        snapshot(drill, 0.5);
        drill.idleUntil(0.55);
        restartAll(drill);
        snapshot(drill, 0.7);
        snapshot(drill, 0.9);
        drill.idleUntil(1);
    }

    private static void snapshot(Drill drill, double share) throws Exception {
        drill.idleUntil(share);
        drill.event("snapshot", drill::snapshot);
    }

    private static void killLeader(Drill drill) throws Exception {
        Node leader = drill.leader();
        if (drill.event("leader kill", () -> drill.servers().kill(leader))) {
            drill.event("restart after the kill", () -> restart(drill, leader));
        }
    }

    /** Restarts the leader last, so that leadership moves only once. Stops at the first failure, as an operator would. */
    private static void restartAll(Drill drill) throws Exception {
        List<Node> nodes = drill.leaderLast();
        for (Node node : nodes) {
            boolean isDone = drill.event("rolling restart", () -> {
                for (Node each : nodes) {
                    drill.awaitCaughtUp(each);
                }
                drill.servers().stop(node);
                restart(drill, node);
            });
            if (!isDone) {
                return;
            }
        }
    }

    private static void restart(Drill drill, Node node) throws Exception {
        drill.servers().launch(node);
        drill.servers().awaitStarted(node);
        drill.awaitCaughtUp(node);
    }
}
