package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Alternates between injecting a fault and healing it, until stopped. Only one fault is active at a time, so a quorum
 * stays available unless the fault targets all nodes. Snapshots are the exception: they overlap other faults.
 *
 * <p>Threading: one thread calls {@link #run}; any thread may call {@link #stop}.
 */
public final class Nemesis {

    private final List<String> nodes;
    private final Targets targets;
    private final ProcessFaults processes;
    private final LinkFaults links;
    private final DiskFaults disks;
    private final SnapshotFaults snapshots;
    private final List<FaultKind> kinds;
    private final long intervalNanos;
    private final Random random;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);

    /**
     * Creates a nemesis.
     *
     * @param kinds the faults to choose from; network faults are skipped for a single node
     * @param interval the mean duration of a fault, and the mean pause between faults
     */
    public Nemesis(
            NodeCluster cluster,
            Network network,
            List<String> nodes,
            List<FaultKind> kinds,
            Duration interval,
            Random random,
            FaultListener listener) {
        this.nodes = List.copyOf(nodes);
        this.targets = new Targets(this.nodes, random);
        this.processes = new ProcessFaults(cluster, targets, listener);
        this.links = new LinkFaults(network, targets, listener);
        this.disks = new DiskFaults(cluster, targets, listener);
        this.snapshots = new SnapshotFaults(cluster, targets, listener);
        this.kinds = kinds.stream()
                .filter(kind -> kind.group() != FaultKind.Group.LINKS || links.arePossible())
                .toList();
        this.intervalNanos = interval.toNanos();
        this.random = random;
    }

    /** Injects faults until {@link #stop} is called. All faults are healed when this method returns. */
    public void run() throws IOException, InterruptedException {
        ShuffledCycle<FaultKind> order = new ShuffledCycle<>(kinds, random); // so that even a short run sees every kind
        while (!kinds.isEmpty() && !awaitStop()) {
            FaultKind kind = order.draw();
            overlapWithSnapshot();
            Healer healer = inject(kind);
            counts.merge(kind, 1, Integer::sum);
            if (kind != FaultKind.RESTART_ALL && kind != FaultKind.POWER_ALL) {
                awaitStop();
                overlapWithSnapshot();
            }
            healer.heal();
        }
    }

    private void overlapWithSnapshot() throws InterruptedException {
        if (kinds.contains(FaultKind.SNAPSHOT)) {
            snapshots.overlap();
        }
    }

    /** Waits for a randomized interval, and returns whether the nemesis was stopped. */
    private boolean awaitStop() throws InterruptedException {
        long waitNanos = (long) (intervalNanos * (0.5 + random.nextDouble()));
        return stopped.await(waitNanos, TimeUnit.NANOSECONDS);
    }

    public void stop() {
        stopped.countDown();
    }

    /** The injected faults per kind. Call after {@link #run} has returned. */
    public Map<FaultKind, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }

    private Healer inject(FaultKind kind) throws IOException, InterruptedException {
        return switch (kind) {
            case PARTITION -> links.partition();
            case SLOW_LINK -> links.slow();
            case FLAPPING_LINK -> links.flap();
            case KILL -> processes.kill(targets.minority());
            case RESTART_ALL -> processes.kill(nodes);
            case POWER -> processes.cutPower(List.of(targets.one()));
            case POWER_ALL -> processes.cutPower(nodes);
            case PAUSE -> processes.pause(targets.minority());
            case CLOCK -> processes.jumpClock(targets.one());
            case DISK_FULL -> disks.fill(targets.one());
            case DISK_SLOW -> disks.slow(targets.one());
            case DISK_ERROR -> disks.fail(targets.one());
            case DISK_LOST -> disks.replace(targets.one());
            case TORN_WRITE -> disks.tear(targets.one());
            case BIT_FLIP -> disks.flipBit(targets.one());
            case SNAPSHOT -> snapshots.requestEverywhere();
        };
    }
}
