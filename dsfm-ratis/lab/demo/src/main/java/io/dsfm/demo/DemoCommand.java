package io.dsfm.demo;

import io.dsfm.demo.drill.InjectedFault;
import io.dsfm.demo.fault.FaultKind;
import io.dsfm.demo.report.DemoDocument;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.bench.BenchException;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.OutputFile;
import io.dsfm.ratis.cli.common.ShutdownHook;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.harness.report.ReportFiles;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code dsfm demo}: parses the options, runs the demo or a drill, and writes the reports.
 *
 * <p>Threading: the main thread.
 */
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a group of real processes under load, kills the leader, and verifies every result.",
            "Starts three nodes on this machine, with their data on disk, and submits orders to a matching engine. Halfway"
                    + " through, it kills the leader with SIGKILL, and restarts it later. Then it checks the results against an"
                    + " independent model: exactly one result per order, in order, without gaps, byte for byte what a fresh"
                    + " engine produces, and the same final state on all nodes.",
            "Exits with 0 if all checks pass, and with 1 otherwise."
        })
final class DemoCommand implements Callable<Integer> {

    private static final long CLEANUP_SECONDS = 15;
    /** The variant that the model runs. It is the simplest one, and serves as the specification. */
    private static final String MODEL_VARIANT = "tree";

    private static final long DRILL_ORDERS = 25_000;
    /** A load that two cores can carry with two instances per node, while all JVMs are still cold. */
    private static final long RACE_RATE = 200;

    private static final long RACE_ORDERS = 2_000;
    /** With fewer orders, a drill's faults would come before any normal traffic. */
    private static final long MIN_DRILL_ORDERS = 100;

    private static final String DRILLS = "--poison, --race, --stall, --diverge, --grow or --upgrade";

