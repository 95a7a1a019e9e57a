package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Rebuilds a whole node: after the group has chosen other outputs, or when no instance is healthy. It uses the node's own
 * snapshot if one helps, and otherwise another member's.
 *
 * <p>Threading: {@link #tick} on the tick thread. Each attempt has its own thread, which owns the other fields while it runs.
 */
public final class NodeRebuild {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRebuild.class);
    private static final long NOT_NEEDED = Long.MAX_VALUE;
    /** Stands for an index when neither a snapshot nor the initial state connects to the log. */
    private static final long NO_STATE = Long.MIN_VALUE;

    /** After this many failed restores of an instance, the node's snapshot may be at fault. */
    private static final int OWN_ATTEMPTS = 2;

    private static final long STOP_MILLIS = 2_000;
    private static final long GRACE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /** How long a node stays once it knows that no member has a good copy, so that the others can learn that too. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Execution execution;
    private final CheckpointAgent checkpoints;
    private final SnapshotStore store;
    private final Snapshots snapshots;
    private final SnapshotLoader loader;
    private final PeerSnapshots peers;
    private final Evidence evidence;
    private final long graceNanos;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final RebuildBackoff rebuilds = new RebuildBackoff();
    private final RebuildBackoff renewals = new RebuildBackoff();

    private volatile @Nullable Thread attempt;
    private volatile WriteControl transfer = new WriteControl(false);
    private volatile boolean isStopped;
    private volatile boolean needsPeer;
    private long choiceIndex;
    /** What the last attempt needed. A failed restore leaves no instance that could tell. */
    private long attemptedIndex;
    /** Whether the last attempt failed on this node's own snapshot, which may be damaged. */
    private boolean hasOwnFailed;
    /** Whether the instances have refused a snapshot in this rebuild. */
    private boolean hasRefusedCopy;
    /** Whether the snapshots of all members were damaged at the last attempt. */
    private boolean areAllDamaged;

    private long allDamagedSinceNanos;
    /** The released call in which all instances were last seen stalled, or null. */
    private @Nullable MachineCall stalled;

    private long stalledSinceNanos;

    public NodeRebuild(
            Execution execution,
            SnapshotStore store,
            Snapshots snapshots,
            SnapshotLoader loader,
            PeerSnapshots peers,
            Duration stall) {
        this.execution = execution;
        this.checkpoints = execution.release().checkpoints();
        this.store = store;
        this.snapshots = snapshots;
        this.loader = loader;
        this.peers = peers;
        this.graceNanos = Math.max(GRACE_NANOS_MIN, stall.toNanos());
        this.evidence = new Evidence(execution, store);
    }

    /** Starts an attempt if one is needed and due. */
    public void tick() {
        Thread running = attempt;
        if (isStopped
                || running != null && running.isAlive()
                || execution.isLoading()
                || !execution.feed().isOpen()) {
            return;
        }
        if (choiceIndex != execution.feed().decisions().lastChoiceIndex()) {
            choiceIndex = execution.feed().decisions().lastChoiceIndex();
            rebuilds.reset();
            renewals.reset();
        }
        long neededIndex = neededIndex();
        if (neededIndex == NOT_NEEDED) {
            needsPeer = false;
            hasOwnFailed = false;
            hasRefusedCopy = false;
            renewSnapshot();
            return;
        }
        needsPeer = hasOwnFailed || ownIndex() < neededIndex;
        if (!needsPeer || rebuilds.isDue(System.nanoTime())) {
            Thread started = Daemons.named("rebuild").newThread(() -> run(neededIndex));
            attempt = started;
            started.start();
        }
    }

    /** Until a snapshot follows a choice or a refused one, each restart repeats the replay, and a new member may get no snapshot. */
    private void renewSnapshot() {
        long nowNanos = System.nanoTime();
        boolean isOutdated = choiceIndex > Math.max(0, store.latestIndex()) || store.isLatestRefused();
        if (isOutdated
                && execution.executedOfLog() >= choiceIndex
                && !execution.release().doubtsState()
                && snapshots.isIdle()
                && renewals.isDue(nowNanos)) {
            renewals.onAttempt(nowNanos, nowNanos);
            var unused = snapshots.take(); // it reports its own failure
        }
    }

    /** Saves the states that have lost a dispute, and returns whether they may now be replaced. */
    public boolean tryKeepEvidence() {
        return isStopped || evidence.keep().isDone();
    }

    /** Whether this node cannot continue without another member's snapshot. */
    public boolean needsPeer() {
        return needsPeer;
    }

    /** Returns the index of the newest state from which an instance can be rebuilt: -1 for the initial state, and less if there is none. */
    public long ownIndex() {
        try {
            long index = store.newestValidIndex();
            if (isOutvotedAt(index)) {
                return NO_STATE;
            }
            return index == store.latestIndex() || execution.feed().continuesFrom(Math.max(0, index))
                    ? index
                    : NO_STATE;
        } catch (IOException e) {
            return NO_STATE;
        }
    }

    /** Whether all instances lost at this very entry. An unconfirmed snapshot of version 1.1 then has the losing state. */
    private boolean isOutvotedAt(long index) {
        return index > 0
                && !checkpoints.needsReplay()
                && execution.instances().stream()
                        .map(Instance::life)
                        .allMatch(each -> each.hasDisagreed() && each.unsoundThrough() == index);
    }

    /** Returns the entry that a snapshot must include for all instances to be restored from it, or {@link #NOT_NEEDED}. */
    private long neededIndex() {
        if (checkpoints.needsReplay()) {
            return InstanceLife.SOUND;
        }
        if (execution.isUnloaded()) {
            return attemptedIndex;
        }
        if (execution.isFit()) {
            return hungIndex();
        }
        long needed = NO_STATE;
        for (Instance instance : execution.instances()) {
            State state = instance.state();
            long unsound = instance.life().unsoundThrough();
            if (instance.life().isQuarantined()) {
                continue; // it is still in a call
            }
            if (state != State.STOPPED || unsound == InstanceLife.DISSENTING) {
                return NOT_NEEDED;
            }
            if (unsound <= ownIndex() && instance.life().failures() < OWN_ATTEMPTS && !checkpoints.isContradicted()) {
                return NOT_NEEDED; // it is rebuilt on its own
            }
            if (instance.faults().missingVersion() == 0) {
                needed = Math.max(needed, Math.min(unsound, execution.feed().lastIndex()));
            }
        }
        // Read last: the release thread opens a dissent before it says which snapshot the instance needs.
        boolean isSettled = execution.release().dissents().open().isEmpty();
        return needed != NO_STATE && isSettled ? needed : NOT_NEEDED;
    }

    /**
     * Returns the entry in which all instances hang, or {@link #NOT_NEEDED}. A call may be slow on every node, so it gets a
     * grace period after its release. It is abandoned only once a snapshot has arrived.
     */
    private long hungIndex() {
        MachineCall call = stalledInReleased();
        if (call == null || !call.equals(stalled)) {
            stalled = call;
            stalledSinceNanos = System.nanoTime();
            return NOT_NEEDED;
        }
        return System.nanoTime() - stalledSinceNanos > graceNanos ? call.index() : NOT_NEEDED;
    }

    private @Nullable MachineCall stalledInReleased() {
        Instance instance = execution.mostAdvanced();
        Fault fault = instance.faults().current();
        if (fault == null || fault.kind() != Fault.Kind.STALLED || !execution.isStalled()) {
            return null;
        }
        MachineCall call = fault.call();
        boolean isReleased = call.isSkippable()
                ? checkpoints.isReleased(call.sequence())
                : call.kind() == MachineCall.Kind.MIGRATION && checkpoints.isReleased(call.sequence() + 1);
        boolean isOver = instance.progress().index() >= call.index(); // the fault is cleared a moment later
        return isReleased && !isOver && !execution.release().doubtsState() ? call : null;
    }

    private boolean isPointless() {
        return isStopped
                || choiceIndex != execution.feed().decisions().lastChoiceIndex()
                || neededIndex() == NOT_NEEDED;
    }

    private void run(long neededIndex) {
        long startNanos = System.nanoTime();
        attemptedIndex = neededIndex;
        evidence.keep().join();
        // After a failed restore, a newer state may fare better. For damage, a stored one will do, and needs no
        // majority.
        boolean needsNewer =
                execution.isUnloaded() && (hasRefusedCopy || !store.isLatestDamaged()) && !isBlockingSnapshots();
        long leastIndex = needsNewer ? execution.feed().committed().index() : oldestUsableIndex();
        long index = Math.max(Math.max(1, neededIndex), Math.max(choiceIndex, leastIndex));
        try {
            unloadIfDamaged();
            String source = needsPeer ? peers.findSource(index, this::isPointless) : null;
            stopIfAllDamaged(source == null && snapshots.lacksGoodCopy() && peers.areAllDamaged(this::isPointless));
            if (source != null) {
                restoreFrom(source, index);
                rebuilds.onAttempt(startNanos, System.nanoTime());
            } else if (ownIndex() >= neededIndex) {
                restoreOwn();
            } else if (!isPointless() && !tryFallBack(neededIndex)) {
                warning.log(
                        LOG,
                        Level.WARN,
                        "no source",
                        "waiting for a healthy member to rebuild this node from: neededIndex=" + index);
                store.forgetRefusals();
            }
        } catch (IOException | RuntimeException e) {
            hasRefusedCopy |= e.getCause() instanceof RefusedSnapshotException;
            rebuilds.onAttempt(startNanos, System.nanoTime());
            if (!isPointless()) {
                warning.log(LOG, Level.WARN, "failed", "cannot rebuild this node, will retry: " + e.getMessage());
                if (needsPeer) { // the member may need this node's state to confirm its snapshot
                    tryFallBack(neededIndex);
                }
            }
        }
        loader.onRebuildAttempted();
    }

    /**
     * Tries this node's earlier states, down to the retained one, and returns whether one has restored. It is the last resort,
     * because the replay may be long.
     */
    private boolean tryFallBack(long neededIndex) {
        if (!mayFallBack()) {
            return false;
        }
        snapshots.retention.putBack();
        long triedIndex = Long.MAX_VALUE;
        for (long index = ownIndex();
                index != NO_STATE && index < triedIndex && Math.max(0, index) >= neededIndex;
                index = ownIndex()) {
            triedIndex = index;
            try {
                LOG.error(
                        "falling back to an earlier state and the log, because no later snapshot restores: afterIndex={}",
                        Math.max(0, index));
                restoreOwn();
                return !execution.isUnloaded();
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot fall back to that state: {}", e.getMessage());
            }
        }
        return false;
    }

    /** Whether results wait for this node, whose snapshots do not restore. No member can then finish a new snapshot. */
    private boolean isBlockingSnapshots() {
        return mayFallBack() && checkpoints.lacksMajority();
    }

    private boolean mayFallBack() {
        return execution.isUnloaded() && store.isRefused(store.latestEntry()) && loader.mayReplaceRefused();
    }

    /** A node whose instances have all stopped, and whose snapshots are damaged, is in the same state as one that started so. */
    private void unloadIfDamaged() throws IOException {
        boolean areAllStopped = execution.instances().stream().allMatch(each -> each.state() == State.STOPPED);
        if (areAllStopped && !execution.isUnloaded() && store.isLatestDamaged() && ownIndex() == NO_STATE) {
            loader.unloadIfNoneIntact();
        }
    }

    /** A copy may be older than this node's unusable snapshots, as long as the log continues from it. */
    private long oldestUsableIndex() {
        return snapshots.lacksGoodCopy() || mayFallBack()
                ? Math.min(
                        store.latestIndex(),
                        Math.max(peers.leastIndex(), execution.feed().readableAfter()))
                : store.latestIndex();
    }

    private void stopIfAllDamaged(boolean areDamaged) {
        long nowNanos = System.nanoTime();
        if (!areDamaged || !areAllDamaged) {
            areAllDamaged = areDamaged;
            allDamagedSinceNanos = nowNanos;
        } else if (nowNanos - allDamagedSinceNanos > LINGER_NANOS) {
            loader.onNoGoodCopy();
        }
    }

    private void restoreOwn() throws IOException {
        hasOwnFailed = true;
        loader.reload(() -> isStopped, restore -> {
            if (!isPointless()) {
                SnapshotName own =
                        store.newestStateThrough(execution.feed().committed().index());
                SnapshotStore.ReleasedState released = store.releasedState();
                long reflectedIndex = released != null && released.name().equals(own) ? released.choiceIndex() : 0;
                try {
                    restore.reload(own == null ? null : own.file(), store.identity(), reflectedIndex, () -> {});
                } catch (IOException e) {
                    if (own != null && e.getCause() instanceof RefusedSnapshotException) {
                        store.refuse(own);
                    }
                    throw e;
                }
                LOG.info("restored all instances, replaying the log: afterIndex={}", own == null ? 0 : own.index());
            }
        });
        hasOwnFailed = false;
    }

    /** The snapshot is stored only once an instance has restored it, because the node could not restart otherwise. */
    private void restoreFrom(String source, long index) throws IOException {
        transfer = new WriteControl(true);
        SnapshotStore.Temporary copy =
                peers.fetch(source, index, transfer, this::isPointless, this::isBlockingSnapshots);
        try {
            SnapshotHandle sealed = store.seal(copy);
            loader.reload(() -> isStopped, restore -> {
                if (!isPointless() && copy.stored().index() >= oldestUsableIndex()) {
                    boolean hasLost = execution.release().dissents().hasLostAll();
                    execution.stream().onInstalling();
                    restore.reload(copy.file(), store.identity(), 0, () -> snapshots.adopt(copy, sealed));
                    execution.stream().onInstalled();
                    if (hasLost) {
                        snapshots.deleteSuspect(copy.stored().index());
                    }
                    LOG.info(
                            "rebuilt this node from another member: source={}, index={}",
                            source,
                            copy.stored().index());
                    if (!store.isLatestDamaged()
                            && copy.stored().index()
                                    >= store.latestIndex()) { // otherwise the copy is older, and the only good one
                        snapshots.compact();
                    }
                }
            });
        } finally {
            store.discard(copy); // already gone if it was stored
        }
    }

    /** Restores all instances from another voter's released state, unless a snapshot has arrived first. Any thread; it blocks. */
    void restore(SnapshotStore.ReleasedState state, String source) throws IOException {
        evidence.keep().join();
        try {
            loader.reload(() -> isStopped, restore -> {
                if (needsPeer && (!execution.isFit() || execution.isStalled() || checkpoints.needsReplay())) {
                    execution.stream().onInstalling();
                    restore.reload(state.name().file(), store.identity(), state.choiceIndex(), () -> store.keep(state));
                    execution.stream().onInstalled();
                    needsPeer = false;
                    LOG.info(
                            "rebuilt this node from another member: source={}, sequence={}",
                            source,
                            state.result().sequence());
                }
            });
        } finally {
            if (!state.equals(store.releasedState())) {
                store.discard(state.name().file());
            }
        }
    }

    /** Cancels the attempt, and waits a bounded time for it. */
    public void stop() throws InterruptedException {
        isStopped = true;
        transfer.cancel();
        evidence.stop(STOP_MILLIS);
        Thread running = attempt;
        if (running != null) {
            running.join(STOP_MILLIS);
        }
    }
}
