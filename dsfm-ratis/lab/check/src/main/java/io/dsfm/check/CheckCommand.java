package io.dsfm.check;

import io.dsfm.check.judge.Verdict;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Calls;
import io.dsfm.check.project.Project;
import io.dsfm.check.report.CheckReport;
import io.dsfm.check.report.ShellWords;
import io.dsfm.check.run.Fault;
import io.dsfm.check.run.Schedule;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.DsfmCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dsfm check}: parses the options, and prints the verdict. */
@Command(
        name = "check",
        description = {
            "Checks your application on three real nodes under faults.",
            "Run it in the project's folder, after 'mvn package' or 'gradle build'. Several clients call the group while nodes are killed, paused and cut off. Every reply must then equal that of a sequential replay of the log, and all variants must agree. A FaultCheck among the test classes supplies the calls and your invariants; a service needs none.",
            "Takes about a minute. Exits with 5 if it finds a fault, and with 1 if it cannot reach a verdict."
        })
final class CheckCommand extends DsfmCommand {

    private static final int SEEDS = 1_000_000_000;

    @Option(
            names = "--jar",
            paramLabel = "FILE",
            description = "The application (default: DSFM_CLASSPATH, or else the jar in target/ or build/libs/).")
    private @Nullable Path jar;

    @Option(names = "--application", paramLabel = "NAME", description = "The application, if the jar has several.")
    private String application = "";

    @Option(
            names = "--variants",
            split = ",",
            paramLabel = "NAME",
            description = "The variants that every node runs (default: all).")
    private List<String> variants = List.of();

    @Option(names = "--class", paramLabel = "NAME", description = "The FaultCheck, if the project has several.")
    private String checkClass = "";

    @Option(
            names = "--test-classpath",
            paramLabel = "PATH",
            description =
                    "The FaultCheck's classes and libraries (default: the tests of the jar's Maven or Gradle build).")
    private String testClassPath = "";

    @Option(
            names = "--calls",
            paramLabel = "FILE",
            description =
                    "Send the lines of this file, again and again, instead of generated calls. A line is an input as for 'dsfm submit', or the word 'query' and a query.")
    private @Nullable Path calls;

    @Option(
            names = "--from",
            paramLabel = "JAR",
            description = "Start with this earlier version, and deploy the application in the middle of the run.")
    private @Nullable Path from;

    @Option(
            names = "--faults",
            split = ",",
            paramLabel = "FAULT",
            description =
                    "Some of partition, isolated-leader, kill, pause, power, power-all and snapshot (default: all).")
    private List<String> faults = List.of();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How often each fault is injected, 1 to " + Schedule.ROUNDS_MAX + " (default: 1).")
    private int rounds = 1;

    @Option(names = "--seed", paramLabel = "N", description = "Repeat the faults of an earlier run (default: random).")
    private @Nullable Long seed;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Where to create the run's folder (default: target/dsfm-check, or dsfm-check without target/).")
    private @Nullable Path directory;

    @Override
    public Integer call() throws Exception {
        ExitGuard guard = ExitGuard.install(err()); // also binds err() before the application's output is diverted
        try {
            ExitCode exitCode = check();
            guard.onFinished(exitCode);
            return exitCode.code();
        } finally {
            guard.onFinished(ExitCode.FAILED);
        }
    }

    private ExitCode check() throws CommandException, IOException, InterruptedException {
        long chosenSeed = seed == null ? new Random().nextInt(SEEDS) : seed;
        Schedule schedule = Schedule.of(chosenSeed, Fault.parseAll(faults), rounds, from != null);
        Project project = Project.find(jar, testClassPath, this::printWarning);
        project.warnings().forEach(this::printWarning);
        Application subject = Application.load(project, application, variants, checkClass, from);
        if (subject.planName().isEmpty()) {
            printWarning(project.missingCheck());
        }
        Calls source = calls == null ? Calls.generated(subject, chosenSeed) : Calls.fromFile(subject, calls);
        Path runDirectory = RunDirectory.create(directory, chosenSeed);

        Verdict verdict = new Check(subject, source, schedule, runDirectory, this::printError).run();
        CheckReport report = new CheckReport(verdict, chosenSeed, repeatCommand(chosenSeed));
        print(report.text(report.writeFiles(runDirectory)));
        return switch (verdict.kind()) {
            case PASSED -> ExitCode.OK;
            case FAILED -> ExitCode.DIVERGENCE;
            case INCONCLUSIVE -> ExitCode.FAILED;
        };
    }

    private void printWarning(String warning) {
        printError("warning: " + warning);
    }

    private String repeatCommand(long chosenSeed) {
        List<String> words = new ArrayList<>(spec.commandLine().getParseResult().originalArgs());
        if (seed == null) {
            words.addAll(List.of("--seed", Long.toString(chosenSeed)));
        }
        return "dsfm " + ShellWords.join(words);
    }
}
