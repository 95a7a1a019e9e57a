package io.dsfm.ratis.core.fault.recovery;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.fault.recovery.JobResult.Failed;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.Restore.Source;
import io.dsfm.ratis.core.fault.recovery.RecoveryAction.WaitFor;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Flag;
import io.dsfm.ratis.core.fault.recovery.RecoveryView.Successor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a node gets its instances back: from a {@link RecoveryView} and the time, it returns the next {@link RecoveryAction}s.
 *
 * <p>A stopped instance is rebuilt alone, from a snapshot that a trusted instance takes after the fault. The whole node is restored if no
 * instance can be rebuilt that way, if all hang in a call that another node has finished, or if a decision requires a replay. Each phase
 * runs one job:
 *
 * <pre>
 * phase            job                                    next
 * IDLE                                                    STARTING, VERIFYING, SEARCHING, RESTORING
 * STARTING         restores the local or a stored state   STARTING, PUTTING_BACK, UNLOADING
 * UNLOADING        lets the node run without a state
 * VERIFYING        reads the snapshots                    SEARCHING, RESTORING, PUTTING_BACK
 * SEARCHING        asks the members for a snapshot        SEARCHING, FETCHING, RESTORING, PUTTING_BACK
 * FETCHING         copies a member's snapshot             RESTORING, PUTTING_BACK
 * RESTORING        restores the copy or an own state      PUTTING_BACK
 * PUTTING_BACK     puts the retained log back             STARTING, FALLING_BACK
 * FALLING_BACK     restores an earlier state              FALLING_BACK
 * </pre>
 *
 * <p>Every phase can also return to IDLE, and no other transition is accepted. A snapshot waits for the next result, which may
 * wait for the stopped instance, so a {@link ReleasedStatePlanner} runs beside these phases. Meanwhile, a leader that cannot serve
 * transfers leadership.
 *
 * <p>Threading: one thread.
 */
public final class RecoveryPlanner {
    enum Phase {
        IDLE,
        STARTING,
        UNLOADING,
        VERIFYING,
        SEARCHING,
        FETCHING,
        RESTORING,
        PUTTING_BACK,
        FALLING_BACK;

        Set<Phase> next() {
            return switch (this) {
                case IDLE -> Set.of(STARTING, VERIFYING, SEARCHING, RESTORING);
                case STARTING -> Set.of(STARTING, PUTTING_BACK, UNLOADING);
                case UNLOADING -> Set.of();
                case VERIFYING -> Set.of(SEARCHING, RESTORING, PUTTING_BACK);
                case SEARCHING -> Set.of(SEARCHING, FETCHING, RESTORING, PUTTING_BACK);
                case FETCHING -> Set.of(RESTORING, PUTTING_BACK);
                case RESTORING -> Set.of(PUTTING_BACK);
                case PUTTING_BACK -> Set.of(STARTING, FALLING_BACK);
                case FALLING_BACK -> Set.of(FALLING_BACK);
            };
        }
    }

    /** The least time between two leadership transfers. A follower that has been silent this long is not chosen. */
    public static final long HAND_OVER_NANOS = 500_000_000L;

    private static final long SECOND_NANOS = 1_000_000_000L;

    /** How long a starting node whose snapshot is refused looks for another member's before it fails. */
    private static final long START_NANOS = 10 * SECOND_NANOS;

    /** How long a member may take for its snapshot. */
    private static final long SOURCE_NANOS = 600 * SECOND_NANOS;

    /** How long a node delays its exit once all members' snapshots are known to be damaged, so that the members can learn that too. */
    private static final long LINGER_NANOS = 3 * SECOND_NANOS;

    /** How long results wait for a leader's restore if a follower has executed the whole log. */
    private static final long LEADER_RESTORE_NANOS = 3 * SECOND_NANOS;

    private static final long GRACE_NANOS_MIN = 5 * SECOND_NANOS;

    /** After this many failed restores of an instance, the node's snapshot may be at fault. */
    private static final int OWN_ATTEMPTS = 2;

    private static final long NOT_NEEDED = Long.MAX_VALUE;

    /** One pass through the phases. */
    private static final class Attempt {
        /** The entry that any state must include. */
        final long neededIndex;

        /** The entry that a member's snapshot must include. */
        final long copyIndex;

