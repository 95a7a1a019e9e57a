package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.Idle;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.preflight.ProcessorCheck;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose threads look for work all the time. */
@Tag("slow")
final class BusyThreadsTest {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    /** A thread that sleeps takes minutes for as much. */
    private static final long BUSY_NANOS = 50_000_000;

    @TempDir
    private Path directory;

    @Test
    void servesRequestsAndEndsItsThreads() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        List<Thread> busy;
        try (LoggedLines log = new LoggedLines(ProcessorCheck.class, Level.WARN);
                TestGroup group = new TestGroup(directory, "plain")
                        .configure(idle(Idle.YIELD))
                        .start();
                GroupClient client = group.client()) {
            for (int request = 1; request <= 20; request++) {
                assertThat(client.submit(input("one")).get(30, TimeUnit.SECONDS).requestNumber())
                        .isEqualTo(request);
            }
            busy = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> !before.contains(thread))
                    .filter(thread -> thread.getName().matches("dsfm-io-.*|instance-0-plain"))
                    .toList();

            assertThat(busy).extracting(Thread::getName).contains("instance-0-plain");
            assertThat(busy).hasSizeGreaterThan(1).allSatisfy(BusyThreadsTest::assertBusy);
            String warning = ProcessorCheck.describe(
                    group.config("n1"), Runtime.getRuntime().availableProcessors());
            assertThat(log.lines()).hasSize(warning.isEmpty() ? 0 : 1);
        }
        for (Thread thread : busy) {
            thread.join(10_000);
        }
        assertThat(busy).noneMatch(Thread::isAlive);
    }

    @Test
    void doesNotStartWhereItsThreadsWouldKeepAllProcessors() {
        String instances = "plain" + "+plain".repeat(7);
        int processors = Runtime.getRuntime().availableProcessors();
        assumeTrue(processors < 12, "there are enough");

        try (TestGroup group = new TestGroup(directory, instances).configure(idle(Idle.SPIN))) {
            assertThatThrownBy(group::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("threads.idle: found 'spin'");
        }
    }

    private static UnaryOperator<NodeConfig> idle(Idle idle) {
        return config -> config.with(new NodeConfig.Threads(idle));
    }

    private static void assertBusy(Thread thread) {
        long startNanos = THREADS.getThreadCpuTime(thread.getId());
        TestGroup.eventually(
                thread.getName() + " looks for work though there is none",
                () -> THREADS.getThreadCpuTime(thread.getId()) - startNanos > BUSY_NANOS);
    }
}
