package io.dsfm.maelstrom.harness.fault;

import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.process.NodeAdmin;
import io.dsfm.maelstrom.harness.process.NodeCluster;
import io.dsfm.ratis.harness.agent.DiskControl;
import io.dsfm.ratis.harness.fault.FaultListener;
import io.dsfm.ratis.harness.fault.GroupFaults;
import io.dsfm.ratis.harness.fault.Healer;
import io.dsfm.ratis.harness.fault.ShuffledCycle;
import io.dsfm.ratis.harness.fault.WriteGate;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Alternates between injecting a fault and healing it, until stopped. Only one fault is active at a time, so a quorum
 * stays available unless the fault targets all nodes, or the group has shrunk. Snapshots and membership changes are the
 * exceptions: they overlap other faults. The events {@link #NO_QUORUM} and {@link #QUORUM} enclose the time without a quorum.
 *
 * <p>Threading: one thread calls {@link #run}; any thread may call {@link #stop}.
 */
public final class Nemesis {

    /** The event after a fault that leaves no quorum of the current voters. */
    public static final String NO_QUORUM = "start-no-quorum";
    /** The event after such a fault was healed. */
    public static final String QUORUM = "stop-no-quorum";

    private static final long POLL_MILLIS = 20;

    private final NodeCluster cluster;
    private final Network network;
    private final FaultListener listener;
    private final Roster roster;
    private final WriteGate writes = new WriteGate();
    private final MemberFaults members;
    private final Targets targets;
    private final GroupFaults faults;
    private final ClockFaults clocks;
    private final LinkFaults links;
    private final DiskFaults disks;
    private final SnapshotFaults snapshots;
    private final List<FaultKind> kinds;
    private final long intervalNanos;
    private final LongSupplier acknowledged;
    private final Random random;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
    private volatile boolean hasStruck;

    /**
     * Creates a nemesis.
     *
     * @param kinds the faults to choose from; network faults are skipped for a single node
     * @param interval the mean duration of a fault, and the mean pause between faults
     * @param acknowledged counts the operations that have succeeded
     * @param minVoters how far membership changes may shrink the group
     */
    public Nemesis(
            NodeCluster cluster,
            Network network,
            List<String> nodes,
            List<FaultKind> kinds,
            Duration interval,
            LongSupplier acknowledged,
            int minVoters,
            Random random,
            FaultListener listener) {
        this.cluster = cluster;
        this.network = network;
        this.listener = listener;
        this.roster = new Roster(nodes);
        this.targets = new Targets(List.copyOf(nodes), roster, random);
        NodeAdmin admin = new NodeAdmin(network, nodes);
        this.members = new MemberFaults(cluster, network, admin, targets, roster, listener, minVoters);
        this.faults = new GroupFaults(new SimulatedGroup(cluster, network, admin), writes, listener);
        this.clocks = new ClockFaults(cluster, targets, listener);
        this.links = new LinkFaults(network, admin, faults, targets, listener);
        this.disks = new DiskFaults(cluster, targets, listener);
        this.snapshots = new SnapshotFaults(cluster, targets, listener);
        this.kinds = kinds.stream()
                .filter(kind -> kind.group() != FaultKind.Group.LINKS || links.arePossible())
                .filter(kind -> kind != FaultKind.MEMBERSHIP || members.arePossible())
                .toList();
        this.intervalNanos = interval.toNanos();
        this.acknowledged = acknowledged;
        this.random = random;
    }

    /** Injects faults until {@link #stop} is called. All faults are healed when this method returns. */
    public void run() throws IOException, InterruptedException {
        ShuffledCycle<FaultKind> order = new ShuffledCycle<>(kinds, random); // so that even a short run sees every kind
        if (kinds.isEmpty()) {
            stopped.await();
        }
        long acknowledgedBefore = 0;
        while (!awaitStop()) {
            FaultKind kind = order.draw();
            boolean hasShrunk = roster.voters().size() < targets.nodes().size();
            if (kind.group() == FaultKind.Group.DISKS && hasShrunk && roster.tolerance() == 0) {
                continue; // the disk may hold the only copy
            }
            if (kind.canLoseData() && !awaitAcknowledgedBeyond(acknowledgedBefore)) {
                break;
            }
            overlapWithSnapshot();
            Healer healer = inject(kind);
            if (kind.canLoseData()) {
                acknowledgedBefore = acknowledged.getAsLong();
            }
            endure(kind, healer);
        }
        members.restartOutsiders();
    }

    /** Waits until a fault has something new to destroy. Returns false if the nemesis was stopped first. */
    private boolean awaitAcknowledgedBeyond(long operations) throws InterruptedException {
        while (acknowledged.getAsLong() <= operations) {
            if (stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }

    /** Whether it has faults to inject, but none has taken effect yet. Any thread may call it. */
    public boolean hasYetToStrike() {
        return !kinds.isEmpty() && !hasStruck;
    }

    /** Lets an injected fault last, and heals it. */
    private void endure(FaultKind kind, Healer healer) throws IOException, InterruptedException {
        // In a group that has shrunk, a network fault may affect only the links of removed nodes.
        if (kind.group() != FaultKind.Group.LINKS || roster.hasLink(network::impairs)) {
            counts.merge(kind, 1, Integer::sum);
            hasStruck = true;
        }
        boolean hasQuorum = roster.hasQuorum(
                (one, other) -> cluster.isRunning(one) && cluster.isRunning(other) && network.connects(one, other));
        if (!hasQuorum) {
            listener.onFault(NO_QUORUM, "voters " + roster.voters());
        }
        if (kind != FaultKind.RESTART_ALL && kind != FaultKind.POWER_ALL && kind != FaultKind.MEMBERSHIP) {
            awaitStop();
            overlapWithSnapshot();
        }
        healer.heal();
        if (!hasQuorum) {
            listener.onFault(QUORUM, "");
        }
    }

    /** Injects one of the test's other faults into a membership change. Disk faults would exceed what the group tolerates. */
    private void interruptChange(String leader) throws IOException, InterruptedException {
        List<FaultKind> possible = kinds.stream()
                .filter(kind -> kind != FaultKind.MEMBERSHIP && kind.group() != FaultKind.Group.DISKS)
                .toList();
        if (!possible.isEmpty() && stopped.getCount() > 0) {
            FaultKind kind = targets.oneOf(possible);
            endure(kind, kind == FaultKind.ISOLATED_LEADER ? links.isolate(leader) : inject(kind));
        }
    }

    private Healer kill(List<String> nodes) throws IOException, InterruptedException {
        Healer restart = faults.kill(nodes);
        return kinds.contains(FaultKind.CLOSED_LINKS) ? links.closeLinksTo(nodes, restart) : restart;
    }

    /** Tells the clients when they may write. */
    public WriteGate writes() {
        return writes;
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

    /** The effective faults per kind. Call after {@link #run} has returned. */
    public Map<FaultKind, Integer> counts() {
        return Collections.unmodifiableMap(counts);
    }

    private Healer inject(FaultKind kind) throws IOException, InterruptedException {
        return switch (kind) {
            case PARTITION -> links.partition(false);
            case CLOSED_LINKS -> links.partition(true);
            case ISOLATED_LEADER -> links.isolateIdleLeader();
            case SLOW_LINK -> links.slow();
            case FLAPPING_LINK -> links.flap();
            case KILL -> kill(targets.minority());
            case RESTART_ALL -> faults.kill(roster.members());
            case POWER -> faults.cutPower(List.of(targets.one()));
            case POWER_ALL -> faults.cutPower(roster.members());
            case PAUSE -> faults.pause(targets.minority());
            case CLOCK -> clocks.jumpClock(targets.one());
            case DISK_FULL -> disks.failWrites(targets.one(), DiskControl.Fault.FULL, kind.label());
            case DISK_SLOW -> disks.slow(targets.one());
            case DISK_ERROR -> disks.failWrites(targets.one(), DiskControl.Fault.ERROR, kind.label());
            case DISK_LOST -> disks.replace(targets.one());
            case TORN_WRITE -> disks.tear(targets.one());
            case BIT_FLIP -> disks.flipBit(targets.one());
            case SNAPSHOT -> snapshots.requestEverywhere();
            case MEMBERSHIP -> {
                members.change(this::interruptChange);
                yield () -> {};
            }
        };
    }
}