        final long startNanos;

        /** A fallback goes on only with an earlier state than this. */
        long triedIndex = Long.MAX_VALUE;

        boolean isAtStart;
        boolean hasUsedRetained;
        boolean lacksSource;

        Attempt(long neededIndex, long copyIndex, long startNanos) {
            this.neededIndex = neededIndex;
            this.copyIndex = copyIndex;
            this.startNanos = startNanos;
        }
    }

    private final long graceNanos;
    private final ReleasedStatePlanner releasedStates = new ReleasedStatePlanner();
    private final Map<Integer, Backoff> instanceRetries = new HashMap<>();
    private final Backoff attempts = new Backoff();
    private final Backoff renewals = new Backoff();
    private final List<RecoveryAction> actions = new ArrayList<>();

    private Phase phase = Phase.IDLE;

    /** The current attempt, or the last one. A failed restore leaves no instance that could tell what it needed. */
    private Attempt attempt = new Attempt(0, 0, 0);

    private long choiceIndex;
    private boolean needsPeer;
    private boolean isSnapshotAwaited;

    /** Whether the last restore of this node's own snapshot has failed, which may be damaged. */
    private boolean hasOwnFailed;

    /** Whether the instances have refused a snapshot since the node last needed none. */
    private boolean hasRefused;

    /** Since when the start has waited for another member's snapshot, or null. */
    private @Nullable Long startWaitsSinceNanos;

    /** Since when the snapshots of all members are known to be damaged, or null. */
    private @Nullable Long allDamagedSinceNanos;

    private @Nullable MachineCall hungCall;
    private long hungSinceNanos;
    private boolean isHangReported;

    /** Since when the instances have needed a replay or been paused for a restore, or null. */
    private @Nullable Long restoringSinceNanos;

    private long handedOverNanos;
    private int handOvers;

    /** {@code stallNanos} is the time after which a call counts as stalled. */
    public RecoveryPlanner(long stallNanos) {
        this.graceNanos = Math.max(GRACE_NANOS_MIN, stallNanos);
    }

    /** The node has joined its group, and has yet to restore its stored state. */
    public List<RecoveryAction> onStart(long nowNanos) {
        if (phase == Phase.IDLE) { // otherwise a snapshot from the leader has come first
            attempt = new Attempt(0, 0, nowNanos);
            attempt.isAtStart = true;
            enter(Phase.STARTING, new RecoveryAction.Restore(Source.LOCAL_AT_START));
        }
        return takeActions();
    }

    /** Call it a few times per second. */
    public List<RecoveryAction> onTick(RecoveryView view, long nowNanos) {
        view.instances().stream().filter(InstanceView::isStopped).forEach(each -> rebuild(each, view, nowNanos));
        useReleasedState(view, nowNanos);
        if (phase == Phase.IDLE
                && !view.has(Flag.LOADING)
                && !view.has(Flag.LOG_CLOSED)
                && !releasedStates.isRestoring()) {
            restoreIfNeeded(view, nowNanos);
        }
        endStartIfFit(view);
        handOverIfUnfit(view, nowNanos);
        actions.addAll(releasedStates.onTick(view, needsPeer, nowNanos));
        return takeActions();
    }

    /** A job has ended. The view must have been read after that. */
    public List<RecoveryAction> onEnded(RecoveryAction.Job job, JobResult result, RecoveryView view, long nowNanos) {
        if (job instanceof RecoveryAction.TakeSnapshot snapshot) {
            isSnapshotAwaited &= !snapshot.isAwaited();
        } else if (job instanceof RecoveryAction.ReleasedStateJob) {
            needsPeer &= !(job instanceof RecoveryAction.RestoreReleasedState && result instanceof JobResult.Done);
            actions.addAll(releasedStates.onEnded(result, view, nowNanos));
        } else {
            continueAttempt(job, result, view, nowNanos);
        }
        useReleasedState(view, nowNanos);
        endStartIfFit(view);
        return takeActions();
    }

    private void useReleasedState(RecoveryView view, long nowNanos) {
        if (phase != Phase.RESTORING && phase != Phase.FALLING_BACK) {
            actions.addAll(releasedStates.useFetched(view, needsPeer, nowNanos));
        }
    }