    private static final Set<String> WITH_HISTORY = Set.of("--history", "--seed", "--keep", "--verbose");
    private static final List<String> NOT_WITH_DRILL = List.of(
            "--nodes",
            "--variants",
            "--flow",
            "--resting",
            "--clients",
            "--client-kills",
            "--kills",
            "--fault",
            "--ratis-kills",
            "--stay");

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--orders",
            paramLabel = "N",
            description = "Number of orders, 1 to 10000000 (default: " + DemoOptions.DEFAULT_ORDERS
                    + "; the whole file with --flow; " + DRILL_ORDERS + " for a drill, but " + RACE_ORDERS
                    + " with --race).")
    private @Nullable Long orders;

    @Option(
            names = "--rate",
            paramLabel = "R",
            defaultValue = "2500",
            description = "Orders per second; 0 for as fast as possible (default: ${DEFAULT-VALUE}; " + RACE_RATE
                    + " with --race).")
    private double rate;

    @Option(
            names = "--flow",
            paramLabel = "FILE",
            description =
                    "Read the orders from a LOBSTER message file. The book starts empty unless the matching orderbook file is in the same directory.")
    private @Nullable Path flow;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Seed of the generated flow (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--resting",
            paramLabel = "N",
            description =
                    "Fill the books first with N of the generated orders, 1 to 1000000, and keep about that many resting (default: the books start empty and grow to about 10000 orders).")
    private @Nullable Integer resting;

    @Option(
            names = "--heap",
            paramLabel = "MB",
            defaultValue = "512",
            description = "Maximum heap of each node in megabytes, 128 to 65536 (default: ${DEFAULT-VALUE}).")
    private int heapMegabytes;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes, 1 to 9 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--variants",
            paramLabel = "V",
            split = ",",
            description =
                    "Variants of each node, separated by commas. Join variants with '+' to run them side by side on one node. The list repeats if there are more nodes (default: tree+ladder,ladder,tree).")
    private List<String> variants = new ArrayList<>();

    @Option(
            names = "--clients",
            paramLabel = "C",
            defaultValue = "1",
            description =
                    "Number of clients, 1 to 1024. All commands for one order go through the same client (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--client-kills",
            paramLabel = "K",
            defaultValue = "0",
            description =
                    "Run the first client in a separate process and kill it K times with SIGKILL while it has orders in flight. It restarts with the same id, finds out which orders were executed, and resubmits the rest. The load pauses meanwhile (default: ${DEFAULT-VALUE}).")
    private int clientKills;

    @Option(
            names = "--kills",
            paramLabel = "K",
            description =
                    "Number of leader faults, spread evenly over the run (default: 1, or 0 with fewer than 3 nodes).")
    private @Nullable Integer kills;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            defaultValue = "kill",
            description =
                    "Kind of leader fault: kill (SIGKILL, then a restart) or stop (SIGSTOP for five seconds) (default: ${DEFAULT-VALUE}).")
    private String fault;

    @Option(
            names = "--ratis-kills",
            paramLabel = "K",
            description =
                    "For comparison, afterwards kill the leader of a plain Ratis group K times, with the same election timeouts and rate (default: the value of --kills, at most 10; 0 if --kills is 1).")
    private @Nullable Integer ratisKills;

    @Option(
            names = "--release",
            paramLabel = "LEVEL",
            defaultValue = "committed",
            description =
                    "Release level: committed, covered (held and executed by a quorum), or local (provisional results, confirmed or revoked later) (default: ${DEFAULT-VALUE}).")
    private String release;

    @Option(
            names = "--stay",
            description =
                    "After the report, keep the group running under load until Ctrl-C, so that you can kill nodes and watch the live page.")
    private boolean stay;

    @ArgGroup(heading = "Drills, which replace the leader kill:%n")
    private @Nullable Drill drill;
    /** Mutually exclusive options. */
    private static final class Drill {
        @Option(
                names = "--poison",
                description =
                        "Submit orders that make one variant throw, hang and return a wrong fill. Then submit the first of them to plain Ratis with that variant. Last, send an endless loop to a service with one implementation.")
        private boolean isPoison;

        @Option(
                names = "--race",
                description =
                        "Pause an instance on each node for 200 ms each second: first as the only one, and then while a second instance races it.")
        private boolean isRace;

        @Option(
                names = "--stall",
                description =
                        "Pause one of each node's two instances for 200 ms each second. Compare with a single instance per node, and with plain Ratis.")
        private boolean isStall;

        @Option(
                names = "--diverge",
                description =
                        "Submit an order that one variant gets wrong. Then submit it to plain Ratis with that variant.")
        private boolean isDiverge;

        @Option(
                names = "--grow",
                description =
                        "Under load, add a fourth and a fifth node, remove the first two while each is the leader, and then kill the leader.")
        private boolean isGrow;

        @Option(
                names = "--upgrade",
                description =
                        "Under load, run the engine's next version as a shadow, find its bug, roll out the fix, activate it, and then kill the leader.")
        private boolean isUpgrade;

        @Option(
                names = "--history",
                description =
                        "Archive a ledger with a rounding bug, restore it to before the bad call, and list the accounts that the bug changed.")
        private boolean isHistory;

        DemoReport run(DemoContext context) throws IOException, InterruptedException, CommandException {
            if (isPoison) {
                DemoReport variants = FaultDrill.run(context, List.of(InjectedFault.values()));
                return variants.passed() ? LoopDrill.run(context, variants) : variants;
            }
            if (isDiverge) {
                return FaultDrill.run(context, List.of(InjectedFault.FILLS_WRONGLY));
            }
            if (isUpgrade) {
                return UpgradeDrill.run(context);
            }
            if (isRace) {
                return StallDrill.race(context);
            }
            return isGrow ? MembershipDrill.run(context) : StallDrill.run(context);
        }
    }

    @Option(names = "--report", paramLabel = "FILE", description = "Write the report as JSON.")
    private @Nullable Path report;

    @Option(names = "--html", paramLabel = "FILE", description = "Write the report as an HTML page with plots.")
    private @Nullable Path html;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep the nodes' data, configuration and logs in this new or empty directory (default: a temporary directory, which is kept only on failure).")
    private @Nullable Path keep;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    DemoCommand() {}

    @Override
    public Integer call() throws Exception {
        Map<String, Supplier<StateMachine>> known = knownVariants();
        DemoOptions options;
        DemoFlow orderFlow;
        WorkDirectory work;
        try {
            options = options(known.keySet());
            orderFlow = DemoFlow.of(options);
            // Rejects more faults than the flow has room for, before anything is created.
            orderFlow.schedule(options.kills());
            orderFlow.schedule(options.clientKills());
            work = WorkDirectory.open(keep);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        // The hook must also cover the cleanup: an interrupted JVM exits as soon as the hook is closed.
        try (ShutdownHook hook = new ShutdownHook(Thread.currentThread()::interrupt, CLEANUP_SECONDS, isClean -> {})) {
            Progress progress = new Progress(Terminal.output(), Terminal.present(), Terminal.coloured());
            try {
                return run(
                                new DemoContext(options, work.directory(), known.get(MODEL_VARIANT), progress),
                                orderFlow,
                                work)
                        .code();
            } catch (InterruptedException | ClusterException | BenchException e) {
                if (e instanceof InterruptedException || hook.isShuttingDown()) {
                    return abandon(work).code();
                }
                throw new CommandException(
                        ExitCode.FAILED, e.getMessage() + "\nkept for inspection: " + work.directory(), e);
            }
        }
    }

    private DemoOptions options(Set<String> knownVariants) {
        OutputFile.requireWritable("--report", report);
        OutputFile.requireWritable("--html", html);
        if (drill != null) {
            requireDrillOptions();
        }
        int leaderKills = leaderKills();
        FaultKind kind = FaultKind.parse(fault);
        if (stay && ratisKills != null && ratisKills > 0) {
            throw new IllegalArgumentException("invalid value: --ratis-kills=" + ratisKills
                    + ", accepted: 0 with --stay, because both groups would compete for CPU");
        }
        return new DemoOptions(
                orders == null && drill != null ? Long.valueOf(drill.isRace ? RACE_ORDERS : DRILL_ORDERS) : orders,
                effectiveRate(),
                flow,
                seed,
                resting,
                drill != null && !drill.isGrow
                        ? DemoContext.onThreeNodes(MODEL_VARIANT)
                        : DemoOptions.variants(nodes, variants, knownVariants),
                heapMegabytes,
                clients,
                clientKills,
                leaderKills,
                kind,
                plainRatisKills(leaderKills, kind),
                Release.parse(release));
    }

    /** At an unlimited rate, results would wait for CPU rather than for a paused instance. */
    private double effectiveRate() {
        boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption("--rate") && rate != 0;
        if (drill != null && drill.isRace && !isGiven) {
            return RACE_RATE;
        }
        return drill != null && drill.isStall && !isGiven ? DemoContext.DEFAULT_RATE : rate;
    }

    private int leaderKills() {
        if (kills != null) {
            return kills;
        }
        return drill != null ? 0 : DemoOptions.defaultKills(nodes);
    }

    private int plainRatisKills(int leaderKills, FaultKind kind) {
        if (ratisKills != null) {
            return ratisKills;
        }
        return stay ? 0 : DemoOptions.defaultRatisKills(leaderKills, kind);
    }

    private void requireDrillOptions() {
        boolean hasOnlyHistoryOptions = spec.commandLine().getParseResult().matchedOptions().stream()
                .allMatch(option -> WITH_HISTORY.contains(option.longestName()));
        if (drill.isHistory && !hasOnlyHistoryOptions) {
            throw new IllegalArgumentException("--history can be combined only with --seed and --keep");
        }
        for (String option : NOT_WITH_DRILL) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new IllegalArgumentException(option + " cannot be combined with " + DRILLS
                        + ": a drill chooses its nodes, orders and faults");
            }
        }
        if (orders != null && orders < MIN_DRILL_ORDERS) {
            throw new IllegalArgumentException("invalid value: --orders=" + orders + ", accepted: " + MIN_DRILL_ORDERS
                    + " or more with " + DRILLS);
        }
    }

    private DemoReport runWithoutDrill(DemoContext context, DemoFlow orderFlow)
            throws IOException, InterruptedException, CommandException {
        Demo demo = new Demo(context, orderFlow, new Scenario());
        if (!stay) {
            return demo.run();
        }
        return demo.run((cluster, finished) -> {
            publish(finished);
            stayUp(cluster, context.progress());
        });
    }

    private ExitCode run(DemoContext context, DemoFlow orderFlow, WorkDirectory work)
            throws IOException, InterruptedException, CommandException {
        try {
            if (drill != null && drill.isHistory) {
                new HistoryDrill(work.directory(), seed, Terminal.output()).run();
                work.discard();
                return ExitCode.OK;
            }
            DemoReport result = drill != null ? drill.run(context) : runWithoutDrill(context, orderFlow);
            if (result.passed() && context.options().ratisKills() > 0) {
                result = result.with(context.measurePlainFailovers(), List.of(), List.of());
            }
            if (!stay) {
                publish(result);
            }
            if (result.passed()) {
                work.discard();
            }
            if (keep != null || !result.passed()) {
                Terminal.output().println("data, configuration and logs: " + work.directory());
            }
            if (Terminal.hasFailed()) {
                throw new CommandException(ExitCode.FAILED, "cannot write to standard output");
            }
            return result.passed() ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            context.progress().clear();
        }
    }

    private void publish(DemoReport result) throws CommandException {
        DemoDocument document = new DemoDocument(result);
        StringBuilder text = new StringBuilder(document.text(Terminal.coloured()));
        try {
            if (report != null) {
                OutputFile.write(report, ReportFiles.json(result));
                text.append("JSON report: ").append(report.toAbsolutePath()).append('\n');
            }
            if (html != null) {
                OutputFile.write(html, document.html());
                text.append("HTML report: ").append(html.toAbsolutePath()).append('\n');
            }
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "cannot write the report: " + e, e);
        }
        Terminal.output().append(text).flush();
    }

    private void stayUp(LocalCluster cluster, Progress progress) {
        try {
            new StayUp(cluster, rate, seed, progress::event).run();
        } catch (InterruptedException e) {
            progress.event("stopping the group"); // Ctrl-C is the normal way to end --stay
        }
    }

    /** Prints its own message, because the JVM may exit before the usual error handler runs. */
    private ExitCode abandon(WorkDirectory work) {
        String leftover = "";
        try {
            work.discard();
        } catch (IOException e) {
            leftover = "; could not delete " + work.directory();
        }
        PrintWriter err = spec.commandLine().getErr();
        err.println("dsfm demo: interrupted; no results were verified" + leftover);
        err.flush();
        return ExitCode.FAILED;
    }

    private static Map<String, Supplier<StateMachine>> knownVariants() {
        Map<String, Supplier<StateMachine>> known = new TreeMap<>();
        for (StateMachineProvider provider : Variants.all()) {
            if (provider.application().equals(MatchingApplication.NAME)) {
                known.put(provider.variant(), provider::create);
            }
        }
        return known;
    }
}
