package io.dsfm.ratis.node.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.dsfm.ratis.node.calls.PairStatus;
import io.dsfm.ratis.support.metrics.Exposition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class CallReportTest {

    private static final long NOW_NANOS = SECONDS.toNanos(1_000);

    private final List<PairStatus> pairs = new ArrayList<>();
    private final CallReport report = new CallReport("own", () -> pairs, () -> NOW_NANOS);

    private static PairStatus waiting(String peer, boolean isConfigured, int seconds) {
        return new PairStatus(peer, isConfigured, 3, 90, NOW_NANOS - SECONDS.toNanos(seconds), 0, "", "why");
    }

    @Test
    void eachConfiguredPeerHasALabelAndAllOthersShareOne() {
        pairs.addAll(List.of(waiting("eu.bank", true, 2), waiting("typo-1", false, 7), waiting("typo-2", false, 9)));
        pairs.add(new PairStatus("idle", true, 0, 0, 0, 4, "restored", ""));
        NodeMetrics metrics = new NodeMetrics();
        metrics.ofCalls(report);
        Exposition exposition = new Exposition("own", "n1");
        exposition.add(metrics);

        String page = new String(exposition.write("").body(), UTF_8).replace("group=\"own\",node=\"n1\",", "");

        assertThat(page.lines())
                .contains(
                        "dsfm_calls_pending{peer=\"eu.bank\"} 3.0",
                        "dsfm_calls_pending_bytes{peer=\"eu.bank\"} 90.0",
                        "dsfm_calls_oldest_seconds{peer=\"eu.bank\"} 2.0",
                        "dsfm_calls_pending{peer=\"(other)\"} 6.0",
                        "dsfm_calls_oldest_seconds{peer=\"(other)\"} 9.0",
                        "dsfm_calls_oldest_seconds{peer=\"idle\"} 0.0",
                        "dsfm_calls_unresolved{peer=\"idle\"} 4.0",
                        "dsfm_calls_stopped{peer=\"idle\"} 1.0")
                .noneMatch(line -> line.contains("typo"));
    }

    @Test
    void aShortWaitIsNoWarningUnlessThePeerHasNoAddress() {
        pairs.addAll(List.of(waiting("brief", true, 1), waiting("late", true, 5), waiting("typo", false, 0)));

        assertThat(report.warnings())
                .containsExactly(
                        "calls to another group are delayed: peer=late, pending=3; why",
                        "calls to another group are delayed: peer=typo, pending=3; why");
    }

    @Test
    void anUnresolvedCallDoesNotKeepADelayOutOfTheLog() {
        pairs.addAll(List.of(waiting("dead", true, 60), waiting("down", true, 60)));
        pairs.add(new PairStatus("z", true, 0, 0, 0, 1, "", ""));
        Logger logger = (Logger) LoggerFactory.getLogger(CallReport.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try {
            report.log();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("group=own,"))
                .containsExactly(
                        "calls to another group are unresolved: group=own, peer=z, unresolved=1; run 'dsfm calls'",
                        "calls to another group are delayed: group=own, peer=dead, pending=3; why");
    }

    @Test
    void manyDelaysDoNotHideAPairThatNeedsAnOperator() {
        for (int i = 0; i < 2 * CallReport.WARNINGS_MAX; i++) {
            pairs.add(waiting("late-" + i, true, 60));
        }
        pairs.add(new PairStatus("z", true, 0, 0, 0, 1, "restored", ""));

        assertThat(report.warnings())
                .hasSize(CallReport.WARNINGS_MAX + 1)
                .startsWith(
                        "calls with another group are stopped: peer=z, pending=0; restored; run 'dsfm calls'",
                        "calls to another group are unresolved: peer=z, unresolved=1; run 'dsfm calls'")
                .endsWith("calls have further problems: count=12; run 'dsfm calls'");
    }
}