    private List<RecoveryAction> takeActions() {
        List<RecoveryAction> taken = List.copyOf(actions);
        actions.clear();
        return taken;
    }

    private void enter(Phase next, RecoveryAction.Job job) {
        if (!phase.next().contains(next)) {
            throw new IllegalStateException("recovery cannot go from " + phase + " to " + next + ": job=" + job);
        }
        phase = next;
        actions.add(job);
    }

    // One instance

    private void rebuild(InstanceView instance, RecoveryView view, long nowNanos) {
        if (view.has(Flag.LOADING)
                || view.has(Flag.UNLOADED)
                || view.has(Flag.CONTRADICTED)
                || view.has(Flag.NEEDS_REPLAY)) {
            return; // it is restored with the others
        }
        RequiredState required = instance.required();
        if (view.dissents(instance) || required.equals(RequiredState.UNDECIDED)) {
            waitFor(WaitFor.Reason.VERDICT, instance);
        } else if (view.has(Flag.UNSAVED_EVIDENCE)) {
            saveEvidence();
        } else if (required.equals(RequiredState.OTHER_VERSION)) {
            waitFor(WaitFor.Reason.VERSION, instance);
        } else if (!required.isMetBy(view.ownIndex())) {
            takeSnapshotFor(required, view);
            waitFor(WaitFor.Reason.LATER_STATE, instance);
        } else if (instance.life().failures() > 0) {
            retry(instance, view, nowNanos);
        } else {
            actions.add(new RecoveryAction.Rebuild(instance.ordinal(), required));
        }
    }

    /** The variant has failed outside an input, and may keep doing so. */
    private void retry(InstanceView instance, RecoveryView view, long nowNanos) {
        Backoff retries = instanceRetries.computeIfAbsent(instance.ordinal(), ordinal -> new Backoff());
        if (!retries.isDue(nowNanos)) {
            waitFor(WaitFor.Reason.BACKOFF, instance);
            return;
        }
        retries.onAttempt(nowNanos, nowNanos);
        if (instance.life().failures() > 1) {
            takeSnapshotFor(instance.required(), view); // the last one may be at fault
        }
        actions.add(new RecoveryAction.Rebuild(instance.ordinal(), instance.required()));
    }

    private void takeSnapshotFor(RequiredState required, RecoveryView view) {
        if (view.isFit() && required.isMetBy(view.log().committedIndex()) && !isSnapshotAwaited) {
            isSnapshotAwaited = true;
            actions.add(new RecoveryAction.TakeSnapshot(true));
        }
    }

    private void saveEvidence() {
        RecoveryAction save = new RecoveryAction.SaveEvidence();
        if (!actions.contains(save)) {
            actions.add(save);
        }
    }

    private void waitFor(WaitFor.Reason reason, InstanceView instance) {
        actions.add(new WaitFor(reason, "instance=" + instance.ordinal()));
    }

    // Whether the whole node must be restored

    private void restoreIfNeeded(RecoveryView view, long nowNanos) {
        if (choiceIndex != view.log().choiceIndex()) {
            choiceIndex = view.log().choiceIndex();
            attempts.reset();
            renewals.reset();
        }
        long neededIndex = neededIndex(view, nowNanos);
        if (neededIndex == NOT_NEEDED) {
            needsPeer = false;
            hasOwnFailed = false;
            hasRefused = false;
            renewSnapshot(view, nowNanos);
            return;
        }
        needsPeer = hasOwnFailed || view.ownIndex() < neededIndex;
        if (view.has(Flag.UNSAVED_EVIDENCE)) {
            saveEvidence();
        } else if (needsPeer && !attempts.isDue(nowNanos)) {
            actions.add(new WaitFor(WaitFor.Reason.BACKOFF, "neededIndex=" + neededIndex));
        } else {
            beginAttempt(neededIndex, view, nowNanos);
        }
    }

    /** Replaces a latest snapshot that is unusable. Otherwise each restart repeats the replay, and a new member may get no snapshot. */
    private void renewSnapshot(RecoveryView view, long nowNanos) {
        boolean isOutdated = choiceIndex > Math.max(0, view.stored().latestIndex())
                || view.has(Flag.LATEST_REFUSED)
                || view.has(Flag.LATEST_DAMAGED);
        if (isOutdated
                && view.log().executedIndex() >= choiceIndex
                && !view.has(Flag.IN_DOUBT)
                && !view.has(Flag.TAKING_SNAPSHOT)
                && renewals.isDue(nowNanos)) {
            renewals.onAttempt(nowNanos, nowNanos);
            actions.add(new RecoveryAction.TakeSnapshot(false));
        }
    }

