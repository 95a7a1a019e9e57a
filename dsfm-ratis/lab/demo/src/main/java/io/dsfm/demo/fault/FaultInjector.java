package io.dsfm.demo.fault;

import io.dsfm.demo.load.Gate;
import io.dsfm.demo.load.PhaseRecorder;
import io.dsfm.demo.load.ResultListener;
import io.dsfm.ratis.cluster.ClusterException;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeDeath;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.harness.process.Polling;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Kills or suspends the leader at the scheduled points in the order flow, brings it back, and measures failover and
 * recovery. When a fault is due, the load pauses until all nodes have recovered and the leader is known, so that the
 * group never loses quorum. The signal is sent after the load has resumed, so that it hits orders in flight.
 *
 * <p>A node that is killed from outside is restarted too. Any other exit fails the run: the node stays down, and
 * no more faults are injected.
 *
 * <p>Threading: {@link #pass} and {@link #awaitRecovered} run on the submitting thread, result callbacks on client
 * threads, and {@link #onDeath} on any thread. Recoveries run on a pool.
 */
public final class FaultInjector implements Gate, ResultListener, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration DOWN = Duration.ofSeconds(1);
    private static final Duration STOPPED = Duration.ofSeconds(5);
    /** How long the load must have run again after a pause until the number of orders in flight is back to normal. */
    private static final Duration FLOWING = Duration.ofMillis(20);

    private static final Duration MIN_REPORTED_PAUSE = Duration.ofMillis(200);
    private static final long POLL_MILLIS = 50;

    private final LocalCluster cluster;
    private final FaultSchedule schedule;
    private final FaultKind kind;
    private final boolean staysUp;
    private final PhaseRecorder phases;
    private final Consumer<String> events;

    private final FailoverTimer failoverTimer = new FailoverTimer();
    private final ExecutorService recoverers = Executors.newCachedThreadPool(Daemons.named("demo-recovery"));
    private final List<Future<?>> recoveries = new CopyOnWriteArrayList<>();
    private final List<Fault> faults = new CopyOnWriteArrayList<>();

    /** The target of the next fault, chosen when the fault is due. */
    private @Nullable NodeProcess target;

    private long flowsSinceNanos;
    private int injected;
    private long lastFaultAfter;
    private volatile boolean disabled;

    /** The number of results received. */
    private final AtomicLong answered = new AtomicLong();

    /**
     * Creates the injector.
     *
     * @param staysUp whether the group keeps running afterwards, so that the user can cause more failovers
     * @param events receives progress messages
     */
    public FaultInjector(
            LocalCluster cluster,
            FaultSchedule schedule,
            FaultKind kind,
            boolean staysUp,
            PhaseRecorder phases,
            Consumer<String> events) {
        this.cluster = cluster;
        this.schedule = schedule;
        this.kind = kind;
        this.staysUp = staysUp;
        this.phases = phases;
        this.events = events;
    }

    @Override
    public long pass(long submitted) throws InterruptedException {
        if (disabled || !schedule.due(injected, submitted)) {
            return 0;
        }
        NodeProcess leader = target;
        long held = 0;
        if (leader == null || !leader.isAlive()) {
            long start = System.nanoTime();
            awaitRecovered();
            if (injected == 0) {
                cluster.awaitReady(TIMEOUT);
            }
            leader = cluster.awaitLeader(TIMEOUT);
            target = leader;
            flowsSinceNanos = System.nanoTime();
            held = flowsSinceNanos - start;
            if (held > MIN_REPORTED_PAUSE.toNanos()) {
                events.accept("load paused for " + Numbers.fixed(held / 1e9, 1) + " s until all nodes had recovered");
            }
        }
        long inFlight = submitted - answered.get();
        boolean flows = inFlight > 0 && System.nanoTime() - flowsSinceNanos > FLOWING.toNanos();
        if (flows || submitted >= schedule.latest(injected + 1)) {
            inject(leader, submitted, inFlight);
        }
        return held;
    }

    private void inject(NodeProcess leader, long submitted, long inFlight) {
        target = null;
        injected++;
        lastFaultAfter = submitted;
        phases.beginFailover();
        // Taken before the signal, so that the failover time can be overstated but never understated.
        long injectedNanos = System.nanoTime();
        switch (kind) {
            case KILL -> leader.kill();
            case STOP -> leader.suspend();
        }
        CompletableFuture<Long> failover = failoverTimer
                .begin(submitted, injectedNanos)
                .whenComplete((tookNanos, failure) -> phases.endFailover(System.nanoTime()));
        events.accept(kind.signal() + " to " + leader.id() + " (leader) after " + submitted + " orders, " + inFlight
                + " of them in flight");
        // A warm-up takes CPU from the other nodes, and pays off only in a later failover.
        WarmUpMode warmUp = staysUp || injected < schedule.faults() ? WarmUpMode.BACKGROUND : WarmUpMode.NEVER;
        recover(leader, () -> recoverTarget(leader, warmUp, inFlight, injectedNanos, failover));
    }

    /** The number of orders submitted before the last fault, or 0. For the submitting thread. */
    public long lastFaultAfter() {
        return lastFaultAfter;
    }

    @Override
    public void onResult(long order, long nowNanos) {
        answered.incrementAndGet();
        failoverTimer.onResult(order, nowNanos);
    }

    /** Handles the exit of a node that this injector did not kill. */
    public void onDeath(NodeDeath death) {
        if (!death.bySignal()) {
            disabled = true;
            events.accept(death.toString());
            return;
        }
        events.accept(death.node() + " was killed externally, exit status " + death.exitStatus());
        NodeProcess node = cluster.node(death.node());
        recover(node, () -> {
            node.restart();
            awaitCaughtUp(node);
            return null;
        });
    }

    /** Waits until every node that went down is back and caught up. */
    public void awaitRecovered() throws InterruptedException {
        for (Future<?> recovery : recoveries) {
            try {
                recovery.get();
            } catch (ExecutionException e) {
                throw new ClusterException(
                        "a node did not recover: " + e.getCause().getMessage(), e.getCause());
            }
        }
    }

    /** The faults from which the group has recovered so far. */
    public List<Fault> faults() {
        return List.copyOf(faults);
    }

    @Override
    public void close() {
        recoverers.shutdownNow();
    }

    private void recover(NodeProcess node, Callable<?> recovery) {
        phases.beginRecovery();
        recoveries.add(recoverers.submit(() -> {
            recovery.call();
            if (tryAwaitKeepingUp(node)) {
                phases.endRecovery(System.nanoTime());
            }
            return null;
        }));
    }

    /**
     * Waits until the node is less than one poll behind the load, because more orders were acknowledged while it caught
     * up. At an unlimited rate, that may never happen before the load pauses.
     */
    private boolean tryAwaitKeepingUp(NodeProcess node) throws InterruptedException {
        AtomicLong atLastPoll = new AtomicLong(answered.get());
        return Polling.until(TIMEOUT, POLL_MILLIS, () -> {
            long target = atLastPoll.getAndSet(answered.get());
            return !node.isAlive() || reached(node) >= target; // another exit starts its own recovery
        });
    }

    private Fault recoverTarget(
            NodeProcess node, WarmUpMode warmUp, long inFlight, long injectedNanos, Future<Long> failover)
            throws InterruptedException, ExecutionException {
        long failoverNanos = awaitFailover(failover, node);
        String leader = cluster.leader().map(NodeProcess::id).orElse("another node");
        events.accept(leader + " is serving, " + Numbers.fixed(failoverNanos / 1e6, 1) + " ms after the signal");
        if (kind == FaultKind.KILL) {
            TimeUnit.NANOSECONDS.sleep(DOWN.toNanos());
            node.restart(warmUp);
        } else {
            TimeUnit.NANOSECONDS.sleep(injectedNanos + STOPPED.toNanos() - System.nanoTime());
            node.resume();
        }
        awaitCaughtUp(node);
        long recoveryNanos = System.nanoTime() - injectedNanos;
        events.accept(String.format(
                Locale.ROOT, "%s is back and caught up, %.1f s after the signal", node.id(), recoveryNanos / 1e9));
        Fault fault = new Fault(kind, node.id(), inFlight, injectedNanos, failoverNanos, recoveryNanos);
        faults.add(fault);
        return fault;
    }

    private static long awaitFailover(Future<Long> failover, NodeProcess node)
            throws InterruptedException, ExecutionException {
        try {
            return failover.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new ClusterException("failover timed out: node=" + node.id() + ", timeout=" + TIMEOUT, e);
        }
    }

    /**
     * Waits until the node has executed and released every order acknowledged so far. A node that is still replaying
     * its log would take CPU from the next failover.
     */
    private void awaitCaughtUp(NodeProcess node) throws InterruptedException {
        long target = answered.get();
        if (!Polling.until(TIMEOUT, POLL_MILLIS, () -> reached(node) >= target)) {
            throw new ClusterException("node did not catch up: node=" + node.id() + ", sequence=" + target
                    + ", timeout=" + TIMEOUT + "\n" + node.logTail());
        }
    }

    private static long reached(NodeProcess node) {
        return node.glance()
                .map(status -> Math.min(executed(status), status.getReleasedSequence()))
                .orElse(0L);
    }

    /** The highest sequence that all of a node's instances have executed. */
    public static long executed(Status status) {
        return status.getInstancesList().stream()
                .mapToLong(InstanceStatus::getSequence)
                .min()
                .orElse(0);
    }
}
