package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.replica.StateDigests;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DigestScheduleTest {

    private static final long MILLI = 1_000_000;

    private long nowNanos = Long.MAX_VALUE - 10_000 * MILLI; // the clock wraps around
    private final List<Integer> warned = new ArrayList<>();

    private DigestSchedule schedule(int instances) {
        return new DigestSchedule(instances, () -> nowNanos, (ordinal, cost) -> warned.add(ordinal));
    }

    private void digest(StateDigests instance, long costNanos) {
        instance.measure(() -> nowNanos += costNanos);
    }

    /** Reaches a multiple of the interval every 100 ms, and returns the sequences at which a digest was taken. */
    private List<Long> run(StateDigests instance, int times, long costNanos) {
        return run(instance, times, costNanos, 100 * MILLI);
    }

    private List<Long> run(StateDigests instance, int times, long costNanos, long intervalNanos) {
        List<Long> taken = new ArrayList<>();
        for (long sequence = 1_000; sequence <= 1_000L * times; sequence += 1_000) {
            nowNanos += intervalNanos;
            if (instance.isDue(sequence)) {
                taken.add(sequence);
                digest(instance, costNanos);
            }
        }
        return taken;
    }

    @Test
    void takesEveryCheapDigest() {
        assertThat(run(schedule(1).of(0), 1_000, MILLI / 10)).hasSize(1_000);
        assertThat(warned).isEmpty();
    }

    @Test
    void slowDigestsTakeAHundredthOfTheTime() {
        DigestSchedule schedule = schedule(2);
        long startNanos = nowNanos;

        List<Long> taken = run(schedule.of(1), 10_000, 130 * MILLI);

        assertThat(taken.size() * 130.0 * MILLI / (nowNanos - startNanos)).isBetween(0.005, 0.0101);
        assertThat(schedule.skipped()).isEqualTo(10_000 - taken.size());
        assertThat(warned).containsOnly(1);
    }

    @Test
    void nodesWithDifferentCostsTakeDigestsInCommon() {
        List<Long> cheaper = run(schedule(2).of(0), 1_000, 30 * MILLI);
        assertThat(run(schedule(2).of(0), 1_000, 130 * MILLI))
                .hasSizeGreaterThan(5)
                .isSubsetOf(cheaper);
    }

    @Test
    void aLaggingInstanceTakesTheSameDigests() {
        DigestSchedule schedule = schedule(2);
        List<Long> first = run(schedule.of(0), 1_000, 20 * MILLI);

        assertThat(run(schedule.of(1), 1_000, 0)).isEqualTo(first);
    }

    @Test
    void theDigestOfARestoreAlreadyCounts() {
        DigestSchedule schedule = schedule(2);
        digest(schedule.of(1), 1_000 * MILLI);

        assertThat(run(schedule.of(0), 900, 0)).isEmpty();
    }

    @Test
    void aLeadersOnlyInstanceTakesFewerSlowDigestsThatItsFollowersTakeToo() {
        List<Long> ofFollower = run(schedule(1).of(0), 10_000, 130 * MILLI);
        DigestSchedule leader = schedule(1);
        leader.leadsWhile(() -> true);

        assertThat(run(leader.of(0), 10_000, 130 * MILLI))
                .hasSizeBetween(2, ofFollower.size() / 4)
                .containsAnyElementsOf(ofFollower.subList(1, ofFollower.size()));
    }

    @Test
    void noRhythmOfAFollowerMissesTheDigestsOfALeadersOnlyInstance() {
        for (long costMillis : List.of(6, 8, 11, 20, 50, 130)) {
            for (long intervalMillis : List.of(10, 30, 100, 170, 300, 500, 1_000)) {
                List<Long> ofFollower = run(schedule(1).of(0), 4_000, costMillis * MILLI, intervalMillis * MILLI);
                DigestSchedule leader = schedule(1);
                leader.leadsWhile(() -> true);

                List<Long> ofLeader = run(leader.of(0), 4_000, costMillis * MILLI, intervalMillis * MILLI);

                assertThat(ofLeader.stream().skip(2)) // the first two show that digests are slow
                        .as("costMillis=%s, intervalMillis=%s", costMillis, intervalMillis)
                        .isSubsetOf(ofFollower);
            }
        }
    }

    /** Returns a leader's schedule for two instances whose digests are known to be slow, and are due again. */
    private DigestSchedule slowPair(long inputsMax) {
        DigestSchedule schedule = schedule(2);
        schedule.leadsWhile(() -> true);
        schedule.limitTurns(() -> inputsMax);
        digest(schedule.of(0), 600 * MILLI);
        digest(schedule.of(1), 600 * MILLI);
        nowNanos += 100_000 * MILLI;
        return schedule;
    }

    private static List<Boolean> dueAt(DigestSchedule schedule, long sequence) {
        return List.of(schedule.of(0).isDue(sequence), schedule.of(1).isDue(sequence));
    }

    @Test
    void aLeadersInstancesTakeSlowDigestsInTurnsThatNeverOverlap() {
        DigestSchedule schedule = slowPair(30_000);
        assertThat(dueAt(schedule, 1_000)).containsExactly(false, true);
        assertThat(dueAt(schedule, 2_000)).as("the digest has not ended").containsExactly(false, false);

        digest(schedule.of(1), 600 * MILLI);
        nowNanos += 100_000 * MILLI;

        assertThat(dueAt(schedule, 3_000)).containsExactly(true, false);
        assertThat(dueAt(schedule, 1_000)).as("after a rollback").containsExactly(false, true);
    }

    @Test
    void withoutASpareInstanceOrOtherVotersAllTakeASlowDigest() {
        assertThat(dueAt(slowPair(0), 1_000)).containsExactly(true, true);
    }

    @Test
    void allTakeADigestDuringWhichOneWouldFallTooFarBehind() {
        assertThat(dueAt(slowPair(30_000), 10_000_000)).containsExactly(true, true);
    }

    @Test
    void instancesThatTakeTurnsAreStillComparedWithEachOther() {
        DigestSchedule leader = slowPair(30_000);
        List<Long> joint = new ArrayList<>();

        for (long sequence = 1_000; sequence <= 32_000; sequence += 1_000) {
            List<Boolean> due = dueAt(leader, sequence);
            digest(leader.of(due.indexOf(true)), 600 * MILLI);
            nowNanos += 100_000 * MILLI;
            if (!due.contains(false)) {
                joint.add(sequence);
            }
        }

        assertThat(joint).containsExactly(16_000L, 32_000L);
    }

    @Test
    void allOfAFollowersInstancesTakeASlowDigest() {
        DigestSchedule schedule = slowPair(30_000);
        schedule.leadsWhile(() -> false);

        assertThat(dueAt(schedule, 1_000)).containsExactly(true, true);
    }

    @Test
    void aLongPauseDuringACheapDigestIsNotSlow() {
        DigestSchedule schedule = schedule(1);
        Iterator<Long> costs = List.of(134 * MILLI, 0L).iterator();

        schedule.of(0).measure(() -> nowNanos += costs.next());

        assertThat(schedule.isSlow(0)).isFalse();
        assertThat(warned).isEmpty();
    }

    @Test
    void onePreemptedDigestIsNotSlow() {
        DigestSchedule schedule = schedule(1);
        digest(schedule.of(0), 8 * MILLI);
        assertThat(schedule.of(0).isDue(1_000)).isTrue();
        assertThat(schedule.isSlow(0)).isFalse();

        digest(schedule.of(0), 8 * MILLI);

        assertThat(schedule.isSlow(0)).isTrue();
    }
}
