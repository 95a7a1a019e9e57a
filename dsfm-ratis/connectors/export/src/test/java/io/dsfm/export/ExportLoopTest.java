package io.dsfm.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.export.ExportException.Reason;
import io.dsfm.export.ExportStatus.Role;
import io.dsfm.ratis.client.StreamOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ExportLoopTest {

    private static final long LEASE = 4_000;

    private final FakeGroup group = new FakeGroup();
    private final FakeStore store = new FakeStore();
    private int started;

    private final class Instance {
        final FakeGroup.Link feed = group.new Link();
        final FakeStore.Link sink = store.new Link();
        final ExportLoop loop;

        Instance() {
            this(null);
        }

        Instance(@Nullable VersionCheck check) {
            loop = new ExportLoop(feed, sink, StreamOptions.builder("n1:1").build(), check, "e" + started++, LEASE);
        }

        Role role() {
            return loop.status().role();
        }
    }

    private void run(long millis, Instance... instances) throws Exception {
        for (long end = group.millis + millis; group.millis < end; ) {
            for (Instance instance : instances) {
                instance.loop.step();
            }
        }
    }

    private Instance exporting(long results) throws Exception {
        group.newest = results;
        Instance instance = new Instance();
        run(500, instance);
        assertExported(results);
        return instance;
    }

    private void assertExported(long results) {
        assertThat(store.sequences)
                .isEqualTo(LongStream.rangeClosed(1, results).boxed().toList());
    }

    private void assertStops(Instance instance, long millis, Reason reason, String text) {
        assertThatThrownBy(() -> run(millis, instance))
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        ExportException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void doesNotRepeatACommitWhoseAnswerWasLost() throws Exception {
        Instance only = exporting(5);
        only.sink.losesAnswer = true;
        group.newest = 9;
        run(2_000, only);

        assertExported(9);
        assertThat(store.checkpoint.position()).isEqualTo(new Position(FakeGroup.ID, 9, 9));
        assertThat(only.loop.status().errors()).isEqualTo(1);
        assertThat(only.loop.status().problem()).isEmpty();
    }

    @Test
    void subscribesAgainAfterBeingTooSlow() throws Exception {
        Instance only = exporting(5);
        only.feed.isTooSlow = true;
        group.newest = 9;
        run(500, only);

        assertExported(9);
    }

    @Test
    void stopsAtAPermanentError() throws Exception {
        Instance only = new Instance();
        only.sink.isRefused = true;

        assertStops(only, 100, Reason.SINK, "unavailable");
    }

    @Test
    void theLastExporterToStartStaysActive() throws Exception {
        Instance first = exporting(5);
        Instance second = new Instance();
        run(60_000, first, second);

        assertThat(List.of(first.role(), second.role())).containsExactly(Role.STANDBY, Role.ACTIVE);
        assertThat(store.epoch).isEqualTo(2);
    }

    @Test
    void aFencedExporterDoesNotTrustItsOwnNameInTheCheckpoint() throws Exception {
        Instance first = exporting(5);
        store.new Link().fence(); // and has not written yet
        run(LEASE / 2, first);

        assertThat(first.role()).isEqualTo(Role.STANDBY);
    }

    @Test
    void theStandbyTakesOverAfterALeaseOrAGracefulStop() throws Exception {
        Instance first = exporting(5);
        Instance second = new Instance();
        run(3_000, first, second);
        run(LEASE / 2, first);
        assertThat(first.role()).isEqualTo(Role.STANDBY);
        run(LEASE, first);
        assertThat(first.role()).isEqualTo(Role.ACTIVE);

        run(1_000, first, second);
        first.loop.stop();
        second.loop.step();
        assertThat(second.role()).isEqualTo(Role.ACTIVE);
    }

    @Test
    void anOutageOfTheSinkDoesNotExpireTheLease() throws Exception {
        Instance first = exporting(5);
        Instance second = new Instance();
        run(3_000, first, second);
        store.isDown = true;
        run(30_000, first, second);
        store.isDown = false;
        run(10_000, first, second);

        assertThat(List.of(first.role(), second.role())).containsExactly(Role.STANDBY, Role.ACTIVE);
        assertThat(store.epoch).isEqualTo(3);
    }

    @Test
    void onlyAnExporterThatReachesTheGroupHoldsTheLease() throws Exception {
        Instance first = exporting(5);
        Instance second = new Instance();
        second.feed.isCut = true;
        run(10_000, first, second);
        assertThat(store.epoch).isEqualTo(1);

        second.feed.isCut = false;
        run(3_000, first, second);
        second.feed.isCut = true;
        group.newest = 9;
        run(ExportLoop.ISOLATED_MILLIS + 2_000, first, second);
        assertThat(List.of(first.role(), second.role())).containsExactly(Role.ACTIVE, Role.STANDBY);
        assertExported(9);
    }

    @Test
    void doesNotStartAfterSequenceOneByItself() throws Exception {
        group.oldest = 7;
        group.newest = 9;

        assertStops(new Instance(), 3_000, Reason.NOT_RETAINED, "sequence=1, oldestSequence=7");
        assertExported(0);
    }

    @Test
    void waitsForAMemberThatMayRetainTheNextResult() throws Exception {
        Instance only = exporting(5);
        group.up.remove("n3");
        group.oldest = 8;
        group.newest = 9;
        run(Subscription.MISSING_MEMBER_MILLIS - 2_000, only);

        assertStops(only, 5_000, Reason.NOT_RETAINED, "may still have it: [n3]");
    }

    @Test
    void stopsAtAnotherGroupId() throws Exception {
        Instance only = exporting(5);
        group.id = "00000000000000bb";
        group.newest = 9;
        group.up.remove("n3");

        assertStops(only, 5_000, Reason.OTHER_HISTORY, "groupId=00000000000000bb");
        assertExported(5);
    }

    @Test
    void stopsAtAnotherDigest() throws Exception {
        exporting(5);
        group.history = 1;
        group.newest = 9;

        assertStops(new Instance(), 1_000, Reason.OTHER_HISTORY, "another digest");
        assertExported(5);
    }

    @Test
    void stopsAtAnIdleGroupWithFewerResultsWithoutFencing() throws Exception {
        exporting(5);
        group.newest = 3;

        assertStops(new Instance(), 5_000, Reason.OTHER_HISTORY, "newest=3");
        assertThat(store.epoch).isEqualTo(1);
    }

    /** Returns a leader whose commit index is ahead of its applied index, as after an election in an idle group. */
    private static NodeView leaderAtThree(String groupId, boolean hasExecutedAll) {
        List<String> only = List.of("n1");
        return new NodeView("n1", "g", groupId, "app", 1, "n1", true, false, 3, 5, 3, hasExecutedAll, only, only);
    }

    @Test
    void stopsAtFewerResultsAlthoughTheLogEndsWithoutInputs() throws Exception {
        Instance only = exporting(5);
        group.staleView = new GroupView(List.of(leaderAtThree(FakeGroup.ID, true)));

        assertStops(only, 5_000, Reason.OTHER_HISTORY, "newest=3");
    }

    @Test
    void stopsAtAnotherGroupWhateverItHasExecuted() throws Exception {
        Instance only = exporting(5);
        group.staleView = new GroupView(List.of(leaderAtThree("00000000000000bb", false)));

        assertStops(only, 5_000, Reason.OTHER_HISTORY, "groupId=00000000000000bb");
    }

    @Test
    void reportsALeaderThatStaysBehindThePosition() throws Exception {
        Instance only = exporting(5);
        group.staleView = new GroupView(List.of(leaderAtThree(FakeGroup.ID, false)));
        run(30_000, only);
        assertThat(only.loop.status().problem()).contains("newest=3");
        assertThat(only.loop.status().lag()).isGreaterThan(Duration.ofSeconds(20));

        group.staleView = null;
        run(2_000, only);
        assertThat(only.loop.status().problem()).isEmpty();
    }

    @Test
    void laggingNodesAndOutagesAreNoOtherHistory() throws Exception {
        Instance only = exporting(5);
        NodeView slowLeader = leaderAtThree(FakeGroup.ID, false);
        List<List<NodeView>> views = List.of(
                List.of(),
                List.of(group.node("n2", 3), group.node("n3", 3)),
                List.of(group.node("n1", 3)), // deposed
                List.of(group.node("n1", 3), group.node("n2", 5)),
                List.of(slowLeader, group.node("n3", 3)));
        for (List<NodeView> view : views) {
            group.staleView = new GroupView(view);
            run(30_000, only);
        }
        group.staleView = null;
        run(1_000, only);
        group.staleView = new GroupView(List.of(group.node("n1", 3), group.node("n2", 3)));
        run(GroupView.FRESH_MILLIS, only); // answers from before the position
        group.staleView = null;
        group.newest = 9;
        run(1_000, only);

        assertExported(9);
    }

    @Test
    void writesNoResultOfAnUncheckedVersion() throws Exception {
        group.newest = 5;
        Instance only = new Instance((application, version) -> {
            if (version > 1) {
                throw new ExportException(Reason.INVALID, "too new");
            }
        });
        run(500, only);
        group.staleView = group.view();
        group.version = 2;
        group.newest = 9;
        run(2_000, only);
        group.staleView = null;

        assertStops(only, 500, Reason.INVALID, "too new");
        assertExported(5);
    }

    @Test
    void theLagIsZeroWhenIdleAndGrowsDuringEitherOutage() throws Exception {
        Instance only = exporting(5);
        for (int i = 0; i < 100; i++) {
            run(100, only);
            assertThat(only.loop.status().lag()).isZero();
        }

        store.isDown = true;
        group.newest = 9;
        run(20_000, only);
        assertThat(only.loop.status().lagResults()).isEqualTo(4);
        assertThat(only.loop.status().lag()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(22));
        store.isDown = false;
        run(5_000, only);
        assertThat(only.loop.status().lag()).isZero();

        group.up.clear();
        run(20_000, only);
        assertThat(only.loop.status().lag()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(22));
        assertThat(only.loop.status().problem()).contains("connection refused");
    }

    @Test
    void keepsTheTransactionsOfASlowSinkWithinTheLease() throws Exception {
        Instance only = exporting(0);
        List<Integer> batches = new ArrayList<>();
        only.sink.onWrite = () -> {
            batches.add(only.sink.lastBatch);
            group.millis += 10L * only.sink.lastBatch;
        };
        group.newest = 5_000;
        run(60_000, only);

        assertExported(5_000);
        assertThat(batches).allMatch(size -> 10L * size < LEASE / 2);
    }

    @Test
    void exportsEachResultOnceUnderRandomFaults() throws Exception {
        Random random = new Random(44);
        Instance[] instances = {new Instance(), new Instance()};
        for (int round = 0; round < 2_000; round++) {
            int which = random.nextInt(2);
            Instance instance = instances[which];
            group.newest += random.nextInt(3);
            switch (random.nextInt(30)) {
                case 0 -> instances[which] = new Instance();
                case 1 -> instance.sink.losesAnswer = true;
                case 2 -> instance.feed.isTooSlow = true;
                case 3 -> group.millis += LEASE; // the other one is frozen
                default -> store.isDown = random.nextInt(20) == 0;
            }
            instance.loop.step();
        }
        store.isDown = false;
        run(20_000, instances);

        assertExported(group.newest);
        assertThat(store.epoch).isGreaterThan(20);
    }
}
