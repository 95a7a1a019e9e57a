package io.dsfm.demo;

import io.dsfm.demo.check.Verdict;
import io.dsfm.demo.check.Verifier;
import io.dsfm.demo.fault.ClientKiller;
import io.dsfm.demo.fault.Fault;
import io.dsfm.demo.fault.FaultInjector;
import io.dsfm.demo.load.Gate;
import io.dsfm.demo.load.OrderLoad;
import io.dsfm.demo.load.PhaseRecorder;
import io.dsfm.demo.remote.ClientProcess;
import io.dsfm.demo.report.DemoDocument;
import io.dsfm.demo.report.DemoReport;
import io.dsfm.demo.report.Progress;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Numbers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the demo: starts the nodes, submits the flow while injecting faults, and verifies the results.
 *
 * <p>Threading: one thread calls {@link #run} and submits the orders.
 *
 * <p>Failure: {@link ClusterException} if the group does not start serving. Later problems become findings in the report.
 */
final class Demo {

    private static final long FIRST_CLIENT_ID = 1;
    private static final int WINDOW = 4_096;
    /** The limit on orders in flight when the rate is unlimited. The latency then depends on this window. */
    private static final int CLOSED_LOOP_WINDOW = 512;
    /**
     * The killable client is killed when half of its share of {@link #CLOSED_LOOP_WINDOW} is in flight, or this many
     * orders if that is fewer.
     */
    private static final int MAX_IN_FLIGHT_AT_KILL = 16;

    /** One in this many orders is kept back from the load and submitted alone, up to {@link #MAX_SINGLE_ORDERS}. */
    private static final int SINGLE_ORDER_SHARE = 50;

    private static final int MAX_SINGLE_ORDERS = 1_000;

    private static final Duration REQUEST_DEADLINE = Duration.ofSeconds(60);
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(75);

    private final DemoContext context;
    private final DemoOptions options;
    private final Progress progress;
    private final DemoFlow flow;
    private final Scenario scenario;
    private final int window;
    private final List<String> findings = new ArrayList<>();
    private final PhaseRecorder phases = new PhaseRecorder();
    private final long startNanos = System.nanoTime();
    private final Instant startedAt = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    Demo(DemoContext context, DemoFlow flow, Scenario scenario) {
        this.context = context;
        this.options = context.options();
        this.progress = context.progress();
        this.flow = flow;
        this.scenario = scenario;
        this.window = options.rate() == 0 ? CLOSED_LOOP_WINDOW : WINDOW;
    }

    /** Receives the report while the group is still running. */
    @FunctionalInterface
    interface ReportListener {
        /** The nodes are stopped when this method returns. */
        void onReport(LocalCluster cluster, DemoReport report)
                throws IOException, InterruptedException, CommandException;
    }

    DemoReport run() throws IOException, InterruptedException, CommandException {
        return run(null);
    }

    /** Runs the demo. With a listener, the group stays up after the report until the listener returns. */
    DemoReport run(@Nullable ReportListener listener) throws IOException, InterruptedException, CommandException {
        progress.update("starting " + Numbers.count(options.variants().size(), "node"));
        ClusterOptions clusterOptions = ClusterOptions.of(
                        scenario.application(), context.directory(), options.variants())
                .withHeapMegabytes(options.heapMegabytes())
                .withConfiguration(config -> scenario.configure(config.with(options.release())))
                .withLivePage();
        try (LocalCluster cluster = LocalCluster.start(clusterOptions, WarmUpMode.NEVER);
                Clients clients = new Clients(context.directory());
                Monitor monitor = new Monitor(cluster)) {
            progress.event("started " + Numbers.count(cluster.nodes().size(), "node") + ", one process each: "
                    + DemoDocument.nodeList(variants(cluster)));
            cluster.nodes().get(0).page().ifPresent(page -> progress.event("watch it live: " + page));
            clients.connect(
                    cluster.clientAddresses(),
                    FIRST_CLIENT_ID,
                    options.clients(),
                    WINDOW,
                    REQUEST_DEADLINE,
                    options.clientKills() > 0);
            clients.killable()
                    .ifPresent(process ->
                            progress.event("client " + FIRST_CLIENT_ID + " runs in process " + process.pid()));
            DemoReport report = run(cluster, clients, monitor, listener != null);
            monitor.close();
            if (listener != null) {
                listener.onReport(cluster, report);
            }
            return report;
        }
    }

    private DemoReport run(LocalCluster cluster, Clients clients, Monitor monitor, boolean staysUp)
            throws IOException, InterruptedException {
        try (FaultInjector faults = new FaultInjector(
                        cluster, flow.schedule(options.kills()), options.fault(), staysUp, phases, progress::event);
                scenario) {
            scenario.start(cluster, progress::event);
            OrderLoad load = submit(cluster, clients, monitor, faults);
            if (!findings.isEmpty()) {
                clients.disconnect(); // otherwise late results would be journaled during verification
            }
            progress.update("comparing the nodes");
            clients.seal();
            if (findings.isEmpty()) {
                scenario.awaitRecovery();
            }
            Convergence convergence = Convergence.await(cluster, clients.answered(), scenario.expectsDivergence());
            monitor.poll(); // the followers' win counts are final only now
            progress.update("replaying " + Numbers.count(clients.submitted(), "order") + " through a fresh engine");
            Verdict verdict =
                    Verifier.verify(clients.journals(), context.model().get());
            findings.addAll(verdict.findings());
            findings.addAll(convergence.findings());
            scenario.failure().ifPresent(failure -> findings.add("the drill did not complete: " + failure));
            scenario.judge(convergence.statuses(), load.latencies(), findings);
            progress.clear();
            return report(cluster, load, faults, monitor, verdict, convergence);
        }
    }

    /** Runs the load. Failures become findings, so that the results received so far are still verified. */
    private OrderLoad submit(LocalCluster cluster, Clients clients, Monitor monitor, FaultInjector faults)
            throws IOException, InterruptedException {
        int inFlightAtKill = Math.max(1, Math.min(MAX_IN_FLIGHT_AT_KILL, CLOSED_LOOP_WINDOW / options.clients() / 2));
        Optional<ClientKiller> killer = clients.killable()
                .map(process -> new ClientKiller(
                        clients.traders().get(0),
                        process,
                        flow.schedule(options.clientKills()),
                        faults::lastFaultAfter,
                        inFlightAtKill,
                        phases,
                        progress::event));
        Gate gate = killer.<Gate>map(faults::then).orElse(faults).then(scenario);
        OrderLoad load = new OrderLoad(clients.traders(), gate, faults, phases, window, options.rate());
        cluster.onDeath(faults::onDeath);
        Future<?> progressLine = monitor.start(progress, load, flow.count());
        try (DemoFlow.OpenFlow orders = flow.open()) {
            load.run(new DemoFlow.OpenFlow(orders, ordersUnderLoad()), LOAD_TIMEOUT);
            faults.awaitRecovered();
            if (!scenario.isDrill()) {
                load.runSingly(orders, LOAD_TIMEOUT);
            }
        } catch (ClusterException e) {
            findings.add(e.getMessage());
        } finally {
            progressLine.cancel(false);
        }
        load.failure().ifPresent(failure -> findings.add("the load ended early: " + failure));
        int kills = killer.map(ClientKiller::kills).orElse(0);
        if (kills != options.clientKills()) {
            findings.add("not all client kills took place: planned=" + options.clientKills() + ", done=" + kills);
        }
        clients.killable().flatMap(ClientProcess::unexpectedExit).ifPresent(findings::add);
        return load;
    }

    /** The load includes every fault, and an order after it. A drill's load is its whole flow. */
    private long ordersUnderLoad() {
        if (scenario.isDrill()) {
            return Long.MAX_VALUE;
        }
        long singleOrders = Math.min(MAX_SINGLE_ORDERS, flow.count() / SINGLE_ORDER_SHARE);
        int kills = Math.max(options.kills(), options.clientKills());
        return Math.max(flow.count() - singleOrders, flow.schedule(kills).latest(kills) + 1);
    }

    private DemoReport report(
            LocalCluster cluster,
            OrderLoad load,
            FaultInjector injector,
            Monitor monitor,
            Verdict verdict,
            Convergence convergence) {
        List<String> deaths = new ArrayList<>();
        cluster.deaths().forEach(death -> (death.bySignal() ? deaths : findings).add(death.toString()));
        LatencyRecorder latencies = load.latencies();
        double activeSeconds = (latencies.durationNanos() - load.heldNanos()) / 1e9;
        List<Fault> faults = Stream.concat(injector.faults().stream(), scenario.faults().stream())
                .toList();
        return new DemoReport(
                ReportData.checks(verdict, convergence.findings().isEmpty()),
                List.of(),
                ReportData.latency(scenario.excludesWarmUp() ? latencies.settled() : latencies.total()),
                scenario.isDrill() ? Map.of() : ReportData.phases(phases.latencies()),
                activeSeconds > 0 ? Numbers.rounded(latencies.total().getTotalCount() / activeSeconds) : 0,
                scenario.reportsWins() ? monitor.winsByVariant() : Map.of(),
                ReportData.instances(convergence.statuses()),
                ReportData.memory(convergence.statuses()),
                ReportData.faults(faults, latencies.startNanos()),
                deaths,
                findings,
                runLine(cluster, load),
                ReportData.percentiles(latencies.total()),
                ReportData.timeline(latencies.intervals()),
                scenario.events());
    }

    private DemoReport.RunLine runLine(LocalCluster cluster, OrderLoad load) {
        return new DemoReport.RunLine(
                options.rate(),
                flow.name(),
                options.flow() == null ? options.seed() : null,
                variants(cluster),
                options.clients(),
                options.clientKills(),
                options.kills(),
                options.release().name().toLowerCase(Locale.ROOT),
                load.revoked(),
                window,
                Numbers.rounded(load.latencies().durationNanos() / 1e9),
                Numbers.rounded((System.nanoTime() - startNanos) / 1e9),
                startedAt.toString(),
                Runtime.getRuntime().availableProcessors() + " processors, " + System.getProperty("os.name") + " "
                        + System.getProperty("os.version") + ", " + System.getProperty("os.arch"),
                System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"));
    }

    private static Map<String, List<String>> variants(LocalCluster cluster) {
        Map<String, List<String>> variants = new LinkedHashMap<>();
        cluster.nodes()
                .forEach(node -> variants.put(
                        node.id(),
                        node.config().instances().stream()
                                .map(InstanceProfile::label)
                                .toList()));
        return variants;
    }
}
