package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.report.RunReport;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports the results of runs, on the terminal and as pages in the store. */
final class RunReports {

    private RunReports() {}

    /** What a run has tested: its effective faults and leader changes. It accompanies every verdict. */
    static String coverage(RunResult result) {
        return "effective faults: " + faultsText(List.of(result)) + "; "
                + result.elections().summary();
    }

    /** Prints the end of a single run. */
    static void printSummary(PrintStream out, RunResult result) {
        out.println(result.verdict() + ": " + result.operations() + " operations, ok=" + result.okCounts() + ", faults="
                + result.faults() + ", directory=" + result.directory());
        out.println("      " + coverage(result));
        out.println("      " + availability(result));
        out.println("      picture: " + result.directory().resolve("report.html"));
        if (!result.isExpected()) {
            printFailure(out, result);
        }
    }

    private static String availability(RunResult result) {
        return "answered: " + 100L * result.answered() / Math.max(1, result.operations()) + "% of "
                + result.operations() + " operations; longest outage with a quorum: "
                + Numbers.fixed(result.outage().seconds(), 1) + " s";
    }

    /** Prints the verdict, the run's directory, and the command that repeats the run. */
    static void printFailure(PrintStream out, RunResult result) {
        out.println("      " + result.verdict() + ": " + result.explanation());
        out.println("      directory: " + result.directory());
        out.println("      repeat: " + result.repeatCommand());
    }

    /** One row per workload and release level, followed by the number of faults of each kind and of failovers. */
    static String table(List<RunResult> results) {
        Table table = new Table(
                "workload", "release", ">runs", ">ops", ">ok", ">valid", ">refuted, as documented", ">FAILED");
        results.stream()
                .collect(Collectors.groupingBy(
                        run -> run.options().workload() + " " + run.options().release(),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .forEach(runs -> row(
                        table,
                        runs.get(0).options().workload(),
                        runs.get(0).options().release(),
                        runs));
        row(table, "all", "", results);
        long withFailover =
                results.stream().filter(run -> run.elections().failovers() > 0).count();
        return table.text() + "faults: " + faultsText(results) + "\ntests with a failover: " + withFailover + " of "
                + results.size() + "\n";
    }

    private static String faultsText(List<RunResult> runs) {
        Map<String, Integer> counts = faults(runs);
        int lostMessages = Math.toIntExact(
                runs.stream().mapToLong(run -> run.messages().lost()).sum());
        if (lostMessages > 0) {
            counts.put("lost-messages", lostMessages);
        }
        List<String> parts = new ArrayList<>();
        counts.forEach((kind, count) -> parts.add(kind + "=" + count));
        VariantFaults variants =
                runs.stream().map(RunResult::variantFaults).reduce(VariantFaults.NONE, VariantFaults::plus);
        if (!variants.equals(VariantFaults.NONE)) {
            parts.add(variants.summary());
        }
        return parts.isEmpty() ? "none" : String.join(" ", parts);
    }

    private static void row(Table table, String workload, String release, List<RunResult> runs) {
        table.row(
                workload,
                release,
                runs.size(),
                runs.stream().mapToInt(RunResult::operations).sum(),
                runs.stream().flatMap(run -> run.okCounts().values().stream()).reduce(0, Integer::sum),
                runs.stream()
                        .filter(run -> run.outcome() == RunResult.Outcome.VALID)
                        .count(),
                runs.stream().filter(RunResult::isRefutedAsDocumented).count(),
                runs.stream().filter(run -> !run.isExpected()).count());
    }

    private static Map<String, Integer> faults(List<RunResult> runs) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        runs.stream()
                .flatMap(run -> run.faults().entrySet().stream())
                .sorted(Map.Entry.<FaultKind, Integer>comparingByKey())
                .forEach(fault -> counts.merge(fault.getKey().label(), fault.getValue(), Integer::sum));
        return counts;
    }

    static void writePage(RunResult result, List<String> findings, List<HistoryEvent> history) throws IOException {
        RunOptions options = result.options();
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("seed", Long.toString(options.seed()));
        settings.put("clients", Integer.toString(options.concurrency()));
        settings.put("operations per second", Numbers.plain(options.ratePerSecond()));
        settings.put("seconds", Numbers.plain(options.timeLimit().toMillis() / 1e3));
        settings.put("messages", result.messages().toString());
        settings.put("coverage", coverage(result));
        settings.put("processes killed", Integer.toString(result.killed()));
        settings.put(
                "longest outage with a quorum",
                Numbers.fixed(result.outage().seconds(), 1) + " s, after: "
                        + result.outage().after());
        settings.put("repeat with", result.repeatCommand());
        String verdict = result.verdict() + (result.explanation().isEmpty() ? "" : ": " + result.explanation());
        new RunReport(
                        options.summary(),
                        verdict,
                        result.isExpected(),
                        settings,
                        faults(List.of(result)),
                        findings,
                        options.concurrency(),
                        history)
                .write(result.directory());
    }

    /** Writes the store's {@code index.html}. Called after every run, so that an aborted series has an index too. */
    static void writeIndex(Path store, List<RunResult> results) throws IOException {
        List<RunReport.Entry> runs = new ArrayList<>();
        for (RunResult result : results) {
            String path = store.relativize(result.directory()).toString();
            String summary = result.options().summary() + "; " + coverage(result);
            runs.add(new RunReport.Entry(path, summary, result.verdict(), result.isExpected()));
        }
        RunReport.writeIndex(store.resolve("index.html"), runs);
    }
}