    /** Returns the entry that a snapshot must include for all instances to be restored from it, or {@link #NOT_NEEDED}. */
    private long neededIndex(RecoveryView view, long nowNanos) {
        if (view.has(Flag.NEEDS_REPLAY)) {
            return RequiredState.INITIAL_INDEX;
        }
        if (view.has(Flag.UNLOADED)) {
            return attempt.neededIndex;
        }
        if (view.isFit()) {
            return hungIndex(view.calls().hungAfterRelease(), nowNanos);
        }
        List<InstanceView> outOfCalls =
                view.instances().stream().filter(each -> !each.isQuarantined()).toList();
        if (!view.results().dissents().isEmpty() || outOfCalls.stream().anyMatch(each -> mayReturnAlone(each, view))) {
            return NOT_NEEDED;
        }
        return outOfCalls.stream()
                .filter(each -> !each.lacksVersion())
                .mapToLong(each ->
                        Math.min(each.required().leastIndex(), view.log().lastIndex()))
                .max()
                .orElse(NOT_NEEDED);
    }

    private static boolean mayReturnAlone(InstanceView instance, RecoveryView view) {
        if (!instance.isStopped() || instance.required().equals(RequiredState.UNDECIDED)) {
            return true;
        }
        return instance.required().isMetBy(view.ownIndex())
                && instance.life().failures() < OWN_ATTEMPTS
                && !view.has(Flag.CONTRADICTED);
    }

    /** A call may be slow on every node, so it gets a grace period after its release. It is abandoned only once a snapshot has arrived. */
    private long hungIndex(@Nullable MachineCall call, long nowNanos) {
        if (call == null || !call.equals(hungCall)) {
            hungCall = call;
            hungSinceNanos = nowNanos;
            return NOT_NEEDED;
        }
        return nowNanos - hungSinceNanos > graceNanos ? call.index() : NOT_NEEDED;
    }

    private boolean isPointless(RecoveryView view, long nowNanos) {
        return choiceIndex != view.log().choiceIndex()
                || releasedStates.isRestoring()
                || neededIndex(view, nowNanos) == NOT_NEEDED;
    }

    // Restoring the whole node

    private void beginAttempt(long neededIndex, RecoveryView view, long nowNanos) {
        // After a failed restore, ask for a new snapshot. After mere damage, a member's existing one will do, and needs
        // no new confirmation.
        boolean needsNewer =
                view.has(Flag.UNLOADED) && (hasRefused || !view.has(Flag.LATEST_DAMAGED)) && !isBlockingSnapshots(view);
        long leastIndex = needsNewer ? view.log().committedIndex() : oldestUsableCopy(view);
        attempt = new Attempt(
                neededIndex, Math.max(Math.max(1, neededIndex), Math.max(choiceIndex, leastIndex)), nowNanos);

        // If all instances have stopped and the latest snapshot is damaged, look for an intact one, as at startup.
        boolean mayHaveNoneIntact = view.instances().stream().allMatch(InstanceView::isStopped)
                && !view.has(Flag.UNLOADED)
                && view.has(Flag.LATEST_DAMAGED)
                && view.ownIndex() == RecoveryView.NO_STATE;
        if (mayHaveNoneIntact) {
            enter(Phase.VERIFYING, new RecoveryAction.VerifySnapshots());
        } else {
            chooseSource(view, nowNanos);
        }
    }

