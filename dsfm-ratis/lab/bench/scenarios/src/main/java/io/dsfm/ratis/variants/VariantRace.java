package io.dsfm.ratis.variants;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.harness.process.GcLogs;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.scenario.ScenarioCommand;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code run.sh}. */
@Command(
        name = "run.sh",
        description = "Compares two racing instances with each alone. The summary includes earlier runs with the same"
                + " options and JDK, so delete scenarios/target/results after you change DSFM.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
public final class VariantRace extends ScenarioCommand {

    /** The first JDK whose AOT cache has method profiles. */
    private static final int AOT_SINCE = 25;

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
            defaultValue = "g1",
            description = "The node's own collector: g1 as in dsfm node, or zgc.")
    NodeCollector nodeCollector;

    private VariantRace() {}

    public static void main(String[] arguments) {
        execute(new VariantRace(), arguments);
    }

    @Override
    protected int minimum(String option) {
        return option.equals("--rounds") ? 0 : 1;
    }

    @Override
    protected String conditions() {
        return raceConditions().toString();
    }

    private Conditions raceConditions() {
        return new Conditions(
                perSecond,
                warmUpSeconds,
                seconds,
                nodeCollector,
                Runtime.version().toString());
    }

    @Override
    protected void run(Recorder recorder) throws Exception {
        List<Setup> setups = selectedSetups();
        if (rounds > 0 && setups.stream().anyMatch(setup -> setup.scenario() == Scenario.COLD)) {
            trainAotCache();
        }
        List<Experiment> experiments = setups.stream()
                .map(setup -> new Experiment(setup.title(), "race", () -> measure(setup)))
                .toList();
        Rounds.of(rounds).record(experiments, recorder);

        Summary summary = new Summary(comparableResults());
        print(
                "Milliseconds, at " + perSecond + " requests per second for " + seconds
                        + " s (cold: the first 5 s), with the node on " + nodeCollector,
                summary.waits());
        print("Garbage collection pauses (milliseconds)", summary.pauses());
        print("All rounds together", summary.ratios());
        Plot plot = summary.plot();
        if (!plot.isEmpty()) {
            out().printf("%nplot: %s%n", Files.writeString(outputDirectory().resolve("race.svg"), plot.svg()));
        }
    }

    private List<Setup> selectedSetups() {
        List<Setup> all = Stream.of(Scenario.values())
                .filter(scenario ->
                        scenario != Scenario.COLD || Runtime.version().feature() >= AOT_SINCE)
                .flatMap(scenario -> scenario.setups().stream())
                .toList();
        List<Setup> selected = all.stream()
                .filter(setup -> selection.matcher(setup.title()).find())
                .toList();
        if (selected.isEmpty()) {
            List<String> titles = all.stream().map(Setup::title).toList();
            throw usageError("--setups matches none of " + titles);
        }
        return selected;
    }

    private void trainAotCache() throws Exception {
        try (RaceNode node = start(Scenario.training())) {
            node.run();
            node.endInstances();
        }
        if (!Files.exists(Scenario.aotCache())) {
            throw new IOException("the training run wrote no AOT cache: file=" + Scenario.aotCache());
        }
    }

    private Figures measure(Setup setup) throws IOException, InterruptedException {
        try (RaceNode node = start(setup)) {
            return node.run();
        }
    }

    /** Starts a new node. Its garbage collection logs replace those of the setup's previous run. */
    private RaceNode start(Setup setup) throws IOException {
        out().println("starting " + setup.title());
        int round = comparableResults().ofSetup(setup.title()).size();
        Path logs = outputDirectory().resolve("logs").resolve(setup.title().replace(' ', '-'));
        FileTree.delete(logs);
        GcLogs gcLogs = new GcLogs(Files.createDirectories(logs));
        Path directory = Files.createTempDirectory(scratchDirectory(), "group");
        return new RaceNode(setup, raceConditions(), round, directory, gcLogs);
    }
}
