package io.dsfm.ratis.bench;

import io.dsfm.ratis.bench.driver.Spread;
import io.dsfm.ratis.config.SizeText;
import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text;
import io.dsfm.ratis.harness.report.Text.Tone;
import io.dsfm.ratis.raft.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** The tables and notes of a benchmark report, which the terminal output and the {@linkplain BenchPage page} share. */
final class BenchTables {

    static final String RELAXED =
            "Relaxed durability: every server acknowledges entries before fsync. A power loss can lose"
                    + " acknowledged results at every release level.";

    static final String UNITS = "Latency is in ms. At a fixed rate it is measured from the scheduled send time.\n"
            + "CPU s/M: CPU seconds of all servers per million inputs. alloc B: bytes that the leader allocates per input.";

    private BenchTables() {}

    /** Describes one run for the terminal. */
    static Report of(BenchReport run) {
        Report report = new Report(
                title(run.options()),
                machine(run.machine()) + ", " + Numbers.fixed(run.took().toMillis() / 1e3, 0) + " s");
        run.sides().forEach(side -> report.section("Settings: " + side.name(), "", Table.facts(side.settings())));
        return report.section("Results", UNITS, results(run))
                .section(
                        "Ratios",
                        "DSFM is ahead where a latency ratio is below 1 or a results/s ratio is above 1.",
                        ratios(run))
                .section("Notes", run.options().durability() == Durability.RELAXED ? RELAXED : "", notes(run));
    }

    /** Describes in one line what was measured. Entry limits appear only if they differ from the defaults. */
    static String title(BenchOptions options) {
        Subject subject = options.subject();
        EntryBounds bounds = subject.entries();
        EntryBounds defaults = EntryBounds.DEFAULT;
        return subject.application() + ", "
                + (subject.payloadBytes() == Subject.OWN_SIZES
                        ? "natural input sizes"
                        : subject.payloadBytes() + " bytes")
                + ", " + Numbers.count(subject.clients(), "client") + ", "
                + Numbers.count(subject.instances(), "instance")
                + " on each of " + Numbers.count(subject.nodes(), "node")
                + (bounds.inFlight() == defaults.inFlight() ? "" : ", entries in flight " + bounds.inFlight())
                + (bounds.inputs() == defaults.inputs() ? "" : ", inputs per entry " + bounds.inputs())
                + (bounds.sizeBytes() == defaults.sizeBytes() ? "" : ", entry " + SizeText.format(bounds.sizeBytes()))
                + ", " + label(subject.release()) + ", " + options.durability().label();
    }

    static String machine(Map<String, String> facts) {
        return facts.entrySet().stream()
                .map(fact -> fact.getKey() + " " + fact.getValue())
                .collect(Collectors.joining(", "));
    }

    /** One row per load and side, with all rounds merged. */
    static Table results(BenchReport run) {
        record Row(Load load, String side, List<Round> rounds, Round all) {}
        List<Row> rows = new ArrayList<>();
        for (Column column : run.columns()) {
            for (BenchReport.Side side : run.sides()) {
                List<Round> rounds = run.rounds(side, column);
                if (!rounds.isEmpty()) {
                    rows.add(new Row(column.load(), side.name(), rounds, Column.together(rounds)));
                }
            }
        }
        return new Columns<Row>()
                .add("load", row -> row.load().title())
                .add("side", Row::side)
                .add(">p50", row -> latency(row.all(), 50))
                .add(">p90", row -> latency(row.all(), 90))
                .add(">p99", row -> latency(row.all(), 99))
                .add(">p99.9", row -> latency(row.all(), 99.9))
                .add(">p99.99", row -> latency(row.all(), 99.99))
                .add(">max", row -> latency(row.all(), 100))
                .add(">results/s", row -> Numbers.fixed(row.all().measurement().perSecond(), 0))
                .add(">CPU s/M", row -> Numbers.fixed(row.all().cpuMicrosPerAnswer(), 0))
                .add(">cores", row -> Numbers.fixed(row.all().cores(), 2))
                .add(">alloc B", row -> Numbers.fixed(row.all().leaderBytesPerAnswer(), 0))
                .add(">load avg", row -> Numbers.fixed(row.all().usage().loadAverage(), 1))
                .add("", row -> problems(row.load(), row.rounds()))
                .table(rows);
    }

