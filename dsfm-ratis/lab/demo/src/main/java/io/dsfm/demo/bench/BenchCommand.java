package io.dsfm.demo.bench;

import io.dsfm.ratis.bench.Baseline;
import io.dsfm.ratis.bench.Bench;
import io.dsfm.ratis.bench.BenchException;
import io.dsfm.ratis.bench.BenchOptions;
import io.dsfm.ratis.bench.BenchReport;
import io.dsfm.ratis.bench.EntryBounds;
import io.dsfm.ratis.bench.InputFlow;
import io.dsfm.ratis.bench.OptionCheck;
import io.dsfm.ratis.bench.PlainSettings;
import io.dsfm.ratis.bench.PlainTransport;
import io.dsfm.ratis.bench.Schedule;
import io.dsfm.ratis.bench.Subject;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.OutputFile;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.config.SizeText;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code dsfm bench}: runs the benchmarks that the options describe, and prints their reports.
 *
 * <p>Threading: the main thread.
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = {
            "Compares DSFM with plain Apache Ratis running the same application.",
            "Both run on this machine, with the same number of processes and their data on disk. They alternately get"
                    + " the same loads: one request in flight, a full window, and fixed rates. At a fixed rate, latency counts"
                    + " from the time a request was due. Plain Ratis executes each input at commit and uses its own client."
                    + " Every result is verified. The report shows both sides' figures and their ratio in each round.",
            "--payload, --clients, --nodes, --variants, --entries-in-flight, --entry-inputs and --entry-bytes accept"
                    + " comma-separated lists. The first run uses the first value of each, and every further value adds a run"
                    + " that changes only that option. All runs are repeated for each release level, durability and plain"
                    + " Ratis setting.",
            "Exits with 0 if the measurements completed, whatever the figures. A default run takes about four minutes."
        })
final class BenchCommand implements Callable<Integer> {

    private static final String SATURATION = "saturation";
    private static final String NODE_DEFAULT = " (default: the node's default).";

    /** The result check retains every input until the end of a round, so distinct large inputs would take gigabytes. */
    private static final int DISTINCT_INPUTS = 61;

    /** The values of the options whose defaults {@code --quick} changes. */
    private record Defaults(int rounds, double roundSeconds, double warmUpSeconds) {
        static final Defaults FULL = new Defaults(3, 4, 60);
        static final Defaults QUICK = new Defaults(2, 1, 5);
    }

    @Spec
    private CommandSpec spec;

