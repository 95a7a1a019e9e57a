package io.dsfm.ratis.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessUsageTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void keepsTheCpuTimeOfAChildThatHasExited(@TempDir Path directory) throws Exception {
        String child = "i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done; echo busy; read line";
        var script = new ProcessBuilder("sh", "-c", "sh -c '" + child + "'; echo exited; read line");
        LineProcess parent = LineProcess.start("parent", script, directory.resolve("log"));
        try {
            List<Long> pids = List.of(parent.process().pid());
            parent.awaitLine("busy", TIMEOUT);
            long before = ProcessUsage.cpuNanos(pids);

            parent.send("exit");
            parent.awaitLine("exited", TIMEOUT);

            assertThat(before).isPositive();
            assertThat(ProcessUsage.cpuNanos(pids)).isGreaterThanOrEqualTo(before);
        } finally {
            parent.stop(TIMEOUT);
        }
    }

    @Test
    void aReadingThatHasFallenIsUnknown() {
        assertThat(ProcessUsage.between(50, 20)).isEqualTo(ProcessUsage.UNKNOWN);
        assertThat(ProcessUsage.between(20, 50)).isEqualTo(30);
    }
}
