package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.fault.dispute.StateCount;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.JobResult.Vote;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Flag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The part of the {@link RecoveryPlanner} for an instance that the next result needs. That instance gets the state after the last
 * released result. A node with several instances computes that state itself. A node with one, under {@code majority}, fetches it from the
 * other voters:
 *
 * <pre>
 * phase        job
 * IDLE
 * ASKING       asks whether enough voters could compute the state, because that costs each a replay
 * CONFIRMING   has them compute it, and counts their digests
 * FETCHING     copies it from a voter of the majority
 * FETCHED      none; it waits for the end of another restore
 * RESTORING    restores it
 * </pre>
 *
 * <p>Each phase leads to the next one, or to IDLE.
 */
final class ReleasedStatePlanner {
    private enum Phase {
        IDLE,
        ASKING,
        CONFIRMING,
        FETCHING,
        FETCHED,
        RESTORING
    }

    /** While results are released more often than this, an ordinary snapshot will do, and costs no replay. */
    private static final long IDLE_NANOS_MIN = 300_000_000L;

    private record Point(Input.Checkpoint result, long decisionIndex) {}

    private final Headway releases = new Headway();
    private final Backoff retries = new Backoff();

    /** The state that each instance was last given. If it has failed again, the same state would not help. */
    private final Map<Integer, Point> given = new HashMap<>();

    private Phase phase = Phase.IDLE;
    private Point point = new Point(Input.Checkpoint.NONE, 0);
    private List<InstanceView> waiting = List.of();
    private long choiceIndex;
    private long digest;
    private int fetches;

    boolean isRestoring() {
        return phase == Phase.RESTORING;
    }

    /** Whether a confirmed state is on its way into the instances. */
    boolean hasState() {
        return phase == Phase.FETCHED || phase == Phase.RESTORING;
    }

    List<RecoveryAction> onTick(RecoveryView view, boolean needsPeer, long nowNanos) {
        Input.Checkpoint result = view.results().lastReleased();
        if (phase != Phase.IDLE || result == null || !isNeeded(view, needsPeer)) {
            return List.of();
        }
        point = new Point(result, view.log().decisionIndex());
        waiting = view.instances().stream()
                .filter(each -> canHelp(each, view, nowNanos) && wantsState(each, view))
                .toList();
        if (releases.idleNanos(result.sequence(), nowNanos) < IDLE_NANOS_MIN || waiting.isEmpty()) {
            return List.of();
        }
        if (view.instances().size() > 1) {
            return fromOwnInstances(view, nowNanos);
        }
        choiceIndex = view.log().choiceIndex();
        return advance(new RecoveryAction.ConfirmReleasedState(result, false));
    }

    private static boolean isNeeded(RecoveryView view, boolean needsPeer) {
        if (view.has(Flag.LOADING) || view.has(Flag.HALTED) || view.has(Flag.LOG_CLOSED)) {
            return false;
        }
        return view.instances().size() > 1
                ? view.has(Flag.BLOCKED)
                        && !view.has(Flag.NEEDS_REPLAY)
                        && !view.instances().stream().allMatch(InstanceView::isTrusted)
                : view.has(Flag.LACKS_MAJORITY) && needsPeer;
    }

    /** An instance that threw in a later call can still recompute the earlier unreleased outputs, which its quarantine has discarded. */
    private boolean canHelp(InstanceView instance, RecoveryView view, long nowNanos) {
        boolean isFirst = !point.equals(given.get(instance.ordinal()));
        long released = point.result().sequence();
        if (!instance.failsAfter(released)) {
            return isFirst;
        }
        return view.instances().size() > 1
                && instance.isStopped()
                && instance.failsAfter(released + 1)
                && (isFirst || retries.isDue(nowNanos));
    }

    /** A stalled instance may be slow and right, so it is given up only if enough others can confirm the state. */
    private boolean wantsState(InstanceView instance, RecoveryView view) {
        if (view.dissents(instance)) {
            return false;
        }
        long others = view.instances().stream()
                .filter(each -> each.canReplayTo(point.result().sequence()))
                .count();
        return view.instances().size() == 1
                || instance.needsStateAfter(view.ownIndex())
                || (others >= view.group().instancesNeeded() && instance.isQuarantined() && instance.hasFault());
    }

    private List<RecoveryAction> fromOwnInstances(RecoveryView view, long nowNanos) {
        if (view.has(Flag.HAS_RELEASED_STATE)) {
            onGiven(nowNanos);
            return waiting.stream()
                    .<RecoveryAction>map(each -> new RecoveryAction.UseReleasedState(each.ordinal()))
                    .toList();
        }
        long released = point.result().sequence();
        boolean isPassed = view.instances().stream()
                .anyMatch(each -> (each.isTrusted() || !view.isFit()) && each.sequence() > released);
        return view.results().finalSequence() == released && isPassed
                ? List.of(new RecoveryAction.ComputeReleasedState(point.result()))
                : List.of();
    }

