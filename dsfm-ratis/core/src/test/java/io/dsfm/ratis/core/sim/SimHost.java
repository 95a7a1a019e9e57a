package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.election.VoteRule;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ArbiterEffects;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.core.release.EachRelease;
import io.dsfm.ratis.core.release.ReleaseGate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What a node does with its log: executes it at append on its instances, and releases results. */
final class SimHost implements ArbiterEffects, EachRelease {

    private static final long STALL_TICKS = 12;
    private static final int TAIL_MAX = 12;

    private final SimNode node;
    private final Scenario scenario;
    private final Checker checker;
    private final Disk disk;
    final ReleaseGate gate;
    private final Arbiter arbiter;
    private final UncommittedTail tail;
    final SimInstance[] instances;
    /** What was asked for each request, by client and number. */
    private final Map<Long, ReleaseLevel> levels = new HashMap<>();

    private final long lastIndexAtStart;
    private boolean isRestoring;
    private long truncations;
    final SimQueries queries;
    final SimCheckpoints checkpoints;
    final SimCalls calls;
    final SimRecovery recovery;
    private boolean isTied;
    /** A snapshot that was installed and is not loaded yet. */
    private @Nullable SimSnapshot loading;
    /** A snapshot that is complete and waits for the last entry in it to be committed. */
    private @Nullable Written written;

    /** By which instance, how often it had been rebuilt and the log truncated by then, and when the writing ends. */
    private record Written(SimSnapshot snapshot, SimInstance by, long rebuilds, long truncations, long readyClock) {}

    SimHost(SimNode node, Disk disk) {
        this.node = node;
        this.disk = disk;
        this.scenario = node.scenario;
        this.checker = node.checker;
        Rules rules = scenario.rules;
        gate = rules.gate(this);
        arbiter = rules.arbiter(scenario.instances, scenario.policy, this);
        checkpoints = new SimCheckpoints(node, gate, arbiter);
        instances = new SimInstance[scenario.instances];
        calls = new SimCalls(node, gate, arbiter, instances);
        tail = rules.tail();
        for (int i = 0; i < instances.length; i++) {
            instances[i] = new SimInstance(i, node, this);
        }
        recovery = new SimRecovery(node, this);
        queries = new SimQueries(node, this);
        lastIndexAtStart = disk.log.last().index();
        isRestoring = scenario.isRestoreSlow && disk.snapshot.last().index() > 0;
        if (isRestoring) {
            reset(SimSnapshot.INITIAL);
            tail.restart(disk.snapshot.last());
        } else {
            reset(disk.snapshot);
        }
        readLog();
    }

    /** Whether the node tracks its log, but has yet to restore the snapshot with which it started. */
    boolean isRestoring() {
        return isRestoring;
    }

    /** Completes the restore, unless a snapshot from the leader has superseded it. */
    void restore() {
        if (!isRestoring || loading != null) {
            return;
        }
        verify(); // only what the log has is fed
        restoreState(disk.snapshot);
        long throughIndex =
                scenario.rules.replaysThrough(lastIndexAtStart, tail.newest().index());
        for (SimInstance instance : instances) {
            feed(instance, disk.snapshot.last().index(), throughIndex);
        }
        isRestoring = false;
    }

    /** The highest index that any instance's state includes, whatever the node believes. */
    long trulyExecutedIndex() {
        long executed = 0;
        for (SimInstance instance : instances) {
            executed = Math.max(executed, instance.replica.lastIndex());
        }
        return executed;
    }

    private void readLog() {
        for (long index = disk.log.base().index() + 1; index <= disk.log.last().index(); index++) {
            onAppended(disk.log.get(index));
        }
    }

    /** A snapshot replaces the log. The log may continue after it immediately, but loading it takes time. */
    void onInstalled(SimSnapshot snapshot) {
        loading = snapshot;
        if (!scenario.rules.holdsWhileLoading()) {
            gate.onCommitted(snapshot.last().index());
        }
    }

    boolean isLoading() {
        return loading != null || isRestoring;
    }

    /** Loads what was installed, if anything was. */
    void load() {
        SimSnapshot snapshot = loading;
        if (snapshot != null) {
            loading = null;
            isRestoring = false;
            reset(snapshot);
            if (scenario.rules.readsLogAfterLoading()) {
                readLog();
            }
        }
    }

    /** The node's state is that of a snapshot, whatever it was. */
    private void reset(SimSnapshot snapshot) {
        truncations++;
        tail.restart(snapshot.last());
        restoreState(snapshot);
    }

