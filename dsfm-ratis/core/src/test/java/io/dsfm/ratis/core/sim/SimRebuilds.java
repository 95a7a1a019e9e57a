package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.Need;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.release.ResultCheck;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Supplies the state that an {@link InstanceLife} needs, like a node's {@code Housekeeping}, {@code NodeRebuild} and {@code NeededRebuild}. */
final class SimRebuilds {

    private static final int SNAPSHOT_TICKS = 3;
    private static final int STANDSTILL_TICKS = 3;

    private final SimNode node;
    private final SimHost host;
    private final List<SimInstance> instances;
    private final Headway releases = new Headway();

    /** By instance: the result after which it was last given a state. */
    private final Map<Integer, Input.Checkpoint> attempts = new HashMap<>();

    private @Nullable SimSnapshot released;
    private long releasedReadyClock;

    SimRebuilds(SimNode node, SimHost host) {
        this.node = node;
        this.host = host;
        this.instances = Arrays.asList(host.instances);
    }

    void restart() {
        released = null;
        attempts.clear();
    }

    /** Returns the state from which an instance replays. */
    SimSnapshot newestState() {
        SimSnapshot snapshot = host.snapshot();
        return released != null && released.last().index() > snapshot.last().index() ? released : snapshot;
    }

    /** Takes the next step for the whole node, or else for this instance. */
    void step(int ordinal) {
        if (host.isLoading()) {
            return;
        }
        if (host.checkpoints.needsReplay()) {
            host.replayAll();
        } else if (needsPeer()) {
            restoreFromPeer();
        } else if (!isContradicted()) {
            rebuild(instances.get(ordinal));
        }
    }

    private boolean isContradicted() {
        return host.gate.check().contradicted() != null;
    }

    private Need need(SimInstance instance) {
        // A node's release thread empties the queue long before a rebuild could end.
        boolean awaitsVerdict = host.checkpoints.dissents(instance.ordinal) || !instance.out.isEmpty();
        return awaitsVerdict
                ? Need.VERDICT
                : instance.life.need(host.snapshot().last().index());
    }

    private void rebuild(SimInstance instance) {
        long neededIndex = instance.life.unsoundThrough();
        switch (need(instance)) {
            case RESTORE, RETRY -> instance.life.allowRebuild(neededIndex);
            case LATER_STATE -> requestSnapshot(host, neededIndex);
            case NOTHING, VERDICT, VERSION -> {}
        }
    }

    private static void requestSnapshot(SimHost writer, long neededIndex) {
        if (writer.committedIndex() >= neededIndex) {
            writer.snapshotIfPossible(SNAPSHOT_TICKS);
        }
    }

    // Another node's snapshot

    private boolean needsPeer() {
        return !host.isFit()
                && instances.stream()
                        .map(this::need)
                        .allMatch(need -> need == Need.LATER_STATE || need == Need.RESTORE && isContradicted());
    }

    private void restoreFromPeer() {
        long unsoundThrough = instances.stream()
                .mapToLong(each -> each.life.unsoundThrough())
                .max()
                .orElseThrow();
        long neededIndex = Math.max(host.snapshot().last().index(), Math.min(unsoundThrough, host.lastInputIndex()));
        for (SimNode peer : node.simulation.reachableFrom(node).toList()) {
            SimSnapshot snapshot = peer.disk.snapshot;
            if (snapshot.last().index() < neededIndex) {
                requestSnapshot(peer.host, neededIndex);
            } else if (snapshot.last().index() <= host.committedIndex()) {
                host.publish(snapshot);
                host.replayAll();
                return;
            }
        }
    }

    // Released states

    /** Gives the state after the last released result to the instances that the next result needs. */
    void tick() {
        boolean isSuspended = host.isLoading()
                || host.checkpoints.needsReplay()
                || host.checkpoints.decisions().isHalted();
        if (!host.isBlocked() || isSuspended || !node.scenario.rules.rebuildsFromReleasedState()) {
            return;
        }
        ResultCheck check = host.gate.check();
        Input.Checkpoint result = check.checked().checkpoint();
        boolean standsStill = releases.idleNanos(result.sequence(), node.clock) >= STANDSTILL_TICKS;
        List<SimInstance> waiting =
                instances.stream().filter(each -> wantsState(each, result)).toList();
        if (!standsStill || waiting.isEmpty() || check.lastCommitted().sequence() > result.sequence()) {
            return;
        }
        if (released == null || released.sequence() != result.sequence()) {
            compute(result);
        } else if (node.clock >= releasedReadyClock) {
            for (SimInstance instance : waiting) {
                attempts.put(instance.ordinal, result);
                instance.life.onReleasedState();
            }
        }
    }

    private boolean wantsState(SimInstance instance, Input.Checkpoint result) {
        long resultsLeft = instance.faultSequence() - result.sequence() - 1;
        boolean canHelp = resultsLeft < 0
                ? !result.equals(attempts.get(instance.ordinal))
                : resultsLeft > 0 && instance.isStopped() && node.scenario.rules.repeatsOutputsBeforeFault();
        if (!canHelp) {
            return false;
        }
        long witnesses =
                instances.stream().filter(each -> isWitness(each, result)).count();
        boolean isSpare = witnesses >= ReleasePolicy.instancesNeeded(node.scenario.policy);
        boolean hangs = instance.life.isQuarantined() && instance.limits.stuck() != null;
        return need(instance) == Need.LATER_STATE || isSpare && hangs;
    }

    private static boolean isWitness(SimInstance instance, Input.Checkpoint result) {
        return instance.life.isTrusted()
                ? instance.limits.stuck() == null && instance.replica.sequence() >= result.sequence()
                : instance.isStopped() && instance.faultSequence() > result.sequence();
    }

    private void compute(Input.Checkpoint result) {
        for (SimInstance witness : instances) {
            if (witness.life.isTrusted()
                    && witness.limits.stuck() == null
                    && witness.replica.sequence() > result.sequence()) {
                released = replay(witness, result);
                releasedReadyClock = node.clock + SNAPSHOT_TICKS;
                return;
            }
        }
    }

    /** Returns null if the witness's variant gives other results. */
    private @Nullable SimSnapshot replay(SimInstance witness, Input.Checkpoint result) {
        Replica replica = node.scenario.rules.replica(witness.newMachine(), node.id);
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
