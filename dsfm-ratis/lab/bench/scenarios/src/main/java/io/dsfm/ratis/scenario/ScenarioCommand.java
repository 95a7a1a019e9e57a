package io.dsfm.ratis.scenario;

import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.report.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A scenario as a command: checks its numeric options, and gives it a recorder and the directories of {@code launch.sh}. */
public abstract class ScenarioCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    /** Runs a scenario, or a command that has scenarios as subcommands, and exits with its code. */
    public static void execute(Object command, String[] arguments) {
        System.exit(new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    /** An empty directory, which is deleted after the run. */
    public static Path scratchDirectory() {
        return Path.of(System.getProperty("dsfm.bench.scratch", ""));
    }

    /** The directory for the files that outlast the run. */
    protected static Path outputDirectory() {
        return Path.of(System.getProperty("dsfm.bench.output"));
    }

    private static Path resultsFile() {
        return outputDirectory().resolve("results.jsonl");
    }

    /** Measures, and prints the tables. Throws if the run is invalid. */
    protected abstract void run(Recorder recorder) throws Exception;

    /** The lowest value that a numeric option accepts. */
    protected int minimum(String option) {
        return 1;
    }

    /** What tells comparable runs apart from the others in the results file. */
    protected String conditions() {
        return String.join(" ", spec.commandLine().getParseResult().originalArgs());
    }

    /** The turns of this run, and of earlier runs under the same conditions. */
    protected final Results comparableResults() throws IOException {
        return Results.read(resultsFile()).where("conditions", conditions());
    }

    @Override
    public final Integer call() throws Exception {
        spec.options().forEach(this::requireMinimum);
        run(new Recorder(resultsFile(), Map.of("conditions", conditions()), out()::println));
        return 0;
    }

    private void requireMinimum(OptionSpec option) {
        int minimum = minimum(option.longestName());
        Object value = option.getValue();
        for (Object each : value instanceof List<?> list ? list : Collections.singleton(value)) {
            if (each instanceof Integer number && number < minimum) {
                throw usageError(option.longestName() + " is " + number + "; accepted: " + minimum + " or more");
            }
        }
    }

    protected final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final void print(String title, Table table) {
        if (!table.isEmpty()) {
            out().printf("%n## %s%n%n%s", title, table.text());
        }
    }
}
