package io.dsfm.maelstrom.report;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Report.Layout;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text;
import io.dsfm.ratis.harness.report.Text.Tone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The report files of one run: {@code history.edn}, {@code latency.svg}, {@code availability.svg}, {@code timeline.html}, and
 * {@code report.html}, which summarizes the run and links to the other files.
 *
 * @param faults the number of injected faults, by kind
 * @param clients the number of concurrent clients
 */
public record RunReport(
        String title,
        String verdict,
        boolean isExpected,
        Map<String, String> settings,
        Map<String, Integer> faults,
        List<String> findings,
        int clients,
        List<HistoryEvent> history) {

    public void write(Path directory) throws IOException {
        Plot latency = Plots.latency(history);
        Plot availability = Plots.availability(history);
        HistoryEdn.write(directory.resolve("history.edn"), history);
        Files.writeString(directory.resolve("latency.svg"), latency.svg());
        Files.writeString(directory.resolve("availability.svg"), availability.svg());
        Files.writeString(
                directory.resolve("timeline.html"), HistoryView.page(history, findings, Math.max(1, clients)));
        Report page = new Report(title, "")
                .verdict(isExpected, isExpected ? "✓ as expected" : "✗ not as expected")
                .section("Verdict", "", Text.verdict(isExpected, verdict), Block.Items.of(Tone.PLAIN, findings))
                .section("Settings", "", Table.facts(settings))
                .section(Layout.HALF, "Operations", "", operations())
                .section(Layout.HALF, "Faults", "", faults.isEmpty() ? Tone.QUIET.of("none") : Table.facts(faults))
                .section("", "", latency, availability)
                .section("Files", "", links(directory));
        Files.writeString(directory.resolve("report.html"), page.html());
    }

    private Table operations() {
        Table table = new Table("function", ">invoke", ">ok", ">fail", ">info");
        history.stream()
                .filter(event -> event.process() != HistoryEvent.NEMESIS)
                .collect(Collectors.groupingBy(
                        HistoryEvent::function,
                        TreeMap::new,
                        Collectors.groupingBy(HistoryEvent::type, Collectors.counting())))
                .forEach((function, counts) -> table.row(
                        function,
                        counts.getOrDefault(HistoryEvent.Type.INVOKE, 0L),
                        counts.getOrDefault(HistoryEvent.Type.OK, 0L),
                        counts.getOrDefault(HistoryEvent.Type.FAIL, 0L),
                        counts.getOrDefault(HistoryEvent.Type.INFO, 0L)));
        return table;
    }

    private static Block links(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return new Block.Items(files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .map(name -> Text.link(name, name))
                    .toList());
        }
    }

    /** A run in the index. The path of its directory is relative to the page. */
    public record Entry(String path, String title, String verdict, boolean isExpected) {}

    public static void writeIndex(Path file, List<Entry> runs) throws IOException {
        Table table = new Table("run", "verdict");
        runs.forEach(run -> table.row(
                Text.link(run.title(), run.path() + "/report.html"), Text.verdict(run.isExpected(), run.verdict())));
        long unexpected = runs.stream().filter(run -> !run.isExpected()).count();
        String title = Numbers.count(runs.size(), "run") + ", " + unexpected + " not as expected";
        Files.writeString(file, new Report(title, "").section("", "", table).html());
    }
}
