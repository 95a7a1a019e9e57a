package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.LeaderMemory;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.harness.load.FailoverLoad;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Measures the setups of one system. This process runs the client and the load generator. */
public final class PeerBench {

    /** The fraction of a fixed rate that a system must reach for the rate to count as sustained. */
    static final double SUSTAINED = 0.98;

    private static final String LOADS =
            "closed-1,window-64,window-256,window-1024,open-1000,open-5000,open-10000,open-20000";
    private static final String QUICK_LOADS = "closed-1,window-256,open-1000";
    private static final String WARM_UP_PROPERTY = "bench.warm-up";
    private static final int FAILOVER_RATE = Integer.getInteger("bench.failover.rate", 500);
    private static final int NETWORK_RATE = Integer.getInteger("bench.rate", 500);
    private static final int FILL_WINDOW = 16;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    private final SystemUnderTest system;
    private final Setup setup;
    private final boolean isQuick;
    private final Duration warmUp;
    private final Duration loadTime;
    private final Recorder recorder;
    private final Ledger ledger = new Ledger();
    /** How often a follower has been made to lag. */
    private int lags;

    private PeerBench(SystemUnderTest system, Setup setup, String mode, Path results, String run) {
        this.system = system;
        this.setup = setup;
        this.isQuick = mode.equals("quick");
        this.warmUp = Duration.ofSeconds(Integer.getInteger(WARM_UP_PROPERTY, isQuick ? 5 : 60));
        this.loadTime = Duration.ofSeconds(Integer.getInteger("bench.seconds", isQuick ? 2 : 3));
        Map<String, Object> commonFields = new LinkedHashMap<>();
        commonFields.put("run", run);
        commonFields.put("peer", system.name());
        commonFields.put("durability", setup.durability());
        if (setup.promise() != null) {
            commonFields.put("promise", setup.promise().title());
        }
        commonFields.put("mode", mode);
        if (setup.kind() == Setup.Kind.NETWORK) {
            commonFields.put("delayMicros", DelayLine.DELAY_MICROS);
        }
        if (setup.kind() == Setup.Kind.NETWORK || Work.MICROS > 0) {
            commonFields.put("workMicros", Work.MICROS);
        }
        Integer warmUpSeconds = Integer.getInteger(WARM_UP_PROPERTY);
        if (warmUpSeconds != null && setup.kind() != Setup.Kind.FAILOVER) {
            commonFields.put("warmUpSeconds", warmUpSeconds);
        }
        recorder = new Recorder(results, commonFields, line -> System.err.println(system.name() + ": " + line));
    }

    /**
     * Runs the benchmark. Arguments: system, run id, results file, log directory, mode, seconds to wait for a quiet
     * machine, and a regular expression that selects setups (may be empty). The mode is {@code quick}, {@code full},
     * {@code operations}, {@code network} or {@code race}.
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        SystemUnderTest system = SystemUnderTest.named(args[0]);
        Path results = Path.of(args[2]);
        Path logs = Path.of(args[3], system.name());
        String mode = args[4];
        Pattern selected = Pattern.compile(args[6]);
        Setup.Extent widest = widestExtent(mode, args[6]);
        boolean hasFailed = false;
        for (Setup setup : system.setups()) {
            boolean isSelected = selected.matcher(setup.name()).find();
            boolean isWithinExtent = setup.extent().compareTo(widest) <= 0;
            if (isPartOf(mode, setup) && isSelected && isWithinExtent) {
                MachineUse.awaitQuiet(Integer.parseInt(args[5]));
                PeerBench bench = new PeerBench(system, withNetworkIfNeeded(setup), mode, results, args[1]);
                try {
                    hasFailed |= !bench.measure(logs.resolve(setup.name().replaceAll("\\W+", "-")));
                } catch (Exception e) {
                    hasFailed = true;
                    e.printStackTrace();
                    bench.record("verdict", new Figures().add("verdict", "failed: " + e));
                }
            }
        }
        System.exit(hasFailed ? 1 : 0); // some clients leave threads behind
    }

    private static Setup withNetworkIfNeeded(Setup setup) {
        boolean isNeeded =
                setup.kind() == Setup.Kind.FAILOVER && Outage.selected().contains(Outage.VANISH);
        return isNeeded ? setup.inPrivateNetwork() : setup;
    }

    private static Setup.Extent widestExtent(String mode, String selection) {
        if (mode.equals("quick")) {
            return Setup.Extent.QUICK;
        }
        return selection.isEmpty() ? Setup.Extent.FULL : Setup.Extent.ON_REQUEST;
    }

    private static boolean isPartOf(String mode, Setup setup) {
        return switch (setup.kind()) {
            case LOAD -> mode.equals("quick") || mode.equals("full");
            case FAILOVER -> Work.MICROS == 0 && (mode.equals("quick") || mode.equals("full"));
            case OPERATIONS -> mode.equals("operations");
            case NETWORK -> mode.equals("network");
            case RACE -> mode.equals("race");
        };
    }

    /** Returns whether the verdict is "ok". */
    private boolean measure(Path logs) throws Exception {
        if (!setup.options().containsKey(PrivateNetwork.OPTION)) {
            return measure(logs, null);
        }
        try (DelayLine line = DelayLine.start(logs)) {
            record("round-trip", new Figures().addAll(line.probe()));
            return measure(logs, line);
        }
    }

