package io.dsfm.demo;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.Pace;
import io.dsfm.ratis.harness.load.Throttle;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.sample.matching.flow.GeneratedFlow;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * {@code --stay}: keeps the group running under a light load after the report, so that the user can kill nodes and
 * watch the live page. Nodes that exit are restarted.
 *
 * <p>Threading: one thread calls {@link #run}; restarts run on a background thread.
 *
 * @param rate orders per second, capped at {@link #MAX_RATE} so that the machine stays usable
 */
record StayUp(LocalCluster cluster, double rate, long seed, Consumer<String> events) {

    private static final double MAX_RATE = 500;
    private static final int MAX_IN_FLIGHT = 100;
    private static final long RESTART_SECONDS = 10;
    /** Effectively endless. */
    private static final long ORDERS = 1_000_000_000L;

    /** Runs until the thread is interrupted. */
    void run() throws InterruptedException {
        ScheduledExecutorService restarts =
                Executors.newSingleThreadScheduledExecutor(Daemons.named("demo-background"));
        cluster.onDeath(death -> {
            events.accept(death.node() + " has exited and will be restarted in " + RESTART_SECONDS + " s");
            restarts.schedule(() -> restart(cluster.node(death.node())), RESTART_SECONDS, TimeUnit.SECONDS);
        });
        events.accept("the group keeps running until Ctrl-C; try killing a node: "
                + cluster.nodes().stream()
                        .map(node -> "kill -9 " + node.pid() + " (" + node.id() + ")")
                        .collect(Collectors.joining(", ")));
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(cluster.clientAddresses()).build())) {
            submit(client, new GeneratedFlow(seed, ORDERS));
        } finally {
            restarts.shutdownNow();
        }
    }

    private void submit(GroupClient client, OrderFlow flow) throws InterruptedException {
        Pace pace =
                Pace.staggered(rate == 0 ? MAX_RATE : Math.min(rate, MAX_RATE), new Random(seed), System.nanoTime());
        Throttle throttle = new Throttle(pace, MAX_IN_FLIGHT, LoadClock.SYSTEM);
        while (true) {
            if (throttle.acquire(Duration.ofSeconds(1)) != Throttle.TIMED_OUT) {
                // Failures are ignored, because the run has already been verified.
                client.submit(Objects.requireNonNull(flow.next()))
                        .whenComplete((result, failure) -> throttle.release());
            }
        }
    }

    private void restart(NodeProcess node) {
        try {
            node.restart();
            events.accept(node.id() + " has restarted: kill -9 " + node.pid());
        } catch (ClusterException | IllegalStateException e) {
            events.accept(node.id() + " failed to restart: " + e.getMessage());
        }
    }
}