    private void restoreState(SimSnapshot snapshot) {
        queries.onReplaced();
        for (SimInstance instance : instances) {
            instance.reload(snapshot);
        }
        arbiter.restart(snapshot.position(), truncations);
        gate.restart(snapshot.executed(), snapshot.sequence(), snapshot.position(), instances[0].replica.chainDigest());
        checkpoints.restart(snapshot);
        calls.restart(snapshot);
        recovery.onRestored();
        written = scenario.hasStuckCalls() ? null : written;
        checker.onRestart(node.id, snapshot.position());
    }

    /** An entry has come into the log. */
    void onAppended(SimEntry entry) {
        InputBatch batch = entry.batch();
        if (batch != null && loading == null) {
            truncate(tail.append(entry.id(), disk.log::termAt));
            calls.onAppended(batch);
            for (SimInstance instance : instances) {
                instance.work.add(batch);
            }
        }
    }

    /** Asks the log whether everything that was executed is in it. */
    void verify() {
        if (loading != null) {
            return;
        }
        truncate(tail.verify(disk.log::termAt));
    }

    private void truncate(long toIndex) {
        if (toIndex == UncommittedTail.NOTHING) {
            return;
        }
        truncations++;
        arbiter.truncate(truncations, toIndex, gate.onTruncated(toIndex));
        queries.onTruncated(toIndex);
        checkpoints.onTruncated(toIndex);
        checker.onTruncated(node.id, toIndex);
        for (SimInstance instance : instances) {
            instance.work.add(new SimInstance.Revert(toIndex, truncations));
        }
    }

    /** This node leads from now on. */
    void onLeader() {
        checkpoints.onElected();
        if (scenario.rules.asksLogAsLeader()) {
            verify();
        }
    }

    /** This node, the leader, knows that entries up to here are committed, whatever of them it was given to apply. */
    void onDurable(long index) {
        if (!isLoading() && !checkpoints.needsReplay()) {
            gate.onCommitted(index);
        }
    }

    /** Entries up to here are committed, and applied in order. */
    void apply(long commitIndex) {
        if (loading != null) {
            return;
        }
        for (long index = tail.committed().index() + 1; index <= commitIndex; index++) {
            SimEntry entry = disk.log.get(index);
            InputBatch batch = entry.batch();
            if (batch == null) {
                continue;
            }
            checker.onCommitted(batch);
            commit(entry);
            calls.onCommitted(batch);
            checkpoints.onCommitted(entry.id(), batch.bytes());
        }
        if (isRestoring || checkpoints.needsReplay()) {
            return;
        }
        // As on a node: of what carries inputs; of others nothing is seen.
        gate.onCommitted(tail.committed().index());
        for (SimInstance instance : instances) {
            instance.forgetBefore(tail.committed().index());
        }
    }

    private void commit(SimEntry entry) {
        if (tail.size() > 0) {
            long toIndex = tail.commit(entry.id());
            if (toIndex == UncommittedTail.NOTHING) {
                return;
            }
            truncate(toIndex);
        }
        onAppended(entry);
        tail.commit(entry.id());
    }

    boolean hasRoom() {
        return tail.size() < TAIL_MAX;
    }

    void ask(long clientId, long number, ReleaseLevel level) {
        levels.put(clientId << 32 | number, level);
    }

    /** Takes some of what an instance has given. */
    void release(int ordinal, int atMost) {
        gate.onLease(node.hasLease());
        checkpoints.turn(() -> arbitrate(ordinal, atMost));
    }

    private void arbitrate(int ordinal, int atMost) {
        SimInstance instance = instances[ordinal];
        for (int left = atMost;
                left > 0 && !instance.out.isEmpty() && !gate.check().isOverruled(); ) {
            Object next = instance.poll(left);
            left -= next instanceof OutcomeRun taken ? taken.size() : 1;
            if (next instanceof OutcomeRun run) {
                calls.offer(ordinal, run);
            } else if (next instanceof SimInstance.Reverted reverted) {
                arbiter.onReverted(ordinal, reverted.truncation());
            } else if (next instanceof QuarantineReason reason) {
                arbiter.onUntrusted(ordinal, reason);
            } else if (next instanceof SimInstance.Contradicted contradicted) {
                onContradicted(instance, contradicted);
            } else if (next instanceof SimInstance.Rebuilt rebuilt) {
                readmit(instance, rebuilt);
            }
        }
    }

