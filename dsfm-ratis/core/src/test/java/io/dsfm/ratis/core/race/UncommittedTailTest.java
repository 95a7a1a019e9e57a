package io.dsfm.ratis.core.race;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.Seeds;
import io.dsfm.ratis.core.base.log.EntryId;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a truncation of the log is seen, and to where the instances must return. */
final class UncommittedTailTest {

    /** The log: term by index; an index that is missing has no entry. */
    private final TreeMap<Long, Long> log = new TreeMap<>();

    private final UncommittedTail tail = new UncommittedTail();

    private long append(long term, long index) {
        log.tailMap(index, true).clear();
        log.put(index, term);
        return tail.append(new EntryId(term, index), this::termAt);
    }

    private long termAt(long index) {
        return log.getOrDefault(index, UncommittedTail.NO_TERM);
    }

    @Test
    void entriesInOrderUndoNothing() {
        assertThat(append(1, 2)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(append(1, 3)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(append(2, 7)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(tail.verify(this::termAt)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(tail.commit(new EntryId(1, 2))).isEqualTo(UncommittedTail.NOTHING);
        assertThat(tail.newest()).isEqualTo(new EntryId(2, 7));
        assertThat(tail.committed()).isEqualTo(new EntryId(1, 2));
        assertThat(tail.size()).isEqualTo(2);
    }

    @Test
    void anEntryInTheSamePlaceUndoesWhatItReplaces() {
        append(1, 1);
        append(1, 2);
        append(1, 4);
        append(1, 5);

        assertThat(append(2, 3)).isEqualTo(2);
        assertThat(tail.newest()).isEqualTo(new EntryId(2, 3));
        assertThat(append(3, 1)).isZero();
    }

    @Test
    void returnsToTheCommitPointWhenNothingElseIsLeft() {
        append(1, 1);
        append(1, 5);
        tail.commit(new EntryId(1, 1));

        assertThat(append(2, 4)).isEqualTo(1);
    }

    @Test
    void anEntryBehindAPlaceThatWasRefilledUndoesWhatStoodThere() {
        append(1, 1);
        append(1, 2);
        log.put(2L, 2L);

        assertThat(append(2, 3)).isEqualTo(1);
    }

    @Test
    void anOlderTermBehindANewerUndoesTheNewer() {
        append(1, 1);
        append(3, 2);
        log.remove(2L);
        assertThat(tail.append(new EntryId(1, 3), index -> 3)).isEqualTo(1);
    }

    @Test
    void aPlaceRefilledWithOtherKindsOfEntriesIsSeenWhenTheLogIsAsked() {
        append(1, 1);
        append(1, 2);
        append(1, 3);
        log.tailMap(2L, true).clear();
        log.put(2L, 2L);

        assertThat(tail.verify(this::termAt)).isEqualTo(1);
        assertThat(tail.verify(this::termAt)).isEqualTo(UncommittedTail.NOTHING);
        log.clear();
        assertThat(tail.verify(this::termAt)).isZero();
    }

    @Test
    void aCommitOfAnotherEntryUndoesEverything() {
        append(1, 1);
        append(1, 2);
        append(1, 3);
        assertThat(tail.commit(new EntryId(1, 1))).isEqualTo(UncommittedTail.NOTHING);

        assertThat(tail.commit(new EntryId(2, 2))).isEqualTo(1);
        assertThat(append(2, 2)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(tail.commit(new EntryId(2, 2))).isEqualTo(UncommittedTail.NOTHING);
        append(2, 4);
        assertThat(tail.commit(new EntryId(3, 5))).isEqualTo(2);
    }

    @Test
    void aTruncationBelowTheCommitPointIsRefused() {
        append(1, 3);
        tail.commit(new EntryId(1, 3));

        assertThatThrownBy(() -> append(2, 3))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("truncated below the commit index");
        assertThatThrownBy(() -> tail.commit(new EntryId(2, 3))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> tail.commit(new EntryId(2, 4)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("was never appended");
    }

    @Test
    void aRestartGoesOnFromThere() {
        append(1, 3);
        tail.restart(new EntryId(4, 9));

        assertThat(tail.newest()).isEqualTo(new EntryId(4, 9));
        assertThat(tail.verify(this::termAt)).isEqualTo(UncommittedTail.NOTHING);
        assertThat(append(4, 10)).isEqualTo(UncommittedTail.NOTHING);
    }

    /**
     * Random truncations and refills by leaders of rising terms; what is executed is always a prefix of the log
     * afterwards.
     */
    @Test
    void whatStaysExecutedIsWhatTheLogHolds() {
        Seeds.each(300, UncommittedTailTest.class, random -> {
            TreeMap<Long, Long> entries = new TreeMap<>();
            TreeMap<Long, Long> executed = new TreeMap<>();
            UncommittedTail speculative = new UncommittedTail();
            long term = 1;
            long commit = 0;
            for (int step = 0; step < 120; step++) {
                long last = entries.isEmpty() ? 0 : entries.lastKey();
                if (random.nextInt(8) == 0) {
                    long from = commit + 1 + random.nextInt((int) (last - commit) + 1);
                    entries.tailMap(from, true).clear();
                    term++;
                } else if (random.nextInt(5) == 0 && executed.higherKey(commit) != null) {
                    long next = executed.higherKey(commit);
                    if (entries.getOrDefault(next, 0L).equals(executed.get(next))) {
                        assertThat(speculative.commit(new EntryId(entries.get(next), next)))
                                .isEqualTo(UncommittedTail.NOTHING);
                        commit = next;
                    }
                } else if (random.nextInt(3) == 0) {
                    entries.put(last + 1, term);
                } else {
                    entries.put(last + 1, term);
                    long to = speculative.append(
                            new EntryId(term, last + 1), index -> entries.getOrDefault(index, UncommittedTail.NO_TERM));
                    revert(executed, to);
                    executed.put(last + 1, term);
                    assertThat(entries.entrySet()).containsAll(executed.entrySet());
                }
                if (random.nextInt(6) == 0) {
                    revert(executed, speculative.verify(index -> entries.getOrDefault(index, UncommittedTail.NO_TERM)));
                    assertThat(entries.entrySet()).containsAll(executed.entrySet());
                }
            }
        });
    }

    private static void revert(NavigableMap<Long, Long> executed, long toIndex) {
        if (toIndex != UncommittedTail.NOTHING) {
            executed.tailMap(toIndex, false).clear();
        }
    }
}
