package io.dsfm.ratis.node.snapshot;

import static io.dsfm.ratis.node.snapshot.SnapshotTurns.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Phase;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Poll;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Report;
import io.dsfm.ratis.node.snapshot.SnapshotTurns.Source;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader's schedule, against members whose replies the test dictates. */
final class SnapshotTurnsTest {

    private static final long TICK_NANOS = 20_000_000;
    private static final long SECOND = 1_000_000_000;

    private static final class Node {
        Phase phase = Phase.IDLE;
        long lag;
        long executed;
        boolean isStuck;
        long snapshotIndex;
        long failures;
        boolean isDown;
        boolean isDiverged;
        int polls;
    }

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final List<String> grants = new ArrayList<>();
    private final SnapshotTurns turns = new SnapshotTurns(0, 10_000);
    private long nowNanos;
    private long committed = 10_000;
    private long needed = NONE;

    /** Names that start with "o" are observers. */
    private void members(String... names) {
        List<String> voters = new ArrayList<>(List.of("leader"));
        for (String name : names) {
            nodes.put(name, new Node());
            if (!name.startsWith("o")) {
                voters.add(name);
            }
        }
        turns.onMembers(nodes.keySet(), voters);
    }

    private void all(Consumer<Node> change) {
        nodes.values().forEach(change);
    }

    private Node node(String name) {
        return nodes.get(name);
    }

    private void run(long nanos) {
        for (long end = nowNanos + nanos; nowNanos < end; nowNanos += TICK_NANOS) {
            committed += 10;
            turns.tick(nowNanos, committed, needed).forEach(this::answer);
        }
    }

    private void answer(Poll poll) {
        Node node = node(poll.node());
        node.polls++;
        if (node.isDown) {
            turns.onUnreachable(poll.node());
            return;
        }
        if (poll.grantIndex() != NONE) {
            grants.add(poll.node());
            node.phase = Phase.PAUSED;
        }
        if (node.phase != Phase.PAUSED && !node.isStuck) {
            node.executed = committed - node.lag;
        }
        turns.onReport(
                poll.node(),
                new Report(
                        node.phase, node.executed, new EntryId(1, node.snapshotIndex), node.failures, node.isDiverged));
    }

    private void finish(String name) {
        node(name).phase = Phase.IDLE;
        node(name).snapshotIndex = node(name).executed;
    }

    @Test
    void pollsOnceASecondUntilAMemberHasNews() {
        members("a", "b");
        turns.expectNews(false);
        run(10 * SECOND + SECOND / 2);
        assertThat(node("a").polls).isEqualTo(11);

        node("a").phase = Phase.WAITING;
        turns.expectNews(true);
        run(2 * TICK_NANOS);

        assertThat(grants).containsExactly("a");
    }

    @Test
    void theLeaderDoesNotWaitForAMemberThatWaitsForItsSnapshot() {
        members("a", "b");
        node("a").phase = Phase.UNABLE;
        node("b").phase = Phase.RESTORING;
        needed = committed;
        run(SECOND);
        assertThat(turns.isLeaderAlone()).isFalse();

        turns.onSupplyRequested("b");
        run(SECOND);

        assertThat(turns.isLeaderAlone()).isTrue();
    }

    @Test
    void theNextTurnWaitsUntilThePreviousVoterHasCaughtUp() {
        members("a", "b");
        all(node -> node.phase = Phase.WAITING);
        run(5 * SECOND);
        assertThat(grants).containsExactly("a");
        assertThat(turns.busy()).containsExactly("a");

        finish("a");
        node("a").lag = 1_000;
        run(5 * SECOND);
        assertThat(grants).containsExactly("a");
        assertThat(turns.busy()).containsExactly("a");

        node("a").lag = 0;
        run(SECOND);
        assertThat(grants).containsExactly("a", "b");
        assertThat(turns.busy()).containsExactly("b");
    }

    @Test
    void fiveVotersNeedNotWaitForOneToCatchUpAndTheLongestWaiterGoesFirst() {
        members("a", "b", "c", "d");
        for (String name : List.of("a", "d", "b")) {
            node(name).phase = Phase.WAITING;
            run(SECOND);
        }
        finish("a");
        node("a").lag = 1_000;
        run(SECOND);
        assertThat(grants).containsExactly("a", "d");
    }

    @Test
    void aVoterThatIsDownOrStuckHoldsUpNoTurn() {
        members("a", "b");
        run(SECOND);
        node("b").isStuck = true;
        run(3 * SECOND);
        node("a").phase = Phase.WAITING;
        run(SECOND);
        assertThat(grants).containsExactly("a");

        node("a").isDown = true; // in its turn
        node("b").isStuck = false;
        node("b").phase = Phase.WAITING;
        run(3 * SECOND);
        assertThat(grants).containsExactly("a", "b");
    }

    @Test
    void aRestoringVoterHoldsUpATurnForABoundedTime() {
        members("a", "b");
        node("a").phase = Phase.WAITING;
        node("b").phase = Phase.RESTORING;
        run(SnapshotTurns.CATCH_UP_NANOS_MAX - SECOND);
        assertThat(grants).isEmpty();
        run(2 * SECOND);
        assertThat(grants).containsExactly("a");
    }

