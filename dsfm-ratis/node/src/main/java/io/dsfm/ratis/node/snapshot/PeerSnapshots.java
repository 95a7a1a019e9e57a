package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.core.fault.recovery.JobResult.Offered;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.node.group.coordination.Polls;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gets a snapshot from another member's {@link SnapshotSupply}, and checks it against this node's log.
 *
 * <p>Threading: one thread at a time, which blocks. Any thread may call {@link #leastIndex}.
 */
public final class PeerSnapshots {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    static final Duration SILENCE_MAX = Duration.ofNanos(SnapshotTurns.SILENT_NANOS);

    /** Bounds the search for a snapshot's checkpoint. The instances compare all later ones anyway. */
    private static final int ENTRIES_SEARCHED_MAX = 64;

    private final PeerNetwork network;
    private final RaftStatus log;
    private final Members members;
    private final EntryFeed feed;
    private final SnapshotStore store;
    /** The members that have been tried, most recent last. */
    private final List<String> tried = new ArrayList<>();
    /** By member: whether its last answer was that its snapshots are damaged. It may have exited since. */
    private final Map<String, Boolean> damaged = new HashMap<>();

    /** The latest entry for which a copy was rejected as too old. */
    private volatile long leastIndex;

    public PeerSnapshots(PeerNetwork network, RaftStatus log, Members members, EntryFeed feed, SnapshotStore store) {
        this.network = network;
        this.log = log;
        this.members = members;
        this.feed = feed;
        this.store = store;
    }

    /** Returns a member that has or is taking a snapshot with this entry, or null. Members take turns, followers first. */
    @Nullable
    Offered findSource(long index, BooleanSupplier isPointless) {
        String leader = log.leaderId();
        List<String> others = new ArrayList<>(members.others(log.self()));
        tried.retainAll(others);
        others.sort(Comparator.<String>comparingInt(tried::indexOf).thenComparing(node -> node.equals(leader)));
        for (String node : others) {
            try {
                Offered offered = ask(node, index, isPointless);
                tried.remove(node);
                tried.add(node);
                return offered;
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
    boolean areAllDamaged() {
        List<String> others = List.copyOf(members.others(log.self()));
        Polls.askOnce(others, SILENCE_MAX, node -> request(node, SnapshotSupply.DAMAGE_QUERY))
                .forEach((node, reply) -> damaged.put(node, reply.equals(SnapshotSupply.DAMAGED)));
        return others.stream().allMatch(node -> damaged.getOrDefault(node, false));
    }

    private CompletableFuture<EntryId> request(String node, long index) {
        var supply = Peer.SnapshotSupply.newBuilder().setIndex(index);
        return PeerRequests.ask(network, node, Peer.Request.newBuilder().setSnapshotSupply(supply))
                .thenApply(reply -> PeerCodec.decode(reply.getSnapshotEntry()));
    }

    private Offered ask(String node, long index, BooleanSupplier isPointless) throws IOException {
        CompletableFuture<EntryId> reply =
                request(node, index).orTimeout(SnapshotTurns.SILENT_NANOS, TimeUnit.NANOSECONDS);
        return new Offered(node, JobSteps.await(reply, isPointless));
    }

    /** Asks a member again after a moment. */
    Offered askAgain(String node, long index, BooleanSupplier isPointless) throws IOException {
        LockSupport.parkNanos(this, POLL_NANOS);
        return ask(node, index, isPointless);
    }

    /** Waits until the member has its snapshot and this node knows it to be committed. */
    SnapshotFetch await(Offered first, long index, BooleanSupplier isPointless) throws IOException {
        long startNanos = System.nanoTime();
        Offered offered = first;
        while (offered.entry().index() < index
                || feed.committed().index() < offered.entry().index()) {
            if (isPointless.getAsBoolean() || System.nanoTime() - startNanos > SnapshotTurns.TURN_NANOS_MAX) {
                throw new IOException("gave up waiting for the snapshot of " + first.node());
            }
            offered = askAgain(first.node(), index, isPointless);
        }
        return source(first.node(), offered.entry());
    }

    private SnapshotFetch source(String node, EntryId entry) {
        return new SnapshotFetch(
                new SnapshotTurns.Source(node, entry), request -> PeerRequests.ask(network, node, request), () -> {});
    }

    /** Copies a member's snapshot. The caller discards the copy. */
    SnapshotStore.Temporary fetch(String node, EntryId entry, WriteControl control) throws IOException {
        SnapshotFetch source = source(node, entry);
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
