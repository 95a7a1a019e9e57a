package io.dsfm.demo;

import io.dsfm.demo.fault.Fault;
import io.dsfm.demo.load.Gate;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.sample.matching.MatchingApplication;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Customizes a demo run: how the nodes are configured, what is done to them under load, and what must be true afterwards.
 * This base class leaves the nodes alone, and serves a demo without a drill. Each drill is a subclass.
 *
 * <p>Threading: {@link #script} runs on a background thread; the submitting thread calls all other hooks.
 */
class Scenario implements Gate, AutoCloseable {

    /** How long a script waits for any one step. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The JVM of an out-of-process instance. */
    static final ProcessOptions SMALL_JVM = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx96m");

    private static final long POLL_MILLIS = 50;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private Consumer<String> listener = event -> {};
    private long startNanos;
    private @Nullable Thread thread;
    private volatile @Nullable String failure;
    private volatile boolean isOver;

    String application() {
        return MatchingApplication.NAME;
    }

    NodeConfig configure(NodeConfig config) {
        return config;
    }

    /** A drill disturbs the group in its own ways, so its run is not divided into phases. */
    final boolean isDrill() {
        return getClass() != Scenario.class;
    }

    /** Whether the reported latency excludes the first seconds of the load. */
    boolean excludesWarmUp() {
        return false;
    }

    /** Whether instances are meant to diverge, so that a divergence is not a finding. */
    boolean expectsDivergence() {
        return false;
    }

    /** Whether the report shows which variant's outputs came first. */
    boolean reportsWins() {
        return true;
    }

    /** Acts on the nodes while the load runs. An exception from the cluster or a client fails the run. */
    void script(LocalCluster cluster) throws InterruptedException {}

    @Override
    public long pass(long submitted) throws InterruptedException {
        return 0;
    }

    /** Waits, after the load, until the nodes have recovered from the script. */
    void awaitRecovery() throws InterruptedException {
        Objects.requireNonNull(thread).join(TIMEOUT.toMillis());
    }

    /** Checks the final state of the nodes, and adds a finding for everything that should have happened but did not. */
    void judge(Map<NodeProcess, Status> statuses, LatencyRecorder latencies, List<String> findings) {}

    /** The faults that the script injected, for the report. Called after {@link #judge}. */
    List<Fault> faults() {
        return List.of();
    }

    /** Starts the script. {@code onEvent} receives each event as it happens. */
    final void start(LocalCluster cluster, Consumer<String> onEvent) {
        listener = onEvent;
        startNanos = System.nanoTime();
        thread = Daemons.named("demo-background").newThread(() -> runScript(cluster));
        thread.start();
    }

    private void runScript(LocalCluster cluster) {
        try {
            script(cluster);
        } catch (ClusterException | GroupClientException | CompletionException e) {
            failure = String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the scenario was closed
        } finally {
            isOver = true;
        }
    }

    /** Whether the script has finished or failed. */
    final boolean isOver() {
        return isOver;
    }

    final Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Prints an event now, and adds it to the report with its time. */
    final void event(String text) {
        note(Numbers.fixed((System.nanoTime() - startNanos) / 1e9, 1) + " s into the load: " + text);
        listener.accept(text);
    }

    /** Adds a line to the report's events. */
    final void note(String text) {
        events.add(text);
    }

    final List<String> events() {
        return List.copyOf(events);
    }

    /** Polls a condition for up to {@link #TIMEOUT}, and returns whether it became true. */
    static boolean await(BooleanSupplier condition) throws InterruptedException {
        return Polling.until(TIMEOUT, POLL_MILLIS, condition::getAsBoolean);
    }

    @Override
    public void close() throws InterruptedException {
        if (thread != null) {
            thread.interrupt();
            thread.join();
        }
    }
}