    private void onContradicted(SimInstance instance, SimInstance.Contradicted found) {
        long index = found.result().entry().index();
        boolean isCounted = arbiter.isCounted(instance.ordinal);
        boolean isVoid = isCounted
                ? arbiter.isTruncated(instance.ordinal, index)
                : !found.wasRebuilding() && instance.life.isDistrustedFor(QuarantineReason.SKIPPED);
        boolean isDissent = isCounted ? !isVoid : found.wasRebuilding() && !instance.isRebuildWrong;
        instance.isRebuildWrong = false;
        if (isDissent) {
            checkpoints.onDissent(instance.ordinal, found.result());
        }
        arbiter.onUntrusted(instance.ordinal, QuarantineReason.DISAGREED);
        instance.life.onContradicted(isVoid ? RequiredState.ANY : RequiredState.including(index));
    }

    private void readmit(SimInstance instance, SimInstance.Rebuilt rebuilt) {
        boolean isWrong = instance.isRebuildWrong;
        instance.isRebuildWrong = false;
        if (!isWrong
                && !arbiter.isContradicted(rebuilt.position(), rebuilt.chainDigest())
                && arbiter.tryReadmit(instance.ordinal, rebuilt.position(), rebuilt.truncation())) {
            instance.life.readmit();
        } else {
            boolean isOnlyAhead = !isWrong && rebuilt.position() > arbiter.decidedPosition();
            instance.life.retry(isOnlyAhead || isNeeded(instance));
        }
    }

    /** Whether the other trusted instances are too few for the release policy. */
    boolean isNeeded(SimInstance instance) {
        long others = Arrays.stream(instances)
                .filter(each -> each.ordinal != instance.ordinal && each.life.isTrusted())
                .count();
        return others < ReleasePolicy.instancesNeeded(scenario.policy);
    }

    boolean isBlocked() {
        return isTied || arbiter.lacksInstances();
    }

    /** Lets an instance execute all that it has, and takes its outcomes. */
    void drain(int ordinal) {
        while (instances[ordinal].step()) {
            // Each step does the work.
        }
        release(ordinal, Integer.MAX_VALUE);
    }

    void tick() {
        checkpoints.turn(() -> arbiter.tick(node.clock, STALL_TICKS));
        isTied &= arbiter.isDisputed();
        gate.onLease(node.hasLease());
    }

    /** Feeds an instance the log after its state, and returns the last truncation that this reflects. */
    long restartReader(SimInstance instance) {
        verify(); // only what the log has is fed
        instance.work.clear();
        feed(instance, instance.replica.lastIndex(), tail.newest().index());
        return truncations;
    }

    void replayAll() {
        verify();
        truncations++;
        restoreState(disk.snapshot);
        for (SimInstance instance : instances) {
            feed(instance, disk.snapshot.last().index(), tail.newest().index());
        }
    }

    private void feed(SimInstance instance, long afterIndex, long throughIndex) {
        instance.work.addAll(inputsBetween(afterIndex, throughIndex));
    }

    /** The entries with inputs above one index, up to another, as far as the log goes. */
    List<InputBatch> inputsBetween(long afterIndex, long throughIndex) {
        List<InputBatch> inputs = new ArrayList<>();
        // What a snapshot has taken from the log is below anything that an instance can return to by the log.
        long from = Math.max(afterIndex, disk.log.base().index()) + 1;
        for (long index = from; index <= Math.min(throughIndex, disk.log.last().index()); index++) {
            InputBatch batch = disk.log.get(index).batch();
            if (batch != null) {
                inputs.add(batch);
            }
        }
        return inputs;
    }

    /** Executes the log after a restored state up to an index, without telling anybody. */
    void replay(Replica replica, long throughIndex) {
        for (InputBatch batch : inputsBetween(replica.lastIndex(), throughIndex)) {
            replica.execute(disk.skips.apply(batch), outcome -> {});
        }
    }

    /** Has some instance write a snapshot of what it has executed, or publishes what was written, if it is committed by now. */
    void snapshotIfPossible(int durationTicks) {
        if (isLoading()) {
            return;
        }
        Written waiting = written;
        if (waiting != null) {
            publishIfCommitted(waiting);
            return;
        }
        for (SimInstance instance : instances) {
            long index = instance.replica.lastIndex();
            if (index > disk.snapshot.last().index()
                    && instance.life.isTrusted()
                    && !instance.replica.isSuspended()
                    && instance.machine.isHonest()
                    && arbiter.isCounted(instance.ordinal)) {
                EntryId last = new EntryId(instance.replica.lastTerm(), index);
                long undone = instance.isToRevert() ? Long.MAX_VALUE : truncations;
                written = new Written(
                        SimSnapshot.of(instance.replica, last),
                        instance,
                        instance.life.rebuilds(),
                        undone,
                        node.clock + durationTicks);
                return;
            }
        }
    }

