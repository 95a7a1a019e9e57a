package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.Arrays;

/**
 * Applies the {@link ReleasePolicy} for an {@link Arbiter}, and keeps score of which instance is first.
 *
 * <p>Threading: one thread.
 */
final class OutcomeChooser {

    private final ReleasePolicy policy;
    private final InstanceTracker tracker;

    private final LeadTimes[] leadTimes;
    /** For {@link ReleasePolicy.Sticky}: how often each instance was first in the current window. */
    private final int[] windowWins;

    private int followed;

    OutcomeChooser(ReleasePolicy policy, InstanceTracker tracker) {
        this.policy = policy;
        this.tracker = tracker;
        leadTimes = new LeadTimes[tracker.size()];
        Arrays.setAll(leadTimes, i -> new LeadTimes());
        windowWins = new int[tracker.size()];
    }

    /** Scores an outcome that was just added to its set. */
    void count(OutcomeSet outcomes, int instance, OutcomeRun outcome, long nowNanos) {
        if (outcomes.count == 1) {
            windowWins[instance]++;
        }
        if (!outcome.isNewResult()) {
            return;
        }
        if (outcomes.count == 1) {
            leadTimes[instance].onWins(1);
            return;
        }
        leadTimes[instance].onDuplicate();
        int first = outcomes.firstExcept(instance);
        if (outcomes.count == 2 && first >= 0) {
            leadTimes[first].onLead(nowNanos - outcomes.firstNanos);
        }
    }

    void countUncontested(OutcomeRun run) {
        if (run.isNewResult()) {
            leadTimes[0].onWins(run.size());
        }
    }

    /** Returns the instance whose outcome becomes the result once it is there, or -1. */
    int choose(OutcomeSet outcomes) {
        if (policy instanceof ReleasePolicy.Sticky) {
            return tracker.isCounted(followed) ? followed : outcomes.first(tracker);
        }
        int first = outcomes.first(tracker);
        if (!(policy instanceof ReleasePolicy.Agree agree) || first < 0) {
            return first;
        }
        for (int i = 0; i < tracker.size(); i++) {
            if (tracker.isCounted(i)
                    && outcomes.byInstance[i] != null
                    && outcomes.agreeing(i, tracker) >= agree.instances()) {
                return i;
            }
        }
        return isUncontested(outcomes, first) ? first : -1;
    }

    /**
     * Whether every counted instance has computed the outcome, and it has no new output, like a retry's. No checkpoint
     * would decide it, so it would hold up the snapshot for a rebuild.
     */
    private boolean isUncontested(OutcomeSet outcomes, int instance) {
        OutcomeRun outcome = outcomes.byInstance[instance];
        if (outcome == null || outcome.isNewResult()) {
            return false;
        }
        return outcomes.agreeing(instance, tracker) == tracker.countedInstances();
    }

    void onDecided(long decided) {
        if (policy instanceof ReleasePolicy.Sticky sticky && decided % sticky.window() == 0) {
            for (int i = 0; i < windowWins.length; i++) {
                if (tracker.isCounted(i) && (windowWins[i] > windowWins[followed] || !tracker.isCounted(followed))) {
                    followed = i;
                }
            }
            Arrays.fill(windowWins, 0);
        }
    }

    InstanceScore[] scores() {
        return Arrays.stream(leadTimes).map(LeadTimes::snapshot).toArray(InstanceScore[]::new);
    }
}