    @Test
    void aTurnFromThePreviousLeaderCountsUntilItSeemsHung() {
        members("a", "b");
        node("a").phase = Phase.WAITING;
        node("b").phase = Phase.PAUSED;
        List<Poll> first = turns.tick(nowNanos, committed, NONE);
        answer(first.get(0));
        run(SECOND); // the reply of b is late
        answer(first.get(1));
        run(SnapshotTurns.TURN_NANOS_MAX - SECOND);
        assertThat(grants).isEmpty();
        run(2 * SECOND);
        assertThat(grants).containsExactly("a");
    }

    @Test
    void aReportFromBeforeAGrantDoesNotEndTheTurn() {
        members("a", "b");
        node("a").phase = Phase.PAUSED;
        node("b").phase = Phase.WAITING;
        run(SECOND);
        finish("a");
        List<Poll> polls = turns.tick(nowNanos, committed, NONE);
        answer(polls.get(0));
        turns.tick(nowNanos, committed, NONE).forEach(this::answer); // grants b, whose last poll is in flight
        answer(polls.get(1));
        assertThat(turns.busy()).containsExactly("b");
        run(SECOND);
        assertThat(grants).containsExactly("b");
    }

    @Test
    void observersNeedNoTurn() {
        members("a", "o1", "o2");
        all(node -> node.phase = Phase.WAITING);
        run(SECOND);
        assertThat(grants).containsExactlyInAnyOrder("a", "o1", "o2");
    }

    @Test
    void theLeaderOrdersOneSnapshotAndFetchesIt() {
        members("o", "a", "b");
        all(node -> node.snapshotIndex = 5);
        needed = committed;
        run(5 * SECOND);
        assertThat(grants).containsExactly("a");
        assertThat(turns.source()).isEmpty();
        assertThat(turns.isLeaderAlone()).isFalse();

        finish("a");
        run(SECOND);
        assertThat(turns.source()).contains(new Source("a", new EntryId(1, node("a").snapshotIndex)));
        assertThat(grants).containsExactly("a");
    }

    @Test
    void aRejectedSnapshotIsRewrittenOnceBeforeTheLeaderWritesItsOwn() {
        members("a");
        needed = committed;
        node("a").snapshotIndex = committed;
        run(SECOND);
        turns.onRejected("a");
        run(SECOND);
        assertThat(grants).containsExactly("a");
        assertThat(turns.source()).isEmpty();
        finish("a");
        run(SECOND);
        assertThat(turns.source()).isPresent();

        turns.onRejected("a");
        assertThat(turns.isLeaderAlone()).isTrue();
        turns.onSatisfied();
        assertThat(turns.isLeaderAlone()).isFalse();
    }

    @Test
    void theLeaderIsAloneOnlyIfNoMemberCanSupplyASnapshot() {
        members("a", "b", "c");
        needed = committed;
        assertThat(turns.isLeaderAlone()).as("no member has reported yet").isFalse();
        node("a").phase = Phase.UNABLE;
        node("b").isDiverged = true;
        node("b").snapshotIndex = committed;
        run(SECOND);
        assertThat(grants).containsExactly("c");
        assertThat(turns.source()).isEmpty();
        assertThat(turns.isLeaderAlone()).isFalse();

        node("c").phase = Phase.IDLE;
        node("c").failures++;
        run(SECOND);
        assertThat(turns.isLeaderAlone()).isTrue();

        all(node -> node.isDown = true);
        run(3 * SECOND);
        assertThat(turns.isLeaderAlone()).as("it has lost its quorum").isFalse();
        run(SnapshotTurns.CATCH_UP_NANOS_MAX);
        assertThat(turns.isLeaderAlone()).as("it still leads").isTrue();
    }

    @Test
    void aFollowerThatIsSlowToExecuteOneEntryDoesNotMakeTheLeaderPause() {
        members("a");
        node("a").isStuck = true;
        run(5 * SECOND);
        needed = committed;
        run(SnapshotTurns.CATCH_UP_NANOS_MAX - SECOND);
        assertThat(turns.isLeaderAlone()).isFalse();
        run(2 * SECOND);
        assertThat(turns.isLeaderAlone()).as("it really is stuck").isTrue();
    }

    @Test
    void theLeaderDoesNotWaitForAFollowerThatNeedsItsDamagedEntries() {
        members("a");
        run(SECOND);
        node("a").isStuck = true;
        run(SECOND);
        needed = committed;
        turns.onDamagedThrough(committed - 10);

        run(SECOND);

        assertThat(turns.isLeaderAlone()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"WAITING", "PAUSED"})
    void suchAFollowersOwnSnapshotHoldsUpNobody(Phase phase) {
        members("a", "b");
        run(SECOND);
        node("a").isStuck = true;
        run(3 * SECOND);
        node("a").phase = phase;
        needed = committed;
        turns.onDamagedThrough(committed - 10);

        run(SECOND);
        assertThat(grants).containsExactly("b");

        node("b").isDown = true;
        run(3 * SECOND);
        assertThat(turns.isLeaderAlone()).isTrue();
    }

    @Test
    void aSingleVoterUsesAnObserverIfItHasOne() {
        members("o");
        needed = committed;
        run(SECOND);
        assertThat(grants).containsExactly("o");
        assertThat(turns.isLeaderAlone()).isFalse();

        node("o").isDown = true;
        run(3 * SECOND);
        assertThat(turns.isLeaderAlone()).isTrue();
    }
}
