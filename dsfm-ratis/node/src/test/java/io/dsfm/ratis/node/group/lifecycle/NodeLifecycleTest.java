package io.dsfm.ratis.node.group.lifecycle;

import static io.dsfm.ratis.node.group.lifecycle.NodeState.CANDIDATE;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.FAILED;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.FOLLOWER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.JOINING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.LEADER;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.RECOVERING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.REMOVED;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.RESTORING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.STARTING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.STOPPED;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.STOPPING;
import static io.dsfm.ratis.node.group.lifecycle.NodeState.TRANSFERRING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeLifecycleTest {

    private final NodeLifecycle lifecycle = new NodeLifecycle("n1", "g");

    private static List<NodeState> predecessors(NodeState target) {
        return Arrays.stream(NodeState.values())
                .filter(state -> state.next().contains(target))
                .toList();
    }

    @Test
    void everyStateIsReachableAndLeadsToStopped() {
        for (NodeState state : NodeState.values()) {
            assertThat(STARTING.canReach(state)).as("to %s", state).isEqualTo(state != STARTING);
            assertThat(state.canReach(STOPPED)).as("from %s", state).isEqualTo(state != STOPPED);
        }
    }

    @Test
    void startupStatesAreNeverEnteredAgain() {
        assertThat(predecessors(STARTING)).isEmpty();
        assertThat(predecessors(JOINING)).containsExactly(STARTING);
        assertThat(predecessors(RECOVERING)).containsExactly(STARTING, JOINING, RESTORING);
        assertThat(predecessors(RESTORING)).containsExactly(STARTING, JOINING);
    }

    @Test
    void onlyAFollowerCampaignsAndOnlyACandidateIsElected() {
        assertThat(predecessors(CANDIDATE)).containsExactly(FOLLOWER);
        assertThat(predecessors(LEADER)).containsExactly(CANDIDATE, TRANSFERRING);
        assertThat(predecessors(TRANSFERRING)).containsExactly(LEADER);
    }

    @Test
    void skippedStatesAreValidAndEachTransitionIsLoggedOnce() {
        try (LoggedLines logged = new LoggedLines(NodeLifecycle.class, Level.INFO)) {
            List.of(FOLLOWER, FOLLOWER, LEADER, LEADER, CANDIDATE).forEach(lifecycle::observe);

            assertThat(logged.lines())
                    .containsExactly(
                            "node state changed: node=n1, from=STARTING, to=FOLLOWER, group=g",
                            "node state changed: node=n1, from=FOLLOWER, to=LEADER, group=g",
                            "node state changed: node=n1, from=LEADER, to=CANDIDATE, group=g");
        }
    }

    @Test
    void repeatedFailedElectionsDoNotFloodTheLog() {
        lifecycle.observe(FOLLOWER);
        try (LoggedLines logged = new LoggedLines(NodeLifecycle.class, Level.INFO)) {
            for (int i = 0; i < 100; i++) {
                lifecycle.observe(CANDIDATE);
                lifecycle.observe(FOLLOWER);
            }

            assertThat(logged.lines()).hasSize(2);
        }
    }

    @Test
    void anInvalidObservationWarnsAndDoesNotStopTheNode() {
        lifecycle.observe(FOLLOWER);
        try (LoggedLines logged = new LoggedLines(NodeLifecycle.class, Level.WARN)) {
            lifecycle.observe(JOINING);

            assertThat(logged.lines()).singleElement().asString().contains("from=FOLLOWER, to=JOINING");
            assertThat(lifecycle.state()).isEqualTo(JOINING);
        }
    }

    @Test
    void aLeaderIsTransferringUntilItsLastTransferEnds() {
        lifecycle.observe(LEADER);
        lifecycle.beginTransfer();
        lifecycle.beginTransfer();
        lifecycle.endTransfer();
        lifecycle.observe(LEADER);
        assertThat(lifecycle.state()).isEqualTo(TRANSFERRING);

        lifecycle.endTransfer();
        lifecycle.observe(LEADER);
        assertThat(lifecycle.state()).isEqualTo(LEADER);
    }

    @Test
    void theFirstCauseOfTerminationWins() {
        IOException cause = new IOException("injected");

        assertThat(lifecycle.fail(cause)).isTrue();
        assertThat(lifecycle.fail(new IOException("later"))).isFalse();
        assertThat(lifecycle.remove()).isFalse();
        lifecycle.observe(LEADER);
        assertThat(lifecycle.beginStop()).isEqualTo(FAILED);
        lifecycle.endStop();

        assertThatThrownBy(lifecycle.termination()::get).hasCause(cause);
    }

    @Test
    void removalEndsTheWaitWithoutAnError() throws Exception {
        assertThat(lifecycle.remove()).isTrue();

        lifecycle.termination().get();
        assertThat(lifecycle.beginStop()).isEqualTo(REMOVED);
    }

    @Test
    void shutdownHappensOnceAndIgnoresErrorsAndRoles() throws Exception {
        lifecycle.observe(LEADER);

        assertThat(lifecycle.beginStop()).isEqualTo(LEADER);
        assertThat(lifecycle.beginStop()).isNull();
        assertThat(lifecycle.fail(new IOException("injected"))).isFalse();
        lifecycle.beginTransfer();
        lifecycle.observe(FOLLOWER);
        assertThat(lifecycle.state()).isEqualTo(STOPPING);
        assertThat(lifecycle.isTransferring()).isTrue();

        lifecycle.endStop();
        lifecycle.termination().get();
        assertThat(lifecycle.state()).isEqualTo(NodeState.STOPPED);
    }
}
