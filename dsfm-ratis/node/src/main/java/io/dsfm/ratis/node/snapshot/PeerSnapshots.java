package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gets a snapshot from another member's {@link SnapshotSupply}, and checks it against this node's log.
 *
 * <p>Threading: one thread at a time, which blocks.
 */
public final class PeerSnapshots {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Bounds the search for a snapshot's checkpoint. The instances compare all later ones anyway. */
    private static final int ENTRIES_SEARCHED_MAX = 64;

    private final PeerNetwork network;
    private final RaftStatus log;
    private final Members members;
    private final EntryFeed feed;
    private final SnapshotStore store;
    /** The members that have been tried, most recent last. */
    private final List<String> tried = new ArrayList<>();
    /** The members whose last answer was that their snapshots are damaged. They may have exited since. */
    private final Set<String> damaged = new HashSet<>();

    /** The latest entry for which a copy was rejected as too old. */
    private long leastIndex;

    public PeerSnapshots(PeerNetwork network, RaftStatus log, Members members, EntryFeed feed, SnapshotStore store) {
        this.network = network;
        this.log = log;
        this.members = members;
        this.feed = feed;
        this.store = store;
    }

    /** Returns a member that has or is taking a snapshot with this entry, or null. Members take turns, followers first. */
    @Nullable
    String findSource(long index, BooleanSupplier isPointless) {
        String leader = log.leaderId();
        List<String> others = new ArrayList<>(members.others(log.self()));
        tried.retainAll(others);
        others.sort(Comparator.<String>comparingInt(tried::indexOf).thenComparing(node -> node.equals(leader)));
        for (String node : others) {
            try {
                ask(node, index, isPointless);
                tried.remove(node);
                tried.add(node);
                return node;
            } catch (IOException e) {
                // It is down, unhealthy or of an earlier version.
            }
        }
        return null;
    }

    /** Returns an entry that a copy is known to need. */
    long leastIndex() {
        return leastIndex;
    }

    /** Whether every other member has said that its snapshots are damaged. One that never answered may have a good copy. */
    boolean areAllDamaged(BooleanSupplier isPointless) {
        List<String> others = List.copyOf(members.others(log.self()));
        for (String node : others) {
            try {
                if (ask(node, SnapshotSupply.DAMAGE_QUERY, isPointless).equals(SnapshotSupply.DAMAGED)) {
                    damaged.add(node);
                } else {
                    damaged.remove(node);
                }
            } catch (IOException e) {
                // It is down or of an earlier version.
            }
        }
        return damaged.containsAll(others);
    }

    private EntryId ask(String node, long index, BooleanSupplier isPointless) throws IOException {
        var supply = Peer.SnapshotSupply.newBuilder().setIndex(index);
        return JobSteps.await(
                PeerRequests.ask(network, node, Peer.Request.newBuilder().setSnapshotSupply(supply))
                        .thenApply(reply -> PeerCodec.decode(reply.getSnapshotEntry()))
                        .orTimeout(SnapshotTurns.SILENT_NANOS, TimeUnit.NANOSECONDS),
                isPointless);
    }

    /** Waits until the member has its snapshot and this node knows it to be committed. */
    SnapshotFetch await(String node, long index, BooleanSupplier isPointless) throws IOException {
        return await(node, index, isPointless, () -> false);
    }

    private SnapshotFetch await(String node, long index, BooleanSupplier isPointless, BooleanSupplier isBlocked)
            throws IOException {
        long startNanos = System.nanoTime();
        EntryId entry = ask(node, index, isPointless);
        while (entry.index() < index || feed.committed().index() < entry.index()) {
            if (isPointless.getAsBoolean() || System.nanoTime() - startNanos > SnapshotTurns.TURN_NANOS_MAX) {
                throw new IOException("gave up waiting for the snapshot of " + node);
            }
            if (entry.index() < index && isBlocked.getAsBoolean()) {
                throw new IOException("the snapshot of " + node + " waits for results that need this node");
            }
            LockSupport.parkNanos(this, POLL_NANOS);
            entry = ask(node, index, isPointless);
        }
        return new SnapshotFetch(
                new SnapshotTurns.Source(node, entry), request -> PeerRequests.ask(network, node, request), () -> {});
    }

    /**
     * Waits for the member's snapshot, and copies it. The caller discards the copy.
     *
     * @param isBlocked whether the member cannot finish a new snapshot without this node
     */
    SnapshotStore.Temporary fetch(
            String node, long index, WriteControl control, BooleanSupplier isPointless, BooleanSupplier isBlocked)
            throws IOException {
        SnapshotFetch source = await(node, index, isPointless, isBlocked);
        SnapshotStore.Temporary copy = store.copyTemporary(source, control);
        try {
            SnapshotFile.read(
                    copy.file(), store.identity(), (version, in) -> check(SnapshotHeader.readFrom(in), source.entry()));
            return copy;
        } catch (IOException | RuntimeException e) {
            store.discard(copy);
            throw new IOException("rejected the snapshot of " + node + ": " + e.getMessage(), e);
        }
    }

    private void check(SnapshotHeader header, EntryId entry) throws IOException {
        boolean precedesLog = entry.index() < store.latestIndex() && entry.index() == feed.readableAfter();
        boolean isInLog =
                precedesLog || entry.equals(store.latestEntry()) || feed.termAt(entry.index()) == entry.term();
        if (!isInLog || !entry.equals(new EntryId(header.term(), header.index()))) {
            throw new IOException("its last entry is not in this node's log");
        }
        if (feed.decisions().isRevoked(header.index(), header.sequence())) {
            throw new IOException("it holds revoked results");
        }
        requirePlainLogAfter(entry.index());
        long afterIndex = Math.max(Math.max(0, store.latestIndex()), entry.index() - ENTRIES_SEARCHED_MAX);
        afterIndex = Math.max(afterIndex, feed.damagedThrough());
        for (long index = entry.index(); index > afterIndex; index--) {
            InputBatch batch = feed.read(index - 1, index);
            Input.Checkpoint found = batch == null ? null : InputBatchCodec.checkpoint(batch.bytes());
            boolean isOfSnapshot = found != null && found.sequence() > 0 && found.sequence() == header.sequence();
            if (isOfSnapshot && Objects.requireNonNull(found).chainDigest() != header.chainDigest()) {
                throw new IOException("its outputs contradict a checkpoint: sequence=" + header.sequence());
            }
        }
    }

    /**
     * Checks the entries between a snapshot and this node's newer, damaged one. The instances will replay them, but Ratis
     * will not apply them, so the node would miss a decision that revokes the snapshot, or a change of version.
     */
    private void requirePlainLogAfter(long snapshotIndex) throws IOException {
        long lastIndex = store.latestIndex();
        for (long index = snapshotIndex + 1; index <= lastIndex; index++) {
            InputBatch batch = feed.read(index - 1, index);
            if (batch != null && batch.inputs().stream().anyMatch(PeerSnapshots::isDecisionOrVersion)) {
                leastIndex = index;
                throw new IOException("it precedes a decision or a change of version: index=" + index);
            }
        }
    }

    private static boolean isDecisionOrVersion(Input input) {
        return input instanceof Input.Decision || input instanceof Input.Activate;
    }
}
