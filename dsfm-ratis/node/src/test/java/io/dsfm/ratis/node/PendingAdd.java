package io.dsfm.ratis.node;

import io.dsfm.ratis.raft.Membership;
import java.util.concurrent.CompletableFuture;

/**
 * Adds a node to a test group. A leader change aborts the attempt, and a busy machine causes leader changes in a group
 * with the default timeouts, so this repeats the attempt on the next leader. Any other failure fails the test.
 */
final class PendingAdd {

    private final TestGroup group;
    private final String node;
    private NodeParts leader;
    private long term;
    private CompletableFuture<Void> attempt;

    /** Starts adding a running node. */
    PendingAdd(TestGroup group, String node) {
        this.group = group;
        this.node = node;
        start();
    }

    /** Waits until the node has the beginning of the log. */
    PendingAdd awaitFirstEntries() {
        TestGroup.eventually(
                node + " has the beginning of the log",
                () -> group.node(node).parts().log().lastEntry().index() > 0 || isAdded());
        return this;
    }

    void awaitAdded() {
        TestGroup.eventually(node + " is a member", this::isAdded);
    }

    /** Whether the node is a member. Repeats the attempt if the leader has changed. */
    boolean isAdded() {
        boolean isDone = attempt.isDone(); // read first: the leader steps down before the attempt fails
        if (leader.log().isLeader() && leader.log().term() == term) {
            if (isDone) {
                attempt.join();
            }
            return isDone;
        }
        Membership members = group.node(group.awaitLeader()).parts().log().membership();
        if (!members.areInForce()) {
            return false; // the next leader is completing the change
        }
        if (members.willHave(node)) {
            return true;
        }
        start();
        return false;
    }

    private void start() {
        leader = group.node(group.awaitLeader()).parts();
        term = leader.log().term();
        attempt = leader.group().changes().add(group.config(node).self());
    }
}
