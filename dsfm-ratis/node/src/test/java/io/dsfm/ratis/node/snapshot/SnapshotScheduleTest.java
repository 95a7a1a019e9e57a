package io.dsfm.ratis.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When snapshots are due, with intervals of 800 entries and 8 MiB. */
final class SnapshotScheduleTest {

    private static final int MIB = 1 << 20;

    private final SnapshotSchedule schedule = new SnapshotSchedule(new NodeConfig.Snapshots(800, 8 * MIB, 2, MIB));

    @ParameterizedTest
    @CsvSource({
        // entry bytes, MiB of the last snapshot, keys, has a local snapshot, entries until it is due
        "10,         0,      0, false,  800",
        "10,       100,      0, false,  800",
        "10,       100,   8000, false, 2000",
        "10,       100, 999999, false, 6400",
        "1048576,    1,      0, false,    8",
        "1048576,   10,      0, false,   40",
        "1048576, 1000,      0, false,  128",
        "10,       100,      0, true,  6400",
        "1024,       2,      0, true,  2048",
        "1048576,   10,      0, true,    40",
        "1048576, 1000,      0, true,  1000"
    })
    void aPortableSnapshotWaitsLongerForALargerState(
            int entryBytes, long lastMib, long keys, boolean hasLocal, int due) {
        assertThat(entriesUntil(entryBytes, () -> schedule.isPortableDue(lastMib * MIB, () -> keys, hasLocal)))
                .isEqualTo(due);
    }

    @ParameterizedTest
    @CsvSource({"10, 0, 100", "65536, 0, 16", "65536, 4194304, 64", "10, 4194304, 800"})
    void aLocalSnapshotWaitsUntilTheLogHasGrownByWhatTheLastOneWrote(int entryBytes, long lastBytes, int due) {
        assertThat(entriesUntil(entryBytes, () -> schedule.isLocalDue(lastBytes)))
                .isEqualTo(due);
    }

    @Test
    void aLocalSnapshotDoesNotPostponeThePortableOne() {
        entriesUntil(10, () -> schedule.isLocalDue(0));
        schedule.onLocal();

        assertThat(schedule.isLocalDue(0)).isFalse();
        assertThat(entriesUntil(10, () -> schedule.isPortableDue(0, () -> 0, true)))
                .isEqualTo(700);
    }

    private int entriesUntil(int entryBytes, BooleanSupplier isDue) {
        int entries = 0;
        for (; !isDue.getAsBoolean() && entries < 100_000; entries++) {
            schedule.onCommitted(entryBytes);
        }
        return entries;
    }
}
