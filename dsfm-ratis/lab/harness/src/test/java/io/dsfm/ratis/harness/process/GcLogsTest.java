package io.dsfm.ratis.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.harness.process.GcLogs.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GcLogsTest {

    @Test
    void readsOneNamesPausesWithinThePeriod(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("gc-first-7.log"), """
                [100ns] GC(0) Pause Young (Allocation Failure) 48M->47M(1200M) 61.250ms
                [200ns] GC(1) Concurrent Mark Cycle 900.000ms
                [300ns] GC(2) Pause Full (Ergonomics) 1190M->1085M(1200M) 1204,500ms
                """);
        Files.writeString(directory.resolve("gc-second-8.log"), "[300ns] GC(0) Pause Remark 9M->9M(64M) 2000.000ms\n");
        GcLogs logs = new GcLogs(directory);

        assertThat(logs.pauses("first", 150, 400)).containsExactly(new Pause(300, 1204.5));
        assertThat(logs.longestPauseMillis(150, 400)).isEqualTo(2000);
    }

    @Test
    void pausesOverlapWhileBothAreInProgress() {
        Pause from10To30 = new Pause(30_000_000, 20);

        assertThat(from10To30.overlapMillis(new Pause(40_000_000, 15))).isEqualTo(5);
        assertThat(from10To30.overlapMillis(new Pause(20_000_000, 3))).isEqualTo(3);
        assertThat(from10To30.overlapMillis(new Pause(40_000_000, 5))).isZero();
    }
}