    @Option(names = "--quick", description = "Finish in about a minute, with barely warmed-up JVMs.")
    private boolean quick;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Rounds per load and side, 1 to 100 (default: 3; quick: 2).")
    private @Nullable Integer rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Duration of a round, 0.1 to 600 (default: 4; quick: 1).")
    private @Nullable Double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "Warm-up per side in seconds, 0 to 600 (default: 60; quick: 5).")
    private @Nullable Double warmUp;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "256",
            description = "Requests in flight in the throughput test, 2 to " + Schedule.WINDOW_MAX
                    + " (default: ${DEFAULT-VALUE}).")
    private int window;

    @Option(
            names = "--rates",
            paramLabel = "R",
            split = ",",
            defaultValue = "500,2000",
            description = "Fixed rates in inputs per second, or '" + SATURATION + "' to double the rate from 500 until"
                    + " a side cannot sustain it (default: ${DEFAULT-VALUE}).")
    private List<String> rates = new ArrayList<>();

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "0",
            description = "Leader kills per side at the end, to measure failover at the first rate; 0 to 100"
                    + " (default: ${DEFAULT-VALUE}).")
    private int kills;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            split = ",",
            description = "Send inputs of this length, " + Subject.PAYLOAD_MIN + " to " + Subject.PAYLOAD_MAX
                    + ", to a counter that reads every byte, instead of orders to the matching engine.")
    private List<String> payloads = new ArrayList<>();

    @Option(
            names = "--flow",
            paramLabel = "FILE",
            description = "Send the orders of a LOBSTER message file from one client, instead of generated ones. At the"
                    + " end of the file, the book is emptied and the file repeats.")
    private @Nullable Path flowFile;

    @Option(
            names = "--clients",
            paramLabel = "K",
            split = ",",
            defaultValue = "1",
            description = "Clients that share the load, each with its own connection and session; 1 to "
                    + BenchOptions.PLAIN_CLIENTS_MAX + ", or to " + Subject.CLIENTS_MAX
                    + " with --group-only (default: ${DEFAULT-VALUE}).")
    private List<String> clients = new ArrayList<>();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            split = ",",
            defaultValue = "3",
            description = "Nodes per side: 1, 3 or 5 (default: ${DEFAULT-VALUE}).")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--transport",
            paramLabel = "T",
            defaultValue = "GRPC",
            description = "Transport of plain Ratis: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private PlainTransport transport;

    @Option(
            names = "--plain-settings",
            paramLabel = "S",
            split = ",",
            defaultValue = "TUNED",
            description = "Settings of plain Ratis: TUNED (those that DSFM nodes use), DEFAULT (the Ratis defaults),"
                    + " or both (default: ${DEFAULT-VALUE}).")
    private List<PlainSettings> plainSettings = new ArrayList<>();

    @Option(
            names = "--release",
            paramLabel = "LEVEL",
            split = ",",
            defaultValue = "committed",
            description = "Release levels to measure: committed, covered, local (default: ${DEFAULT-VALUE}).")
    private List<String> release = new ArrayList<>();

    @Option(
            names = "--variants",
            paramLabel = "V",
            description = "The 1 to 3 instances on each node, joined by '+'. Append " + Subject.PROCESS_SUFFIX
                    + " to run one out of process. Plain Ratis runs the first (default: ladder+tree; with --payload:"
                    + " words+powers, and shifts is also available).")
    private @Nullable String variants;

    @Option(
            names = "--durability",
            paramLabel = "D",
            split = ",",
            defaultValue = "synced",
            description =
                    "Log durability on both sides: synced (fsync before acknowledging), relaxed (fsync later, the"
                            + " Ratis unsafe-flush mode), or both. Relaxed is for measurements only: a power failure can lose"
                            + " released results even at committed, although a process crash cannot (default: ${DEFAULT-VALUE}).")
    private List<String> durabilities = new ArrayList<>();

    @Option(
            names = "--entries-in-flight",
            paramLabel = "N",
            split = ",",
            description = "The nodes' limits.entries-in-flight, " + EntryBounds.IN_FLIGHT_ACCEPTED + NODE_DEFAULT)
    private List<String> entriesInFlight = new ArrayList<>();

    @Option(
            names = "--entry-inputs",
            paramLabel = "N",
            split = ",",
            description = "The nodes' limits.entry-inputs, " + EntryBounds.INPUTS_ACCEPTED + NODE_DEFAULT)
    private List<String> entryInputs = new ArrayList<>();

    @Option(
            names = "--entry-bytes",
            paramLabel = "SIZE",
            split = ",",
            description = "The nodes' limits.entry-bytes, 65KiB to 32MiB" + NODE_DEFAULT)
    private List<String> entryBytes = new ArrayList<>();

    @Option(
            names = "--policy",
            paramLabel = "P",
            defaultValue = "earliest",
            description =
                    "The nodes' arbiter.policy: earliest, majority, sticky:WINDOW or agree:N (default: ${DEFAULT-VALUE}).")
    private String policy;

    @Option(names = "--tls", description = "Use TLS on all connections of both sides, with generated certificates.")
    private boolean tls;

    @Option(names = "--group-only", description = "Measure only DSFM, without plain Ratis.")
    private boolean groupOnly;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Seed of the inputs (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(names = "--report", paramLabel = "FILE", description = "Write the report as JSON.")
    private @Nullable Path report;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Write the report as a self-contained HTML page with plots.")
    private @Nullable Path html;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    BenchCommand() {}

    @Override
    public Integer call() throws Exception {
        List<BenchOptions> runs;
        RepeatedFlow recorded;
        try {
            runs = runs();
            recorded = recordedFlow();
            OutputFile.requireWritable("--report", report);
            OutputFile.requireWritable("--html", html);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        // Holds the servers' files, and is kept for inspection if a run fails.
        Path scratch = Files.createTempDirectory("dsfm-bench-");
        try {
            List<BenchReport> results = new ArrayList<>();
            for (BenchOptions options : runs) {
                progress("run " + (results.size() + 1) + " of " + runs.size());
                Path directory = scratch.resolve("run-" + (results.size() + 1));
                BenchReport result = Bench.run(
                        options,
                        client -> recorded == null ? flow(options.subject(), client) : recorded.start(),
                        directory,
                        this::progress);
                results.add(result);
                FileTree.delete(directory); // after each run, because large inputs can fill the disk
                print(result.text());
                write(results);
            }
            if (results.size() > 1) {
                print(BenchReport.summary(results));
            }
            FileTree.delete(scratch);
            return ExitCode.OK.code();
        } catch (BenchException | ClusterException e) {
            throw new CommandException(ExitCode.FAILED, e.getMessage() + "\nkept for inspection: " + scratch, e);
        } catch (InterruptedException e) {
            FileTree.delete(scratch);
            throw new CommandException(ExitCode.FAILED, "interrupted; only completed runs were reported", e);
        } catch (RuntimeException e) {
            FileTree.delete(scratch); // for example, when standard output was closed
            throw e;
        }
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(text);
        out.flush();
    }

    /** Rewrites the reports after each run, so that a later failure loses nothing. */
    private void write(List<BenchReport> results) throws CommandException {
        try {
            if (report != null) {
                OutputFile.write(report, BenchReport.json(results));
            }
            if (html != null) {
                OutputFile.write(html, BenchReport.html(results));
            }
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "cannot write the report: " + e, e);
        }
    }

    private @Nullable RepeatedFlow recordedFlow() {
        if (flowFile == null) {
            return null;
        }
        OptionCheck.require(
                payloads.isEmpty() && clients.equals(List.of("1")),
                "flow",
                flowFile,
                "none with --payload or several clients");
        return RepeatedFlow.read(flowFile);
    }

    /** Each client has its own flow, so that it refers only to its own orders. */
    private InputFlow flow(Subject subject, int client) {
        long own = seed + client;
        if (subject.payloadBytes() != Subject.OWN_SIZES) {
            SeededRandom random = new SeededRandom(own);
            List<byte[]> inputs = Stream.generate(() -> random.bytes(subject.payloadBytes()))
                    .limit(DISTINCT_INPUTS)
                    .toList();
            int[] sent = new int[1];
            return () -> inputs.get(Math.floorMod(sent[0]++, DISTINCT_INPUTS));
        }
        GeneratedFlow orders = new GeneratedFlow(own, Long.MAX_VALUE);
        return () -> Objects.requireNonNull(orders.next());
    }

    private List<BenchOptions> runs() {
        boolean toSaturation = rates.equals(List.of(SATURATION));
        Defaults defaults = quick ? Defaults.QUICK : Defaults.FULL;
        Schedule schedule = new Schedule(
                Objects.requireNonNullElse(rounds, defaults.rounds()),
                duration(Objects.requireNonNullElse(seconds, defaults.roundSeconds())),
                duration(Objects.requireNonNullElse(warmUp, defaults.warmUpSeconds())),
                window,
                toSaturation
                        ? Schedule.doublingRates()
                        : numbers("rates", rates, "from 1 to 1000000, or " + SATURATION + " alone"),
                toSaturation,
                kills);
        List<Baseline> baselines = groupOnly
                ? List.of(new Baseline(transport, PlainSettings.TUNED, false))
                : plainSettings.stream()
                        .map(settings -> new Baseline(transport, settings, true))
                        .toList();
        return new Plan(
                        numbers("payload", payloads, "from " + Subject.PAYLOAD_MIN + " to " + Subject.PAYLOAD_MAX),
                        numbers("clients", clients, "from 1 to " + Subject.CLIENTS_MAX),
                        numbers("nodes", nodes, "1, 3 or 5"),
                        variants,
                        new Plan.Entries(
                                numbers("entries-in-flight", entriesInFlight, "from " + EntryBounds.IN_FLIGHT_ACCEPTED),
                                numbers("entry-inputs", entryInputs, "from " + EntryBounds.INPUTS_ACCEPTED),
                                sizes("entry-bytes", entryBytes, EntryBounds.BYTES_ACCEPTED)),
                        release,
                        durabilities,
                        baselines)
                .runs(schedule).stream()
                        .map(options -> options.withPolicy(policy))
                        .map(options -> tls ? options.withTls() : options)
                        .toList();
    }

    private static List<Integer> numbers(String name, List<String> texts, String accepted) {
        List<Integer> numbers = new ArrayList<>();
        for (String text : texts) {
            try {
                numbers.add(Integer.parseInt(text));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(
                        "invalid value: " + name + "=" + text + ", accepted: whole numbers " + accepted, e);
            }
        }
        return numbers;
    }

    private static List<Integer> sizes(String name, List<String> texts, String accepted) {
        List<Integer> sizes = new ArrayList<>();
        for (String text : texts) {
            long size = SizeText.parse(text);
            OptionCheck.require(size >= 0 && size <= Integer.MAX_VALUE, name, text, accepted);
            sizes.add((int) size);
        }
        return sizes;
    }

    private static Duration duration(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1e3));
    }
}
