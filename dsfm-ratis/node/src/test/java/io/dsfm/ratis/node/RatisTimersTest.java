package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
final class RatisTimersTest {

    @TempDir
    private Path directory;

    /** Ratis's default timers take a quarter of a single request's CPU time. */
    @Test
    void whatRatisTimesForEachEntryCostsLittle() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            int entries = 50;
            for (int i = 0; i < entries; i++) {
                client.submit(input("one")).get(30, TimeUnit.SECONDS);
            }

            List<Timer> busy = MetricRegistries.global().getMetricRegistries().stream()
                    .flatMap(registry -> ((RatisMetricRegistryImpl) registry)
                            .getDropWizardMetricRegistry().getTimers().values().stream())
                    .filter(timer -> timer.getCount() >= entries)
                    .toList();

            assertThat(busy)
                    .isNotEmpty()
                    .allSatisfy(timer ->
                            assertThat(timer.getSnapshot().getClass().getName()).contains("HdrReservoir"));
        }
    }
}
