package io.dsfm.maelstrom.harness;

import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.check.Verdict;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.fault.Nemesis;
import io.dsfm.maelstrom.harness.fault.SnapshotFaults;
import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.NetworkCounts;
import io.dsfm.maelstrom.harness.net.RpcClient;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.harness.operation.NodeRpc;
import io.dsfm.maelstrom.harness.operation.Workload;
import io.dsfm.maelstrom.harness.operation.Workloads;
import io.dsfm.maelstrom.harness.process.ClusterOptions;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.load.Pace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one test: starts the nodes, runs clients and the nemesis until the time limit, heals all faults, performs the
 * final reads, stops the nodes, and checks the history. All output goes to one run directory.
 *
 * <p>Threading: one thread calls {@link #run}, once.
 */
public final class BuiltinRun {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
    private static final long WATCH_MILLIS = 100;
    private static final String LOCAL = "local";

    private final RunOptions options;
    private final @Nullable Checker checker;
    private final Map<String, String> environment;
    private final String repeatCommand;
    private final List<String> problems = new ArrayList<>();
    private Map<FaultKind, Integer> faults = Map.of();
    private Duration overtimeMax = Duration.ZERO;
    private int killed;
    private Elections elections = Elections.UNKNOWN;
    private VariantFaults variantFaults = VariantFaults.NONE;
    private NetworkCounts messages = new NetworkCounts(0, 0, 0, 0, 0, 0, 0);

    /** Creates a test. With a null {@code checker}, the history is recorded but not checked. */
    public BuiltinRun(RunOptions options, @Nullable Checker checker) {
        this(options, checker, Map.of());
    }

    BuiltinRun(RunOptions options, @Nullable Checker checker, Map<String, String> environment) {
        this.options = options;
        this.checker = checker;
        Map<String, String> given = new HashMap<>(System.getenv());
        given.putAll(environment);
        this.repeatCommand = RepeatCommand.of(options, checker != null, given);
        this.environment = new HashMap<>(environment);
        this.environment.put("DSFM_RELEASE", options.release());
        this.environment.put("DSFM_WORKLOAD", options.workload());
        if (options.faults().contains(FaultKind.SNAPSHOT)) {
            this.environment.putAll(SnapshotFaults.environment(options.seed()));
        }
    }

    /** Lets the load and the faults continue for up to this long after the time limit, while the run would be vacuous. */
    BuiltinRun withOvertime(Duration max) {
        overtimeMax = max;
        return this;
    }

    public RunResult run() throws IOException, InterruptedException {
        Path directory = RunDirectory.create(options, repeatCommand);
        HistoryRecorder history = new HistoryRecorder(directory.resolve("history.jsonl"));
        try (history) {
            execute(directory, history);
        }
        List<HistoryEvent> events = history.events();
        Map<String, Integer> okCounts = history.okCounts();
        Verdict verdict = check(events);
        if (verdict != null && !verdict.findings().isEmpty()) {
            Files.write(directory.resolve("findings.txt"), verdict.findings());
        }
        RunResult.Outcome outcome = outcome(verdict, okCounts);
        String explanation = explanation(outcome, verdict, okCounts);
        RunResult result = new RunResult(
                options,
                outcome,
                explanation,
                directory,
                repeatCommand,
                okCounts,
                history.operations(),
                faults,
                elections,
                killed,
                Outage.longest(events),
                messages,
                verdict != null && verdict.isTruncatedTail(),
                variantFaults,
                history.answered());
        RunDirectory.finish(result);
        RunReports.writePage(result, verdict == null ? List.of() : verdict.findings(), events);
        return result;
    }

    /** A checker that crashes must not prevent the history and the report from being written. */
    private @Nullable Verdict check(List<HistoryEvent> events) {
        try {
            return checker == null ? null : checker.check(events);
        } catch (RuntimeException e) {
            problems.add("the checker failed: " + e);
            return null;
        } catch (StackOverflowError | OutOfMemoryError e) {
            return Verdict.unknown("the history is too large for the checker: " + e);
        }
    }

    private void execute(Path directory, HistoryRecorder history) throws InterruptedException {
        ClusterOptions clusterOptions = new ClusterOptions(
                List.of(options.binary().toAbsolutePath().toString()),
                options.nodes(),
                environment,
                directory.toAbsolutePath(),
                START_TIMEOUT,
                options.faults().stream().anyMatch(FaultKind::needsAgent));
        try (Network network = new Network(options.network(), options.seed());
                NodeCluster cluster = new NodeCluster(clusterOptions, network)) {
            try {
                execute(network, cluster, history);
            } finally {
                messages = network.counts();
                killed = cluster.killed();
                if (network.error() != null) {
                    problems.add(0, network.error());
                }
                // Late replies are excused only after a pause, because a suspended node cannot notice that its
                // client has timed out.
                if (messages.late() > 0 && !options.faults().contains(FaultKind.PAUSE)) {
                    problems.add("replies to closed clients, which make Maelstrom stop reading from a node: number="
                            + messages.late() + ", first=" + network.firstLate());
                }
            }
        } catch (IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    private void execute(Network network, NodeCluster cluster, HistoryRecorder history)
            throws IOException, InterruptedException {
        cluster.startAll();
        Random seeds = new Random(options.seed());
        Workload workload =
                Workloads.create(options.workload(), seeds.nextLong(), options.nodeCount(), options.concurrency());
        Duration timeout = workload.timeout(options.network().latency());
        if (!prepareNodes(network, workload)) {
            return;
        }
        Nemesis nemesis = new Nemesis(
                cluster,
                network,
                options.nodes(),
                options.faults(),
                options.faultInterval(),
                history::acknowledged,
                options.release().equals("committed") ? 1 : 2, // only committed survives the crash of a sole voter
                new Random(seeds.nextLong()),
                (function, description) -> history.add(
                        HistoryEvent.Type.INFO, HistoryEvent.NEMESIS, function, TextNode.valueOf(description), null));
        Pace pace = Pace.staggered(options.ratePerSecond(), new Random(seeds.nextLong()), System.nanoTime());
        List<Worker> workers = new ArrayList<>();
        for (int thread = 0; thread < options.concurrency(); thread++) {
            String node = options.nodes().get(thread % options.nodeCount());
            workers.add(new Worker(
                    thread, options.concurrency(), node, timeout, workload, network, history, nemesis.writes()));
        }
        ExecutorService threads = Executors.newFixedThreadPool(options.concurrency() + 1);
        try {
            mainPhase(network, history, nemesis, workers, pace, threads);
            if (problems.isEmpty() && network.error() == null) {
                finalPhase(workers, threads);
            }
        } finally {
            threads.shutdownNow();
        }
        // Read before the nodes stop, because no client sees an election during the shutdown.
        elections = Elections.read(cluster.logs(), history.okTimes());
        variantFaults = VariantFaults.read(cluster.logs());
        if (problems.isEmpty() && network.error() == null) {
            for (String node : cluster.stopAll()) {
                problems.add(node + " did not exit when its standard input was closed");
            }
        }
    }

    private boolean prepareNodes(Network network, Workload workload) throws InterruptedException {
        try (RpcClient client = new RpcClient(network)) {
            for (String node : options.nodes()) {
                workload.prepareNode(new NodeRpc(client, node, START_TIMEOUT), options.nodes());
            }
            return true;
        } catch (RpcException e) {
            problems.add("workload setup failed on a node: answer=" + e.getMessage());
            return false;
        }
    }

    private void mainPhase(
            Network network,
            HistoryRecorder history,
            Nemesis nemesis,
            List<Worker> workers,
            Pace pace,
            ExecutorService threads)
            throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        List<Future<@Nullable Void>> running = new ArrayList<>();
        for (Worker worker : workers) {
            running.add(threads.submit(() -> {
                worker.work(pace, end);
                return null;
            }));
        }
        Future<@Nullable Void> nemesisTask = threads.submit(() -> {
            nemesis.run();
            return null;
        });
        long deadline = System.nanoTime() + options.timeLimit().toNanos();
        while (!isTimeUp(deadline, history, nemesis) && network.error() == null && !nemesisTask.isDone()) {
            TimeUnit.MILLISECONDS.sleep(WATCH_MILLIS);
        }
        // Clients keep running until all faults are healed, so that the history covers recovery too.
        nemesis.stop();
        await(nemesisTask, "nemesis");
        end.countDown();
        for (Future<@Nullable Void> worker : running) {
            await(worker, "client");
        }
        faults = nemesis.counts();
    }

    private boolean isTimeUp(long deadlineNanos, HistoryRecorder history, Nemesis nemesis) {
        long overtimeNanos = System.nanoTime() - deadlineNanos;
        if (overtimeNanos < 0) {
            return false;
        }
        return overtimeNanos >= overtimeMax.toNanos()
                || (missing(history.okCounts()).isEmpty() && !nemesis.hasYetToStrike());
    }

    private void finalPhase(List<Worker> workers, ExecutorService threads) throws InterruptedException {
        long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        List<Future<@Nullable String>> running = new ArrayList<>();
        for (Worker worker : workers) {
            running.add(threads.submit(() -> worker.finish(deadline)));
        }
        for (Future<@Nullable String> worker : running) {
            String problem = await(worker, "client");
            if (problem != null) {
                problems.add(problem);
            }
        }
    }

    private <T extends @Nullable Object> @Nullable T await(Future<T> future, String who) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            problems.add(who + " failed: " + e.getCause());
            return null;
        }
    }

    private RunResult.Outcome outcome(@Nullable Verdict verdict, Map<String, Integer> okCounts) {
        if (verdict != null && verdict.outcome() == Verdict.Outcome.INVALID) {
            // An anomaly takes priority over other problems, except at local. That level permits some anomalies, so
            // REFUTED could count as a pass and hide the problems.
            return problems.isEmpty() || !options.release().equals(LOCAL)
                    ? RunResult.Outcome.REFUTED
                    : RunResult.Outcome.BROKEN;
        }
        if (!problems.isEmpty()) {
            return RunResult.Outcome.BROKEN;
        }
        if (!missing(okCounts).isEmpty()) {
            return RunResult.Outcome.VACUOUS;
        }
        if (verdict == null) {
            return RunResult.Outcome.UNCHECKED;
        }
        return verdict.outcome() == Verdict.Outcome.VALID ? RunResult.Outcome.VALID : RunResult.Outcome.UNKNOWN;
    }

    private List<String> missing(Map<String, Integer> okCounts) {
        return Workloads.create(options.workload(), 0, 1, 1).functions().stream()
                .filter(function -> okCounts.getOrDefault(function, 0) < options.minimumOk())
                .sorted()
                .toList();
    }

    private String explanation(RunResult.Outcome outcome, @Nullable Verdict verdict, Map<String, Integer> okCounts) {
        String findings = verdict == null ? "" : verdict.summary();
        return switch (outcome) {
            case BROKEN -> String.join("; ", problems) + (findings.isEmpty() ? "" : "; the checker: " + findings);
            case VACUOUS ->
                "too few successful operations: functions=" + missing(okCounts) + ", ok=" + okCounts + ", required="
                        + options.minimumOk();
            case REFUTED -> problems.isEmpty() ? findings : findings + "; and " + String.join("; ", problems);
            default -> findings;
        };
    }
}
