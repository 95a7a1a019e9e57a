package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which instance's outcome becomes the result at each position, compares the other instances against it, and
 * quarantines faulty instances.
 *
 * <p>Only the leader chooses. Until it has, an instance that disagrees with the majority of counted instances is
 * quarantined, and without a majority the {@link DisputePolicy} applies. Any other node takes the outcomes that
 * {@linkplain #tryFollow match a checkpoint}, or on which all its instances agree. A decided result is never outvoted
 * here: an instance that contradicts it {@linkplain ArbiterEffects#dissent dissents}.
 *
 * <p>A {@linkplain Outcome#isFallback fallback} loses to any ordinary outcome, and its instance is quarantined as if it
 * had thrown. It waits for a matching checkpoint, or for all counted instances and a {@linkplain ArbiterEffects#rule ruling}.
 * A timer's fallback always needs the ruling, because its success may have the same output.
 *
 * <p>After a log truncation each instance rolls back at its own pace, so for a while some still offer outcomes of
 * removed entries. Truncations are therefore numbered. Until an instance reports its rollback for a truncation, its
 * outcomes above the truncation point are dropped.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: each instance offers outcomes in position order, without gaps. {@code decided} is the position of the
 * last result. {@code highest} is the maximum of {@code decided} and the positions offered by counted instances.
 * Outcomes up to {@code highest} are retained until every counted instance has offered that position.
 */
public class Arbiter {

    private final DisputePolicy disputePolicy;
    private final ResultMerger effects;
    /** Whether there is only one instance, and its outcomes need no second one. */
    private final boolean isAlone;

    private final OutcomeRing ring;
    private final InstanceTracker tracker;
    private final Truncations truncations;
    private final ResultHistory history = new ResultHistory();
    private final OutcomeChooser chooser;

    private boolean isChoosing = true;
    private long decided;
    /** The run with the result at {@code decided}; null after a restart or a truncation. */
    private @Nullable OutcomeRun lastResult;
    /** Outcomes up to this position, inclusive, have been discarded. */
    private long discarded;

    private long highest;
    private int disputes;
    private boolean awaitsStalled;
    /** The last fallback that lost to another node. */
    private @Nullable Outcome rejected;

    /**
     * Creates an arbiter that counts all instances.
     *
     * @param leadMax how many positions one instance may be ahead of another
     */
    public Arbiter(
            int instances, int leadMax, ReleasePolicy policy, DisputePolicy disputePolicy, ArbiterEffects effects) {
        this.disputePolicy = disputePolicy;
        this.effects = new ResultMerger(effects);
        isAlone = instances == 1 && ReleasePolicy.instancesNeeded(policy) == 1;
        ring = new OutcomeRing(instances, leadMax);
        tracker = new InstanceTracker(instances, ReleasePolicy.instancesNeeded(policy));
        truncations = new Truncations(instances);
        chooser = new OutcomeChooser(policy, tracker);
    }

    /**
     * Resets the arbiter after all instances, even quarantined ones, were restored to the state at {@code position}.
     *
     * @param truncation the number of the latest truncation, which {@link #truncate} may not have seen
     */
    public void restart(long position, long truncation) {
        tracker.restart(position);
        truncations.clear(truncation);
        lastResult = null;
        decided = position;
        discarded = position;
        highest = position;
        disputes = 0;
        history.restart(position);
        ring.clear();
    }

    /** Sets whether this node leads, and has computed the results of all checkpoints in its log. */
    public void onChoosing(boolean mayChoose) {
        if (isChoosing == mayChoose) {
            return;
        }
        isChoosing = mayChoose;
        decide();
    }

    /**
     * Decides the results through a committed checkpoint, and returns false if no instance has computed them.
     *
     * @param missing the number of new results from the last decided one to the checkpoint
     */
    public boolean tryFollow(CheckpointAt checkpoint, long missing) {
        long before = decided;
        for (int i = 0; i < tracker.size() && decided == before; i++) {
            long position =
                    isCounted(i) ? ring.positionOf(i, checkpoint.sequence(), decided + missing, tracker.offered(i)) : 0;
            OutcomeRun run = position == 0 ? null : ring.at(position).byInstance[i];
            if (run != null && run.chainDigestAt(position) == checkpoint.chainDigest()) {
                while (decided < position && isCounted(i) && isPastFallback(ring.at(decided + 1), true)) {
                    accept(ring.at(decided + 1), i);
                }
            } else if (run != null && ring.at(decided + 1).isDisputed) {
                dissent(i, run.at(position), checkpoint, false);
            }
        }
        decide();
        discardCompared();
        return decided > before;
    }

    private void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {
        effects.dissent(instance, own, result, isFirst);
        quarantine(instance, QuarantineReason.DISAGREED);
    }

    /**
     * Accepts an instance's next outcomes. Drops them if the instance is quarantined, or if their entry was truncated and
     * the instance has not rolled back yet.
     *
     * @param nowNanos arrival time on a monotonic clock
     */
    public void offer(int instance, OutcomeRun run, long nowNanos) {
        if (!isCounted(instance) || isTruncated(instance, run)) {
            return;
        }
        if (run.firstPosition() != tracker.offered(instance) + 1) {
            throw new IllegalStateException("an instance's outcomes have a gap: instance=" + instance + ", position="
                    + run.firstPosition() + ", expected=" + (tracker.offered(instance) + 1));
        }
        boolean hasNothingToCompare = isAlone && tracker.offered(instance) == highest && discarded == highest;
        if (hasNothingToCompare && !run.isFallback()) {
            tracker.onOffered(instance, run.lastPosition(), highest, nowNanos);
            acceptUncontested(run);
            return;
        }
        for (long position = run.firstPosition(); position <= run.lastPosition() && isCounted(instance); position++) {
            offer(instance, run, position, nowNanos);
        }
        effects.flush();
    }

    /** Decides a whole run in one step, since there is nothing to compare it with and nothing is waiting. */
    private void acceptUncontested(OutcomeRun run) {
        highest = run.lastPosition();
        decided = highest;
        lastResult = run;
        discarded = highest;
        history.add(run);
        chooser.countUncontested(run);
        effects.first(run);
    }

    /** Accepts the one outcome of a run that is at {@code position}. */
    private void offer(int instance, OutcomeRun outcome, long position, long nowNanos) {
        if (!weighFallbacks(instance, outcome, position)) {
            advance();
            return;
        }
        tracker.onOffered(instance, position, highest, nowNanos);
        OutcomeSet outcomes = ring.at(position);
        if (position > highest) {
            requireFree(ring.occupantOf(position), instance, position);
            highest = position;
            outcomes = ring.begin(position, nowNanos);
        } else if (outcomes.position != position) {
            requireLate(instance, position);
            if (isContradicted(position, outcome.chainDigestAt(position))) {
                quarantine(instance, QuarantineReason.DISAGREED);
            }
            return;
        }
        outcomes.add(instance, outcome);
        ring.onOutput(outcome.outputBytesAt(position));
        chooser.count(outcomes, instance, outcome, nowNanos);
        if (outcome.isFallback() && position > decided) {
            effects.onFallback(outcome.at(position));
        }
        compare(outcomes, instance, outcome);
        advance();
        discardCompared();
    }

    /**
     * Quarantines the losing side if a fallback meets an ordinary outcome, so that the two are never compared. A result
     * that is already decided always wins.
     *
     * @return whether the instance is still counted
     */
    private boolean weighFallbacks(int instance, OutcomeRun outcome, long position) {
        OutcomeSet outcomes = ring.at(position);
        if (outcome.isFallback()) {
            OutcomeRun first = outcomes.firstOutcome(tracker);
            if (hasSucceeded(outcome.at(position)) || first != null && !first.isFallback()) {
                quarantine(instance, QuarantineReason.FAILED);
            }
        } else if (position > decided) {
            quarantineFallbacks(outcomes);
        } else if (history.isFallback(position) && outcomes.result == null) {
            quarantine(instance, QuarantineReason.DISAGREED);
        }
        return isCounted(instance);
    }

    private void quarantineFallbacks(OutcomeSet outcomes) {
        while (outcomes.fallback(tracker) != null) {
            quarantine(outcomes.first(tracker), QuarantineReason.FAILED);
        }
    }

    /** Whether the input of a fallback is known to have an ordinary result. */
    public boolean hasSucceeded(Outcome fallback) {
        return verdict(fallback.term(), fallback.position()) == FallbackVerdict.SUCCEEDED;
    }

    /**
     * Reports what happened to an input on this node. An ordinary outcome counts only once it is decided, because it may
     * stem from the state after an earlier fallback that will lose.
     */
    public FallbackVerdict verdict(long term, long position) {
        if (position <= decided) {
            return history.verdict(term, position);
        }
        if (rejected != null && rejected.term() == term && rejected.position() == position) {
            return FallbackVerdict.SUCCEEDED;
        }
        if (countedInstances() == 0) {
            return FallbackVerdict.UNKNOWN;
        }
        Outcome fallback = ring.at(position).fallback(tracker);
        return fallback != null && fallback.term() == term && tracker.isOfferedByAll(position)
                ? FallbackVerdict.FAILED
                : FallbackVerdict.NOT_YET;
    }

    /** Stops vouching for the results so far, because they contradict the leader's. */
    public void forgetResults() {
        history.restart(decided);
    }

    /** Whether the outcome belongs to a truncated entry that the instance has not rolled back yet. */
    boolean isTruncated(int instance, OutcomeRun outcome) {
        return isTruncated(instance, outcome.logIndex());
    }

    public boolean isTruncated(int instance, long index) {
        return index > truncations.limitOf(instance);
    }

    private boolean isStillNeeded(OutcomeSet outcomes) {
        return outcomes.position > decided || outcomes.isDisputed || tracker.isAwaited(outcomes.position);
    }

    private void requireFree(OutcomeSet outcomes, int instance, long position) {
        if (outcomes.position > 0 && isStillNeeded(outcomes)) {
            throw new IllegalStateException("one instance is too far ahead of another: instance=" + instance
                    + ", position=" + position + ", waiting=" + outcomes.position);
        }
    }

    /** An outcome may arrive too late to be compared only if its position precedes the instance's readmission. */
    private void requireLate(int instance, long position) {
        if (position > tracker.admittedAt(instance)) {
            throw new IllegalStateException("one instance is too far ahead of another: instance=" + instance
                    + ", position=" + position + ", highest=" + highest + ", accepted: " + ring.span());
        }
    }

    private void compare(OutcomeSet outcomes, int instance, OutcomeRun outcome) {
        long position = outcomes.position;
        OutcomeRun other = outcomes.result;
        int first = other == null ? outcomes.firstExcept(instance) : outcomes.resultInstance;
        if (other == null && first >= 0) {
            other = outcomes.byInstance[first];
        }
        if (other != null && !OutcomeRun.agree(outcome, other, position)) {
            effects.divergence(Divergence.of(first, other.at(position), instance, outcome.at(position)));
            setDisputed(outcomes, true);
        } else if (first >= 0 && !isCounted(first) && !outcomes.isUnanimous(tracker)) {
            setDisputed(outcomes, true); // it agrees only with a quarantined instance
        }
        if (outcomes.isDisputed) {
            resolve(outcomes);
        }
    }

    private void setDisputed(OutcomeSet outcomes, boolean isDisputed) {
        if (outcomes.isDisputed != isDisputed) {
            outcomes.isDisputed = isDisputed;
            disputes += isDisputed ? 1 : -1;
        }
    }

    /** Resolves a dispute if enough instances have offered their outcomes. */
    private void resolve(OutcomeSet outcomes) {
        removeDissenters(outcomes);
        if (outcomes.isUnanimous(tracker)) {
            setDisputed(outcomes, false);
            return;
        }
        // Differences after the first undecided position may only be consequences.
        if (outcomes.position > (isChoosing ? decided + 1 : decided)) {
            return;
        }
        int right = outcomes.mostShared(tracker);
        int counted = countedInstances();
        boolean isMajority = outcomes.agreeing(right, tracker) * 2 > counted;
        if (!isMajority && tracker.isAwaited(outcomes.position)) {
            return;
        }
        if (!isMajority) {
            if (disputePolicy == DisputePolicy.HALT) {
                if (!outcomes.isHalted) {
                    outcomes.isHalted = true;
                    effects.halted(outcomes.position);
                }
                return;
            }
            right = outcomes.first(tracker);
        }
        setDisputed(outcomes, false);
        quarantineOthers(outcomes, right);
    }

    private void removeDissenters(OutcomeSet outcomes) {
        long position = outcomes.position;
        OutcomeRun result = outcomes.result;
        for (int i = 0; i < tracker.size() && result != null; i++) {
            OutcomeRun own = outcomes.byInstance[i];
            if (isCounted(i) && own != null && !own.at(position).agreesWith(result.at(position))) {
                dissent(i, own.at(position), CheckpointAt.of(result, position), true);
            }
        }
    }

    private void quarantineOthers(OutcomeSet outcomes, int right) {
        OutcomeRun outcome = outcomes.byInstance[right];
        for (int i = 0; i < tracker.size(); i++) {
            OutcomeRun other = outcomes.byInstance[i];
            boolean areComparable = isCounted(i) && outcome != null && other != null;
            if (areComparable && !OutcomeRun.agree(outcome, other, outcomes.position)) {
                quarantine(i, QuarantineReason.DISAGREED);
            }
        }
    }

    /** Decides as many positions as possible, and passes on the results. */
    private void decide() {
        advance();
        effects.flush();
    }

    /** Like {@link #decide}, but the last results stay in the {@link ResultMerger}, so that later ones can join them. */
    private void advance() {
        while (decided < highest) {
            OutcomeSet outcomes = ring.at(decided + 1);
            if (outcomes.position != decided + 1 || !isPastFallback(outcomes, false)) {
                return;
            }
            if (outcomes.isDisputed) {
                resolve(outcomes);
            }
            boolean mayDecide = !outcomes.isDisputed && (isChoosing || tracker.isOfferedByAll(decided + 1));
            int chosen = mayDecide ? chooser.choose(outcomes) : -1;
            if (chosen < 0 || outcomes.byInstance[chosen] == null) {
                return;
            }
            accept(outcomes, chosen);
        }
    }

    private void accept(OutcomeSet outcomes, int instance) {
        OutcomeRun result = Objects.requireNonNull(outcomes.byInstance[instance]);
        outcomes.result = result;
        outcomes.resultInstance = instance;
        lastResult = result;
        decided++;
        history.add(result, decided);
        chooser.onDecided(decided);
        effects.add(result, decided);
        if (outcomes.isDisputed) {
            resolve(outcomes);
        }
    }

    /** Whether the first undecided position has an ordinary outcome, or a fallback that may become the result. */
    private boolean isPastFallback(OutcomeSet outcomes, boolean matchesCheckpoint) {
        Outcome fallback = outcomes.fallback(tracker);
        if (fallback == null || matchesCheckpoint && fallback.kind() != OutcomeKind.TIMER_FIRED) {
            return true;
        }
        boolean isUnanimous = tracker.isOfferedByAll(outcomes.position);
        FallbackRuling ruling = effects.rule(fallback, isUnanimous);
        if (ruling == FallbackRuling.REJECT) {
            rejected = fallback;
            quarantineFallbacks(outcomes);
        }
        return ruling == FallbackRuling.ACCEPT && isUnanimous;
    }

    /** Whether the next result is held up by a fallback, and not by a lack of agreeing instances. */
    public boolean isAtFallback() {
        OutcomeSet next = ring.at(decided + 1);
        return next.fallback(tracker) != null && chooser.choose(next) >= 0;
    }

    /**
     * Discards outcomes that all instances have offered, because long-lived objects burden the garbage collector. Does
     * nothing while a dispute is open.
     */
    private void discardCompared() {
        long through = comparedPosition() - ring.comparedKept();
        while (disputes == 0 && discarded < through) {
            ring.drop(++discarded);
        }
    }

    /**
     * Quarantines instances that lag behind another instance by more than {@code stallNanos}. One that the next result needs
     * stays counted.
     *
     * @param nowNanos on the clock of {@link #offer}
     */
    public void tick(long nowNanos, long stallNanos) {
        awaitsStalled = false;
        for (int i = 0; i < tracker.size(); i++) {
            boolean isStalled = tracker.isStalled(i, ring, decided, nowNanos, stallNanos) && countedInstances() > 1;
            if (isStalled && (breaksTie(i) || tracker.isNeeded(i, ring, decided, isChoosing))) {
                tracker.onSpared(i);
                awaitsStalled = true;
            } else if (isStalled) {
                quarantine(i, QuarantineReason.STALLED);
            }
        }
        decide();
    }

    private boolean breaksTie(int instance) {
        return isChoosing
                && disputePolicy == DisputePolicy.HALT
                && ring.at(decided + 1).isDisputed
                && tracker.offered(instance) <= decided;
    }

    /**
     * Exempts an instance from stall detection while it is busy with other work, such as a snapshot.
     *
     * @param nowNanos on the clock of {@link #offer}
     */
    public void excuse(int instance, long nowNanos) {
        tracker.excuse(instance, nowNanos);
    }

    /** Quarantines an instance that threw or was found faulty outside the arbiter. */
    public void onUntrusted(int instance, QuarantineReason reason) {
        if (isCounted(instance)) {
            quarantine(instance, reason);
            decide();
        }
    }

    private void quarantine(int instance, QuarantineReason reason) {
        tracker.exclude(instance);
        effects.quarantine(instance, reason);
        highest = Math.max(decided, tracker.mostOffered());
        dropAfterHighest();
        ring.forEach(outcomes -> {
            if (outcomes.isDisputed) {
                resolve(outcomes); // one of its parties, or a possible tie-breaker, is gone
            }
        });
    }

    /**
     * Counts an instance again after it was rebuilt from a state that the other instances agree on.
     *
     * @param position the position of the last outcome in that state
     * @param truncation the number of the last truncation reflected in that state or in the entries executed next
     * @return false if the state predates a discarded truncation or is ahead of the last result; the instance must then
     *     be rebuilt from another state
     */
    public boolean tryReadmit(int instance, long position, long truncation) {
        if (isCounted(instance)) {
            throw new IllegalStateException("the instance is already counted: instance=" + instance);
        }
        if (position > decided || !truncations.tryAdmit(instance, truncation)) {
            return false;
        }
        ring.forEach(outcomes -> outcomes.remove(instance));
        tracker.admit(instance, position, highest);
        return true;
    }

    /**
     * Whether a rebuilt instance's outputs up to {@code position} differ from the results. This catches an
     * instance that repeated its fault during the rebuild, while its outcomes were not compared.
     *
     * @param chainDigest the rebuilt instance's chain digest at {@code position}
     */
    public boolean isContradicted(long position, long chainDigest) {
        OutcomeRun result = position == decided && lastResult != null ? lastResult : ring.at(position).result;
        return result != null && result.chainDigestAt(position) != chainDigest;
    }

    /** Returns the new results that an instance has offered after the decided ones. */
    public Stream<Outcome> undecidedOf(int instance) {
        return ring.resultsOf(instance, decided + 1, tracker.offered(instance));
    }

    /**
     * Discards the outcomes of entries above {@code toIndex} after a log truncation.
     *
     * @param truncation the truncation's number; strictly increasing
     * @param toPosition the position after which results resume, from {@code ReleaseGate.onTruncated}
     */
    public void truncate(long truncation, long toIndex, long toPosition) {
        truncations.add(truncation, toIndex, tracker);
        boolean isDecidedTruncated = toPosition < decided;
        decided = Math.min(decided, toPosition);
        lastResult = isDecidedTruncated ? null : lastResult;
        history.truncate(decided);
        long kept = decided;
        while (!isDecidedTruncated && kept < highest && ring.at(kept + 1).survives(kept + 1, toIndex)) {
            kept++;
        }
        highest = kept;
        discarded = Math.min(discarded, highest);
        dropAfterHighest();
        tracker.truncate(highest);
        decide();
    }

    /** Records that an instance has rolled back for this truncation and all earlier ones. */
    public void onReverted(int instance, long truncation) {
        truncations.onReverted(instance, truncation);
    }

    private void dropAfterHighest() {
        ring.forEach(outcomes -> {
            if (outcomes.position > highest) {
                setDisputed(outcomes, false);
                ring.drop(outcomes.position);
            }
        });
    }

    public int countedInstances() {
        return tracker.countedInstances();
    }

    /** Whether some instances are counted, but too few of them keep up for the release policy. */
    public boolean lacksInstances() {
        return awaitsStalled || countedInstances() > 0 && countedInstances() < tracker.needed;
    }

    /**
     * Whether the instance's outcomes count, as of those taken so far. Its trust is a matter for {@code InstanceLife}, which is ahead by
     * what the instance has queued since.
     */
    public boolean isCounted(int instance) {
        return tracker.isCounted(instance);
    }

    /** Whether results are blocked because instances disagree. */
    public boolean isDisputed() {
        return disputes > 0;
    }

    public long offeredPosition(int instance) {
        return tracker.offered(instance);
    }

    /** Returns the position, inclusive, up to which all counted instances agree. */
    public long comparedPosition() {
        return Math.min(decided, tracker.leastOffered());
    }

    public long decidedPosition() {
        return decided;
    }

    public long highestPosition() {
        return highest;
    }

    /** Returns the score of each instance, in configuration order. */
    public InstanceScore[] scores() {
        return chooser.scores();
    }
}
