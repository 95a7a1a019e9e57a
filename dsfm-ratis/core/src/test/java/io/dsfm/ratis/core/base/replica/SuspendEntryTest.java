package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.Seeds;
import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A replica that is suspended in an entry, and one that restores its snapshot, continue as if nothing had happened. */
final class SuspendEntryTest {

    @Test
    void aRandomLogCanBeSuspendedAtEverySequence() {
        Seeds.each(20, SuspendEntryTest.class, random -> {
            RandomLog log = new RandomLog(random);
            Driver driver = new Driver();
            for (int i = 0; i < 100; i++) {
                assertSuspendsAnywhere(driver, withSkip(log.next().batch(), driver.replica, random));
            }
        });
    }

    @Test
    void aSuspendedFiringKeepsItsLimit() throws IOException {
        Driver driver = new Driver();
        long session = driver.open(1);
        for (int timer = 1; timer <= 6; timer++) {
            driver.submit(1, session, timer, Counters.schedule(timer, 1));
        }
        Batches entry = new Batches().add(new Input.FireTimers(4)).submit(1, session, 7, 0, Counters.add(1, 1));

        assertSuspendsAnywhere(driver, entry.build(20, 100));

        assertThat(driver.replica.sequence()).isEqualTo(6 + 4 + 1);
    }

    @Test
    void aSkipThatIsDecidedLaterAppliesToTheRest() throws IOException {
        Driver driver = new Driver();
        long session = driver.open(1);
        InputBatch entry = new Batches()
                .submit(1, session, 1, 0, Counters.add(1, 1))
                .submit(1, session, 2, 0, Counters.add(1, 10))
                .submit(1, session, 3, 0, Counters.add(1, 100))
                .build(2, 0);
        driver.replica.execute(entry, 1, outcome -> {});
        driver.replica.suspendEntry();
        Driver restored = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));

        assertThat(restored.execute(skipping(entry, driver.replica.position() + 1, SkipKind.SKIP_WITH_KEY)))
                .hasSize(2);
        assertThat(restored.counter(1)).isEqualTo(101);
    }

    @Test
    void aFinishedEntryIsNotSuspended() throws IOException {
        Driver driver = new Driver();
        driver.open(1);
        byte[] before = driver.snapshot();

        driver.replica.suspendEntry();

        assertThat(driver.snapshot()).isEqualTo(before);
    }

    private static InputBatch withSkip(InputBatch entry, Replica before, Random random) {
        SkipKind kind = random.nextBoolean() ? SkipKind.SKIP : SkipKind.SKIP_WITH_KEY;
        return random.nextInt(4) == 0 ? skipping(entry, before.position() + 1 + random.nextInt(4), kind) : entry;
    }

    private static InputBatch skipping(InputBatch entry, long position, SkipKind kind) {
        return Skips.NONE
                .with(new Skips.Skip(entry.term(), entry.index(), position, 0, kind))
                .apply(entry);
    }

    /** Executes the entry, and compares that with a stop at each of its sequences, and at each range of them. */
    private static void assertSuspendsAnywhere(Driver uninterrupted, InputBatch entry) throws IOException {
        byte[] before = uninterrupted.snapshot();
        long start = uninterrupted.replica.sequence();
        List<String> expected = lines(uninterrupted.execute(entry));
        long end = uninterrupted.replica.sequence();
        for (long first = start + 1; first <= end; first++) {
            for (long last = first; last <= end; last++) {
                for (boolean restores : List.of(true, false)) {
                    List<Outcome> outcomes = new ArrayList<>();
                    Replica replica = Driver.restored(new Counters.InArray(), before);
                    for (long stop = first; stop <= last; stop++) {
                        suspendAt(stop, replica, entry, outcomes);
                        replica = restores ? Driver.restored(new Counters.InTree(), Driver.snapshot(replica)) : replica;
                    }
                    replica.execute(entry, outcomes::add);

                    assertThat(lines(outcomes)).isEqualTo(expected);
                    assertThat(replica.digest()).isEqualTo(uninterrupted.replica.digest());
                    assertThat(Driver.snapshot(replica)).isEqualTo(uninterrupted.snapshot());
                }
            }
        }
    }

    private static void suspendAt(long sequence, Replica replica, InputBatch entry, List<Outcome> outcomes) {
        replica.execute(entry, sequence, outcomes::add);
        replica.suspendEntry();
        assertThat(replica.isSuspended()).isTrue();
        assertThat(replica.sequence()).isEqualTo(sequence);
        assertThat(replica.lastIndex()).isEqualTo(entry.index() - 1);
    }

    private static List<String> lines(List<Outcome> outcomes) {
        return outcomes.stream()
                .map(each -> SequentialModel.line(each) + " " + each.chainDigest())
                .toList();
    }
}
