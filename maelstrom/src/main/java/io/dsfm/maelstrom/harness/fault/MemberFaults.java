package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.harness.net.SlowLinks;
import io.dsfm.maelstrom.harness.process.NodeAdmin;
import io.dsfm.maelstrom.harness.process.NodeAdmin.Leader;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.fault.FaultListener;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Changes the membership as an operator would, within the test's nodes. A removed node keeps serving its clients through the
 * group, and is later added again with an empty disk. Another fault interrupts one step of each change.
 *
 * <p>Failure: throws {@link IOException} if a step does not complete after the fault was healed.
 */
record MemberFaults(
        NodeCluster cluster,
        Network network,
        NodeAdmin admin,
        Targets targets,
        Roster roster,
        FaultListener listener,
        int minVoters) {

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;
    /** Stretches a change over a few slow round trips, so that a fault can strike between any two of its messages. */
    private static final int LINK_DELAY_MILLIS = 30;

    private static final int STRIKE_WINDOW_MILLIS = 8 * LINK_DELAY_MILLIS;
    /** Adding a learner leaves the quorum unchanged, so only one in this many additions is interrupted. */
    private static final int ADDITIONS_PER_INTERRUPTION = 3;
    /** For {@link #awaitLeader}: no node is unwanted. */
    private static final String NO_NODE = "";

    enum Action {
        ADD,
        PROMOTE,
        REMOVE;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private enum Change {
        GROW,
        SHRINK,
        /** Adds and promotes a node, and then removes a running voter. */
        REPLACE,
        /** Kills a voter, removes it, and adds a node at its address. */
        REPLACE_DEAD
    }

    /** A fault that strikes during a step. It is healed when the method returns. */
    @FunctionalInterface
    interface Interruption {
        void strike(String leader) throws IOException, InterruptedException;
    }

    boolean arePossible() {
        return targets.nodes().size() > minVoters;
    }

    /** Makes one random change, and returns when it has committed. */
    void change(Interruption interruption) throws IOException, InterruptedException {
        List<String> outsiders = outsiders();
        String voter = targets.oneOf(roster.voters());
        // A change that is listed twice is twice as likely.
        List<Change> possible = new ArrayList<>();
        if (!outsiders.isEmpty()) {
            possible.addAll(List.of(Change.GROW, Change.GROW, Change.REPLACE));
        }
        if (roster.voters().size() > minVoters) {
            possible.addAll(List.of(Change.SHRINK, Change.SHRINK));
        }
        if (roster.tolerance() > 0) {
            possible.add(Change.REPLACE_DEAD);
        }
        switch (targets.oneOf(possible)) {
            case GROW -> grow(stop(targets.oneOf(outsiders)), interruption);
            case SHRINK -> step(Action.REMOVE, voter, interruption);
            case REPLACE -> {
                grow(stop(targets.oneOf(outsiders)), interruption);
                step(Action.REMOVE, voter, interruption);
            }
            case REPLACE_DEAD -> {
                stop(voter);
                step(Action.REMOVE, voter, interruption);
                grow(voter, interruption);
            }
        }
    }

    /** Restarts the removed nodes, some of which may have exited, so that their clients can do the final reads. */
    void restartOutsiders() throws IOException, InterruptedException {
        for (String node : outsiders()) {
            stop(node);
            startEmpty(node);
        }
    }

    private List<String> outsiders() {
        return targets.nodes().stream()
                .filter(node -> !roster.members().contains(node))
                .toList();
    }

    /** Starts a stopped node with an empty disk, and makes it a voter. */
    private void grow(String node, Interruption interruption) throws IOException, InterruptedException {
        startEmpty(node);
        boolean isInterrupted = targets.random().nextInt(ADDITIONS_PER_INTERRUPTION) == 0;
        step(Action.ADD, node, isInterrupted ? interruption : leader -> {});
        step(Action.PROMOTE, node, interruption);
    }

    /** Kills a node until {@link #startEmpty}, and returns it. */
    private String stop(String node) throws IOException, InterruptedException {
        listener.onFault("start-node-down", node);
        cluster.stop(node);
        return node;
    }

    private void startEmpty(String node) throws IOException, InterruptedException {
        cluster.disk(node).replace();
        cluster.startAll(List.of(node));
        listener.onFault("stop-node-down", node);
    }

    private void step(Action action, String node, Interruption interruption) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        String step = action.label() + " " + node + ", voters " + roster.voters();
        listener.onFault("begin-change", step);
        String leader = awaitLeader(node, deadline, step).node();
        roster.begin(action, node);
        if (action == Action.REMOVE) {
            cluster.allowExit(node); // it fails if it learns of its removal only by losing an election
        }
        network.slow(new SlowLinks(leader, LINK_DELAY_MILLIS));
        admin.beginChange(leader, action.label(), node);
        TimeUnit.MILLISECONDS.sleep(targets.random().nextInt(STRIKE_WINDOW_MILLIS));
        interruption.strike(leader);
        network.slow(SlowLinks.NONE);
        complete(action, node, step);
        roster.commit();
        cluster.configure(roster.voters());
        listener.onFault("end-change", step);
    }

    /** Repeats the request until a leader has committed a configuration that reflects it. */
    private void complete(Action action, String node, String step) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        String progress = step;
        String unwanted = action == Action.REMOVE ? node : NO_NODE;
        // The leader's status when it first showed the change, which may have been uncommitted then. The change has
        // committed once the commit index reaches that status's last index, in the same term.
        Leader appended = null;
        while (true) {
            Leader leader = awaitLeader(unwanted, deadline, progress);
            if (!isDone(action, node, leader)) {
                appended = null;
                try {
                    admin.change(leader.node(), action.label(), node);
                } catch (RpcException e) {
                    progress = step + ", answer=" + e.getMessage();
                }
            } else if (appended == null || appended.term() != leader.term()) {
                appended = leader;
            } else if (leader.commitIndex() >= appended.lastIndex()) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static boolean isDone(Action action, String node, Leader leader) {
        return switch (action) {
            case ADD -> leader.learners().contains(node);
            case PROMOTE -> leader.voters().contains(node);
            case REMOVE -> !leader.voters().contains(node);
        };
    }

    /** Waits for a leader other than {@code unwanted}, which is asked to transfer its leadership. */
    private Leader awaitLeader(String unwanted, long deadline, String progress)
            throws IOException, InterruptedException {
        Leader leader = null;
        while (System.nanoTime() - deadline < 0 && network.error() == null) {
            leader = admin.leader(targets.nodes());
            if (leader != null && !leader.node().equals(unwanted)) {
                return leader;
            }
            if (leader != null) {
                admin.beginChange(unwanted, "transfer", targets.oneOf(leader.voters()));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        Leader last = leader == null ? admin.leader(targets.nodes()) : leader;
        throw new IOException("a membership change did not complete, although no fault is active: step=" + progress
                + ", leader=" + (last == null ? "none" : last.node()) + ", timeout=" + STEP_TIMEOUT);
    }
}