    private void continueAttempt(RecoveryAction.Job job, JobResult result, RecoveryView view, long nowNanos) {
        if (job instanceof RecoveryAction.Restore restore
                && (restore.source() == Source.OWN || restore.source() == Source.EARLIER)) {
            hasOwnFailed = result instanceof Failed;
        }
        if (phase == Phase.STARTING) {
            onStartEnded((RecoveryAction.Restore) job, result, view, nowNanos);
        } else if (phase == Phase.UNLOADING) {
            phase = Phase.IDLE;
        } else if (phase == Phase.PUTTING_BACK || phase == Phase.FALLING_BACK) {
            onFallbackStep(result, view, nowNanos);
        } else if (result instanceof Failed failed) {
            hasRefused |= failed.cause() == Failed.Cause.REFUSED;
            fail(failed.message(), view, nowNanos);
        } else if (result instanceof JobResult.Offered offered) {
            onOffered(offered, view, nowNanos);
        } else if (result instanceof JobResult.NoSource noSource) {
            onNoSource(noSource.areAllDamaged(), view, nowNanos);
        } else if (job instanceof RecoveryAction.Fetch fetch) {
            onFetched(fetch.entry().index(), view, nowNanos);
        } else if (job instanceof RecoveryAction.Restore restore) {
            if (restore.source() == Source.COPY) {
                attempts.onAttempt(attempt.startNanos, nowNanos);
            }
            endAttempt(view, nowNanos);
        } else if (phase == Phase.VERIFYING) {
            chooseSource(view, nowNanos);
        } else {
            throw new IllegalStateException("recovery has no such job: phase=" + phase + ", job=" + job);
        }
    }

    private void chooseSource(RecoveryView view, long nowNanos) {
        if (needsPeer) {
            enter(Phase.SEARCHING, new RecoveryAction.FindSource(attempt.copyIndex, lacksGoodCopy(view)));
        } else {
            onNoSource(false, view, nowNanos);
        }
    }

    private void onOffered(JobResult.Offered offered, RecoveryView view, long nowNanos) {
        allDamagedSinceNanos = null;
        long index = offered.entry().index();
        if (index >= attempt.copyIndex && index <= view.log().committedIndex()) {
            enter(Phase.FETCHING, new RecoveryAction.Fetch(offered.node(), offered.entry()));
        } else if (isPointless(view, nowNanos) || nowNanos - attempt.startNanos > SOURCE_NANOS) {
            fail("gave up waiting for the snapshot of " + offered.node(), view, nowNanos);
        } else if (index < attempt.copyIndex && isBlockingSnapshots(view)) {
            fail("the snapshot of " + offered.node() + " waits for results that need this node", view, nowNanos);
        } else {
            enter(Phase.SEARCHING, new RecoveryAction.AskAgain(offered.node(), attempt.copyIndex));
        }
    }

    private void onFetched(long index, RecoveryView view, long nowNanos) {
        if (!isPointless(view, nowNanos) && index >= oldestUsableCopy(view)) {
            enter(Phase.RESTORING, new RecoveryAction.Restore(Source.COPY));
            return;
        }
        actions.add(new RecoveryAction.DiscardCopy());
        attempts.onAttempt(attempt.startNanos, nowNanos);
        endAttempt(view, nowNanos);
    }

    private void onNoSource(boolean areAllDamaged, RecoveryView view, long nowNanos) {
        allDamagedSinceNanos = areAllDamaged ? Objects.requireNonNullElse(allDamagedSinceNanos, nowNanos) : null;
        if (allDamagedSinceNanos != null && nowNanos - allDamagedSinceNanos > LINGER_NANOS) {
            actions.add(new RecoveryAction.Exit());
        }
        if (isPointless(view, nowNanos)) {
            endAttempt(view, nowNanos);
        } else if (view.ownIndex() >= attempt.neededIndex) {
            enter(Phase.RESTORING, new RecoveryAction.Restore(Source.OWN));
        } else {
            attempt.lacksSource = true;
            fallBack(view, nowNanos);
        }
    }

    private void fail(String why, RecoveryView view, long nowNanos) {
        attempts.onAttempt(attempt.startNanos, nowNanos);
        boolean isPointless = isPointless(view, nowNanos);
        if (!isPointless) {
            actions.add(new WaitFor(WaitFor.Reason.RETRY, why));
        }
        if (!isPointless && needsPeer) {
            fallBack(view, nowNanos); // the member may need this node's state to confirm its snapshot
        } else {
            endAttempt(view, nowNanos);
        }
    }

    /** Tries this node's earlier states, down to the retained one. It is the last resort, because the replay may be long. */
    private void fallBack(RecoveryView view, long nowNanos) {
        if (mayFallBack(view)) {
            enter(Phase.PUTTING_BACK, new RecoveryAction.UseRetainedLog());
        } else {
            giveUp(view, nowNanos);
        }
    }

