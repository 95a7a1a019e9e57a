package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * This node's side of the comparison of states: its instances' votes, and the consequences of a count.
 *
 * <p>Threading: any thread.
 */
public final class LocalStates {
    private record Agreed(StatePoint point, long digest) {}

    private final List<Instance> instances;
    private final Arbitration arbitration;
    private final DivergenceAlarm alarm;
    private final Executor releaseCycle;
    private final AtomicReference<@Nullable Agreed> unrecorded = new AtomicReference<>();
    private volatile Hold hold = Hold.NONE;
    private volatile @Nullable StateRecheck recheck;

    LocalStates(List<Instance> instances, Arbitration arbitration, DivergenceAlarm alarm, Executor releaseCycle) {
        this.instances = instances;
        this.arbitration = arbitration;
        this.alarm = alarm;
        this.releaseCycle = releaseCycle;
    }

    /** Makes a lost count last through a restart. Call it before the instances start. */
    public void recheckWith(StateRecheck afterRestart) {
        recheck = afterRestart;
    }

    /** Repeats a count that this node has lost before its restart. Call it periodically. */
    public void recheck() {
        StateRecheck current = recheck;
        if (current != null) {
            current.tick(this);
        }
    }

    /** Whether the state after this entry may be one that was outvoted before the restart. */
    public boolean mayBeOutvoted(long index) {
        StateRecheck current = recheck;
        return current != null && current.doubts(index);
    }

    /** Returns each instance's vote, in ordinal order. */
    public List<StateVote> votes(StatePoint point) {
        return instances.stream().map(instance -> vote(instance, point)).toList();
    }

    /**
     * Has the healthy instances take a digest after the first entry from {@code index} on, for the node that asks.
     *
     * @param current their votes so far
     * @param writer takes the digest anyway, for its snapshot
     * @return the votes to expect: pending for an instance that will take the digest
     */
    public List<StateVote> watch(
            String node, long index, boolean evenIfSlow, List<StateVote> current, @Nullable Instance writer) {
        List<StateVote> expected = new ArrayList<>(current);
        for (Instance instance : instances) {
            if (!current.get(instance.ordinal()).equals(StateVote.NO_SAY)
                    && instance.isTrusted()
                    && instance.faults().current() == null) {
                boolean willVote = instance.equals(writer) || instance.samples.tryWatch(node, index, evenIfSlow);
                expected.set(instance.ordinal(), willVote ? StateVote.PENDING : StateVote.MISSING);
                instance.signal();
            }
        }
        return expected;
    }

    public void unwatch(String node) {
        instances.forEach(instance -> instance.samples.cancel(node));
    }

    /** Has the instances take a digest after exactly this entry, unless they have passed it. */
    public void request(long index, boolean evenIfSlow) {
        for (Instance instance : instances) {
            instance.samples.request(index, evenIfSlow);
            instance.signal();
        }
    }

    /**
     * A trusted instance votes with its digest. That is pending until it reaches the point, and missing if it has passed it without one. An
     * untrusted instance is missing if it may yet be right and is needed, and otherwise has no say.
     */
    private StateVote vote(Instance instance, StatePoint point) {
        if (instance.isTrusted()) {
            StateVote vote = instance.samples.vote(point);
            return vote.isCast() || instance.faults().current() == null ? vote : StateVote.MISSING;
        }
        List<InstanceLife> lives = instances.stream().map(Instance::life).toList();
        boolean isNeeded = instance.isNeeded() || InstanceLife.areMostBehind(lives);
        return instance.life().untrustedVote(isNeeded, arbitration.dissents.isOpen(instance), arbitration.hasLost());
    }

    /** Quarantines the instances that had another state than {@code digest}. */
    public void quarantineOthers(StatePoint point, long digest) {
        StateRecheck current = recheck;
        if (current != null) {
            current.onOutvoted(new OutvotedState(point, digest));
        }
        releaseCycle.execute(() -> instances.forEach(instance -> quarantineIfOther(instance, point, digest)));
    }

    /** Like {@link #quarantineOthers}, for one instance and a count that is already stored. */
    void quarantine(Instance instance, StatePoint point, long digest, Runnable onDone) {
        releaseCycle.execute(() -> {
            quarantineIfOther(instance, point, digest);
            onDone.run();
        });
    }

    private void quarantineIfOther(Instance instance, StatePoint point, long digest) {
        if (vote(instance, point).contradicts(digest)) {
            raise(instance, point, digest);
            arbitration.distrust(instance.ordinal(), QuarantineReason.DISAGREED);
            arbitration.dissents.onOutvoted();
        }
    }

    /** Raises the alarm for a difference in which nobody is outvoted. */
    public void onUndecided(StatePoint point, Set<Long> digests) {
        for (Instance instance : instances) {
            StateVote own = vote(instance, point);
            Optional<Long> other = digests.stream().filter(own::contradicts).findAny();
            if (other.isPresent()) {
                raise(instance, point, other.get());
                return;
            }
        }
    }

    private void raise(Instance instance, StatePoint point, long other) {
        int holder = votes(point).indexOf(StateVote.of(other));
        alarm.raise(new Divergence(
                holder < 0 ? Divergence.GROUP : holder,
                instance.ordinal(),
                point.sequence(),
                point.index(),
                "states differ after equal outputs: first=" + Long.toHexString(other) + ", other="
                        + Long.toHexString(vote(instance, point).digest())));
    }

    /** A majority had this state at a periodic point, whose results are final. */
    public void onAgreed(StatePoint point, long digest) {
        unrecorded.set(new Agreed(point, digest));
    }

    /** Returns a digest that the leader of {@code term} may record after the decision at that index, once; or null. */
    public Input.@Nullable StateCheckpoint pollAgreed(long term, long decisionIndex) {
        Agreed agreed = unrecorded.get() == null ? null : unrecorded.getAndSet(null);
        return agreed != null && agreed.point.entry().term() == term && agreed.point.index() > decisionIndex
                ? new Input.StateCheckpoint(agreed.point.sequence(), agreed.digest)
                : null;
    }

    /** The verdict on states. During a dispute, one of this node's may be the wrong one. */
    public Hold hold() {
        StateRecheck current = recheck;
        Hold repeated = current == null ? Hold.NONE : current.hold();
        return repeated.refusesRequests() ? repeated : hold;
    }

    public void hold(Hold current) {
        hold = current;
    }
}