    private void onGiven(long nowNanos) {
        retries.onAttempt(nowNanos, nowNanos);
        waiting.forEach(instance -> given.put(instance.ordinal(), point));
    }

    List<RecoveryAction> onEnded(JobResult result, RecoveryView view, long nowNanos) {
        if (result instanceof JobResult.Failed failed) {
            return fail(failed.message());
        }
        return switch (phase) {
            case IDLE, FETCHED -> throw new IllegalStateException("no job is running: result=" + result);
            case ASKING -> onWilling(((JobResult.Votes) result).votes(), view);
            case CONFIRMING -> onVotes(((JobResult.Votes) result).votes(), view);
            case FETCHING -> {
                phase = Phase.FETCHED;
                yield List.of();
            }
            case RESTORING -> {
                onGiven(nowNanos);
                yield end();
            }
        };
    }

    private List<RecoveryAction> onWilling(List<Vote> others, RecoveryView view) {
        return StateCount.couldConfirm(count(others, view), view.group().voters(), view.has(Flag.FOLLOWS_SETTLEMENT))
                ? advance(new RecoveryAction.ConfirmReleasedState(point.result(), true))
                : end();
    }

    private List<RecoveryAction> onVotes(List<Vote> others, RecoveryView view) {
        List<List<StateVote>> votes = count(others, view);
        if (StateCount.of(votes, view.group().voters()).isTie()) {
            return fail("the other voters have different states there: sequence="
                    + point.result().sequence());
        }
        OptionalLong confirmed = StateCount.confirmed(votes, view.group().voters(), view.has(Flag.FOLLOWS_SETTLEMENT));
        if (confirmed.isEmpty()) {
            return end();
        }
        digest = confirmed.getAsLong();
        List<Vote> sources = new ArrayList<>(others);
        Collections.rotate(sources, fetches); // the last source may have written bad bytes
        for (Vote source : sources) {
            if (source.state().equals(StateVote.of(digest))
                    && source.entry().index() <= view.log().committedIndex()) {
                fetches++;
                return advance(new RecoveryAction.FetchReleasedState(source.node(), source.entry()));
            }
        }
        return end();
    }

    private static List<List<StateVote>> count(List<Vote> others, RecoveryView view) {
        // A node that merely lacks a usable snapshot has shown no fault, so the faulty variant may be among the others.
        StateVote own = view.has(Flag.UNLOADED) ? StateVote.MISSING : StateVote.NO_SAY;
        // A stalled node may be slow and right, so it gives up its state only for that of most voters.
        boolean needsMostVoters = view.has(Flag.STALLED);
        return Stream.concat(others.stream().map(Vote::state), view.has(Flag.VOTER) ? Stream.of(own) : Stream.empty())
                .map(vote -> List.of(needsMostVoters && vote.equals(StateVote.NO_SAY) ? StateVote.MISSING : vote))
                .toList();
    }

    /** Uses a fetched state. Call it whenever the node restores no other. */
    List<RecoveryAction> useFetched(RecoveryView view, boolean needsPeer, long nowNanos) {
        if (phase != Phase.FETCHED || view.has(Flag.LOADING) || view.has(Flag.LOG_CLOSED)) {
            return List.of();
        }
        if (!needsPeer || (view.isFit() && !view.has(Flag.STALLED) && !view.has(Flag.NEEDS_REPLAY))) {
            onGiven(nowNanos); // a snapshot has arrived first
            return end(new RecoveryAction.DiscardReleasedState());
        }
        return view.has(Flag.UNSAVED_EVIDENCE)
                ? List.of(new RecoveryAction.SaveEvidence())
                : advance(new RecoveryAction.RestoreReleasedState(point.result(), digest, choiceIndex));
    }

    private List<RecoveryAction> advance(RecoveryAction.ReleasedStateJob job) {
        phase = switch (phase) {
            case IDLE -> Phase.ASKING;
            case ASKING -> Phase.CONFIRMING;
            case CONFIRMING -> Phase.FETCHING;
            case FETCHED -> Phase.RESTORING;
            case FETCHING, RESTORING ->
                throw new IllegalStateException("no job may follow: phase=" + phase + ", job=" + job);
        };
        return List.of(job);
    }

    private List<RecoveryAction> fail(String why) {
        return end(new RecoveryAction.WaitFor(RecoveryAction.WaitFor.Reason.RELEASED_STATE_RETRY, why));
    }

    private List<RecoveryAction> end(RecoveryAction... last) {
        phase = Phase.IDLE;
        return List.of(last);
    }
}
