package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.InstanceView;
import io.dsfm.ratis.core.fault.recovery.RecoveryPlanner;
import io.dsfm.ratis.core.fault.recovery.RecoveryView;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Flag;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.release.CheckpointAgent;
import io.dsfm.ratis.node.release.Dissent;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link RecoveryView} from the running node. Other threads change the node meanwhile, so the order of the reads matters.
 *
 * <p>Threading: the recovery thread.
 */
record RecoveryViews(
        Leadership leadership,
        Snapshots snapshots,
        SnapshotLoader loader,
        PeerSnapshots peers,
        Evidence evidence,
        ToLongFunction<String> executedIndex) {

    /** Bounds the wait for the release thread. */
    private static final long RELEASE_MILLIS = 1_000;

    RecoveryView read() {
        Execution execution = leadership.execution();
        EntryFeed feed = execution.feed();
        CheckpointAgent checkpoints = execution.release().checkpoints();
        Set<Flag> flags = EnumSet.noneOf(Flag.class);

        boolean wasLoading = execution.isLoading();
        Input.Checkpoint lastReleased =
                checkpoints.isBlocked() || checkpoints.lacksMajority() ? lastReleased(flags) : null;
        List<InstanceView> instances =
                execution.instances().stream().map(Instance::view).toList();
        // After the instances: the release thread opens a dissent before it says which state the instance needs.
        Map<Integer, Long> dissents = execution.release().dissents().open().stream()
                .collect(Collectors.toMap(
                        Dissent::instance, each -> each.result().sequence()));
        addExecutionFlags(flags);
        RecoveryView.Calls calls = new RecoveryView.Calls(execution.stuckCall(), hungAfterRelease());
        // Read before and after the instances. Otherwise a restore that starts or ends meanwhile would look like a node
        // without a trusted instance.
        set(flags, Flag.LOADING, wasLoading || execution.isLoading());

        boolean isHealthy = instances.stream().allMatch(InstanceView::isTrusted)
                && !flags.contains(Flag.NEEDS_REPLAY)
                && !flags.contains(Flag.STALLED)
                && !execution.isRestoring();
        Decisions decisions = feed.decisions();
        RecoveryView.Stored stored = stored(isHealthy, flags);
        RecoveryView.Group group = group(flags);
        return new RecoveryView(
                instances,
                flags,
                new RecoveryView.Log(
                        feed.lastIndex(),
                        feed.committed().index(),
                        execution.executedOfLog(),
                        decisions.lastChoiceIndex(),
                        decisions.lastIndex()),
                stored,
                new RecoveryView.Results(
                        lastReleased, checkpoints.finalSequence(), decisions.settledSequence(), dissents),
                calls,
                group);
    }

    private void addExecutionFlags(Set<Flag> flags) {
        Execution execution = leadership.execution();
        CheckpointAgent checkpoints = execution.release().checkpoints();
        set(flags, Flag.UNLOADED, execution.isUnloaded());
        set(flags, Flag.LOG_CLOSED, !execution.feed().isOpen());
        set(flags, Flag.NEEDS_REPLAY, checkpoints.needsReplay());
        set(flags, Flag.CONTRADICTED, checkpoints.isContradicted());
        set(flags, Flag.LOST_DISPUTE, execution.release().dissents().hasLostAll());
        set(flags, Flag.IN_DOUBT, execution.release().doubtsState());
        set(flags, Flag.HALTED, execution.feed().decisions().isHalted());
        set(flags, Flag.BLOCKED, checkpoints.isBlocked());
        set(flags, Flag.LACKS_MAJORITY, checkpoints.lacksMajority());
        set(flags, Flag.STALLED, execution.isStalled());
        set(flags, Flag.HUNG, execution.isHung());
        set(flags, Flag.STUCK, execution.isStuck());
        set(flags, Flag.REPAIRING, execution.isRepairing());
        set(flags, Flag.UNSAVED_EVIDENCE, evidence.isUnsaved());
    }

    private Input.@Nullable Checkpoint lastReleased(Set<Flag> flags) {
        try {
            CheckpointAgent checkpoints = leadership.execution().release().checkpoints();
            Input.Checkpoint result = checkpoints
                    .lastReleased()
                    .orTimeout(RELEASE_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            set(flags, Flag.HAS_RELEASED_STATE, snapshots.releasedStates.find(result) != null);
            set(flags, Flag.FOLLOWS_SETTLEMENT, checkpoints.lacksMajority() && snapshots.store.precedesSettlement());
            return result;
        } catch (IOException | CompletionException e) {
            return null; // the next view tries again
        }
    }

    private @Nullable MachineCall hungAfterRelease() {
        Execution execution = leadership.execution();
        CheckpointAgent checkpoints = execution.release().checkpoints();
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

    /** A healthy node restores nothing, and so need not look at its files. */
    private RecoveryView.Stored stored(boolean isHealthy, Set<Flag> flags) {
        SnapshotStore store = snapshots.store;
        EntryFeed feed = leadership.execution().feed();
        set(flags, Flag.TAKING_SNAPSHOT, !snapshots.isIdle());
        set(flags, Flag.LATEST_DAMAGED, store.isLatestDamaged());
        set(flags, Flag.LATEST_REFUSED, store.isRefused(store.latestEntry()));
        set(flags, Flag.NONE_INTACT, store.unrepairedDamage() != null);
        set(flags, Flag.INCOMPATIBLE_BUILD, !loader.mayReplaceRefused());
        long usableIndex = store.latestIndex();
        if (isHealthy) {
            return new RecoveryView.Stored(usableIndex, usableIndex, usableIndex);
        }
        try {
            usableIndex = store.newestValidIndex();
            set(
                    flags,
                    Flag.LOG_GAP,
                    usableIndex != store.latestIndex() && !feed.continuesFrom(Math.max(0, usableIndex)));
        } catch (IOException e) {
            flags.add(Flag.LOG_GAP);
        }
        return new RecoveryView.Stored(
                store.latestIndex(), usableIndex, Math.max(peers.leastIndex(), feed.readableAfter()));
    }

    private RecoveryView.Group group(Set<Flag> flags) {
        List<String> voters = leadership.members().voters();
        set(flags, Flag.VOTER, voters.contains(leadership.log().self()));
        set(flags, Flag.HAS_PEERS, loader.hasOtherMembers());
        long silentMillisMax = Duration.ofNanos(RecoveryPlanner.HAND_OVER_NANOS).toMillis();
        List<String> responsive = leadership.log().isLeader() ? leadership.successors(silentMillisMax) : List.of();
        List<RecoveryView.Successor> successors = responsive.stream()
                .filter(node -> !leadership.followers().isRestoring(node))
                .map(node -> new RecoveryView.Successor(node, executedIndex.applyAsLong(node)))
                .toList();
        return new RecoveryView.Group(
                voters.size(),
                successors,
                ReleasePolicy.instancesNeeded(leadership.rules().policy()));
    }

    private static void set(Set<Flag> flags, Flag flag, boolean isSet) {
        if (isSet) {
            flags.add(flag);
        }
    }
}
