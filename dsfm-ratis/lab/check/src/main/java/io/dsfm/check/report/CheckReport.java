package io.dsfm.check.report;

import io.dsfm.check.judge.Finding;
import io.dsfm.check.judge.Verdict;
import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.CallText;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The report of a check. */
public final class CheckReport {

    private final Verdict verdict;
    private final long seed;
    private final String repeatCommand;
    private final CallText text;

    public CheckReport(Verdict verdict, long seed, String repeatCommand) {
        this.verdict = verdict;
        this.seed = seed;
        this.repeatCommand = repeatCommand;
        this.text = new CallText(verdict.application());
    }

    /** Writes the page and the list of calls, and returns the page's path. */
    public Path writeFiles(Path directory) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("calls.txt"))) {
            for (Call call : verdict.observed().calls()) {
                out.write(line(call, text) + "\n");
            }
        }
        return Files.writeString(directory.resolve("timeline.html"), new VerdictPage(this, verdict, text).html());
    }

    /** Returns the text for a terminal. It ends with the verdict, so that this is on the screen. */
    public String text(Path page) {
        StringBuilder out = new StringBuilder("\n").append(methods().text()).append('\n');
        verdict.warnings()
                .forEach(warning ->
                        out.append("warning: ").append(printable(warning)).append('\n'));
        if (!verdict.warnings().isEmpty()) {
            out.append('\n');
        }
        out.append(verdict.kind()).append(": ").append(summary()).append('\n');
        Table facts = details().row("timeline", page);
        facts.text().lines().forEach(line -> out.append("  ").append(line).append('\n'));
        return out.toString().stripTrailing();
    }

    String summary() {
        Observations observed = verdict.observed();
        return switch (verdict.kind()) {
            case FAILED -> printable(verdict.findings().get(0).summary());
            case INCONCLUSIVE -> "no input succeeded, so the state never changed and little was checked";
            case PASSED ->
                Numbers.count(observed.calls().size(), "call") + " under "
                        + Numbers.count(observed.faults().size(), "fault")
                        + " agree with a replay of the log, and so do all "
                        + observed.instances().size() + " instances" + warningCount();
        };
    }

    private String warningCount() {
        return verdict.warnings().isEmpty()
                ? ""
                : "; but see " + Numbers.count(verdict.warnings().size(), "warning");
    }

    /** Returns the facts below the verdict. */
    Table details() {
        Table table = new Table("", "");
        if (verdict.kind() == Verdict.Kind.FAILED) {
            addFinding(verdict.findings().get(0), table);
            verdict.findings().stream().skip(1).forEach(other -> table.row("also", printable(other.summary())));
        } else {
            table.row("invariants", verdict.application().invariantNames())
                    .row("timers fired", Numbers.count(verdict.methods().timersFired()))
                    .row("snapshot transfer", transfer());
        }
        return table.row("seed", seed).row("to repeat the faults", repeatCommand);
    }

    private String transfer() {
        Observations.Transfer transfer = verdict.observed().transfer();
        return transfer == null
                ? "not tested; add snapshot to --faults"
                : transfer.receiver() + " lost its data, and installed the leader's snapshot of index "
                        + transfer.index().orElseThrow();
    }

    private void addFinding(Finding finding, Table table) {
        Finding.Culprit culprit = finding.culprit();
        if (culprit != null) {
            table.row("first wrong call", culprit.text())
                    .row("method", culprit.method())
                    .row("when", when(culprit));
        }
        finding.evidence().forEach(evidence -> table.row(evidence.label(), printable(evidence.value())));
        table.row("likely mistake", finding.mistake().description());
        if (!finding.mistake().advice().isEmpty()) {
            table.row("what to do", finding.mistake().advice());
        }
    }

    private String when(Finding.Culprit culprit) {
        List<String> parts = new ArrayList<>();
        Call call = culprit.sent();
        if (call != null) {
            parts.add("call " + call.number() + " of the run, at " + seconds(call.startNanos()));
        }
        if (culprit.sequence() > 0) {
            parts.add("sequence " + culprit.sequence());
        }
        if (call != null) {
            verdict.observed().faults().stream()
                    .filter(fault -> fault.fromNanos() <= call.endNanos() && call.startNanos() <= fault.toNanos())
                    .forEach(fault -> parts.add("during: " + fault.description()));
        }
        return String.join("; ", parts);
    }

    Table methods() {
        boolean knowsRejections = verdict.methods().knowsRejections();
        Table table = new Table(
                "method", knowsRejections ? ">succeeded" : ">replied", ">rejected", ">no reply", "most often");
        verdict.methods()
                .rows()
                .forEach((method, row) -> table.row(
                        method,
                        Numbers.count(row.succeeded()),
                        knowsRejections ? Numbers.count(row.rejected()) : "?",
                        Numbers.count(row.unanswered()),
                        row.commonReason()));
        return table;
    }

    static String line(Call call, CallText text) {
        String sequence = call.sequence() > 0 ? ", sequence " + call.sequence() : "";
        String caller =
                call.request().caller().isEmpty() ? "" : " as " + call.request().caller();
        return "call " + call.number() + ", client " + (call.client() + 1) + caller + ", " + seconds(call.startNanos())
                + " to " + seconds(call.endNanos()) + sequence + ": "
                + text.call(call.request().bytes(), call.isQuery())
                + " -> " + text.ending(call);
    }

    static String seconds(long nanos) {
        return Numbers.fixed(nanos / 1e9, 3) + " s";
    }

    /** An exception's message may have line breaks, or a terminal's control characters. */
    private static String printable(String line) {
        return OutputText.line(() -> line);
    }
}