    private void onFallbackStep(JobResult result, RecoveryView view, long nowNanos) {
        if (attempt.isAtStart) {
            startFromEarlier(view, nowNanos);
            return;
        }
        long index = view.ownIndex();
        boolean hasEarlier = index != RecoveryView.NO_STATE
                && index < attempt.triedIndex
                && Math.max(0, index) >= attempt.neededIndex;
        boolean mayContinue = phase == Phase.PUTTING_BACK || result instanceof Failed;
        if (phase == Phase.FALLING_BACK && result instanceof Failed failed) {
            actions.add(new WaitFor(WaitFor.Reason.RETRY, "an earlier state does not restore: " + failed.message()));
        }
        if (!view.has(Flag.UNLOADED) || isPointless(view, nowNanos)) {
            endAttempt(view, nowNanos);
        } else if (mayContinue && hasEarlier) {
            attempt.triedIndex = index;
            enter(Phase.FALLING_BACK, new RecoveryAction.Restore(Source.EARLIER));
        } else {
            giveUp(view, nowNanos);
        }
    }

    private void giveUp(RecoveryView view, long nowNanos) {
        if (attempt.lacksSource) {
            actions.add(new WaitFor(WaitFor.Reason.SOURCE, "neededIndex=" + attempt.copyIndex));
            actions.add(new RecoveryAction.ForgetRefusals());
        }
        endAttempt(view, nowNanos);
    }

    private void endAttempt(RecoveryView view, long nowNanos) {
        phase = Phase.IDLE;
        boolean isStartOverdue = startWaitsSinceNanos != null && nowNanos - startWaitsSinceNanos > START_NANOS;
        if (isStartOverdue && !view.isFit() && !view.has(Flag.LOADING) && !releasedStates.hasState()) {
            startWaitsSinceNanos = null;
            actions.add(new RecoveryAction.EndStart(false));
        }
    }

    /** A copy may be older than this node's unusable snapshots, as long as the log continues from it. */
    private static long oldestUsableCopy(RecoveryView view) {
        long latestIndex = view.stored().latestIndex();
        return lacksGoodCopy(view) || mayFallBack(view)
                ? Math.min(latestIndex, view.stored().oldestCopyIndex())
                : latestIndex;
    }

    private static boolean lacksGoodCopy(RecoveryView view) {
        return view.has(Flag.UNLOADED) && view.has(Flag.NONE_INTACT);
    }

    private static boolean mayFallBack(RecoveryView view) {
        return view.has(Flag.UNLOADED) && view.has(Flag.LATEST_REFUSED) && !view.has(Flag.INCOMPATIBLE_BUILD);
    }

    /** Whether results wait for this node, whose snapshots do not restore. No member can then finish a new snapshot. */
    private static boolean isBlockingSnapshots(RecoveryView view) {
        return mayFallBack(view) && view.has(Flag.LACKS_MAJORITY);
    }

    // Startup

    private void onStartEnded(RecoveryAction.Restore job, JobResult result, RecoveryView view, long nowNanos) {
        if (result instanceof JobResult.Missing) {
            enter(Phase.STARTING, new RecoveryAction.Restore(Source.INTACT_AT_START));
        } else if (!(result instanceof Failed failed)) {
            phase = Phase.IDLE;
        } else if (failed.cause() == Failed.Cause.DAMAGED && view.has(Flag.HAS_PEERS)) {
            enter(Phase.UNLOADING, new RecoveryAction.StartWithoutState(true));
        } else if (failed.cause() != Failed.Cause.REFUSED || view.has(Flag.INCOMPATIBLE_BUILD)) {
            failStart();
        } else if (job.source() == Source.LOCAL_AT_START) {
            startFromMember(view, nowNanos);
        } else {
            startFromEarlier(view, nowNanos);
        }
    }

    private void startFromEarlier(RecoveryView view, long nowNanos) {
        long index = view.ownIndex();
        boolean hasNoSnapshot = view.stored().usableIndex() == RequiredState.INITIAL_INDEX;
        if (hasNoSnapshot && !view.has(Flag.HAS_PEERS) && !attempt.hasUsedRetained) {
            attempt.hasUsedRetained = true; // in a group, another member's snapshot spares the long replay
            enter(Phase.PUTTING_BACK, new RecoveryAction.UseRetainedLog());
        } else if (index != RecoveryView.NO_STATE && index < attempt.triedIndex) {
            attempt.triedIndex = index;
            enter(Phase.STARTING, new RecoveryAction.Restore(Source.EARLIER_AT_START));
        } else {
            startFromMember(view, nowNanos);
        }
    }

