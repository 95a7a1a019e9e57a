package io.dsfm.ratis.core.race;

import org.HdrHistogram.Histogram;

/**
 * Collects an {@link InstanceScore}.
 *
 * <p>Threading: one thread.
 */
final class LeadTimes {

    private static final long NANOS_MAX = 3_600_000_000_000L;

    private final Histogram leads = new Histogram(NANOS_MAX, 2);
    private long wins;
    private long duplicates;

    void onWins(int count) {
        wins += count;
    }

    void onDuplicate() {
        duplicates++;
    }

    /** Records this instance's lead over the second instance. */
    void onLead(long nanos) {
        leads.recordValue(Math.min(Math.max(nanos, 0), NANOS_MAX));
    }

    InstanceScore snapshot() {
        return new InstanceScore(wins, duplicates, leads.getValueAtPercentile(50), leads.getValueAtPercentile(99));
    }
}
