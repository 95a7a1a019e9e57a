package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.fault.recovery.WaitReason;
import io.dsfm.ratis.core.race.InstanceScore;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.release.CoverTracker;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.network.gateway.OutcomeSink;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.query.PendingQueries;
import io.dsfm.ratis.node.query.ReleaseCycle;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.support.thread.DutyThread;
import io.dsfm.ratis.support.thread.Fatal;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves outcomes through the release pipeline: from the instances to the {@link Arbitration}, the first of each to the
 * {@link ReleaseGate}, and from there to the {@link ResultPublisher}. The same gate releases the answers of
 * {@link PendingQueries}.
 *
 * <p>Threading: any thread calls {@link #drain} to run the pipeline inline, or {@link #signal} to leave it to the
 * release thread. One thread at a time accesses the pipeline's state (see {@link DutyThread}).
 */
public final class ReleaseAgent {

    private static final long IDLE_NANOS = 100_000_000L;
    /** Short, because a turn of the duty cycle never blocks. */
    private static final long TURN_NANOS_MAX = 1_000_000_000L;

    private final List<Instance> instances;
    private final EntryFeed feed;
    private final Arbitration arbitration;
    private final ResultPublisher publisher;
    private final CheckpointAgent checkpoints;
    private final ReleaseTimer times;
    private final ReleaseGate gate;
    private final ReleaseLevel level;
    private final CoverTracker cover;
    /** The nodes whose acknowledgements count; {@code self} is this node's position in the list. */
    private List<String> voters;

    private int self;
    private final BooleanSupplier lease;
    private final LongSupplier nanoClock;
    final AppendWait appendWait;
    private final Consumer<EntryId> acknowledgements;
    private final DutyThread duty;
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final PendingQueries pendingQueries = new PendingQueries();
    private final ReleaseCycle cycle;

    private volatile Runnable afterwards = () -> {};
    private volatile Released released = new Released(0, 0, Watermark.NONE, 0, 0);

    private volatile int waiting;
    private volatile long comparedPosition;
    private volatile long decidedPosition;

    /** A clock that skips long pauses of this thread, so that a pause is not mistaken for a stalled instance. */
    private long turnNanos;

    private long lastClockNanos;
    private EntryId acknowledged = EntryId.NONE;
    /** The term of the last leadership change. */
    private long term;
    /** The commit index computed by this leader, ahead of Ratis. */
    private volatile long durableIndex;

    private volatile boolean isLeader;
    private volatile long coveredIndex;
    /** Whether a snapshot is being installed. Pending outcomes may be from entries that it does not include. */
    private boolean isSuspended;

    /**
     * Creates the agent without starting it.
     *
     * @param instances in ordinal order
     * @param feed reports commits and truncations; this agent is its last reader
     * @param acknowledgements called with each entry before this node acknowledges it
     * @param fatal called if an invariant is broken
     */
    public ReleaseAgent(
            List<Instance> instances,
            EntryFeed feed,
            ReleaseRules rules,
            DivergenceAlarm alarm,
            ResultPublisher publisher,
            LongSupplier nanoClock,
            Consumer<EntryId> acknowledgements,
            Fatal fatal) {
        this.instances = List.copyOf(instances);
        this.appendWait = new AppendWait(this.instances, this::decidedPosition);
        this.feed = feed;
        this.publisher = publisher;
        this.times = new ReleaseTimer(publisher, rules.level(), this.instances);
        this.gate = new ReleaseGate(times);
        this.arbitration = new Arbitration(this.instances, feed, rules, alarm, gate, pendingQueries, this::command);
        this.level = rules.level();
        this.cover = new CoverTracker(rules.voters().size(), rules.self());
        this.voters = rules.voters();
        this.self = rules.self();
        this.lease = rules.lease();
        this.nanoClock = nanoClock;
        this.lastClockNanos = nanoClock.getAsLong();
        this.acknowledgements = acknowledgements;
        this.duty = new DutyThread(
                "release",
                this::doWork,
                this::drain,
                () -> IDLE_NANOS,
                e -> fatal.onFatal("the release thread failed: " + e.getMessage(), e));
        this.checkpoints = new CheckpointAgent(feed, gate, arbitration, rules, this::command);
        this.cycle = new QueryCycle(this, arbitration, alarm, pendingQueries);
    }

    /** Starts the thread. While this node leads, each {@link #drain} ends by calling {@code afterDrain}. */
    void start(Runnable afterDrain) {
        afterwards = afterDrain;
        duty.start();
    }

    /** Stops the release thread, abandoning any thread that hangs. */
    public void stop(long timeoutMillis) throws InterruptedException {
        duty.stop(timeoutMillis, TURN_NANOS_MAX);
    }

    /** Whether the agent has stopped, so that callers must not wait for it. */
    boolean isEnded() {
        return duty.isStopped();
    }

    /** Releases everything that is releasable, inline unless another thread already is. */
    public void drain() {
        duty.run();
        if (isLeader) {
            afterwards.run();
        }
    }

    /** Runs one turn; returns whether there was any work. */
    boolean doWork() {
        boolean isBusy = false;
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            command.run();
            isBusy = true;
        }
        // Read before truncations are processed: a newly committed entry may replace a truncated one, whose outcomes
        // must be discarded first.
        long commitIndex = commitIndex();
        isBusy |= arbitration.takeTruncation();
        if (level == ReleaseLevel.LOCAL && isLeader) {
            gate.onLease(lease.getAsBoolean());
        }
        checkpoints.takeCommitted(commitIndex);
        isBusy |= arbitration.doWork(passTime());
        boolean wasContradicted = checkpoints.isContradicted();
        checkpoints.follow();
        arbitration.endTurn();
        if (checkpoints.isContradicted() && !wasContradicted) {
            publisher.onContradicted(Objects.requireNonNull(gate.check().contradicted()));
        }
        if (checkpoints.needsReplay()) {
            feed.decisions().choices().forEach(publisher::onChosen);
        }
        times.onExecuted(arbitration.mostExecutedIndex(), lastClockNanos);

        if (!isSuspended && !checkpoints.needsReplay()) {
            gate.onCommitted(commitIndex);
        }
        times.onCommitted(commitIndex, lastClockNanos);
        if (times.isTracing()) {
            times.trace(arbitration.mostExecutedIndex(), commitIndex);
        }
        if (isLeader && level != ReleaseLevel.COMMITTED) {
            countOwnAcknowledgement();
        }
        failUnanswerableQueries();
        isBusy |= pendingQueries.release(gate, level);
        publish();
        publisher.flush();
        times.record();
        appendWait.onTurn();
        return isBusy;
    }

    private void failUnanswerableQueries() {
        Wait problem = problem();
        if (problem == null) {
            return;
        }
        if (isLeader && Wait.isHalt(problem)) {
            pendingQueries.failAll(refusal(problem));
        } else if (problem.reason() == WaitReason.REPLAYING || Wait.isHalt(problem)) {
            pendingQueries.failAll();
        }
    }

    private void publish() {
        checkpoints.publish(voters, isSuspended); // first, since an append waits for the position
        comparedPosition = arbitration.arbiter.comparedPosition();
        if (decidedPosition != arbitration.arbiter.decidedPosition()) {
            decidedPosition = arbitration.arbiter.decidedPosition();
            for (int i = 0; i < instances.size(); i++) {
                Instance instance = instances.get(i);
                if (instance.isHeldBack()) {
                    instance.signal();
                }
            }
        }
        coveredIndex = cover.coveredIndex();
        waiting = gate.waiting();

        Released before = released;
        boolean isSame = before.index() == gate.releasedIndex()
                && before.sequence() == publisher.finalSequence()
                && before.watermark().equals(gate.watermark())
                && before.revoked() == publisher.revoked();
        if (!isSame) {
            released = new Released(
                    gate.releasedIndex(),
                    publisher.finalSequence(),
                    gate.watermark(),
                    publisher.provisional(),
                    publisher.revoked());
        }
    }

    private long passTime() {
        long nowNanos = nanoClock.getAsLong();
        turnNanos += Math.min(nowNanos - lastClockNanos, 2 * IDLE_NANOS);
        lastClockNanos = nowNanos;
        return turnNanos;
    }

    private void countOwnAcknowledgement() {
        EntryId most = arbitration.mostExecuted();
        if (!most.equals(acknowledged)) {
            acknowledgements.accept(most);
            acknowledged = most;
        }
        onExecuted(self, term, most);
        times.onCovered(cover.coveredIndex(), lastClockNanos);
    }

    public void onLeader(long newTerm, boolean leads) {
        command(() -> {
            term = newTerm;
            isLeader = leads;
            durableIndex = 0;
            gate.onLeader(newTerm, leads);
            checkpoints.onLeader(newTerm, leads);
            times.onLeader(leads);
            cover.onTerm(newTerm, leads);
            if (!leads) {
                pendingQueries.failAll();
            }
        });
    }

    /** Quarantines an instance for a reason found outside the arbiter. */
    void distrust(int instance, QuarantineReason reason) {
        command(() -> arbitration.distrust(instance, reason));
    }

    /** Quarantines an out-of-process instance for which the others would have to wait. */
    public void onFarBehind(Instance instance) {
        distrust(instance.ordinal(), QuarantineReason.LEFT_BEHIND);
    }

    /** Another node has acknowledged an entry as executed. */
    public void onExecutedAt(String node, long nodeTerm, EntryId lastExecuted) {
        atNextTurn(() -> {
            int voterIndex = voters.indexOf(node); // looked up now, since the voters may have changed
            if (voterIndex >= 0) {
                onExecuted(voterIndex, nodeTerm, lastExecuted);
            }
        });
    }

    /** A follower has computed the results through this one. */
    public void onComputed(String node, CheckpointAt last) {
        atNextTurn(() -> checkpoints.onComputed(node, last));
    }

    /**
     * Prepares for a change of voters. Once this completes, only committed results are released until
     * {@link #onVoters}.
     */
    public CompletableFuture<Void> onVotersChange() {
        return ask(() -> {
            cover.onVotersChange();
            gate.onVotersChange(true);
            return null;
        });
    }

    /** Sets the voters; {@code voterIndex} is this node's position among them, or -1. */
    public void onVoters(List<String> nodes, int voterIndex) {
        command(() -> {
            voters = nodes;
            self = voterIndex;
            cover.onMembers(nodes.size(), voterIndex);
            gate.onVotersChange(false);
        });
    }

    /** Entries up to {@code index} are committed under this node's leadership, though Ratis may not know yet. */
    public void onDurable(long leaderTerm, long index) {
        atNextTurn(() -> {
            if (isLeader && leaderTerm == term) {
                durableIndex = Math.max(durableIndex, index);
            }
        });
    }

    private void onExecuted(int node, long nodeTerm, EntryId lastExecuted) {
        cover.onExecuted(node, nodeTerm, lastExecuted);
        gate.onCovered(cover.coveredIndex());
    }

    /** The last entry that is known to be committed. On the leader, that is up to a few milliseconds ahead of Ratis. */
    public long commitIndex() {
        return Math.max(feed.committed().index(), durableIndex);
    }

    /** On the leader, the highest index that a majority holds and has executed. */
    public long coveredIndex() {
        return coveredIndex;
    }

    /** Whether this node is the leader, as of the last turn. */
    public boolean isLeader() {
        return isLeader;
    }

    long readIndex() {
        return Math.max(gate.releasedIndex(), feed.committed().index());
    }

    void atNextTurn(Runnable action) {
        commands.add(action);
        drain();
    }

    /** Wakes the release thread. */
    void signal() {
        duty.signal();
    }

    /** Routes the outcomes of this session and sender to {@code sink}. */
    public void attach(long clientId, long sessionId, Owner sender, OutcomeSink sink) {
        command(() -> publisher.attach(clientId, sessionId, sender, sink));
    }

    /** Routes the outcome of an attempt to open a session to {@code sink}, and then the outcomes of that session. */
    public void attachOpening(long clientId, long correlationId, Owner sender, OutcomeSink sink) {
        command(() -> publisher.attachOpening(clientId, correlationId, sender, sink));
    }

    /** Stops routing these clients' outcomes to {@code sink}. */
    public void detach(long[] clientIds, OutcomeSink sink) {
        command(() -> publisher.detach(clientIds, sink));
    }

    public void announce(Leader leader) {
        command(() -> publisher.announce(leader));
    }

    /** Prepares for a snapshot installation. Once this completes, commits are ignored until {@link #restart}. */
    CompletableFuture<Void> suspend() {
        return ask(() -> {
            isSuspended = true;
            // The feed is about to forget a pending truncation, but an instance may still report its rollback.
            arbitration.takeTruncation();
            return null;
        });
    }

    /** Resumes from a restored snapshot, without the {@code lost} instances. */
    CompletableFuture<Void> restart(Progress restored, long reflectedIndex, List<Instance> lost) {
        return ask(() -> {
            isSuspended = false;
            pendingQueries.failAll(); // their answers may reflect rolled-back state
            arbitration.restart(restored);
            gate.restart(
                    new EntryId(restored.term(), restored.index()),
                    restored.sequence(),
                    restored.position(),
                    restored.chainDigest());
            checkpoints.restart(restored, reflectedIndex);
            publisher.restart(restored.sequence(), restored.chainDigest());
            lost.forEach(instance -> arbitration.distrust(instance.ordinal(), QuarantineReason.LOST));
            publish();
            return null;
        });
    }

    public CompletableFuture<List<InstanceScore>> scores() {
        return ask(() -> List.of(arbitration.arbiter.scores()));
    }

    /** Runs a function between two turns, on the last decision's index and the last position that is decided or offered. */
    <T> CompletableFuture<T> withPosition(BiFunction<Long, Long, T> function) {
        return ask(() -> function.apply(checkpoints.decisionIndex(), arbitration.arbiter.highestPosition()));
    }

    /** The value of {@code arbiter.stall}. */
    public long stallNanos() {
        return arbitration.stallNanos;
    }

    PendingQueries queries() {
        return pendingQueries;
    }

    public ReleaseCycle cycle() {
        return cycle;
    }

    public FallbackAgent fallbacks() {
        return arbitration.fallbacks;
    }

    public ReleaseTimer times() {
        return times;
    }

    /** The number of unreleased outcomes. */
    public int waiting() {
        return waiting;
    }

    /** Completes on the next turn, as a liveness check. */
    public CompletableFuture<@Nullable Void> nextTurn() {
        return ask(() -> null);
    }

    /** Whether this node's state may lose a dispute, even one that is no {@link #problem} yet. It must then supply no snapshot or backup. */
    public boolean doubtsState() {
        return checkpoints.doubtsResults() || states().hold().isDispute();
    }

    public LocalStates states() {
        return arbitration.states;
    }

    /** Returns why the group releases no results, or null. */
    public @Nullable Wait problem() {
        return checkpoints.problem();
    }

    /** Returns what a leader with this {@link #problem} tells its clients. */
    public static Refusal refusal(Wait problem) {
        return Refusal.newBuilder()
                .setReason(RefusalReason.BUSY)
                .setWaitReason(problem.reason().code())
                .setDetail("results are " + problem.text())
                .build();
    }

    public CheckpointAgent checkpoints() {
        return checkpoints;
    }

    public Dissents dissents() {
        return arbitration.dissents;
    }

    public CompletableFuture<NodeStance> stance() {
        return ask(() -> checkpoints.stance(isSuspended));
    }

    /** Returns a trusted instance's outputs after the last committed checkpoint. */
    public CompletableFuture<List<Outcome>> unconfirmedOf(Instance instance) {
        return ask(() -> arbitration
                .dissents
                .unconfirmedOf(instance.ordinal())
                .limit(Dissents.OUTPUTS_MAX)
                .toList());
    }

    /** All trusted instances agree up to this position, inclusive. */
    public long comparedPosition() {
        return comparedPosition;
    }

    /** The position of the last decided outcome, which may not be released yet. */
    public long decidedPosition() {
        return decidedPosition;
    }

    public Released released() {
        return released;
    }

    private <T> CompletableFuture<T> ask(Supplier<@Nullable T> task) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        command(() -> {
            try {
                answer.complete(task.get());
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
                throw e;
            }
        });
        return answer;
    }

    void command(Runnable command) {
        commands.add(command);
        duty.signal();
    }
}