    private boolean measure(Path logs, @Nullable DelayLine line) throws Exception {
        try (ServerCluster servers = ServerCluster.start(system, setup, logs);
                ClusterClient client = system.connect(servers.cluster())) {
            Sender sender = () -> ledger.send(client);
            LoadGenerator generator = new LoadGenerator(sender, DRAIN_TIMEOUT, Long.MAX_VALUE, LoadClock.SYSTEM);
            awaitFirstResult(sender);
            List<String> problems = new ArrayList<>();
            switch (setup.kind()) {
                case LOAD -> {
                    measureLoad(generator, client);
                    measureAllocation(generator, servers.pid(awaitLeader(client)));
                }
                case NETWORK -> problems.addAll(measureNetwork(generator, Objects.requireNonNull(line)));
                case RACE -> new Race(generator, ledger, this::record).run(servers, warmUp, awaitLeader(client));
                case FAILOVER -> {
                    generator.closedLoop(64, Duration.ofSeconds(isQuick ? 2 : 10));
                    measureFailovers(servers, client, sender);
                }
                case OPERATIONS -> {
                    fillState(generator);
                    problems.addAll(new Drill(servers, client, ledger, this::record).run());
                    ledger.drain(DRAIN_TIMEOUT);
                }
            }
            String check = ledger.verify(servers);
            String verdict = problems.isEmpty() ? check : "results: " + check + "; " + String.join("; ", problems);
            record(
                    "verdict",
                    new Figures()
                            .add("verdict", verdict)
                            .add("acknowledged", ledger.acknowledged())
                            .add("unknownOutcomes", ledger.unknown())
                            .add("peakResidentMegabytes", servers.peakResidentBytes() >> 20));
            return verdict.equals("ok");
        }
    }

    private void fillState(LoadGenerator generator) throws Exception {
        long requests = PagedTable.stepsToFill(CountingStateMachine.STATE_MEBIBYTES);
        Drill.await("the state to grow", LEADER_TIMEOUT.multipliedBy(2), () -> {
            generator.closedLoop(FILL_WINDOW, Duration.ofMillis(200));
            return ledger.acknowledged() >= requests;
        });
    }

