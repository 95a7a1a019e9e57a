package io.dsfm.ratis.ondisk;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code on-disk/run.sh}. A small and a large group take turns at each trial. */
@Command(
        name = "run.sh",
        description = "Measures restarts and rollbacks of the rocksdb sample, with a small and a large state.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
public final class OnDiskBench extends ScenarioCommand {

    private static final String SMALL = "small";
    private static final String LARGE = "large";

    @Option(names = "--small", defaultValue = "20", description = "The small state, in MB.")
    int smallMegabytes;

    @Option(names = "--large", defaultValue = "2000", description = "The large state, in MB.")
    int largeMegabytes;

    @Option(names = "--rounds", defaultValue = "3", description = "Turns per trial and size. 0 only loads the data.")
    int rounds;

    public static void main(String[] arguments) {
        execute(new OnDiskBench(), arguments);
    }

    @Override
    protected int minimum(String option) {
        return option.equals("--rounds") ? 0 : 1;
    }

    @Override
    protected void run(Recorder recorder) throws Exception {
        try (StoreGroup smallGroup = new StoreGroup(scratchDirectory(), SMALL + "-" + smallMegabytes)) {
            StoreTrials small = prepare(smallGroup, smallMegabytes);
            try (StoreGroup largeGroup = new StoreGroup(scratchDirectory(), LARGE + "-" + largeMegabytes)) {
                StoreTrials large = prepare(largeGroup, largeMegabytes);
                List<Experiment> experiments = List.of(
                        new Experiment(SMALL, "restart", () -> small.restart(false)),
                        new Experiment(LARGE, "restart", () -> large.restart(false)),
                        new Experiment(SMALL, "restart after kill -9", () -> small.restart(true)),
                        new Experiment(LARGE, "restart after kill -9", () -> large.restart(true)),
                        new Experiment(SMALL, "restart of all nodes", small::restartAll),
                        new Experiment(LARGE, "restart of all nodes", large::restartAll),
                        new Experiment(SMALL, "rollback", small::rollBack),
                        new Experiment(LARGE, "rollback", large::rollBack));
                Rounds.of(rounds).reversing().record(experiments, recorder);
            }
        }
        report(recorder.results());
    }

    private StoreTrials prepare(StoreGroup group, int megabytes) throws Exception {
        out().printf("preparing a group with %,d MB%n", megabytes);
        StoreTrials trials = new StoreTrials(group, megabytes);
        trials.prepare();
        return trials;
    }

    private void report(Results all) {
        Columns<Results> columns = new Columns<Results>()
                .add("trial", Results::measurement)
                .add("state", Results::setup)
                .add(">seconds", turns -> turns.spread(StoreTrials.SECONDS).text())
                .add(">times the small", turns -> timesSmall(turns, all))
                .add(">MB written", turns -> turns.spread(StoreTrials.WRITTEN).text())
                .add(">reopen ms", turns -> turns.spread(StoreTrials.REOPEN).text())
                .add(
                        ">entries replayed",
                        turns -> turns.spread(StoreTrials.REPLAYED).text());
        print("Restarts and rollbacks", columns.table(all.groupBy(Results.MEASUREMENT, Results.SETUP)));
    }

    private static String timesSmall(Results turns, Results all) {
        Results small = all.of(turns.measurement()).ofSetup(SMALL);
        return turns.spread(StoreTrials.SECONDS)
                .dividedBy(small.spread(StoreTrials.SECONDS))
                .text();
    }
}
