package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import io.dsfm.maelstrom.harness.operation.Workloads;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command line of the built-in harness. */
@Command(
        name = "maelstrom/run --builtin",
        mixinStandardHelpOptions = true,
        abbreviateSynopsis = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = "Tests the consistency of a group of dsfm-node processes, without Maelstrom.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:all verdicts are as expected",
            "1:at least one verdict is unexpected; the output names its run directory",
            "2:invalid command line",
            "3:the harness itself failed, for example because the disk is full"
        })
public final class Harness implements Callable<Integer> {

    private static final Duration MATRIX_DURATION = Duration.ofMinutes(20);
    private static final int EXIT_UNEXPECTED = 1;
    private static final int EXIT_HARNESS_FAILED = 3;

    /** The options of a single test whose values {@link MatrixPlan} and {@link CampaignPlan} choose. */
    private static final List<String> PLANNED_OPTIONS = List.of(
            "--node-count",
            "--concurrency",
            "--latency",
            "--latency-dist",
            "--loss",
            "--duplication",
            "--reordering",
            "--nemesis",
            "--release");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "WORKLOAD",
            description = "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, txn-list-append,"
                    + " txn-rw-register or kafka; all runs random tests (see --minutes); campaign runs up to a fault count (see"
                    + " --kills)")
    private String workload = "";

    @Option(
            names = "--minutes",
            description = "all, campaign: total duration in minutes (default: 20 for all, no limit for campaign)")
    private @Nullable Double minutes;

    @Option(names = "--kills", description = "campaign: number of processes to kill (default: ${DEFAULT-VALUE})")
    private int kills = 1000;

    @Option(
            names = "--link-faults",
            description = "campaign: number of network faults to inject (default: ${DEFAULT-VALUE})")
    private int linkFaults = 500;

    @Option(
            names = "--disk-faults",
            description = "campaign: number of disk faults to inject (default: ${DEFAULT-VALUE})")
    private int diskFaults = 200;

    @Option(
            names = "--clock-jumps",
            description = "campaign: number of clock jumps to inject (default: ${DEFAULT-VALUE})")
    private int clockJumps = 100;

    @Option(
            names = "--member-changes",
            description = "campaign: number of membership changes to make (default: ${DEFAULT-VALUE})")
    private int memberChanges = 100;

    @Option(names = "--groups", description = "campaign: number of concurrent tests (default: ${DEFAULT-VALUE})")
    private int groups = 1;

    @Option(names = "--node-count", description = "number of nodes, 1 to 9 (default: ${DEFAULT-VALUE})")
    private int nodeCount = 3;

    @Option(names = "--concurrency", description = "number of clients (default: twice the node count)")
    private @Nullable Integer concurrency;

    @Option(
            names = "--rate",
            defaultValue = "50",
            description = "operations per second across all clients (default: ${DEFAULT-VALUE})")
    private double rate;

    @Option(
            names = "--time-limit",
            defaultValue = "15",
            description = "duration of each test in seconds (default: ${DEFAULT-VALUE})")
    private double timeLimit;

    @Option(
            names = "--latency",
            defaultValue = "0",
            description = "mean network latency in ms (default: ${DEFAULT-VALUE})")
    private double latency;

    @Option(names = "--latency-dist", description = "constant, uniform or exponential (default: ${DEFAULT-VALUE})")
    private String latencyShape = "constant";

    @Option(
            names = "--loss",
            defaultValue = "0",
            description = "probability that a message is lost, 0 to 1 (default: ${DEFAULT-VALUE})")
    private double loss;

    @Option(
            names = "--duplication",
            defaultValue = "0",
            description = "probability that a message is duplicated (default: ${DEFAULT-VALUE})")
    private double duplication;

    @Option(
            names = "--reordering",
            defaultValue = "0",
            description = "probability that a message is reordered (default: ${DEFAULT-VALUE})")
    private double reordering;

    @Option(
            names = "--nemesis",
            description =
                    "comma-separated faults: partition, kill, power, pause, clock, restart-all, power-all, slow-link, flapping-link,"
                            + " closed-links, isolated-leader, membership,"
                            + " disk-full, disk-slow, disk-error, disk-lost, torn-write, bit-flip, snapshot; or none"
                            + " (default: ${DEFAULT-VALUE})")
    private String nemesis = "none";

    @Option(
            names = "--nemesis-interval",
            defaultValue = "3",
            description = "mean seconds that a fault lasts, and between faults (default: ${DEFAULT-VALUE})")
    private double nemesisInterval;

    @Option(
            names = "--release",
            description = "release level: committed, covered or local (default: DSFM_RELEASE, or else committed)")
    private @Nullable String release;

    @Option(names = "--min-ok", description = "minimum successful operations of each type (default: ${DEFAULT-VALUE})")
    private int minimumOk = RunOptions.DEFAULT_MINIMUM_OK;

    @Option(names = "--seed", description = "random seed (default: derived from the clock, and printed)")
    private @Nullable Long seed;

    @Option(
            names = "--bin",
            defaultValue = "${sys:dsfm.maelstrom.bin:-maelstrom/dsfm-node}",
            description = "the node executable (default: ${DEFAULT-VALUE})")
    private Path binary = Path.of("");

    @Option(
            names = "--store",
            defaultValue = "${sys:dsfm.maelstrom.store:-maelstrom/store/builtin}",
            description = "parent directory for run output (default: ${DEFAULT-VALUE})")
    private Path store = Path.of("");

    @Option(names = "--no-check", description = "record histories without checking them (default: check)")
    private boolean isUnchecked;

    private final PrintStream out;

    Harness(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] arguments) {
        System.exit(execute(System.out, arguments));
    }

    /** Runs the command line and returns the exit code. */
    static int execute(PrintStream out, String... arguments) {
        return new CommandLine(new Harness(out))
                .setExecutionExceptionHandler((e, command, result) -> {
                    if (e instanceof IllegalArgumentException) {
                        return command.getParameterExceptionHandler()
                                .handleParseException(new ParameterException(command, e.getMessage()), arguments);
                    }
                    command.getErr().println("harness: " + e);
                    return EXIT_HARNESS_FAILED;
                })
                .execute(arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        return switch (workload) {
            case "all" -> runMatrix();
            case "campaign" -> runCampaign();
            default -> runOne();
        };
    }

    private Series series(String name) {
        requireBinary();
        List<String> ignored = PLANNED_OPTIONS.stream()
                .filter(spec.commandLine().getParseResult()::hasMatchedOption)
                .toList();
        if (!ignored.isEmpty()) {
            out.println("ignoring options that the " + name + " chooses for each test: " + String.join(", ", ignored));
        }
        long startSeed = startSeed();
        out.println("seed of the " + name + ": " + startSeed);
        Duration limit = seconds("time-limit", timeLimit);
        return new Series(
                limit, rate, seconds("nemesis-interval", nemesisInterval), startSeed, minimumOk, binary, store);
    }

    private int runMatrix() throws IOException, InterruptedException {
        Matrix matrix = new Matrix(series("matrix"), this::checker, out);
        List<RunResult> results = matrix.run(minutes == null ? MATRIX_DURATION : seconds("minutes", minutes * 60), 1);
        return results.stream().allMatch(RunResult::isExpected) ? 0 : EXIT_UNEXPECTED;
    }

    private int runCampaign() throws IOException, InterruptedException {
        Series series = series("campaign");
        CampaignGoal goal = new CampaignGoal(kills, linkFaults, diskFaults, clockJumps, memberChanges);
        Duration duration = minutes == null ? ChronoUnit.FOREVER.getDuration() : seconds("minutes", minutes * 60);
        Campaign.Settings settings = new Campaign.Settings(goal, duration, groups, series);
        return new Campaign(settings, this::checker, out).run().isEmpty() ? 0 : EXIT_UNEXPECTED;
    }

    private int runOne() throws IOException, InterruptedException {
        if (!Workloads.NAMES.contains(workload)) {
            throw new IllegalArgumentException("unknown workload: name=" + workload + ", accepted: all, campaign, "
                    + String.join(", ", Workloads.NAMES));
        }
        RunOptions options = new RunOptions(
                workload,
                nodeCount,
                concurrency == null ? 2 * nodeCount : concurrency,
                rate,
                seconds("time-limit", timeLimit),
                new NetworkOptions(new Latency(shape(), latency), loss, duplication, reordering),
                FaultKind.parseAll(nemesis),
                seconds("nemesis-interval", nemesisInterval),
                releaseLevel(),
                startSeed(),
                minimumOk,
                binary,
                store);
        requireBinary();
        out.println(options.summary() + ", seed " + options.seed());
        RunResult result = new BuiltinRun(options, checker(workload)).run();
        RunReports.printSummary(out, result);
        return result.isExpected() ? 0 : EXIT_UNEXPECTED;
    }

    private @Nullable Checker checker(String workloadName) {
        return isUnchecked ? null : Checker.forWorkload(workloadName);
    }

    private String releaseLevel() {
        if (release != null) {
            return release;
        }
        String inherited = System.getenv().getOrDefault("DSFM_RELEASE", "");
        return inherited.isEmpty() ? "committed" : inherited;
    }

    private long startSeed() {
        return seed == null ? System.currentTimeMillis() % 1_000_000_000 : seed;
    }

    private void requireBinary() {
        if (!Files.isExecutable(binary)) {
            throw new IllegalArgumentException(
                    "node executable not found: bin=" + binary.toAbsolutePath() + ", accepted: an executable file");
        }
    }

    private Latency.Shape shape() {
        for (Latency.Shape shape : Latency.Shape.values()) {
            if (shape.name().toLowerCase(Locale.ROOT).equals(latencyShape)) {
                return shape;
            }
        }
        throw new IllegalArgumentException(
                "unknown distribution: latency-dist=" + latencyShape + ", accepted: constant, uniform, exponential");
    }

    private static Duration seconds(String name, double seconds) {
        if (!(seconds > 0 && seconds < 1e7)) {
            throw new IllegalArgumentException(
                    "invalid value: " + name + "=" + seconds + " s, accepted: above 0 s, below 1e7 s");
        }
        return Duration.ofMillis(Math.round(seconds * 1000));
    }
}
