package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a skip does to an entry. */
final class SkipsTest {

    private static final long CLIENT = 5;

    private final Driver driver = new Driver();
    private final long session = driver.open(CLIENT); // position 1

    private InputBatch threeAdditions(long term) {
        return new Batches()
                .submit(CLIENT, session, 1, 0, Counters.add(1, 1))
                .submit(CLIENT, session, 2, 0, Counters.add(1, 10))
                .submit(CLIENT, session, 3, 0, Counters.add(1, 100))
                .build(term, 2, 0);
    }

    @Test
    void aSkippedRequestUsesUpItsNumberButNoSequence() {
        Skips skips = Skips.NONE.with(new Skip(1, 2, 3, 2, SkipKind.SKIP));

        List<Outcome> outcomes = driver.execute(skips.apply(threeAdditions(1)));

        assertThat(outcomes)
                .extracting(Outcome::kind)
                .containsExactly(OutcomeKind.EXECUTED, OutcomeKind.SKIPPED, OutcomeKind.EXECUTED);
        assertThat(driver.counter(1)).isEqualTo(101);
        assertThat(driver.replica.sequence()).isEqualTo(2);
        assertThat(driver.submit(CLIENT, session, 2, Counters.add(1, 10)).kind())
                .isEqualTo(OutcomeKind.SKIPPED);
    }

    @Test
    void theSkipOfATruncatedEntryChangesNothing() {
        Skips skips = Skips.NONE.with(new Skip(1, 2, 3, 2, SkipKind.SKIP));

        driver.execute(skips.apply(threeAdditions(2)));

        assertThat(driver.counter(1)).isEqualTo(111);
    }

    @Test
    void skippedTimersAreDroppedAndTheOthersFire() {
        long[] timers = {1, 2, 4, 5};
        for (int i = 0; i < timers.length; i++) {
            driver.submit(CLIENT, session, i + 1, Counters.schedule(timers[i], 0)); // positions 2 to 5
        }
        Skips skips = Skips.NONE.with(new Skip(1, 6, 7, 6, SkipKind.SKIP)).with(new Skip(1, 6, 8, 6, SkipKind.SKIP));

        List<Outcome> outcomes = driver.execute(skips.apply(Batches.of(6, 0, new Input.FireTimers(4))));

        assertThat(outcomes)
                .filteredOn(Outcome::isNewResult)
                .extracting(Outcome::number)
                .containsExactly(1L, 5L);
        assertThat(driver.replica.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aCallKeepsItsFirstSkipAlsoAsText() {
        Skip skipped = new Skip(1, 2, 3, 2, SkipKind.SKIP);
        Skips skips = Skips.NONE.with(skipped).with(skipped.as(SkipKind.FAIL));

        assertThat(skips.all()).containsExactly(skipped);
        assertThat(skips).hasToString("skip term=1 index=2 position=3 sequence=2\n");
        assertThat(Skips.parse(skips.toString()).all()).isEqualTo(skips.all());
    }

    /** Backups store the kind of input, and the file of skips stores the word. */
    @ParameterizedTest
    @CsvSource({"SKIP_WITH_KEY, 0F, skip-with-key", "FAIL, 10, fail"})
    void theLaterKindsHaveTheirOwnCodeAndWord(SkipKind kind, String code, String word) {
        Skips skips = Skips.parse(word + " term=1 index=2 position=3 sequence=2\n");

        InputBatch entry = skips.apply(Batches.of(2, 7, new Input.FireTimers(1)));

        assertThat(entry.bytes()).asHexString().contains(code + "0000000000000003");
        assertThat(entry.inputs().get(0)).isEqualTo(new Input.Skip(3, kind));
    }

    /** Backups store these bytes. */
    @Test
    void aSkipIsInputKindTenAtTheStartOfTheEntry() {
        byte[] entry = Skips.NONE
                .with(new Skip(1, 2, 3, 2, SkipKind.SKIP))
                .apply(Batches.of(2, 7, new Input.FireTimers(1)))
                .bytes();

        assertThat(entry).asHexString().isEqualTo("01000000000000000700000002" + "0A0000000000000003" + "0400000001");
    }
}
