package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.group.lifecycle.NodeState.FOLLOWER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.JOINING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.LEADER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.LEARNER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.OBSERVER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.RECOVERING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.REMOVED;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.STOPPED;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.STOPPING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.TRANSFERRING;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.node.group.coordination.Ticker;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.node.group.lifecycle.NodeLifecycle;
import io.dsfm.ratis.node.group.lifecycle.NodeState;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.raft.server.RatisReplica;
import io.dsfm.ratis.support.thread.Termination;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of a real group pass through the states that {@link NodeState} describes. */
@Tag("slow")
final class GroupLifecycleTest {

    private final LoggedLines logged = new LoggedLines(NodeLifecycle.class, Level.DEBUG);

    @TempDir
    private Path directory;

    @AfterEach
    void noTransitionWasUnexpected() {
        logged.close();
        assertThat(logged.lines()).noneMatch(line -> line.contains("unexpected"));
    }

    @Test
    void aNodeIsAddedPromotedElectedAndRemoved() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            String first = group.awaitLeader();
            group.join("n4", "plain");
            await("n4", JOINING);
            group.change(MemberAction.ADD_MEMBER, "n4");
            await("n4", LEARNER);
            group.promote("n4");
            await("n4", FOLLOWER);
            transfer(group, "n4");
            transfer(group, first);
            await("n4", FOLLOWER);
            group.change(MemberAction.REMOVE_MEMBER, "n4");
            group.node("n4").awaitTermination();
            group.stop("n4");

            assertThat(states("n4"))
                    .startsWith(JOINING)
                    .containsSubsequence(LEARNER, FOLLOWER, LEADER, TRANSFERRING, FOLLOWER)
                    .endsWith(REMOVED, STOPPING, STOPPED);
        }
    }

    /** A tick writes files, and another node may take the data directory as soon as it is unlocked. */
    @Test
    void aShutdownWaitsForTheTickInProgress() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            DsfmNode node = group.node(group.awaitLeader());
            CompletableFuture<Void> ticking = new CompletableFuture<>();
            CompletableFuture<Void> written = new CompletableFuture<>();
            Ticker ticker = node.parts().group().peers().ticker;
            ticker.stop();
            ticker.start(tick -> {
                ticking.complete(null);
                written.join(); // ignores interrupts, as creating a file does
            });
            ticking.join();
            Thread closing = new Thread(node::close);

            closing.start();

            try {
                TestGroup.eventually("the shutdown waits or ends", () -> !closing.isAlive() || isAwaitingTick());
                assertThat(state("n1")).isEqualTo(STOPPING);
            } finally {
                written.complete(null);
                closing.join();
            }
            assertThat(state("n1")).isEqualTo(STOPPED);
        }
    }

    /** The shutdown has a thread of its own. */
    private static boolean isAwaitingTick() {
        return Thread.getAllStackTraces().values().stream().anyMatch(GroupLifecycleTest::isAwaitingTick);
    }

    private static boolean isAwaitingTick(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .map(StackTraceElement::getClassName)
                .toList()
                .containsAll(List.of(PeerParts.class.getName(), Termination.class.getName()));
    }

    @Test
    void aNodeRecoversAfterAnUncleanShutdown() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .with(Release.COVERED)
                .start()) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            await(victim, FOLLOWER);
            group.stop(victim);
            Files.delete(directory.resolve(victim).resolve("stopped-in-order"));
            Files.delete(directory.resolve(victim).resolve("word-given"));
            group.othersThan(victim).forEach(group::isolate);

            group.start(victim);
            await(victim, RECOVERING);
            group.heal();

            TestGroup.eventually(
                    "it has recovered", () -> List.of(FOLLOWER, LEADER).contains(state(victim)));
            assertThat(states(victim)).containsSequence(STOPPING, STOPPED, RECOVERING);
        }
    }

    @Test
    void anObserverStaysAnObserver() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain", "plain")
                .observedBy("n4")
                .start()) {
            await("n4", OBSERVER);
            group.stop("n4");

            assertThat(states("n4")).doesNotContain(FOLLOWER).endsWith(OBSERVER, STOPPING, STOPPED);
        }
    }

    /** Only a leader can admit an empty observer. The other nodes' replies alone would make a voter rejoin. */
    @Test
    void anEmptyObserverWaitsForALeader() throws Exception {
        List<String> voters = List.of("n1", "n2", "n3");
        try (TestGroup group = TestGroup.withTimers(directory, "plain", "plain", "plain", "plain")
                .observedBy("n4")) {
            for (String voter : voters) {
                group.start(voter);
            }
            group.awaitLeader();
            List<RatisReplica> logs = voters.stream()
                    .map(voter -> group.node(voter).parts().log())
                    .toList();
            TestGroup.eventually(
                    "all voters have the first entry",
                    () -> logs.stream().allMatch(log -> log.lastEntry().term() > 0));
            logs.forEach(log -> log.elections().setEnabled(false));
            for (RatisReplica log : logs) {
                log.elections().abandonElection();
            }

            JoinCoordinator join = group.start("n4").parts().group().join();
            TestGroup.eventually(
                    "n4 has all replies", () -> !join.warnings().toString().contains("does not answer"));
            logs.forEach(log -> log.elections().setEnabled(true));

            await("n4", OBSERVER);
        }
    }

    private void transfer(TestGroup group, String to) {
        TestGroup.eventually(
                to + " leads", () -> group.awaitLeader().equals(to) || group.transfers(group.awaitLeader(), to));
        await(to, LEADER);
    }

    private void await(String node, NodeState expected) {
        try {
            TestGroup.eventually(node + " is " + expected, () -> state(node) == expected);
        } catch (AssertionError e) {
            throw new AssertionError(node + " did not become " + expected + ": " + logged.lines(), e);
        }
    }

    private NodeState state(String node) {
        List<NodeState> states = states(node);
        return states.isEmpty() ? NodeState.STARTING : states.get(states.size() - 1);
    }

    private List<NodeState> states(String node) {
        return logged.lines().stream()
                .filter(line -> line.startsWith("node state changed: node=" + node + ","))
                .map(line -> NodeState.valueOf(line.replaceFirst(".*to=([A-Z]+).*", "$1")))
                .toList();
    }
}
