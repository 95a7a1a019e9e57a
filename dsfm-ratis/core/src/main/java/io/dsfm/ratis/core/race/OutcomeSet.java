package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The outcomes of all instances at one position. Modified only by {@link Arbiter}. */
final class OutcomeSet {

    /** 0 if unused. */
    long position;
    /** Arrival time of the first outcome. */
    long firstNanos;

    /** By instance: the run that contains its outcome. */
    final @Nullable OutcomeRun[] byInstance;
    /** By instance: arrival order from 1, or 0 if its outcome has not arrived. */
    final int[] arrival;
    /** Number of arrivals. Outcomes of a quarantined instance stay until it is rebuilt. */
    int count;

    /** The run whose outcome became the result, or null. It stays when its instance is rebuilt. */
    @Nullable
    OutcomeRun result;

    int resultInstance;

    boolean isDisputed;
    /** Whether {@link ArbiterEffects#halted} was called for this position. */
    boolean isHalted;

    private boolean hasFallback;

    OutcomeSet(int instances) {
        byInstance = new OutcomeRun[instances];
        arrival = new int[instances];
    }

    void occupy(long newPosition, long nowNanos) {
        clear();
        position = newPosition;
        firstNanos = nowNanos;
    }

    void clear() {
        position = 0;
        count = 0;
        result = null;
        isDisputed = false;
        isHalted = false;
        hasFallback = false;
        Arrays.fill(byInstance, null);
        Arrays.fill(arrival, 0);
    }

    void add(int instance, OutcomeRun outcome) {
        byInstance[instance] = outcome;
        arrival[instance] = ++count;
        hasFallback |= outcome.isFallback();
    }

    /** Removes an outcome from before the instance was rebuilt. */
    void remove(int instance) {
        byInstance[instance] = null;
        arrival[instance] = 0;
    }

    /** Returns the counted instance that arrived first, or -1. */
    int first(InstanceTracker tracker) {
        int first = -1;
        for (int i = 0; i < arrival.length; i++) {
            if (tracker.isCounted(i) && arrivedBefore(i, first)) {
                first = i;
            }
        }
        return first;
    }

    /** Returns the first arrival other than {@code instance}, counted or not, or -1. */
    int firstExcept(int instance) {
        int first = -1;
        for (int i = 0; i < arrival.length; i++) {
            if (i != instance && arrivedBefore(i, first)) {
                first = i;
            }
        }
        return first;
    }

    /** Whether an instance's outcome has arrived, and earlier than that of {@code other}, which is negative for none. */
    private boolean arrivedBefore(int instance, int other) {
        return arrival[instance] > 0 && (other < 0 || arrival[instance] < arrival[other]);
    }

    /** Returns the first counted outcome if it is a fallback. The other counted outcomes then are too. */
    @Nullable
    Outcome fallback(InstanceTracker tracker) {
        OutcomeRun first = hasFallback ? firstOutcome(tracker) : null;
        return first != null && first.isFallback() ? first.at(position) : null;
    }

    /** Returns the outcome of the counted instance that arrived first, or null. */
    @Nullable
    OutcomeRun firstOutcome(InstanceTracker tracker) {
        int first = first(tracker);
        return first < 0 ? null : byInstance[first];
    }

    /** Returns the index of the entry that contains the input. */
    long logIndex() {
        for (OutcomeRun outcome : byInstance) {
            if (outcome != null) {
                return outcome.logIndex();
            }
        }
        throw new IllegalStateException("no outcome at this position: position=" + position);
    }

    /** Whether the outcomes of the counted instances are equal, as far as they have arrived. */
    boolean isUnanimous(InstanceTracker tracker) {
        int offering = 0;
        for (int i = 0; i < byInstance.length; i++) {
            offering += tracker.isCounted(i) && byInstance[i] != null ? 1 : 0;
        }
        return offering == 0 || agreeing(first(tracker), tracker) == offering;
    }

    /** Returns an instance whose outcome the most counted instances share, preferring the first; or -1. */
    int mostShared(InstanceTracker tracker) {
        int most = first(tracker);
        for (int i = 0; i < byInstance.length && most >= 0; i++) {
            if (agreeing(i, tracker) > agreeing(most, tracker)) {
                most = i;
            }
        }
        return most;
    }

    /** Counts the counted instances whose outcome equals that of {@code instance}. */
    int agreeing(int instance, InstanceTracker tracker) {
        OutcomeRun outcome = byInstance[instance];
        int agreeing = 0;
        for (int i = 0; i < byInstance.length; i++) {
            OutcomeRun other = byInstance[i];
            boolean areComparable = tracker.isCounted(i) && other != null && outcome != null;
            if (areComparable && OutcomeRun.agree(outcome, other, position)) {
                agreeing++;
            }
        }
        return agreeing;
    }

    /** Whether this set holds the expected position, from an entry that a truncation to this index keeps. */
    boolean survives(long expected, long toIndex) {
        return position == expected && logIndex() <= toIndex;
    }
}
