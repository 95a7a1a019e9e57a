package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.harness.load.FailoverLoad;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.StallRecorder;
import io.dsfm.ratis.harness.load.StallRecorder.Period;
import io.dsfm.ratis.harness.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/**
 * Runs the {@link OperationsScenario} under an open-loop load, and records what clients saw during each event and between events.
 *
 * <p>Threading: one thread runs the events, while another sends the requests.
 */
final class Drill {

    /** The name of the periods between events. */
    static final String NO_EVENT = "no event";

    /** Requests per second. */
    private static final int RATE = Integer.getInteger("bench.rate", 5_000);
    /** The planned duration. The warm-up comes before it, and is at most half as long. */
    private static final Duration DURATION = Duration.ofSeconds(Integer.getInteger("bench.seconds", 300));

    private static final Duration WARM_UP = Duration.ofSeconds(20);
    /** An event includes this time after answers flow again, to catch its aftereffects. */
    private static final Duration AFTERMATH = Duration.ofSeconds(2);
    /** No event starts later than this after the planned end, so that a failing system cannot take forever. */
    private static final Duration MAX_OVERRUN = Duration.ofMinutes(3);

    private static final long POLL_MILLIS = 20;

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    /** Receives each measurement as soon as it is known. */
    @FunctionalInterface
    interface Listener {
        void record(String measurement, Figures figures) throws IOException;
    }

    private final ServerCluster servers;
    private final ClusterClient client;
    private final Ledger ledger;
    private final Listener listener;
    private final List<String> problems = new ArrayList<>();
    /** Replaced at the end of the warm-up. */
    private volatile StallRecorder recorder = new StallRecorder(System.nanoTime());

    Drill(ServerCluster servers, ClusterClient client, Ledger ledger, Listener listener) {
        this.servers = servers;
        this.client = client;
        this.ledger = ledger;
        this.listener = listener;
    }

    /** Warms up and runs the scenario. Returns a description of each event that failed. */
    List<String> run() throws Exception {
        try (FailoverLoad load = FailoverLoad.start(
                () -> ledger.send(client),
                RATE,
                (dueNanos, nowNanos, isAnswered) -> recorder.record(dueNanos, nowNanos, isAnswered))) {
            TimeUnit.NANOSECONDS.sleep(Math.min(WARM_UP.toNanos(), DURATION.toNanos() / 2));
            awaitAnswers();
            MachineUse before = MachineUse.now();
            recorder = new StallRecorder(System.nanoTime());
            try {
                OperationsScenario.run(this);
            } catch (IOException | TimeoutException e) {
                problems.add("the scenario was cut short: " + e.getMessage());
            }
            endIdlePeriod();
            recordTotal(MachineUse.now().since(before));
        }
        return problems;
    }

    ServerCluster servers() {
        return servers;
    }

    /** Lets the load run until this share of the planned duration has passed. */
    void idleUntil(double share) throws InterruptedException {
        LoadClock.SYSTEM.awaitNanos(recorder.total().beginNanos() + (long) (share * DURATION.toNanos()));
    }

    /** Runs an event, waits until clients have recovered from it, and records it. Returns whether it succeeded. */
    boolean event(String name, Action action) throws IOException, InterruptedException, TimeoutException {
        long elapsedNanos = System.nanoTime() - recorder.total().beginNanos();
        if (elapsedNanos > DURATION.plus(MAX_OVERRUN).toNanos()) {
            throw new TimeoutException("out of time before: " + name);
        }
        endIdlePeriod();
        Map<String, String> notes = new HashMap<>();
        boolean isDone = false;
        try {
            action.run();
            awaitAnswers();
            TimeUnit.NANOSECONDS.sleep(Math.min(AFTERMATH.toNanos(), DURATION.toNanos() / 10));
            awaitAnswers();
            isDone = true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            notes.put("problem", String.valueOf(e.getMessage()));
            problems.add(name + ": " + e.getMessage());
        }
        endPeriod(name, notes);
        return isDone;
    }

    Node leader() throws InterruptedException {
        return servers.cluster().nodes().get(PeerBench.awaitLeader(client));
    }

    /** All nodes, the followers first. */
    List<Node> leaderLast() throws InterruptedException {
        return servers.leaderLast(PeerBench.awaitLeader(client));
    }

    void snapshot() throws IOException, InterruptedException {
        servers.snapshot(leaderLast());
    }

    /** Waits until the node keeps up with the answers that the client receives. */
    void awaitCaughtUp(Node node) throws IOException, InterruptedException {
        servers.awaitCount(node, ledger::highestCount);
    }

    static void await(String what, Duration timeout, Callable<Boolean> condition) throws Exception {
        if (!Polling.until(timeout, POLL_MILLIS, condition::call)) {
            throw new TimeoutException("timed out waiting for " + what + ": seconds=" + timeout.toSeconds());
        }
    }

    private void awaitAnswers() throws Exception {
        long nowNanos = System.nanoTime();
        await("answers", Operator.TIMEOUT, () -> recorder.hasAnsweredSince(nowNanos));
    }

    /** The moment between two consecutive events belongs to the second. */
    private void endIdlePeriod() throws IOException {
        if (System.nanoTime() - recorder.total().endNanos() > TimeUnit.SECONDS.toNanos(1)) {
            endPeriod(NO_EVENT, Map.of());
        }
    }

    private void endPeriod(String name, Map<String, String> notes) throws IOException {
        Period period = recorder.endPeriod(System.nanoTime());
        Figures figures = figures(period);
        figures.add("event", name);
        figures.add("atSeconds", (period.beginNanos() - recorder.total().beginNanos()) / 1e9);
        figures.addAll(notes);

        listener.record("event", figures);
    }

    private void recordTotal(Map<String, Double> machineUse) throws IOException {
        recorder.endPeriod(System.nanoTime());
        Histogram waits = recorder.waits();
        Figures figures = figures(recorder.total());
        figures.addAll(machineUse);
        figures.add("rate", RATE);
        figures.add("stateMebibytes", CountingStateMachine.STATE_MEBIBYTES);
        figures.add("requests", waits.getTotalCount());
        figures.add("p50Millis", waits.getValueAtPercentile(50) / 1e6);
        figures.add("p99Millis", waits.getValueAtPercentile(99) / 1e6);
        figures.add("p9999Millis", waits.getValueAtPercentile(99.99) / 1e6);
        listener.record("scenario", figures);
    }

    private Figures figures(Period period) throws IOException {
        return new Figures()
                .addAll(Map.of(
                        "seconds", (period.endNanos() - period.beginNanos()) / 1e9,
                        "maxMillis", period.longestWaitNanos() / 1e6,
                        "stalledMillis", period.stalledNanos() / 1e6,
                        "failures", period.failed(),
                        "gcMillis", servers.gcLogs().longestPauseMillis(period.beginNanos(), period.endNanos())));
    }
}
