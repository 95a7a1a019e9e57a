package io.dsfm.ratis.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.InputTiming;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The ages of an entry's stages, on a clock that the test moves. */
final class EntryTimesTest {

    private final Map<Long, Long> appended = new HashMap<>();
    private long nowNanos;
    private EntryTimes times = startAfter(0);

    private EntryTimes startAfter(long executedIndex) {
        return new EntryTimes(index -> appended.getOrDefault(index, HopTimes.FORGOTTEN), executedIndex, () -> nowNanos);
    }

    @Test
    void theFirstTimedEntryDoesNotWaitForEntriesThatWereExecutedBefore() {
        times = startAfter(7);
        appended.put(8L, 10L);
        turnAt(25, 7, 8);
        nowNanos = 90;

        assertThat(stages(8)).containsExactly(10L, 25L, 10L, 90L);
    }

    @Test
    void aSlowQuorumShowsAsReplication() {
        appended.put(1L, 10L);
        turnAt(12, 1, 0);
        nowNanos = 100;

        assertThat(stages(1)).containsExactly(10L, 100L, 10L, 12L);
    }

    @Test
    void anEntryWaitsForItsSlowPredecessorWhileItIsReplicated() {
        appended.put(1L, 10L);
        appended.put(3L, 20L); // index 2 has no inputs
        turnAt(25, 0, 3);
        turnAt(80, 1, 3);
        nowNanos = 90;

        assertThat(stages(3)).containsExactly(20L, 25L, 80L, 90L);
        turnAt(90, 3, 3);
        nowNanos = 95;
        assertThat(stages(3)).containsExactly(20L, 25L, 80L, 90L);
    }

    @Test
    void anEntryThatReplacesATruncatedOneHasItsOwnTimes() {
        turnAt(5, 2, 1);
        turnAt(6, 1, 1);
        appended.put(2L, 10L);
        turnAt(30, 2, 1);
        nowNanos = 40;

        assertThat(stages(2)).containsExactly(10L, 40L, 10L, 30L);
    }

    @Test
    void anEntryFromBeforeTheRequestIsADuplicate() {
        appended.put(1L, 10L);
        nowNanos = 20;

        assertThat(times.timing(1, 10).getDuplicate()).isFalse();
        assertThat(times.timing(1, 11).build())
                .isEqualTo(InputTiming.newBuilder().setDuplicate(true).build());
        assertThat(times.timing(2, -5).getDuplicate()).isTrue();
    }

    private void turnAt(long nanos, long executedIndex, long committedIndex) {
        nowNanos = nanos;
        times.onTurn(executedIndex, committedIndex);
    }

    /** Returns when an entry was appended, was replicated, started to execute, and was executed. */
    private List<Long> stages(long index) {
        InputTiming.Builder timing = times.timing(index, 0);
        return List.of(
                nowNanos - timing.getAppendedAgeNanos(),
                nowNanos - timing.getReplicatedAgeNanos(),
                nowNanos - timing.getExecutingAgeNanos(),
                nowNanos - timing.getExecutedAgeNanos());
    }
}
