package io.dsfm.ratis.variants;

import io.dsfm.ratis.harness.process.GcLogs;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The program behind {@code run.sh}. */
@Command(
        name = "run.sh",
        description = "Compares two racing instances with each alone. The summary includes earlier runs with the same"
                + " options and JDK, so delete target/results.jsonl after you change DSFM.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
public final class VariantRace implements Callable<Integer> {

    @Spec
    CommandSpec spec;

    @Option(
            names = "--setups",
            paramLabel = "REGEX",
            defaultValue = ".",
            description = "Selects setups by their titles, such as 'g1 a.b'.")
    Pattern selection;

    @Option(names = "--rounds", defaultValue = "2", description = "Runs of each setup; 0 prints only the summary.")
    int rounds;

    @Option(names = "--rate", defaultValue = "2000", description = "Requests per second.")
    int perSecond;

    @Option(names = "--warm-up", defaultValue = "5", description = "Seconds of load before each measurement.")
    int warmUpSeconds;

    @Option(names = "--seconds", defaultValue = "20", description = "Seconds per measurement.")
    int seconds;

    @Option(
            names = "--node-gc",
            defaultValue = "zgc",
            description = "The node's own collector: zgc, or g1 as in dsfm node.")
    NodeCollector nodeCollector;

    private VariantRace() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new VariantRace())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    /** An empty directory, which {@code run.sh} creates and deletes. */
    static Path scratchDirectory() {
        return Path.of(System.getProperty("dsfm.bench.scratch", ""));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireAtLeast("--rounds", rounds, 0);
        requireAtLeast("--rate", perSecond, 1);
        requireAtLeast("--warm-up", warmUpSeconds, 1);
        requireAtLeast("--seconds", seconds, 1);
        List<Setup> setups = selectedSetups();
        Conditions conditions = new Conditions(
                perSecond,
                warmUpSeconds,
                seconds,
                nodeCollector,
                Runtime.version().toString());
        Path output = Files.createDirectories(Path.of(System.getProperty("dsfm.bench.output")));
        Results results = new Results(output.resolve("results.jsonl"), conditions);

        PrintWriter out = spec.commandLine().getOut();
        for (int round = 1; round <= rounds; round++) {
            for (Setup setup : setups) {
                out.printf("round %d of %d: %s%n", round, rounds, setup.title());
                results.add(measure(setup, results.of(setup).size(), conditions, output));
            }
        }

        Summary summary = new Summary(results);
        out.printf(
                "%nmilliseconds, at %,d requests per second for %d s, with the node on %s%n",
                perSecond, seconds, nodeCollector);
        out.printf("%s%n%s", summary.runs().text(), summary.ratios().text());
        Plot plot = summary.plot();
        if (!plot.isEmpty()) {
            out.printf("%nplot: %s%n", Files.writeString(output.resolve("race.svg"), plot.svg()));
        }
        return 0;
    }

    private void requireAtLeast(String option, int value, int min) {
        if (value < min) {
            throw new ParameterException(
                    spec.commandLine(), option + " is " + value + "; accepted: " + min + " or more");
        }
    }

    private List<Setup> selectedSetups() {
        List<Setup> all = Stream.of(Scenario.values())
                .flatMap(scenario -> scenario.setups().stream())
                .toList();
        List<Setup> selected = all.stream()
                .filter(setup -> selection.matcher(setup.title()).find())
                .toList();
        if (selected.isEmpty()) {
            List<String> titles = all.stream().map(Setup::title).toList();
            throw new ParameterException(spec.commandLine(), "--setups matches none of " + titles);
        }
        return selected;
    }

    /** Runs a setup on a new node. Its garbage collection logs replace those of the setup's previous run. */
    private static Run measure(Setup setup, int round, Conditions conditions, Path output)
            throws IOException, InterruptedException {
        Path logs = output.resolve("logs").resolve(setup.title().replace(' ', '-'));
        FileTree.delete(logs);
        GcLogs gcLogs = new GcLogs(Files.createDirectories(logs));
        Path directory = Files.createTempDirectory(scratchDirectory(), "group");
        try (RaceNode node = new RaceNode(setup, conditions, round, directory, gcLogs)) {
            return node.run();
        }
    }
}
