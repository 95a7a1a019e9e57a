package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.JobResult;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.Job;
import io.dsfm.ratis.core.fault.recovery.RecoveryPlanner;
import io.dsfm.ratis.core.fault.recovery.RecoveryView;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Flag;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.release.ResultCheck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a node's {@link RecoveryPlanner} its views, and performs its actions. It decides nothing. A job ends at a later step. */
final class SimRecovery {
    private static final int SNAPSHOT_TICKS = 3;
    private static final JobResult UNAVAILABLE = new JobResult.Failed(JobResult.Failed.Cause.OTHER, "unavailable");

    private final SimNode node;
    private final SimHost host;
    private final List<SimInstance> instances;
    private final RecoveryPlanner planner = new RecoveryPlanner(0);
    private final Queue<Job> jobs = new ArrayDeque<>();

    private int searches;
    private @Nullable SimSnapshot copy;
    private @Nullable SimSnapshot released;
    private long releasedReadyClock;

    SimRecovery(SimNode node, SimHost host) {
        this.node = node;
        this.host = host;
        this.instances = Arrays.asList(host.instances);
    }

    void onRestored() {
        released = null;
    }

    /** Returns the state from which an instance replays. */
    SimSnapshot newestState() {
        SimSnapshot snapshot = host.snapshot();
        return released != null && released.last().index() > snapshot.last().index() ? released : snapshot;
    }

    /** Ends the running jobs, and gives the planner a tick. */
    void step() {
        step(action -> true);
    }

    /** Like {@link #step()}, but the other instances are too slow to begin a rebuild before the next tick. */
    void step(int ordinal) {
        step(action -> !(action instanceof RecoveryAction.Rebuild rebuild) || rebuild.instance() == ordinal);
    }

    private void step(Predicate<RecoveryAction> isInTime) {
        for (int running = jobs.size(); running > 0; running--) {
            end(jobs.remove());
        }
        planner.onTick(view(), nowNanos()).stream().filter(isInTime).forEach(this::perform);
    }

    private void end(Job job) {
        JobResult result = run(job);
        planner.onEnded(job, result, view(), nowNanos()).forEach(this::perform);
    }

    private long nowNanos() {
        return node.clock * SimNode.TICK_NANOS;
    }

    // The view

    private RecoveryView view() {
        ResultCheck check = host.gate.check();
        Decisions decisions = host.checkpoints.decisions();
        CheckpointAt last =
                check.lastCommitted().sequence() > check.checked().sequence() ? check.lastCommitted() : check.checked();
        long snapshotIndex = host.snapshot().last().index();
        return new RecoveryView(
                instances.stream().map(SimInstance::view).toList(),
                flags(last.sequence()),
                new RecoveryView.Log(
                        host.lastInputIndex(),
                        host.committedIndex(),
                        host.appliedIndex(),
                        decisions.lastChoiceIndex(),
                        decisions.lastIndex()),
                new RecoveryView.Stored(snapshotIndex, snapshotIndex, snapshotIndex),
                new RecoveryView.Results(
                        node.scenario.rules.rebuildsFromReleasedState() ? last.checkpoint() : null,
                        check.checked().sequence(),
                        decisions.settledSequence(),
                        dissents()),
                new RecoveryView.Calls(null, null),
                new RecoveryView.Group(
                        node.voters.names().size(), List.of(), ReleasePolicy.instancesNeeded(node.scenario.policy)));
    }

    private Set<Flag> flags(long releasedSequence) {
        Map<Flag, Boolean> flags = Map.of(
                Flag.LOADING, host.isLoading(),
                Flag.NEEDS_REPLAY, host.checkpoints.needsReplay(),
                Flag.CONTRADICTED, host.gate.check().contradicted() != null,
                Flag.IN_DOUBT, host.checkpoints.hasDissent(),
                Flag.HALTED, host.checkpoints.decisions().isHalted(),
                Flag.BLOCKED, host.isBlocked(),
                Flag.HAS_RELEASED_STATE, isComputing(releasedSequence) && node.clock >= releasedReadyClock);
        return flags.keySet().stream().filter(flags::get).collect(Collectors.toSet());
    }

    /** A queue with outcomes counts too, because a node's release thread empties it long before a rebuild could end. */
    private Map<Integer, Long> dissents() {
        return instances.stream()
                .filter(each -> host.checkpoints.dissents(each.ordinal) || (each.isStopped() && !each.out.isEmpty()))
                .collect(Collectors.toMap(each -> each.ordinal, each -> Long.MAX_VALUE));
    }

    // The actions