    private void publishIfCommitted(Written waiting) {
        SimSnapshot snapshot = waiting.snapshot;
        if (snapshot.last().index() > tail.committed().index() || node.clock < waiting.readyClock) {
            return;
        }
        boolean isSound = waiting.truncations == truncations
                && waiting.rebuilds == waiting.by.life.rebuilds()
                && arbiter.isCounted(waiting.by.ordinal);
        if (!isSound && scenario.rules.discardsTruncatedSnapshots()) {
            written = null;
        } else if (snapshot.position() <= arbiter.decidedPosition() && hasCheckpoint(waiting)) {
            publishIfConfirmed(waiting);
        }
    }

    /** A poll takes no time, but partitions limit it. */
    private void publishIfConfirmed(Written waiting) {
        SimSnapshot snapshot = waiting.snapshot;
        if (!scenario.rules.confirmsSnapshots()) {
            written = null;
            publish(snapshot);
            return;
        }
        List<List<StateVote>> votes = pollVoters(snapshot.executed());
        int voters = node.voters.names().size();
        OptionalLong confirmed = StateCount.confirmed(votes, voters, false);
        boolean isOpen = votes.size() < voters || votes.stream().anyMatch(each -> each.contains(StateVote.PENDING));
        if (confirmed.isEmpty()) {
            written = isOpen ? waiting : null;
            return;
        }
        written = null;
        if (confirmed.getAsLong() == snapshot.digest()) {
            publish(snapshot);
        } else if (scenario.hasDrift()) {
            checker.outvotedWriters++;
            arbiter.onUntrusted(waiting.by.ordinal, QuarantineReason.DISAGREED);
        }
    }

    private List<List<StateVote>> pollVoters(EntryId entry) {
        List<String> voters = node.voters.names();
        return node.simulation
                .reachableFrom(node)
                .filter(other -> voters.contains(String.valueOf(other.id)))
                .map(voter -> Arrays.stream(voter.host.instances)
                        .map(instance -> instance.vote(entry))
                        .toList())
                .toList();
    }

    void publish(SimSnapshot snapshot) {
        if (snapshot.last().index() > disk.snapshot.last().index()
                && !checkpoints.decisions().isRevoked(snapshot.last().index(), snapshot.sequence())) {
            checker.onStored(node.id, snapshot);
            disk.snapshot = snapshot;
            disk.log.rebase(snapshot.last());
        }
    }

    private boolean hasCheckpoint(Written waiting) {
        boolean isDisputed =
                checkpoints.needsReplay() || checkpoints.decisions().isHalted();
        boolean isChecked = waiting.snapshot.sequence() <= gate.finalSequence(ReleaseLevel.COMMITTED)
                && hasOffered(waiting.by.ordinal, waiting.snapshot.position());
        return !scenario.rules.hasCheckpoints() || isChecked && !isDisputed;
    }

    boolean hasOffered(int ordinal, long position) {
        return arbiter.offeredPosition(ordinal) >= position;
    }

    boolean isTied() {
        return isTied;
    }

    SimSnapshot snapshot() {
        return disk.snapshot;
    }

    /** Whether all that carries inputs up to an index was applied. */
    boolean hasApplied(long index) {
        return loading == null && inputsBetween(tail.committed().index(), index).isEmpty();
    }

    long committedIndex() {
        return tail.committed().index();
    }

    boolean isCounted(int ordinal) {
        return arbiter.isCounted(ordinal);
    }

    /** Whether some instance can be relied on. */
    boolean isFit() {
        for (int i = 0; i < instances.length; i++) {
            if (arbiter.isCounted(i)) {
                return true;
            }
        }
        return false;
    }

    /** The applied index with which the node campaigns. */
    long candidacyIndex() {
        if (isRestoring) {
            return scenario.rules.appliedIndexWhileRestoring(disk.snapshot.last(), disk.log.last());
        }
        return isFit() && !checkpoints.needsReplay() ? appliedIndex() : VoteRule.UNFIT;
    }

    /** Tells the checker that an instance of this node has executed an entry. */
    void onExecuted(EntryId id) {
        checker.onExecutedBy(node.id, id);
    }

