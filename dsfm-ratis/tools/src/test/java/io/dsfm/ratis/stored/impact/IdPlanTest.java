package io.dsfm.ratis.stored.impact;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.replica.Output;
import io.dsfm.ratis.stored.tables.IdSequence;
import io.dsfm.ratis.stored.tables.TakenIds;
import io.dsfm.statemachine.internal.ShardHash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;

final class IdPlanTest {

    private static final int IDS = 0;
    private static final long EXTRA = IdPlan.EXTRA_IDS_AFTER;

    /** The group's call took 11, 12 and 13. */
    private final List<TakenIds> taken = List.of(new TakenIds(11, 13, 3, 3), TakenIds.NONE);

    private final IdPlan plan = IdPlan.of(taken, IdSequence.UNSHARDED);

    @Test
    void aCallGetsTheOriginalIdsAndThenExtraOnes() {
        assertThat(given(plan, 5)).containsExactly(11L, 12L, 13L, EXTRA + 4, EXTRA + 5);
    }

    @Test
    void aPositionThatIsNotFilledGetsAnExtraId() {
        IdPlan gaps = plan.withGaps(IDS, 3);
        List<Long> markers = gaps.markersOfGaps(IDS, 3);

        IdPlan filled = gaps.filled(IDS, 3, Map.of(markers.get(0), 13L, markers.get(2), 11L));

        assertThat(given(filled, 3)).containsExactly(13L, EXTRA + 2, 11L);
        assertThat(filled.markersOfGaps(IDS, 3)).containsExactly(markers.get(1));
    }

    @Test
    void markersOfTwoCountersDifferAndAreNoExtraIds() {
        IdPlan markers = plan.markers(List.of(taken.get(0), taken.get(0)));

        assertThat(markers.ids(0))
                .hasSize(3)
                .doesNotContainAnyElementsOf(markers.ids(1))
                .allMatch(marker -> marker < EXTRA);
    }

    @Test
    void inAShardAllIdsAreTheShardsOwn() {
        IdSequence shard = new IdSequence(1, 3);
        List<Long> original = shard.from(shard.after(10)).limit(3).boxed().toList();
        List<TakenIds> ids = List.of(new TakenIds(original.get(0), original.get(2), 3, 3), TakenIds.NONE);
        IdPlan inShard = IdPlan.of(ids, List.of(shard, IdSequence.ALL));

        assertThat(given(inShard, 1_000))
                .startsWith(original.toArray(Long[]::new))
                .doesNotHaveDuplicates()
                .allMatch(id -> ShardHash.ofInteger(id, 3) == 1);
        assertThat(inShard.markers(ids).ids(IDS))
                .doesNotHaveDuplicates()
                .allMatch(id -> id < EXTRA && ShardHash.ofInteger(id, 3) == 1);
    }

    @Test
    void fittingSkipsThePositionThatTheFixAdded() {
        assertThat(fit(11, 0, 12, 13).ids(IDS)).containsExactly(11L, 0L, 12L, 13L);
    }

    @Test
    void fittingSkipsTheIdThatTheFixDropped() {
        assertThat(fit(11, 13).ids(IDS)).containsExactly(11L, 13L);
    }

    @Test
    void aLargeCallIsNotFitted() {
        assertThat(plan.fitted(IDS, new long[100], 200, trial -> 0)).isEmpty();
    }

    @Test
    void anIdIsUnusedUntilACallOfTheFixedBuildKeepsIt() {
        UnusedIds unused = new UnusedIds();
        List<Effect> effects = Effect.parse("row", "{\"id\": 11}, {\"id\": 12, \"cents\": 13}, {\"id\": 99}");
        Set<String> places = Set.of("row.id#1");
        List<TakenIds> one = List.of(new TakenIds(11, 11, 1, 1), TakenIds.NONE);

        unused.onCall(execution(taken), new IdMatcher.Match(execution(one), plan, false));
        assertThat(unused.at(IDS, effects, places)).containsExactly(12L);

        List<TakenIds> next = List.of(new TakenIds(12, 12, 1, 1), TakenIds.NONE);
        unused.onCall(
                Execution.NONE, new IdMatcher.Match(execution(next), IdPlan.of(next, IdSequence.UNSHARDED), false));
        assertThat(unused.at(IDS, effects, places)).isEmpty();
    }

    private static Execution execution(List<TakenIds> ids) {
        return new Execution(null, Output.NO_CALLS, Map.of(), Map.of(), ids);
    }

    /** Fits the plan to a call that is most like the original if it gets these ids. */
    private IdPlan fit(long... best) {
        ToIntFunction<IdPlan> distance = trial -> {
            int wrong = 0;
            for (int i = 0; i < best.length; i++) {
                wrong += trial.counters().get(IDS)[i] == best[i] ? 0 : 1;
            }
            return wrong;
        };
        return plan.fitted(IDS, plan.counters().get(IDS), best.length, distance).orElseThrow();
    }

    private static List<Long> given(IdPlan plan, int count) {
        List<Long> ids = new ArrayList<>();
        for (int position = 0; position < count; position++) {
            ids.add(plan.choices(EXTRA).get(IDS).applyAsLong(position));
        }
        return ids;
    }
}
