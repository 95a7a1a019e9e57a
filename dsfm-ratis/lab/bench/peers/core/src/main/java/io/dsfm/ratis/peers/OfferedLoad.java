package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.load.FailoverLoad;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Series;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Sends at a fixed rate whatever comes back, and counts the answers that meet their deadline. */
final class OfferedLoad {

    static final String PREFIX = "offered-";
    static final String IN_TIME = "inTimePerSecond";
    static final String RECOVERY = "recoveryMillis";
    static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(5);
    private static final List<String> COLOURS = List.of(Series.BLUE, Series.ORANGE, Series.TEAL, Series.GREY);

    private OfferedLoad() {}

    /** Counts only the second half of the time, because any system answers the first requests of an overload. */
    static Figures measure(ClusterClient client, Ledger ledger, int perSecond, Duration time)
            throws InterruptedException {
        long halfNanos = time.toNanos() / 2;
        long fromNanos = System.nanoTime() + halfNanos;
        LongAdder inTime = new LongAdder();
        FailoverLoad load =
                FailoverLoad.start(() -> ledger.send(client, DEADLINE), perSecond, (dueNanos, nowNanos, isAnswered) -> {
                    boolean isCounted = nowNanos - fromNanos >= 0 && nowNanos - fromNanos < halfNanos;
                    if (isAnswered && isCounted && nowNanos - dueNanos <= DEADLINE.toNanos()) {
                        inTime.increment();
                    }
                });
        try (load) {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        }

        long endNanos = System.nanoTime();
        ledger.drain(DRAIN_TIMEOUT);
        return new Figures()
                .add(IN_TIME, inTime.sum() * 1e9 / halfNanos)
                .add(RECOVERY, (System.nanoTime() - endNanos) / 1e6);
    }

    /** Has a line for each setup, through the medians. */
    static Plot plot(Results results) {
        List<Series> lines = new ArrayList<>();
        for (Results setup : Summary.bySetup(results.where(turn -> turn.has(IN_TIME)))) {
            Series line = new Series(
                    setup.text("peer"), COLOURS.get(lines.size() % COLOURS.size()), Series.Shape.LINE_WITH_MARKS);
            for (Results load : setup.groupBy(Results.MEASUREMENT)) {
                line.add(
                        Integer.parseInt(load.measurement().substring(PREFIX.length())),
                        load.spread(IN_TIME).median());
            }
            lines.add(line);
        }
        return new Plot(
                "Requests answered within " + DEADLINE.toSeconds() + " s",
                Axis.linear("offered per second", Series.xs(lines)),
                Axis.linear("answered per second", Series.ys(lines)),
                lines);
    }
}
