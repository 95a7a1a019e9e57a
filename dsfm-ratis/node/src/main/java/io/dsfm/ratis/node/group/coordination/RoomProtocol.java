package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.NodeHeaps;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.support.memory.HeapUsage;
import io.dsfm.ratis.support.memory.HeapUsage.Pressure;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether full heaps or disks leave no quorum with room, and logs this node's heap pressure. A full node tells all
 * members, so that a new leader knows from its first request on. A group with room sends nothing.
 *
 * <p>Threading: {@link #tick} on the tick thread; the rest on any thread, non-blocking.
 */
public final class RoomProtocol {

    private static final Logger LOG = LoggerFactory.getLogger(RoomProtocol.class);

    /** How long a notice counts unless it is repeated. Long enough for most full collections. */
    private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * A voter whose heap or disk is full, and which the group cannot do without.
     *
     * @param sinceNanos since when there has been no quorum with room, as far as this node knows
     */
    public record Shortage(String node, HeapUsage usage, boolean lacksSpace, long sinceNanos) {

        public boolean isOfHeap() {
            return isFull(usage);
        }

        /** Tells a client or an operator what has happened, and what helps. */
        public String describe() {
            String cause = isOfHeap()
                    ? "the heap of a node is full: node=" + node + ", " + usage.describe()
                    : "the disk of a node is nearly full: node=" + node;
            return "new commands are refused because " + cause + "; retry after an operator has made room";
        }
    }

    private record Notice(HeapUsage usage, boolean lacksSpace, long receivedNanos) {}

    private final String self;
    private final Members members;
    private final PeerNetwork network;
    private final NodeHeaps heaps;
    private final DiskWatch disk;
    private final BooleanSupplier isLeader;
    /** The full members, including this node. */
    private final Map<String, Notice> notices = new ConcurrentHashMap<>();

    private volatile @Nullable Shortage shortage;
    private Pressure announced = Pressure.NORMAL;
    private boolean hasAnnouncedDisk;
    private long announceUntilNanos = System.nanoTime();
    private boolean hasWarned;

    public RoomProtocol(
            String self,
            Members members,
            PeerNetwork network,
            NodeHeaps heaps,
            DiskWatch disk,
            BooleanSupplier isLeader) {
        this.disk = disk;
        this.isLeader = isLeader;
        this.self = self;
        this.members = members;
        this.network = network;
        this.heaps = heaps;
    }

    /** The voter with the highest pressure, or null if the leader and a quorum of running voters have room, or none is full. */
    public @Nullable Shortage shortage() {
        return shortage;
    }

    public boolean isFull(String node) {
        return notices.containsKey(node);
    }

    public boolean mustTimersWait() {
        Shortage current = shortage;
        return current != null && (current.lacksSpace || current.usage.pressure() == Pressure.CRITICAL);
    }

    public void tick(boolean isSlowTick) {
        long nowNanos = System.nanoTime();
        HeapUsage usage = heaps.decisive();
        boolean lacksSpace = disk.lacksSpace();
        note(self, usage, lacksSpace, nowNanos);
        announce(usage, lacksSpace, isSlowTick, nowNanos);
        warn();
        if (shortage != null || !notices.isEmpty()) {
            notices.values().removeIf(notice -> nowNanos - notice.receivedNanos > NOTICE_NANOS);
            onShortage(findShortage(nowNanos));
        }
    }

    /** Repeats that the node has room again for as long as an earlier notice may count, since any one may be lost. */
    private void announce(HeapUsage usage, boolean lacksSpace, boolean isSlowTick, long nowNanos) {
        if (isFull(usage) || lacksSpace) {
            announceUntilNanos = nowNanos + NOTICE_NANOS;
        }
        if (nowNanos - announceUntilNanos < 0
                && (isSlowTick || usage.pressure() != announced || lacksSpace != hasAnnouncedDisk)) {
            hasAnnouncedDisk = lacksSpace;
            announced = usage.pressure();
            var notice = Peer.HeapUsage.newBuilder()
                    .setPressure(
                            Peer.HeapUsage.Pressure.valueOf(usage.pressure().name()))
                    .setLivePercent(usage.percent())
                    .setMaxMebibytes(usage.maxMebibytes())
                    .setLacksDiskSpace(lacksSpace);
            for (String node : members.others(self)) {
                CompletableFuture<?> unused = PeerRequests.ask(
                        network, node, Peer.Request.newBuilder().setHeapUsage(notice));
            }
        }
    }

    private void warn() {
        boolean isHigh = heaps.fullest().pressure().isAtLeast(Pressure.HIGH);
        if (isHigh && !hasWarned) {
            heaps.warnings().forEach(LOG::warn);
        } else if (!isHigh && hasWarned) {
            LOG.info("the heap is no longer nearly full: node={}", self);
        }
        hasWarned = isHigh;
    }

    private @Nullable Shortage findShortage(long nowNanos) {
        List<String> voters = members.voters();
        long withRoom = voters.stream()
                .filter(voter -> !isFull(voter) && (voter.equals(self) || network.isConnected(voter)))
                .count();
        // A full leader hands over at once if it can. If it cannot, the group needs it.
        boolean isLeaderFull = isLeader.getAsBoolean() && isFull(self);
        if (withRoom > voters.size() / 2 && !isLeaderFull) {
            return null;
        }
        Shortage before = shortage;
        Shortage worst = null;
        for (String voter : voters) {
            Notice notice = notices.get(voter);
            if (notice != null && (worst == null || !worst.usage.pressure().isAtLeast(notice.usage.pressure()))) {
                worst = new Shortage(
                        voter, notice.usage, notice.lacksSpace, before == null ? nowNanos : before.sinceNanos);
            }
        }
        return worst;
    }

    private void onShortage(@Nullable Shortage next) {
        Shortage before = shortage;
        boolean didTimersWait = mustTimersWait();
        shortage = next;
        if (next == null) {
            if (before != null) {
                LOG.info("new commands are accepted again: enough voters have room");
            }
            return;
        }
        if (before == null) {
            LOG.warn(next.describe());
        }
        if (mustTimersWait() && !didTimersWait && next.isOfHeap()) {
            LOG.warn("timers wait until a full heap has room: node={}, {}", next.node, next.usage.describe());
        }
    }

    public void onNotice(String from, Peer.HeapUsage usage) {
        Pressure pressure = usage.getPressure() == Peer.HeapUsage.Pressure.UNRECOGNIZED
                ? Pressure.NORMAL
                : Pressure.valueOf(usage.getPressure().name());
        note(
                from,
                new HeapUsage(pressure, usage.getLivePercent(), usage.getMaxMebibytes()),
                usage.getLacksDiskSpace(),
                System.nanoTime());
    }

    /** A node that is down needs no protection, and may return with more room. */
    public void onLinkDown(String node) {
        notices.remove(node);
    }

    private void note(String node, HeapUsage usage, boolean lacksSpace, long nowNanos) {
        if (isFull(usage) || lacksSpace) {
            notices.put(node, new Notice(usage, lacksSpace, nowNanos));
        } else {
            notices.remove(node);
        }
    }

    private static boolean isFull(HeapUsage usage) {
        return usage.pressure().isAtLeast(Pressure.FULL);
    }
}