    private void awaitFirstResult(Sender sender) throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (ledger.acknowledged() == 0) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new TimeoutException("the cluster did not respond: lastFailure=" + ledger.lastFailure());
            }
            sender.send();
            ledger.drain(Duration.ofSeconds(1));
        }
    }

    private void measureLoad(LoadGenerator generator, ClusterClient client) throws Exception {
        long endNanos = System.nanoTime() + warmUp.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            applyLoads(generator, client, Duration.ofMillis(500), false);
        }

        MachineUse beforeIdle = MachineUse.now();
        TimeUnit.SECONDS.sleep(2);
        record("idle", new Figures().addAll(MachineUse.now().since(beforeIdle)));

        applyLoads(generator, client, loadTime, true);
    }

    /** Runs after the timed loads, because attaching to the leader disturbs it. */
    private void measureAllocation(LoadGenerator generator, long leaderPid) throws Exception {
        try (LeaderMemory memory = new LeaderMemory()) {
            memory.allocatedBytes(leaderPid); // the first reading loads classes
            long before = memory.allocatedBytes(leaderPid);
            long answers = generator.closedLoop(1, loadTime).latencies().getTotalCount();
            long bytes = LeaderMemory.between(before, memory.allocatedBytes(leaderPid));
            if (bytes != LeaderMemory.UNKNOWN && answers > 0) {
                record("allocation", new Figures().add("leaderBytesPerRequest", bytes / answers));
            }
        }
    }

    /** Applies each selected load once, but skips the rates above one that is not sustained. */
    private void applyLoads(LoadGenerator generator, ClusterClient client, Duration time, boolean isRecorded)
            throws Exception {
        int rateLimit = Integer.MAX_VALUE;
        for (String name :
                System.getProperty("bench.loads", isQuick ? QUICK_LOADS : LOADS).split(",", -1)) {
            int size = Integer.parseInt(name.substring(name.indexOf('-') + 1));
            if (name.startsWith(OfferedLoad.PREFIX)) {
                if (isRecorded) {
                    record(name, OfferedLoad.measure(client, ledger, size, time));
                } else {
                    generator.closedLoop(FILL_WINDOW, time); // an overload would outlast the warm-up
                }
                continue;
            }
            boolean isOpen = name.startsWith("open-");
            if (isOpen && size > rateLimit) {
                continue;
            }
            MachineUse before = MachineUse.now();
            Measurement measured =
                    isOpen ? generator.openLoopUntilSaturated(size, time) : generator.closedLoop(size, time);
            if (isRecorded) {
                record(name, figures(measured, before));
            }
            if (isOpen && measured.perSecond() < SUSTAINED * size) {
                rateLimit = size;
            }
        }
    }

    /** Returns the problems with the delay. */
    private List<String> measureNetwork(LoadGenerator generator, DelayLine line) throws Exception {
        Duration fifth = warmUp.dividedBy(5);
        ledger.skipWork(true); // otherwise the JIT compiler gets too few requests, and too little CPU time
        generator.closedLoop(64, fifth.multipliedBy(3));
        generator.closedLoop(1, fifth);
        ledger.skipWork(false);
        generator.closedLoop(1, fifth);

        List<String> problems =
                new ArrayList<>(recordDelayedLoad("closed-1", line, () -> generator.closedLoop(1, loadTime)));
        problems.addAll(recordDelayedLoad(
                "open-" + NETWORK_RATE, line, () -> generator.openLoopUntilSaturated(NETWORK_RATE, loadTime)));
        return problems;
    }

    private List<String> recordDelayedLoad(String name, DelayLine line, Callable<Measurement> load) throws Exception {
        line.takeTraffic();
        MachineUse before = MachineUse.now();
        Measurement measured = load.call();
        Figures figures = figures(measured, before);
        DelayLine.Traffic traffic = line.takeTraffic();
        figures.addAll(traffic.figures(measured.latencies().getTotalCount()));
        record(name, figures);
        return traffic.problems(DelayLine.DELAY_MICROS);
    }

    /** The figures of a load that has just ended. */
    private static Figures figures(Measurement measured, MachineUse before) throws IOException {
        MachineUse after = MachineUse.now();
        long answers = Math.max(1, measured.latencies().getTotalCount());
        return Figures.of(measured)
                .addAll(after.since(before))
                .add("cpuMicrosPerRequest", after.ownMicrosSince(before) / answers);
    }

    private void measureFailovers(ServerCluster servers, ClusterClient client, Sender sender) throws Exception {
        try (FailoverLoad load = FailoverLoad.start(sender, FAILOVER_RATE, Integer.MAX_VALUE)) {
            for (int kills = Integer.getInteger("bench.kills", isQuick ? 1 : 5); kills > 0; kills--) {
                for (Outage outage : Outage.selected()) {
                    TimeUnit.MILLISECONDS.sleep(isQuick ? 1_500 : 5_000); // a restarted server may still be warming up
                    measureFailover(outage, servers, servers.cluster().nodes().get(awaitLeader(client)), load);
                }
            }
            TimeUnit.MILLISECONDS.sleep(500);
        } catch (TimeoutException e) {
            throw new IOException("no result since the leader was killed: lastFailure=" + ledger.lastFailure(), e);
        }
        ledger.drain(DRAIN_TIMEOUT);
    }

    static int awaitLeader(ClusterClient client) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            int leader = client.leader();
            if (leader >= 0) {
                return leader;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new IllegalStateException("the client did not find the leader: timeout=" + LEADER_TIMEOUT);
    }

    private void measureFailover(Outage outage, ServerCluster servers, Node leader, FailoverLoad load)
            throws Exception {
        Figures figures = new Figures();
        if (outage == Outage.LAG) {
            figures.add("behindMillis", letFollowerLag(servers, leader));
        }
        long unknownBefore = ledger.unknown();
        Duration failover = load.timeFailover(() -> outage.begin(servers, leader), LEADER_TIMEOUT);
        TimeUnit.SECONDS.sleep(1);
        outage.end(servers, leader);
        long restartNanos = System.nanoTime();
        long acknowledged = ledger.acknowledged();
        servers.launch(leader);
        servers.awaitStarted(leader);
        servers.awaitCount(leader, () -> acknowledged);
        record(
                outage.prefix() + FAILOVER_RATE,
                figures.add("failoverMillis", failover.toNanos() / 1e6)
                        .add("unknownOutcomes", ledger.unknown() - unknownBefore)
                        .add("rejoinMillis", (System.nanoTime() - restartNanos) / 1e6));
    }

    /** Returns how far behind the follower is, in milliseconds. The followers take turns, since a system may prefer one as its leader. */
    private double letFollowerLag(ServerCluster servers, Node leader) throws IOException, InterruptedException {
        Node follower = servers.leaderLast(leader.index()).get(lags++ % 2);
        ledger.lag(follower.index());
        TimeUnit.MILLISECONDS.sleep(Lag.BEHIND.plusSeconds(1).toMillis());
        long behind = ledger.highestCount() - servers.count(follower);
        ledger.lag(Lag.NO_NODE);
        return behind * 1e3 / FAILOVER_RATE;
    }

    private void record(String measurement, Figures figures) throws IOException {
        recorder.record(setup.name(), measurement, figures);
    }
}
