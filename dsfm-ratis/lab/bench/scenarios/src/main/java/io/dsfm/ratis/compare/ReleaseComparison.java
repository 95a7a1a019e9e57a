package io.dsfm.ratis.compare;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The program behind {@code compare/run.sh}. Only one group runs at a time, because even an idle one takes CPU time. */
@Command(
        name = "run.sh",
        description = "Compares the performance of this checkout with earlier releases, in alternating rounds.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:Everything was measured, and no figure has regressed.",
            "1:A build or a turn failed.",
            "2:Invalid arguments.",
            "3:A figure was over 10%% worse than a baseline's in every round, of three or more."
        })
public final class ReleaseComparison extends ScenarioCommand implements IExitCodeGenerator {

    private static final int EXIT_REGRESSED = 3;
    private static final int DEFAULT_ROUNDS = 3;
    private static final Path ROOT = Path.of(System.getProperty("dsfm.bench.root", ""));
    private static final Path SCRIPTS = ROOT.resolve("dsfm-ratis/lab/bench/compare");
    private static final String HOUR = "../shared/data/lobster/AAPL_2012-06-21_34200000_37800000_message_50.csv";

    @Parameters(paramLabel = "WORKLOAD", description = "Any of ${COMPLETION-CANDIDATES} (default: all).")
    List<Workload> selected = new ArrayList<>();

    @Option(
            names = "--baseline",
            paramLabel = "BUILD",
            split = ",",
            description =
                    "Releases, commits, or directories of checkouts or distributions (default: the last release).")
    List<String> baselines = new ArrayList<>();