    private void startFromMember(RecoveryView view, long nowNanos) {
        if (view.has(Flag.HAS_PEERS)) {
            startWaitsSinceNanos = nowNanos;
            enter(Phase.UNLOADING, new RecoveryAction.StartWithoutState(false));
        } else {
            failStart();
        }
    }

    private void failStart() {
        phase = Phase.IDLE;
        actions.add(new RecoveryAction.EndStart(false));
    }

    private void endStartIfFit(RecoveryView view) {
        if (startWaitsSinceNanos != null && view.isFit()) {
            startWaitsSinceNanos = null;
            actions.add(new RecoveryAction.EndStart(true));
        }
    }

    // Leadership

    private void handOverIfUnfit(RecoveryView view, long nowNanos) {
        isHangReported &= view.has(Flag.HUNG);
        MachineCall stuck = view.calls().stuck();
        boolean isRestoring = view.has(Flag.NEEDS_REPLAY) || view.has(Flag.LOADING);
        restoringSinceNanos = isRestoring ? Objects.requireNonNullElse(restoringSinceNanos, nowNanos) : null;
        if (restoringSinceNanos != null) {
            // The others may be replaying too. But their snapshots need a leader that writes checkpoints.
            // And this restore may never end, because the variant that has lost a dispute may also hang.
            boolean isLong = nowNanos - restoringSinceNanos >= LEADER_RESTORE_NANOS;
            long least = needsPeer ? 1 : Math.max(1, view.log().lastIndex());
            handOver(each -> (needsPeer || isLong) && each.executedIndex() >= least, view, nowNanos);
        } else if (stuck != null && !view.has(Flag.LOST_DISPUTE)) {
            // If no follower can finish the call either, the group needs this leader to decide about it.
            handOver(each -> each.executedIndex() >= stuck.index(), view, nowNanos);
        } else if ((!view.isFit() || view.has(Flag.REPAIRING)) && !awaitsSettledResult(view)) {
            // A caretaker gains nothing from another. Before the first input, the healthy followers report 0 too.
            boolean isCaretaker = view.has(Flag.LOST_DISPUTE)
                    || (view.has(Flag.STUCK) && view.log().lastIndex() > 0);
            handOver(each -> !isCaretaker || each.executedIndex() > 0, view, nowNanos);
        } else if (view.has(Flag.HUNG)) {
            if (!isHangReported) {
                isHangReported = true;
                actions.add(new WaitFor(
                        WaitFor.Reason.PROGRESS, "executedIndex=" + view.log().executedIndex()));
            }
            // If only queries wait, the next leader's first entry shows whether it hangs too.
            long least = Math.min(view.log().executedIndex() + 1, view.log().lastIndex());
            handOver(each -> each.executedIndex() >= least, view, nowNanos);
        }
    }

    /**
     * Whether no voter is known yet to have computed the operator's choice. Their last reports may predate it, and a transfer to
     * a node that cannot win would leave the group without a leader to pass on the log.
     */
    private static boolean awaitsSettledResult(RecoveryView view) {
        long settled = view.results().settledSequence();
        boolean isOpening =
                view.instances().stream().anyMatch(each -> each.required().equals(RequiredState.UNDECIDED));
        return (settled > 0 && isOpening)
                || view.results().dissents().values().stream().anyMatch(sequence -> sequence <= settled);
    }

    private void handOver(Predicate<Successor> isSuitable, RecoveryView view, long nowNanos) {
        List<Successor> suitable =
                view.group().successors().stream().filter(isSuitable).toList();
        if (!suitable.isEmpty() && (handOvers == 0 || nowNanos - handedOverNanos >= HAND_OVER_NANOS)) {
            handedOverNanos = nowNanos;
            // Rotate, since the previous successor may be unhealthy too.
            actions.add(new RecoveryAction.HandOver(
                    suitable.get(handOvers % suitable.size()).node()));
            handOvers++;
        }
    }
}
