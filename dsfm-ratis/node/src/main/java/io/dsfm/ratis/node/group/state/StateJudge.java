package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.node.group.coordination.DisputeProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.LocalStates;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.proto.Peer.StatePoll.Purpose;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Judges this node's instances by the votes of the whole group, one {@link StatePoint} at a time. Every node does so for
 * itself, since a majority is the same whoever counts it. Only the halt after a tie needs the leader.
 *
 * <p>A difference without a majority is a dispute. The judge then polls again and again at the newest entry, where an instance
 * that was missing can vote. A dispute ends with a majority or a decision, and not because the other side has gone.
 *
 * <p>Threading: the tick thread. Any thread may call {@link #examine}.
 */
final class StateJudge {
    private static final Logger LOG = LoggerFactory.getLogger(StateJudge.class);

    /** The pause between two polls of periodic digests, or in a dispute. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How long a dispute lasts before requests are refused, or before the leader's state is trusted without a full count. */
    private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int URGENT_MAX = 64;

    private final Leadership leadership;
    private final Execution execution;
    private final LocalStates states;
    private final BiFunction<Purpose, StatePoint, StatePoll> polls;

    private final DisputeProtocol.DecisionLog decisionLog;
    private final RateLimitedWarning warning = new RateLimitedWarning();

    /** The points of snapshots, and those at which a difference is known. */
    private final Set<StatePoint> urgent = ConcurrentHashMap.newKeySet();

    private @Nullable StatePoint periodic;

    /** Polled if no later digest follows, so that the last one before a pause is never left out. */
    private @Nullable StatePoint newest;

    private @Nullable StatePoll poll;
    private long polledNanos = System.nanoTime() - PAUSE_NANOS;

    /** Where the open dispute began, or null. */
    private @Nullable StatePoint disputed;

    private long disputedNanos;
    private boolean isAlarmRaised;

    /** Whether an instance that has shown no fault was behind during this poll. It may yet break a tie. */
    private boolean hasLagging;

    private CompletableFuture<?> halt = CompletableFuture.completedFuture(null);

    StateJudge(
            Leadership leadership,
            BiFunction<Purpose, StatePoint, StatePoll> polls,
            DisputeProtocol.DecisionLog decisionLog) {
        this.leadership = leadership;
        this.execution = leadership.execution();
        this.states = execution.release().states();
        this.polls = polls;

        this.decisionLog = decisionLog;
    }

    void examine(StatePoint point) {
        if (urgent.size() < URGENT_MAX) {
            urgent.add(point);
        }
    }

    void tick(long nowNanos) {
        execution
                .instances()
                .forEach(instance -> instance.samples.drainPeriodic().forEach(this::onPeriodic));
        Decisions decisions = execution.feed().decisions();
        if (disputed != null && isMoot(disputed, decisions)) {
            endDispute();
        }
        hasLagging = poll != null && hasLagging
                || execution.instances().stream()
                        .anyMatch(each -> !each.isTrusted() && each.life().mayBeRight());
        StatePoll current = poll == null ? nextPoll(decisions, nowNanos) : poll;
        poll = current;
        if (current == null) {
            return;
        }
        if (isMoot(current.point(), decisions) || tryJudge(current, decisions, nowNanos)) {
            poll = null;
            polledNanos = nowNanos;
        } else {
            current.advance();
        }
    }

    /** Of several digests, the roundest sequence is the one that other nodes are least likely to have skipped. */
    private void onPeriodic(StatePoint point) {
        newest = point;
        if (StateCount.of(List.of(states.votes(point)), 1).dissenting() > 0) {
            examine(point);
        } else if (periodic == null || Long.lowestOneBit(point.sequence()) >= Long.lowestOneBit(periodic.sequence())) {
            periodic = point;
        }
    }

    private boolean isMoot(StatePoint point, Decisions decisions) {
        return decisions.isHalted() || point.index() <= decisions.lastIndex() || !execution.isFit();
    }

    private @Nullable StatePoll nextPoll(Decisions decisions, long nowNanos) {
        boolean isRested = nowNanos - polledNanos >= PAUSE_NANOS;
        if (disputed != null) {
            urgent.clear();
            return isRested
                    ? polls.apply(
                            Purpose.DISPUTE, execution.mostAdvanced().progress().point())
                    : null;
        }
        StatePoint next =
                urgent.stream().min(Comparator.comparingLong(StatePoint::index)).orElse(null);
        if (next != null) {
            urgent.remove(next);
        } else if (isRested) {
            next = periodic == null ? newest : periodic;
            newest = Objects.equals(next, newest) ? null : newest;
            periodic = null;
        }
        return next == null || isMoot(next, decisions) ? null : polls.apply(Purpose.READ, next);
    }

    /** Returns whether the poll is finished. */
    private boolean tryJudge(StatePoll current, Decisions decisions, long nowNanos) {
        StatePoint point = current.point();
        if (!hasFinalResults(point)) {
            return current.isOverdue(); // its entry may have been truncated
        }
        boolean isComplete = current.isComplete(); // read before the votes
        StateCount count = current.count();
        if (count.hasMajority()) {
            boolean isSettled = tryImpose(point, count.digest(), nowNanos) && isComplete;
            if (isSettled && point.isPeriodic() && states.votes(point).contains(StateVote.of(count.digest()))) {
                states.onAgreed(point, count.digest());
            }
            return isSettled;
        }
        boolean isDifferent = current.digests().size() > 1;
        if (!isDifferent && disputed == null) {
            return isComplete;
        }
        dispute(point, nowNanos);
        return isComplete && tryEndWithoutMajority(current, count, decisions, nowNanos);
    }

    /** Whether every trusted instance has computed the released results through this point, and no output is disputed. */
    private boolean hasFinalResults(StatePoint point) {
        ReleaseAgent release = execution.release();
        return execution.feed().committed().index() >= point.index()
                && release.checkpoints().finalSequence() >= point.sequence()
                && release.comparedPosition() >= point.position()
                && !release.checkpoints().doubtsResults();
    }

    /** Returns whether no trusted instance of this node has another state any more. */
    private boolean tryImpose(StatePoint point, long digest, long nowNanos) {
        List<StateVote> own = states.votes(point);
        if (own.stream().anyMatch(vote -> vote.contradicts(digest))) {
            dispute(point, nowNanos);
            states.quarantineOthers(point, digest);
            return false;
        }
        if (own.stream().allMatch(vote -> vote.isCast() || vote.equals(StateVote.NO_SAY))) {
            endDispute();
        } else if (disputed != null) {
            dispute(point, nowNanos); // a busy instance may miss every poll until requests are refused
        }
        return true;
    }

    private boolean tryEndWithoutMajority(StatePoll current, StateCount count, Decisions decisions, long nowNanos) {
        StatePoint point = current.point();
        boolean trustsLeader = leadership.rules().dispute() == DisputePolicy.TRUST_EARLIEST;
        String leader = leadership.log().leaderId();
        if (trustsLeader && leader != null && (count.isTie() || nowNanos - disputedNanos >= COUNT_NANOS)) {
            StateCount leaders = StateCount.of(List.of(current.votesOf(leader)), 1);
            return leaders.agreeing() == 0 || tryImpose(point, leaders.digest(), nowNanos);
        }
        if (!isAlarmRaised) {
            isAlarmRaised = true;
            states.onUndecided(point, current.digests());
        }

        // A halt names a sequence. Before the first input, the dispute itself keeps the node from serving.
        if (!trustsLeader
                && count.isTie()
                && !hasLagging
                && point.sequence() > 0
                && execution.release().isLeader()
                && halt.isDone()) {
            warning.log(
                    LOG,
                    Level.ERROR,
                    "tie",
                    "HALTED: states differ and none has a majority: sequence=" + point.sequence()
                            + "; see 'dsfm dispute'");
            Input.Decision decision =
                    new Input.Decision(DecisionKind.HALT_STATE, point.sequence(), point.chainDigest());
            halt = decisionLog.decide(decision, decisions.lastIndex()).exceptionally(failure -> {
                warning.log(LOG, Level.WARN, "halt", "cannot record the halt, will retry: " + failure.getMessage());
                return 0L;
            });
        }
        return true;
    }

    private void dispute(StatePoint point, long nowNanos) {
        if (disputed == null) {
            disputed = point;
            disputedNanos = nowNanos;
        }
        states.hold(new Hold(
                nowNanos - disputedNanos < COUNT_NANOS ? Hold.Kind.COUNTING : Hold.Kind.UNDECIDED,
                "waiting, because states differ and none has a majority: sequence=" + disputed.sequence()
                        + "; start any missing voter"));
    }

    private void endDispute() {
        disputed = null;
        isAlarmRaised = false;
        states.hold(Hold.NONE);
    }
}