    private void perform(RecoveryAction action) {
        if (action instanceof RecoveryAction.Restore restore) {
            end(restore); // it pauses the instances, so nothing happens in between
        } else if (action instanceof Job job) {
            jobs.add(job);
        } else if (action instanceof RecoveryAction.Rebuild rebuild) {
            instances.get(rebuild.instance()).life.allowRebuild(rebuild.met());
        } else if (action instanceof RecoveryAction.ComputeReleasedState compute) {
            compute(compute.result());
        } else if (action instanceof RecoveryAction.UseReleasedState use) {
            SimInstance instance = instances.get(use.instance());
            if (node.scenario.rules.repeatsOutputsBeforeFault() || instance.faultSequence() <= released.sequence()) {
                instance.life.onReleasedState();
            }
        } else if (action instanceof RecoveryAction.DiscardCopy) {
            copy = null;
        } else if (!(action instanceof RecoveryAction.WaitFor || action instanceof RecoveryAction.ForgetRefusals)) {
            throw new AssertionError("no simulated fault calls for this action: " + action);
        }
    }

    private JobResult run(Job job) {
        if (job instanceof RecoveryAction.TakeSnapshot) {
            host.snapshotIfPossible(SNAPSHOT_TICKS);
        } else if (job instanceof RecoveryAction.FindSource find) {
            List<SimNode> peers = new ArrayList<>(peers().toList());
            Collections.rotate(peers, searches++);
            return ask(peers.stream(), find.index()).orElse(new JobResult.NoSource(false));
        } else if (job instanceof RecoveryAction.AskAgain again) {
            return ask(peer(again.node()), again.index()).orElse(UNAVAILABLE);
        } else if (job instanceof RecoveryAction.Fetch fetch) {
            copy = peer(fetch.node())
                    .map(peer -> peer.disk.snapshot)
                    .filter(snapshot -> snapshot.last().equals(fetch.entry()))
                    .findAny()
                    .orElse(null);
            return copy == null ? UNAVAILABLE : JobResult.DONE;
        } else {
            return restore(((RecoveryAction.Restore) job).source());
        }
        return JobResult.DONE;
    }

    private JobResult restore(RecoveryAction.Restore.Source source) {
        if (host.isLoading()) {
            return new JobResult.Skipped();
        }
        if (source == RecoveryAction.Restore.Source.COPY) {
            host.publish(copy);
        }
        host.replayAll();
        return JobResult.DONE;
    }

    private Stream<SimNode> peers() {
        return node.simulation.reachableFrom(node).filter(other -> other.id != node.id);
    }

    private Stream<SimNode> peer(String name) {
        return peers().filter(other -> String.valueOf(other.id).equals(name));
    }

    /** Returns the offer of the first node that has the snapshot, or can take it. */
    private static Optional<JobResult> ask(Stream<SimNode> peers, long index) {
        return peers.filter(peer -> peer.disk.snapshot.last().index() >= index || canWrite(peer.host, index))
                .findFirst()
                .map(peer -> {
                    if (peer.disk.snapshot.last().index() < index) {
                        peer.host.snapshotIfPossible(SNAPSHOT_TICKS);
                    }
                    return new JobResult.Offered(String.valueOf(peer.id), peer.disk.snapshot.last());
                });
    }

    private static boolean canWrite(SimHost peer, long index) {
        return peer.committedIndex() >= index
                && Arrays.stream(peer.instances).anyMatch(each -> each.life.isTrusted() && each.machine.isHonest());
    }

    private boolean isComputing(long sequence) {
        return released != null && released.sequence() == sequence;
    }

    private void compute(Input.Checkpoint result) {
        for (SimInstance instance : instances) {
            if (!isComputing(result.sequence())
                    && instance.life.isTrusted()
                    && instance.view().canReplayTo(result.sequence())) {
                released = replay(instance, result);
                releasedReadyClock = node.clock + SNAPSHOT_TICKS;
            }
        }
    }

    /** Returns null if the instance's variant gives other results. */
    private @Nullable SimSnapshot replay(SimInstance instance, Input.Checkpoint result) {
        Replica replica = node.scenario.rules.replica(instance.newMachine(), node.id);
        newestState().restore(replica);
        for (InputBatch batch : host.inputsBetween(replica.lastIndex(), host.committedIndex())) {
            if (replica.sequence() < result.sequence()) {
                replica.execute(batch, result.sequence(), outcome -> {});
            }
        }
        if (!result.equals(new Input.Checkpoint(replica.sequence(), replica.chainDigest()))) {
            return null;
        }
        replica.suspendEntry();
        return SimSnapshot.of(
                replica, new EntryId(replica.lastTerm(), replica.lastIndex() + (replica.isSuspended() ? 1 : 0)));
    }
}
