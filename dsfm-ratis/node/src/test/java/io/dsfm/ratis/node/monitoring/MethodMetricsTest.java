package io.dsfm.ratis.node.monitoring;

import static io.dsfm.ratis.node.monitoring.MethodMetrics.METHODS_MAX;
import static io.dsfm.ratis.node.monitoring.MethodMetrics.SLOW_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.management.ThreadMXBean;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.internal.CallRecorder;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The labels are bounded, no call is lost or costs memory, and slow calls cannot flood or forge the log. */
final class MethodMetricsTest {

    private static final int CALLS = 100_000;

    private record Context(long index, long sequence, long timestampNanos, long clientId, String caller)
            implements InputContext {}

    private final MethodMetrics metrics = new MethodMetrics(() -> "0:heap", () -> 41);
    private final Context input = new Context(1, 42, 0, 7, "token:ann");

    @Test
    void methodsBeyondTheLimitShareOneLabel() {
        for (int i = 0; i < METHODS_MAX + 10; i++) {
            metrics.onInput(input, "Method" + i, "", 1);
        }
        metrics.onInput(input, "Method0", "", 1);
        metrics.onInput(input, "", "UNIMPLEMENTED", 1);

        assertThat(metrics.methods()).hasSize(METHODS_MAX + 2);
        assertThat(method(MethodMetrics.OTHER).times().getCount()).isEqualTo(10);
        assertThat(method("Method0").times().getCount()).isEqualTo(2);
        assertThat(method(MethodMetrics.UNKNOWN).rejections().get("UNIMPLEMENTED"))
                .hasValue(1);
    }

    @Test
    void aCallThatTheGroupFailsAfterAnAttemptCountsOnce() {
        metrics.onInput(input, "Open", "", 5);
        metrics.onInput(input, "Open", "INTERNAL", CallRecorder.NOT_RUN);

        assertThat(method("Open").times().getCount()).isEqualTo(1);
        assertThat(method("Open").times().sumNanos()).isEqualTo(5);
        assertThat(method("Open").rejections().get("INTERNAL")).hasValue(1);
    }

    @Test
    void queriesOnSeveralThreadsAreAllCounted() throws InterruptedException {
        Runnable queries = () -> {
            for (int i = 0; i < CALLS; i++) {
                metrics.onQuery("", "Report", "NOT_FOUND", 3);
            }
        };
        List<Thread> threads =
                Stream.generate(() -> new Thread(queries)).limit(4).toList();

        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(method("Report").times().getCount()).isEqualTo(4 * CALLS);
        assertThat(method("Report").times().sumNanos()).isEqualTo(3 * 4 * CALLS);
        assertThat(method("Report").rejections().get("NOT_FOUND")).hasValue(4 * CALLS);
    }

    @Test
    void aCallAllocatesNothing() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Runnable calls = () -> {
            metrics.onInput(input, "Open", "ALREADY_EXISTS", 3_000);
            metrics.onQuery("", "", "UNIMPLEMENTED", 3_000);
        };
        calls.run();

        long beforeBytes = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            calls.run();
        }

        // Less than a byte per call, since the JVM may allocate a little to link and compile the code.
        assertThat(threads.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(CALLS);
    }

    @Test
    void aSlowCallIsLoggedOncePerMethodOnOneLine() {
        Logger logger = (Logger) LoggerFactory.getLogger(MethodMetrics.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            metrics.onInput(input, "Quick", "", SLOW_NANOS - 1);
            metrics.onInput(input, "Open", "", SLOW_NANOS);
            metrics.onInput(input, "Open", "", 2 * SLOW_NANOS);
            metrics.onInput(new Context(1, 43, 0, InputContext.NO_CLIENT, ""), "bank.Expire", "", SLOW_NANOS);
            metrics.onQuery("token:a\nb", "Report", "", 3 * SLOW_NANOS);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "slow input: method=Open, sequence=42, caller=token:ann, durationMillis=100, instance=0:heap",
                        "slow timer: method=bank.Expire, sequence=43, caller=, durationMillis=100, instance=0:heap",
                        "slow query: method=Report, sequence=41, caller=token:a?b, durationMillis=300, instance=0:heap");
    }

    private MethodMetrics.Method method(String name) {
        return metrics.methods().stream()
                .filter(method -> method.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
