package io.dsfm.ratis.recurring;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.recurring.BuggyCounters.Bug;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program behind {@code run.sh}. */
@Command(
        name = "run.sh",
        description = "Measures how long results wait while one variant has a bug in one of 1,000 inputs.",
        mixinStandardHelpOptions = true,
        showDefaultValues = true)
public final class RecurringBug extends ScenarioCommand {

    @Option(names = "--megabytes", defaultValue = "200", description = "The size of the state.")
    int megabytes;

    @Option(names = "--policy", defaultValue = "majority,agree", split = ",", description = "majority, agree or both.")
    List<BuggyGroup.Policy> policies;

    @Option(names = "--rate", defaultValue = "1000", description = "Inputs per second.")
    int perSecond;

    @Option(names = "--rounds", defaultValue = "2", description = "Rounds per policy; each has a turn per bug.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "15", description = "Seconds per turn.")
    int seconds;

    private RecurringBug() {}

    public static void main(String[] arguments) {
        execute(new RecurringBug(), arguments);
    }

    @Override
    protected void run(Recorder recorder) throws Exception {
        for (BuggyGroup.Policy policy : policies) {
            out().printf("%s: starting three nodes, with %d MB per instance%n", policy.text, megabytes);
            try (BuggyGroup group =
                    new BuggyGroup(policy, megabytes, scratchDirectory().resolve(policy.name()))) {
                group.load();
                List<Experiment> turns = Stream.of(Bug.values())
                        .map(bug -> new Experiment(
                                policy.text,
                                title(bug),
                                () -> group.measure(bug, perSecond, Duration.ofSeconds(seconds))))
                        .toList();
                Rounds.of(rounds).record(turns, recorder);
            }
        }
        print(
                "Waits for a result (milliseconds)",
                new Columns<Results>()
                        .add("policy", Results::setup)
                        .add("bug", Results::measurement)
                        .add(">p50", turns -> turns.millis(Figures.P50).text())
                        .add(">p99", turns -> turns.millis(Figures.P99).text())
                        .add(">longest", turns -> turns.millis(Figures.MAX).text())
                        .table(recorder.results().groupBy(Results.SETUP, Results.MEASUREMENT)));
    }

    private static String title(Bug bug) {
        return bug.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