    private static Text problems(Load load, List<Round> rounds) {
        Measurement all = Column.together(rounds).measurement();
        List<String> problems = new ArrayList<>();
        if (load instanceof Load.Open && !Column.isSustained(rounds)) {
            problems.add("NOT SUSTAINED: sent " + all.sent() + " of " + all.due());
        }
        if (all.failed() + all.unanswered() > 0) {
            problems.add("FAILED: " + all.failed() + ", unanswered: " + all.unanswered());
        }
        return Tone.BAD.of(String.join("; ", problems));
    }

    /** One row per load that both sides ran. */
    static Table ratios(BenchReport run) {
        Table table = new Table("group/plain", ">p50 (range)", ">p99", ">results/s (range)", ">pairs of rounds");
        for (Column column : run.columns()) {
            if (!column.group().isEmpty() && !column.plain().isEmpty()) {
                table.row(
                        column.load().title(),
                        range(column.latencyRatio()),
                        Numbers.fixed(column.tailRatio(), 2),
                        range(column.throughputRatio()),
                        column.latencyRatio().values().size());
            }
        }
        return table;
    }

    private static String range(Spread ratio) {
        return Numbers.fixed(ratio.median(), 2) + " (" + Numbers.fixed(ratio.least(), 2) + " to "
                + Numbers.fixed(ratio.most(), 2) + ")";
    }

    /** For each side: the result check, the state of its servers, its saturation rate and its failover times. */
    static Block notes(BenchReport run) {
        Schedule schedule = run.options().schedule();
        List<String> notes = new ArrayList<>();
        for (BenchReport.Side side : run.sides()) {
            String prefix = side.name() + ": ";
            notes.add(prefix + side.verdict());
            side.state().forEach((name, value) -> notes.add(prefix + name + ": " + value));
            if (schedule.toSaturation()) {
                OptionalInt rate = run.highestSustainedRate(side);
                notes.add(prefix + "highest rate sustained: "
                        + (rate.isPresent() ? rate.getAsInt() + " per second" : "none of those tried"));
            }
            List<Duration> sorted = side.failovers().stream().sorted().toList();
            if (!sorted.isEmpty()) {
                notes.add(prefix + Numbers.count(sorted.size(), "leader kill") + " at " + schedule.killRate()
                        + " per second, failover median "
                        + sorted.get((sorted.size() - 1) / 2).toMillis() + " ms, max "
                        + sorted.get(sorted.size() - 1).toMillis() + " ms");
            }
        }
        return Block.Items.of(Tone.PLAIN, notes);
    }

    /** One row per run and load. The last column has the parameters that differ between the runs. */
    static Table summary(List<BenchReport> runs) {
        List<Dimension> varied = Arrays.stream(Dimension.values())
                .filter(dimension -> runs.stream()
                                .map(run -> dimension.of(run.options().subject()))
                                .distinct()
                                .count()
                        > 1)
                .toList();
        Table table = new Table(
                "RELEASE",
                "DISK",
                "PLAIN",
                "LOAD",
                ">GROUP p50",
                ">p99",
                ">RESULTS/s",
                ">PLAIN p50",
                ">RESULTS/s",
                ">p50 x",
                ">p99 x",
                "");
        for (BenchReport run : runs) {
            BenchOptions options = run.options();
            String parameters = varied.stream()
                    .map(dimension -> dimension.title() + " " + dimension.of(options.subject()))
                    .collect(Collectors.joining("  "));
            for (Column column : run.columns()) {
                Round group = Column.together(column.group());
                Round plain = Column.together(column.plain());
                table.row(
                        label(options.subject().release()),
                        options.durability().label(),
                        options.baseline().isMeasured()
                                ? label(options.baseline().settings())
                                : "-",
                        column.load().title(),
                        latency(group, 50),
                        latency(group, 99),
                        Numbers.fixed(group.measurement().perSecond(), 0),
                        latency(plain, 50),
                        Numbers.fixed(plain.measurement().perSecond(), 0),
                        Numbers.fixed(column.latencyRatio().median(), 2),
                        Numbers.fixed(column.tailRatio(), 2),
                        parameters);
            }
        }
        return table;
    }

    /** A latency percentile in milliseconds, or NaN if the round has no results. */
    static double millis(Round round, double percentile) {
        Histogram latencies = round.measurement().latencies();
        return latencies.getTotalCount() == 0 ? Double.NaN : latencies.getValueAtPercentile(percentile) / 1e6;
    }

    private static String latency(Round round, double percentile) {
        double millis = millis(round, percentile);
        return Numbers.fixed(millis, millis < 100 ? 2 : 0);
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