    @Option(names = "--rounds", paramLabel = "N", description = "Turns of each build (default: 3; with --quick: 1).")
    @Nullable
    Integer rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "20",
            description = "The warm-up of the counter and the ledger (default: ${DEFAULT-VALUE}).")
    int warmUpSeconds;

    @Option(names = "--quick", description = "Only try the workloads: every step takes a second.")
    boolean isQuick;

    @Option(
            names = "--flow",
            paramLabel = "FILE",
            description = "The LOBSTER message file for 'engine' (default: " + HOUR + ", from the checkout).")
    Path flow = ROOT.resolve(HOUR);

    @Option(names = "--jfr", description = "Make a flight recording of each workload but 'demo', beside the logs.")
    boolean isProfiled;

    private final long startNanos = System.nanoTime();
    private final List<String> failures = new ArrayList<>();
    private int exitCode = ExitCode.OK;

    /** A setup on one build, which takes a turn in each round. */
    private record Entrant(Setup setup, Build build) {}

    public static void main(String[] arguments) {
        execute(new ReleaseComparison(), arguments);
    }

    @Override
    public int getExitCode() {
        return exitCode;
    }

    @Override
    protected void run(Recorder recorder) throws IOException, InterruptedException {
        Set<Workload> workloads = workloads();
        List<String> names = baselines.isEmpty()
                ? List.of(lastRelease())
                : baselines.stream().distinct().toList();
        List<Build> builds = new ArrayList<>();
        for (String name : names) {
            builds.add(install(name, name));
        }
        builds.add(install(Report.CURRENT, ROOT.toString()));
        if (workloads.contains(Workload.ENGINE)) {
            progress("compiling the JMH benchmark");
            runScript("build-jmh.sh");
        }

        String run = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
        Path logs = outputDirectory().resolve("compare-" + run);
        measure(workloads, builds, logs, recorder);

        Report report = new Report(recorder.results(), names);
        print("Medians and ranges; a ratio compares two turns of one round", report.table());
        out().printf("%nlogs: %s%n", logs);
        List<String> regressions = isQuick ? List.of() : report.regressions();
        regressions.forEach(out()::println);
        failures.forEach(out()::println);
        if (!failures.isEmpty()) {
            exitCode = ExitCode.SOFTWARE;
        } else if (!regressions.isEmpty()) {
            exitCode = EXIT_REGRESSED;
        }
    }

    private Set<Workload> workloads() {
        Set<Workload> workloads = selected.isEmpty() ? EnumSet.allOf(Workload.class) : EnumSet.copyOf(selected);
        if (workloads.contains(Workload.MAJORITY)) {
            workloads.add(Workload.SINGLE); // the same load under 'earliest'
        }
        if (workloads.contains(Workload.ENGINE) && !Files.isRegularFile(flow)) {
            throw usageError("no such file: --flow=" + flow.normalize()
                    + ", accepted: a LOBSTER message file; or name the workloads, without 'engine'");
        }
        return workloads;
    }

    private static String lastRelease() throws IOException {
        List<String> releases = Files.readAllLines(SCRIPTS.resolve("releases.txt"));
        return releases.get(releases.size() - 1).split(" ", -1)[0];
    }

    private Build install(String name, String source) throws IOException, InterruptedException {
        progress("building and installing " + name);
        Path home = outputDirectory().resolveSibling("installed").resolve(fileName(name));
        runScript("install.sh", source, home.toString());
        return new Build(name, home);
    }

    private static String fileName(String build) {
        return "dsfm-" + build.replaceAll("[^A-Za-z0-9.-]", "_");
    }

    /** Exits with the script's verdict if it fails, since the script has printed why. */
    private static void runScript(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(SCRIPTS.resolve(script).toString()));
        command.addAll(List.of(arguments));
        int status = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (status != 0) {
            System.exit(status == ExitCode.USAGE ? ExitCode.USAGE : ExitCode.SOFTWARE);
        }
    }

    private void measure(Set<Workload> workloads, List<Build> builds, Path logs, Recorder recorder) throws IOException {
        Conditions conditions = new Conditions(ROOT, flow.toAbsolutePath(), warmUpSeconds, isQuick, isProfiled);
        List<Entrant> entrants = Stream.of(Setup.values())
                .filter(setup -> !ofSetup(workloads, setup).isEmpty())
                .flatMap(setup -> builds.stream().map(build -> new Entrant(setup, build)))
                .toList();
        int count = rounds != null ? rounds : isQuick ? 1 : DEFAULT_ROUNDS;
        Rounds.of(count).reversing().run(entrants, (entrant, round) -> {
            Build build = entrant.build();
            String setup = entrant.setup().name().toLowerCase(Locale.ROOT);
            List<Workload> own = ofSetup(workloads, entrant.setup());
            progress("round " + round + " of " + count + ": " + own + " on " + build.name());
            Path directory = Files.createDirectories(logs.resolve(fileName(build.name()) + "-" + setup + "-" + round));
            Map<Workload, Figures> measured = take(new Turn(build, entrant.setup(), conditions, directory), own);
            for (Workload workload : own) {
                // A failed workload is recorded too, so that ratios pair the right rounds.
                Figures figures = measured.getOrDefault(workload, new Figures().add("verdict", "failed"));
                recorder.record(build.name(), workload.toString(), figures.add("round", round));
            }
        });
    }

    private static List<Workload> ofSetup(Set<Workload> workloads, Setup setup) {
        return workloads.stream().filter(workload -> workload.setup == setup).toList();
    }

    /** A failed turn does not end the comparison, whose other figures are still of use. */
    private Map<Workload, Figures> take(Turn turn, List<Workload> workloads) {
        Map<Workload, Figures> measured = new EnumMap<>(Workload.class);
        try {
            turn.take(workloads, measured);
        } catch (Exception e) {
            String cause = e.getCause() == null ? "" : ", cause=" + e.getCause();
            String failure = "a turn failed: " + e + cause + ", logs=" + turn.logs();
            failures.add(failure);
            progress(failure);
        }
        return measured;
    }

    private void progress(String step) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        out().printf("[%d:%02d] %s%n", seconds / 60, seconds % 60, step);
    }
}