    /** What the node has executed of its log; entries of other kinds count with the one before. */
    long appliedIndex() {
        long applied = 0;
        for (SimInstance instance : instances) {
            if (arbiter.isCounted(instance.ordinal)) {
                applied = Math.max(applied, instance.appliedIndex());
            }
        }
        return loading == null && applied >= lastInputIndex() ? disk.log.last().index() : applied;
    }

    long lastInputIndex() {
        for (long index = disk.log.last().index(); index > disk.snapshot.last().index(); index--) {
            if (disk.log.get(index).batch() != null) {
                return index;
            }
        }
        return disk.snapshot.executed().index();
    }

    /** The newest entry that is in the log and executed by some instance. */
    EntryId lastExecuted() {
        if (isRestoring) {
            return scenario.rules.executedWhileRestoring(disk.log.last());
        }
        EntryId last = EntryId.NONE;
        for (SimInstance instance : instances) {
            if (arbiter.isCounted(instance.ordinal) && !instance.isToRevert()) {
                last = EntryId.newest(last, new EntryId(instance.replica.lastTerm(), instance.replica.lastIndex()));
            }
        }
        return disk.log.holds(last) ? last : EntryId.NONE;
    }

    long nextDeadlineNanos() {
        return instances[0].isStopped() ? Long.MAX_VALUE : instances[0].replica.nextDeadlineNanos();
    }

    @Override
    public void first(OutcomeRun run) {
        long from = run.firstPosition();
        for (long position = from; position <= run.lastPosition(); position++) {
            ReleaseLevel level = levelOf(run.at(position));
            if (position == run.lastPosition() || levelOf(run.at(position + 1)) != level) {
                gate.offer(run.slice(from, position), level);
                from = position + 1;
            }
        }
    }

    private ReleaseLevel levelOf(Outcome outcome) {
        ReleaseLevel level = scenario.level;
        if (outcome.kind() == OutcomeKind.SESSION_OPENED) {
            level = ReleaseLevel.COMMITTED;
        } else if (outcome.kind() != OutcomeKind.TIMER_FIRED) {
            level = levels.getOrDefault(outcome.clientId() << 32 | outcome.number(), level);
        }
        return level;
    }

    @Override
    public void divergence(Divergence divergence) {
        int first = divergence.firstInstance();
        if (!scenario.hasVariants()
                && instances[first].machine.isHonest()
                && instances[divergence.otherInstance()].machine.isHonest()) {
            throw new AssertionError("honest instances disagree: node=" + node.id + ", " + divergence);
        }
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        if (!reason.isReported()) {
            instances[instance].life.onDistrusted(reason);
        }
        queries.onQuarantined(instance);
        written = scenario.hasStuckCalls() ? null : written; // it may reflect a skipped call
        SimMachine machine = instances[instance].machine;
        boolean isRight = machine.isHonest() && !machine.hasDrifted();
        if (!scenario.hasVariants() && reason == QuarantineReason.DISAGREED && isRight) {
            throw new AssertionError("an honest instance is quarantined for another: node=" + node.id);
        }
    }

    @Override
    public void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {
        checkpoints.onDissent(instance, result);
    }

    @Override
    public void halted(long position) {
        checker.halts++;
        isTied = true;
    }

    @Override
    public void release(Outcome outcome, boolean isProvisional) {
        checker.onReleased(node, outcome, isProvisional);
        node.simulation.tell(node.id, outcome, isProvisional ? SimClient.PROVISIONAL : SimClient.FINAL);
    }

    @Override
    public void confirm(Outcome outcome) {
        checker.onConfirmed(node, outcome);
        // The missing request may have arrived since the release, unless it is lost permanently, which the client has
        // to learn.
        if (outcome.kind() != OutcomeKind.OUT_OF_ORDER || checker.isLossPossible()) {
            node.simulation.tell(node.id, outcome, SimClient.FINAL);
        }
    }

    @Override
    public void revoke(Outcome outcome, boolean wasProvisional) {
        checker.onRevoked(node, outcome, wasProvisional);
        node.simulation.tell(node.id, outcome, SimClient.NOTHING);
    }

    @Override
    public void abandon(Outcome outcome) {
        checker.onAbandoned(node, outcome);
        node.simulation.tell(node.id, outcome, SimClient.NOTHING);
    }

    @Override
    public void committed(Outcome outcome) {
        checker.onCommitted(node, outcome);
    }
}
