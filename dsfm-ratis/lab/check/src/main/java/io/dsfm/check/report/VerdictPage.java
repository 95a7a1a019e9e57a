package io.dsfm.check.report;

import io.dsfm.check.judge.Finding;
import io.dsfm.check.judge.Verdict;
import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text;
import io.dsfm.ratis.harness.report.Timeline;
import io.dsfm.ratis.harness.report.TimelinePage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The page of a check: the verdict, a plot of the whole run, and the single calls around the first wrong one and around each
 * fault. All calls would make the page too slow, so they are in a text file.
 */
record VerdictPage(CheckReport report, Verdict verdict, CallText text) {

    private static final int CALLS_BEFORE_CULPRIT = 15;
    private static final int CALLS_AFTER_CULPRIT = 10;

    /** More dots than this make a browser slow. Slow calls and those without a reply are always drawn. */
    private static final int QUICK_DOTS_MAX = 4_000;

    private static final double QUICK_MILLIS = 50;
    private static final double MIN_MILLIS = 0.1;
    private static final String GREEN = "#4e9a06";
    private static final String RED = "#c0262d";

    String html() {
        boolean hasPassed = verdict.kind() == Verdict.Kind.PASSED;
        Report page = new Report("Check of " + verdict.application().describe(), "")
                .verdict(hasPassed, verdict.kind().name())
                .section("Verdict", "", Text.verdict(hasPassed, report.summary()), report.details())
                .section("Warnings", "", Block.Items.of(Text.Tone.PLAIN, verdict.warnings()))
                .section("", "", overview());
        TimelinePage<Call> timeline = timeline();
        culprit().ifPresent(call -> {
            int index = call.number() - 1;
            timeline.addExcerpt(
                    page,
                    "Around the first wrong call, which is outlined",
                    index - CALLS_BEFORE_CULPRIT,
                    index + CALLS_AFTER_CULPRIT);
        });
        page.section(Report.Layout.HALF, "Methods", "", report.methods())
                .section(Report.Layout.HALF, "Faults", "", faults());
        timeline.addFaults(page);
        return page.section("Files", "", files()).html();
    }

    private Optional<Call> culprit() {
        return verdict.findings().stream().findFirst().map(Finding::culprit).map(Finding.Culprit::sent);
    }

    /** Returns the first wrong call, and those that its evidence mentions. */
    private List<Call> marked() {
        Stream<Call> mentioned = verdict.findings().stream()
                .limit(1)
                .flatMap(finding -> finding.evidence().stream())
                .flatMap(evidence -> Stream.ofNullable(evidence.call()));
        return Stream.concat(culprit().stream(), mentioned).toList();
    }

    private TimelinePage<Call> timeline() {
        List<Call> marked = marked();
        List<Timeline.Band> faults = verdict.observed().faults().stream()
                .map(fault -> new Timeline.Band(fault.kind(), fault.description(), fault.fromNanos(), fault.toNanos()))
                .toList();
        return new TimelinePage<>(
                verdict.observed().columns(),
                verdict.observed().calls(),
                faults,
                Call::startNanos,
                marked::contains,
                call -> box(call, marked.contains(call)));
    }

    private Timeline.Box box(Call call, boolean isMarked) {
        return new Timeline.Box(
                "call" + call.number(),
                call.client(),
                call.startNanos(),
                call.endNanos(),
                end(call),
                text.call(call.request().bytes(), call.isQuery()) + " -> " + text.ending(call),
                CheckReport.line(call, text),
                isMarked);
    }

    private Timeline.End end(Call call) {
        if (call.reply().isPresent()) {
            return verdict.methods().isRejected(call) ? Timeline.End.REJECTED : Timeline.End.OK;
        }
        return call.ending() instanceof Call.Refused ? Timeline.End.FAIL : Timeline.End.INFO;
    }

    /** One dot per call at the time when it was sent, with the faults shaded. */
    private Plot overview() {
        List<Call> calls = verdict.observed().calls();
        Series inputs = new Series("input", GREEN, Series.Shape.DOTS);
        Series queries = new Series("query", Series.BLUE, Series.Shape.DOTS);
        Series unanswered = new Series("no reply", Series.ORANGE, Series.Shape.DOTS);
        int stride = 1 + calls.size() / QUICK_DOTS_MAX;
        for (Call call : calls) {
            if (call.reply().isEmpty()) {
                unanswered.add(call.startNanos() / 1e9, millis(call));
            } else if (millis(call) > QUICK_MILLIS || call.number() % stride == 0) {
                (call.isQuery() ? queries : inputs).add(call.startNanos() / 1e9, millis(call));
            }
        }
        List<Series> series = new ArrayList<>(List.of(inputs, queries, unanswered));
        culprit()
                .ifPresent(call -> series.add(new Series("first wrong call", RED, Series.Shape.MARKS)
                        .add(call.startNanos() / 1e9, millis(call))));
        List<Plot.Marker> faults = verdict.observed().faults().stream()
                .map(fault -> new Plot.Marker(
                        fault.fromNanos() / 1e9, fault.toNanos() / 1e9, fault.kind(), fault.description()))
                .toList();
        double seconds = calls.stream().mapToLong(Call::endNanos).max().orElse(0) / 1e9;
        Axis latency = Axis.logarithmic("latency (ms)", Series.ys(series));
        return new Plot("Calls and faults", Axis.seconds(Math.ceil(seconds)), latency, series, faults, true);
    }

    private static double millis(Call call) {
        return Math.max(MIN_MILLIS, (call.endNanos() - call.startNanos()) / 1e6);
    }

    private Table faults() {
        Table table = new Table(">from", ">until", "fault");
        for (Observations.InjectedFault fault : verdict.observed().faults()) {
            table.row(
                    CheckReport.seconds(fault.fromNanos()), CheckReport.seconds(fault.toNanos()), fault.description());
        }
        return table;
    }

    private Block files() {
        List<Text> links = new ArrayList<>();
        links.add(Text.link("calls.txt: every call and its reply", "calls.txt"));
        links.add(Text.link("check.log: the faults, and what the application printed in the replays", "check.log"));
        for (Path data : verdict.observed().dataDirectories()) {
            String log = data.getName(data.getNameCount() - 2) + "/node.log";
            links.add(Text.link(log, log));
        }
        return new Block.Items(links);
    }
}
